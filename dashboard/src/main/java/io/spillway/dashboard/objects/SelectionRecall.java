package io.spillway.dashboard.objects;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.HistoryAnswer;
import io.spillway.admin.ListingAnswer;
import io.spillway.admin.RecallJobAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.ObjectCalls;
import io.spillway.admin.call.RecallCalls;
import io.spillway.dashboard.Visit;
import io.spillway.dashboard.Words;
import org.jspecify.annotations.Nullable;
/** Prices and starts the recall of selected objects and folders. Each folder becomes a recall job. */
public record SelectionRecall(Visit visit, List<ObjectLink> objects, List<ObjectLink> folders) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    /** Two minutes; a longer count belongs on the command line. */
    private static final int MAX_POLLS = 600;

    /** What a recall reads from targets, and what that costs. */
    public static final class Quote {
        private final Map<String, Double> byCurrency = new TreeMap<>();
        private long objects;
        private long bytes;
        private boolean complete = true;

        private void add(long count, long size, HistoryAnswer.@Nullable Cost cost) {
            objects += count;
            bytes += size;
            complete &= cost != null && cost.complete();
            if (cost != null) {
                byCurrency.merge(cost.currency(), cost.amount(), Double::sum);
            }
        }

        public long objects() {
            return objects;
        }

        public long bytes() {
            return bytes;
        }

        /** Returns the formatted cost, or an empty string if no price is known. */
        public String price() {
            return byCurrency.entrySet().stream().map(sum -> Words.money(sum.getValue(), sum.getKey(), complete))
                    .collect(Collectors.joining(" and "));
        }
    }

    Quote quote() throws UnreachableException, RefusedException {
        Quote quote = new Quote();
        for (ObjectLink object : objects) {
            Optional<ListingAnswer.Entry> tiered = findTieredEntry(object);
            if (tiered.isPresent() && tiered.get().here()) {
                quote.objects++;
            } else if (tiered.isPresent()) {
                quote.add(1, tiered.get().size(), visit
                        .call(ObjectCalls.history(Map.of("bucket", object.bucket(), "key", object.key()))).reading());
            }
        }
        for (ObjectLink folder : folders) {
            addTo(quote, visit, toSelectionFields(folder));
        }
        return quote;
    }

    /** Prices a recall job with these fields. */
    public static Quote quote(Visit visit, Map<String, ?> selection) throws UnreachableException, RefusedException {
        Quote quote = new Quote();
        addTo(quote, visit, selection);
        return quote;
    }

    private static void addTo(Quote quote, Visit visit, Map<String, ?> selection)
            throws UnreachableException, RefusedException {
        RecallJobAnswer job = planAndAwaitCount(visit, selection);
        // The number of open plans is limited, and this one may never be confirmed.
        visit.execute(RecallCalls.cancel(job.recall()));
        for (RecallJobAnswer.Part part : job.targets()) {
            quote.add(part.objects(), part.bytes(),
                    part.cost() == null || part.currency() == null
                            ? null
                            : new HistoryAnswer.Cost(part.cost(), part.currency(), part.complete()));
        }
    }

    public static void start(Visit visit, Map<String, ?> selection) throws UnreachableException, RefusedException {
        RecallJobAnswer job = planAndAwaitCount(visit, selection);
        visit.execute(job.isOver() ? RecallCalls.cancel(job.recall()) : RecallCalls.resume(job.recall()));
    }

    void start() throws UnreachableException, RefusedException {
        long busy = 0;
        for (ObjectLink object : objects) {
            if (findTieredEntry(object).isPresent()) {
                busy += visit.call(RecallCalls.recallObject(object.bucket(), object.key())).busy();
            }
        }
        for (ObjectLink folder : folders) {
            start(visit, toSelectionFields(folder));
        }
        if (busy > 0) {
            throw new RefusedException("Another move is under way for " + Words.count(busy, "object")
                    + "; try again when it is over. The rest is being recalled.", 409);
        }
    }

    private Optional<ListingAnswer.Entry> findTieredEntry(ObjectLink object)
            throws UnreachableException, RefusedException {
        return visit.call(Folder.at(object.bucket(), object.key()).listingCall(1)).objects().stream()
                .flatMap(entry -> Stream.ofNullable(entry.tiering()))
                .filter(entry -> entry.key().equals(object.key()) && entry.target() != null).findFirst();
    }

    private static Map<String, String> toSelectionFields(ObjectLink folder) {
        return Map.of("bucket", folder.bucket(), "prefix", folder.key());
    }

    private static RecallJobAnswer planAndAwaitCount(Visit visit, Map<String, ?> selection)
            throws UnreachableException, RefusedException {
        RecallJobAnswer job = visit.call(RecallCalls.plan(selection));
        for (int polls = 0; job.state() == WorkState.COUNTING; polls++) {
            if (polls == MAX_POLLS) {
                visit.execute(RecallCalls.cancel(job.recall()));
                throw new RefusedException(
                        "Counting the objects takes too long; use the command spillway object recall.", 503);
            }
            try {
                Thread.sleep(POLL_INTERVAL);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new UnreachableException("this node is stopping; try again later", e);
            }
            job = visit.call(RecallCalls.show(job.recall()));
        }
        return job;
    }
}
