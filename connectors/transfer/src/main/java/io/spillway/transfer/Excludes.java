package io.spillway.transfer;

import java.text.Normalizer;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Patterns of names that a transfer leaves out. {@code *} matches any characters but a slash, and {@code ?} matches
 * one. A segment {@code **} stands for any number of folders.
 * A pattern without a slash matches a file or folder at any depth; one with a slash matches from the root. An
 * excluded folder excludes its contents. For one thread.
 */
public final class Excludes {
    private final List<Pattern> patterns;

    private final Set<Pattern> matched = new HashSet<>();
    private boolean excludingSnapshotFolders;
    private boolean ignoringCase;

    private record Pattern(String given, List<String> segments, boolean anchored) {
        static Pattern of(String given) {
            String text = Normalizer.normalize(given, Normalizer.Form.NFC).replaceFirst("/+(\\*\\*)?$", "")
                    .replaceFirst("^\\*\\*/(?=[^/]+$)", "");
            return new Pattern(given, List.of(text.replaceFirst("^\\.?/", "").split("/", -1)), text.contains("/"));
        }
    }

    public Excludes(List<String> patterns) {
        this.patterns = patterns.stream().map(Pattern::of).toList();
    }

    /** Makes a walk leave out and report the snapshot folders and recycle bins of a NAS, and returns this object. */
    public Excludes excludingSnapshotFolders() {
        excludingSnapshotFolders = true;
        return this;
    }

    /** Makes the patterns match names in any case, as Windows users expect, and returns this object. */
    public Excludes ignoringCase() {
        ignoringCase = true;
        return this;
    }

    /** Returns whether a folder of this name is left out as a snapshot or a recycle bin. Any thread may ask. */
    public boolean isSnapshot(String segment) {
        return excludingSnapshotFolders && ShareNames.isSnapshotOrRecycleBin(segment);
    }

    /** A notice for each pattern that has matched no name so far. */
    public List<Transfer.Notice> unmatched() {
        return unmatchedPatterns().stream().map(pattern -> new Transfer.Notice("The exclude pattern \"" + pattern
                + "\" matches nothing. Paths are relative to the source, and the wildcards are * and ?.",
                false))
                .toList();
    }

    public List<String> unmatchedPatterns() {
        return patterns.stream().filter(pattern -> !matched.contains(pattern)).map(Pattern::given).toList();
    }

    /** Whether this name, relative to the root of the transfer, is left out. */
    public boolean matches(String name) {
        if (patterns.isEmpty()) {
            return false;
        }
        List<String> segments = List.of(Normalizer.normalize(name, Normalizer.Form.NFC).split("/", -1));
        List<Pattern> matching = patterns.stream().filter(pattern -> pattern.anchored()
                ? startsWith(segments, pattern.segments())
                : segments.stream().anyMatch(segment -> matches(pattern.segments().getFirst(), segment))).toList();
        matched.addAll(matching);
        return !matching.isEmpty();
    }

    private boolean startsWith(List<String> segments, List<String> patterns) {
        BitSet reached = new BitSet();
        reached.set(0);
        for (String pattern : patterns) {
            BitSet next = new BitSet();
            if (pattern.equals("**")) {
                next.set(reached.nextSetBit(0), segments.size() + 1);
            } else {
                reached.stream().filter(i -> i < segments.size() && matches(pattern, segments.get(i)))
                        .forEach(i -> next.set(i + 1));
            }
            if (next.isEmpty()) {
                return false;
            }
            reached = next;
        }
        return true;
    }

    /** Backtracks to the last star only, so no pattern takes exponential time. */
    private boolean matches(String pattern, String text) {
        int p = 0;
        int t = 0;
        int star = -1;
        int resume = 0;
        while (t < text.length()) {
            if (p < pattern.length() && pattern.charAt(p) == '*') {
                star = p++;
                resume = t;
            } else if (p < pattern.length()
                    && (pattern.charAt(p) == '?' || pattern.regionMatches(ignoringCase, p, text, t, 1))) {
                p++;
                t++;
            } else if (star >= 0) {
                p = star + 1;
                t = ++resume;
            } else {
                return false;
            }
        }
        return pattern.substring(p).chars().allMatch(c -> c == '*');
    }
}
