package io.spillway.appliance.configuration;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.appliance.configuration.Configuration.ConfigurationException;
import io.spillway.appliance.configuration.NodeConfiguration.Profile;
import io.spillway.cluster.ClusterConfiguration.Services;
import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.conscience.Scoring;
import io.spillway.cluster.conscience.Scoring.Score;
import io.spillway.cluster.placement.StoragePolicies;
import io.spillway.cluster.placement.StoragePolicy;
import io.spillway.gateway.s3.S3GatewayConfiguration.Tls;
import io.spillway.gateway.s3.http.GatewayLimits;
import io.spillway.tier.audit.AuditSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class ConfigurationTest {
    private static final StoragePolicyName SINGLE = new StoragePolicyName("single");
    private static final StoragePolicyName TWO_COPIES = new StoragePolicyName("two-copies");

    @TempDir
    private Path folder;

    @Test
    void withoutAnythingGivenEveryKeyHasItsDefault() throws ConfigurationException {
        Configuration configuration = new Configuration.Builder().build();

        Path data = Path.of("spillway-data").toAbsolutePath();
        assertThat(configuration.node().data()).isEqualTo(data);
        assertThat(configuration.node().volumes()).containsExactly(data.resolve("volume"));
        assertThat(configuration.node().profile()).as("the tests run with 512 MiB").isEqualTo(Profile.NORMAL);
        assertThat(configuration.store().storagePolicies())
                .isEqualTo(StoragePolicies.single());
        assertThat(configuration.store().metachunkSize()).isEqualTo(new DataSize(64 << 20));
        assertThat(configuration.store().inlineMax()).isEqualTo(new DataSize(8 << 10));
        assertThat(configuration.store().idleUploads()).isEqualTo(Duration.ofDays(7));
        assertThat(configuration.tier()).isEqualTo(new TierConfiguration(Duration.ofHours(1), Duration.ofDays(7),
                Duration.ofDays(1), Duration.ofDays(90), 64, new DataSize(10L << 30),
                Optional.empty(), Duration.ofSeconds(30),
                Duration.ofDays(1), new AuditSettings(Duration.ofDays(30), 100_000, 10L << 30),
                new RecoveryTestConfiguration(Optional.of(Duration.ofDays(7)), 1L << 30, 8L << 30), Optional.empty(),
                Optional.empty()));
        assertThat(configuration.s3()).isEqualTo(
                new S3Configuration(new HostPort("127.0.0.1", 9320), Optional.empty(), "us-east-1",
                        BucketAccess.Ownership.BucketOwnerEnforced, Optional.empty(),
                        true, Map.of(), Optional.empty(), Optional.empty()));
        assertThat(configuration.admin().address()).isEqualTo(new HostPort("127.0.0.1", 9321));
    }

    @Test
    void everyKeyCanBeGivenInTheFile() throws Exception {
        Configuration configuration = new Configuration.Builder().file(file("""
                data: /srv/spillway
                volumes: [/mnt/a, /mnt/b]
                profile: small
                slots: {flash: [/mnt/a, /mnt/b]}
                storage-policies:
                  single: copies(1)
                  two-copies: copies(2)
                storage-policy:
                  default: two-copies
                metachunk.size: 1MiB
                store:
                  inline-max: 4KiB
                  idle-uploads: 30d
                  max-change-backlog: 5000
                  open-buckets: 1000
                  max-retention: 365d
                  verify-every: 60d
                tier:
                  release-grace: 2h
                  garbage-grace: 14d
                  max-upload-time: 2d
                  erase-within: 60d
                  parallel-moves: 8
                  cache-size: 1MiB
                  busy-rate-limit: 1GiB
                  interval: 10s
                  backup-interval: 12h
                  audit-every: 7d
                  audit-requests: 500
                  audit-bytes: 1GiB
                  recovery-test-every: 0s
                  recovery-test-bytes: 1MiB
                  recovery-test-space: 2MiB
                cluster:
                  address: 10.0.0.1:9322
                  location: paris.room1
                  role: storage
                  replace-after: 1h
                  tags: {model: x1}
                score:
                  volume: {write: free, read: "100"}
                  node: {write: 100 - cpu, read: 100 - behind}
                prices: { contract: /etc/prices.yaml, disks: "12.50" }
                site: { rpo: 15m }
                functions: { allowed-hosts: [api.example.com] }
                s3:
                  address: 0.0.0.0:80
                  domain: s3.example.com
                  object-ownership: ObjectWriter
                  region: eu-west-3
                  tls: {certificate: /etc/s3.crt, key: /etc/s3.key}
                  presigned-v2: no
                  max-requests: 200
                  max-connections: 900
                  storage-classes: {GLACIER_IR: cold}
                admin:
                  address: "[::1]:81"
                """)).build();

        assertEverythingIsSet(configuration);
    }

    @Test
    void everyKeyCanBeSetOnTheCommandLine() throws ConfigurationException {
        Configuration configuration = new Configuration.Builder().set("data=/srv/spillway")
                .set("volumes=/mnt/a, /mnt/b").set("profile=small").set("slots.flash=/mnt/a,/mnt/b")
                .set("store.verify-every=60d").set("cluster.role=storage").set("cluster.replace-after=1h")
                .set("cluster.location=paris.room1").set("cluster.tags.model=x1").set("score.volume.write=free")
                .set("score.volume.read=100").set("score.node.write=100 - cpu").set("score.node.read=100 - behind")
                .set("storage-policies.two-copies=copies(2)")
                .set("storage-policy.default=two-copies").set("metachunk.size=1MiB").set("store.inline-max=4KiB")
                .set("store.idle-uploads=30d").set("store.max-change-backlog=5000").set("store.open-buckets=1000")
                .set("store.max-retention=365d")
                .set("tier.release-grace=2h").set("tier.garbage-grace=14d").set("tier.max-upload-time=2d")
                .set("tier.erase-within=60d")
                .set("tier.parallel-moves=8").set("tier.cache-size=1MiB").set("tier.busy-rate-limit=1GiB")
                .set("tier.interval=10s")
                .set("tier.backup-interval=12h")
                .set("tier.audit-every=7d").set("tier.audit-requests=500").set("tier.audit-bytes=1GiB")
                .set("tier.recovery-test-every=0s").set("tier.recovery-test-bytes=1MiB")
                .set("tier.recovery-test-space=2MiB")
                .set("prices.contract=/etc/prices.yaml").set("prices.disks=12.50").set("site.rpo=15m")
                .set("functions.allowed-hosts=api.example.com")
                .set("swift.address=0.0.0.0:8080").set("swift.keystone.url=https://keystone.example.com:5000/v3")
                .set("swift.keystone.operator-roles=member").set("swift.keystone.cache=5m")
                .set("cluster.address=10.0.0.1:9322").set("s3.address=0.0.0.0:80")
                .set("s3.domain=s3.example.com").set("s3.region=eu-west-3").set("s3.object-ownership=ObjectWriter")
                .set("s3.tls.certificate=/etc/s3.crt").set("s3.tls.key=/etc/s3.key").set("s3.presigned-v2=no")
                .set("s3.max-requests=200").set("s3.max-connections=900")
                .set("s3.storage-classes.GLACIER_IR=cold")
                .set("admin.address=[::1]:81").build();

        assertEverythingIsSet(configuration);
    }

    private static void assertEverythingIsSet(Configuration configuration) {
        assertThat(configuration.node()).isEqualTo(new NodeConfiguration(Path.of("/srv/spillway"),
                List.of(Path.of("/mnt/a"), Path.of("/mnt/b")), Profile.SMALL,
                Optional.of(new HostPort("10.0.0.1", 9322)),
                new Services("paris.room1", Map.of("model", "x1"),
                        Map.of(Path.of("/mnt/a"), Set.of("flash"), Path.of("/mnt/b"), Set.of("flash")),
                        new Scoring(Map.of(Score.VOLUME_WRITE, "free", Score.VOLUME_READ, "100", Score.NODE_WRITE,
                                "100 - cpu", Score.NODE_READ, "100 - behind")),
                        Duration.ofDays(60), true, Duration.ofHours(1))));
        assertThat(configuration.store().storagePolicies()).isEqualTo(new StoragePolicies(
                Map.of(SINGLE, StoragePolicy.ofReplicas(1), new StoragePolicyName("double"),
                        StoragePolicy.ofReplicas(2),
                        TWO_COPIES, StoragePolicy.ofReplicas(2)),
                TWO_COPIES));
        assertThat(configuration.store().metachunkSize()).isEqualTo(new DataSize(1 << 20));
        assertThat(configuration.store().inlineMax()).isEqualTo(new DataSize(4 << 10));
        assertThat(configuration.store().idleUploads()).isEqualTo(Duration.ofDays(30));
        assertThat(configuration.store().keptChanges()).isEqualTo(5000);
        assertThat(configuration.store().openBuckets()).isEqualTo(1000);
        assertThat(configuration.store().longestRetention()).isEqualTo(Duration.ofDays(365));
        assertThat(configuration.rpo()).hasMinutes(15);
        assertThat(configuration.functionHosts()).containsExactly("api.example.com");
        assertThat(configuration.tier()).isEqualTo(new TierConfiguration(Duration.ofHours(2), Duration.ofDays(14),
                Duration.ofDays(2), Duration.ofDays(60), 8, new DataSize(1 << 20), Optional.of(new DataSize(1 << 30)),
                Duration.ofSeconds(10),
                Duration.ofHours(12), new AuditSettings(Duration.ofDays(7), 500, 1 << 30, Duration.ofDays(60)),
                new RecoveryTestConfiguration(Optional.empty(), 1 << 20, 2 << 20),
                Optional.of(Path.of("/etc/prices.yaml")), Optional.of("12.50")));
        assertThat(configuration.s3()).isEqualTo(
                new S3Configuration(new HostPort("0.0.0.0", 80), Optional.of("s3.example.com"), "eu-west-3",
                        BucketAccess.Ownership.ObjectWriter,
                        Optional.of(new Tls(Path.of("/etc/s3.crt"), Path.of("/etc/s3.key"))), false,
                        Map.of("GLACIER_IR", "cold"), Optional.of(200), Optional.of(900)));
        assertThat(configuration.admin()).isEqualTo(
                new AdminConfiguration(new HostPort("::1", 81), Optional.empty(), AdminConfiguration.Metrics.OPEN));
    }

    @Test
    void publicUrlsAreOriginsAndAProxyClosesTheMetrics() throws Exception {
        Configuration configuration = new Configuration.Builder().set("s3.url=HTTPS://S3.Example.com:443/")
                .set("swift.url=http://[::1]:8080").set("network.trusted-proxies=127.0.0.1,fd00::/8").build();

        assertThat(configuration.proxy().s3Url().orElseThrow()).hasToString("https://s3.example.com");
        assertThat(configuration.proxy().swiftUrl().orElseThrow()).hasToString("http://[::1]:8080");
        assertThat(configuration.admin().metrics()).isEqualTo(AdminConfiguration.Metrics.TOKEN);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            admin.url=https://example.com/spillway | a URL without a path
            admin.url=storage.example.com          | a URL without a path
            swift.url=https://example.com:65536    | a URL without a path
            s3.url=https://eu.s3.example.com       | would name a bucket
            network.trusted-proxies=localhost      | an IP address or a range
            network.trusted-proxies=10.1           | an IP address or a range
            network.trusted-proxies=10.0.0.0/33    | an IP address or a range
            """)
    void aBadSettingForAProxyIsRefusedByName(String setting, String remedy) {
        assertThatExceptionOfType(Configuration.ConfigurationException.class)
                .isThrownBy(() -> new Configuration.Builder().set("s3.domain=s3.example.com").set(setting).build())
                .withMessageContaining(setting.substring(0, setting.indexOf('='))).withMessageContaining(remedy);
    }

    @Test
    void anOptionBeatsASetWhichBeatsTheFile() throws Exception {
        Path file = file("{s3.address: a:1, s3.region: from-file, admin.address: a:2}");

        Configuration configuration = new Configuration.Builder().s3("c:3").file(file).set("s3.address=b:2")
                .set("admin.address=b:3").build();

        assertThat(configuration.s3().address()).isEqualTo(new HostPort("c", 3));
        assertThat(configuration.admin().address()).isEqualTo(new HostPort("b", 3));
        assertThat(configuration.s3().region()).isEqualTo("from-file");
    }

    @Test
    void anUnknownKeyIsRefusedWithItsLineAndTheNearestKnownOne() throws IOException {
        Path file = file("s3:\n  region: eu-west-3\n  adress: 127.0.0.1:80\n");

        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> new Configuration.Builder().file(file).build())
                .withMessageContaining(file + " line 3: there is no key s3.adress (did you mean s3.address?)");
    }

    @Test
    void aKeyGivenTwiceInTheFileIsRefused() throws IOException {
        Path file = file("s3.region: a\ns3:\n  region: b\n");

        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> new Configuration.Builder().file(file).build())
                .withMessageContaining("line 3: s3.region was given on line 1 already");
    }

    @Test
    void aFileThatPointsBackAtItselfIsRefused() throws IOException {
        Path file = file("s3: &loop\n  address: *loop\n");

        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> new Configuration.Builder().file(file).build()).withMessageContaining("nested");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"',
            textBlock = """
                    s3.address=9320                     | --set: s3.address is "9320"; write HOST:PORT
                    s3.address=::1:9320                 | write an IPv6 address in brackets
                    s3.address=localhost:70000          | write HOST:PORT
                    s3.domain=-nonsense                 | write a domain name
                    s3.region=Paris 3                   | write a region's name
                    profile=tiny                        | profile is "tiny"; write auto, small or normal
                    metachunk.size=1                    | metachunk.size is 1 B; choose a multiple of 64 KiB
                    metachunk.size=128MiB               | metachunk.size is 128 MiB; choose
                    metachunk.size=64 MeB               | write a size with its unit
                    store.inline-max=64KiB              | store.inline-max is 64 KiB; choose at most 16 KiB, or 0B for none
                    store.idle-uploads=23h              | store.idle-uploads is 23 hours; choose at least 1d
                    store.max-retention=5h          | store.max-retention is 5 hours; choose at least 1d
                    tier.release-grace=1 hour           | write a duration with its units
                    tier.release-grace=                 | write a duration with its units
                    storage-policies.x=copies(0)        | copies(0) is not legal: use copies(1)
                    storage-policies.x=two              | write copies(N)
                    storage-policies.x=copies(9)        | copies(9) is not legal
                    storage-policies.x=copies(2)        | storage-policies.x is copies(2), and there is 1 volume
                    storage-policies.x y=copies(1)      | storage policy name "x y" is not legal
                    storage-policy.default=gone         | storage-policy.default is gone, which is none of
                    volumes=/a,/a                       | volumes names /a twice
                    data=                               | data is ""; write the path of a folder
                    volumes=/                           | volumes names /, which holds the data directory
                    admin.address=127.0.0.1:9320        | s3.address and admin.address are both 127.0.0.1:9320
                    tier.releasegrace=1h                | there is no key tier.releasegrace (did you mean tier.release-grace?)
                    tier.erase-within=1d                | tier.erase-within is 24 hours; choose at least 552, which is a week and twice the sum of tier.garbage-grace and tier.backup-interval, or shorten these
                    tier.parallel-moves=0               | tier.parallel-moves is "0"; write a number from 1 to 256
                    tier.max-upload-time=0s              | tier.max-upload-time is zero
                    tier.busy-rate-limit=1KiB            | tier.busy-rate-limit is 1 KiB, so that a pack would wait for long; write 1 MiB or more, or 0B
                    region                              | --set region: write --set KEY=VALUE
                    """)
    void aWrongValueIsRefusedWithTheKeyAndTheRemedy(String assignment, String message) {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> new Configuration.Builder().set(assignment).build())
                .withMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            s3.region: [a, b]      | line 1: s3.region takes one value, not a list of 2
            s3.region: {a: b}      | line 1: there is no key s3.region.a
            [a, b]                 | line 1: write KEY: VALUE pairs
            volumes: [[a]]         | line 1: an entry of volumes is one word
            "s3: {"                | is not YAML
            """)
    void aMisshapenFileIsRefused(String text, String message) throws IOException {
        Path file = file(text);

        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> new Configuration.Builder().file(file).build()).withMessageContaining(message);
    }

    @Test
    void anEmptyFileChangesNothing() throws Exception {
        assertThat(new Configuration.Builder().file(file("# nothing yet\n")).build())
                .isEqualTo(new Configuration.Builder().build());
    }

    @Test
    void aFileHasTheLimitsAndMessagesOfAPolicy() throws Exception {
        refused("data: " + "[".repeat(10_000), "line 1, column 22: nested more than 16 levels deep");
        refused("s3:\n\u00a0\u00a0region: eu-west-3\n", "line 2 has a no-break space");
        refused("s3:\n  region:\u00a0eu-west-3\n", "line 2 has a no-break space");
        assertThat(new Configuration.Builder().file(file("encryption.always: TRUE\n")).build().encryption().always())
                .isTrue();
        refused("s3:\n\tregion: eu-west-3\n", "(TAB) for indentation");
        refused("data: \u201cd\u201d\n", "left double quotation mark");
        refused("#".repeat(600 << 10), "is over 512 KiB");

        Path file = Files.writeString(folder.resolve("old.yaml"), "data: d\n# Büro\n", StandardCharsets.ISO_8859_1);
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> new Configuration.Builder().file(file).build())
                .withMessageContaining("is not UTF-8 text: line 2");

        Files.writeString(file, "data: d\n", StandardCharsets.UTF_16LE);
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> new Configuration.Builder().file(file).build())
                .withMessageContaining("UTF-16 without a byte order mark; save it as UTF-8");
    }

    private void refused(String text, String message) throws IOException {
        Path file = file(text);
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> new Configuration.Builder().file(file).build())
                .withMessageContaining(message);
    }

    @Test
    void aMissingFileIsRefused() {
        Path missing = folder.resolve("missing.yaml");

        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> new Configuration.Builder().file(missing).build())
                .withMessage("there is no configuration file " + missing + "; check --config");
    }

    @Test
    void theHeapDecidesTheProfileUnlessItIsNamed() {
        assertThat(Profile.fromName("auto", 128L << 20)).isEqualTo(Profile.SMALL);
        assertThat(Profile.fromName("auto", 256L << 20)).isEqualTo(Profile.NORMAL);
        assertThat(Profile.fromName("normal", 1)).isEqualTo(Profile.NORMAL);
    }

    private Path file(String text) throws IOException {
        return Files.writeString(folder.resolve("spillway.yaml"), text);
    }

    @ParameterizedTest
    @CsvSource({"SMALL, 128, '', 32, 256", "NORMAL, 320, '', 64, 1024", "NORMAL, 2000, '', 400, 6400",
            "NORMAL, 64000, '', 1024, 16384", "NORMAL, 320, 100, 100, 1600"})
    void gatewayLimitsFollowTheHeapUnlessSet(Profile profile, long heapMib, String set, int requests, int connections)
            throws Exception {
        S3Configuration s3 = new Configuration.Builder().set("s3.max-requests=" + set).build().s3();

        assertThat(s3.limits(profile, heapMib << 20))
                .isEqualTo(GatewayLimits.DEFAULT.withConcurrency(connections, requests));
    }

    @Test
    void aRemovedKeyIsRefusedWithItsReplacement() throws Exception {
        Path file = Files.writeString(folder.resolve("old.yaml"), "tier: { beside-clients: 3MiB }\n");

        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> new Configuration.Builder().file(file).build())
                .withMessageContainingAll("old.yaml", "tier.beside-clients", "tier.busy-rate-limit");
    }

    @Test
    void theVariableOfARemovedKeyIsRefused() {
        Map<String, String> variables = Map.of("SPILLWAY_STORE_LONGEST_RETENTION", "9d");

        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> new Configuration.Builder().environment(variables).build())
                .withMessageContainingAll("SPILLWAY_STORE_LONGEST_RETENTION", "store.max-retention");
    }

    @Test
    void theInstallerKnowsEveryRemovedKey() throws IOException {
        List<String> script = Files.readAllLines(Path.of("../src/package/check-format.sh"));

        Settings.REMOVED_KEYS.forEach((key, remedy) -> assertThat(script).contains(key + " " + remedy));
    }
}
