package io.spillway.cloud.api.probe;

import java.util.List;

import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.TargetCapabilities;

/** A target capability as display text, for a probe's report and {@code docs/reference/targets.md}. */
public record Ability(String name, String value) {
    private static final String UNLIMITED_TEXT = "unlimited";
    private static final List<String> BINARY_UNITS = List.of("bytes", "KiB", "MiB", "GiB", "TiB");
    private static final List<String> DECIMAL_UNITS = List.of("bytes", "kB", "MB", "GB", "TB");
    /** Sizes from this value up mean unlimited. */
    private static final long NO_LIMIT = 1L << 60;

    /** Describes all capabilities, in a fixed order. */
    public static List<Ability> of(TargetCapabilities capabilities) {
        return List.of(
                new Ability("a key has", switch (capabilities.versions()) {
                    case KEPT -> "versions";
                    case NONE -> "one object";
                }),
                new Ability("a removal names exactly", switch (capabilities.versions()) {
                    case KEPT -> "key and version";
                    case NONE -> "key and entity tag";
                }),
                new Ability("put if absent", condition(capabilities, PutCondition.Kind.IF_ABSENT)),
                new Ability("put if unchanged", condition(capabilities, PutCondition.Kind.IF_VERSION)),
                new Ability("checksum of a small object", capabilities.evidence().small().name()),
                new Ability("checksum of a large object", capabilities.evidence().large().name()),
                new Ability("a stat proves", switch (capabilities.evidence().stat()) {
                    case READ_AGAIN -> "bytes read again";
                    case STORED -> "digest stored";
                    case READ_BACK -> "bytes read back once";
                }), new Ability("sent in parts, resumable from", formatSize(capabilities.parts().resumableFrom())),
                new Ability("parts of", formatSize(capabilities.parts().bytes())),
                new Ability("minimum part size", formatSize(capabilities.parts().leastBytes())),
                new Ability("maximum parts", capabilities.parts().most() == Integer.MAX_VALUE
                        ? UNLIMITED_TEXT
                        : Integer.toString(capabilities.parts().most())),
                new Ability("largest object",
                        capabilities.maxObjectBytes() >= NO_LIMIT
                                ? UNLIMITED_TEXT
                                : formatSize(capabilities.maxObjectBytes())),
                new Ability("archive classes", switch (capabilities.archives()) {
                    case NONE -> "none, all is read at once";
                    case RESTORED_FIRST -> "read once restored";
                }), new Ability("locked objects", switch (capabilities.locks()) {
                    case NONE -> "none";
                    case REMOVED_LATER, OUTLIVE_THEIR_KEY -> "removed once the lock ends";
                }));
    }

    private static String condition(TargetCapabilities capabilities, PutCondition.Kind kind) {
        return capabilities.supports(kind) ? "yes" : "refused";
    }

    /** Formats a size in the largest unit that divides it. B2 uses decimal units, and other targets binary ones. */
    private static String formatSize(long bytes) {
        String binary = formatSize(bytes, 1024, BINARY_UNITS);
        String decimal = formatSize(bytes, 1000, DECIMAL_UNITS);
        return decimal.length() < binary.length() ? decimal : binary;
    }

    private static String formatSize(long bytes, int step, List<String> units) {
        long number = bytes;
        int unit = 0;
        while (number > 0 && number % step == 0 && unit < units.size() - 1) {
            number /= step;
            unit++;
        }
        return bytes == 1 ? "1 byte" : number + " " + units.get(unit);
    }
}
