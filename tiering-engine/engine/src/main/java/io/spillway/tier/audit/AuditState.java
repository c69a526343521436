package io.spillway.tier.audit;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.transition.RemoteObjects.Cause;
import io.spillway.tier.audit.AuditReport.FaultSummary;
import io.spillway.tier.audit.AuditReport.Figure;
import io.spillway.tier.targets.Target;

/** The persistent progress of one target's audit. It is thread-safe. */
final class AuditState {
    private static final RowCodec<List<Line>> LINES = RowLayout.AUDIT.ofLines(
            row -> new Line(row.text("fingerprint"), row.text("name"), row.text("value")),
            line -> List.of(line.fingerprint, line.name, line.value));
    /** Format 25 stored the line breaks of a value, so a line without all fields is the rest of an example. */
    static final RowCodec<List<Line>> ROWS = RowLayout.AUDIT.of(
            (id, text) -> LINES.decode(id, text.replaceAll("[\\r\\n](?![^\\t\\r\\n]*\\t[^\\t\\r\\n]*\\t)", " ")),
            LINES::encode);
    private static final String BEGAN_KEY = "began";
    private static final String ENDED_KEY = "ended";
    private static final String CURSOR_KEY = "reached";
    private static final String LISTING_ONLY_KEY = "look";
    private static final String LISTING_ENDED_KEY = "looked";
    /** When the current listing began; absent if it skipped a bucket. */
    private static final String LISTING_BEGAN_KEY = "listing";
    /** When the last complete listing began. */
    private static final String LAST_COMPLETE_LISTING_KEY = "compared";
    /** Prefixes a figure's value at the start of the last listing-only pass. */
    private static final String BASELINE_PREFIX = "before ";
    private static final String SUSPECT_PREFIX = "doubtful ";
    private static final String EXAMPLE_PREFIX = "example ";
    private static final String UNDELETE_KEY = "undelete";
    /** The key after which the next audit continues to read. */
    private static final String TURN_KEY = "turn";
    /** What started the audit; absent if a release began it that did not count its coverage. */
    private static final String ORIGIN_KEY = "origin";
    private static final String ON_REQUEST = "request";

    /** The figures that each listing counts from zero. */
    private static final Set<Figure> LISTING_FIGURES = EnumSet.of(Figure.OBJECTS, Figure.BYTES, Figure.UNOWNED,
            Figure.UNOWNED_BYTES, Figure.FOREIGN, Figure.FOREIGN_BYTES);

    private final String target;
    private final String fingerprint;
    private final Map<String, String> values = new TreeMap<>();
    private Optional<String> waitReason = Optional.empty();
    private List<FaultSummary> faults = List.of();
    private boolean requested;

    /** One stored value. Examples quote keys of the target, whose line breaks would end the line. */
    record Line(String fingerprint, String name, String value) {
        Line {
            value = value.replace('\n', ' ').replace('\r', ' ');
        }
    }

    /**
     * Loads the saved state.
     *
     * @param fingerprint the target's fingerprint; state of another target with the same name is ignored
     * @param rows the rows that {@link #toRows} returned
     */
    AuditState(String target, String fingerprint, Collection<List<Line>> rows) {
        this.target = target;
        this.fingerprint = fingerprint;
        rows.stream().flatMap(List::stream).filter(line -> line.fingerprint.equals(fingerprint))
                .forEach(line -> values.put(line.name, line.value));
    }

    boolean belongsTo(Target now) {
        return now.name().equals(target) && now.fingerprint().equals(fingerprint);
    }

    /**
     * Encodes the state as one row of figures and one row per suspect container, since a lost target may have very
     * many.
     */
    synchronized Map<String, List<Line>> toRows() {
        return values.entrySet().stream().map(value -> new Line(fingerprint, value.getKey(), value.getValue()))
                .collect(Collectors.groupingBy(line -> line.name.startsWith(SUSPECT_PREFIX)
                        ? line.name.substring(SUSPECT_PREFIX.length())
                        : "figures", TreeMap::new, Collectors.toList()));
    }

    /** Begins a new audit. Suspect containers stay suspect until they are verified. */
    synchronized void begin(Instant now) {
        values.keySet().removeIf(name -> !name.startsWith(SUSPECT_PREFIX) && !name.equals(ENDED_KEY)
                && !name.equals(LAST_COMPLETE_LISTING_KEY) && !name.equals(TURN_KEY));
        values.put(ORIGIN_KEY, "schedule");
        values.put(CURSOR_KEY, "");
        values.put(LISTING_BEGAN_KEY, now.toString());
        renewBudget(now);
    }

    /** Begins a listing-only pass, which uses the last audit's budget and makes no routine verifications. */
    synchronized void beginListingOnly(Instant now) {
        LISTING_FIGURES.forEach(this::resetFigure);
        values.put(CURSOR_KEY, "");
        values.put(LISTING_BEGAN_KEY, now.toString());
        values.put(LISTING_ONLY_KEY, "");
        Stream.of(Figure.REQUESTS, Figure.BYTES_READ)
                .forEach(figure -> values.put(BASELINE_PREFIX + name(figure), Long.toString(count(figure))));
    }

    /** Returns when the listing under way began; empty if it has had to leave out a bucket. */
    synchronized Optional<Instant> listingBegan() {
        return Optional.ofNullable(values.get(LISTING_BEGAN_KEY)).map(Instant::parse);
    }

    /** Returns the requests or bytes that the last listing-only pass used; 0 if an audit followed it. */
    synchronized long spentByLastListing(Figure figure) {
        String before = values.get(BASELINE_PREFIX + name(figure));
        return before == null ? 0 : count(figure) - Long.parseLong(before);
    }

    synchronized boolean isListingOnly() {
        return values.containsKey(LISTING_ONLY_KEY);
    }

    /** Gives an audit that is not over a new budget. */
    synchronized void renewBudget(Instant now) {
        values.put(BEGAN_KEY, now.toString());
        values.remove(name(Figure.REQUESTS));
        values.remove(name(Figure.BYTES_READ));
        waitReason = Optional.empty();
    }

    /** An operator has asked for the audit that is under way. After a restart it continues as a scheduled one. */
    synchronized void request() {
        requested = true;
        if (!isListingOnly()) {
            values.replace(ORIGIN_KEY, ON_REQUEST);
        }
    }

    /** Whether an operator asked for the current or last audit, also before a restart. */
    synchronized boolean wasRequested() {
        return ON_REQUEST.equals(values.get(ORIGIN_KEY));
    }

    synchronized boolean countsCoverage() {
        return values.containsKey(ORIGIN_KEY);
    }

    /** Records a bucket or object that the audit could not examine. */
    synchronized void noteUnaudited(String what) {
        if (!isListingOnly()) {
            add(Figure.UNAUDITED, what);
        }
    }

    synchronized String turn() {
        return values.getOrDefault(TURN_KEY, "");
    }

    synchronized void setTurn(String key) {
        values.put(TURN_KEY, key);
    }

    synchronized boolean isRequested() {
        return requested;
    }

    synchronized void end(Instant now) {
        requested = false;
        values.remove(CURSOR_KEY);
        Optional.ofNullable(values.remove(LISTING_BEGAN_KEY))
                .ifPresent(began -> values.put(LAST_COMPLETE_LISTING_KEY, began));
        values.put(isListingOnly() ? LISTING_ENDED_KEY : ENDED_KEY, now.toString());
        waitReason = Optional.empty();
    }

    synchronized void setWaitReason(String why) {
        waitReason = Optional.of(why);
    }

    synchronized void clearWaitReason() {
        waitReason = Optional.empty();
    }

    synchronized boolean isFinished() {
        return !values.containsKey(CURSOR_KEY);
    }

    /** Returns when the last full listing of the target ended. */
    synchronized Optional<Instant> lastListedAt() {
        return Stream.of(ENDED_KEY, LISTING_ENDED_KEY).flatMap(name -> Stream.ofNullable(values.get(name)))
                .map(Instant::parse)
                .max(Comparator.naturalOrder());
    }

    /** A bucket cannot be read, so this listing says nothing of its objects. */
    synchronized void markListingIncomplete() {
        values.remove(LISTING_BEGAN_KEY);
    }

    /** Returns when the last complete comparison of the metadata with a listing began. */
    synchronized Optional<Instant> lastComparedAt() {
        return Optional.ofNullable(values.get(LAST_COMPLETE_LISTING_KEY)).map(Instant::parse);
    }

    synchronized Optional<Instant> began() {
        return Optional.ofNullable(values.get(BEGAN_KEY)).map(Instant::parse);
    }

    /** Returns the key after which the audit resumes; empty at the start. */
    synchronized String cursor() {
        return values.getOrDefault(CURSOR_KEY, "");
    }

    synchronized void setCursor(String key) {
        values.put(CURSOR_KEY, key);
    }

    synchronized long count(Figure figure) {
        return Long.parseLong(values.getOrDefault(name(figure), "0"));
    }

    synchronized void add(Figure figure, long more) {
        values.put(name(figure), Long.toString(count(figure) + more));
    }

    synchronized void resetFigure(Figure figure) {
        values.remove(name(figure));
        values.remove(EXAMPLE_PREFIX + name(figure));
    }

    /** Increments a figure, and keeps the first key as its example. */
    synchronized void add(Figure figure, String key) {
        add(figure, 1);
        values.putIfAbsent(EXAMPLE_PREFIX + name(figure), key);
    }

    private static String name(Figure figure) {
        return figure.name().toLowerCase(Locale.ROOT);
    }

    /** Records that a container refers to a remote object that failed verification. */
    synchronized void markSuspect(ContainerRef container) {
        values.put(SUSPECT_PREFIX + container, "");
    }

    synchronized void clearSuspect(ContainerRef container) {
        values.remove(SUSPECT_PREFIX + container);
    }

    synchronized Set<ContainerRef> suspectContainers() {
        Set<ContainerRef> containers = new HashSet<>();
        values.keySet().stream().filter(name -> name.startsWith(SUSPECT_PREFIX))
                .forEach(name -> containers.add(new ContainerRef(name.substring(SUSPECT_PREFIX.length()))));
        return containers;
    }

    /** Keeps the advice for missing packs, so that their alarm has it between audits and after a restart. */
    synchronized void noteRemedy(List<FaultSummary> found) {
        values.remove(UNDELETE_KEY);
        found.forEach(trouble -> trouble.remedy().ifPresent(remedy -> values.put(UNDELETE_KEY, remedy)));
    }

    synchronized void setFaults(List<FaultSummary> now) {
        faults = now.stream()
                .map(trouble -> trouble.cause() == Cause.MISSING
                        ? trouble.withRemedy(Optional.ofNullable(values.get(UNDELETE_KEY)))
                        : trouble)
                .toList();
    }

    /** @param asked whether another audit follows at once */
    synchronized AuditReport report(boolean asked) {
        Map<Figure, Long> figures = new EnumMap<>(Figure.class);
        Map<Figure, String> examples = new EnumMap<>(Figure.class);
        Stream.of(Figure.values()).forEach(figure -> {
            figures.put(figure, count(figure));
            Optional.ofNullable(values.get(EXAMPLE_PREFIX + name(figure))).ifPresent(key -> examples.put(figure, key));
        });
        return new AuditReport(target, isFinished() && !asked, began(),
                Optional.ofNullable(values.get(ENDED_KEY)).map(Instant::parse),
                waitReason, figures, examples, faults);
    }
}
