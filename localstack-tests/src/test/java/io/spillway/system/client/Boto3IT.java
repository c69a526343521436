package io.spillway.system.client;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.spillway.system.python.PythonTool;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The Python client; what it does stands in the scripts under {@code boto3/}. */
@ExtendWith(SharedAppliance.Provider.class)
class Boto3IT {
    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"check.py", "web.py"})
    void boto3WorksAtItsDefaults(String name, SharedAppliance appliance) throws Exception {
        PythonTool boto3 = PythonTool.installed("boto3", "/boto3/requirements.lock");
        Path script = folder.resolve(name);
        try (InputStream resource = Boto3IT.class.getResourceAsStream("/boto3/" + name)) {
            Files.copy(resource, script);
        }

        PythonTool.Run run = boto3.run(List.of(script.toString(), appliance.s3().toString(), folder.toString()),
                Map.of("AWS_SHARED_CREDENTIALS_FILE", appliance.credentialsFile().toString(), "AWS_CONFIG_FILE",
                        folder.resolve("no-config").toString(), "PYTHONWARNINGS", "ignore"));

        assertThat(run.code()).as(run.output()).isZero();
        assertThat(run.output().lines()).hasSize(9).allMatch(line -> line.startsWith("ok "));
    }
}
