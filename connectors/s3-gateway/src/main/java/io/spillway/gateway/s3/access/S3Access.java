package io.spillway.gateway.s3.access;

import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

import io.spillway.cluster.api.access.AccessRequest;
import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.access.ConditionKeys;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.Tags;
import io.spillway.gateway.s3.auth.VerifiedRequest;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.lock.LockRules;
import io.spillway.gateway.s3.object.CopySource;
import io.spillway.gateway.s3.object.RequestAttributes;
import io.spillway.gateway.s3.operation.S3Operation;
import io.spillway.gateway.s3.request.Headers;
import io.spillway.gateway.s3.request.Query;
import io.spillway.gateway.s3.tagging.TagRules;

/** Describes a request in the terms of access policies. */
public final class S3Access {
    private static final Set<S3Operation> NEW_OBJECT = EnumSet.of(S3Operation.PUT_OBJECT, S3Operation.COPY_OBJECT,
            S3Operation.CREATE_MULTIPART_UPLOAD);
    private static final Set<S3Operation> CREATING = EnumSet.of(S3Operation.PUT_OBJECT, S3Operation.COPY_OBJECT,
            S3Operation.COMPLETE_MULTIPART_UPLOAD, S3Operation.RENAME_OBJECT, S3Operation.RENAME_PREFIX,
            S3Operation.UPDATE_METADATA);
    /** These ACLs grant nothing to a third account, so S3 requires no further permission. */
    private static final Set<Acl.Request> OWNER_ONLY_ACLS = Set.of(Acl.Canned.PRIVATE, Acl.Canned.BUCKET_OWNER_READ,
            Acl.Canned.BUCKET_OWNER_FULL_CONTROL);
    private static final DateTimeFormatter SIGNED_AT = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssX");

    private S3Access() {}

    /** The source address, region and time of a request. */
    public record Arrival(InetAddress client, String region, Instant time) {
        /** Adds the condition keys that a request has in any API. */
        public void addKeys(Headers headers, ConditionKeys keys) {
            keys.add("aws:CurrentTime", time);
            keys.add("aws:EpochTime", time.getEpochSecond());
            keys.add("aws:SourceIp", client.getHostAddress());
            keys.add("aws:SecureTransport", headers.isSecure());
            headers.tlsVersion().ifPresent(version -> keys.add("s3:TlsVersion", version));
            keys.add("aws:RequestedRegion", region);
            headers.get("referer").ifPresent(value -> keys.add("aws:Referer", value));
            headers.get("user-agent").ifPresent(value -> keys.add("aws:UserAgent", value));
        }
    }

    public static AccessRequest of(S3Operation operation, VerifiedRequest request, Arrival arrival) throws S3Exception {
        Headers headers = request.head().headers();
        String own = Permissions.of(operation);
        List<String> needed = new ArrayList<>();
        if (!own.equals(Permissions.NONE)) {
            needed.add(request.head().query().has("versionId") ? Permissions.onVersion(own) : own);
        }
        Optional<Acl.Request> acl = operation.method().startsWith("P")
                ? AclSyntax.ofHeaders(headers)
                : Optional.empty();
        boolean grants = acl.filter(asked -> !OWNER_ONLY_ACLS.contains(asked)).isPresent();
        Consumer<ConditionKeys> keys = all -> addKeys(operation, request, arrival, all);
        if (NEW_OBJECT.contains(operation)) {
            Tags tags = operation != S3Operation.COPY_OBJECT
                    || RequestAttributes.isReplaceDirective(headers, "x-amz-tagging-directive")
                            ? TagRules.ofNewObject(headers)
                            : Tags.NONE;
            ObjectLock lock = LockRules.ofNewObject(headers);
            addPermissionIf(needed, grants, "s3:PutObjectAcl");
            addPermissionIf(needed, !tags.pairs().isEmpty(), "s3:PutObjectTagging");
            addPermissionIf(needed, lock.retention().isPresent(), "s3:PutObjectRetention");
            addPermissionIf(needed, lock.hold().isPresent(), "s3:PutObjectLegalHold");
            keys = keys.andThen(all -> {
                all.addRequestTags(tags.pairs());
                lock.retention().ifPresent(retention -> all.addRetention(retention.mode().name(), retention.until()));
                lock.hold().ifPresent(hold -> all.add("s3:object-lock-legal-hold", hold));
            });
        } else if (operation == S3Operation.CREATE_BUCKET) {
            addPermissionIf(needed, grants, "s3:PutBucketAcl");
            addPermissionIf(needed, headers.has(AccessSettings.OWNERSHIP), "s3:PutBucketOwnershipControls");
            addPermissionIf(needed, LockRules.isLockRequested(headers), "s3:PutBucketObjectLockConfiguration");
            addPermissionIf(needed, LockRules.isLockRequested(headers), "s3:PutBucketVersioning");
        }
        if (operation != S3Operation.COPY_OBJECT && operation != S3Operation.UPLOAD_PART_COPY) {
            return new AccessRequest(needed, Optional.empty(), keys, acl);
        }
        ObjectRef source = CopySource.parse(headers.getSingleValue("x-amz-copy-source").orElse(""));
        // Decoded, so that another spelling does not get past a Deny.
        return new AccessRequest(needed,
                Optional.of(source.version().isPresent() ? "s3:GetObjectVersion" : "s3:GetObject"),
                keys.andThen(all -> all.replace(
                        Map.of("s3:x-amz-copy-source", List.of(source.container() + "/" + source.key().value())))),
                acl);
    }

    private static void addPermissionIf(List<String> needed, boolean applies, String permission) {
        if (applies) {
            needed.add(permission);
        }
    }

    private static void addKeys(S3Operation operation, VerifiedRequest request, Arrival arrival, ConditionKeys keys) {
        Headers headers = request.head().headers();
        arrival.addKeys(headers, keys);
        keys.add("s3:ObjectCreationOperation", CREATING.contains(operation));
        // Customer keys must never be remembered with an upload.
        headers.names().stream()
                .filter(name -> (name.startsWith("x-amz-") || name.startsWith("if-")) && !name.contains("customer-key"))
                .forEach(name -> keys.add("s3:" + name, headers.get(name).orElseThrow()));
        headers.get("x-amz-storage-class").ifPresent(
                name -> keys.replace(Map.of("s3:x-amz-storage-class", List.of(name.toUpperCase(Locale.ROOT)))));
        for (String name : List.of("prefix", "delimiter", "max-keys")) {
            request.head().query().get(name).ifPresent(value -> keys.add("s3:" + name, value));
        }
        if (!request.principal().isAnonymous()) {
            addSignatureKeys(request, arrival.time(), keys);
        }
    }

    private static void addSignatureKeys(VerifiedRequest request, Instant now, ConditionKeys keys) {
        Query query = request.head().query();
        boolean presignedV4 = query.has("X-Amz-Signature");
        keys.add("s3:authType",
                request.head().headers().has("authorization")
                        ? "REST-HEADER"
                        : presignedV4 || request.isPresignedV2() ? "REST-QUERY-STRING" : "POST");
        keys.add("s3:signatureversion", request.isVersion2() ? "AWS" : "AWS4-HMAC-SHA256");
        boolean formV4 = !request.head().headers().has("authorization") && !presignedV4 && !request.isVersion2();
        query.get("X-Amz-Date").filter(_ -> presignedV4)
                .or(() -> request.head().headers().get("x-amz-date").filter(_ -> formV4))
                .ifPresent(date -> keys.add("s3:signatureAge",
                        Duration.between(SIGNED_AT.parse(date, Instant::from), now).toMillis()));
    }
}
