package io.spillway.cluster.api.object;

import java.io.ByteArrayOutputStream;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
/**
 * The checksums of a multipart object's parts: concatenated, in base64, in a system attribute named after the
 * algorithm.
 */
public final class StoredPartChecksums {
    /** An attribute is limited to 64 KiB in the log. This fits 10,000 CRC32 values or 1,250 of SHA-256. */
    private static final int MAX_BYTES = 40_000;

    private StoredPartChecksums() {}

    /** Adds the checksums, one per part and all of one algorithm, unless they exceed the limit. */
    public static ObjectAttributes add(ObjectAttributes attributes, List<Checksum> parts) {
        ByteArrayOutputStream values = new ByteArrayOutputStream();
        parts.forEach(part -> values.writeBytes(part.bytes()));
        return parts.isEmpty() || values.size() > MAX_BYTES
                ? attributes
                : attributes.withSystem(name(parts.getFirst().algorithm()),
                        Optional.of(Base64.getEncoder().encodeToString(values.toByteArray())));
    }

    /** Gives a copy's attributes the part checksums of its source, whose part layout it keeps. */
    public static ObjectAttributes inherit(ObjectAttributes copy, ObjectAttributes source) {
        ObjectAttributes result = copy;
        for (ChecksumAlgorithm algorithm : ChecksumAlgorithm.values()) {
            result = result.withSystem(name(algorithm), source.system(name(algorithm)));
        }
        return result;
    }

    /** Returns one checksum per part, or an empty list if they were not kept. */
    public static List<Checksum> of(ObjectStat stat) {
        if (stat.checksums().isEmpty()) {
            return List.of();
        }
        ChecksumAlgorithm algorithm = stat.checksums().getFirst().algorithm();
        byte[] values = Base64.getDecoder().decode(stat.attributes().system(name(algorithm)).orElse(""));
        int length = algorithm.length();
        if (values.length != length * stat.partSizes().size()) {
            return List.of();
        }
        return IntStream.range(0, stat.partSizes().size())
                .mapToObj(part -> new Checksum(algorithm,
                        HexFormat.of().formatHex(values, part * length, (part + 1) * length),
                        Checksum.Kind.FULL_OBJECT))
                .toList();
    }

    private static String name(ChecksumAlgorithm algorithm) {
        return "parts-" + algorithm.name().toLowerCase(Locale.ROOT);
    }
}
