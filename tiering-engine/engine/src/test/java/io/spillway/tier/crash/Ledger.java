package io.spillway.tier.crash;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Scanner;

import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.tier.node.TestNode;

/**
 * What has been acknowledged to the client, written down after each answer: a name and the seed of its bytes, or that it
 * was deleted. The name is a key, or that of one exact version. Halting a process loses no written byte of a file, so
 * nothing has to be synced.
 */
final class Ledger {
    private final Path file;

    Ledger(Path file) {
        this.file = file;
    }

    /** The name of a version that has an id of its own. */
    static String version(String key, VersionId id) {
        return key + "@" + id;
    }

    static ObjectRef ref(String name) {
        int at = name.indexOf('@');
        return at < 0
                ? TestNode.ref(name)
                : TestNode.ref(name.substring(0, at)).atVersion(VersionId.parse(name.substring(at + 1)));
    }

    void put(String name, long seed, int length) throws IOException {
        append("%s %d %d%n".formatted(name, seed, length));
    }

    void deleted(String name) throws IOException {
        append("%s deleted%n".formatted(name));
    }

    /** The bytes that each name has to have now. */
    Map<String, byte[]> expected() throws IOException {
        var expected = new HashMap<String, byte[]>();
        for (String line : Files.readAllLines(file)) {
            var words = new Scanner(line);
            String name = words.next();
            if (words.hasNextLong()) {
                expected.put(name, bytes(words.nextLong(), words.nextInt()));
            } else {
                expected.remove(name);
            }
        }
        return expected;
    }

    static byte[] bytes(long seed, int length) {
        var bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    private void append(String line) throws IOException {
        Files.writeString(file, line, StandardCharsets.UTF_8, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
