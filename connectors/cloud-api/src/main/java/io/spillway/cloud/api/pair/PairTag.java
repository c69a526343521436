package io.spillway.cloud.api.pair;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.Generation;
import io.spillway.cloud.api.StoredObject;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Identifies an object of a pair by its length and each mirror's generation and checksum, as in
 * {@code 239+t:9f0c:crc32c:01234567+v:4_z27:sha1/100000000:...}. The checksum identifies a mirror after a repair has
 * changed its generation.
 *
 * @param mirrors the first and second member's mirror; empty where one is missing
 */
public record PairTag(long length, List<Optional<MirrorTag>> mirrors) {
    private static final String NONE = "-";
    private static final Pattern MIRROR_PATTERN = Pattern
            .compile("([vt]):([^:]+):(?:-|([a-z0-9]+)(?:/([1-9]\\d{0,17}))?:([0-9a-f]+))");

    /**
     * Identifies one member's mirror.
     *
     * @param evidence its checksum; empty only for an object that another program wrote
     */
    public record MirrorTag(Generation.Exact generation, Optional<Checksum> evidence) {
        static MirrorTag of(StoredObject stored) {
            return new MirrorTag(stored.ref().generation(), stored.evidence());
        }

        /** Whether these may be the same bytes, as far as their digests can be compared. */
        boolean agreesWith(MirrorTag other) {
            return evidence.isEmpty() || other.evidence.isEmpty()
                    || evidence.get().algorithm() != other.evidence.get().algorithm()
                    || !evidence.get().coverage().equals(other.evidence.get().coverage())
                    || evidence.equals(other.evidence);
        }

        private String text() {
            String name = switch (generation) {
                case Generation.Version(String id) -> "v:" + encoded(id);
                case Generation.Tagged(String etag) -> "t:" + encoded(etag);
            };
            return name + ":" + evidence.map(digest -> digest.algorithm().name().toLowerCase(Locale.ROOT)
                    + switch (digest.coverage()) {
                        case Checksum.Coverage.Whole _ -> "";
                        case Checksum.Coverage.Parts(long bytes) -> "/" + bytes;
                    } + ":" + digest.hex()).orElse(NONE);
        }

        /** Escapes an ID, because plus and colon are the tag's separators. */
        private static String encoded(String id) {
            return URLEncoder.encode(id, UTF_8).replace("+", "%20");
        }

        private static MirrorTag parse(String text) {
            Matcher fields = MIRROR_PATTERN.matcher(text);
            if (!fields.matches()) {
                throw new IllegalArgumentException(text);
            }
            String id = URLDecoder.decode(fields.group(2), UTF_8);
            Optional<Checksum> evidence = Optional.ofNullable(fields.group(3)).map(algorithm -> new Checksum(
                    Checksum.Algorithm.valueOf(algorithm.toUpperCase(Locale.ROOT)),
                    fields.group(4) == null
                            ? Checksum.Coverage.WHOLE
                            : new Checksum.Coverage.Parts(Long.parseLong(fields.group(4))),
                    fields.group(5)));
            return new MirrorTag(fields.group(1).equals("v") ? new Generation.Version(id) : new Generation.Tagged(id),
                    evidence);
        }
    }

    public PairTag {
        mirrors = List.copyOf(mirrors);
    }

    /** Parses a generation; empty if it is not a pair's tag. */
    public static Optional<PairTag> of(Generation generation) {
        String text = switch (generation) {
            case Generation.Newest _ -> "";
            case Generation.Version(String id) -> id;
            case Generation.Tagged(String etag) -> etag;
        };
        String[] parts = text.split("\\+", -1);
        try {
            return parts.length == 3
                    ? Optional.of(new PairTag(Long.parseLong(parts[0]), List.of(parseMirror(parts[1]),
                            parseMirror(parts[2]))))
                    : Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static Optional<MirrorTag> parseMirror(String text) {
        return text.equals(NONE) ? Optional.empty() : Optional.of(MirrorTag.parse(text));
    }

    /** Returns the pair's checksum, preferring a CRC-32C because that covers the whole object. */
    Optional<Checksum> evidence() {
        List<Checksum> known = mirrors.stream().flatMap(Optional::stream).flatMap(half -> half.evidence().stream())
                .toList();
        return known.stream().filter(digest -> digest.algorithm() == Checksum.Algorithm.CRC32C).findFirst()
                .or(() -> known.stream().findFirst());
    }

    @Override
    public String toString() {
        return length + "+" + mirrors.get(0).map(MirrorTag::text).orElse(NONE) + "+"
                + mirrors.get(1).map(MirrorTag::text).orElse(NONE);
    }
}
