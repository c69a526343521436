package io.spillway.transfer;

import java.util.List;

/**
 * Patterns of names that a transfer leaves out. {@code *} matches any characters but a slash, and {@code ?} matches one. A pattern
 * without a slash matches a file or folder at any depth; one with a slash matches from the root. An excluded folder excludes its
 * contents.
 */
public final class Excludes {
    private final List<Pattern> patterns;

    private record Pattern(List<String> segments, boolean anchored) {}

    public Excludes(List<String> patterns) {
        this.patterns = patterns.stream().map(text -> text.replaceAll("/+$", ""))
                .map(text -> new Pattern(List.of(text.replaceFirst("^\\.?/", "").split("/", -1)), text.contains("/")))
                .toList();
    }

    /** Whether this name, relative to the root of the transfer, is left out. */
    public boolean matches(String name) {
        if (patterns.isEmpty()) {
            return false;
        }
        List<String> segments = List.of(name.split("/", -1));
        return patterns.stream().anyMatch(pattern -> pattern.anchored()
                ? startsWith(segments, pattern.segments())
                : segments.stream().anyMatch(segment -> matches(pattern.segments().getFirst(), segment)));
    }

    private static boolean startsWith(List<String> segments, List<String> patterns) {
        for (int i = 0; i < patterns.size(); i++) {
            if (i == segments.size() || !matches(patterns.get(i), segments.get(i))) {
                return false;
            }
        }
        return true;
    }

    /** Backtracks to the last star only, so no pattern takes exponential time. */
    private static boolean matches(String pattern, String text) {
        int p = 0;
        int t = 0;
        int star = -1;
        int resume = 0;
        while (t < text.length()) {
            if (p < pattern.length() && pattern.charAt(p) == '*') {
                star = p++;
                resume = t;
            } else if (p < pattern.length() && (pattern.charAt(p) == '?' || pattern.charAt(p) == text.charAt(t))) {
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
