package io.spillway.system.tier;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.spillway.cluster.api.LiveFolder;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.python.PythonTool;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** boto3 sets lifecycle rules, and the appliance carries them out. */
class LifecycleIT extends TierScenario {
    @Override
    List<String> place() {
        return List.of("--type", "directory", "--path", folder.resolve("target").toString());
    }

    @Override
    List<String> inTarget() throws Exception {
        try (Stream<Path> files = LiveFolder.walk(folder.resolve("target"))) {
            return files.map(Path::toString).filter(name -> name.endsWith(".object"))
                    .map(name -> name.substring(0, name.length() - ".object".length())).toList();
        }
    }

    @Test
    @Embedded
    void objectsExpireAndMoveAsTheRulesOfTheirBucketSay() throws Exception {
        put("old/a", random(1000, 1));
        put("new/a", random(1000, 2));
        client.putObject(request -> request.bucket(BUCKET).key("cold/a").tagging("a=b"),
                RequestBody.fromBytes(random(MIB, 3)));
        List<Object> words = Stream.<Object>concat(Stream.of("target", "add", "glacier"), place().stream()).toList();
        done(spillway(words.toArray()));

        assertThat(boto3()).containsExactly("without rules NoSuchLifecycleConfiguration",
                "as it was put True all_storage_classes_128K", "without a target InvalidArgument");
        // The command finds no object if the scheduled run expires it between the command's two requests.
        Poll.awaitThat("the expiry is explained", Duration.ofMinutes(1), () -> quietly(() -> {
            String text = spillway("object", "explain", BUCKET + "/old/a").out();
            return Stream.of("s3-lifecycle:" + BUCKET, "expire").filter(text::contains).count();
        }) == 2);
        CommandProcess run = spillway("policy", "run", "s3-lifecycle", "--wait");
        done(run);

        // The clock may have carried them out before: then this run had nothing left to do.
        Poll.awaitThat("the object is in the target", Duration.ofMinutes(1),
                () -> quietly(() -> packs().size()) == 1);
        assertThatThrownBy(() -> get("old/a")).isInstanceOf(NoSuchKeyException.class);
        assertThat(get("new/a")).isEqualTo(random(1000, 2));
        assertThat(packs()).hasSize(1);
        assertThat(get("cold/a")).isEqualTo(random(MIB, 3));
        assertThat(spillway("policy", "lifecycles").out()).contains(BUCKET, "old: expire",
                "cold: to GLACIER", "tier to glacier");
    }

    private List<String> boto3() throws Exception {
        PythonTool boto3 = PythonTool.installed("boto3", "/boto3/requirements.lock");
        Path script = folder.resolve("lifecycle.py");
        try (InputStream resource = LifecycleIT.class.getResourceAsStream("/boto3/lifecycle.py")) {
            Files.copy(resource, script);
        }
        PythonTool.Run run = boto3.run(List.of(script.toString(), appliance.s3().toString(), BUCKET),
                Map.of("AWS_SHARED_CREDENTIALS_FILE", data.resolve("credentials").toString(), "AWS_CONFIG_FILE",
                        folder.resolve("no-config").toString(), "PYTHONWARNINGS", "ignore"));
        assertThat(run.code()).as(run.output()).isZero();
        return run.output().lines().toList();
    }
}
