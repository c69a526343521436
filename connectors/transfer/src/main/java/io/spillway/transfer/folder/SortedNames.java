package io.spillway.transfer.folder;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Sorts the names of one folder in bounded memory, by merging sorted runs. A run stores only the part of each name that
 * differs from the one before, so a numbered name takes about ten bytes. If the runs still exceed the bound, the
 * largest names are dropped. For one thread.
 */
final class SortedNames {
    /** A string in a list takes about this much besides its characters. */
    private static final int STRING_OVERHEAD_BYTES = 48;
    /** The names that are in no run yet take up to this fraction of the bound. */
    private static final int UNPACKED_DIVISOR = 8;

    private final int maxBytes;
    private final List<String> unpacked = new ArrayList<>();
    private final List<byte[]> runs = new ArrayList<>();
    private long unpackedBytes;
    /** The largest name that is kept, once any was dropped. */
    private String ceiling = "";

    SortedNames(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    void add(String name) throws IOException {
        if (hasDroppedNames() && name.compareTo(ceiling) >= 0) {
            return;
        }
        unpacked.add(name);
        unpackedBytes += STRING_OVERHEAD_BYTES + name.length();
        if (unpackedBytes > maxBytes / UNPACKED_DIVISOR) {
            packRun();
            if (runs.stream().mapToLong(run -> run.length).sum() > maxBytes) {
                Iterator<String> all = merge();
                String last = pack(all, maxBytes / 2);
                ceiling = all.hasNext() ? last : ceiling;
            }
        }
    }

    boolean hasDroppedNames() {
        return !ceiling.isEmpty();
    }

    /** Returns the smallest of the added names in order, without gaps. It may be called once. */
    Iterator<String> finish() throws IOException {
        if (runs.isEmpty()) {
            unpacked.sort(null);
            return unpacked.iterator();
        }
        if (!unpacked.isEmpty()) {
            packRun();
        }
        return merge();
    }

    private void packRun() throws IOException {
        unpacked.sort(null);
        var _ = pack(unpacked.iterator(), Integer.MAX_VALUE);
        unpacked.clear();
        unpackedBytes = 0;
    }

    /** Adds a run of at least one name, which ends when it has this size, and returns its last name. */
    private String pack(Iterator<String> sorted, int limit) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var run = new DataOutputStream(bytes);
        String previous = "";
        do {
            String name = sorted.next();
            int common = 0;
            int most = Math.min(0xFF, Math.min(name.length(), previous.length()));
            while (common < most && name.charAt(common) == previous.charAt(common)) {
                common++;
            }
            run.writeByte(common);
            // Unlike UTF-8, this encoding keeps half of a surrogate pair.
            run.writeUTF(name.substring(common));
            previous = name;
        } while (sorted.hasNext() && bytes.size() < limit);
        runs.add(bytes.toByteArray());
        return previous;
    }

    /** Removes all runs, and returns their names in order. */
    private Iterator<String> merge() {
        Queue<RunReader> readers = new PriorityQueue<>(Comparator.comparing(reader -> reader.name));
        runs.stream().map(RunReader::new).filter(RunReader::advance).forEach(readers::add);
        runs.clear();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return !readers.isEmpty();
            }

            @Override
            public String next() {
                RunReader smallest = readers.remove();
                String name = smallest.name;
                if (smallest.advance()) {
                    readers.add(smallest);
                }
                return name;
            }
        };
    }

    private static final class RunReader {
        private final DataInputStream run;
        private String name = "";

        RunReader(byte[] run) {
            this.run = new DataInputStream(new ByteArrayInputStream(run));
        }

        /** Reads the next name, and returns false at the end of the run. */
        boolean advance() {
            try {
                int common = run.read();
                if (common >= 0) {
                    name = name.substring(0, common) + run.readUTF();
                }
                return common >= 0;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
