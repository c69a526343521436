package io.spillway.cluster.directory.container.change;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.StreamCommand.CarryOut;
import io.spillway.cluster.directory.container.change.FollowerTable.Follower;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Records up to which change the peer site has applied everything, and since when. A remote object that the peer may
 * reference is deleted only after that, or the peer would lose data.
 */
public final class PeerProgressTable {
    /** The grace period is divided into this many intervals. An acknowledgement counts from the end of its interval. */
    private static final int GRACE_INTERVALS = 64;

    private PeerProgressTable() {}

    /**
     * Records that the peer has every change up to a position.
     *
     * @param grace how long dropped remote objects are retained after that
     */
    static void recordProgress(Transaction tx, long position, Duration grace) {
        long ends = tx.safeTime() + Math.min(grace.toMillis(), Long.MAX_VALUE - tx.safeTime());
        tx.file().updateChecked("REPLACE INTO carried VALUES (?,?,?,?)", ends / Math.max(1,
                grace.toMillis() / GRACE_INTERVALS),
                Math.min(position, tx.header().lastChange), ends);
        tx.file().update("DELETE FROM carried WHERE ends<(SELECT max(ends) FROM carried WHERE ends<=?)", tx.safeTime());
    }

    /** Deletes all acknowledgements, because positions are being reassigned or the peer may hold unknown references. */
    public static void clear(Transaction tx) {
        tx.file().update("DELETE FROM carried");
    }

    /** Returns the position below which the peer site no longer blocks garbage collection. */
    private static long collectableBefore(Database file, long passed) {
        Header header = Header.load(file);
        if (!mayPeerReferenceGarbage(header, FollowerTable.followers(file))) {
            return Long.MAX_VALUE;
        }
        long carried = file
                .queryFirst("SELECT slot, position, ends, crc FROM carried WHERE ends<=? ORDER BY ends DESC LIMIT 1",
                        row -> {
                            row.startChecksum();
                            row.number(1);
                            long position = row.number(2);
                            row.number(3);
                            row.verifyChecksum("carried", 4);
                            return position;
                        }, passed)
                .orElse(-1L);
        // A garbage note may be newer than the last change, because purging expired versions logs no change.
        return carried >= header.lastChange ? Long.MAX_VALUE : carried;
    }

    /**
     * Returns whether the peer site may reference this site's garbage. A dropped follower still counts if it has become
     * primary.
     */
    private static boolean mayPeerReferenceGarbage(Header header, List<Follower> followers) {
        return followers.stream()
                .anyMatch(each -> each.points() && (!each.dropped() || header.state == Header.State.FOLLOWING));
    }

    /**
     * Lists the due garbage notes of remote data. The peer site may reference that data, so each note waits until the
     * peer has applied its change, or, if its replication has ended, until the sites are unpaired.
     */
    public static List<GarbageNote> listCollectableRemote(Database file, long now, long passed,
            Optional<GarbageNote> after, int limit) {
        return GarbageTable.listDueRemote(file, collectableBefore(file, passed), FollowerTable.firstUnsharedPack(file),
                now, passed, after, limit);
    }

    public static void acknowledgePeer(Transaction tx, CarryOut command) {
        FollowerTable.findFollower(tx.file(), command.follower()).filter(known -> !known.dropped()).ifPresent(known -> {
            long position = Math.max(known.position(), Math.min(command.position(), tx.header().lastChange));
            if (position != known.position() || command.points() != known.points()) {
                FollowerTable.store(tx, new Follower(known.name(), position, false, command.points()));
            }
            if (command.all() && tx.header().level.has(FormatFeature.FROZEN_SHARED_PACKS)) {
                FollowerTable.unfreezeReplica(tx, Section.SHARED_PACKS);
            }
            if (command.points() && command.all()) {
                recordProgress(tx, command.position(), command.graces().remote());
            }
        });
    }
}
