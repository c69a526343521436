package io.spillway.tier.targets;

import java.util.List;
import java.util.concurrent.atomic.LongAdder;

import io.spillway.tier.pack.PackLayout;

/** A target's compression setting, and the bytes that it has saved since the target was opened. */
public final class Compression {
    private final boolean enabled;
    private final LongAdder uncompressedBytes = new LongAdder();
    private final LongAdder compressedBytes = new LongAdder();
    private final List<Compression> members;

    private Compression(boolean enabled, List<Compression> members) {
        this.enabled = enabled;
        this.members = members;
    }

    public static Compression on() {
        return new Compression(true, List.of());
    }

    public static Compression off() {
        return new Compression(false, List.of());
    }

    /** Combines the settings of a pair, and reports savings to both members. */
    public static Compression forPair(Compression first, Compression second) {
        return new Compression(first.enabled || second.enabled, List.of(first, second));
    }

    public boolean isOn() {
        return enabled;
    }

    public void recordUpload(PackLayout pack) {
        members.forEach(one -> one.recordUpload(pack));
        for (PackLayout.Entry entry : pack.entries()) {
            uncompressedBytes.add(entry.identity().length());
            compressedBytes.add(entry.identity().stored());
        }
    }

    /** The total size of the uploaded objects before and after compression. */
    public record Sent(long before, long after) {}

    public Sent totals() {
        return new Sent(uncompressedBytes.sum(), compressedBytes.sum());
    }
}
