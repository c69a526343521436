package io.spillway.cluster.directory.container;

import java.lang.ref.SoftReference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.api.transition.ContainerBackups.InlineObjects;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.FileCommand.CreateFile;
import io.spillway.cluster.directory.HistoryCommand;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.ObjectCommand.DeleteObject;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.StreamCommand.TakeLate;
import io.spillway.cluster.directory.StreamCommand.TakeSection;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.TieringCommand.CommitPack;
import io.spillway.cluster.directory.TieringCommand.ExpireVersions;
import io.spillway.cluster.directory.TieringCommand.PlanIntents;
import io.spillway.cluster.directory.TieringCommand.ReleaseIntents;
import io.spillway.cluster.directory.TieringCommand.Repack;
import io.spillway.cluster.directory.UpkeepCommand;
import io.spillway.cluster.directory.UpkeepCommand.CorrectUsage;
import io.spillway.cluster.directory.command.CommandCodec;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.container.backup.ContainerSnapshot;
import io.spillway.cluster.directory.container.change.FollowerTable;
import io.spillway.cluster.directory.container.history.VersionGaps;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.container.setting.ContainerSettings;
import io.spillway.cluster.directory.container.setting.LifecycleTable;
import io.spillway.cluster.directory.container.setting.SettingTable;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.OperationTable;
import io.spillway.cluster.directory.container.transaction.ReplayRule;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.LoggedFile;
import io.spillway.policy.lifecycle.Deadlines;
import io.spillway.policy.lifecycle.Lifecycle;
import org.jspecify.annotations.Nullable;

/** A container's open file: one writer, which is the log's applier, and a few readers. */
public final class ContainerFile implements ContainerSettings, AutoCloseable {
    private final LoggedFile file;
    /** The header after the last transaction, or null if that failed. Only the writer uses it. */
    private @Nullable Header header;
    /** Cached at each commit, so that readers need not read the container's row for each object. */
    private volatile Versioning versioning;
    private volatile Optional<ObjectLock.Settings> objectLockSettings;
    private volatile boolean hasFollowers;
    private volatile boolean inUse;
    private volatile HandoffState handoff;
    /** The cached lifecycle deadlines; empty without a lifecycle configuration. */
    private volatile Optional<DeadlineCache> deadlines;

    /**
     * Replaced after each commit that changes a document, so a reader of the older state fills only the older cache.
     */
    private volatile AtomicReference<@Nullable SoftReference<Map<String, String>>> documents = new AtomicReference<>();

    private ContainerFile(LoggedFile file, Header header, boolean lifecycle) {
        this.file = file;
        this.versioning = header.versioning;
        this.objectLockSettings = Optional.ofNullable(header.locking);
        this.hasFollowers = header.followers > 0;
        this.inUse = header.isInUse();
        this.handoff = file.write(HandoffState::load);
        this.deadlines = lifecycle ? Optional.of(new DeadlineCache()) : Optional.empty();
    }

    /**
     * Loads deadlines lazily and holds them softly, because a thousand rules take half a MiB and many files are open.
     */
    private static final class DeadlineCache {
        private static final Deadlines NONE = new Deadlines(new Lifecycle(List.of()));

        private volatile @Nullable SoftReference<Deadlines> known;

        Deadlines of(LoggedFile file) {
            SoftReference<Deadlines> kept = known;
            Deadlines deadlines = kept == null ? null : kept.get();
            if (deadlines == null) {
                try {
                    deadlines = file.read(LifecycleTable::find).map(StoredLifecycle::deadlines).orElse(NONE);
                    known = new SoftReference<>(deadlines);
                } catch (RuntimeException e) {
                    // The rules are damaged. Only the first caller gets the error.
                    known = new SoftReference<>(NONE);
                    throw e;
                }
            }
            return deadlines;
        }
    }

    /** Makes the file of a new container, synced; the position is that of the command. */
    public static void create(Path path, CreateFile command, LogPosition applied, long time) {
        Database.create(path, ContainerSchema.FORMAT, made -> Header.insert(made, command, applied, time));
    }

    /** Opens a container's file. A missing, foreign or corrupt one is damage, never an empty container. */
    public static ContainerFile open(Path path, ContainerRef expected) {
        LoggedFile file = LoggedFile.open(path, ContainerSchema.FORMAT);
        try {
            Header found = file.write(Header::load);
            if (!found.ref.equals(expected)) {
                throw new DamagedFileException(path + " is the file of bucket " + found.ref + ", not of " + expected);
            }
            return new ContainerFile(file, found, file.write(LifecycleTable::isSet));
        } catch (RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /** Returns the underlying file, for flushing. */
    public LoggedFile logged() {
        return file;
    }

    /**
     * Applies operations of one log entry, all in one transaction, each with its own result. What the file has applied
     * already is passed over.
     */
    public Applied apply(LogPosition position, List<Operation> operations) {
        return file.write(() -> PrefetchQueries.of(operations), database -> {
            try {
                return apply(database, position, operations, ContainerFile::isLarge);
            } catch (OperationTable.NeedsSavepointException _) {
                return apply(database, position, operations, _ -> false);
            }
        });
    }

    /** Returns whether the command changes many versions. Such commands are rarely refused. */
    private static boolean isLarge(ContainerCommand command) {
        return command instanceof PlanIntents || command instanceof CommitPack || command instanceof ReleaseIntents
                || command instanceof Repack || command instanceof HistoryCommand.RollBack
                || command instanceof TieringCommand.CommitRecalls || command instanceof ObjectCommand.ImportObjects
                || command instanceof ObjectCommand.ImportPack || command instanceof UpkeepCommand.SettleGarbage;
    }

    /** The outcomes, encoded, in the operations' order, with the bucket's pending work and usage afterwards. */
    public record Applied(List<byte[]> outcomes, ContainerWork work, ContainerReads.Counted usage) {}

    private Applied apply(Database database, LogPosition position, List<Operation> operations,
            Predicate<ContainerCommand> withoutSavepoint) {
        Header header = this.header == null ? Header.load(database) : this.header;
        if (header.appliedPosition.index() >= position.index()) {
            return new Applied(
                    operations.stream().map(operation -> OperationTable.storedOutcome(database, operation)).toList(),
                    readPendingWork(database, header, deadlines.isPresent()), ContainerReads.Counted.of(header));
        }
        this.header = null;
        header.newLifecycle = false;
        header.newDocuments = false;
        Applied done = database.inTransaction(() -> {
            List<byte[]> outcomes = new ArrayList<>(operations.size());
            long before = header.lastOperationMillis;
            HandoffState moving = handoff;
            for (Operation operation : operations) {
                header.entryLevel = operation.level();
                if (!header.level.isAtLeast(operation.level())) {
                    // Outside the operation's savepoint, so that every member migrates at this entry, whatever the
                    // outcome.
                    ContainerSchema.FORMAT.migrate(database, operation.level());
                    header.level = operation.level();
                    header.protection = null;
                    VersionGaps.beginRecordingMarkers(new Transaction(database, header, header.lastOperationMillis),
                            header.versioning);
                }
                if (operation.command() instanceof FileCommand.Handoff step) {
                    outcomes.add(CommandCodec.encode(moving.apply(database, header, step)));
                    moving = HandoffState.load(database);
                } else if (moving.isServing()) {
                    header.lastOperationMillis = Math.max(header.lastOperationMillis, operation.time().toEpochMilli());
                    outcomes.add(apply(database, header, operation, withoutSavepoint));
                } else {
                    // Not remembered: the caller repeats the operation, under its id, in the bucket's next group.
                    outcomes.add(CommandCodec.encode(new Outcome.Refused(new Refusal.Moved())));
                }
            }
            OperationTable.pruneExpired(database, header.lastOperationMillis, operations.size());
            // A clock that is ahead must not end the history early.
            long passed = !header.replays(ReplayRule.PLAIN_HISTORY) && !operations.isEmpty()
                    ? operations.getLast().safeTime().toEpochMilli()
                    : header.lastOperationMillis;
            ContainerApplier.pruneOldRows(
                    new Transaction(database, header, header.lastOperationMillis, passed, header.lastOperationMillis,
                            Origin.APPLIANCE),
                    before);
            header.appliedPosition = position;
            header.store(database);
            return new Applied(outcomes, readPendingWork(database, header,
                    header.newLifecycle ? LifecycleTable.isSet(database) : deadlines.isPresent()),
                    ContainerReads.Counted.of(header));
        });
        if (header.newDocuments) {
            documents = new AtomicReference<>();
        }
        if (header.newLifecycle) {
            deadlines = done.work().lifecycle() ? Optional.of(new DeadlineCache()) : Optional.empty();
        }
        this.header = header;
        versioning = header.versioning;
        objectLockSettings = Optional.ofNullable(header.locking);
        hasFollowers = header.followers > 0;
        inUse = header.isInUse();
        file.markCommitted(position.index());
        for (Operation operation : operations) {
            if (operation.command() instanceof FileCommand.Handoff) {
                handoff = HandoffState.load(database);
            }
        }
        return done;
    }

    private static byte[] apply(Database database, Header header, Operation operation,
            Predicate<ContainerCommand> withoutSavepoint) {
        Header.Counts counts = header.counts();
        ContainerCommand command = (ContainerCommand) operation.command();
        Supplier<Outcome> work = () -> {
            Outcome applied = ContainerApplier.apply(new Transaction(database, header, header.lastOperationMillis,
                    operation.safeTime().toEpochMilli(), operation.clock().toEpochMilli(),
                    operation.origin().orElse(Origin.APPLIANCE)), command);
            header.noteUploads(counts);
            // Quotas never block deletes (although markers count), usage corrections, or changes that the primary has
            // accepted.
            return command instanceof DeleteObject || command instanceof ExpireVersions
                    || command instanceof CorrectUsage || command instanceof TakeSection
                    || command instanceof TakeLate
                            ? applied
                            : header.overQuota(counts).<Outcome>map(Outcome.Refused::new).orElse(applied);
        };
        return withoutSavepoint.test(command)
                ? OperationTable.applyOnceWithoutSavepoint(database, operation, header.lastOperationMillis, work)
                : OperationTable.applyOnce(database, operation, header.lastOperationMillis, work,
                        () -> header.restoreCounts(counts));
    }

    public static ContainerWork readPendingWork(Database database, Header header, boolean lifecycle) {
        if (header.state == Header.State.DROPPED) {
            // The work of an evicted file is another group's now.
            return new ContainerWork(0, 0, OptionalLong.empty(), 0, 0, false, false, false, true, true);
        }
        OptionalLong oldest = header.garbageNotes == 0
                ? OptionalLong.empty()
                : GarbageTable.oldestDue(database).map(OptionalLong::of).orElse(OptionalLong.empty());
        return new ContainerWork(header.openIntents, header.garbageNotes, oldest, header.openUploads, header.partBytes,
                header.isInUse() && header.lastCountedChange < header.lastChange,
                FollowerTable.hasUnreadChanges(database, header), lifecycle, !header.isInUse(),
                header.state == Header.State.DROPPED);
    }

    /**
     * Writes and syncs a consistent snapshot to a new file, without blocking writers or readers.
     *
     * @param maxBytes the maximum size; exceeding it fails like a full disk
     */
    public void copyTo(Path copy, long maxBytes, InlineObjects inline) {
        ContainerSnapshot.write(file, copy, maxBytes, inline);
    }

    /** The last change that a closed file holds. */
    public static long lastChangeOf(Path closed) {
        try (Database database = Database.open(closed, ContainerSchema.FORMAT)) {
            return Header.load(database).lastChange;
        }
    }

    public HandoffState handoff() {
        return handoff;
    }

    @Override
    public boolean isInUse() {
        return inUse;
    }

    /** Returns the cached Object Lock configuration, if any. */
    @Override
    public Optional<ObjectLock.Settings> locking() {
        return objectLockSettings;
    }

    /** The settings documents. Every request asks, so they are cached while memory allows. */
    @Override
    public Map<String, String> documents() {
        var cache = documents;
        SoftReference<Map<String, String>> kept = cache.get();
        Map<String, String> known = kept == null ? null : kept.get();
        if (known == null) {
            known = Map.copyOf(file.read(SettingTable::load));
            cache.set(new SoftReference<>(known));
        }
        return known;
    }

    /** Returns whether the change log has a follower, without reading the file. */
    @Override
    public boolean isFollowed() {
        return hasFollowers;
    }

    /** Returns the lifecycle deadlines. Without rules it returns empty and does not read the file. */
    @Override
    public Optional<Deadlines> deadlines() {
        return deadlines.map(known -> known.of(file));
    }

    /** Runs reads on one committed state. They are short: a page, not a walk. */
    public <T> T read(Function<ContainerReads, T> reads) {
        return file.read(database -> reads.apply(new FileReads(file, database, versioning)));
    }

    /** Runs a query over all rows, on a connection of its own. Such queries make their own short transactions. */
    public <T> T readOnNewConnection(Function<ContainerReads, T> reads) {
        try (Database database = file.connect()) {
            return reads.apply(new FileReads(file, database, versioning));
        }
    }

    /** The last entry that changed this file. Replicas with the same one have the same rows. */
    public long appliedIndex() {
        return file.read(Header::load).appliedPosition.index();
    }

    public ContainerWork work() {
        return file.read(database -> readPendingWork(database, Header.load(database), deadlines.isPresent()));
    }

    @Override
    public void close() {
        file.close();
    }
}
