package io.spillway.cloud.api.probe;

import java.util.List;

import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.TargetCapabilities;

/** A target capability as display text, for a probe's report and {@code docs/reference/targets.md}. */
public record Ability(String name, String value) {
    private static final String NONE_OF_OURS = "unlimited";
    private static final List<String> BINARY = List.of("bytes", "KiB", "MiB", "GiB", "TiB");
    private static final List<String> DECIMAL = List.of("bytes", "kB", "MB", "GB", "TB");
    /** Sizes from this value up mean unlimited. */
    private static final long NO_LIMIT = 1L << 60;

    /** Describes all capabilities, in a fixed order. */
    public static List<Ability> of(TargetCapabilities can) {
        return List.of(
                new Ability("a key has", switch (can.versions()) {
                    case KEPT -> "versions";
                    case NONE -> "one object";
                }),
                new Ability("a removal names exactly", switch (can.versions()) {
                    case KEPT -> "key and version";
                    case NONE -> "key and entity tag";
                }),
                new Ability("put if absent", condition(can, PutCondition.Kind.IF_ABSENT)),
                new Ability("put if unchanged", condition(can, PutCondition.Kind.IF_VERSION)),
                new Ability("checksum of a small object", can.evidence().small().name()),
                new Ability("checksum of a large object", can.evidence().large().name()),
                new Ability("a stat proves", switch (can.evidence().stat()) {
                    case READ_AGAIN -> "bytes read again";
                    case STORED -> "digest stored";
                    case READ_BACK -> "bytes read back once";
                }), new Ability("sent in parts, resumable from", size(can.parts().resumableFrom())),
                new Ability("parts of", size(can.parts().bytes())),
                new Ability("minimum part size", size(can.parts().leastBytes())),
                new Ability("maximum parts", can.parts().most() == Integer.MAX_VALUE
                        ? NONE_OF_OURS
                        : Integer.toString(can.parts().most())),
                new Ability("largest object",
                        can.maxObjectBytes() >= NO_LIMIT ? NONE_OF_OURS : size(can.maxObjectBytes())),
                new Ability("archive classes", switch (can.archives()) {
                    case NONE -> "none, all is read at once";
                    case RESTORED_FIRST -> "read once restored";
                }), new Ability("locked objects", switch (can.locks()) {
                    case NONE -> "none";
                    case REMOVED_LATER, OUTLIVE_THEIR_KEY -> "removed once the lock ends";
                }));
    }

    private static String condition(TargetCapabilities can, PutCondition.Kind kind) {
        return can.supports(kind) ? "yes" : "refused";
    }

    /** Formats a size in the largest unit that divides it. B2 uses decimal units, and other targets binary ones. */
    private static String size(long bytes) {
        String binary = size(bytes, 1024, BINARY);
        String decimal = size(bytes, 1000, DECIMAL);
        return decimal.length() < binary.length() ? decimal : binary;
    }

    private static String size(long bytes, int step, List<String> units) {
        long number = bytes;
        int unit = 0;
        while (number > 0 && number % step == 0 && unit < units.size() - 1) {
            number /= step;
            unit++;
        }
        return bytes == 1 ? "1 byte" : number + " " + units.get(unit);
    }
}
