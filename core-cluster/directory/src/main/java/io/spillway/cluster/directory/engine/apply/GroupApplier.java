package io.spillway.cluster.directory.engine.apply;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatTooNewException;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.Command;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.FileCommand.CreateFile;
import io.spillway.cluster.directory.HistoryCommand;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.UpkeepCommand;
import io.spillway.cluster.directory.command.CommandCodec;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.container.ContainerFile;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.directory.container.ContainerWork;
import io.spillway.cluster.directory.engine.storage.DirectoryDiskSpace;
import io.spillway.cluster.directory.engine.storage.GroupFiles;
import io.spillway.cluster.directory.group.WorkIndex;
import io.spillway.cluster.directory.raft.BatchApplier;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.DamagedRowException;
import io.spillway.cluster.directory.sqlite.DirectoryCounters;
import io.spillway.cluster.directory.sqlite.VolumeExhaustedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies entries of the log: the operations of one container in one transaction of its file, those of the namespace in
 * one of theirs. No operation touches another container's file, so the containers of an entry are applied in parallel.
 * A damaged file refuses its own operations and no others. A full disk stops everything until there is
 * room, and a failed volume until the next start, since an entry must not be passed over.
 */
public final class GroupApplier implements BatchApplier {
    private static final Logger LOG = LoggerFactory.getLogger(GroupApplier.class);

    private final GroupFiles files;
    private final DirectoryDiskSpace diskSpace;
    private final FileWorkers workers;
    /** Maps the first index of each term since startup to that term. There is one entry per election. */
    private final NavigableMap<Long, Long> termsByFirstIndex = new ConcurrentSkipListMap<>();
    private final Object appliedMonitor = new Object();
    private final DamageHandler damageHandler;
    private final RootFeed feed;
    private final RecentUsage usage = new RecentUsage();
    private final ChangeMarks marks = new ChangeMarks();
    /** Held while an entry is applied or a file is replaced. */
    private final ReentrantLock applyLock = new ReentrantLock();
    private volatile LogPosition appliedPosition = LogPosition.START;
    private volatile @Nullable RuntimeException fatalFailure;
    private volatile boolean replaying = true;
    /** The first entry that each damaged container lacks. */
    private final Map<ContainerRef, Gap> gaps = new ConcurrentHashMap<>();
    private volatile long time;
    private volatile long settingsIndex = Long.MAX_VALUE;
    /** Only the applier thread writes these counters. */
    private volatile long registryChanges;
    private volatile long relocations;
    private volatile long degradedWrites;

    /**
     * @param resumable whether only a row is bad, and this member cannot have acknowledged an entry of the gap before a
     *     restart
     */
    public record Gap(long from, boolean resumable) {}

    /** Handles damaged container files. */
    public interface DamageHandler {
        /**
         * Called when a damaged file skips entries.
         *
         * @return whether other members have applied them, and so must supply the outcome
         */
        boolean requestRepair(ContainerRef container);
    }

    public GroupApplier(GroupFiles files, DirectoryDiskSpace diskSpace, DamageHandler damageHandler,
            FileWorkers workers) {
        this.workers = workers;
        this.damageHandler = damageHandler;
        this.files = files;
        this.diskSpace = diskSpace;
        this.time = files.index().time();
        this.feed = new RootFeed(files.namespace().appliedIndex());
    }

    public RecentUsage usage() {
        return usage;
    }

    public ChangeMarks marks() {
        return marks;
    }

    public RootFeed feed() {
        return feed;
    }

    /**
     * Removes the file of a dropped container, unless the bucket has moved back here since. Returns false if a later
     * flush must try again.
     */
    boolean removeDropped(ContainerRef ref, long durable) throws IOException {
        applyLock.lock();
        try {
            if (files.index().isAhead(ref, durable)
                    || (!files.containers().exists(ref) || isDropped(ref)) && !files.containers().remove(ref)) {
                return false;
            }
            files.index().markFileRemoved(ref);
            return true;
        } finally {
            applyLock.unlock();
        }
    }

    private boolean isDropped(ContainerRef ref) {
        try {
            return files.containers().withOpenFile(ref, ContainerFile::work).dropped();
        } catch (DamagedFileException _) {
            return true;
        }
    }

    /** The latest time of an operation that was ever applied, in milliseconds. */
    public long time() {
        return time;
    }

    /** The last entry whose effects are in the files. */
    public LogPosition applied() {
        return appliedPosition;
    }

    /** Waits up to the timeout until an entry after the given index is applied. */
    public void awaitAppliedAfter(long index, Duration timeout) throws InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        synchronized (appliedMonitor) {
            for (long left = timeout.toNanos(); left > 0
                    && appliedPosition.index() <= index; left = end - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(appliedMonitor, left);
            }
        }
    }

    /** The position at this index, which must not lie before the first entry applied since the start. */
    LogPosition positionOf(long index) {
        Map.Entry<Long, Long> term = termsByFirstIndex.floorEntry(index);
        return term == null ? LogPosition.START : new LogPosition(term.getValue(), index);
    }

    /** Marks the end of log replay. The outcomes of later entries go to their proposers. */
    public void finishReplay() {
        replaying = false;
    }

    /**
     * Returns the first index that a damaged file skipped. Its operations may have been acknowledged, so the log
     * retains them until the file is repaired and they are applied.
     */
    public long firstSkippedIndex() {
        return gaps.values().stream().mapToLong(Gap::from).min().orElse(Long.MAX_VALUE);
    }

    /** Returns the container's gap of skipped entries, after waiting for the entry being applied. */
    public Optional<Gap> findLogGap(ContainerRef ref) {
        applyLock.lock();
        try {
            return Optional.ofNullable(gaps.get(ref));
        } finally {
            applyLock.unlock();
        }
    }

    /** Stops all writes to the metadata volume until the next start. */
    void stopWrites(RuntimeException cause) {
        fatalFailure = cause;
        LOG.error("{}; no more metadata is written until the next start", describeFailure(cause), cause);
    }

    private static String describeFailure(RuntimeException cause) {
        return cause instanceof FormatTooNewException
                ? String.valueOf(cause.getMessage())
                : "the metadata disk has failed";
    }

    @Override
    public boolean hasSpareSpace() {
        return diskSpace.hasSpaceForInline();
    }

    @Override
    public boolean canResume() {
        return fatalFailure == null && diskSpace.ensureSpaceForLog();
    }

    @Override
    public List<byte[]> apply(LogPosition position, List<byte[]> encoded) {
        RuntimeException fenced = fatalFailure;
        if (fenced != null) {
            throw new IllegalStateException(describeFailure(fenced), fenced);
        }
        applyLock.lock();
        try {
            return applyAll(position, encoded);
        } catch (VolumeExhaustedException e) {
            boolean _ = diskSpace.releaseBallast();
            throw e;
        } catch (RuntimeException e) {
            stopWrites(e);
            throw e;
        } finally {
            applyLock.unlock();
        }
    }

    /** Brings a replacement for a container's file up to an entry, and returns it closed. */
    public interface Repair {
        Path catchUp(long applied) throws IOException;
    }

    /** Replaces a damaged file. No entry is applied meanwhile, so the replacement misses none. */
    public void repair(ContainerRef ref, Repair repair) throws IOException {
        applyLock.lock();
        try {
            files.containers().replace(ref, repair.catchUp(appliedPosition.index()));
            marks.advance(ref);
            usage.remove(ref);
            files.index().update(appliedPosition,
                    Map.of(ref, files.containers().withOpenFile(ref, ContainerFile::work)));
            gaps.remove(ref);
        } finally {
            applyLock.unlock();
        }
    }

    /** Indexes the work of a file that a restore has finished, and keeps later operations from seeming older. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // under the lock
    public void adoptRestored(ContainerRef ref, Instant lastOperation) {
        applyLock.lock();
        try {
            time = Math.max(time, lastOperation.toEpochMilli());
            marks.advance(ref);
            usage.remove(ref);
            files.index().update(appliedPosition,
                    Map.of(ref, files.containers().withOpenFile(ref, ContainerFile::work)));
        } finally {
            applyLock.unlock();
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // entries are applied by one thread at a time
    private List<byte[]> applyAll(LogPosition position, List<byte[]> encoded) {
        if (termsByFirstIndex.isEmpty() || !termsByFirstIndex.lastEntry().getValue().equals(position.term())) {
            termsByFirstIndex.put(position.index(), position.term());
        }
        List<Operation> operations = encoded.stream().map(CommandCodec::decodeOperation).toList();
        DirectoryCounters.countCommands(operations.size());
        time = operations.stream().mapToLong(operation -> operation.time().toEpochMilli()).reduce(time, Math::max);
        if (settingsIndex == Long.MAX_VALUE
                || position.index() > settingsIndex && !operations.stream().allMatch(GroupApplier::onlyWritesData)) {
            settingsIndex = position.index();
        }
        byte[][] outcomes = new byte[operations.size()][];
        Map<ContainerRef, List<Integer>> byContainer = new LinkedHashMap<>();
        List<Integer> ofNamespace = new ArrayList<>();
        for (int i = 0; i < operations.size(); i++) {
            switch (operations.get(i).command()) {
                case ContainerCommand command -> {
                    byContainer.computeIfAbsent(command.container(), _ -> new ArrayList<>()).add(i);
                    relocations += command instanceof TieringCommand.ChangeStoragePolicy ? 1 : 0;
                    if (lacksReplica(command)) {
                        degradedWrites++;
                    }
                }
                case NamespaceCommand _ -> ofNamespace.add(i);
            }
        }
        if (!ofNamespace.isEmpty()) {
            storeOutcomesAt(outcomes, ofNamespace,
                    files.namespace().apply(position, operationsAt(operations, ofNamespace)));
            feed.add(new RootFeed.Entry(position, ofNamespace.stream().map(encoded::get).toList()),
                    files.namespace().groups().map().exists());
            if (ofNamespace.stream().map(operations::get).anyMatch(GroupApplier::changesRegistry)) {
                registryChanges++;
            }
        }
        Map<ContainerRef, ContainerWork> works = new ConcurrentHashMap<>();
        // Incoming buckets share the name of a temporary file.
        boolean moves = operations.stream().anyMatch(operation -> operation.command() instanceof FileCommand.Handoff);
        (moves ? FileWorkers.SERIAL : workers).forEach(byContainer.entrySet(),
                bucket -> storeOutcomesAt(outcomes, bucket.getValue(),
                        applyToContainer(position, bucket.getKey(), operationsAt(operations, bucket.getValue()),
                                works)));
        byContainer.keySet().forEach(marks::advance);
        files.index().update(position, works);
        synchronized (appliedMonitor) {
            // A reopened log replays entries that the files already contain.
            appliedPosition = position.compareTo(appliedPosition) > 0 ? position : appliedPosition;
            appliedMonitor.notifyAll();
        }
        return Arrays.asList(outcomes);
    }

    /** Returns the number of storage policy changes since startup. */
    public long relocations() {
        return relocations;
    }

    /** Returns the number of writes committed with a missing replica since startup. */
    public long degradedWrites() {
        return degradedWrites;
    }

    /**
     * An index after which the applied entries only wrote objects, parts and usage notes; the maximum until the first
     * entry is applied.
     */
    public long settingsIndex() {
        return settingsIndex;
    }

    private static boolean onlyWritesData(Operation operation) {
        Command command = operation.command();
        return command instanceof ObjectCommand.CommitObject || command instanceof ObjectCommand.CommitPart
                || command instanceof ObjectCommand.BeginWrite
                || command instanceof ObjectCommand.StageMetachunks
                || command instanceof UpkeepCommand.NoteCount;
    }

    private static boolean lacksReplica(ContainerCommand command) {
        List<Metachunk> written = switch (command) {
            case ObjectCommand.CommitObject commit -> commit.metachunks();
            case ObjectCommand.EncryptObject encrypt -> encrypt.commit().metachunks();
            case ObjectCommand.MoveObject move -> move.commit().metachunks();
            case ObjectCommand.ImportObject imported -> imported.commit().metachunks();
            case ObjectCommand.ImportObjects batch ->
                batch.objects().stream().flatMap(object -> object.commit().metachunks().stream()).toList();
            case TieringCommand.CommitRecalls batch ->
                batch.versions().stream().map(TieringCommand.RecalledVersion::metachunk).toList();
            case ObjectCommand.CommitPart part -> part.metachunks();
            case ObjectCommand.StageMetachunks stage -> stage.metachunks();
            case ContainerCommand _ -> List.of();
        };
        for (Metachunk metachunk : written) {
            if (metachunk.location() instanceof Location.Local(var replicas)
                    && !replicas.stream().allMatch(ChunkReplica::isMade)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of changes since startup to registry rows, which other components cache. */
    public long registryChanges() {
        return registryChanges;
    }

    public static boolean changesRegistry(Operation operation) {
        return switch (operation.command()) {
            case NamespaceCommand.SwapSetting _ -> false;
            // spotless:off
            case NamespaceCommand.CountUsage _, NamespaceCommand.RecordRun _, NamespaceCommand.NoteMissed _,
                    NamespaceCommand.TimePolicy _, NamespaceCommand.DrawTerm _, NamespaceCommand.KeepSetting _,
                    NamespaceCommand.ChangeIdentities _, NamespaceCommand.ChangeFunctions _,
                    NamespaceCommand.Activate _, NamespaceCommand.ReserveName _ ->
                false;
            // spotless:on
            case NamespaceCommand _ -> true;
            case ContainerCommand _ -> false;
        };
    }

    private static List<Operation> operationsAt(List<Operation> operations, List<Integer> indexes) {
        return indexes.stream().map(operations::get).toList();
    }

    private static void storeOutcomesAt(byte[][] outcomes, List<Integer> indexes, List<byte[]> answers) {
        for (int i = 0; i < indexes.size(); i++) {
            outcomes[indexes.get(i)] = answers.get(i);
        }
    }

    private List<byte[]> applyToContainer(LogPosition position, ContainerRef ref, List<Operation> operations,
            Map<ContainerRef, ContainerWork> works) {
        for (Operation operation : operations) {
            if (operation.command() instanceof FileCommand.AbandonFile) {
                files.containers().abandon(ref);
                usage.remove(ref);
            } else if (operation.command() instanceof HistoryCommand.RecreateFile again) {
                recreateFile(position, again, operation.time().toEpochMilli());
            }
        }
        if (files.containers().isAbandoned(ref)) {
            gaps.remove(ref);
            return applyAbandoned(ref, operations, works);
        }
        try {
            for (Operation operation : operations) {
                if (operation.command() instanceof FileCommand.Handoff handoff) {
                    HandoffFiles.beforeApply(files, handoff, position);
                }
            }
            if (!files.containers().exists(ref) && !createFile(position, ref, operations)) {
                return refuseAll(operations, new Refusal.NoSuchContainer());
            }
            Gap gap = gaps.get(ref);
            boolean resumes = gap != null
                    && operations.stream().map(Operation::command)
                            .anyMatch(new FileCommand.ResumeFile(ref, gap.from)::equals);
            if (resumes) {
                return resumeQuarantinedFile(position, ref, operations);
            }
            ContainerFile.Applied result = files.containers().withOpenFile(ref,
                    file -> file.apply(position, operations));
            works.put(ref, result.work());
            usage.recordApplied(ref, result);
            return result.outcomes();
        } catch (DamagedFileException e) {
            usage.remove(ref);
            if (!gaps.containsKey(ref)) {
                LOG.error("bucket {} refuses {} operations: {}", ref, operations.size(), e.getMessage());
            }
            boolean elsewhere = damageHandler.requestRepair(ref);
            if (replaying || elsewhere) {
                // What follows must not be applied over the gap.
                files.containers().quarantine(ref, e);
                gaps.putIfAbsent(ref, new Gap(position.index(), e instanceof DamagedRowException && !replaying));
            }
            if (elsewhere) {
                byte[] answer = CommandCodec.encode(new Outcome.Unknown(files.containers().clientMessage(ref, e)));
                return operations.stream().map(_ -> answer).toList();
            }
            return refuseAll(operations, new Refusal.Damaged(files.containers().clientMessage(ref, e)));
        }
    }

    /** An abandoned bucket has no background work, and can only be dropped. */
    private static List<byte[]> applyAbandoned(ContainerRef ref, List<Operation> operations,
            Map<ContainerRef, ContainerWork> works) {
        List<byte[]> outcomes = new ArrayList<>();
        for (Operation operation : operations) {
            boolean drops = operation.command() instanceof FileCommand.DropFile;
            boolean applies = drops || operation.command() instanceof FileCommand.AbandonFile;
            if (applies) {
                works.put(ref, new ContainerWork(0, 0, OptionalLong.empty(), 0, 0, false, false, false, true, drops));
            }
            outcomes.add(CommandCodec.encode(
                    applies
                            ? new Outcome.Done()
                            : new Outcome.Refused(new Refusal.Damaged(ContainerFiles.LOST_BUCKET_MESSAGE))));
        }
        return outcomes;
    }

    /**
     * Moves the file past its gap, durably, so that no replay applies a part of it. The entry's other commands are
     * retried.
     */
    private List<byte[]> resumeQuarantinedFile(LogPosition position, ContainerRef ref, List<Operation> operations) {
        files.containers().endQuarantine(ref);
        ContainerFile.Applied _ = files.containers().withOpenFile(ref, file -> {
            ContainerFile.Applied skipped = file.apply(position, List.of());
            file.logged().flush();
            return skipped;
        });
        gaps.remove(ref);
        return operations.stream()
                .map(operation -> CommandCodec.encode(operation.command() instanceof FileCommand.ResumeFile
                        ? new Outcome.Done()
                        : new Outcome.Unknown("the bucket has a damaged row")))
                .toList();
    }

    /** Creates the file of a new container. Returns false if there is no such container. */
    private boolean createFile(LogPosition position, ContainerRef ref, List<Operation> operations) {
        return switch (files.index().fileState(ref)) {
            case DROPPED -> false;
            // Opening the missing file will report it as damaged.
            case MADE -> true;
            case NEVER -> {
                if (!(operations.getFirst().command() instanceof CreateFile create)) {
                    yield false;
                }
                // Create the file as of the previous entry, so that this entry still applies to it.
                files.containers().create(create, new LogPosition(position.term(), position.index() - 1),
                        operations.getFirst().time().toEpochMilli());
                yield true;
            }
        };
    }

    /**
     * The index decides, since members remove a dropped file at different times. A replay leaves a file alone that the
     * index knows.
     */
    private void recreateFile(LogPosition position, HistoryCommand.RecreateFile command, long time) {
        ContainerRef ref = command.container();
        if (files.index().fileState(ref) != WorkIndex.FileState.MADE && !files.index().isAhead(ref, position.index())) {
            files.containers().recreate(
                    new CreateFile(ref, command.account(), command.name(), command.site(), false, true),
                    new LogPosition(position.term(), position.index() - 1), time);
            usage.remove(ref);
            gaps.remove(ref);
        }
    }

    private static List<byte[]> refuseAll(List<Operation> operations, Refusal refusal) {
        byte[] answer = CommandCodec.encode(new Outcome.Refused(refusal));
        return operations.stream().map(_ -> answer).toList();
    }
}
