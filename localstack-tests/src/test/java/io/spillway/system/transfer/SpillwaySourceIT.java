package io.spillway.system.transfer;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.RunningAppliance;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

import static io.spillway.system.transfer.Operator.objects;
import static org.assertj.core.api.Assertions.assertThat;

/** Imports from another Spillway. */
class SpillwaySourceIT extends S3ImportContract {
    private static RunningAppliance other;

    @BeforeAll
    static void startSource() throws Exception {
        other = EmbeddedAppliance.start(Launch.on(home.resolve("source")));
    }

    @AfterAll
    static void stopSource() throws IOException {
        other.close();
    }

    @Override
    URI endpoint() {
        return other.s3();
    }

    @Override
    AwsCredentials credentials() throws IOException {
        return ApplianceCredentials.of(home.resolve("source")).resolveCredentials();
    }

    @Test
    void aWrongKeyIsNamedAndCreatesNothing() throws Exception {
        Path wrong = Files.writeString(home.resolve("wrong"),
                "aws_access_key_id = NOBODY\naws_secret_access_key = hush\n");

        assertThat(operator.refusal("bucket", "import", "s3://any", "never", "--endpoint", endpoint(), "--credentials",
                wrong))
                .contains("InvalidAccessKeyId", "--credentials").doesNotContain("hush");
        assertThat(operator.refusal("bucket", "import", "s3://any", "never", "--endpoint", endpoint()))
                .contains("--credentials FILE");
        assertThat(copy.listBuckets().buckets()).noneMatch(bucket -> bucket.name().equals("never"));
    }

    @Test
    void aBucketIsNotCopiedIntoItself() throws Exception {
        copy.createBucket(request -> request.bucket("loop"));
        put(copy, "loop", "a", "text");

        assertThat(operator.refusal("bucket", "import", "s3://loop", "loop/inner", "--endpoint", appliance.s3(),
                "--credentials",
                ApplianceCredentials.file(launch.data()))).contains("inside");
    }

    @Test
    void whatOneListingOmitsIsFoundByTheOther() throws Exception {
        try (OddSource source = new OddSource()) {
            source.add("a", "new").omittedBy = "versions";
            source.add("a", "old");
            source.add("b", "new").omittedBy = "versions";
            source.add("b", "old").omittedBy = "versions";
            source.add("c/1", "only").omittedBy = "list-type";
            source.add("c-old/1", "out of order");

            JsonNode plain = operator.ask(source.command("short", "--wait"));
            source.versioned = true;
            JsonNode versioned = operator.ask(source.command("short-versions", "--wait"));

            assertThat(objects(plain, "/report/identical")).isEqualTo(4);
            assertThat(operator.findings(plain)).contains("unlisted c/1");
            assertThat(List.of(objects(versioned, "/plan"), objects(versioned, "/report/identical"))).containsOnly(6L);
            assertThat(operator.findings(versioned)).containsExactly("unlisted a", "unlisted b", "unlisted c-old/1");
            assertThat(text("short-versions", "a") + text("short-versions", "b")).isEqualTo("newnew");

            var hidden = source.add("d", "its history is unknown");
            hidden.omittedBy = "versions";
            hidden.listedByName = false;
            assertThat(operator.findings(operator.exits(4, source.command("shorter", "--wait", "--yes"))))
                    .contains("withheld d");
            operator.ask(source.command("shorter", "--wait", "--accept", "withheld"));
        }
    }

    @Test
    void aDeletedKeyThatOnlyItsFolderListsIsNoLoss() throws Exception {
        try (OddSource source = new OddSource()) {
            source.versioned = true;
            source.add("a", "shows that the listing is unreliable").omittedBy = "versions";
            source.add("gone", "").marker = true;
            source.add("gone", "old");

            JsonNode job = operator.ask(source.command("deleted", "--wait"));

            assertThat(operator.findings(job)).containsExactly("unlisted a", "unlisted gone");
            assertThat(copy.listObjectVersions(request -> request.bucket("deleted").prefix("gone")))
                    .satisfies(listing -> assertThat(listing.versions()).hasSize(1),
                            listing -> assertThat(listing.deleteMarkers()).hasSize(1));
        }
    }

    @Test
    void anAclThatIsUnavailableForAMomentIsNoLoss() throws Exception {
        try (OddSource source = new OddSource()) {
            source.servesAcls = true;
            source.add("a", "text");
            AtomicInteger failures = source.add("b", "text").aclFailures;
            failures.set(4); // These outlast the SDK's own retries.

            assertThat(operator.findings(operator.ask(source.command("acl-outage", "--wait")))).isEmpty();
            assertThat(failures).hasNegativeValue();
        }
    }

    @Test
    void eachObjectIsVerifiedAsFarAsItCanBeAndABadOneIsNamed() throws Exception {
        try (OddSource source = new OddSource()) {
            source.add("a-damaged", "text").status = 503;
            source.add("aws", "text").headers
                    .putAll(Map.of("Server", "AmazonS3", "x-amz-server-side-encryption", "AES256"));
            source.add("checksum", "text").headers.put("x-amz-checksum-crc32", "O4unxw==");
            AtomicInteger reads = new AtomicInteger(1000);
            source.add("flaky", "text").body = () -> Integer.toString(reads.incrementAndGet());
            source.add("opaque", "text");
            source.versions.forEach(version -> version.etag = "0".repeat(32));
            source.add("without-etag", "text").etag = "";

            assertThat(operator.findings(operator.exits(4, source.command("verified", "--wait"))))
                    .filteredOn(finding -> !finding.startsWith("missing"))
                    .containsExactly("unreadable a-damaged", "unreadable aws", "unreadable flaky", "unreadable opaque",
                            "unverified without-etag");
            source.versions.getFirst().status = 200;
            assertThat(operator.findings(operator.exits(4, source.command("verified", "--wait", "--opaque-etags"))))
                    .containsExactly("unverified a-damaged", "unverified aws", "unreadable flaky", "unverified opaque",
                            "missing flaky");
            assertThat(copy.headObject(request -> request.bucket("verified").key("aws")).serverSideEncryptionAsString())
                    .isEqualTo("AES256");
            assertThat(copy.headObject(request -> request.bucket("verified").key("opaque")).serverSideEncryption())
                    .isNull();

            Path out = home.resolve("verified");
            assertThat(objects(operator.ask("bucket", "export", "verified", out, "--checksum", "--wait"),
                    "/report/identical"))
                    .isEqualTo(5);
        }
    }

    @Test
    @Tag("faults") // waits for the job's retry
    void aSourceThatListsButServesNothingIsWaitedFor() throws Exception {
        try (OddSource source = new OddSource()) {
            List.of("a", "b", "c", "d", "e").forEach(key -> source.add(key, key).status = 503);
            String id = Operator.id(operator.ask(source.command("outage")));
            operator.await(id, job -> job.get("problem").asText().contains("does not answer"));
            source.versions.forEach(version -> version.status = 200);

            assertThat(objects(operator.awaitExit(0, id), "/report/identical")).isEqualTo(5);
        }
    }

    @Test
    void anUnverifiedCopyIsStillReportedAfterAPause() throws Exception {
        try (OddSource source = new OddSource()) {
            source.versioned = true;
            source.add("a", "newest");
            var held = new CompletableFuture<Void>();
            source.add("a", "held").download = held;
            source.add("a", "oldest").etag = "";
            String id = Operator.id(operator.ask(source.command("paused")));
            operator.await(id, _ -> held.getNumberOfDependents() > 0);

            operator.ask("job", "pause", id);
            held.complete(null);
            operator.ask("job", "resume", id);

            assertThat(operator.findings(operator.awaitExit(4, id)))
                    .containsExactly("unverified a");
        }
    }

    @Test
    void anUntaggedObjectOfMinioIsNeverAskedForItsTags() throws Exception {
        operator.apply("counted-requests", "{ name: old, when: object.age > days(36500), then: { expire: {} } }");
        try (OddSource source = new OddSource()) {
            source.serverName = "MinIO";
            IntStream.range(10, 29).forEach(number -> source.add("plain" + number, "text"));
            source.add("tagged", "text").headers.put("x-amz-tagging-count", "1");

            operator.ask(source.command("counted-requests", "--wait"));

            assertThat(Collections.frequency(source.requests, "GET")).isEqualTo(20);
            assertThat(Collections.frequency(source.requests, "HEAD")).as("the plan's sample, and the tagged one")
                    .isEqualTo(21);
            assertThat(Collections.frequency(source.requests, "tagging")).as("two probes, and twice the tagged one")
                    .isEqualTo(4);
            assertThat(copy.getObjectTagging(request -> request.bucket("counted-requests").key("tagged")).tagSet())
                    .hasSize(1);
        }
    }

    @Test
    void smallObjectsShareTheirCommitsAndKeepWhatEachHasOfItsOwn() throws Exception {
        try (OddSource source = new OddSource()) {
            source.serverName = "MinIO";
            int count = 1100;
            IntStream.range(0, count).forEach(number -> source.add("k%04d".formatted(number), "text " + number));
            source.versions.get(1).headers.put("x-amz-server-side-encryption", "AES256");
            source.versions.get(2).headers.put("x-amz-tagging-count", "1");
            source.versions.get(3).headers.put("x-amz-missing-meta", "1");
            source.versions.get(count - 2).body = () -> "TEXT " + (count - 2);

            JsonNode job = operator.exits(4, source.command("batched", "--wait"));

            String damaged = "k%04d".formatted(count - 2);
            assertThat(operator.findings(job)).containsExactlyInAnyOrder("withheld k0003", "unreadable " + damaged,
                    "missing " + damaged);
            assertThat(objects(job, "/progress/copied")).isEqualTo(count - 1);
            assertThat(Collections.frequency(source.requests, "GET")).isEqualTo(count);
            assertThat(copy.listObjectsV2Paginator(request -> request.bucket("batched")).contents()).hasSize(count - 1);
            assertThat(Stream.of("k0000", "k0001").map(key -> copy
                    .headObject(request -> request.bucket("batched").key(key)).serverSideEncryptionAsString()))
                    .containsExactly(null, "AES256");
            assertThat(copy.getObjectTagging(request -> request.bucket("batched").key("k0002")).tagSet()).hasSize(1);
            assertThat(text("batched", "k0004")).isEqualTo("text 4");
        }
    }

    @Test
    void everyHeaderIsCopiedComparedAndAcceptedAgain() throws Exception {
        try (OddSource source = new OddSource()) {
            source.versioned = true;
            Map<String, String> headers = source.add("page", "text").headers;
            headers.putAll(Map.of("x-amz-meta-city", "=?UTF-8?Q?K=C3=B6ln_1?= =?utf-8?b?Kw==?=", "x-amz-meta-long",
                    "x".repeat(3000)));
            operator.ask(source.command("headers", "--wait"));
            headers.put("x-amz-website-redirect-location", "next.html");

            assertThat(operator.findings(operator.exits(4, source.command("headers", "--wait"))))
                    .containsExactly("different page");
            operator.ask(source.command("headers", "--wait", "--overwrite"));

            var head = copy.headObject(request -> request.bucket("headers").key("page"));
            assertThat(head.websiteRedirectLocation()).isEqualTo("next.html");
            assertThat(head.metadata()).containsEntry("city", "=?UTF-8?B?S8O2bG4gMSs=?=");
            copy.putObject(request -> request.bucket("headers").key("page").metadata(head.metadata())
                    .websiteRedirectLocation("next.html"), RequestBody.fromString("more"));
            assertThat(text("headers", "page")).isEqualTo("more");
        }
    }

    @Test
    void aclsAreCountedEncryptionIsKeptAndAPublicBucketNeedsNoKey() throws Exception {
        try (S3Client source = source()) {
            source.createBucket(request -> request.bucket("open").objectOwnership("ObjectWriter"));
            source.deletePublicAccessBlock(request -> request.bucket("open"));
            source.putObject(request -> request.bucket("open").key("shared").acl("public-read"),
                    RequestBody.fromString("a"));
            source.putObject(request -> request.bucket("open").key("secret").serverSideEncryption("AES256"),
                    RequestBody.fromString("b"));

            assertThat(operator.ask(command("open", "counted", "--plan")).get("findings").findValuesAsText("kind"))
                    .containsExactly("acl");
            assertThat(operator.findings(operator.exits(4, command("open", "counted", "--wait"))))
                    .containsExactly("acl shared");
            assertThat(
                    copy.headObject(request -> request.bucket("counted").key("secret")).serverSideEncryptionAsString())
                    .isEqualTo("AES256");

            source.putBucketPolicy(request -> request.bucket("open").policy(listAndGet("open")));
            assertThat(operator
                    .run("bucket", "import", "s3://open", "public", "--endpoint", endpoint(), "--wait", "--accept",
                            "withheld")
                    .out())
                    .contains("matches the source, except", "older versions", "s3:GetObjectTagging");
            assertThat(text("public", "shared")).isEqualTo("a");
        }
    }

    @Override
    @Test
    @Tag("faults") // It imports a thousand objects, and restarts the node.
    void versionsStayInOrderThroughAKillAndANewMasterKey() throws Exception {
        importVersionsThroughAKill();
    }

    private static String text(String bucket, String key) {
        return copy.getObjectAsBytes(request -> request.bucket(bucket).key(key)).asUtf8String();
    }
}
