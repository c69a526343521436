package io.spillway.system.client;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.spillway.system.command.CommandProcess;
import io.spillway.system.python.PythonTool;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Bucket policies and ACLs through boto3; the cases are in {@code boto3/permissions.py}. */
@ExtendWith(SharedAppliance.Provider.class)
class PermissionsIT {
    @TempDir
    Path folder;

    private static String spillway(SharedAppliance appliance, String words) {
        CommandProcess run = CommandProcess
                .within(Stream.concat(Stream.of(words.split(" ")), Stream.of("--data", appliance.data())).toArray());
        return run.out() + run.err();
    }

    @Test
    void policiesAndAclsDecideAndAreExplained(SharedAppliance appliance) throws Exception {
        for (var key : Map.of("owner", "owner", "guest", "guest", "reader", "guest --read-only").entrySet()) {
            Files.writeString(folder.resolve(key.getKey()),
                    spillway(appliance, "key create --account " + key.getValue()));
        }
        PythonTool.Run run = PythonTool.installed("boto3", "/boto3/requirements.lock").run(
                List.of(Path.of(getClass().getResource("/boto3/permissions.py").toURI()).toString(),
                        appliance.s3().toString(), folder.toString()),
                Map.of("AWS_CONFIG_FILE", folder.resolve("none").toString(), "AWS_EC2_METADATA_DISABLED", "true"));
        assertThat(run.code()).as(run.output()).isZero();

        assertThat(spillway(appliance, "bucket access explain anonymous-access")).contains("Public access: yes",
                "*: allow s3:GetObject");
        assertThat(spillway(appliance, "bucket access explain anonymous-access/k --action GetObject"))
                .contains("Allowed: statement 1 of the bucket policy");
        assertThat(spillway(appliance, "bucket access explain anonymous-access/k --action s3:PutObject"))
                .contains("Denied: no policy or ACL");
        assertThat(spillway(appliance,
                "bucket access explain explicit-deny/k --action GetObject --context aws:SourceIp=127.0.0.9"))
                .contains("Denied: statement 1");
        assertThat(spillway(appliance, "bucket access explain explicit-deny --action Get"))
                .contains("no operation needs");
    }
}
