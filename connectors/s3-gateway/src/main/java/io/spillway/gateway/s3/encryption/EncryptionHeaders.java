package io.spillway.gateway.s3.encryption;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.regex.Pattern;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.encryption.DataKey;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.Headers;

/** Reads and writes the {@code x-amz-server-side-encryption} headers. Errors never repeat a customer key. */
public final class EncryptionHeaders {
    private static final String SSE = "x-amz-server-side-encryption";
    private static final String KEY_ID = SSE + "-aws-kms-key-id";
    private static final String CONTEXT = SSE + "-context";
    private static final String BUCKET_KEY = SSE + "-bucket-key-enabled";
    private static final String CUSTOMER = SSE + "-customer-";
    private static final String SOURCE = "x-amz-copy-source-server-side-encryption-customer-";
    private static final String AES256 = "AES256";
    private static final String KMS = "aws:kms";
    private static final Pattern LEGAL_KEY_ID = Pattern.compile("[\\w:/.@=+-]{0,2048}");
    /** The context is stored with each object. */
    private static final int MAX_CONTEXT = 4096;

    private EncryptionHeaders() {}

    /** Refuses customer keys; call it for requests that came without TLS. */
    public static void refuseCustomerKeys(Headers headers) throws S3Exception {
        if (hasAny(headers, CUSTOMER) || hasAny(headers, SOURCE)) {
            throw invalid("Requests with a customer-provided key must be made over a secure connection."
                    + " Use HTTPS; behind a proxy that terminates TLS, the operator can set s3.sse-c-over-http=true");
        }
    }

    /** The context of a write, with the encryption that it requests. */
    public static RequestContext writeContext(S3Call call) throws S3Exception {
        Headers headers = call.headers();
        if (!hasAny(headers, SSE) && !hasAny(headers, SOURCE)) {
            return call.context();
        }
        Optional<SecretKey> key = customerKey(headers, CUSTOMER);
        Optional<Encryption> managed = parseManagedEncryption(headers);
        if (key.isPresent() && managed.isPresent()) {
            throw invalid("A customer-provided key is incompatible with the encryption method specified");
        }
        return call.context().with(new Encryption.Request(key.isPresent() ? Optional.of(Encryption.CUSTOMER) : managed,
                key, customerKey(headers, SOURCE)));
    }

    /** The context of a read, with its customer key. */
    public static RequestContext readContext(S3Call call) throws S3Exception {
        if (call.headers().has(SSE)) {
            throw invalid(SSE + " header is not supported for this operation.");
        }
        return writeContext(call);
    }

    /** Returns an object's metadata, for which S3 demands the customer key too. */
    public static ObjectStat statAndCheckCustomerKey(S3Call call, ObjectReader objects)
            throws S3Exception, ObjectStoreException {
        RequestContext context = readContext(call);
        ObjectStat stat = objects.stat(context, call.object());
        var _ = Envelope.checkCustomerKey(Envelope.of(stat.attributes()), context.encryption().key());
        return stat;
    }

    /** S3 treats a wrong key for a copy's source as a bad request, and as denied only on a read. */
    public static void requireSourceKey(S3Call call, ObjectStat source) throws S3Exception {
        Optional<SecretKey> key = writeContext(call).encryption().sourceKey();
        try {
            if (key.isPresent()) {
                var _ = Envelope.checkCustomerKey(Envelope.of(source.attributes()), key);
            }
        } catch (ObjectStoreException.KeyRefused e) {
            throw S3Exception.invalidRequest(String.valueOf(e.getMessage()));
        }
    }

    private static boolean hasAny(Headers headers, String prefix) {
        SortedSet<String> rest = headers.names().tailSet(prefix);
        return !rest.isEmpty() && rest.first().startsWith(prefix);
    }

    private static Optional<Encryption> parseManagedEncryption(Headers headers) throws S3Exception {
        Optional<String> algorithm = headers.getSingleValue(SSE);
        if (algorithm.isEmpty() && !headers.has(KEY_ID) && !headers.has(CONTEXT)) {
            return Optional.empty();
        }
        return Optional.of(
                parseManagedEncryption(algorithm.orElse(AES256), headers.getSingleValue(KEY_ID).orElse(""),
                        headers.getSingleValue(CONTEXT).orElse(""),
                        Boolean.parseBoolean(headers.getSingleValue(BUCKET_KEY).orElse(""))));
    }

    public static Encryption parseManagedEncryption(String algorithm, String keyId, String context, boolean bucketKey)
            throws S3Exception {
        Encryption.Kind kind = switch (algorithm) {
            case AES256 -> Encryption.Kind.S3;
            case KMS -> Encryption.Kind.KMS;
            case "aws:kms:dsse" -> throw S3Exception.notImplemented("Dual-layer encryption (aws:kms:dsse)");
            default -> throw S3Exception.invalidArgument(SSE, algorithm,
                    "The encryption method specified is not supported; use AES256 or aws:kms");
        };
        if (kind != Encryption.Kind.KMS && !(keyId.isEmpty() && context.isEmpty())) {
            throw invalid("A KMS key ID or encryption context requires the encryption method aws:kms");
        }
        if (!LEGAL_KEY_ID.matcher(keyId).matches()) {
            throw invalid("A KMS key ID has at most 2048 letters, digits and characters of _:/.@=+-");
        }
        if (!context.isEmpty() && (context.length() > MAX_CONTEXT
                || !new String(base64(context), StandardCharsets.UTF_8).strip().matches("(?s)\\{.*}"))) {
            throw invalid(CONTEXT + " must be a JSON object in at most " + MAX_CONTEXT + " characters of base64");
        }
        return new Encryption(kind, keyId, context, bucketKey);
    }

    private static Optional<SecretKey> customerKey(Headers headers, String prefix) throws S3Exception {
        if (!hasAny(headers, prefix)) {
            return Optional.empty();
        }
        String algorithm = requireCustomerKeyHeader(headers, prefix + "algorithm");
        byte[] key = base64(requireCustomerKeyHeader(headers, prefix + "key"));
        if (!algorithm.equals(AES256)) {
            throw new S3Exception(S3ErrorCode.INVALID_ENCRYPTION_ALGORITHM,
                    "The encryption request is not valid. Supported value: AES256.");
        }
        if (key.length != DataKey.BYTES) {
            throw invalid("The secret key was invalid for the specified algorithm; send 256 bits in base64.");
        }
        if (!MessageDigest.isEqual(Digests.md5().digest(key),
                base64(requireCustomerKeyHeader(headers, prefix + "key-md5")))) {
            throw invalid("The calculated MD5 hash of the key did not match the hash that was provided.");
        }
        return Optional.of(new SecretKeySpec(key, "AES"));
    }

    private static String requireCustomerKeyHeader(Headers headers, String name) throws S3Exception {
        return headers.get(name)
                .orElseThrow(() -> invalid("Requests with a customer-provided key must include " + name));
    }

    /** Returns no bytes for malformed text. */
    private static byte[] base64(String text) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException _) {
            return new byte[0];
        }
    }

    private static S3Exception invalid(String message) {
        return new S3Exception(S3ErrorCode.INVALID_ARGUMENT, message).withDetail("ArgumentName", SSE);
    }

    public static String algorithm(Encryption encryption) {
        return encryption.kind() == Encryption.Kind.KMS ? KMS : AES256;
    }

    /** Adds the headers that describe an object's encryption. */
    public static S3Response describe(S3Call call, ObjectStat stat, S3Response response) {
        return describe(call, Envelope.of(stat.attributes()).map(Envelope::encryption), response);
    }

    /** Adds the headers that describe an upload's encryption. */
    public static S3Response describe(S3Call call, Optional<Encryption> encryption, S3Response response) {
        if (encryption.isEmpty()) {
            return response;
        }
        Encryption used = encryption.get();
        Map<String, String> headers = new LinkedHashMap<>(response.headers());
        if (used.kind() == Encryption.Kind.CUSTOMER) {
            headers.put(CUSTOMER + "algorithm", AES256);
            call.headers().get(CUSTOMER + "key-md5").ifPresent(md5 -> headers.put(CUSTOMER + "key-md5", md5));
        } else {
            headers.put(SSE, algorithm(used));
        }
        if (used.kind() == Encryption.Kind.KMS) {
            headers.put(KEY_ID, used.usesDefaultKey() ? Encryption.DEFAULT_KEY : used.keyId());
            if (call.headers().has(CONTEXT)) {
                headers.put(CONTEXT, used.context());
            }
            if (used.bucketKey()) {
                headers.put(BUCKET_KEY, "true");
            }
        }
        return new S3Response(response.status(), headers, response.body());
    }
}
