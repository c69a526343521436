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
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.transition.RemoteObjects.Cause;
import io.spillway.tier.audit.AuditReport.Figure;
import io.spillway.tier.audit.AuditReport.Trouble;
import io.spillway.tier.target.Target;

/** The persistent progress of one target's audit. It is thread-safe. */
final class AuditState {
    private static final String BEGAN = "began";
    private static final String ENDED = "ended";
    private static final String REACHED = "reached";
    private static final String LOOK = "look";
    private static final String LOOKED = "looked";
    /** When the current listing began; absent if it skipped a bucket. */
    private static final String LISTING = "listing";
    /** When the last complete listing began. */
    private static final String COMPARED = "compared";
    /** Prefixes a figure's value at the start of the last listing-only pass. */
    private static final String BEFORE = "before ";
    private static final String DOUBTFUL = "doubtful ";
    private static final String EXAMPLE = "example ";
    private static final String UNDELETE = "undelete";

    /** The figures that each listing counts from zero. */
    private static final Set<Figure> LISTED = EnumSet.of(Figure.OBJECTS, Figure.BYTES, Figure.UNOWNED,
            Figure.UNOWNED_BYTES, Figure.FOREIGN, Figure.FOREIGN_BYTES);

    private final String target;
    private final String fingerprint;
    private final Map<String, String> values = new TreeMap<>();
    private Optional<String> waits = Optional.empty();
    private List<Trouble> troubles = List.of();
    private boolean requested;

    /**
     * Loads the saved state.
     *
     * @param fingerprint the target's fingerprint; state of another target with the same name is ignored
     * @param texts the rows that {@link #texts} returned
     */
    AuditState(String target, String fingerprint, Collection<String> texts) {
        this.target = target;
        this.fingerprint = fingerprint;
        String begin = fingerprint + "\t";
        texts.stream().flatMap(String::lines).filter(line -> line.startsWith(begin))
                .map(line -> line.substring(begin.length()).split("\t", 2))
                .forEach(line -> values.put(line[0], line[1]));
    }

    boolean isOf(Target now) {
        return now.name().equals(target) && now.fingerprint().equals(fingerprint);
    }

    /**
     * Encodes the state as one row of figures and one row per suspect container, since a lost target may have very
     * many.
     */
    synchronized Map<String, String> texts() {
        Map<String, String> texts = new TreeMap<>();
        values.forEach((name, value) -> texts.merge(
                name.startsWith(DOUBTFUL) ? name.substring(DOUBTFUL.length()) : "figures",
                fingerprint + "\t" + name + "\t" + value, (lines, line) -> lines + "\n" + line));
        return texts;
    }

    /** Begins a new audit. Suspect containers stay suspect until they are verified. */
    synchronized void begin(Instant now) {
        values.keySet().removeIf(name -> !name.startsWith(DOUBTFUL) && !name.equals(ENDED) && !name.equals(COMPARED));
        values.put(REACHED, "");
        values.put(LISTING, now.toString());
        renew(now);
    }

    /** Begins a listing-only pass, which uses the last audit's budget and makes no routine verifications. */
    synchronized void look(Instant now) {
        LISTED.forEach(this::forget);
        values.put(REACHED, "");
        values.put(LISTING, now.toString());
        values.put(LOOK, "");
        Stream.of(Figure.REQUESTS, Figure.BYTES_READ)
                .forEach(figure -> values.put(BEFORE + name(figure), Long.toString(count(figure))));
    }

    /** Returns when the listing under way began; empty if it has had to leave out a bucket. */
    synchronized Optional<Instant> listingBegan() {
        return Optional.ofNullable(values.get(LISTING)).map(Instant::parse);
    }

    /** Returns the requests or bytes that the last listing-only pass used; 0 if an audit followed it. */
    synchronized long ofLook(Figure figure) {
        String before = values.get(BEFORE + name(figure));
        return before == null ? 0 : count(figure) - Long.parseLong(before);
    }

    synchronized boolean isLook() {
        return values.containsKey(LOOK);
    }

    /** Gives an audit that is not over a new budget. */
    synchronized void renew(Instant now) {
        values.put(BEGAN, now.toString());
        values.remove(name(Figure.REQUESTS));
        values.remove(name(Figure.BYTES_READ));
        waits = Optional.empty();
    }

    /** An operator has asked for the audit that is under way. After a restart it continues as a scheduled one. */
    synchronized void request() {
        requested = true;
    }

    synchronized boolean isRequested() {
        return requested;
    }

    synchronized void end(Instant now) {
        requested = false;
        values.remove(REACHED);
        Optional.ofNullable(values.remove(LISTING)).ifPresent(began -> values.put(COMPARED, began));
        values.put(isLook() ? LOOKED : ENDED, now.toString());
        waits = Optional.empty();
    }

    synchronized void waits(String why) {
        waits = Optional.of(why);
    }

    synchronized void continues() {
        waits = Optional.empty();
    }

    synchronized boolean isOver() {
        return !values.containsKey(REACHED);
    }

    /** Returns when the last full listing of the target ended. */
    synchronized Optional<Instant> listed() {
        return Stream.of(ENDED, LOOKED).flatMap(name -> Stream.ofNullable(values.get(name))).map(Instant::parse)
                .max(Comparator.naturalOrder());
    }

    /** A bucket cannot be read, so this listing says nothing of its objects. */
    synchronized void leavesOut() {
        values.remove(LISTING);
    }

    /** Returns when the last complete comparison of the metadata with a listing began. */
    synchronized Optional<Instant> compared() {
        return Optional.ofNullable(values.get(COMPARED)).map(Instant::parse);
    }

    synchronized Optional<Instant> began() {
        return Optional.ofNullable(values.get(BEGAN)).map(Instant::parse);
    }

    /** Returns the key after which the audit resumes; empty at the start. */
    synchronized String reached() {
        return values.getOrDefault(REACHED, "");
    }

    synchronized void reached(String key) {
        values.put(REACHED, key);
    }

    synchronized long count(Figure figure) {
        return Long.parseLong(values.getOrDefault(name(figure), "0"));
    }

    synchronized void add(Figure figure, long more) {
        values.put(name(figure), Long.toString(count(figure) + more));
    }

    synchronized void forget(Figure figure) {
        values.remove(name(figure));
        values.remove(EXAMPLE + name(figure));
    }

    /** Increments a figure, and keeps the first key as its example. */
    synchronized void add(Figure figure, String key) {
        add(figure, 1);
        values.putIfAbsent(EXAMPLE + name(figure), key);
    }

    private static String name(Figure figure) {
        return figure.name().toLowerCase(Locale.ROOT);
    }

    /** Records that a container refers to a remote object that failed verification. */
    synchronized void doubt(ContainerRef container) {
        values.put(DOUBTFUL + container, "");
    }

    synchronized void trust(ContainerRef container) {
        values.remove(DOUBTFUL + container);
    }

    synchronized Set<ContainerRef> doubtful() {
        Set<ContainerRef> containers = new HashSet<>();
        values.keySet().stream().filter(name -> name.startsWith(DOUBTFUL))
                .forEach(name -> containers.add(new ContainerRef(name.substring(DOUBTFUL.length()))));
        return containers;
    }

    /** Keeps the advice for missing packs, so that their alarm has it between audits and after a restart. */
    synchronized void noteRemedy(List<Trouble> found) {
        values.remove(UNDELETE);
        found.forEach(trouble -> trouble.remedy().ifPresent(remedy -> values.put(UNDELETE, remedy)));
    }

    synchronized void troubles(List<Trouble> now) {
        troubles = now.stream()
                .map(trouble -> trouble.cause() == Cause.MISSING
                        ? trouble.withRemedy(Optional.ofNullable(values.get(UNDELETE)))
                        : trouble)
                .toList();
    }

    /** @param asked whether another audit follows at once */
    synchronized AuditReport report(boolean asked) {
        Map<Figure, Long> figures = new EnumMap<>(Figure.class);
        Map<Figure, String> examples = new EnumMap<>(Figure.class);
        Stream.of(Figure.values()).forEach(figure -> {
            figures.put(figure, count(figure));
            Optional.ofNullable(values.get(EXAMPLE + name(figure))).ifPresent(key -> examples.put(figure, key));
        });
        return new AuditReport(target, isOver() && !asked, began(),
                Optional.ofNullable(values.get(ENDED)).map(Instant::parse),
                waits, figures, examples, troubles);
    }
}
