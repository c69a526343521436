package io.spillway.system.client;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.spillway.system.python.PythonTool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Well-known clients in Python, as their users install them; what they do stands in {@code clients/}. */
@ExtendWith(SharedAppliance.Provider.class)
class PythonClientsIT {
    @TempDir
    Path folder;

    private String run(SharedAppliance appliance, String tool, String argument) throws Exception {
        PythonTool python = PythonTool.installed(tool, "/clients/" + tool + ".lock");
        Path script = folder.resolve(tool + ".py");
        try (InputStream resource = PythonClientsIT.class.getResourceAsStream("/clients/" + tool + ".py")) {
            Files.copy(resource, script);
        }
        PythonTool.Run run = python.run(List.of(script.toString(), appliance.s3().toString(), argument),
                Map.of("AWS_SHARED_CREDENTIALS_FILE", appliance.credentialsFile().toString(), "AWS_CONFIG_FILE",
                        folder.resolve("no-config").toString(), "PYTHONWARNINGS", "ignore"));
        assertThat(run.code()).as(run.output()).isZero();
        return run.output();
    }

    @Test
    void theAwsCliWorksAtItsDefaults(SharedAppliance appliance) throws Exception {
        Path work = Files.createDirectory(folder.resolve("work"));
        assertThat(run(appliance, "aws_cli", work.toString()).lines()).filteredOn(line -> line.startsWith("ok "))
                .hasSize(4);
    }

    @Test
    @Tag("faults")
    void pyarrowAndS3fsWorkAtTheirDefaults(SharedAppliance appliance) throws Exception {
        assertThat(run(appliance, "data_tools", appliance.credentialsFile().toString()).lines()).contains("ok pyarrow",
                "ok s3fs");
    }
}
