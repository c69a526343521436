package io.spillway.cluster.api.verdict;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Determines how much data a verification reads. The names are part of the site protocol. */
public enum Depth {
    /** It compares listings and metadata, and reads no data. */
    LISTING,
    /** It also reads data within a budget. Repeated runs cover everything in turn. */
    SAMPLE,
    /** It reads all data that is not in an archive class. */
    FULL;

    /**
     * Parses the depth of a verification.
     *
     * @param least the default, and the least depth on which the verdict can hold
     * @throws IllegalArgumentException if the text names no such depth
     */
    public static Depth parse(Optional<String> text, Depth least) {
        List<Depth> allowed = List.copyOf(EnumSet.range(least, FULL));
        return text.map(name -> allowed.stream().filter(depth -> depth.name().equalsIgnoreCase(name)).findFirst()
                .orElseThrow(() -> new IllegalArgumentException((LISTING.name().equalsIgnoreCase(name)
                        ? "this verdict needs data to be read, which the depth listing does not do"
                        : "there is no depth \"" + name + "\"") + "; choose "
                        + allowed.stream().map(Depth::label).collect(Collectors.joining(" or ")))))
                .orElse(least);
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
