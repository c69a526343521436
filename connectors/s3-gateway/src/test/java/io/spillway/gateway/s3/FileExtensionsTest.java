package io.spillway.gateway.s3;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.store.ClusterObjectStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.RenameObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

import static org.assertj.core.api.Assertions.assertThat;

/** The contract of docs/internals/formats/file-extensions.md. */
@Tag("slow")
class FileExtensionsTest extends OnTieredNode {
    private String put(String key) {
        return s3.putObject(
                b -> b.bucket(BUCKET).key(key).contentType("text/x").metadata(Map.of("mode", "644", "uid", "7")),
                RequestBody.fromString(key.endsWith("/") ? "" : key)).eTag();
    }

    private String get(String key) {
        return s3.getObjectAsBytes(b -> b.bucket(BUCKET).key(key)).asUtf8String();
    }

    private List<String> keys() {
        return s3.listObjectsV2(b -> b.bucket(BUCKET)).contents().stream().map(S3Object::key).toList();
    }

    private String rename(String from, String to) {
        return rename(from, to, _ -> {});
    }

    /** Returns the error code, or OK. */
    private String rename(String from, String to, Consumer<RenameObjectRequest.Builder> options) {
        try {
            s3.renameObject(b -> options.accept(b.bucket(BUCKET).renameSource(from).key(to)));
            return "OK";
        } catch (S3Exception e) {
            return e.awsErrorDetails().errorCode();
        }
    }

    private String send(String method, String target, String... headers) throws IOException {
        RawRequest request = new RawRequest(method, "/bucket" + target);
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        return RawConnection.exchange(gateway, request).body();
    }

    private String renamePrefix(String from, String to) throws IOException {
        return send("PUT", "/" + to + "?renamePrefix=", "x-amz-rename-source", from, "if-none-match", "*");
    }

    private String list() throws IOException {
        return send("GET", "?delimiter=%2F&list-type=2&spillway-metadata=true");
    }

    @Test
    void aRenameHonoursItsConditionsAndItsToken() {
        String a = put("a +");
        String b = put("b");
        assertThat(rename("/bucket/a%20%2B", "a")).isEqualTo("OK");
        assertThat(rename("bucket/a", "a")).isEqualTo("OK");
        assertThat(rename("missing", "b")).isEqualTo("NoSuchKey");
        assertThat(List.of(rename("a", "b", r -> r.destinationIfNoneMatch("*")),
                rename("a", "b", r -> r.destinationIfMatch(a)),
                rename("a", "c", r -> r.destinationIfMatch(a)), rename("a", "b", r -> r.sourceIfMatch(b)),
                rename("a", "b", r -> r.sourceIfUnmodifiedSince(Instant.EPOCH)))).containsOnly("PreconditionFailed");
        for (int i = 0; i < 2; i++) {
            assertThat(rename("a", "b", r -> r.clientToken("one").sourceIfMatch(a).destinationIfMatch(b)))
                    .isEqualTo("OK");
        }
        for (int i = 0; i < 2; i++) {
            assertThat(rename("b", "c", r -> r.clientToken("two"))).isEqualTo("OK");
            put("b");
        }
        assertThat(rename("b", "d", r -> r.clientToken("two"))).isEqualTo("IdempotencyParameterMismatch");
        assertThat(keys()).containsExactly("b", "c");
        assertThat(get("c")).isEqualTo("a +");
    }

    @Test
    void anOpenReadSurvivesARename() throws IOException {
        s3.putObject(b -> b.bucket(BUCKET).key("a"), RequestBody.fromBytes(random(LARGE)));
        try (var body = s3.getObject(b -> b.bucket(BUCKET).key("a"))) {
            assertThat(rename("a", "b")).isEqualTo("OK");
            assertThat(body.readAllBytes()).isEqualTo(random(LARGE));
        }
    }

    @Test
    void aPrefixMovesInPagesAndItsMarkerLast() throws IOException {
        String name = "n".repeat(1000);
        IntStream.range(0, 70).forEach(i -> put("old/" + name + i));
        Stream.of("old/", "new/", "old0", "taken/" + name + 1).forEach(this::put);
        assertThat(renamePrefix("old/", "old/sub/")).contains("InvalidArgument");
        assertThat(renamePrefix("old/", name + "/")).contains("KeyTooLongError");
        assertThat(renamePrefix("old/", "taken/")).contains("PreconditionFailed");
        assertThat(renamePrefix("old/", "new/")).contains("<IsTruncated>true");
        assertThat(keys()).hasSize(74).contains("old/");
        assertThat(renamePrefix("old/", "new/")).contains("<IsTruncated>false");
        assertThat(renamePrefix("old/", "new/")).contains("<Renamed>0<");
        assertThat(keys()).contains("old0").filteredOn(key -> key.startsWith("new/")).hasSize(71);
        assertThat(get("new/" + name + 69)).isEqualTo("old/" + name + 69);
    }

    @Test
    void metadataIsMergedAndListed() throws IOException {
        String etag = put("f");
        Stream.of("d/", "implied/f").forEach(this::put);
        var before = s3.headObject(b -> b.bucket(BUCKET).key("f"));
        String update = "/f?updateMetadata=";
        assertThat(send("PUT", update, "if-match", "other")).contains("PreconditionFailed");
        assertThat(send("PUT", update, "x-amz-meta-a", "a".repeat(2040))).contains("MetadataTooLarge");
        assertThat(send("PUT", update, "if-match", etag, "x-amz-meta-gid", "8", "x-spillway-remove-meta", "uid"))
                .isEmpty();
        assertThat(s3.headObject(b -> b.bucket(BUCKET).key("f"))
                .equalsBySdkFields(before.toBuilder().metadata(Map.of("mode", "644", "gid", "8")).build())).isTrue();
        assertThat(send("PUT", "/d/?updateMetadata=", "x-amz-metadata-directive", "REPLACE", "x-amz-meta-mode", "755"))
                .isEmpty();
        assertThat(list()).contains("<Place>local</Place><Metadata><Entry><Name>gid</Name><Value>8</Value>",
                "<Value>755</Value></Entry></Metadata></Marker>", "<Prefix>implied/</Prefix></CommonPrefixes>");
        assertThat(send("GET", "?capacity=")).contains("<Used>10</Used><Available>");

        s3.putBucketVersioning(b -> b.bucket(BUCKET).versioningConfiguration(v -> v.status("Enabled")));
        assertThat(List.of(send("PUT", update), rename("f", "g"), renamePrefix("d/", "e/")))
                .allMatch(answer -> answer.contains("CopyRequired"));
    }

    private String move(String from, String to) throws IOException {
        return send("PUT", "/" + to, "x-amz-copy-source", "/bucket/" + from, "x-spillway-delete-source", "true",
                "if-none-match", "*");
    }

    @Test
    void aMoveAddsAVersionAndADeleteMarkerOrNeither() throws IOException {
        s3.putBucketVersioning(b -> b.bucket(BUCKET).versioningConfiguration(v -> v.status("Enabled")));
        String old = s3.putObject(b -> b.bucket(BUCKET).key("a"), RequestBody.fromBytes(random(LARGE))).versionId();
        Stream.of("a", "taken").forEach(this::put);
        String capacity = send("GET", "?capacity=").replaceFirst("<Available>.*", "");

        assertThat(List.of(move("a", "taken"), move("a?versionId=" + old, "b")))
                .allMatch(answer -> answer.contains("PreconditionFailed"));
        assertThat(move("a?versionId=" + old, "a")).contains("CopyRequired");
        assertThat(keys()).containsExactly("a", "taken");
        assertThat(send("GET", "?capacity=")).startsWith(capacity);

        assertThat(move("a", "b")).contains("CopyObjectResult");
        var history = s3.listObjectVersions(b -> b.bucket(BUCKET));
        assertThat(history.versions()).map(version -> version.key()).containsExactly("a", "a", "b", "taken");
        assertThat(history.deleteMarkers()).map(marker -> marker.key()).containsExactly("a");
        assertThat(get("b")).isEqualTo("a");
    }

    @Test
    void everyKeyIsAuthorised() throws IOException {
        Stream.of("no-get", "no-get/", "a/free", "a/no-delete", "b/no-get", "c/no-put").forEach(this::put);
        s3.putBucketPolicy(b -> b.bucket(BUCKET)
                .policy("""
                        {"Version": "2012-10-17", "Statement": [
                          {"Effect": "Deny", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::bucket/*no-get*"},
                          {"Effect": "Deny", "Principal": "*", "Action": "s3:PutObject", "Resource": "arn:aws:s3:::bucket/*no-put"},
                          {"Effect": "Deny", "Principal": "*", "Action": "s3:DeleteObject", "Resource": "arn:aws:s3:::bucket/*no-delete"}]}
                        """));
        List<String> before = keys();
        assertThat(List.of(rename("no-get", "x"), rename("a/no-delete", "x"), rename("a/free", "no-put"),
                renamePrefix("a/", "x/"),
                renamePrefix("b/", "x/"), renamePrefix("c/", "x/"),
                move("no-get", "x"), move("a/no-delete", "x"), move("a/free", "no-put"),
                send("PUT", "/c/no-put?updateMetadata="),
                send("PUT", "/no-get?updateMetadata=")))
                .allMatch(answer -> answer.contains("AccessDenied"));
        assertThat(keys()).isEqualTo(before);
        assertThat(list()).contains("<Key>no-get</Key>", "<Marker").doesNotContain("Metadata", "Place");
        assertThat(rename("a/free", "x")).isEqualTo("OK");
    }

    @Test
    void noChangeInPlaceTakesAnObjectPastAFunction() throws IOException {
        Stream.of("redacted", "d/plain").forEach(this::put);
        ((ClusterObjectStore) node.store()).setFilters(new ObjectFilters() {
            @Override
            public Optional<ReadFilter> onRead(RequestContext context, AccountName owner, ObjectStat object) {
                return object.ref().key().value().equals("redacted") ? Optional.of(stored -> stored) : Optional.empty();
            }

            @Override
            public Optional<WriteFilter> onWrite(RequestContext context, AccountName owner, PutRequest request,
                    OptionalLong size) {
                return request.key().value().startsWith("checked/")
                        ? Optional.of((body, store) -> store.put(request, body))
                        : Optional.empty();
            }
        });
        assertThat(List.of(rename("redacted", "x"), renamePrefix("d/", "checked/"),
                send("PUT", "/redacted?updateMetadata=")))
                .allMatch(answer -> answer.contains("CopyRequired"));
        assertThat(list()).contains("redacted").doesNotContain("Metadata");
    }
}
