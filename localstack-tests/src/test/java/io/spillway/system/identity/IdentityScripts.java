package io.spillway.system.identity;

import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.python.PythonTool;

import static org.assertj.core.api.Assertions.assertThat;
/** Runs the boto3 scripts in the resources' folder {@code identity}. */
public final class IdentityScripts {
    private IdentityScripts() {}

    public static void run(String script, RunningAppliance node, Path data, Object... more) throws Exception {
        run(PythonTool.installed("boto3", "/boto3/requirements.lock"), script, node, data, more);
    }

    public static void run(PythonTool python, String script, RunningAppliance node, Path data, Object... more)
            throws Exception {
        Path file = Path.of(IdentityScripts.class.getResource("/identity/" + script).toURI());
        PythonTool.Run run = python
                .run(Stream.concat(Stream.<Object>of(file, node.s3(), node.admin(), data), Stream.of(more))
                        .map(Object::toString).toList(),
                        Map.of("AWS_CONFIG_FILE", data.resolve("no-config").toString(), "AWS_EC2_METADATA_DISABLED",
                                "true", "PYTHONWARNINGS", "ignore"));
        assertThat(run.code()).as("%s%n%s", run.output(), node.logForFailure()).isZero();
    }
}
