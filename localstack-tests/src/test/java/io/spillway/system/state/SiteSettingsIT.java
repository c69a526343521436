package io.spillway.system.state;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.cluster.api.LiveFolder;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.command.SuppliedKey;
import io.spillway.system.function.CommandLine;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.LifecycleRule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Settings at two sites, as an operator meets them. */
@Order(2)
class SiteSettingsIT extends SiteScenario {
    @Test
    void aSwitchoverExpiresNothingThatAnOperatorHasSaved() throws Exception {
        Site a = start("a");
        Site b = start("b");
        Path files = Files.createDirectories(folder.resolve("files"));
        Files.setLastModifiedTime(Files.writeString(files.resolve("old"), "text"),
                FileTime.from(Instant.now().minus(Duration.ofDays(400))));
        List<String> saved = List.of("paused", "exempt", "undeleted", "held");
        S3Client s3 = a.s3();
        for (String bucket : List.of("paused", "exempt", "undeleted", "held", "unsaved")) {
            s3.createBucket(request -> request.bucket(bucket));
            a.cli.done("bucket import --wait --yes", files, bucket);
        }
        a.cli.done("target add cold --recovery-key " + SuppliedKey.FILE + " --type directory --path",
                folder.resolve("cold"));
        a.apply("archive", "exempt", "tier: cold");
        a.cli.done("policy run archive --wait");
        a.pair(b, "*");
        a.cli.done("object recall exempt/old --keep-local forever --wait");
        a.apply("legal", "held", "hold: {}", "protect: { history: 7d }");
        a.cli.done("policy pause s3-lifecycle");
        saved.forEach(bucket -> expire(s3, bucket));
        a.cli.done("policy pause s3-lifecycle:paused");
        assertThat(a.cli.run("policy resume s3-lifecycle").out()).contains("still paused: bucket paused");
        a.cli.done("policy run s3-lifecycle --wait");
        a.cli.done("object expired restore undeleted old");
        a.sync();
        Instant beforeTheMistake = Instant.now();
        put(s3, "held", "old", "a mistake");

        b.cli.done("site promote --yes");
        b.cli.done("bucket rollback held --yes --wait --to", beforeTheMistake);
        S3Client promoted = b.s3();
        expire(promoted, "unsaved");
        b.cli.done("policy run s3-lifecycle --wait");

        assertThat(promoted.listObjectsV2(request -> request.bucket("unsaved")).contents()).isEmpty();
        assertThat(saved).allSatisfy(bucket -> assertThat(get(promoted, bucket, "old")).isEqualTo("text"));
    }

    private static void expire(S3Client s3, String bucket) {
        s3.putBucketLifecycleConfiguration(request -> request.bucket(bucket)
                .lifecycleConfiguration(rules -> rules.rules(
                        LifecycleRule.builder().id("old").status("Enabled").filter(filter -> filter.prefix(""))
                                .expiration(after -> after.days(30)).build())));
    }

    @Test
    void theDrillFailsForWhatWouldNotWorkAndTheSecondarysOwnSettingsWin() throws Exception {
        Site a = start("a", "storage-policies.flash=copies(1)");
        Site b = start("b");
        a.s3().createBucket(request -> request.bucket("fast")
                .overrideConfiguration(more -> more.putHeader("x-spillway-storage-policy", "flash")));
        a.pair(b, "*");
        assertThat(a.failedDrill()).contains("fast: it would refuse writes", "flash");
        a.s3().deleteBucket(request -> request.bucket("fast"));
        put(a.s3(), "plain", "a", "text");

        Site cloud = start("cloud");
        cloud.s3().createBucket(request -> request.bucket("archive"));
        a.cli.done("target add cold --type s3 --bucket archive --encryption off --endpoint", cloud.node.s3(),
                "--credentials", ApplianceCredentials.file(cloud.data));
        a.sync();
        assertThat(a.failedDrill()).contains("target cold", "no credentials");
        a.cli.done("site settings credentials share");
        a.cli.done("site drill");
        a.cli.done("site settings credentials withhold");
        assertThat(b.failedDrill()).contains("no credentials");
        b.cli.done("target add cold --type s3 --credentials", ApplianceCredentials.file(cloud.data));
        a.cli.done("site drill");

        // Programs for earlier releases configure the secondary under names that it now has already.
        put(a.s3(), "forgotten", "a", "text");
        a.apply("legal", "files, forgotten", "hold: {}", "replicate: b");
        a.cli.done("target add near --recovery-key " + SuppliedKey.FILE + " --type directory --path",
                folder.resolve("near-a"));
        String theirs = a.newAdminKey("anna");
        a.sync();
        b.cli.done("target add near --recovery-key " + SuppliedKey.FILE + " --type directory --path",
                folder.resolve("near-b"));
        b.apply("own", "files", "tier: near");
        String own = b.newAdminKey("anna");
        assertThat(a.failedDrill()).contains("policies/legal", "holds", "bucket forgotten has no policy");
        assertThat(a.cli.done("site settings list")).contains("targets/near", "admin-keys/anna");
        assertThat(b.cli.refused("site promote")).contains("policies/legal");
        assertThat(b.cli.refused("site promote --yes")).contains("policies/legal", "--accept settings");

        b.cli.done("site promote --yes --accept settings");
        b.sync();
        assertThat(b.cli.json("target list").findValuesAsText("owner")).containsOnly("this node");
        assertThat(List.of(a.admits(theirs), a.admits(own), b.admits(theirs), b.admits(own))).containsExactly(true,
                false, false, true);
        assertThat(a.cli.done("policy list")).contains("legal").doesNotContain("own");
        assertThat(a.cli.json("target list").toString()).contains("near-a");
        b.cli.done("site settings resolve admin-keys/anna --keep secondary");
        assertThat(b.admits(theirs)).isTrue();

        put(b.s3(), "logs", "kept", "text");
        b.sync();
        b.cli.done("site replicate --end logs");
        b.apply("cleanup", "logs", "expire: {}");
        b.sync();
        a.cli.done("site promote --yes");
        a.cli.done("site remove --yes");
        assertThat(a.cli.refused("policy run cleanup")).contains("paused");
    }

    @Test
    void aShredReachesKeysThatWereNeverReplicatedAndThePeersRootKeyEndsWithThePairing() throws Exception {
        Site a = start("a");
        Site b = start("b");
        AwsCredentialsProvider key = a.newKey("lab");
        put(a.s3(), "shared", "plain", "text");
        put(a.s3(key), "files", "plain", "text");
        putEncrypted(a.s3(key), "at-a");
        a.cli.done("target add cold --type directory --encryption on --path", folder.resolve("cold"));
        a.cli.done("backup create --to cold");
        a.cli.done("site add b --buckets shared --endpoint", b.node.s3(), "--invitation",
                b.cli.json("site invite").get("token").asText());
        a.cli.done("site replicate --end files");
        a.sync();
        assertThat(b.cli.done("site promote --yes")).contains("excluded", "files");
        put(b.s3(key), "other", "plain", "text");
        b.s3(key).putObject(request -> request.bucket("other").key("at-b").serverSideEncryption("AES256"),
                RequestBody.fromString("text"));

        assertThat(b.cli.done("account shred lab --yes")).contains("unreadable everywhere");
        assertThatThrownBy(() -> get(a.s3(key), "files", "at-a")).hasMessageContaining("destroyed");
        a.cli.done("site fail-back --yes --accept unreplicated-buckets");
        a.cli.done("account shred lab --yes");

        String rootKey = b.cli.json("site status").get("peerRootKeys").get(0).asText();
        assertThat(b.cli.done("key list")).contains(rootKey);
        assertThat(b.cli.refused("site remove")).contains(rootKey);
        assertThat(b.cli.done("site remove --yes")).contains(rootKey);
        assertThat(b.cli.done("key list")).doesNotContain(rootKey);
    }

    @Test
    void aMemberOfAPairThatIsRestoredWithoutItsMasterKeyRefusesWrites() throws Exception {
        Site a = start("a");
        put(a.s3(), "files", "old", "text");
        a.cli.done("target add cold --type directory --encryption off --path", folder.resolve("cold"));
        a.pair(start("b"), "*");
        a.cli.done("backup create --to cold");
        a.node.close();
        CommandProcess restore = CommandLine.of(folder.resolve("restored"))
                .run("backup restore --yes --from cold --type directory --path", folder.resolve("cold"));
        assertThat(restore.out() + restore.err()).contains("refuses writes");

        Site restored = start("restored");
        assertThatThrownBy(() -> put(restored.s3(), "files", "new", "text")).hasMessageContaining("restored");
        Poll.awaitThat("the alarm", SOON,
                () -> restored.cli.run("status --json").out().contains("run here: spillway site remove"));
        restored.cli.done("site remove --yes");
        put(restored.s3(), "files", "new", "text");
    }

    @Test
    void aShredReachesATargetThatOnlyTheSecondaryUses() throws Exception {
        Site a = start("a");
        Site b = start("b");
        AwsCredentialsProvider key = a.newKey("lab");
        put(a.s3(key), "files", "plain", "text");
        putEncrypted(a.s3(key), "secret");
        a.pair(b, "*");
        b.cli.done("target add own --type directory --path", folder.resolve("own"));
        b.cli.done("backup create --to own");
        List<Path> wrapped;
        try (Stream<Path> files = LiveFolder.walk(folder.resolve("own"))) {
            wrapped = files.filter(file -> Files.isRegularFile(file) && file.toString().contains("/keys/")).toList();
        }

        a.cli.done("account shred lab --yes");

        assertThat(wrapped).anyMatch(Files::notExists);
    }

    @Test
    @Tag("faults")
    void aShredThatTheSecondaryMissedIsCompletedAndSparesWhatItWroteSince() throws Exception {
        Site a = startProcess("a");
        Site b = startProcess("b");
        AwsCredentialsProvider key = a.newKey("lab");
        put(a.s3(key), "files", "plain", "text");
        putEncrypted(a.s3(key), "before");
        a.pair(b, "*");
        b.kill();
        CommandProcess shred = a.cli.run("account shred lab --yes");
        a.kill();

        Site promoted = start("b");
        promoted.cli.done("site promote --lost --yes");
        putEncrypted(promoted.s3(key), "after");
        Site former = start("a");
        former.cli.done("site set-endpoint", promoted.node.s3());
        promoted.sync();

        assertThatThrownBy(() -> get(promoted.s3(key), "files", "before")).hasMessageContaining("destroyed");
        assertThat(former.cli.refused("account shred lab --yes")).contains("is the primary");
        promoted.cli.done("site drill");
        former.cli.done("site fail-back --yes");
        assertThat(get(former.s3(key), "files", "after")).isEqualTo("text");
        assertThat(shred.code()).isEqualTo(4);
        assertThat(shred.out()).contains("site b");
        assertThat(shred.out()).doesNotContain("unreadable everywhere");

        former.sync();
        former.cli.done("account shred lab --yes");
        assertThatThrownBy(() -> get(promoted.s3(key), "files", "after")).hasMessageContaining("destroyed");
    }

    private static void putEncrypted(S3Client s3, String key) {
        s3.putObject(request -> request.bucket("files").key(key).serverSideEncryption("AES256"),
                RequestBody.fromString("text"));
    }

    @Test
    void aRootKeyThatBothSitesShareEndsWithThePairing() throws Exception {
        Site a = start("a");
        start("b").node.close();
        Files.write(folder.resolve("b/credentials"), Files.readAllBytes(folder.resolve("a/credentials")));
        Site b = start("b");
        for (JsonNode key : b.cli.json("key list")) {
            // The shared key is protected, and the one from the first start goes.
            b.cli.run("key delete " + key.get("accessKeyId").asText());
        }
        put(a.s3(), "files", "plain", "text");
        a.pair(b, "*");
        a.sync();
        assertThat(get(b.s3(), "files", "plain")).isEqualTo("text");

        assertThat(b.cli.done("site remove --yes")).contains("stops working here");

        assertThatThrownBy(() -> get(b.s3(), "files", "plain")).hasMessageContaining("403");
        assertThat(get(b.s3(b.newKey("default")), "files", "plain")).isEqualTo("text");
    }
}
