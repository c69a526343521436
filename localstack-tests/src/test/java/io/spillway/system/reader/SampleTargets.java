package io.spillway.system.reader;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.command.CommandProcess;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Fills a node's targets with every kind of object, and writes each object's content to expected/BUCKET/KEY. */
final class SampleTargets implements AutoCloseable {
    private static final Map<String, String> SSE = Map.of("x-amz-server-side-encryption", "AES256");
    /** A part of this size ends within a cipher block. */
    private static final int PART_SIZE = (5 << 20) + 7;

    private final Path folder;
    private final URI endpoint;
    private final S3Client s3;
    private final Commands commands;
    private final Random random = new Random(1);

    /** The command line of the release that writes the sample. */
    interface Commands {
        CommandProcess run(Object... arguments) throws IOException, InterruptedException;
    }

    SampleTargets(Path folder, URI endpoint, Commands commands) throws IOException {
        this.commands = commands;
        this.folder = folder;
        this.endpoint = endpoint;
        s3 = client(endpoint, folder.resolve("data"));
    }

    /** @param freesShare whether the release can free a share */
    void write(int swiftPort, URI cloud, Path cloudData, boolean freesShare) throws Exception {
        addFolderTarget("plain", "off");
        addFolderTarget("mirror", "off");
        writeBeforeRecoveryKey();
        String shown = addFolderTarget("encrypted", "on");
        Files.writeString(folder.resolve("recovery-key"),
                Pattern.compile("([A-Z2-7]{4}[- ]){13}[A-Z2-7]{4}").matcher(shown).results().findFirst().orElseThrow()
                        .group());
        run("key", "recovery", "check", "--recovery-key", folder.resolve("recovery-key"));
        writeEveryKind("plain");
        writeEveryKind("encrypted");
        writeVersions();
        writeSwiftObjects(swiftPort);
        importFolder();
        Stream.of("mirrored", "names", "local").forEach(name -> s3.createBucket(request -> request.bucket(name)));
        put("mirrored", "one", 300_000, Map.of());
        put("local", "untiered", 20_000, Map.of());
        for (String key : List.of("../up", "a/../../up", "/absolute", "two//slashes", "x".repeat(300), "file",
                "file/below", "link/escape", "line\nbreak")) {
            s3.putObject(request -> request.bucket("names").key(key), RequestBody.fromString(key));
        }
        s3.putObject(request -> request.bucket("names").key("link").metadata(Map.of("mode", "120777")),
                RequestBody.fromString("../.."));
        tier("plain", "plain", "plain, early, versioned, names, swift, 'swift-*'");
        tier("encrypted", "encrypted", "encrypted");
        tier("mirrored", "[plain, mirror]", "mirrored");
        s3.renameObject(request -> request.bucket("plain").key("renamed").renameSource("/plain/packed"));
        Files.move(expected("plain", "packed"), expected("plain", "renamed"));
        run("object", "recall", "plain", "--prefix=recalled", "--yes", "--wait");
        run("backup", "create", "--to", "mirror");
        for (String name : List.of("0", "1", "2")) {
            s3.deleteObject(request -> request.bucket("files").key("many/" + name));
            Files.delete(expected("files", "many/" + name));
            put("files", "many/1" + name, 50, Map.of());
            run("backup", "create", "--to", "encrypted");
        }
        writeNativeLayout(cloud, cloudData);
        if (freesShare) {
            writeFreedShare();
        }
        // This comes last, so that a scheduled backup of the settings cannot list a bucket that has no backup there.
        run("backup", "create", "--to", "plain");
    }

    /** Frees a share, so that the target has the only copies of its files, and their rows have ledger entries. */
    private void writeFreedShare() throws Exception {
        Path share = Files.createDirectory(folder.resolve("share"));
        Files.write(share.resolve("readings.csv"), content("freed", "readings.csv", 20_000));
        Path policy = Files.writeString(folder.resolve("offload.yaml"), """
                apiVersion: spillway/v1
                policy: offload
                applies: { account: default, containers: [freed] }
                rules: [{ name: all, when: object.size > 0, then: { tier: encrypted } }]
                """);
        run("bucket", "offload", share, "freed", "--policy", policy, "--yes", "--wait");
        run("node", "folder", "add", "--free", share);
        run("bucket", "free-source", share, "freed", "--grace", "0s", "--idle", "0s", "--accept", "hidden-attributes",
                "--yes", "--wait");
        assertThat(share.resolve("readings.csv")).doesNotExist();
        run("backup", "create", "--to", "encrypted");
    }

    private void writeBeforeRecoveryKey() throws Exception {
        s3.createBucket(request -> request.bucket("early"));
        put("early", "sse", 100, SSE);
        run("backup", "create", "--to", "plain");
        // The recovery key will replace these copies of the account's key.
        Path plain = folder.resolve("plain");
        Path keys;
        try (Stream<Path> children = Files.list(plain)) {
            keys = children.map(child -> child.resolve("keys")).filter(Files::isDirectory).findFirst().orElseThrow();
        }
        Path copy = Files.createDirectories(folder.resolve("early").resolve(plain.relativize(keys)));
        try (Stream<Path> files = Files.list(keys)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
    }

    private void writeEveryKind(String bucket) throws Exception {
        s3.createBucket(request -> request.bucket(bucket));
        byte[] key = "k".repeat(32).getBytes(UTF_8);
        Files.write(folder.resolve("customer-key"), key);
        String header = "x-amz-server-side-encryption-customer-";
        put(bucket, "customer", 20_000, Map.of(header + "algorithm", "AES256", header + "key",
                Base64.getEncoder().encodeToString(key), header + "key-md5",
                Base64.getEncoder().encodeToString(MessageDigest.getInstance("MD5").digest(key))));
        put(bucket, "recalled", 1_100_000, Map.of());
        // These two share a pack, and after their recall one garbage note.
        put(bucket, "recalled-a", 30_000, Map.of());
        put(bucket, "recalled-b", 30_000, Map.of());
        for (String prefix : List.of("", "sse/")) {
            Map<String, String> headers = prefix.isEmpty() ? Map.of() : SSE;
            put(bucket, prefix + "empty", 0, headers);
            put(bucket, prefix + "tiny +%", 100, headers);
            put(bucket, prefix + "packed", 32_768, headers);
            put(bucket, prefix + "large", 1_300_000, headers);
            putMultipart(bucket, prefix + "multipart", headers);
        }
    }

    private void writeVersions() {
        s3.createBucket(request -> request.bucket("versioned"));
        s3.putObject(request -> request.bucket("versioned").key("kept"), RequestBody.fromString("first"));
        s3.putBucketVersioning(
                request -> request.bucket("versioned").versioningConfiguration(state -> state.status("Enabled")));
        s3.putObject(request -> request.bucket("versioned").key("kept"), RequestBody.fromString("second"));
        s3.putObject(request -> request.bucket("versioned").key("deleted"), RequestBody.fromString("hidden"));
        s3.deleteObject(request -> request.bucket("versioned").key("deleted"));
    }

    private void writeSwiftObjects(int port) throws Exception {
        var key = ApplianceCredentials.of(folder.resolve("data")).resolveCredentials();
        try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            var login = http.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/auth/v1.0"))
                    .headers("X-Auth-User", key.accessKeyId(), "X-Auth-Key", key.secretAccessKey()).build(),
                    BodyHandlers.discarding()).headers();
            for (var upload : List.of(Map.entry("swift", ""), Map.entry("swift_segments", ""),
                    Map.entry("swift_segments/s/1", "hello, "), Map.entry("swift_segments/s/2", "world"),
                    Map.entry("swift/dynamic", ""), Map.entry("swift/static?multipart-manifest=put", """
                            [{"path": "/swift_segments/s/1"}, {"path": "/swift_segments/s/2", "range": "1-2"}]"""),
                    Map.entry("swift/nested?multipart-manifest=put", """
                            [{"path": "/swift/static"}, {"path": "/swift_segments/s/2"}]"""))) {
                var request = HttpRequest
                        .newBuilder(URI.create(login.firstValue("X-Storage-Url").orElseThrow() + "/" + upload.getKey()))
                        .header("X-Auth-Token", login.firstValue("X-Auth-Token").orElseThrow())
                        .PUT(BodyPublishers.ofString(upload.getValue()));
                if (upload.getKey().equals("swift/dynamic")) {
                    request.header("X-Object-Manifest", "swift_segments/s/");
                }
                var response = http.send(request.build(), BodyHandlers.ofString());
                assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
            }
        }
    }

    /** Imports more than 1 MiB of inline objects, so that the bucket's later backups are incremental. */
    private void importFolder() throws Exception {
        for (int i = 0; i < 150; i++) {
            content("files", "many/" + i, 8000);
        }
        content("files", "private/script", 10);
        for (String name : List.of("private/script", "private")) {
            Files.setPosixFilePermissions(expected("files", name), PosixFilePermissions.fromString("rwxr-x---"));
            Files.setLastModifiedTime(expected("files", name),
                    FileTime.from(Instant.parse("2011-03-13T07:06:40.123456789Z")));
        }
        Files.createDirectory(expected("files", "hollow"));
        Files.createSymbolicLink(expected("files", "link"), Path.of("private/script"));
        run("bucket", "import", expected("files", ""), "files", "--yes", "--wait");
    }

    /** Tiers a bucket of another namespace to an S3 bucket. */
    private void writeNativeLayout(URI cloud, Path cloudData) throws Exception {
        run("namespace", "create", "lab", "--region", "us-east-1");
        var key = new ObjectMapper()
                .readTree(run("key", "create", "--account", "default", "--namespace", "lab", "--json"));
        Path tenant = Files.createDirectory(folder.resolve("tenant"));
        Files.writeString(tenant.resolve("credentials"),
                "[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n"
                        .formatted(key.get("accessKeyId").asText(), key.get("secretAccessKey").asText()));
        try (S3Client remote = client(cloud, cloudData); S3Client lab = client(endpoint, tenant)) {
            remote.createBucket(request -> request.bucket("cloud"));
            remote.putBucketVersioning(
                    request -> request.bucket("cloud").versioningConfiguration(state -> state.status("Enabled")));
            run("target", "add", "cloud", "--type", "s3", "--bucket", "cloud", "--prefix", "some/prefix", "--endpoint",
                    cloud, "--region", "us-east-1", "--credentials", cloudData.resolve("credentials"), "--layout",
                    "native", "--encryption", "off", "--namespace", "lab");
            lab.createBucket(request -> request.bucket("plain"));
            for (String name : List.of("as it/is", "in\\pack")) {
                lab.putObject(request -> request.bucket("plain").key(name),
                        RequestBody.fromBytes(content("lab~plain", name, 1_100_000)));
            }
            tier("native", "cloud", "plain", "--namespace", "lab");
            run("backup", "create", "--to", "cloud", "--namespace", "lab");
        }
    }

    /** Copies the S3 target into a folder, as any S3 tool would. */
    static void download(Path folder, URI cloud, Path cloudData) throws IOException {
        try (S3Client remote = client(cloud, cloudData)) {
            for (var object : remote.listObjectsV2(request -> request.bucket("cloud")).contents()) {
                Path file = folder.resolve("download").resolve(object.key());
                Files.createDirectories(file.getParent());
                remote.getObject(request -> request.bucket("cloud").key(object.key()), file);
            }
        }
    }

    private void put(String bucket, String key, int size, Map<String, String> headers) throws IOException {
        s3.putObject(request -> request.bucket(bucket).key(key).overrideConfiguration(with(headers)),
                RequestBody.fromBytes(content(bucket, key, size)));
    }

    private void putMultipart(String bucket, String key, Map<String, String> headers) throws IOException {
        byte[] content = content(bucket, key, PART_SIZE + 99);
        String upload = s3
                .createMultipartUpload(request -> request.bucket(bucket).key(key).overrideConfiguration(with(headers)))
                .uploadId();
        List<CompletedPart> parts = new ArrayList<>();
        for (int number : List.of(1, 2)) {
            byte[] part = Arrays.copyOfRange(content, (number - 1) * PART_SIZE,
                    Math.min(content.length, number * PART_SIZE));
            String etag = s3.uploadPart(request -> request.bucket(bucket).key(key).uploadId(upload).partNumber(number),
                    RequestBody.fromBytes(part)).eTag();
            parts.add(CompletedPart.builder().partNumber(number).eTag(etag).build());
        }
        s3.completeMultipartUpload(
                request -> request.bucket(bucket).key(key).uploadId(upload).multipartUpload(all -> all.parts(parts)));
    }

    /** Returns bytes of which only the first half can be compressed, and records them as expected. */
    private byte[] content(String bucket, String key, int size) throws IOException {
        byte[] content = new byte[size];
        random.nextBytes(content);
        Arrays.fill(content, 0, size / 2, (byte) 'a');
        Files.createDirectories(expected(bucket, key).getParent());
        Files.write(expected(bucket, key), content);
        return content;
    }

    private Path expected(String bucket, String key) {
        return folder.resolve("expected").resolve(bucket).resolve(key);
    }

    private String addFolderTarget(String name, String encryption) throws Exception {
        return run("target", "add", name, "--type", "directory", "--path", Files.createDirectory(folder.resolve(name)),
                "--encryption", encryption, "--json");
    }

    private void tier(String policy, String target, String buckets, String... options) throws Exception {
        Path file = Files.writeString(folder.resolve("policy.yaml"), """
                apiVersion: spillway/v1
                policy: %s
                applies: { containers: [%s] }
                rules: [{ name: cold, when: object.age > days(1), then: { tier: %s } }]
                """.formatted(policy, buckets, target));
        run(Stream.concat(Stream.of("policy", "apply", file, "--yes"), Stream.of(options)).toArray());
        run(Stream.concat(Stream.of("policy", "run", policy, "--at", Instant.now().plus(Duration.ofDays(2)), "--wait"),
                Stream.of(options)).toArray());
    }

    private String run(Object... words) throws Exception {
        var result = commands
                .run(Stream.concat(Stream.of(words), Stream.of("--data", folder.resolve("data"))).toArray());
        assertThat(result.code()).as("%s: %s", Arrays.toString(words), result).isZero();
        return result.out();
    }

    private static AwsRequestOverrideConfiguration with(Map<String, String> headers) {
        var request = AwsRequestOverrideConfiguration.builder();
        headers.forEach(request::putHeader);
        return request.build();
    }

    private static S3Client client(URI endpoint, Path data) throws IOException {
        return S3Client.builder().endpointOverride(endpoint).credentialsProvider(ApplianceCredentials.of(data))
                .region(Region.US_EAST_1).forcePathStyle(true).build();
    }

    @Override
    public void close() {
        s3.close();
    }
}
