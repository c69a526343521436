package io.spillway.transfer.s3;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectLock.LegalHold;
import io.spillway.cluster.api.object.ObjectLock.Mode;
import io.spillway.cluster.api.object.ObjectLock.Retention;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.text.EncodedWords;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.s3.S3Failures.ObjectFailure;
import software.amazon.awssdk.http.SdkHttpResponse;

/** The headers of a GET or HEAD response for a source version. */
record SourceHeaders(SdkHttpResponse response) {
    private static final String METADATA = "x-amz-meta-";
    private static final List<String> CONTENT = List.of("content-type", "cache-control", "content-disposition",
            "content-encoding", "content-language", "expires", "x-amz-website-redirect-location", "x-robots-tag");
    private static final Set<String> SERVERS_WITH_TAG_COUNT = Set.of("AmazonS3", "MinIO");

    ObjectAttributes attributes() {
        Map<String, String> headers = new TreeMap<>();
        Map<String, String> metadata = new TreeMap<>();
        response.forEachHeader((header, values) -> {
            String name = header.toLowerCase(Locale.ROOT);
            if (name.startsWith(METADATA)) {
                metadata.put(name.substring(METADATA.length()), text(String.join(",", values)));
            } else if (CONTENT.contains(name)) {
                headers.put(name, String.join(",", values));
            }
        });
        return new ObjectAttributes(headers, metadata);
    }

    /** MinIO and Ceph return raw bytes, which the HTTP client has read as ISO 8859-1. */
    private static String text(String value) {
        try {
            String raw = StandardCharsets.UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(value.getBytes(StandardCharsets.ISO_8859_1))).toString();
            String text = EncodedWords.decode(raw).orElse(raw);
            // A decoded line break must never reach a header.
            return text.chars().anyMatch(c -> c < ' ' && c != '\t' || c == 0x7f) ? value : text;
        } catch (CharacterCodingException _) {
            // HTTP allows ISO 8859-1 in a header, and refusing it would keep the object from being imported.
            return value;
        }
    }

    ObjectLock lock() throws ObjectFailure {
        Optional<String> mode = header("x-amz-object-lock-mode");
        Optional<String> until = header("x-amz-object-lock-retain-until-date");
        try {
            Optional<Retention> retention = mode.isPresent() && until.isPresent()
                    ? Optional
                            .of(new Retention(Mode.valueOf(mode.get().toUpperCase(Locale.ROOT)), instant(until.get())))
                    : Optional.empty();
            return new ObjectLock(retention, header("x-amz-object-lock-legal-hold")
                    .map(hold -> LegalHold.valueOf(hold.toUpperCase(Locale.ROOT))));
        } catch (IllegalArgumentException | DateTimeParseException e) {
            throw new ObjectFailure(Kind.UNREADABLE, "its object lock is not understood: " + e.getMessage());
        }
    }

    private static Instant instant(String text) {
        return OffsetDateTime.parse(text).toInstant().truncatedTo(ChronoUnit.MILLIS);
    }

    /** The checksums, of the whole object or of its parts' checksums. */
    Map<ChecksumAlgorithm, byte[]> checksums() {
        Map<ChecksumAlgorithm, byte[]> checksums = new EnumMap<>(ChecksumAlgorithm.class);
        for (ChecksumAlgorithm algorithm : ChecksumAlgorithm.values()) {
            header("x-amz-checksum-" + algorithm.name().toLowerCase(Locale.ROOT))
                    .map(value -> value.replaceFirst("-\\d+$", ""))
                    .filter(value -> value.length() == (algorithm.length() + 2) / 3 * 4
                            && value.matches("[A-Za-z0-9+/]+={0,2}") && algorithm != ChecksumAlgorithm.MD5)
                    .ifPresent(value -> checksums.put(algorithm, Base64.getDecoder().decode(value)));
        }
        return checksums;
    }

    /** Returns the checksum type that the source reports. Garage reports none, even for composite checksums. */
    Optional<Checksum.Kind> checksumKind() {
        boolean counted = checksums().keySet().stream()
                .anyMatch(algorithm -> header("x-amz-checksum-" + algorithm.name().toLowerCase(Locale.ROOT)).orElse("")
                        .contains("-"));
        return counted
                ? Optional.of(Checksum.Kind.COMPOSITE)
                : header("x-amz-checksum-type")
                        .map(type -> type.equals("COMPOSITE") ? Checksum.Kind.COMPOSITE : Checksum.Kind.FULL_OBJECT);
    }

    /** Whether an object of an archive class can be read now. */
    boolean isRestored() {
        return header("x-amz-restore").filter(state -> state.contains("ongoing-request=\"false\"")).isPresent();
    }

    Optional<String> encryption() {
        return header("x-amz-server-side-encryption");
    }

    /** Returns whether a copy of the bytes and these headers leaves nothing to compare or to report. */
    boolean isPlain() throws ObjectFailure {
        return !lacksMetadata() && lock().equals(ObjectLock.NONE);
    }

    boolean isAws() {
        return response.matchingHeaders("server").contains("AmazonS3");
    }

    boolean lacksMetadata() {
        return header("x-amz-missing-meta").filter(count -> !count.equals("0")).isPresent();
    }

    /** The names of the headers in which a copy differs. */
    List<String> differences(ObjectAttributes copy) {
        ObjectAttributes own = attributes();
        return Stream.concat(differing(own.headers(), copy.visible().headers()),
                differing(own.metadata(), copy.metadata()).map(METADATA::concat)).toList();
    }

    private static Stream<String> differing(Map<String, String> one, Map<String, String> other) {
        return Stream.concat(one.keySet().stream(), other.keySet().stream()).distinct()
                .filter(name -> !Objects.equals(one.get(name), other.get(name)));
    }

    /**
     * Whether the answer to a HEAD shows that there are no tags. Many services send no count even if there are some.
     */
    boolean showsNoTags() {
        return header("server").filter(SERVERS_WITH_TAG_COUNT::contains).isPresent() && header("x-amz-tagging-count")
                .isEmpty();
    }

    String etag() {
        return S3Source.unquoted(header("etag").orElse(null));
    }

    /** Returns the content length, or a negative number if the response has none. */
    long length() {
        return header("content-length").filter(text -> text.matches("\\d{1,18}")).map(Long::parseLong).orElse(-1L);
    }

    private Optional<String> header(String name) {
        return response.firstMatchingHeader(name).filter(value -> !value.isEmpty());
    }
}
