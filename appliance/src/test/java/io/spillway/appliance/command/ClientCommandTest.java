package io.spillway.appliance.command;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.appliance.admin.AdminFixture;
import io.spillway.appliance.admin.AdminServer;
import io.spillway.appliance.admin.AdminServer.NodeDescription;
import io.spillway.appliance.admin.OneObjectView;
import io.spillway.appliance.configuration.AdminConfiguration;
import io.spillway.appliance.configuration.HostPort;
import io.spillway.appliance.credentials.AccessKeyGenerator;
import io.spillway.appliance.credentials.AdminKeys;
import io.spillway.appliance.credentials.InMemoryAdminKeyStore;
import io.spillway.appliance.wiring.ChangingTree;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.api.account.AccessKeyRegister;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.datadirectory.AdminToken;
import io.spillway.cluster.datadirectory.RunFile;
import io.spillway.gateway.s3.S3GatewayConfiguration.Tls;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class ClientCommandTest {
    private static final URI S3 = URI.create("http://127.0.0.1:9320");
    private static AccessKeyRegister keys;
    @TempDir
    private static Path data;
    private static Secret token;
    @TempDir
    private static Path folder;
    private static TierOnDisk tier;
    private static AdminServer server;

    @BeforeAll
    static void start() throws Exception {
        SecureRandom random = new SecureRandom();
        tier = TierOnDisk.open(folder);
        tier.createBucket(OneObjectView.BUCKET.value());
        token = AdminToken.readOrCreate(data, random);
        keys = tier.keys();
        server = AdminFixture.start(new AdminConfiguration(new HostPort("127.0.0.1", 0), Optional.empty(),
                AdminConfiguration.Metrics.OPEN),
                new AdminKeys(new InMemoryAdminKeyStore(), token, random, Clock.systemUTC()),
                new NodeDescription("1.2.3", OneObjectView.NODE, S3, Optional.empty(), data,
                        OneObjectView.FACTS.configuration()),
                new AdminFixture.Ports(new OneObjectView(), keys, new AccessKeyGenerator(random),
                        tier.quotas(), Clock.systemUTC(),
                        tier.routes(), tier.metrics(new OneObjectView())));
        new RunFile(S3, server.address(), 1, Optional.empty()).write(data);
    }

    @AfterAll
    static void stop() {
        server.close();
        tier.close();
    }

    @Test
    void statusFindsTheApplianceByItsDataDirectory() {
        CommandRun run = CommandRun.of("status", "--data", data);

        assertThat(run.err()).isEmpty();
        assertThat(run.code()).isZero();
        assertThat(run.out()).contains("spillway 1.2.3 serves http://127.0.0.1:9320 from",
                "1 object with 30 B, of which 30 B are here\n",
                OneObjectView.VOLUME + "     97  1 GiB     2 GiB  in service\n", "default        1        1   30 B\n");
    }

    @Test
    void statusFindsTheApplianceByItsAddress() {
        CommandRun run = CommandRun.of("status", "--admin", server.address(), "--token", token.reveal(), "--json");

        assertThat(run.code()).isZero();
        assertThat(run.out()).startsWith("{\"version\":\"1.2.3\"").endsWith("}\n");
    }

    @Test
    void anAddressWithoutItsBeginningIsMended() {
        CommandRun run = CommandRun.of("site", "add", "b", "--endpoint", "10.0.0.7:9320", "--invitation", "ABCDE",
                "--data", data);

        assertThat(run.code()).isNotZero();
        assertThat(run.err().replaceAll("\\s+", " ")).contains("write http://10.0.0.7:9320, or https://");
    }

    @Test
    void whatNoBucketIsCalledIsNotReplicated() {
        assertThat(refusal("site", "replicate", "--buckets", "archive,raw-*"))
                .contains("--buckets \"archive,raw-*\" is not a bucket pattern", "give --buckets several times");
        assertThat(refusal("site", "replicate", "--buckets", "")).contains("--buckets \"\" is not a bucket pattern");
        assertThat(refusal("site", "replicate", "--buckets", "*", "--strict", "a b")).contains("--strict \"a b\"");
        assertThat(refusal("site", "replicate")).contains("specify the buckets");
        assertThat(refusal("site", "replicate", "--end", "raw", "--buckets", "*")).contains("cannot be combined with");
    }

    private static String refusal(String... words) {
        CommandRun run = CommandRun.of(Stream.concat(Stream.of(words), Stream.of("--data", data)).toArray());
        assertThat(run.code()).isNotZero();
        return run.err().replaceAll("\\s+", " ");
    }

    @Test
    void explainShowsEverySlice() {
        CommandRun run = CommandRun.of("object", "explain", "photos/" + OneObjectView.KEY, "--data", data);

        assertThat(run.err()).isEmpty();
        assertThat(run.code()).isZero();
        assertThat(run.out().lines()).contains("photos/2026/été & co?.jpg", "storage policy  single",
                "tags            project=apollo",
                "     0      10  volume 00000000-0000-0000-0000-000000000003",
                "    20      10  target cold", "    30      10  directory", "target cold: bucket/pack");
        assertThat(run.out().lines()).as("fits a terminal").allMatch(line -> line.length() <= 80);
    }

    @Test
    void explainSaysWhyAndWhatNext() {
        CommandRun run = CommandRun.of("object", "explain", "photos/" + OneObjectView.KEY, "--data", data);

        assertThat(run.out()).contains("why here        it has never been moved",
                "what next       nothing: no policy governs its bucket");
        assertThat(CommandRun.of("object", "explain", "photos/" + OneObjectView.KEY, "--data", data, "--json").out())
                .startsWith("{\"placement\":{\"bucket\":\"photos\"")
                .contains(
                        "\"history\":{\"last\":null,\"proof\":null,\"stays\":null,\"outlook\":null,\"lifecycle\":null,\"reading\":null,"
                                + "\"deleted\":null,\"expired\":[],\"keeper\":null,\"capacity\":null}}");
    }

    /** The view of this test has one object, so that this one is gone for it; the tier knows who has deleted it. */
    @Test
    void explainSaysWhoDeletedAnObjectAndHowItComesBack() throws Exception {
        tier.createBucket("kept");
        tier.keepVersions("kept");
        tier.put("kept", "it's gone.jpg", new byte[5]);
        tier.delete("kept", "it's gone.jpg");
        String marker = tier.engine()
                .findDeleteMarker(tier.engine().findContainer(new ContainerName("kept")).orElseThrow().ref(),
                        new ObjectKey("it's gone.jpg"), Optional.empty())
                .orElseThrow().id().value();

        CommandRun run = CommandRun.of("object", "explain", "kept/it's gone.jpg", "--data", data);

        assertThat(run.err()).isEmpty();
        assertThat(run.code()).isZero();
        assertThat(run.out()).contains("kept/it's gone.jpg\n", " by test; a delete marker hides it",
                "restorable      as long as version ",
                " s3api delete-object \\\n    --bucket kept --key 'it'\\''s gone.jpg' \\\n    --version-id " + marker
                        + "\n");
        assertThat(run.out()).containsPattern("  aws --endpoint-url http://[^ ]+ s3api");
        assertThat(CommandRun.of("object", "explain", "kept/it's gone.jpg", "--data", data, "--json").out())
                .startsWith("{\"placement\":null,\"history\":{").contains("\"by\":\"test\"");
    }

    @Test
    void aTargetIsAddedAndListedWithoutSecrets() {
        Path place = folder.resolve("archive");

        CommandRun added = CommandRun.of("target", "add", "archive", "--encryption", "off", "--type", "directory",
                "--path", place, "--class",
                "ARCHIVE", "--data", data);

        assertThat(added.err()).isEmpty();
        assertThat(added.out().replaceAll("\\s+", " "))
                .isEqualTo("target archive is " + place + "; its S3 storage class is ARCHIVE; encryption is off: names"
                        + " and data are stored as plaintext from now on The folder is on a disk of this node."
                        + " If it should be a share or another disk, that was not mounted. ");
        String list = CommandRun.of("target", "list", "--data", data).out();
        assertThat(list).containsPattern("archive +this node ");
        assertThat(list.replaceAll("\\s+", " "))
                .contains("archive: directory, " + place
                        + ", at this site; readers see class ARCHIVE; open to lifecycle rules of account default; packs of up to 16 MiB"
                        + " and 4,096 objects; encryption off; compression on; in service");
        assertThat(list.lines()).allMatch(line -> line.length() <= 80);
        assertThat(CommandRun.of("status", "--data", data).out())
                .containsPattern("archive +this node +none yet +20");
    }

    @Test
    void theMasterKeyIsRenewedWhileTheApplianceRuns() throws Exception {
        Path file = folder.resolve("data/master.key");
        byte[] former = Files.readAllBytes(file);

        CommandRun run = CommandRun.of("key", "master", "rotate", "--data", data);

        assertThat(run.err()).isEmpty();
        assertThat(run.out()).startsWith("the master key is rotated\n");
        assertThat(Files.readAllBytes(file)).hasSize(former.length).isNotEqualTo(former);
    }

    @Test
    void aFailedWriteAtTheNodeNamesItsCause() throws Exception {
        Path file = folder.resolve("data/master.key");
        Path aside = Files.move(file, folder.resolve("aside.key"));
        Files.createDirectory(file);
        try {
            assertThat(CommandRun.of("key", "master", "rotate", "--data", data).err()).contains("master.key");
        } finally {
            Files.delete(file);
            Files.move(aside, file);
        }
    }

    @Test
    void theRecoveryKeyIsAskedForUntilItWasCheckedAndAgainWhenItIsRenewed() throws Exception {
        CommandRun added = CommandRun.of("target", "add", "vault", "--type", "directory", "--path",
                folder.resolve("vault"), "--encryption", "on", "--json", "--data", data);
        Path first = keyOf(added);
        assertThat(CommandRun.of("status", "--data", data).out()).contains("ALARM  recovery key");
        String mistyped = Pattern.compile("-.").matcher(Files.readString(first))
                .replaceFirst(right -> right.group().equals("-2") ? "-3" : "-2");
        Path wrong = Files.writeString(folder.resolve("wrong-key"), mistyped);

        assertThat(CommandRun.of("key", "recovery", "check", "--recovery-key", wrong, "--data", data).code())
                .isEqualTo(1);
        assertThat(CommandRun.of("status", "--data", data).out()).contains("ALARM  recovery key");
        CommandRun checked = CommandRun.of("key", "recovery", "check", "--recovery-key", first, "--data", data);

        assertThat(checked.out()).as(checked.err())
                .isEqualTo("this is the recovery key of this node\nverdict: the recovery key is confirmed\n");
        assertThat(CommandRun.of("status", "--data", data).out()).doesNotContain("recovery key");
        assertThat(CommandRun.of("key", "recovery", "rotate", "--data", data).err()).contains("Nothing was done");
        Path second = keyOf(CommandRun.of("key", "recovery", "rotate", "--yes", "--json", "--data", data));
        assertThat(CommandRun.of("status", "--data", data).out()).contains("ALARM  recovery key");
        assertThat(CommandRun.of("key", "recovery", "check", "--recovery-key", first, "--data", data).code())
                .isEqualTo(1);
        assertThat(CommandRun.of("key", "recovery", "check", "--recovery-key", second, "--data", data).code()).isZero();
        assertThat(CommandRun.of("status", "--data", data).out()).doesNotContain("recovery key");
    }

    private static Path keyOf(CommandRun shown) throws Exception {
        Matcher key = Pattern.compile("\"recoveryKey\":\"([A-Z2-7-]+)\"").matcher(shown.out());
        assertThat(key.find()).as(shown.out() + shown.err()).isTrue();
        return Files.writeString(Files.createTempFile(folder, "recovery", ".key"), key.group(1));
    }

    @Test
    void aProbeTellsEachStep() {
        CommandRun.of("target", "add", "probed", "--encryption", "off", "--type", "directory", "--path",
                folder.resolve("probed"), "--data",
                data);

        CommandRun probe = CommandRun.of("target", "probe", "probed", "--data", data);

        assertThat(probe.code()).as(probe.err()).isZero();
        assertThat(probe.out()).contains("put an object", "remove exactly the object", "put if absent",
                "target probed can be used");
        assertThat(CommandRun.of("target", "probe", "probd", "--data", data).err())
                .isEqualTo("spillway: there is no target \"probd\": did you mean \"probed\"?\n");
    }

    @Test
    void aTargetsCredentialsFileMustHoldSome() throws Exception {
        Path file = Files.writeString(folder.resolve("credentials"), "[other]\nkey = value\n");

        CommandRun run = CommandRun.of("target", "add", "cold", "--type", "s3", "--bucket", "b", "--credentials", file,
                "--data", data);

        assertThat(run.code()).isEqualTo(1);
        assertThat(run.err()).contains("has nothing under [default]").doesNotContain("value");
    }

    @Test
    void aPolicyRunsAndTellsByRule() throws Exception {
        tier.createBucket("films");
        tier.put("films", "a.mov", new byte[3000]);
        CommandRun.of("target", "add", "films-cold", "--encryption", "off", "--type", "directory", "--path",
                folder.resolve("films-cold"),
                "--data", data);
        Path file = Files.writeString(folder.resolve("films.yaml"), """
                apiVersion: spillway/v1
                policy: films
                applies: { account: default, containers: [films] }
                rules:
                  - { name: old, when: object.age > days(30), then: { tier: films-cold } }
                """);
        Instant later = Instant.now().plus(Duration.ofDays(31));

        CommandRun plan = CommandRun.of("policy", "plan", file, "--objects", "--data", data);
        CommandRun unasked = CommandRun.of("policy", "apply", file, "--data", data);
        CommandRun early = CommandRun.of("policy", "run", "films", "--data", data);
        CommandRun applied = CommandRun.of("policy", "apply", file, "--yes", "--data", data);
        CommandRun run = CommandRun.of("policy", "run", "films", "--at", later, "--wait", "--data", data);
        CommandRun json = CommandRun.of("policy", "run", "films", "--at", "+31d", "--wait", "--json", "--data", data);

        assertThat(plan.out()).contains("policy films is new", "it gains 1 bucket: films", "tier to films-cold from ")
                .containsOnlyOnce("films/a.mov");
        assertThat(unasked.code()).isEqualTo(1);
        assertThat(unasked.err()).contains("Nothing was done", "--yes");
        assertThat(early.err()).contains("no policy \"films\" is in force");
        assertThat(applied.out()).contains("policy films, version 1, is in force; its next run is at ");
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.out()).contains("1 released");
        assertThat(json.out()).contains("\"states\":{\"released\":1}", "\"settled\":true");
        assertThat(CommandRun.of("policy", "list", "--data", data).out()).contains("films", "in force", "done, ");
        assertThat(CommandRun.of("policy", "history", "films", "--data", data).out()).contains("person", "done");
        assertThat(CommandRun.of("policy", "show", "films", "--data", data).out()).contains("policy: films",
                "every day");
        assertThat(CommandRun.of("policy", "pause", "films", "--data", data).out()).contains("is paused");
        assertThat(CommandRun.of("policy", "resume", "films", "--data", data).out()).contains("is in force");
        assertThat(CommandRun.of("policy", "pause", "s3-lifecycle:films", "--data", data).out())
                .startsWith("paused: bucket films, since ");
        assertThat(CommandRun.of("policy", "pause", "s3-lifecycle", "--account", "default", "--data", data).out())
                .contains("paused: all buckets of account default, since ", "paused: bucket films");
        CommandRun partly = CommandRun.of("policy", "resume", "s3-lifecycle:films", "--data", data);
        assertThat(partly.code()).isEqualTo(4);
        assertThat(partly.out().replaceAll("\\s+", " ")).startsWith("still paused: all buckets of account default")
                .contains("spillway policy resume s3-lifecycle --account default");
        assertThat(CommandRun.of("policy", "resume", "s3-lifecycle", "--account", "default", "--data", data).out())
                .isEqualTo("no S3 lifecycle is paused\n");
        assertThat(CommandRun.of("policy", "pause", "films", "--account", "default", "--data", data).err())
                .contains("--account goes with the name s3-lifecycle only");
        assertThat(CommandRun.of("policy", "delete", "films", "--yes", "--data", data).out())
                .contains("it LOSES 1 bucket: films", "policy films is deleted");
        assertThat(CommandRun.of("object", "recall", "films", "--prefix", "", "--wait", "--data", data).out())
                .contains("1 object, ", "comes from target films-cold", "done");
    }

    @Test
    void aRunWhoseMovesWereGivenUpIsPartlyDone() throws Exception {
        List<Path> before = chunks();
        tier.createBucket("torn");
        tier.put("torn", "a.mov", new byte[30_000]);
        Path chunk = chunks().stream().filter(file -> !before.contains(file)).findFirst().orElseThrow();
        Files.write(chunk, new byte[]{1}, StandardOpenOption.WRITE);
        CommandRun.of("target", "add", "torn-cold", "--encryption", "off", "--type", "directory", "--path",
                folder.resolve("torn-cold"),
                "--data", data);
        Path file = Files.writeString(folder.resolve("torn.yaml"), """
                apiVersion: spillway/v1
                policy: torn
                applies: { account: default, containers: [torn] }
                rules:
                  - { name: old, when: object.age > days(30), then: { tier: torn-cold } }
                """);

        CommandRun.of("policy", "apply", file, "--yes", "--data", data);
        CommandRun run = CommandRun.of("policy", "run", "torn", "--at", "+31d", "--wait", "--data", data);

        assertThat(run.code()).as(run.out() + run.err()).isEqualTo(4);
        assertThat(run.out()).contains("1 moves of this run were abandoned", "1 abandoned");
        assertThat(CommandRun.of("status", "--data", data).out()).contains("ALARM  object a.mov",
                "1 move to torn-cold was abandoned today");
    }

    @Test
    void aRuleKeepsObjectsByAnotherStoragePolicy() throws Exception {
        tier.createBucket("cooled");
        tier.put("cooled", "a.mov", new byte[100_000]);
        Path file = Files.writeString(folder.resolve("cooled.yaml"), """
                apiVersion: spillway/v1
                policy: cooled
                applies: { containers: [cooled] }
                rules:
                  - { name: cool down, when: object.idle > days(30), then: { store: archive-disks } }
                """);

        CommandRun plan = CommandRun.of("policy", "plan", file, "--at", "+31d", "--objects", "--data", data);
        CommandRun.of("policy", "apply", file, "--yes", "--data", data);
        CommandRun run = CommandRun.of("policy", "run", "cooled", "--at", "+31d", "--wait", "--data", data);
        CommandRun again = CommandRun.of("policy", "run", "cooled", "--at", "+31d", "--wait", "--data", data);

        assertThat(plan.out()).as(plan.err())
                .contains("cooled/a.mov (97.7 KiB): store as archive-disks now by rule \"cool down\"");
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.out()).contains("cool down (store as archive-disks): 1 got this storage policy");
        assertThat(again.out()).contains("0 got this storage policy");
    }

    private static List<Path> chunks() throws Exception {
        try (Stream<Path> files = ChangingTree.files(folder.resolve("data/volume/chunks"))) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    @Test
    void anObjectThatIsNotThereFailsWithItsName() {
        CommandRun run = CommandRun.of("object", "explain", "photos/lost.jpg", "--data", data);

        assertThat(run.code()).isEqualTo(1);
        assertThat(run.err()).isEqualTo("spillway: bucket photos has no object \"lost.jpg\"\n");
        assertThat(run.out()).isEmpty();
    }

    @Test
    void anObjectMayBeNamedAsClientsOfS3NameIt() {
        assertThat(CommandRun.of("object", "explain", "s3://photos/" + OneObjectView.KEY, "--data", data).out())
                .startsWith("photos/" + OneObjectView.KEY);
        assertThat(CommandRun.of("object", "explain", "p:/lost.jpg", "--data", data).err())
                .startsWith("spillway: bucket name \"p:\" is not legal");
        assertThat(CommandRun.of("object", "recall", "s3://photos/2026/", "--data", data).err().replaceAll("\\s+", " "))
                .contains("has no object \"2026/\"", "spillway object recall photos --prefix 2026/");
    }

    @Test
    void theNameOfABucketsLifecycleLeadsToItsRules() {
        for (String name : new String[]{"s3-lifecycle", "s3-lifecycle:photos"}) {
            assertThat(CommandRun.of("policy", "show", name, "--data", data).err().replaceAll("\\s+", " "))
                    .contains("spillway policy lifecycles");
        }
        assertThat(CommandRun.of("policy", "run", "s3-lifecycle:photos", "--data", data).err().replaceAll("\\s+", " "))
                .contains("spillway policy run s3-lifecycle.");
        assertThat(CommandRun.of("policy", "run", "./photos.yaml", "--data", data).err().replaceAll("\\s+", " "))
                .contains("spillway policy apply FILE");
    }

    @Test
    void aKeyIsMadeInTheFormOfAwsAndListedWithoutItsSecret() {
        CommandRun made = CommandRun.of("key", "create", "--account", "research", "--data", data);
        CommandRun listed = CommandRun.of("key", "list", "--data", data);

        String id = keys.list().getFirst().id();
        String secret = keys.find(id).orElseThrow().secret().reveal();
        assertThat(made.out()).isEqualTo("""
                [research]
                aws_access_key_id = %s
                aws_secret_access_key = %s
                """.formatted(id, secret));
        assertThat(listed.out()).contains("research  " + id + "  active  read and write\n").doesNotContain(secret);
        assertThat(CommandRun.of("key", "list", "--data", data, "--json").out())
                .contains("{\"account\":\"research\",\"accessKeyId\":\"" + id + "\",\"rights\":\"read and write\"");

        assertThat(CommandRun.of("key", "disable", id, "--data", data).out())
                .contains(id + " of account research: inactive since");
        assertThat(CommandRun.of("key", "enable", id, "--data", data).out()).endsWith("research: active\n");
        assertThat(CommandRun.of("key", "rotate", id, "--overlap", "1h", "--data", data).out()).contains("[research]")
                .doesNotContain(id);
        assertThat(CommandRun.of("key", "list", "--data", data).out()).contains(id + "  active until 20");
        assertThat(CommandRun.of("key", "delete", id, "--data", data).out()).endsWith("research is deleted\n");
        assertThat(CommandRun.of("key", "delete", id, "--data", data).err()).contains("there is no access key " + id);
    }

    @Test
    void limitsAreSetInTheUnitsThatPeopleUse() {
        String bucket = OneObjectView.BUCKET.value();
        assertThat(
                CommandRun.of("account", "quota", "default", "--bytes", "5TiB", "--buckets", "7", "--data", data).out())
                .contains("/ 7", "/ 5 TiB");
        assertThat(CommandRun.of("account", "list", "--data", data).out()).contains("default", "/ 5 TiB");
        assertThat(CommandRun.of("account", "quota", "default", "--data", data).err()).contains("specify a limit");
        assertThat(CommandRun.of("bucket", "quota", bucket, "--bytes", "1GiB", "--data", data).out())
                .contains("/ 1 GiB");
        assertThat(CommandRun.of("bucket", "quota", bucket, "--objects", "9", "--data", data).out())
                .contains("/ 9", "/ 1 GiB");
        assertThat(CommandRun.of("bucket", "quota", bucket, "--bytes", "none", "--data", data).out())
                .doesNotContain("GiB");
        assertThat(CommandRun.of("bucket", "quota", bucket, "--bytes", "much", "--data", data).code()).isNotZero();
    }

    @Test
    void anAccountIsRemovedAfterAQuestion() {
        assertThat(CommandRun.of("key", "create", "--account", "passing", "--data", data).code()).isZero();
        assertThat(CommandRun.of("account", "delete", "passing", "--data", data).err())
                .contains("its access keys stop working", "Add --yes");
        assertThat(CommandRun.of("account", "delete", "passing", "--yes", "--data", data).out())
                .isEqualTo("removed account passing; access keys deleted: 1\n");
        assertThat(CommandRun.of("account", "delete", "passing", "--yes", "--data", data).err())
                .contains("account passing was not removed: there is no account of this name");
    }

    @Test
    void anIllegalAccountNameFailsWithWhatIsLegal() {
        CommandRun run = CommandRun.of("key", "create", "--account", "No Such", "--data", data);

        assertThat(run.code()).isEqualTo(1);
        assertThat(run.err()).contains("account name \"No Such\" is not legal: use 1 to 64 of a-z 0-9");
    }

    @Test
    void anAdministrationKeyIsMadeUsedAndDeleted() {
        CommandRun made = CommandRun.of("key", "admin", "create", "bob", "--role", "viewer", "--data", data);
        assertThat(made.err()).isEmpty();
        String bob = made.out().strip();

        assertThat(CommandRun.of("key", "admin", "list", "--data", data).out()).containsPattern("bob +viewer");
        assertThat(CommandRun.of("status", "--admin", server.address(), "--token", bob).code()).isZero();
        CommandRun refused = CommandRun.of("key", "create", "--account", "x", "--admin", server.address(), "--token",
                bob);
        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.err()).contains("the key bob has the role viewer, and this needs operator");
        assertThat(CommandRun.of("key", "admin", "delete", "bob", "--data", data).out()).isEqualTo("deleted bob\n");
        assertThat(CommandRun.of("status", "--admin", server.address(), "--token", bob).code()).isEqualTo(1);
        assertThat(CommandRun.of("key", "admin", "create", "bob", "--role", "boss", "--data", data).err())
                .contains("there is no role \"boss\"; write viewer, author or operator");
    }

    @Test
    void aPortWithTlsIsReachedByItsDataDirectoryAndByItsCertificate(@TempDir Path other) throws Exception {
        Path tls = Path.of("..", "connectors", "s3-gateway", "src", "test", "resources", "tls");
        Path certificate = Files.copy(tls.resolve("ec.crt"), other.resolve("admin.crt"));
        Path key = Files.copy(tls.resolve("ec.key"), other.resolve("admin.key"));
        Secret secret = AdminToken.readOrCreate(other, new SecureRandom());
        AdminConfiguration configuration = new AdminConfiguration(new HostPort("127.0.0.1", 0),
                Optional.of(new Tls(certificate, key)), AdminConfiguration.Metrics.OPEN);
        try (AdminServer https = AdminFixture.start(configuration,
                new AdminKeys(new InMemoryAdminKeyStore(), secret, new SecureRandom(), Clock.systemUTC()),
                OneObjectView.FACTS,
                new AdminFixture.Ports(new OneObjectView(), keys, new AccessKeyGenerator(new SecureRandom()),
                        tier.quotas(), Clock.systemUTC(), tier.routes(), tier.metrics(new OneObjectView())))) {
            new RunFile(S3, https.address(), 1, Optional.of(certificate)).write(other);

            assertThat(https.address().getScheme()).isEqualTo("https");
            assertThat(CommandRun.of("status", "--data", other).err()).isEmpty();
            assertThat(CommandRun.of("status", "--admin", https.address(), "--token", secret.reveal(), "--certificate",
                    certificate).code()).isZero();
            assertThat(CommandRun.of("status", "--admin", https.address(), "--token", secret.reveal(), "--certificate",
                    tls.resolve("rsa.crt")).err()).contains("a different TLS certificate from the one in");
            CommandRun untrusted = CommandRun.of("status", "--admin", https.address(), "--token", secret.reveal());
            assertThat(untrusted.code()).isEqualTo(3);
            assertThat(untrusted.err()).contains("--certificate");
            String plain = https.address().toString().replace("https:", "http:");
            assertThat(CommandRun.of("status", "--admin", plain, "--token", secret.reveal()).err())
                    .contains("use https://");
        }
    }

    @Test
    void aWrongTokenFails() {
        CommandRun run = CommandRun.of("status", "--admin", server.address(), "--token", "wrong");

        assertThat(run.code()).isEqualTo(1);
        assertThat(run.err()).contains("the token is missing or wrong");
    }

    @Test
    void anApplianceThatIsGoneIsUnreachable() throws Exception {
        int free;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            free = socket.getLocalPort();
        }

        CommandRun run = CommandRun.of("status", "--admin", "http://127.0.0.1:" + free, "--token", "any");

        assertThat(run.code()).isEqualTo(3);
        assertThat(run.err()).contains("no appliance answers at http://127.0.0.1:" + free);
    }

    @Test
    void aDataDirectoryThatNothingServesIsUnreachable(@TempDir Path other) {
        CommandRun run = CommandRun.of("status", "--data", other);

        assertThat(run.code()).isEqualTo(3);
        assertThat(run.err()).contains("no appliance runs on the data directory " + other);
    }
}
