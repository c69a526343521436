package io.spillway.keys;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/** Encodes master.key. See docs/internals/formats/server-side-encryption.md. */
final class MasterKeyFile {
    static final int KEY_BYTES = 32;
    /** Each interrupted rotation in a cluster leaves one key, until a rotation completes. */
    static final int MAX_KEYS = 32;
    /** Far more than that many wrapped keys take. */
    static final int MAX_BYTES = 64 << 10;

    private static final String HEADER = "spillway master key 1\n";
    private static final String PLAIN = "plain ";
    private static final String VAULT = "vault ";
    private static final Pattern LINE = Pattern.compile(PLAIN + "[0-9a-f]{64}|" + VAULT + "\\w[\\w.-]*:[\\w:+/=]+");

    /** A key keeps its form for life, so nodes can compare files without Vault. */
    sealed interface Entry {}

    record Plain(SecretKey key) implements Entry {
        static Plain of(byte[] key) {
            return new Plain(new SecretKeySpec(key, "AES"));
        }
    }

    /** @param text the name of the transit key, a colon, and Vault's ciphertext */
    record Wrapped(String text) implements Entry {
        String vaultKey() {
            return text.substring(0, text.indexOf(':'));
        }
    }

    private MasterKeyFile() {}

    /** Returns the keys, the current one first; none if the content is malformed. */
    static List<Entry> parse(byte[] content) {
        String text = new String(content, StandardCharsets.US_ASCII);
        if (text.startsWith(HEADER)) {
            List<String> lines = text.strip().lines().skip(1).toList();
            return lines.size() <= MAX_KEYS && lines.stream().allMatch(LINE.asMatchPredicate())
                    ? lines.stream().map(MasterKeyFile::entry).toList()
                    : List.of();
        }
        if (content.length % KEY_BYTES != 0 || content.length > MAX_KEYS * KEY_BYTES) {
            return List.of();
        }
        return IntStream.range(0, content.length / KEY_BYTES)
                .<Entry>mapToObj(i -> new Plain(new SecretKeySpec(content, i * KEY_BYTES, KEY_BYTES, "AES"))).toList();
    }

    private static Entry entry(String line) {
        return line.startsWith(PLAIN)
                ? Plain.of(HexFormat.of().parseHex(line.substring(PLAIN.length())))
                : new Wrapped(line.substring(VAULT.length()));
    }

    static byte[] encode(List<Entry> entries) {
        if (entries.stream().allMatch(Plain.class::isInstance)) {
            ByteBuffer raw = ByteBuffer.allocate(entries.size() * KEY_BYTES);
            entries.forEach(entry -> raw.put(((Plain) entry).key().getEncoded()));
            return raw.array();
        }
        String text = entries.stream().map(entry -> switch (entry) {
            case Plain plain -> PLAIN + HexFormat.of().formatHex(plain.key().getEncoded());
            case Wrapped wrapped -> VAULT + wrapped.text();
        }).collect(Collectors.joining("\n", HEADER, "\n"));
        // Older releases would take a multiple of the key length for raw keys.
        return (text.length() % KEY_BYTES == 0 ? text + "\n" : text).getBytes(StandardCharsets.US_ASCII);
    }
}
