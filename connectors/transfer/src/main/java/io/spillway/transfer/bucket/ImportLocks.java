package io.spillway.transfer.bucket;

import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectLock.Change;
import io.spillway.cluster.api.object.ObjectLock.DefaultRetention;
import io.spillway.cluster.api.object.ObjectLock.LegalHold;
import io.spillway.cluster.api.object.ObjectLock.Mode;
import io.spillway.cluster.api.object.ObjectLock.Retention;
import io.spillway.transfer.Transfer.Notice;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.TransferRequest.Option;

/** Decides the lock of each imported version, and sums the locks up for the plan. */
public final class ImportLocks {
    private final Optional<DefaultRetention> byDefault;
    private final boolean fromMtime;
    private final InstantSource clock;
    /** The ends of the planned retentions, in seconds since 1970. */
    private final Map<Mode, LongSummaryStatistics> ends = new EnumMap<>(Mode.class);
    private final Map<Mode, LongSummaryStatistics> byRules = new EnumMap<>(Mode.class);
    private long holds;
    private long expiredRetentions;
    private boolean countsFromImport;

    public ImportLocks(TransferRequest request, Optional<DefaultRetention> byDefault, InstantSource clock)
            throws TransferException.Refused {
        this.byDefault = byDefault;
        this.fromMtime = request.has(Option.RETAIN_FROM_MTIME);
        this.clock = clock;
        if (fromMtime && byDefault.isEmpty()) {
            throw new TransferException.Refused(
                    "--retain-from-mtime needs a default retention, and bucket " + request.bucket()
                            + " has none; set one with S3's PutObjectLockConfiguration or in the dashboard");
        }
    }

    public boolean hasDefault() {
        return byDefault.isPresent();
    }

    /** The lock to write. The source's retention wins; without any, the store applies the default from now. */
    public ObjectLock of(ObjectLock source, Instant modified) {
        return fromMtime ? withDefault(source, modified) : source;
    }

    /** The lock that a version will have once it is written. */
    public ObjectLock expected(ObjectLock source, Instant modified) {
        return withDefault(source, fromMtime ? modified : clock.instant());
    }

    private ObjectLock withDefault(ObjectLock source, Instant from) {
        Instant start = Collections.min(List.of(from, clock.instant())).truncatedTo(ChronoUnit.MILLIS);
        return new ObjectLock(source.retention().or(() -> byDefault.map(rule -> new Retention(rule.mode(),
                start.atOffset(ZoneOffset.UTC).plus(rule.period()).toInstant()))), source.hold());
    }

    /** Counts a version that will be written. */
    public synchronized void planNew(ObjectLock source, Instant modified) {
        countsFromImport |= hasDefault() && !fromMtime && source.retention().isEmpty();
        ObjectLock lock = expected(source, modified);
        plan(new Change.Retain(lock.retention()));
        lock.hold().map(Change.Hold::new).ifPresent(this::plan);
    }

    synchronized void planByRule(Retention retention) {
        byRules.computeIfAbsent(retention.mode(), _ -> new LongSummaryStatistics())
                .accept(retention.until().getEpochSecond());
    }

    /** Counts a lock that will be set or extended. */
    public synchronized void plan(Change change) {
        switch (change) {
            case Change.Hold(LegalHold hold) -> holds += hold == LegalHold.ON ? 1 : 0;
            case Change.Retain(Optional<Retention> wanted) -> wanted.ifPresent(retention -> {
                if (retention.until().isAfter(clock.instant())) {
                    ends.computeIfAbsent(retention.mode(), _ -> new LongSummaryStatistics())
                            .accept(retention.until().getEpochSecond());
                } else {
                    expiredRetentions++;
                }
            });
        }
    }

    /**
     * Returns the changes that make a copy's lock at least as strict as its source's. An import never weakens a lock.
     */
    public List<Change> requiredChanges(ObjectLock wanted, ObjectLock has) {
        List<Change> changes = new ArrayList<>();
        Instant now = clock.instant();
        wanted.retention().filter(retention -> retention.until().isAfter(now)).ifPresent(retention -> {
            Retention ours = has.retention().filter(other -> other.until().isAfter(now))
                    .orElse(new Retention(Mode.GOVERNANCE, Instant.MIN));
            Retention firmer = new Retention(retention.mode() == Mode.COMPLIANCE ? Mode.COMPLIANCE : ours.mode(),
                    retention.until().isAfter(ours.until()) ? retention.until() : ours.until());
            if (!firmer.equals(ours)) {
                changes.add(new Change.Retain(Optional.of(firmer)));
            }
        });
        if (wanted.hold().equals(Optional.of(LegalHold.ON)) && !wanted.hold().equals(has.hold())) {
            changes.add(new Change.Hold(LegalHold.ON));
        }
        return changes;
    }

    public synchronized List<Notice> notices() {
        List<String> sentences = new ArrayList<>();
        ends.forEach((mode, dates) -> sentences.add("The import will LOCK %s in %s mode until %s. %s".formatted(
                objects(dates.getCount()), mode.name().toLowerCase(Locale.ROOT), range(dates), mode == Mode.COMPLIANCE
                        ? "Nobody can shorten that retention."
                        : "Only a key that may bypass governance can shorten that retention.")));
        byRules.forEach((mode, dates) -> sentences
                .add("At their next run, the rules in force will LOCK %s in %s mode until %s.".formatted(
                        objects(dates.getCount()), mode.name().toLowerCase(Locale.ROOT), range(dates))));
        if (holds > 0) {
            sentences.add("The import will put " + objects(holds) + " under a legal hold, which has no end date.");
        }
        if (countsFromImport) {
            sentences.add(
                    "The default retention counts from the import; --retain-from-mtime counts from each"
                            + " object's own date.");
        }
        List<Notice> notices = new ArrayList<>();
        if (!sentences.isEmpty()) {
            // A warning stops a script that lacks --yes.
            notices.add(new Notice(String.join(" ", sentences),
                    fromMtime || !byRules.isEmpty() || ends.containsKey(Mode.COMPLIANCE), true));
        }
        if (expiredRetentions > 0) {
            notices.add(new Notice("The retention of " + objects(expiredRetentions) + " has ended already.", false));
        }
        return notices;
    }

    private static String objects(long count) {
        return "%,d object%s".formatted(count, count == 1 ? "" : "s");
    }

    private static String range(LongSummaryStatistics dates) {
        LocalDate first = LocalDate.ofInstant(Instant.ofEpochSecond(dates.getMin()), ZoneOffset.UTC);
        LocalDate last = LocalDate.ofInstant(Instant.ofEpochSecond(dates.getMax()), ZoneOffset.UTC);
        return first.equals(last) ? last.toString() : "dates from " + first + " to " + last;
    }
}
