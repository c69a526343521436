package io.spillway.cloud.b2;

import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import com.backblaze.b2.client.B2AccountAuthorizer;
import com.backblaze.b2.client.B2StorageClientWebifier;
import com.backblaze.b2.client.contentSources.B2Headers;
import com.backblaze.b2.client.contentSources.B2HeadersImpl;
import com.backblaze.b2.client.exceptions.B2Exception;
import com.backblaze.b2.client.exceptions.B2LocalException;
import com.backblaze.b2.client.exceptions.B2UnauthorizedException;
import com.backblaze.b2.client.structures.B2AccountAuthorization;
import com.backblaze.b2.client.structures.B2Allowed;
import com.backblaze.b2.client.webApiClients.B2WebApiClient;
import com.backblaze.b2.json.B2Json;
import com.backblaze.b2.json.B2JsonException;
import com.backblaze.b2.json.B2JsonOptions;
import io.spillway.cloud.b2.B2CloudStore.B2Credentials;
import org.jspecify.annotations.Nullable;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Gets a token by API v4 whenever the SDK needs one. The SDK itself speaks v2, which refuses every key that has a list
 * of buckets, and the {@code b2} tool makes only such keys. A token of v4 is valid for the calls of v2. The key of the
 * moment is used, as long as it belongs to the same account.
 */
@SuppressWarnings("UnusedMethod") // B2Json calls the constructors by reflection.
final class B2Authorizer implements B2AccountAuthorizer {
    private static final String DEFAULT_ENDPOINT = "https://api.backblazeb2.com";
    /** Far more than a key's list of buckets takes. */
    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    private final B2WebApiClient http;
    private final B2Target target;
    private final Supplier<B2Credentials> credentials;
    private final AtomicReference<@Nullable String> account = new AtomicReference<>();

    B2Authorizer(B2WebApiClient http, B2Target target, Supplier<B2Credentials> credentials) {
        this.http = http;
        this.target = target;
        this.credentials = credentials;
    }

    @Override
    public B2AccountAuthorization authorize(B2StorageClientWebifier unused) throws B2Exception {
        try {
            B2AccountAuthorization authorization = requestAuthorization().forBucket(target.bucket());
            account.compareAndSet(null, authorization.getAccountId());
            if (!authorization.getAccountId().equals(account.get())) {
                throw new B2UnauthorizedException("unauthorized", null,
                        "the application key is of another account than the one before");
            }
            return authorization;
        } catch (B2UnauthorizedException e) {
            // Tells the SDK that a new token cannot help.
            e.setRequestCategory(B2UnauthorizedException.RequestCategory.ACCOUNT_AUTHORIZATION);
            throw e;
        }
    }

    private Answer requestAuthorization() throws B2Exception {
        B2Credentials key = credentials.get();
        String basic = Base64.getEncoder()
                .encodeToString((key.applicationKeyId() + ":" + key.applicationKey()).getBytes(UTF_8));
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        http.getContent(target.endpoint().map(URI::toString).orElse(DEFAULT_ENDPOINT)
                + "/b2api/v4/b2_authorize_account",
                B2HeadersImpl.builder().set(B2Headers.AUTHORIZATION, "Basic " + basic)
                        .set(B2Headers.USER_AGENT, B2Clients.USER_AGENT).build(),
                (_, body) -> json.write(body.readNBytes(MAX_RESPONSE_BYTES)));
        try {
            return B2Json.get().fromJson(json.toString(UTF_8), Answer.class,
                    B2JsonOptions.DEFAULT_AND_ALLOW_EXTRA_FIELDS);
        } catch (B2JsonException e) {
            throw new B2LocalException("parsing_failed", "the answer is not that of b2_authorize_account", e);
        }
    }

    private static final class Answer {
        @B2Json.required
        private final String accountId;
        @B2Json.required
        @B2Json.sensitive
        private final String authorizationToken;
        @B2Json.required
        private final Apis apiInfo;

        @B2Json.constructor(params = "accountId,authorizationToken,apiInfo")
        Answer(String accountId, String authorizationToken, Apis apiInfo) {
            this.accountId = accountId;
            this.authorizationToken = authorizationToken;
            this.apiInfo = apiInfo;
        }

        B2AccountAuthorization forBucket(String bucket) {
            StorageApi storage = apiInfo.storageApi;
            return new B2AccountAuthorization(accountId, authorizationToken, storage.apiUrl, storage.downloadUrl,
                    storage.recommendedPartSize, storage.absoluteMinimumPartSize, storage.allowed.forBucket(bucket),
                    null);
        }
    }

    private static final class Apis {
        @B2Json.required
        private final StorageApi storageApi;

        @B2Json.constructor(params = "storageApi")
        Apis(StorageApi storageApi) {
            this.storageApi = storageApi;
        }
    }

    private static final class StorageApi {
        @B2Json.required
        private final String apiUrl;
        @B2Json.required
        private final String downloadUrl;
        @B2Json.required
        private final long recommendedPartSize;
        @B2Json.required
        private final long absoluteMinimumPartSize;
        @B2Json.required
        private final Allowed allowed;

        @B2Json.constructor(params = "apiUrl,downloadUrl,recommendedPartSize,absoluteMinimumPartSize,allowed")
        StorageApi(String apiUrl, String downloadUrl, long recommendedPartSize, long absoluteMinimumPartSize,
                Allowed allowed) {
            this.apiUrl = apiUrl;
            this.downloadUrl = downloadUrl;
            this.recommendedPartSize = recommendedPartSize;
            this.absoluteMinimumPartSize = absoluteMinimumPartSize;
            this.allowed = allowed;
        }
    }

    private static final class Allowed {
        @B2Json.required
        private final List<String> capabilities;
        @B2Json.optional
        private final @Nullable List<Bucket> buckets;
        @B2Json.optional
        private final @Nullable String namePrefix;

        @B2Json.constructor(params = "capabilities,buckets,namePrefix")
        Allowed(List<String> capabilities, @Nullable List<Bucket> buckets, @Nullable String namePrefix) {
            this.capabilities = capabilities;
            this.buckets = buckets;
            this.namePrefix = namePrefix;
        }

        /**
         * The SDK's class has room for one bucket: ours, or else the names of all the others, for the error message.
         */
        B2Allowed forBucket(String wanted) {
            if (buckets == null || buckets.isEmpty()) {
                return new B2Allowed(capabilities, null, null, namePrefix);
            }
            for (Bucket bucket : buckets) {
                if (wanted.equalsIgnoreCase(bucket.name)) {
                    return new B2Allowed(capabilities, bucket.id, bucket.name, namePrefix);
                }
            }
            String others = buckets.stream().map(bucket -> bucket.name).filter(Objects::nonNull)
                    .collect(Collectors.joining(", "));
            return new B2Allowed(capabilities, buckets.getFirst().id, others.isEmpty() ? null : others, namePrefix);
        }
    }

    private static final class Bucket {
        @B2Json.required
        private final String id;
        /** The name is null once the bucket is deleted. */
        @B2Json.optional
        private final @Nullable String name;

        @B2Json.constructor(params = "id,name")
        Bucket(String id, @Nullable String name) {
            this.id = id;
            this.name = name;
        }
    }
}
