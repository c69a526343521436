package io.spillway.keys;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

import io.spillway.cluster.api.text.SmallFile;
import io.spillway.cluster.datadirectory.PrivateFile;

/**
 * The keys that a site had when it lost touch with its primary, which may have shredded them. They encrypt nothing new,
 * so that the shred can be completed later without destroying what was written since.
 */
record SupersededKeys(Set<String> ids) {
    static final String FILE = "superseded";
    static final SupersededKeys NONE = new SupersededKeys(Set.of());

    static SupersededKeys read(Path file) throws IOException {
        return new SupersededKeys(
                Set.copyOf(new String(SmallFile.readBytes(file), StandardCharsets.ISO_8859_1).lines().toList()));
    }

    /** Adds key IDs and writes the file. */
    SupersededKeys with(List<String> more, Path folder) throws IOException {
        Set<String> all = new TreeSet<>(ids);
        all.addAll(more);
        return write(all, folder);
    }

    /** Removes key IDs and writes the file. */
    SupersededKeys without(List<String> fewer, Path folder) throws IOException {
        Set<String> all = new TreeSet<>(ids);
        fewer.forEach(all::remove);
        return write(all, folder);
    }

    private static SupersededKeys write(Set<String> all, Path folder) throws IOException {
        PrivateFile.write(folder.resolve(FILE), String.join("\n", all) + "\n");
        return new SupersededKeys(all);
    }

    boolean contains(String id) {
        return ids.contains(id);
    }
}
