package io.spillway.system.packages;

import java.util.List;

import io.spillway.system.packages.ThrowawayMachine.Said;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The checksums, the SBOM and the chart of a release. */
@Tag("packages")
class ReleaseFilesIT {
    @Test
    void theChecksumsCoverEveryFile() throws Exception {
        assertThat(Artifacts.succeed("sha256sum", "--check", "SHA256SUMS"))
                .contains(".tar.gz: OK", ".deb: OK", ".rpm: OK", ".oci.tar: OK", ".tgz: OK", ".cdx.json: OK");
    }

    @Test
    void theSbomListsEveryJarTheRuntimeAndTheBaseOfTheImage() throws Exception {
        List<String> components = Artifacts
                .succeed("jq", "-r", ".metadata.component, .components[] | .name + \"-\" + .version",
                        Artifacts.endingIn(".oci.cdx.json"))
                .lines().toList();
        List<String> jars = Artifacts.succeed("tar", "-tf", Artifacts.endingIn(".tar.gz")).lines()
                .filter(path -> path.endsWith(".jar") && !path.contains("/runtime/"))
                .map(path -> path.substring(path.lastIndexOf('/') + 1)).toList();

        assertThat(jars).isNotEmpty().allMatch(jar -> components.stream().anyMatch(jar::startsWith));
        assertThat(components).anyMatch(name -> name.startsWith("openjdk-2"))
                .anyMatch(name -> name.startsWith("libc6-"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"replicas=1", "replicas=3",
            "replicas=5,tls.existingSecret=tls,persistence.storageClass=fast,extraEnv[0].name=A"})
    void theChartPassesLint(String values) throws Exception {
        assertThat(Deployments.helm("lint", values, "config.files={}").successful()).doesNotContain("WARN");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"replicas=2|replicas must be 1, or 3 or more",
            "rootKey.existingSecret=|set rootKey.existingSecret",
            "replicas=3,cluster.existingSecret=|set cluster.existingSecret", "image.repository=|set image.repository"})
    void theChartRejectsValuesThatCannotWork(String values, String message) throws Exception {
        Said said = Deployments.helm("template", values, "config.files={}");
        assertThat(said.code()).isNotZero();
        assertThat(said.output()).contains(message);
    }
}
