package io.spillway.system.thrasher;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The order of a bucket's writes. Time is cut into intervals at the start and end of each write that overlaps no other.
 * The changes within an interval, such as those of an import or a rollback, have no order.
 */
final class WriteOrder {
    private final List<Instant> cuts = new ArrayList<>(List.of(Instant.MIN));
    private int inFlight;

    interface Write {
        void run() throws Exception;
    }

    /** Runs a write, which must acknowledge its facts before it returns. */
    void record(Write write) throws Exception {
        count(1);
        try {
            write.run();
        } finally {
            count(-1);
        }
    }

    private synchronized void count(int change) {
        if (inFlight == 0 || inFlight + change == 0) {
            cuts.add(Instant.now());
        }
        inFlight += change;
    }

    /** Returns why the objects, as last read, are not a state that the bucket had before a loss. */
    synchronized Optional<String> judge(Collection<Fact> objects, Instant loss) {
        List<Instant> bounds = new ArrayList<>(cuts.stream().filter(loss::isAfter).toList());
        bounds.add(loss);
        return IntStream.range(1, bounds.size())
                .mapToObj(i -> objects.stream().filter(fact -> !fact.hadValueBetween(bounds.get(i - 1), bounds.get(i)))
                        .map(fact -> "%s is [%s]".formatted(fact.name, fact.value())).toList())
                .min(Comparator.comparingInt(List::size)).filter(differences -> !differences.isEmpty())
                .map(differences -> "a recovered bucket is in a state that never existed. Unlike in the nearest one, "
                        + String.join(", ", differences));
    }
}
