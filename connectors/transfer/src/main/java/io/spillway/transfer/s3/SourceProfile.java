package io.spillway.transfer.s3;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.spillway.transfer.TransferException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.ObjectOwnership;
import software.amazon.awssdk.services.s3.model.OwnershipControls;

/**
 * What a source bucket has, and how much of it the import's key may read.
 *
 * @param versioned whether the import reads versions
 * @param server the header by which the service names itself
 * @param withheld what the key may not read of any object
 * @param losesHistory whether the source is known to have versions or locks that are withheld
 */
record SourceProfile(boolean versioned, boolean locks, boolean acls, String server, Set<Withheld> withheld,
        boolean losesHistory) {
    enum Withheld {
        VERSIONS("older versions (s3:ListBucketVersions, s3:GetObjectVersion)"),

        LOCKS("locks (s3:GetBucketObjectLockConfiguration, s3:GetObjectRetention, s3:GetObjectLegalHold)"),

        TAGS("tags (s3:GetObjectTagging, s3:GetObjectVersionTagging)"),

        ACL("ACL (s3:GetObjectAcl, s3:GetObjectVersionAcl)");

        private final String text;

        Withheld(String text) {
            this.text = text;
        }

        static String describe(Set<Withheld> all) {
            return all.stream().map(one -> one.text).collect(Collectors.joining("; "));
        }
    }

    /** The result of a request for a bucket setting. It has no value if the setting is unset, unsupported or denied. */
    private record ProbeResult<T>(Optional<T> value, boolean denied) {}

    static SourceProfile of(S3Source source) throws TransferException {
        S3Client client = source.client();
        String bucket = source.location().bucket();
        var versioning = probe(source,
                () -> client.getBucketVersioning(request -> request.bucket(bucket)).statusAsString());
        boolean known = versioning.value().filter(Set.of("Enabled", "Suspended")::contains).isPresent();
        Set<Withheld> withheld = EnumSet.noneOf(Withheld.class);
        boolean versioned = false;
        if (known || versioning.denied()) {
            var page = probe(source,
                    () -> client.listObjectVersions(request -> request.bucket(bucket).prefix(source.location().prefix())
                            .encodingType(EncodingType.URL).maxKeys(1)));
            versioned = page.value().isPresent() && (known || hasVersionIds(source));
            if (page.denied() || (known && !versioned)) {
                withheld.add(Withheld.VERSIONS);
            }
        }
        known = known || versioned
                || (!withheld.isEmpty() && sample(source, false).filter(one -> hasVersionId(source, one)).isPresent());
        Optional<SourceVersion> sample = known ? sample(source, versioned) : Optional.empty();
        if (versioned && sample.filter(one -> isHeadDenied(source, one) && !isHeadDenied(source, one.withoutId()))
                .isPresent()) {
            versioned = false;
            withheld.add(Withheld.VERSIONS);
        }
        boolean locks = false;
        if (versioned || !withheld.isEmpty()) {
            var locking = probe(source, () -> client.getObjectLockConfiguration(request -> request.bucket(bucket))
                    .objectLockConfiguration());
            locks = locking.value().filter(it -> "Enabled".equals(it.objectLockEnabledAsString())).isPresent();
            if (locking.denied() || (locks && sample.filter(one -> areLocksDenied(source, one)).isPresent())) {
                withheld.add(Withheld.LOCKS);
            }
        }
        return new SourceProfile(versioned, locks, hasAcls(source), source.server(), withheld,
                (known && !versioned) || (locks && withheld.contains(Withheld.LOCKS)));
    }

    /** SeaweedFS walks its folders in one order, and continues a listing of versions in another. */
    boolean skipsVersions() {
        return server.startsWith("SeaweedFS");
    }

    /** The first current object. */
    static Optional<SourceVersion> sample(S3Source source, boolean versioned) throws TransferException {
        VersionPages listing = source.list(versioned, "");
        while (listing.peek().filter(entry -> entry.marker() || !entry.latest()).isPresent()) {
            listing.take();
        }
        return listing.peek();
    }

    private static boolean hasVersionIds(S3Source source) throws TransferException {
        VersionPages listing = source.list(true, "");
        while (listing.peek().filter(entry -> entry.id().orElse("").matches("|null")).isPresent()) {
            listing.take();
        }
        return listing.peek().isPresent();
    }

    /** MinIO has no ACLs, and AWS disables them by default. Knowing that saves a request per object. */
    private static boolean hasAcls(S3Source source) {
        try {
            return !source.server().equals("MinIO")
                    && source.client().getBucketOwnershipControls(request -> request.bucket(source.location().bucket()))
                            .getValueForField("OwnershipControls", OwnershipControls.class).stream()
                            .flatMap(controls -> controls.rules().stream())
                            .noneMatch(rule -> rule.objectOwnership() == ObjectOwnership.BUCKET_OWNER_ENFORCED);
        } catch (SdkException _) {
            return true;
        }
    }

    private static boolean hasVersionId(S3Source source, SourceVersion current) {
        try {
            String id = source.client()
                    .headObject(request -> request.bucket(source.location().bucket()).key(current.key())).versionId();
            return id != null && !id.equals("null");
        } catch (SdkException _) {
            return false;
        }
    }

    private static boolean isHeadDenied(S3Source source, SourceVersion version) {
        return isDenied(() -> source.client().headObject(request -> request.bucket(source.location().bucket())
                .key(version.key()).versionId(version.id().orElse(null))));
    }

    /** S3 omits locks from a response if the access key may not read them, so they would be lost silently. */
    private static boolean areLocksDenied(S3Source source, SourceVersion current) {
        String bucket = source.location().bucket();
        return isDenied(() -> source.client().getObjectRetention(request -> request.bucket(bucket).key(current.key())))
                || isDenied(
                        () -> source.client().getObjectLegalHold(request -> request.bucket(bucket).key(current.key())));
    }

    /** Other failures of the sample are reported when that object is processed. */
    private static boolean isDenied(Runnable request) {
        try {
            request.run();
            return false;
        } catch (SdkException e) {
            return S3Failures.isDenied(e);
        }
    }

    private static <T> ProbeResult<T> probe(S3Source source, Supplier<@Nullable T> request) throws TransferException {
        try {
            return new ProbeResult<>(Optional.ofNullable(request.get()), false);
        } catch (SdkException e) {
            String code = S3Failures.code(e);
            if (S3Failures.isDenied(e) || S3Failures.isUnsupported(e)
                    || code.startsWith("ObjectLockConfigurationNotFound")
                    || (code.startsWith("NoSuch") && !code.equals("NoSuchBucket"))) {
                return new ProbeResult<>(Optional.empty(), S3Failures.isDenied(e));
            }
            throw source.failure(e, "s3:ListBucket");
        }
    }
}
