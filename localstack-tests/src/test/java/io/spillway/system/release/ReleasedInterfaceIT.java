package io.spillway.system.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

import io.spillway.system.appliance.PackagedAppliance;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** A program that follows the latest release's manual keeps working, but for the steps in the changelog. */
@Order(1)
class ReleasedInterfaceIT {
    /** That manual marks these as deprecated or old, and the changelog names their replacements. */
    private static final String REMOVED = String.join("|", "flag spillway policy run --dry-run",
            "\\w+ \\w+ /v1/(policies/runs|targets/probes).*", "request POST /v1/recalls .(prefix|after) string",
            "response POST /v1/recalls .next string", "response GET /v1/placement .*remote.sha256 string",
            "setting (store.(kept-changes|longest-retention|readers-grace)|tier.(beside-clients|longest-upload))");

    @Test
    void noCommandSettingMetricRouteOrFieldIsGone() throws Exception {
        assertThat(missing("interface.txt", PublicInterface.of(Path.of("..").toAbsolutePath().normalize())))
                .filteredOn(line -> !line.matches(REMOVED)).isEmpty();
    }

    @Test
    void theLatestReleasesProgramGetsTheSameExitCodesAndFields(@TempDir Path folder) throws Exception {
        ReleaseProgram program = new ReleaseProgram(Release.latest(), PackagedAppliance.lib(), folder);
        program.run();
        assertThat(missing("answers.txt", program.transcript())).isEmpty();
    }

    private static List<String> missing(String file, Set<String> today) throws IOException {
        List<String> released = Files.readAllLines(Release.latest().fixture(file));
        assertThat(released).hasSizeGreaterThan(100);
        return released.stream().filter(line -> !today.contains(line)).toList();
    }
}
