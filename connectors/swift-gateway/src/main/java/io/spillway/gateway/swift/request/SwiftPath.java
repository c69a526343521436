package io.spillway.gateway.swift.request;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.request.PercentCoding;

import static java.nio.charset.StandardCharsets.UTF_8;
/** An account, a container or an object. The parts below the named one are empty. */
public record SwiftPath(AccountName account, String container, String object) {
    public static final String ACCOUNT_PREFIX = "AUTH_";
    public static final int MAX_CONTAINER_BYTES = 256;

    /** Parses a decoded {@code /v1/AUTH_account/container/object}. */
    public static SwiftPath parse(String path) throws SwiftException {
        String[] parts = path.split("/", 4);
        if (parts.length < 3 || parts[2].isEmpty()) {
            throw new SwiftException(parts.length > 3 ? 404 : 412, "Bad URL");
        }
        if (parts.length > 3 && parts[3].startsWith("/") && parts[3].length() > 1) {
            throw new SwiftException(404, "The container name is empty");
        }
        if (!parts[1].equals("v1") && !parts[1].equals("v1.0")) {
            throw new SwiftException(parts[1].isEmpty() ? 404 : 400, "Paths begin with /v1/AUTH_ and the account");
        }
        return in(account(parts[2]), parts.length > 3 ? "/" + parts[3] : "");
    }

    public static AccountName account(String name) throws SwiftException {
        if (!name.startsWith(ACCOUNT_PREFIX) || !AccountName.isLegal(name.substring(ACCOUNT_PREFIX.length()))) {
            throw new SwiftException(name.contains("/") ? 412 : 403,
                    "Unknown account; use the storage URL that came with the token");
        }
        return new AccountName(name.substring(ACCOUNT_PREFIX.length()));
    }

    /** Parses a decoded {@code container/object}, with or without a leading slash. */
    public static SwiftPath in(AccountName account, String path) throws SwiftException {
        String[] parts = path.substring(path.startsWith("/") ? 1 : 0).split("/", 2);
        String object = parts.length > 1 ? parts[1] : "";
        requireLength("Container", parts[0], MAX_CONTAINER_BYTES);
        requireLength("Object", object, ObjectKey.MAX_BYTES);
        if (parts[0].isEmpty() && !object.isEmpty()) {
            throw new SwiftException(412, "The container name is empty");
        }
        return new SwiftPath(account, parts[0], object);
    }

    private static void requireLength(String kind, String name, int limit) throws SwiftException {
        byte[] bytes = name.getBytes(UTF_8);
        if (bytes.length > limit) {
            throw new SwiftException(400, "%s name length of %d longer than %d".formatted(kind, bytes.length, limit));
        }
        if (!new String(bytes, UTF_8).equals(name)) {
            throw new SwiftException(400, kind + " names must be valid Unicode");
        }
    }

    /** Decodes a header value. As in Swift, a percent sign that begins no escape stands for itself. */
    public static String decode(String encoded) throws SwiftException {
        try {
            return PercentCoding.decodePath(encoded.replaceAll("%(?!\\p{XDigit}{2})", "%25"));
        } catch (S3Exception e) {
            throw SwiftException.of(e);
        }
    }

    public ObjectKey key() throws SwiftException {
        if (object.isEmpty()) {
            throw new SwiftException(412, "Name an object as <container name>/<object name>");
        }
        return new ObjectKey(object);
    }

    public String withinAccount() {
        return container + "/" + object;
    }
}
