package io.spillway.cluster.directory.container.maintenance;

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
import io.spillway.cluster.directory.container.location.VerificationTable;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.VersionLock;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;

/** Scans a container for locked versions in short reads: first the current versions, then the noncurrent ones. */
public final class LockedWalk implements RemoteCalls.Cursor {
    private static final int PAGE_SIZE = 500;

    private final long now;
    private final long passed;
    private byte[] key = {};
    private byte[] version = {};
    private boolean former;
    private boolean over;

    /**
     * @param now the group's time in milliseconds
     * @param passed as {@link Transaction#safeTime}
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

    Optional<ObjectKey> findLockedInNextPage(Database file) {
        Transaction tx = readTransaction(file);
        return nextPage(file).stream().filter(row -> row.value().lock().isInForce(tx)).map(VersionRow::key).findFirst();
    }

    /** The remote objects of the next versions that are under compliance retention, each with the latest end. */
    Map<RemoteObject, Instant> retainedPacksInNextPage(Database file) {
        Transaction tx = readTransaction(file);
        Map<RemoteObject, Instant> retained = new HashMap<>();
        for (VersionRow row : nextPage(file)) {
            complianceRetentionEnd(tx, row)
                    .ifPresent(until -> VerificationTable.findByVersion(file, row.rawId()).ifPresent(
                            held -> retained.merge(held.object(), until,
                                    BinaryOperator.maxBy(Comparator.naturalOrder()))));
        }
        return retained;
    }

    /** Returns the latest end of compliance retention among these versions, without advancing the scan. */
    Optional<Instant> retainedUntil(Database file, List<Generation> versions) {
        Transaction tx = readTransaction(file);
        return versions.stream().flatMap(one -> VersionTable.findGeneration(tx, one).stream())
                .flatMap(row -> complianceRetentionEnd(tx, row).stream()).max(Comparator.naturalOrder());
    }

    private static Optional<Instant> complianceRetentionEnd(Transaction tx, VersionRow row) {
        VersionLock lock = row.value().lock();
        return lock.terms().retention().filter(_ -> lock.hasComplianceRetention(tx)).map(ObjectLock.Retention::until);
    }

    private Transaction readTransaction(Database file) {
        return new Transaction(file, Header.load(file), now, passed, now, Origin.APPLIANCE);
    }

    private List<VersionRow> nextPage(Database file) {
        List<VersionRow> page = former
                ? NoncurrentTable.listAfter(file, version, PAGE_SIZE)
                : VersionTable.listAfter(file, key, version, PAGE_SIZE);
        if (page.isEmpty()) {
            over = former;
            former = true;
            version = new byte[0];
            return page;
        }
        key = page.getLast().keyBytes();
        version = page.getLast().rawId();
        return page;
    }
}
