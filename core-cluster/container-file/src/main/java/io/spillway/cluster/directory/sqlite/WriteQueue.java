package io.spillway.cluster.directory.sqlite;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.BiConsumer;

import org.jspecify.annotations.Nullable;

/** Collects row writes into multi-row statements. The writes to one table keep their order. */
final class WriteQueue {
    /** Larger statements save no more time, and each takes about a KiB for a row while it is prepared. */
    static final int MAX_ROWS = 64;
    /** Row counts are powers of this, so that few statements are prepared. */
    private static final int SIZE_FACTOR = 4;

    private final BiConsumer<String, @Nullable Object[]> executor;
    /** The order is the same on every member, because it decides that of the backup journal. */
    private final SequencedMap<String, Run> byTable = new LinkedHashMap<>();

    private record Run(RowWrite write, List<@Nullable Object[]> rows) {}

    WriteQueue(BiConsumer<String, @Nullable Object[]> executor) {
        this.executor = executor;
    }

    void add(RowWrite write, @Nullable Object[] row) {
        Run run = byTable.get(write.table());
        if (run == null || !run.write.equals(write) || run.rows.size() == MAX_ROWS) {
            if (run != null) {
                execute(run);
            }
            run = new Run(write, new ArrayList<>());
            byTable.put(write.table(), run);
        }
        run.rows.add(row);
    }

    void flush() {
        while (!byTable.isEmpty()) {
            execute(byTable.pollFirstEntry().getValue());
        }
    }

    private void execute(Run run) {
        int width = run.rows.getFirst().length;
        int done = 0;
        for (int size = MAX_ROWS; size > 0; size /= SIZE_FACTOR) {
            for (; run.rows.size() - done >= size; done += size) {
                @Nullable
                Object[] values = new Object[size * width];
                for (int i = 0; i < size; i++) {
                    System.arraycopy(run.rows.get(done + i), 0, values, i * width, width);
                }
                executor.accept(run.write.sql(size), values);
            }
        }
    }
}
