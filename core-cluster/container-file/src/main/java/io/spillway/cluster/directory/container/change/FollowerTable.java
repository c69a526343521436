package io.spillway.cluster.directory.container.change;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.container.location.PackTable;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;

/**
 * The followers of the change log, and the site replicas that are frozen. The log is trimmed to its slowest follower.
 */
public final class FollowerTable {
    private static final String SELECT_FOLLOWER = "SELECT name, position, dropped, points, crc FROM follower ";
    /** This value of the {@code dropped} column marks a frozen site replica instead of a log position. */
    private static final int FROZEN_REPLICA_CODE = 2;
    private static final String FROZEN_PREFIX = "copy of ";

    private FollowerTable() {}

    /**
     * A consumer of the change log and its last acknowledged position.
     *
     * @param points whether it references this site's remote objects, which stay while it needs them
     */
    public record Follower(String name, long position, boolean dropped, boolean points) {}

    /** Registers a follower. A dropped follower starts again, and one with a frozen replica is ignored. */
    public static void addFollower(Transaction tx, String name) {
        Optional<Follower> known = findFollower(tx.file(), name);
        if ((known.isEmpty() || known.get().dropped) && !hasFrozenReplica(tx.file(), name)) {
            store(tx, new Follower(name, tx.header().lastChange, false, known.isPresent() && known.get().points));
        }
    }

    public static void removeFollower(Transaction tx, String name) {
        tx.file().update("DELETE FROM follower WHERE name=?", name);
        trim(tx);
    }

    public static void acknowledge(Transaction tx, String name, long position) {
        findFollower(tx.file(), name).filter(follower -> !follower.dropped && follower.position < position)
                .ifPresent(follower -> store(tx,
                        new Follower(name, Math.min(position, tx.header().lastChange), false, follower.points)));
    }

    /** Marks a follower as referencing remote objects, which then stay until it has applied their deletion. */
    public static void markReferencing(Transaction tx, String name) {
        findFollower(tx.file(), name)
                .ifPresent(known -> store(tx, new Follower(name, known.position, known.dropped, true)));
    }

    /** Drops a follower for its backlog. The packs that a site may point to stay until it has caught up. */
    public static void dropSlowFollower(Transaction tx, String name, long position) {
        if (tx.header().level.has(FormatFeature.FROZEN_SHARED_PACKS) && findFollower(tx.file(), name)
                .filter(slow -> slow.points && !slow.dropped && slow.position <= position).isPresent()) {
            freezeReplica(tx, Section.SHARED_PACKS);
        }
        dropFollower(tx, name, position);
    }

    /** Drops a follower unless it has passed this position. */
    private static void dropFollower(Transaction tx, String name, long position) {
        findFollower(tx.file(), name).filter(follower -> !follower.dropped && follower.position <= position)
                .ifPresent(slow -> store(tx, new Follower(name, slow.position, true, slow.points)));
    }

    /** Drops all followers and deferred sections, because their positions are no longer valid. */
    public static void dropAllFollowers(Transaction tx) {
        DeferredSections.discard(tx);
        followers(tx.file()).forEach(follower -> dropFollower(tx, follower.name, Long.MAX_VALUE));
    }

    /** Deletes the dropped followers, which cannot return to a closing container. */
    public static void deleteDroppedFollowers(Transaction tx) {
        tx.file().update("DELETE FROM follower WHERE dropped=1");
        trim(tx);
    }

    static void store(Transaction tx, Follower follower) {
        if (follower.dropped && !tx.header().isInUse()) {
            tx.file().update("DELETE FROM follower WHERE name=?", follower.name);
        } else {
            tx.file().updateChecked("INSERT OR REPLACE INTO follower VALUES (?,?,?,?,?)", follower.name,
                    follower.position, follower.dropped ? 1 : 0, follower.points ? 1 : 0);
        }
        trim(tx);
    }

    private static void trim(Transaction tx) {
        List<Follower> all = followers(tx.file());
        tx.header().followers = all.stream().filter(follower -> !follower.dropped).count();
        tx.header().droppedFollowers = all.size() - tx.header().followers;
        tx.file().update("DELETE FROM change WHERE position<=?", slowestPosition(tx.file(), tx.header()));
    }

    /** Returns the position of the slowest follower. */
    static long slowestPosition(Database file, Header header) {
        return header.followers == 0
                ? header.lastChange
                : followers(file).stream().filter(follower -> !follower.dropped).mapToLong(Follower::position).min()
                        .orElse(header.lastChange);
    }

    /** Returns whether some follower causes every change after a position to be retained. */
    public static boolean isKeptFrom(Database file, long position) {
        // A function also follows at a secondary site, where replicated changes leave no rows.
        return followers(file).stream().anyMatch(follower -> !follower.dropped && follower.position <= position
                && !follower.name.startsWith(Origin.FUNCTION_PREFIX));
    }

    /** Returns whether any follower has unread changes, or has yet to learn that it was dropped. */
    public static boolean hasUnreadChanges(Database file, Header header) {
        return header.droppedFollowers > 0 || slowestPosition(file, header) < header.lastChange;
    }

    public static boolean hasUnreadChanges(Database file, String name) {
        return findFollower(file, name)
                .filter(follower -> follower.dropped || follower.position < Header.load(file).lastChange).isPresent();
    }

    /** Returns whether a follower's replica is frozen, so that no change, such as a delete, may reach it. */
    public static boolean hasFrozenReplica(Database file, String name) {
        return file
                .queryFirst(SELECT_FOLLOWER + "WHERE name=? AND dropped=" + FROZEN_REPLICA_CODE, FollowerTable::read,
                        FROZEN_PREFIX + name)
                .isPresent();
    }

    public static void freezeReplica(Transaction tx, String name) {
        if (name.equals(Section.SITE_FOLLOWER)) {
            DeferredSections.discard(tx);
        }
        boolean boundsPacks = name.equals(Section.SHARED_PACKS)
                && tx.header().level.has(FormatFeature.FROZEN_SHARED_PACKS);
        tx.file().updateChecked("INSERT OR REPLACE INTO follower VALUES (?,?,?,?,?)", FROZEN_PREFIX + name,
                boundsPacks ? PackTable.nextId(tx.file()) : tx.header().lastChange, FROZEN_REPLICA_CODE,
                boundsPacks ? 1 : 0);
    }

    /**
     * Returns the lowest pack ID that may be collected. The secondary may still reference lower ones. A mark written
     * below format level 27 keeps all packs. The mark is ignored once the secondary follows again.
     */
    static long firstUnsharedPack(Database file) {
        return file
                .queryFirst(SELECT_FOLLOWER + "WHERE name=?", FollowerTable::read, FROZEN_PREFIX + Section.SHARED_PACKS)
                .filter(_ -> findFollower(file, Section.SITE_FOLLOWER).filter(site -> site.points && !site.dropped)
                        .isEmpty())
                .map(mark -> mark.points ? mark.position : Long.MAX_VALUE).orElse(0L);
    }

    public static void unfreezeReplica(Transaction tx, String name) {
        tx.file().update("DELETE FROM follower WHERE name=?", FROZEN_PREFIX + name);
    }

    /**
     * Deletes the records of frozen replicas, because a restored node cannot know whether they still exist. For the same
     * reason, it keeps the packs that they may point to.
     */
    public static void unfreezeAllReplicas(Database file) {
        file.update("DELETE FROM follower WHERE dropped=" + FROZEN_REPLICA_CODE + " AND name<>?",
                FROZEN_PREFIX + Section.SHARED_PACKS);
    }

    static Optional<Follower> findFollower(Database file, String name) {
        return followers(file).stream().filter(follower -> follower.name.equals(name)).findFirst();
    }

    public static List<Follower> followers(Database file) {
        return file.queryAll(SELECT_FOLLOWER + "WHERE dropped<>" + FROZEN_REPLICA_CODE, FollowerTable::read);
    }

    private static Follower read(Row row) throws SQLException {
        row.startChecksum();
        Follower follower = new Follower(row.text(1), row.number(2), row.number(3) == 1, row.number(4) == 1);
        row.verifyChecksum("follower", 5);
        return follower;
    }
}
