package io.spillway.system.tier;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import io.spillway.cluster.api.LiveFolder;
import io.spillway.system.appliance.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.Transition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What clients ask of tiered and versioned buckets, through the AWS SDK. */
class ClientWritesIT extends TierScenario {
    @Override
    List<String> place() {
        return List.of("--type", "directory", "--path", folder.resolve("target").toString());
    }

    @Override
    List<String> inTarget() throws Exception {
        try (Stream<Path> files = LiveFolder.walk(folder.resolve("target"))) {
            return files.map(Path::toString).toList();
        }
    }

    @Test
    @Embedded
    void everyWriteGoesToTheClassThatItNames() throws Exception {
        addTarget();
        byte[] body = random(200_000, 1);
        put("plain", body);
        put("changed", body);
        client.putObject(request -> request.bucket(BUCKET).key("put").storageClass("cold"),
                RequestBody.fromBytes(body));
        copy("changed", "changed", "COLD");
        String upload = client
                .createMultipartUpload(request -> request.bucket(BUCKET).key("parts").storageClass("cold")).uploadId();
        String etag = client.uploadPart(request -> request.bucket(BUCKET).key("parts").uploadId(upload).partNumber(1),
                RequestBody.fromBytes(body)).eTag();
        client.completeMultipartUpload(request -> request.bucket(BUCKET).key("parts").uploadId(upload)
                .multipartUpload(parts -> parts.parts(CompletedPart.builder().partNumber(1).eTag(etag).build())));
        awaitClass("cold", "put", "changed", "parts");

        // As rclone moves a tiered object, and as it sets the class of one.
        copy("put", "copy", head("put").storageClassAsString());
        copy("parts", "parts", "STANDARD");
        client.copyObject(request -> request.sourceBucket(BUCKET).sourceKey("changed").destinationBucket(BUCKET)
                .destinationKey("changed").storageClass("STANDARD").metadataDirective("REPLACE")
                .contentType("text/plain"));

        awaitClass("cold", "copy");
        awaitClass(null, "parts", "plain", "changed");
        for (String key : List.of("put", "changed", "parts", "copy")) {
            assertThat(get(key)).isEqualTo(body);
        }
    }

    @Test
    @Tag("faults")
    void aWriteToATargetThatIsBeingEvacuatedStoresNothing() throws Exception {
        addTarget();
        done(spillway("target", "add", "next", "--encryption", "off", "--type", "directory", "--path",
                folder.resolve("next")));
        done(spillway("target", "evacuate", "cold", "--to", "next", "--yes"));

        assertThatThrownBy(() -> client.putObject(request -> request.bucket(BUCKET).key("late").storageClass("cold"),
                RequestBody.fromString("text"))).hasMessageContaining("is being evacuated");
        assertThat(client.listObjectsV2(request -> request.bucket(BUCKET)).contents()).isEmpty();
    }

    @Test
    @Tag("faults")
    void aLifecycleRuleMayNameTheClassThatListingsShow() throws Exception {
        addTarget();
        put("old", random(200_000, 1));
        Transition transition = Transition.builder().days(1).storageClass("COLD").build();
        LifecycleRule rule = LifecycleRule.builder().status("Enabled").filter(all -> all.prefix(""))
                .transitions(transition).build();

        client.putBucketLifecycleConfiguration(
                request -> request.bucket(BUCKET).lifecycleConfiguration(to -> to.rules(rule)));
        done(spillway("policy", "run", "s3-lifecycle", "--at", inAMonth(), "--wait"));

        awaitClass("cold", "old");
    }

    @Test
    @Embedded
    void aJobThatKeepsTwoVersionsKeepsThem() {
        List<String> newestFirst = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            // The version null ends the second page.
            String status = i == 2 ? "Suspended" : "Enabled";
            client.putBucketVersioning(
                    request -> request.bucket(BUCKET).versioningConfiguration(to -> to.status(status)));
            String id = client.putObject(request -> request.bucket(BUCKET).key("k"), RequestBody.fromString("v" + i))
                    .versionId();
            newestFirst.addFirst(i == 2 ? "null" : id);
        }

        List<String> met = new ArrayList<>();
        client.listObjectVersionsPaginator(request -> request.bucket(BUCKET).maxKeys(3)).versions().forEach(version -> {
            met.add(version.versionId());
            if (met.size() > 2) {
                client.deleteObject(request -> request.bucket(BUCKET).key("k").versionId(version.versionId()));
            }
        });

        assertThat(met).isEqualTo(newestFirst);
        assertThat(client.listObjectVersions(request -> request.bucket(BUCKET)).versions())
                .extracting(ObjectVersion::versionId).isEqualTo(newestFirst.subList(0, 2));
    }

    @Test
    @Embedded
    void aListingOfUploadsKeepsToItsPrefixBehindAnAbortedMarker() {
        List<String> ids = Stream.of("a", "b", "c")
                .map(key -> client.createMultipartUpload(request -> request.bucket(BUCKET).key(key)).uploadId())
                .toList();
        client.abortMultipartUpload(request -> request.bucket(BUCKET).key("a").uploadId(ids.getFirst()));

        assertThat(client.listMultipartUploads(
                request -> request.bucket(BUCKET).prefix("c").keyMarker("a").uploadIdMarker(ids.getFirst())).uploads())
                .extracting(MultipartUpload::key).containsExactly("c");
    }

    private void copy(String from, String to, String storageClass) {
        client.copyObject(request -> request.sourceBucket(BUCKET).sourceKey(from).destinationBucket(BUCKET)
                .destinationKey(to).storageClass(storageClass));
    }

    private void awaitClass(String storageClass, String... keys) throws Exception {
        Poll.awaitThat(List.of(keys) + " have the class " + storageClass, Duration.ofMinutes(2),
                () -> Stream.of(keys).allMatch(key -> Objects.equals(head(key).storageClassAsString(), storageClass)));
    }
}
