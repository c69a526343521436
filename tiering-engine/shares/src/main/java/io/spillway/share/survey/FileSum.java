package io.spillway.share.survey;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * Adds up a group of files, and their bytes that are due in each scenario of a survey. The scenarios in which a file is
 * due are given as a bit set. It is not thread-safe.
 */
public final class FileSum {

    static final int MAX_SCENARIOS = 3;
    /** A report lists this many groups of each kind. */
    static final int LISTED = 10;
    private static final Comparator<FileSum> LARGEST_FIRST = Comparator.comparingLong(FileSum::bytes).reversed()
            .thenComparing(FileSum::name);

    private final String name;
    private final long[] dueBytes = new long[MAX_SCENARIOS];
    private long files;
    private long bytes;

    FileSum(String name) {
        this.name = name;
    }

    public String name() {
        return name;
    }

    public long files() {
        return files;
    }

    public long bytes() {
        return bytes;
    }

    public long dueBytes(int scenario) {
        return dueBytes[scenario];
    }

    void addFile(long size, int dueIn) {
        files++;
        bytes += size;
        for (int rest = dueIn; rest != 0; rest &= rest - 1) {
            dueBytes[Integer.numberOfTrailingZeros(rest)] += size;
        }
    }

    /** Adds another group if the sign is 1, and subtracts it if the sign is -1. */
    FileSum add(FileSum other, int sign) {
        files += sign * other.files;
        bytes += sign * other.bytes;
        Arrays.setAll(dueBytes, scenario -> dueBytes[scenario] + sign * other.dueBytes[scenario]);
        return this;
    }

    /** Enters this group into a list of the largest groups. */
    void rankIn(List<FileSum> largest) {
        if (files > 0) {
            largest.add(this);
            largest.sort(LARGEST_FIRST);
            if (largest.size() > LISTED) {
                largest.removeLast();
            }
        }
    }

    /** Returns the largest of these parts of this group, followed by the remainder. */
    List<FileSum> splitInto(Collection<FileSum> parts) {
        List<FileSum> listed = new ArrayList<>();
        parts.forEach(part -> part.rankIn(listed));
        FileSum rest = new FileSum("(all others)").add(this, 1);
        listed.forEach(part -> rest.add(part, -1));
        if (rest.files > 0) {
            listed.add(rest);
        }
        return listed;
    }
}
