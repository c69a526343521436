package io.spillway.cloud.azure.fake;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

import static io.spillway.cloud.azure.fake.Refusal.require;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A request with its whole body.
 *
 * @param headers by their names in lower case
 */
record Request(String method, Address address, Map<String, String> headers, ByteBuffer body) {
    static final String METADATA = "x-ms-meta-";
    private static final int MOST_METADATA = 8 << 10;

    /** A URL with the account in its path. {@code blob} is empty for the container itself. */
    record Address(String container, String blob, Map<String, String> query) {
        static Address parse(String url) {
            URI uri = URI.create(url);
            Map<String, String> query = new HashMap<>();
            for (String pair : Objects.toString(uri.getRawQuery(), "").split("&", -1)) {
                String[] parts = pair.split("=", 2);
                query.put(parts[0].toLowerCase(Locale.ROOT),
                        parts.length < 2 ? "" : URLDecoder.decode(parts[1], UTF_8));
            }
            String[] path = uri.getPath().split("/", 4);
            // The service drops the dots at the end of a segment without a word.
            return new Address(path.length < 3 ? "" : path[2],
                    path.length < 4 ? "" : path[3].replaceAll("\\.+(?=/|$)", ""), query);
        }

        String get(String parameter) {
            return query.getOrDefault(parameter, "");
        }
    }

    static Request read(InputStream in) throws IOException {
        String[] first = line(in).split(" ", 3);
        Map<String, String> headers = new HashMap<>();
        for (String line = line(in); !line.isEmpty(); line = line(in)) {
            String[] header = line.split(":", 2);
            headers.put(header[0].toLowerCase(Locale.ROOT), header[1].strip());
        }
        byte[] body = new byte[Integer.parseInt(headers.getOrDefault("content-length", "0"))];
        new DataInputStream(in).readFully(body);
        return new Request(first[0], Address.parse(first[1]), headers, ByteBuffer.wrap(body));
    }

    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException();
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    /** Empty if it was not sent. */
    String header(String name) {
        return headers.getOrDefault(name, "");
    }

    Operation operation() {
        return switch (method + " " + address.get("restype") + " " + address.get("comp")) {
            case "GET account properties", "HEAD account properties" -> Operation.GET_ACCOUNT_INFORMATION;
            case "GET container ", "HEAD container " -> Operation.GET_CONTAINER_PROPERTIES;
            case "GET container list" -> Operation.LIST_BLOBS;
            case "GET  " -> Operation.GET_BLOB;
            case "HEAD  " -> Operation.GET_BLOB_PROPERTIES;
            case "GET  blocklist" -> Operation.GET_BLOCK_LIST;
            case "PUT  " -> headers.containsKey("x-ms-copy-source") ? Operation.COPY_BLOB : Operation.PUT_BLOB;
            case "PUT  block" -> Operation.PUT_BLOCK;
            case "PUT  blocklist" -> Operation.PUT_BLOCK_LIST;
            case "PUT  tier" -> Operation.SET_BLOB_TIER;
            case "PUT  metadata" -> Operation.SET_BLOB_METADATA;
            case "PUT  immutabilityPolicies" -> Operation.SET_IMMUTABILITY_POLICY;
            case "DELETE  " -> address.get("versionid").isEmpty() ? Operation.DELETE_BLOB : Operation.DELETE_VERSION;
            default -> throw new Refusal(400, "UnsupportedQueryParameter");
        };
    }

    /** Names are C# identifiers, and values ASCII. */
    Map<String, String> metadata() {
        Map<String, String> metadata = new TreeMap<>();
        headers.forEach((header, value) -> {
            if (header.startsWith(METADATA)) {
                String name = header.substring(METADATA.length());
                require(name.matches("[a-z_][a-z0-9_]*") && value.matches("[ -~]*"), 400, "InvalidMetadata");
                metadata.put(name, value);
            }
        });
        require(metadata.entrySet().stream().mapToInt(one -> one.getKey().length() + one.getValue().length())
                .sum() <= MOST_METADATA, 400, "MetadataTooLarge");
        return metadata;
    }

    /** The body's MD5, after comparing it with Content-MD5 if that was sent. */
    String verifiedMd5() {
        try {
            String md5 = Base64.getEncoder().encodeToString(MessageDigest.getInstance("MD5").digest(bytes()));
            require(headers.getOrDefault("content-md5", md5).equals(md5), 400, "Md5Mismatch");
            return md5;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    @SuppressWarnings("ByteBufferBackingArray") // wraps a whole array
    byte[] bytes() {
        return body.array();
    }
}
