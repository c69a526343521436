package io.spillway.system.release;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.PackagedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.function.CommandLine;
import io.spillway.system.identity.IdentityScripts;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CORSRule;
import software.amazon.awssdk.services.s3.model.CompletedPart;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A program written against a release: it fills an appliance, tiers, recalls, backs up and restores. Run by the release, it leaves the
 * fixture. This build runs the latest release's program, which notes each command's exit code and JSON fields.
 */
final class ReleaseProgram {
    static final String LOCAL = "local";
    static final String PLAIN = "plain";
    static final String ENCRYPTED = "encrypted";
    static final String VERSIONED = "versioned";
    /** In the bucket of a second account. */
    static final String TENANT = "tenant";
    /** A second namespace, and its bucket. */
    static final String LAB = "lab";
    /** A bucket with copies in the target {@link #PLAIN} and a history, in which one key was rolled back. */
    static final String PROTECTED = "protected";
    /** The file that holds the moment between the two writes of that key. */
    static final String MOMENT = "moment";
    /** A bucket whose objects an offload has written straight to the target {@link #ENCRYPTED}. */
    static final String OFFLOADED = "offloaded";
    static final String OPEN_UPLOAD = "open-upload";
    /** Targets are named through it, so that a fixture holds no path of the machine that made it, and opens anywhere. */
    static final String HERE = "/proc/self/cwd/";

    private static final String OPEN_SEGMENT = "log_inprogress_";
    /** Every release before format 26 understands these spellings, so its stored data can be recorded again. */
    private static final Map<String, String> SPELLINGS_BEFORE_26 = Map.ofEntries(
            Map.entry("account identity", "identity"), Map.entry("backup create", "backup"),
            Map.entry("backup restore", "restore"), Map.entry("bucket usage", "usage"),
            Map.entry("key admin", "admin-key"), Map.entry("key recovery", "recovery"),
            Map.entry("object explain", "explain"), Map.entry("object lost", "lost"),
            Map.entry("object recall", "recall"), Map.entry("--allow-private", "--inside"),
            Map.entry("--keep-local", "--stay"));

    private final Release release;
    private final Path lib;
    private final Path folder;
    private final SortedSet<String> transcript = new TreeSet<>();
    private final List<String> objects = new ArrayList<>();

    /** @param lib the jars of the build that runs it */
    ReleaseProgram(Release release, Path lib, Path folder) {
        this.release = release;
        this.lib = lib;
        this.folder = folder;
    }

    SortedSet<String> transcript() {
        return transcript;
    }

    /** As {@link StoredObjects} lists them at the end. */
    List<String> objects() {
        return objects;
    }

    /** The buckets of the default account. */
    static List<String> buckets(Release release) {
        return release == Release.FORMAT_1 ? List.of(LOCAL, PLAIN) : List.of(LOCAL, PLAIN, ENCRYPTED, VERSIONED);
    }

    /** The targets; each holds the objects of the bucket with its name. */
    static List<String> targets(Release release) {
        return release == Release.FORMAT_1 ? List.of(PLAIN) : List.of(PLAIN, ENCRYPTED);
    }

    static Launch launch(Path folder, String data) {
        return Launch.on(folder.resolve(data)).with("metachunk.size=256KiB", "tier.release-grace=0s")
                .startedBy("env", "-C", folder.toString());
    }

    /** Different for each seed and at each offset, and small in an archive. */
    static byte[] bytes(int size, int seed) {
        byte[] bytes = new byte[size];
        for (int i = 0; i < size; i++) {
            bytes[i] = (byte) (seed + i / 4099);
        }
        return bytes;
    }

    /** Ends with the appliance killed. */
    void run() throws Exception {
        Launch launch = launch(folder, "data").of(lib);
        if (release == Release.FORMAT_1) {
            launch = launch.with("store.readers-grace=1h");
        }
        try (ApplianceProcess first = ApplianceProcess.start(launch); S3Client s3 = client(first)) {
            write(s3);
            if (release != Release.FORMAT_1) {
                administer(first, s3);
            }
            transcript.add("serve exit " + first.stop());
        }
        Map<Path, byte[]> flushed = databases();
        byte[] firstSegment = Files.readAllBytes(openSegment());
        try (ApplianceProcess second = ApplianceProcess.start(launch); S3Client s3 = client(second)) {
            if (release == Release.FORMAT_1) {
                // Its log has a reader of its own, so most of its work is left there.
                administer(second, s3);
            }
            put(s3, LOCAL, "last/inline", 50);
            put(s3, LOCAL, "last/chunked", 20_000);
            s3.deleteObject(request -> request.bucket(LOCAL).key("deleted-last"));
            buckets(release).forEach(bucket -> objects.addAll(StoredObjects.of(s3, bucket)));
            second.kill();
        }
        // The second run has purged that segment, which the older files still need.
        long next = Long.parseLong(openSegment().getFileName().toString().substring(OPEN_SEGMENT.length()));
        if (release == Release.FORMAT_1) {
            flushed.put(openSegment().resolveSibling("log_0-" + (next - 1)), firstSegment);
        }
        loseUnsynced(flushed);
        List<String> restore = new ArrayList<>(
                List.of("--from", PLAIN, "--type", "directory", "--path", HERE + "copy"));
        if (release != Release.FORMAT_1) {
            restore.addAll(List.of("--recovery-key", "recovery-key", "--trust-plain-backups", "--yes"));
        }
        Release.run(folder, "cp", "-a", PLAIN, "copy");
        // From format 25 on, a restore also takes the other targets over, which would fence the recorded node.
        Release.run(folder, "cp", "-a", targets(release).getLast(), "untouched");
        command("backup restore", "restored", restore.toArray(String[]::new));
        Release.run(folder, "sh", "-ec", "rm -r $0; mv untouched $0", targets(release).getLast());
    }

    private void administer(ApplianceProcess appliance, S3Client s3) throws Exception {
        tenant(appliance, TENANT, "--account", TENANT);
        if (release.format >= 24) {
            useLevel24(appliance, s3);
        }
        tier(s3);
        if (release.format >= 25) {
            useLevel25(s3);
        }
        if (release.format >= 26) {
            useLevel26(s3);
        }
        report();
    }

    private S3Client client(ApplianceProcess appliance) throws IOException {
        return StoredObjects.client(appliance.s3(), ApplianceCredentials.of(folder.resolve("data")));
    }

    private static void put(S3Client s3, String bucket, String key, int size) {
        s3.putObject(request -> request.bucket(bucket).key(key).contentType("text/x-fixture")
                .metadata(Map.of("mtime", "1300000000", "size", Integer.toString(size))),
                RequestBody.fromBytes(bytes(size, key.hashCode())));
    }

    private void write(S3Client s3) {
        for (String bucket : buckets(release)) {
            boolean versioned = bucket.equals(VERSIONED);
            s3.createBucket(request -> request.bucket(bucket).objectLockEnabledForBucket(versioned ? true : null));
            put(s3, bucket, "empty", 0);
            put(s3, bucket, "inline ä+%.txt", 100);
            put(s3, bucket, "chunked", 20_000);
            put(s3, bucket, "sliced", 600_000);
            put(s3, bucket, "recalled", 30_000);
            put(s3, bucket, "chunked", 21_000);
            put(s3, bucket, "deleted", 9_000);
        }
        put(s3, LOCAL, "deleted-last", 9_000);
        for (String key : List.of("multipart", OPEN_UPLOAD)) {
            String id = s3.createMultipartUpload(request -> request.bucket(LOCAL).key(key)).uploadId();
            String etag = s3.uploadPart(request -> request.bucket(LOCAL).key(key).uploadId(id).partNumber(1),
                    RequestBody.fromBytes(bytes(300_000, 1))).eTag();
            if (!key.equals(OPEN_UPLOAD)) {
                s3.completeMultipartUpload(request -> request.bucket(LOCAL).key(key).uploadId(id).multipartUpload(
                        upload -> upload.parts(CompletedPart.builder().partNumber(1).eTag(etag).build())));
            }
        }
        if (release != Release.FORMAT_1) {
            s3.putObject(
                    request -> request.bucket(VERSIONED).key("locked").tagging("matter=42").objectLockMode("COMPLIANCE")
                            .objectLockRetainUntilDate(Instant.parse("2100-01-01T00:00:00Z"))
                            .objectLockLegalHoldStatus("ON"),
                    RequestBody.fromString("evidence"));
        }
    }

    private void tenant(ApplianceProcess appliance, String name, String... owner) throws Exception {
        JsonNode key = command("key create", "data", owner);
        Files.createDirectory(folder.resolve(name));
        Files.writeString(ApplianceCredentials.file(folder.resolve(name)),
                "[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n"
                        .formatted(key.get("accessKeyId").asText(), key.get("secretAccessKey").asText()));
        try (S3Client s3 = StoredObjects.client(appliance.s3(), ApplianceCredentials.of(folder.resolve(name)))) {
            s3.createBucket(request -> request.bucket(name));
            put(s3, name, "theirs", 10_000);
            objects.addAll(StoredObjects.of(s3, name));
        }
    }

    private void useLevel24(ApplianceProcess appliance, S3Client s3) throws Exception {
        IdentityScripts.run("keyless.py", appliance, folder.resolve("data"));
        command("function deploy", "data", "--name", "hello", CommandLine.example("hello").toAbsolutePath().toString());
        command("namespace create", "data", LAB, "--region", "us-east-1");
        tenant(appliance, LAB, "--account", "default", "--namespace", LAB);
        command("account quota", "data", TENANT, "--objects", "12345");
        Files.writeString(folder.resolve("admin-key"),
                command("key admin create", "data", "alice", "--role", "operator").get("token").asText());
        // Nothing can listen on port 0, so no alert leaves an appliance that opens the fixture.
        execute("alert add", "chat", "http://127.0.0.1:0/alerts", "--allow-private", "--data", "data");
        s3.putBucketCors(request -> request.bucket(LOCAL).corsConfiguration(
                cors -> cors.corsRules(CORSRule.builder().allowedMethods("GET").allowedOrigins("*").build())));
        s3.putObject(request -> request.bucket(LOCAL).key("sealed").serverSideEncryption("AES256"),
                RequestBody.fromBytes(bytes(20_000, 24)));
        for (String words : List.of("account identity list", "function list", "namespace list", "key admin list",
                "alert list")) {
            command(words, "data");
        }
    }

    private void useLevel25(S3Client s3) throws Exception {
        command("target prices set", "data", PLAIN, "--storage", "0.0125");
        command("backup create", "data", "--to", ENCRYPTED);
        command("object link create", "data", LOCAL + "/chunked");
        s3.createBucket(request -> request.bucket(PROTECTED));
        Files.writeString(folder.resolve("safe.yaml"), """
                apiVersion: spillway/v1
                policy: safe
                applies: { account: default, containers: [%s] }
                protect: { target: %s, every: 10s, history: 10y }
                """.formatted(PROTECTED, PLAIN));
        execute("policy apply", "safe.yaml", "--yes", "--data", "data");
        awaitProtection("a history", status -> status.path("history").hasNonNull("since"));
        put(s3, PROTECTED, "inline", 100);
        put(s3, PROTECTED, "rolled-back", 20_000);
        put(s3, PROTECTED, "overwritten", 20_000);
        String moment = Instant.now().toString();
        Files.writeString(folder.resolve(MOMENT), moment);
        command("target prices entered", "data");
        put(s3, PROTECTED, "rolled-back", 21_000);
        put(s3, PROTECTED, "overwritten", 21_000);
        command("bucket rollback", "data", PROTECTED, "--key", "rolled-back", "--to", moment, "--yes", "--wait");
        Instant written = Instant.now();
        awaitProtection("a recovery point", status -> status.hasNonNull("recoveryPoint")
                && Instant.parse(status.get("recoveryPoint").asText()).isAfter(written));
        command("bucket protection", "data", PROTECTED);
        objects.addAll(StoredObjects.of(s3, PROTECTED));
    }

    private void useLevel26(S3Client s3) throws Exception {
        Files.writeString(folder.resolve("offload.yaml"), """
                apiVersion: spillway/v1
                policy: offload
                applies: { account: default, containers: [%s] }
                rules:
                  - { name: all, when: object.size > 0, then: { tier: %s } }
                """.formatted(OFFLOADED, ENCRYPTED));
        execute("policy apply", "offload.yaml", "--yes", "--data", "data");
        // The job stores the share's real path, so that must not lie in the folder of this run.
        Path share = Files.createTempDirectory("share");
        try {
            Files.write(share.resolve("small"), bytes(100, 1));
            Files.write(share.resolve("large"), bytes(600_000, 2));
            command("bucket offload", "data", share.toString(), OFFLOADED, "--yes", "--wait");
        } finally {
            Release.run(folder, "rm", "-r", share.toString());
        }
        command("bucket source list", "data");
        command("job list", "data", "--kind", "offload");
        command("backup create", "data", "--to", ENCRYPTED);
        objects.addAll(StoredObjects.of(s3, OFFLOADED));
    }

    private void awaitProtection(String what, Predicate<JsonNode> condition) throws IOException {
        await(what, condition, "bucket", "protection", PROTECTED);
    }

    /** The transcript leaves these requests out, because their fields depend on timing. */
    private void await(String what, Predicate<JsonNode> condition, String... words) throws IOException {
        Object[] line = Stream.concat(Stream.of(words), Stream.of("--json", "--data", "data")).map(this::resolved)
                .toArray();
        assertThat(Poll.until(Duration.ofMinutes(5),
                () -> Optional.of(new ObjectMapper().readTree(CommandProcess.within(line).out())).filter(condition),
                () -> true)).as(what).isPresent();
    }

    private void addEncryptedTarget() throws Exception {
        JsonNode added = command("target add", "data", ENCRYPTED, "--type", "directory", "--path", HERE + ENCRYPTED,
                "--encryption", "on");
        Files.writeString(folder.resolve("recovery-key"), added.get("recoveryKey").asText());
        command("key recovery check", "data", "--recovery-key", "recovery-key");
    }

    private void tier(S3Client s3) throws Exception {
        // This is the upgrade step for an account with server-side encryption and a plaintext target: see CHANGELOG.md.
        boolean confirmsKeyFirst = lib.equals(PackagedAppliance.lib());
        if (confirmsKeyFirst) {
            addEncryptedTarget();
        }
        for (String target : targets(release)) {
            Files.writeString(folder.resolve(target + ".yaml"), """
                    apiVersion: spillway/v1
                    policy: %1$s
                    applies: { account: default, containers: [%1$s] }
                    rules:
                      - { name: all, when: object.size > 0, then: { tier: %1$s } }
                    """.formatted(target));
            if (target.equals(ENCRYPTED)) {
                if (!confirmsKeyFirst) {
                    addEncryptedTarget();
                }
            } else if (lib.equals(PackagedAppliance.lib())) {
                // These are the upgrade steps for a folder that stays plaintext and protects buckets: see CHANGELOG.md.
                command("target add", "data", target, "--type", "directory", "--path", HERE + target, "--encryption",
                        "off", "--off-site");
            } else {
                command("target add", "data", target, "--type", "directory", "--path", HERE + target);
            }
            command("policy check", "data", target + ".yaml");
            if (release == Release.FORMAT_1) {
                command("policy run --dry-run", "data", target + ".yaml");
                command("policy run", "data", target + ".yaml", "--wait");
                command("object recall", "data", target + "/recalled", "--wait");
                command("object recall --prefix none/", "data", target, "--wait");
            } else {
                command("policy plan", "data", target + ".yaml");
                if (target.equals(ENCRYPTED)) {
                    // The node keeps its count of tiered bytes for some seconds.
                    await("a count of the first target's bytes", bill -> !bill.path("targets").isEmpty(), "policy",
                            "simulate", target + ".yaml");
                }
                command("policy simulate", "data", target + ".yaml");
                command("policy apply", "data", target + ".yaml", "--yes");
                command("policy run", "data", target, "--wait");
                command("object recall", "data", target + "/recalled", "--wait", "--keep-local", "forever");
            }
            assertThat(s3.headObject(request -> request.bucket(target).key("sliced")).storageClassAsString())
                    .isNotNull();
        }
        buckets(release).forEach(bucket -> s3.deleteObject(request -> request.bucket(bucket).key("deleted")));
        for (String target : targets(release)) {
            command("backup create", "data", "--to", target);
        }
    }

    private void report() throws Exception {
        for (String words : List.of("status", "key list", "target list", "target probe plain",
                "object explain plain/sliced",
                "object explain local/sliced")) {
            command(words, "data");
        }
        if (release != Release.FORMAT_1) {
            for (String words : List.of("policy list", "bucket usage", "object lost")) {
                command(words, "data");
            }
        }
    }

    private Path openSegment() throws IOException {
        try (Stream<Path> all = Files.walk(folder.resolve("data/directory/raft"))) {
            return all.filter(path -> path.getFileName().toString().startsWith(OPEN_SEGMENT)).findAny().orElseThrow();
        }
    }

    /** The directory's files but for the log's entries. */
    private Map<Path, byte[]> databases() throws IOException {
        Map<Path, byte[]> files = new HashMap<>();
        try (Stream<Path> all = Files.walk(folder.resolve("data/directory"))) {
            for (Path file : all.filter(path -> path.toString().endsWith(".db") || path.endsWith("raft/durable"))
                    .toList()) {
                files.put(file, Files.readAllBytes(file));
            }
        }
        return files;
    }

    /** As a power cut may: the last writes stand in the log alone. */
    private static void loseUnsynced(Map<Path, byte[]> flushed) throws IOException {
        for (Map.Entry<Path, byte[]> file : flushed.entrySet()) {
            Files.write(file.getKey(), file.getValue());
            Files.deleteIfExists(Path.of(file.getKey() + "-wal"));
            Files.deleteIfExists(Path.of(file.getKey() + "-shm"));
        }
    }

    private JsonNode command(String words, String data, String... arguments) throws Exception {
        JsonNode answer = new ObjectMapper().readTree(execute(words,
                Stream.concat(Stream.of(arguments), Stream.of("--data", data, "--json")).toArray(String[]::new)));
        note(words + " ", answer);
        return answer;
    }

    private String execute(String words, String... arguments) throws Exception {
        List<String> line = Stream.concat(Stream.of(spellForRelease(words).split(" ", -1)),
                Stream.of(arguments).map(this::spellForRelease)).toList();
        boolean isRestore = words.equals("backup restore");
        CommandProcess done = lib.equals(PackagedAppliance.lib()) && !isRestore
                ? CommandProcess.within(line.stream().map(this::resolved).toArray())
                : runProcess(isRestore ? PackagedAppliance.Cache.STARTUP : PackagedAppliance.Cache.COMMANDS, line);
        assertThat(done.code()).as("spillway %s said: %s", words, done.err() + done.out()).isIn(0, 4);
        transcript.add(words + " exit " + done.code());
        return done.out();
    }

    private String spellForRelease(String words) {
        return SPELLINGS_BEFORE_26.entrySet().stream()
                .filter(spelling -> release.format < 26 && words.startsWith(spelling.getKey()))
                .map(spelling -> spelling.getValue() + words.substring(spelling.getKey().length())).findFirst()
                .orElse(words);
    }

    /** A command in this process has another working directory. */
    private Object resolved(String argument) {
        return argument.matches("data|recovery-key|.*\\.yaml") ? folder.resolve(argument) : argument;
    }

    private CommandProcess runProcess(PackagedAppliance.Cache cache, List<String> line) throws Exception {
        List<String> command = PackagedAppliance.command(lib, cache, List.of("-XX:+UseSerialGC"));
        command.addAll(line);
        Process process = new ProcessBuilder(command).directory(folder.toFile())
                .redirectError(folder.resolve("err").toFile()).start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new CommandProcess(process.waitFor(), out, Files.readString(folder.resolve("err")));
    }

    private void note(String path, JsonNode value) {
        if (value.isArray()) {
            value.forEach(element -> note(path + "[]", element));
        } else if (value.isObject()) {
            value.properties().forEach(field -> note(path + "." + field.getKey(), field.getValue()));
        }
        if (!value.isNull()) {
            transcript.add(path + " " + value.getNodeType().name().toLowerCase(Locale.ROOT));
        }
    }
}
