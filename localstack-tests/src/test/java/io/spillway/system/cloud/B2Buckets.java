package io.spillway.system.cloud;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;

import com.backblaze.b2.client.B2ClientConfig;
import com.backblaze.b2.client.B2StorageClient;
import com.backblaze.b2.client.exceptions.B2Exception;
import com.backblaze.b2.client.structures.B2Bucket;
import com.backblaze.b2.client.structures.B2BucketTypes;
import com.backblaze.b2.client.structures.B2CreateBucketRequest;
import com.backblaze.b2.client.structures.B2CreateKeyRequest;
import com.backblaze.b2.client.structures.B2CreatedApplicationKey;
import com.backblaze.b2.client.structures.B2FileVersion;
import com.backblaze.b2.client.structures.B2LifecycleRule;
import com.backblaze.b2.client.structures.B2UpdateBucketRequest;
import com.backblaze.b2.client.webApiHttpClient.B2StorageHttpClientBuilder;
import com.backblaze.b2.client.webApiHttpClient.HttpClientFactoryImpl;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.cloud.b2.B2CloudStore;
import io.spillway.cloud.b2.B2CloudStore.B2Credentials;
import io.spillway.cloud.b2.B2Settings;
import io.spillway.cloud.b2.B2Target;
import io.spillway.system.b2.B2Simulator;

/** Buckets on the simulator of B2, the adapter on them, and what somebody else does to them. */
public record B2Buckets(B2Simulator server, B2StorageClient client) implements AutoCloseable {
    public static final String PREFIX = "some prefix/ünter/";
    /** What docs/reference/targets.md says that a key needs. */
    public static final List<String> NEEDED = List.of("listBuckets", "listFiles", "readFiles", "writeFiles",
            "deleteFiles");

    /** With the master key. */
    public static B2Buckets on(B2Simulator server) {
        HttpClientFactoryImpl http = HttpClientFactoryImpl.builder().setSupportInsecureHttp(true).build();
        B2ClientConfig configuration = B2ClientConfig
                .builder(server.keyId(), server.key(), "spillway-tests").setMasterUrl(server.url().toString()).build();
        return new B2Buckets(server,
                B2StorageHttpClientBuilder.builder(configuration).setHttpClientFactory(http).build());
    }

    public String make() throws B2Exception {
        return make(B2BucketTypes.ALL_PRIVATE);
    }

    String make(String type) throws B2Exception {
        String name = "contract-" + UUID.randomUUID();
        client.createBucket(name, type);
        return name;
    }

    B2Bucket bucket(String name) throws B2Exception {
        B2Bucket bucket = client.getBucketOrNullByName(name);
        if (bucket == null) {
            throw new IllegalStateException("there is no bucket " + name);
        }
        return bucket;
    }

    public void setRules(String name, B2LifecycleRule... rules) throws B2Exception {
        client.updateBucket(B2UpdateBucketRequest.builder(bucket(name)).setLifecycleRules(List.of(rules)).build());
    }

    /** A bucket with Object Lock. */
    public String makeLockable() throws B2Exception {
        String name = "contract-" + UUID.randomUUID();
        client.createBucket(
                B2CreateBucketRequest.builder(name, B2BucketTypes.ALL_PRIVATE).setFileLockEnabled(true).build());
        return name;
    }

    /** A key of this bucket and this beginning of names alone. */
    B2Credentials key(String bucket, String namePrefix, List<String> capabilities) throws B2Exception {
        return key(List.of(bucket), namePrefix, capabilities);
    }

    B2Credentials key(List<String> buckets, String namePrefix, List<String> capabilities) throws B2Exception {
        CreatedKey key = create(buckets, namePrefix, capabilities);
        return new B2Credentials(key.id(), key.secret());
    }

    private record CreatedKey(String id, String secret) {}

    /** By API v4, as {@code b2 key create} does. The Java SDK has v2 only. */
    private CreatedKey create(List<String> buckets, String namePrefix, List<String> capabilities) throws B2Exception {
        List<String> ids = new ArrayList<>();
        for (String bucket : buckets) {
            ids.add(bucket(bucket).getBucketId());
        }
        Map<String, Object> asked = new HashMap<>(Map.of("accountId", client.getAccountId(), "capabilities",
                capabilities, "keyName", "test-" + UUID.randomUUID(), "bucketIds", ids));
        asked.put("namePrefix", namePrefix);
        // Tests expire the tokens, and the SDK renews its own at a call only.
        client.invalidateAccountAuthorization();
        ObjectMapper json = new ObjectMapper();
        try (HttpClient http = HttpClient.newHttpClient()) {
            var made = json.readTree(http.send(HttpRequest.newBuilder(server.url().resolve("/b2api/v4/b2_create_key"))
                    .header("Authorization", client.getAccountAuthorization().getAuthorizationToken())
                    .POST(BodyPublishers.ofString(json.writeValueAsString(asked))).build(),
                    BodyHandlers.ofString()).body());
            return new CreatedKey(made.required("applicationKeyId").asText(), made.required("applicationKey").asText());
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException("the simulator made no key", e);
        }
    }

    /** A key of all buckets of the account. */
    B2Credentials keyOfTheAccount(List<String> capabilities) throws B2Exception {
        return credentials(client.createKey(
                B2CreateKeyRequest.builder(new TreeSet<>(capabilities), "test-" + UUID.randomUUID()).build()));
    }

    private static B2Credentials credentials(B2CreatedApplicationKey key) {
        return new B2Credentials(key.getApplicationKeyId(), key.getApplicationKey());
    }

    /** The same key as a file for {@code target add --credentials}. */
    public String keyFile(String bucket, String namePrefix, List<String> capabilities) throws B2Exception {
        CreatedKey key = create(List.of(bucket), namePrefix, capabilities);
        return "applicationKeyId = " + key.id() + "\napplicationKey = " + key.secret() + "\n";
    }

    /** Every version in the bucket, hide markers and unfinished uploads among them, in B2's order. */
    public List<B2FileVersion> versions(String name) throws B2Exception {
        List<B2FileVersion> versions = new ArrayList<>();
        client.fileVersions(bucket(name).getBucketId()).forEach(versions::add);
        return versions;
    }

    public void hide(String name, String file) throws B2Exception {
        client.hideFile(bucket(name).getBucketId(), file);
    }

    B2Credentials master() {
        return new B2Credentials(server.keyId(), server.key());
    }

    public B2CloudStore store(String bucket) {
        return store(bucket, master(), B2Settings.DEFAULT);
    }

    B2CloudStore store(String bucket, B2Credentials credentials, B2Settings settings) {
        return new B2CloudStore(new B2Target(bucket, Optional.of(server.url()), PREFIX), settings, () -> credentials);
    }

    @Override
    public void close() {
        client.close();
    }
}
