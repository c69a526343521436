package io.spillway.cluster.directory.container;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.command.RemoteCalls;
import io.spillway.cluster.directory.sqlite.Database;

/** Scans a container for locked versions in short reads: first the current versions, then the noncurrent ones. */
public final class LockedWalk implements RemoteCalls.Cursor {
    private static final int PAGE = 500;

    private final long now;
    private final long passed;
    private byte[] key = {};
    private byte[] version = {};
    private boolean former;
    private boolean over;

    /**
     * @param now the group's time in milliseconds
     * @param passed as {@link Transaction#passed}
     */
    @JsonCreator
    public LockedWalk(@JsonProperty("now") long now, @JsonProperty("passed") long passed) {
        this.now = now;
        this.passed = passed;
    }

    /** Returns whether every version has been scanned. */
    public boolean isOver() {
        return over;
    }

    Optional<ObjectKey> step(Database file) {
        Transaction tx = reading(file);
        return page(file).stream().filter(row -> row.value().lock().holds(tx)).map(VersionRow::key).findFirst();
    }

    /** The remote objects of the next versions that are under compliance retention, each with the latest end. */
    Map<RemoteObject, Instant> retained(Database file) {
        Transaction tx = reading(file);
        Map<RemoteObject, Instant> retained = new HashMap<>();
        for (VersionRow row : page(file)) {
            retention(tx, row).ifPresent(until -> ProofTable.holding(file, row.raw()).ifPresent(
                    held -> retained.merge(held.object(), until, BinaryOperator.maxBy(Comparator.naturalOrder()))));
        }
        return retained;
    }

    /** Returns the latest end of compliance retention among these versions, without advancing the scan. */
    Optional<Instant> retainedUntil(Database file, List<Generation> versions) {
        Transaction tx = reading(file);
        return versions.stream().flatMap(one -> IntentCommands.generation(tx, one).stream())
                .flatMap(row -> retention(tx, row).stream()).max(Comparator.naturalOrder());
    }

    private static Optional<Instant> retention(Transaction tx, VersionRow row) {
        VersionLock lock = row.value().lock();
        return lock.terms().retention().filter(_ -> lock.isCompliant(tx)).map(ObjectLock.Retention::until);
    }

    private Transaction reading(Database file) {
        return new Transaction(file, Header.load(file), now, passed, now, Origin.APPLIANCE);
    }

    private List<VersionRow> page(Database file) {
        List<VersionRow> page = former
                ? FormerTable.behind(file, version, PAGE)
                : VersionTable.behind(file, key, version, PAGE);
        if (page.isEmpty()) {
            over = former;
            former = true;
            version = new byte[0];
            return page;
        }
        key = page.getLast().utf8();
        version = page.getLast().raw();
        return page;
    }
}
