package io.spillway.appliance.training;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

import io.spillway.appliance.command.SpillwayCommand;

/** Runs, one after the other, the commands that ask an appliance. */
final class TrainingCommands {
    private static final String POLICY = """
            apiVersion: spillway/v1
            policy: training
            applies: { account: default, containers: ["*"] }
            rules:
              - { name: notes stay, when: object.extension == "md", then: { hold: {} } }
              - { name: old, when: object.age > days(30) && object.size > 0, then: { tier: cold, keep: { local: 0d } } }
            """;

    private TrainingCommands() {}

    /** @param arguments a folder for files, the appliance's data directory, a bucket with objects, and the S3 URL */
    static void main(String[] arguments) throws IOException {
        Path work = Path.of(arguments[0]);
        Path policy = Files.writeString(work.resolve("policy.yaml"), POLICY);
        Instant later = Instant.now().plus(Duration.ofDays(31));
        Path share = TrainingShare.create(work.resolve("share"));
        String object = arguments[2] + "/0.bin";
        for (List<Object> command : List.<List<Object>>of(
                List.of("node", "version"), List.of("status"), List.of("status", "--json"),
                List.of("key", "create", "--account", "default"),
                List.of("target", "add", "cold", "--type", "directory", "--path", work.resolve("cold"),
                        "--save-key", work.resolve("recovery-key")),
                List.of("key", "recovery", "check", "--recovery-key", work.resolve("recovery-key")),
                List.of("target", "list"), List.of("target", "probe", "cold"), List.of("policy", "check", policy),
                List.of("policy", "plan", policy),
                // Without a policy the files are stored locally, and with one they go straight into packs.
                List.of("bucket", "import", share, "share/local", "--wait", "--yes"),
                List.of("policy", "apply", policy, "--yes"),
                List.of("bucket", "import", share, "share", "--wait", "--yes"),
                List.of("bucket", "offload", share, "share/offloaded", "--wait", "--yes"),
                List.of("bucket", "offload", share, "share/offloaded", "--wait", "--yes"),
                List.of("policy", "list"), List.of("policy", "run", "training", "--at", later, "--wait"),
                List.of("object", "explain", object), List.of("object", "recall", object, "--wait"),
                List.of("bucket", "import", share, "share", "--wait", "--yes"),
                List.of("bucket", "export", "share", work.resolve("files"), "--wait", "--yes"),
                List.of("object", "recall", "share", "--prefix=", "--wait", "--yes"),
                List.of("object", "recall", arguments[2], "--prefix=", "--wait", "--yes"),
                List.of("bucket", "import", "s3://share/local", "copy", "--endpoint", arguments[3], "--credentials",
                        Path.of(arguments[1], "credentials"), "--wait", "--yes"),
                List.of("backup", "create", "--to", "cold"), List.of("job", "list"))) {
            run(command, command.contains("version") ? List.of() : List.of("--data", arguments[1]));
        }
        run(List.of("target", "add", "far", "--data", arguments[1]),
                s3Target(arguments[1], arguments[2], arguments[3]));
        run(List.of("backup", "create", "--to", "far"), List.of("--data", arguments[1]));
        run(List.of("policy", "survey", share), List.of());
        run(List.of("policy", "survey", share), List.of("--policy", policy, "--json"));
    }

    /** Returns the options of a target in one of the appliance's own buckets. */
    static List<Object> s3Target(String data, String bucket, String endpoint) {
        return List.of("--type", "s3", "--bucket", bucket, "--prefix", "far/", "--endpoint", endpoint, "--credentials",
                Path.of(data, "credentials"));
    }

    static void run(List<Object> command, List<Object> options) throws IOException {
        String[] words = Stream.concat(command.stream(), options.stream()).map(Object::toString).toArray(String[]::new);
        int code = SpillwayCommand.run(new PrintWriter(Writer.nullWriter()),
                new PrintWriter(System.err, true, StandardCharsets.UTF_8), words);
        if (code != 0) {
            throw new IOException("spillway " + String.join(" ", words) + " ended with " + code);
        }
    }
}
