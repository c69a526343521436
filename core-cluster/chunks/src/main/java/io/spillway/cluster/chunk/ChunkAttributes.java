package io.spillway.cluster.chunk;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.chunk.ChunkDescription.ChunkDigest;
import io.spillway.cluster.chunk.ChunkDescription.ChunkOwner;
import io.spillway.cluster.chunk.ChunkDescription.ChunkPosition;
import io.spillway.cluster.directory.WriteId;

/**
 * The text form of a chunk's description, kept in one extended attribute because each attribute costs three system
 * calls. Lines of {@code name=value}; the key stands last and runs to the end as it is, line breaks and all.
 */
final class ChunkAttributes {
    /**
     * Limits the combined size of both extended attributes; ext4 has about 4 KiB per file, which ACLs and SELinux also
     * use.
     */
    static final int MAX_BYTES = 3 << 10;
    static final String DESCRIPTION = "spillway.chunk";
    static final String BLOCKS = "spillway.crc32c";

    private static final String FORMAT = "1";
    private static final String FRAGMENT = "fragment";
    private static final String KEY = "key=";
    /** The lines that are not {@link ChunkDescription.Provenance}. */
    private static final Set<String> CORE_FIELDS = Set.of("format", "account", "container", "reference", "write",
            "part",
            "metachunk", FRAGMENT, "policy", "length");

    private ChunkAttributes() {}

    static byte[] encode(ChunkDescription chunk) {
        ChunkOwner owner = chunk.owner();
        OptionalInt fragment = chunk.position().fragment();
        StringBuilder provenance = new StringBuilder();
        chunk.provenance().lines()
                .forEach((name, value) -> provenance.append(name).append('=').append(value).append('\n'));
        String text = "format=" + FORMAT + "\naccount=" + owner.account() + "\ncontainer=" + owner.container()
                + "\nreference=" + owner.reference() + "\nwrite=" + owner.write() + "\npart="
                + chunk.position().part() + "\nmetachunk=" + chunk.position().metachunk()
                + (fragment.isPresent() ? "\n" + FRAGMENT + "=" + fragment.getAsInt() : "") + "\npolicy="
                + chunk.policy() + "\nlength=" + chunk.digest().length() + "\n"
                + provenance + KEY + owner.key();
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** @throws IllegalArgumentException if this is no description of a chunk in a format that is known here */
    static ChunkDescription decode(byte[] description, byte[] blocks) {
        String text = new String(description, StandardCharsets.UTF_8);
        int key = text.indexOf("\n" + KEY);
        if (key < 0) {
            throw new IllegalArgumentException("its description has no object key");
        }
        Map<String, String> fields = parseFields(text.substring(0, key));
        if (!requireField(fields, "format").equals(FORMAT)) {
            throw new IllegalArgumentException("its description has format " + requireField(fields, "format")
                    + "; this release reads format " + FORMAT);
        }
        ChunkOwner owner = new ChunkOwner(new AccountName(requireField(fields, "account")),
                new ContainerName(requireField(fields, "container")),
                new ContainerRef(requireField(fields, "reference")),
                new ObjectKey(text.substring(key + 1 + KEY.length())), new WriteId(requireField(fields, "write")));
        SortedMap<String, String> provenance = new TreeMap<>(fields);
        provenance.keySet().removeAll(CORE_FIELDS);
        return new ChunkDescription(
                owner, new ChunkPosition(requireIntField(fields, "part"), requireIntField(fields, "metachunk"),
                        fields.containsKey(FRAGMENT)
                                ? OptionalInt.of(requireIntField(fields, FRAGMENT))
                                : OptionalInt.empty()),
                new StoragePolicyName(requireField(fields, "policy")),
                new ChunkDigest(requireIntField(fields, "length"), BlockChecksums.fromBytes(blocks)),
                new ChunkDescription.Provenance(provenance));
    }

    private static Map<String, String> parseFields(String lines) {
        Map<String, String> fields = new HashMap<>();
        lines.lines().forEach(line -> {
            int equals = line.indexOf('=');
            if (equals < 0) {
                throw new IllegalArgumentException("its description has a line without a name");
            }
            fields.put(line.substring(0, equals), line.substring(equals + 1));
        });
        return fields;
    }

    private static String requireField(Map<String, String> fields, String name) {
        return Optional.ofNullable(fields.get(name))
                .orElseThrow(() -> new IllegalArgumentException("its description lacks " + name));
    }

    private static int requireIntField(Map<String, String> fields, String name) {
        return Integer.parseInt(requireField(fields, name));
    }
}
