package io.spillway.appliance.command;

import java.io.RandomAccessFile;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.wiring.Appliance;
import io.spillway.appliance.wiring.SuppliedKey;
import io.spillway.cluster.api.account.CredentialsFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.Transition;

import static org.assertj.core.api.Assertions.assertThat;

/** Targets with default settings, through the commands. Isolated, because an appliance takes over the logging. */
@Isolated
@Tag("slow")
class SafeTargetsTest extends DisasterScenario {
    private static final String PROTECT = "protect: { target: far, every: 10s }\n";
    private static final String TIER = "rules: [{ name: all, when: 'object.size > 0', then: { tier: %s } }]";

    private volatile Duration later = Duration.ZERO;
    private Appliance node;

    @BeforeEach
    void serve() throws Exception {
        start();
        Files.write(Files.createDirectory(folder.resolve("share")).resolve("film"), new byte[100_000]);
    }

    private void start() throws Exception {
        InstantSource time = () -> Instant.now().plus(later);
        node = Appliance.start(
                new Configuration.Builder().dataDirectory(folder.resolve("data").toString()).s3("127.0.0.1:0")
                        .adminAddress("127.0.0.1:0").set("tier.release-grace=10m").set("tier.interval=200ms").build(),
                "test", Map.of(), time.withZone(ZoneOffset.UTC), Optional.empty());
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void localCopiesStayAndOffloadsWaitUntilTheKeyIsConfirmed() throws Exception {
        Path key = folder.resolve("key");
        importFilm();
        assertThat(add("far", "--off-site --save-key " + key)).contains("encryption is on", "key recovery check")
                .doesNotContain(Files.readString(key).strip());
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key))).isEqualTo("rw-------");
        apply(TIER.formatted("far"));

        assertThat(run(4, "policy run safe --wait")).contains("local copies stay", "key recovery check");
        run(4, "policy run safe --at +1d --wait");
        assertThat(run(4, "job wait policy:safe:2")).contains("job show policy:safe:2");
        assertThat(run(0, "job show policy:safe:2")).contains("local copies stay");
        assertThat(run(0, "policy run safe")).contains("verdict: the run has planned its moves");
        assertThat(explain()).contains("tier to far: committed");
        assertThat(run("status")).contains("recovery key", "local copies stay");
        Files.write(folder.resolve("share/other"), new byte[100_000]);
        assertThat(run("bucket offload " + folder.resolve("share") + " films --yes --wait --timeout 2s"))
                .contains("waiting: the recovery key", "key recovery check");

        for (Charset saved : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            run(0, "key recovery check --recovery-key "
                    + Files.writeString(folder.resolve("from-notepad"), "\ufeff" + Files.readString(key) + "\r\n",
                            saved));
        }
        run(0, "policy run safe --at +1d --wait");
        assertThat(explain()).contains("tier to far: released");
        await(() -> run("object explain films/other").contains("far"));
    }

    @Test
    void aSavedKeyConfirmsATargetAtTheSiteButProtectsNothingAgainstItsLoss() throws Exception {
        Path key = folder.resolve("key");
        importFilm();
        assertThat(run(1, "target add far --type directory --path " + folder.resolve("far") + " --save-key "
                + folder.resolve("share/film"))).contains("exists");
        assertThat(add("far", "--save-key " + key)).doesNotContain("key recovery check");
        assertThat(run(4, "bucket protection")).contains("no bucket is protected");
        apply(PROTECT + TIER.formatted("far"));

        assertThat(run(4, "bucket protection films --wait")).contains("target off-site far", "key recovery check")
                .doesNotContain("would lose nothing");
        run(0, "policy run safe --at +1d --wait");
        assertThat(explain()).contains("tier to far: released");
        assertThat(run("status")).doesNotContain("not been confirmed");

        run(0, "target off-site far");
        assertThat(run(4, "bucket protection films")).doesNotContain("target off-site");
        run(4, "bucket protection");
        run(0, "key recovery check --recovery-key " + key);
        run(0, "bucket protection films");
        run(0, "bucket protection");
    }

    @Test
    void anObjectWithServerSideEncryptionKeepsItsLocalCopyUntilTheKeyIsConfirmed() throws Exception {
        importFilm();
        try (S3Client s3 = s3()) {
            s3.putObject(put -> put.bucket("films").key("film").serverSideEncryption("AES256"),
                    RequestBody.fromBytes(new byte[100_000]));
        }
        String added = add("far", "--encryption off");
        apply(TIER.formatted("far"));

        String waiting = run("policy run safe --at +1d --wait");
        assertThat(explain()).contains("tier to far: committed");
        assertThat(List.of(added, waiting, run("status")))
                .allSatisfy(text -> assertThat(text).contains("local copies stay", "spillway key recovery rotate"));
        run(4, "policy run safe --wait");

        add("far", "--recovery-key " + SuppliedKey.FILE);
        run(0, "policy run safe --at +1d --wait");
        assertThat(explain()).contains("tier to far: released");
    }

    @Test
    void aKeyFileThatTheApplianceOrItsTargetHoldsConfirmsNothing() throws Exception {
        Path key = folder.resolve("key");
        add("far", "--off-site --save-key " + key);
        Path inData = Files.copy(key, Files.createDirectory(node.data().resolve("notes")).resolve("key"));

        for (Path copy : List.of(inData, Files.createSymbolicLink(folder.resolve("link"), inData),
                Files.copy(key, folder.resolve("far/key")))) {
            assertThat(run(1, "key recovery check --recovery-key " + copy)).contains("is inside");
            assertThat(run(1, "target add far --type directory --recovery-key " + copy)).contains("is inside");
        }
        assertThat(run(0, "target list --json")).contains("\"awaitsRecoveryKey\":true");
    }

    @Test
    void anEvacuationKeepsTheOffSiteCopiesOfAProtectedBucket() throws Exception {
        importFilm();
        add("far", "--off-site --recovery-key " + SuppliedKey.FILE);
        add("near", "");
        add("remote", "--off-site");
        apply(PROTECT + TIER.formatted("remote"));
        run(0, "policy run safe --at +1d --wait");

        assertThat(run(1, "target evacuate remote --to near --yes --wait")).contains("bucket films", "off-site");

        // The order was harmless when it was given.
        run(0, "target off-site near");
        run(0, "target limit near --budget 1B/day");
        run(0, "backup create --to near");
        run(0, "target evacuate remote --to near --yes");
        run(0, "target off-site near --no");
        run(0, "target limit near --budget none");
        assertThat(run(4, "target evacuate remote --wait --timeout 1s")).contains("bucket films", "off-site");
        run("policy run safe --wait");
        assertThat(run(0, "target evacuate remote")).contains("holds 1 object");
        run(0, "job pause evacuation:remote");

        run(0, "target evacuate remote --to far --yes --wait");
        assertThat(run(0, "target off-site far --no")).contains("policy safe");
    }

    @Test
    void aRunCopiesOffSiteWhatWaitsOutItsGraceInAFolderAtTheSite() throws Exception {
        importFilm();
        add("far", "--off-site --recovery-key " + SuppliedKey.FILE);
        add("near", "");
        apply(TIER.formatted("near"));
        run(0, "policy run safe --wait");
        assertThat(run(0, "policy run safe --wait")).contains("1 committed (with earlier runs; this run planned 0)");
        apply(PROTECT + TIER.formatted("near"));
        assertThat(run(4, "bucket protection films --wait")).contains("spillway policy run safe");

        run(0, "policy run safe --wait");

        assertThat(explain()).contains("tier to far+near: committed");
        await(() -> execute("bucket protection films").code() == 0);
    }

    @Test
    void aRunCopiesOffSiteWhatIsInATargetThatNoLongerCountsAsOffSite() throws Exception {
        importFilm();
        add("far", "--off-site --recovery-key " + SuppliedKey.FILE);
        add("near", "--off-site");
        apply(PROTECT + TIER.formatted("near"));
        run(0, "policy run safe --at +1d --wait");
        later = Duration.ofHours(2);
        run(0, "policy run safe --wait");
        later = Duration.ofHours(4);
        run(0, "policy run safe --wait");
        run(0, "target off-site near --no");

        run(0, "policy run safe --wait");

        assertThat(explain()).contains("tier to far+near: committed");
    }

    @Test
    void aRunWhoseWindowIsClosedIsNotDone() throws Exception {
        importFilm();
        add("far", "--recovery-key " + SuppliedKey.FILE);
        int hour = Instant.now().atZone(ZoneOffset.UTC).getHour();
        apply("window: { from: '%02d:00', to: '%02d:00' }\n".formatted((hour + 5) % 24, (hour + 6) % 24)
                + TIER.formatted("far"));

        run(0, "policy run safe");
        assertThat(run(4, "policy run safe --wait")).contains("its window");
    }

    @Test
    void aProtectedObjectWaitsOutItsGrace() throws Exception {
        importFilm();
        add("far", "--off-site --recovery-key " + SuppliedKey.FILE);
        apply(PROTECT);
        run(0, "bucket protection films --wait");
        apply(PROTECT + TIER.formatted("far"));

        run(0, "policy run safe --wait");
        assertThat(explain()).contains("tier to far: committed");
        later = Duration.ofMinutes(11);
        await(() -> explain().contains("tier to far: released"));
    }

    @Test
    void aProtectedObjectKeepsItsOffSiteCopyWhenARuleMovesItToAFolderAtTheSite() throws Exception {
        importFilm();
        add("far", "--off-site --recovery-key " + SuppliedKey.FILE);
        add("near", "");
        add("shelf", "");
        assertThat(run(1, "policy apply --yes " + policy(PROTECT + TIER.formatted("[near, shelf]"))))
                .contains("no room for the off-site copy");
        apply(PROTECT + TIER.formatted("near"));
        run(0, "bucket protection films --wait");

        run(0, "policy run safe --at +1d --wait");
        assertThat(explain()).contains("tier to far+near: released");
        await(() -> run("bucket protection films").contains("would lose nothing"));
    }

    @Test
    void aCapacityPolicyKeepsTheOffSiteCopyToo() throws Exception {
        importFilm();
        add("far", "--off-site --recovery-key " + SuppliedKey.FILE);
        add("near", "");
        apply(PROTECT);
        run(0, "bucket protection films --wait");

        run(0, "policy apply --yes " + Files.writeString(folder.resolve("room.yaml"), """
                apiVersion: spillway/v1
                policy: room
                applies: { account: "*", containers: ["*"] }
                rules:
                  - { name: full, when: pool.free < 1000*TiB, until: pool.free > 1001*TiB, then: { tier: near } }
                """));
        run("policy run room --wait");
        await(() -> explain().contains("tier to far+near: released"));
    }

    @Test
    void aRepeatedAdditionKeepsTheEncryptionAndTheLocation() {
        add("far", "--encryption off --off-site");

        assertThat(add("far", "--compression off --json")).contains("\"encryption\":\"off\"", "\"offSite\":true");
        assertThat(run(0, "target off-site far --no")).contains("at this site");
    }

    @Test
    void aConfigurationFolderSuppliesTheKeyAndThenShowsNoDrift() throws Exception {
        Path config = folder.resolve("config");
        run(0, "config export " + config);
        Files.writeString(Files.createDirectories(config.resolve("targets")).resolve("far.yaml"), """
                apiVersion: spillway/v1
                type: directory
                path: %s
                off-site: on
                recovery-key: { file: %s }
                """.formatted(folder.resolve("far"), SuppliedKey.FILE));

        assertThat(run(0, "config apply --yes " + config)).doesNotContain(SuppliedKey.TEXT, "key recovery check");
        run(0, "config diff " + config);
        assertThat(run(0, "target list --json")).contains("\"encryption\":\"on\"", "\"offSite\":true",
                "\"awaitsRecoveryKey\":false");

        Path other = Files.writeString(folder.resolve("other"), CommandRun.of("key", "recovery", "generate").out());
        assertThat(run(1, "target add far --type directory --recovery-key " + other)).contains("another recovery key");
        try (var huge = new RandomAccessFile(other.toFile(), "rw")) {
            huge.setLength(1L << 30);
        }
        assertThat(run(1, "key recovery check --recovery-key " + other)).contains("is it the right file?");
    }

    @Test
    void aConfigurationFolderHandsABucketToAnotherPolicyWithoutEndingItsHold() throws Exception {
        importFilm();
        Path config = folder.resolve("config");
        run(0, "config export " + config);
        Path policies = Files.createDirectories(config.resolve("policies"));
        String hold = "apiVersion: spillway/v1\npolicy: %s\napplies: { containers: [%s] }\n"
                + "rules: [{ name: kept, when: 'object.size > 0', then: { hold: {} } }]";
        Files.writeString(policies.resolve("a.yaml"), hold.formatted("a", "films, music"));
        run(0, "config apply --yes " + config);

        Files.writeString(policies.resolve("a.yaml"), hold.formatted("a", "music"));
        Files.writeString(policies.resolve("b.yaml"), hold.formatted("b", "films"));
        assertThat(run(0, "config apply --yes " + config)).containsSubsequence("applied policy b", "applied policy a");

        Files.delete(policies.resolve("b.yaml"));
        Files.writeString(policies.resolve("c.yaml"), hold.formatted("c", "films"));
        assertThat(run(1, "config apply --yes " + config)).contains("a bucket has one policy");
        assertThat(run(0, "config apply --yes --prune " + config)).containsSubsequence("applied policy c",
                "removed policy b");

        Files.writeString(policies.resolve("a.yaml"), hold.formatted("a", "films"));
        Files.writeString(policies.resolve("c.yaml"), hold.formatted("c", "music"));
        assertThat(run(1, "config apply --yes " + config)).contains("exchange buckets");
        assertThat(run(0, "policy show c")).contains("[films]");
    }

    @Test
    void aRunOfTheLifecyclesFailsIfItAbandonsAMove() throws Exception {
        // A lifecycle leaves objects below 128 KiB in place.
        Files.write(folder.resolve("share/film"), new byte[200_000]);
        importFilm();
        add("far", "--encryption off");
        try (S3Client s3 = s3()) {
            s3.putBucketLifecycleConfiguration(put -> put.bucket("films").lifecycleConfiguration(rules -> rules.rules(
                    LifecycleRule.builder().id("old").status("Enabled").filter(filter -> filter.prefix(""))
                            .transitions(Transition.builder().days(1).storageClass("far").build()).build())));
        }
        for (Path chunk : files("data/volume", "")) {
            if (Files.size(chunk) >= 100_000) {
                Files.delete(chunk);
            }
        }

        assertThat(run(4, "policy run s3-lifecycle --at +3d --wait --timeout 1m")).contains("1 move was abandoned");
    }

    @Test
    void aRestoreWithTheKeyBeforeAnUnfinishedRotationAsksWhichKeyIsKept() throws Exception {
        Path key = folder.resolve("key");
        importFilm();
        add("far", "--save-key " + key);
        run(0, "backup create --to far");
        run(0, "key recovery rotate --yes");
        node.close();
        Files.move(folder.resolve("data"), folder.resolve("lost"));
        run("backup restore --yes --from far --type directory --path " + folder.resolve("far") + " --recovery-key "
                + key);
        start();

        assertThat(run("status")).contains("key recovery check");
        run(0, "key recovery check --recovery-key " + key);
    }

    private S3Client s3() throws Exception {
        Map<String, String> root = CredentialsFile.read(node.data().resolve("credentials"));
        return S3Client.builder().endpointOverride(node.s3()).region(Region.US_EAST_1).forcePathStyle(true)
                .credentialsProvider(() -> AwsBasicCredentials.create(root.get("aws_access_key_id"),
                        root.get("aws_secret_access_key")))
                .build();
    }

    private void importFilm() {
        run(0, "bucket import " + folder.resolve("share") + " films --yes --wait");
    }

    private String add(String name, String options) {
        return run(0,
                ("target add " + name + " --type directory --path " + folder.resolve(name) + " " + options).strip());
    }

    private Path policy(String lines) throws Exception {
        return Files.writeString(folder.resolve("safe.yaml"),
                "apiVersion: spillway/v1\npolicy: safe\napplies: { containers: [films] }\n" + lines);
    }

    private void apply(String lines) throws Exception {
        run(0, "policy apply --yes " + policy(lines));
    }

    private String explain() {
        return run(0, "object explain films/film");
    }

    private String run(String command) {
        return outputOf(execute(command));
    }

    private String run(int code, String command) {
        CommandRun run = execute(command);
        assertThat(run.code()).as("%s: %s", command, outputOf(run)).isEqualTo(code);
        return outputOf(run);
    }

    private CommandRun execute(String command) {
        return CommandRun.of((Object[]) (command + " --data " + node.data()).split(" "));
    }

    private static String outputOf(CommandRun run) {
        return (run.out() + run.err()).replaceAll("\\s+", " ");
    }
}
