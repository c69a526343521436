package io.spillway.tier.protect;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.History.Action;
import io.spillway.cluster.api.history.History.Step;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.job.StoredJob;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.transition.Intent.Generation;

/**
 * A rollback, with its plan and its progress.
 *
 * @param position of the bucket when it was planned; later writes of clients stay
 * @param started just before its first change, so a rollback to that time undoes it
 * @param cursor the last key that this pass has dealt with
 * @param reasons why the earlier content of keys is gone, as far as this pass has found
 */
public record Rollback(String id, Selection selection, Instant begun, long position, JobState state,
        Optional<String> problem, Optional<Instant> started, Optional<ObjectKey> cursor, Tally planned, Tally done,
        List<String> reasons)
        implements
            StoredJob<Rollback> {
    static final RowCodec<Rollback> ROWS = RowLayout.ROLLBACK.of(Rollback::parse, Rollback::encode);
    /** A tally stores one unnamed count for each of these. The list is part of format 25, and must never change. */
    private static final List<Action> STORED_ACTIONS = List.of(Action.RESTORE, Action.REVERT, Action.REMOVE,
            Action.VERSIONS, Action.COPY, Action.GONE, Action.SKIPPED);
    /** Few reasons are stored, because the examples take most of the job's row. */
    private static final int MAX_REASONS = 3;

    /**
     * What is rolled back, and to when.
     *
     * @param exact whether the prefix is one whole key
     * @param deleted whether the bucket has to be listed again first
     */
    public record Selection(ContainerRef container, ContainerName bucket, Instant moment, String prefix, boolean exact,
            boolean deleted) {
        boolean includes(ObjectKey key) {
            return exact ? key.value().equals(prefix) : key.value().startsWith(prefix);
        }
    }

    /**
     * Counts of keys.
     *
     * @param bytes of the objects that come back without a copy
     * @param examples the first keys of each action
     */
    public record Tally(Map<Action, Long> keys, long bytes, long copiedBytes, List<Example> examples) {
        static final Tally NONE = new Tally(Map.of(), 0, 0, List.of());
        /** With the longest keys, the plan and the progress still fit one row. */
        private static final int MAX_EXAMPLES = 5;

        public long count(Action action) {
            return keys.getOrDefault(action, 0L);
        }

        /** Keys that stay as they are, although they differ. */
        public long failures() {
            return count(Action.GONE) + count(Action.SKIPPED);
        }

        public long changes() {
            return keys.values().stream().mapToLong(Long::longValue).sum() - failures();
        }

        /** Includes the changes that the bucket has committed after the job's last checkpoint. */
        Tally atLeast(History.Changed changed) {
            Map<Action, Long> counts = new HashMap<>(keys);
            Map.of(Action.RESTORE, changed.restored(), Action.REVERT, changed.reverted(), Action.REMOVE,
                    changed.removed(), Action.VERSIONS, changed.versionsOnly())
                    .forEach((action, count) -> counts.merge(action, count, Math::max));
            return new Tally(counts, Math.max(bytes, changed.bytes()), copiedBytes, examples);
        }

        Tally plus(List<Step> steps) {
            Map<Action, Long> counts = new EnumMap<>(Action.class);
            counts.putAll(keys);
            List<Example> more = new ArrayList<>(examples);
            long back = bytes;
            long copied = copiedBytes;
            for (Step step : steps) {
                long size = step.version().map(Generation::length).orElse(0L);
                back += step.action() == Action.RESTORE || step.action() == Action.REVERT ? size : 0;
                copied += step.action() == Action.COPY ? size : 0;
                if (counts.merge(step.action(), 1L, Long::sum) <= MAX_EXAMPLES) {
                    more.add(new Example(step.action(), step.key().value()));
                }
            }
            return new Tally(counts, back, copied, more);
        }
    }

    public record Example(Action action, String key) {}

    @Override
    public Rollback withState(JobState next, Optional<String> why) {
        return new Rollback(id, selection, begun, position, next, why, started, cursor, planned, done, reasons);
    }

    Rollback startedAt(Instant time) {
        return new Rollback(id, selection, begun, position, state, problem, Optional.of(time), cursor, planned, done,
                List.of());
    }

    Rollback withProgress(Optional<ObjectKey> next, List<Step> steps, Collection<String> found) {
        boolean plans = state == JobState.PLANNING;
        return new Rollback(id, selection, begun, position, state, problem, started, next,
                plans ? planned.plus(steps) : planned, plans ? done : done.plus(steps),
                Stream.concat(reasons.stream(), found.stream()).distinct().limit(MAX_REASONS).toList());
    }

    Rollback withCommittedChanges(History.Changed changed) {
        return new Rollback(id, selection, begun, position, state, problem, started, cursor, planned,
                done.atLeast(changed), reasons);
    }

    /** Encodes the job with one field per line. */
    String encode() {
        List<String> fields = new ArrayList<>(Stream.of(selection.container, selection.bucket.value(), selection.moment,
                selection.prefix, selection.exact, selection.deleted, begun, position, state, problem.orElse(""),
                started.map(Instant::toString).orElse(""), cursor.map(ObjectKey::value).orElse("")).map(String::valueOf)
                .toList());
        for (Tally tally : List.of(planned, done)) {
            STORED_ACTIONS.forEach(action -> fields.add(Long.toString(tally.count(action))));
            List<Example> examples = tally.examples.stream().filter(example -> STORED_ACTIONS.contains(example.action))
                    .toList();
            Stream.of(tally.bytes, tally.copiedBytes, examples.size())
                    .forEach(number -> fields.add(number.toString()));
            examples.forEach(example -> fields.addAll(List.of(example.action.name(), example.key)));
        }
        // The reasons come last, so a row without any has the layout of format 25.
        fields.addAll(reasons);
        return RowLayout.ROLLBACK.notation().join(fields);
    }

    static Rollback parse(String id, String text) {
        Iterator<String> fields = RowLayout.ROLLBACK.notation().split(text).iterator();
        var selection = new Selection(new ContainerRef(fields.next()), new ContainerName(fields.next()),
                Instant.parse(fields.next()), fields.next(), Boolean.parseBoolean(fields.next()),
                Boolean.parseBoolean(fields.next()));
        return new Rollback(id, selection, Instant.parse(fields.next()), Long.parseLong(fields.next()),
                JobState.valueOf(fields.next()), readOptionalField(fields),
                readOptionalField(fields).map(Instant::parse),
                readOptionalField(fields).map(ObjectKey::new), parseTally(fields), parseTally(fields),
                readRemainingFields(fields));
    }

    private static List<String> readRemainingFields(Iterator<String> fields) {
        List<String> rest = new ArrayList<>();
        fields.forEachRemaining(rest::add);
        return List.copyOf(rest);
    }

    private static Optional<String> readOptionalField(Iterator<String> fields) {
        return Optional.of(fields.next()).filter(field -> !field.isEmpty());
    }

    private static Tally parseTally(Iterator<String> fields) {
        Map<Action, Long> keys = new EnumMap<>(Action.class);
        STORED_ACTIONS.forEach(action -> keys.put(action, Long.parseLong(fields.next())));
        return new Tally(keys, Long.parseLong(fields.next()), Long.parseLong(fields.next()),
                IntStream.range(0, Integer.parseInt(fields.next()))
                        .mapToObj(_ -> new Example(Action.valueOf(fields.next()), fields.next())).toList());
    }
}
