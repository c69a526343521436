package io.spillway.cloud.azure;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.Optional;

import com.azure.core.http.HttpHeaderName;
import com.azure.core.util.Context;
import com.azure.storage.blob.models.AccessTier;
import com.azure.storage.blob.models.BlobProperties;
import com.azure.storage.blob.specialized.BlobClientBase;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.azure.AzureExceptions.Effect;
/**
 * A blob, or a previous version of one, as the service has described it.
 *
 * @param serverTime the service's clock at that moment
 */
record AzureBlob(CloudKey key, BlobClientBase client, BlobProperties properties, Instant serverTime) {
    static AzureBlob read(AzureContainer container, CloudKey key, BlobClientBase client) throws CloudException {
        return AzureExceptions.call(container.describeOperation("describing", key), Effect.NONE, () -> {
            var answer = client.getPropertiesWithResponse(null, null, Context.NONE);
            return new AzureBlob(key, client, answer.getValue(),
                    DateTimeFormatter.RFC_1123_DATE_TIME.parse(answer.getHeaders().getValue(HttpHeaderName.DATE),
                            Instant::from));
        });
    }

    String etag() {
        return AzureContainer.unquoted(properties.getETag());
    }

    boolean isArchived() {
        return AccessTier.ARCHIVE.equals(properties.getAccessTier());
    }

    /** Proxies change the case of header names. */
    Optional<String> metadata(String name) {
        return properties.getMetadata().entrySet().stream().filter(pair -> pair.getKey().equalsIgnoreCase(name))
                .map(Map.Entry::getValue).findFirst();
    }

    Optional<Instant> retainedUntil() {
        return Optional.ofNullable(properties.getImmutabilityPolicy().getExpiryTime()).map(OffsetDateTime::toInstant);
    }

    Optional<Instant> lockedUntil() {
        return Boolean.TRUE.equals(properties.hasLegalHold()) ? Optional.of(Instant.MAX) : retainedUntil();
    }

    boolean isLocked() {
        return lockedUntil().filter(serverTime::isBefore).isPresent();
    }
}
