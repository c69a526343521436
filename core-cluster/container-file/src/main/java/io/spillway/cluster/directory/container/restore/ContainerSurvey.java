package io.spillway.cluster.directory.container.restore;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.restore.DirectoryRebuild.LostObjectListener;
import io.spillway.cluster.api.restore.DirectoryRebuild.LostObjectListener.LostObject;
import io.spillway.cluster.api.transition.Cohort;
import io.spillway.cluster.api.transition.Cohort.Course;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.directory.container.history.HistoryBatches;
import io.spillway.cluster.directory.container.intent.Cohorts;
import io.spillway.cluster.directory.container.location.AvailableVolumes;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.location.MetachunkRow;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.PackTable;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.version.ExpiredTable;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;

/** Scans a restored container file for its volumes, targets and lost objects. Nobody may write to the file meanwhile. */
public final class ContainerSurvey implements AutoCloseable {
    private static final int PAGE_SIZE = 500;
    private static final byte[] LOWEST_KEY = new byte[0];

    private final Database file;

    public ContainerSurvey(Path path) {
        file = Database.openToRead(path, ContainerSchema.FORMAT);
    }

    /** The highest term of an owner of an open attempt or recall; 0 if there is none. */
    public long newestTerm() {
        AtomicLong newest = new AtomicLong();
        forEachCourse(course -> newest.accumulateAndGet(termOf(course.state()), Math::max));
        return newest.get();
    }

    private static long termOf(TransitionState state) {
        return switch (state) {
            case TransitionState.Attempted attempted -> attempted.attempt().owner().term();
            case TransitionState.Fetching fetching -> fetching.owner().term();
            case TransitionState.Fetched fetched -> fetched.owner().term();
            // spotless:off
            case TransitionState.Planned _, TransitionState.Committed _, TransitionState.Released _,
                    TransitionState.Recalled _, TransitionState.Abandoned _ ->
                0;
            // spotless:on
        };
    }

    private void forEachCourse(Consumer<Course> listener) {
        for (List<Cohort> page = Cohorts.listAfter(file, 0, PAGE_SIZE); !page.isEmpty(); page = Cohorts.listAfter(file,
                page.getLast().number(), PAGE_SIZE)) {
            page.forEach(cohort -> listener.accept(cohort.course()));
        }
    }

    /** Volumes that pointers and garbage notes name. */
    public Set<VolumeId> volumes() {
        Set<VolumeId> volumes = new HashSet<>();
        for (List<MetachunkRow> page = MetachunkTable.listWithChunkFiles(file, LOWEST_KEY, -1,
                PAGE_SIZE); !page
                        .isEmpty(); page = MetachunkTable.listWithChunkFiles(file, page.getLast().owner(),
                                page.getLast().index(), PAGE_SIZE)) {
            page.forEach(metachunk -> add(volumes,
                    metachunk.replicas().stream().filter(ChunkReplica::isMade).toList()));
        }
        forEachGarbageNote(note -> {
            if (note instanceof GarbageNote.LocalChunks chunks) {
                add(volumes, chunks.replicas());
            }
        });
        return volumes;
    }

    private static void add(Set<VolumeId> volumes, List<ChunkReplica> replicas) {
        replicas.forEach(replica -> volumes.add(replica.volume()));
    }

    /** Receives references to targets, possibly several for each target. */
    @FunctionalInterface
    public interface TargetListener {
        /**
         * Receives one reference to a target.
         *
         * @param versions the number of versions stored there; 0 for garbage or a move
         */
        void visitTarget(String name, String fingerprint, long versions);
    }

    /** Reports every target that a pack, a garbage note or an open move references. */
    public void reportTargets(TargetListener listener) {
        for (List<PackTable.PackRow> page = PackTable.listAfter(file, 0, PAGE_SIZE); !page.isEmpty(); page = PackTable
                .listAfter(file, page.getLast().id(), PAGE_SIZE)) {
            page.forEach(
                    pack -> listener.visitTarget(pack.object().target(), pack.object().fingerprint(), pack.versions()));
        }
        forEachGarbageNote(note -> {
            switch (note) {
                case GarbageNote.LocalChunks _,GarbageNote.ExpiredVersions _ -> {
                    // These notes reference no target.
                }
                case GarbageNote.RemoteBytes bytes ->
                    listener.visitTarget(bytes.remote().target(), bytes.remote().fingerprint(), 0);
                case GarbageNote.DeadBytes dead ->
                    listener.visitTarget(dead.remote().target(), dead.remote().fingerprint(),
                            0);
                case GarbageNote.RemoteAttempt attempt ->
                    listener.visitTarget(attempt.target(), attempt.fingerprint(), 0);
            }
        });
        forEachCourse(course -> {
            if (course.state() instanceof TransitionState.Open && course.movement() instanceof Movement.Tier tier) {
                listener.visitTarget(tier.target(), tier.fingerprint(), 0);
            }
        });
    }

    private void forEachGarbageNote(Consumer<GarbageNote> listener) {
        for (List<GarbageNote> page = GarbageTable.listAfter(file, 0, PAGE_SIZE); !page.isEmpty(); page = GarbageTable
                .listAfter(file,
                        page.getLast().id(), PAGE_SIZE)) {
            page.forEach(listener);
        }
    }

    /**
     * Reports every local-only version, including expired ones, whose data is missing from this file and the available
     * volumes.
     */
    public void reportLostObjects(ContainerName container, AvailableVolumes volumes, LostObjectListener listener)
            throws IOException {
        // Only chunk files and omitted bodies can be lost. SQLite rules both out far faster than a walk of the versions.
        if (file.queryFirst("""
                SELECT 1 FROM body WHERE length(bytes)=0
                UNION ALL SELECT 1 FROM metachunk WHERE pack IS NULL AND (local IS NOT NULL OR body IS NULL
                  OR NOT EXISTS (SELECT 1 FROM body b WHERE b.id=metachunk.body)) LIMIT 1""", _ -> true).isEmpty()) {
            return;
        }
        for (List<VersionRow> page = VersionTable.listAfter(file, LOWEST_KEY, LOWEST_KEY, PAGE_SIZE); !page
                .isEmpty(); page = VersionTable
                        .listAfter(file, page.getLast().keyBytes(), page.getLast().rawId(), PAGE_SIZE)) {
            reportLostObjects(container, volumes, page, listener);
        }
        for (List<VersionRow> page = NoncurrentTable.listAfter(file, LOWEST_KEY, PAGE_SIZE); !page
                .isEmpty(); page = NoncurrentTable.listAfter(
                        file,
                        page.getLast().rawId(), PAGE_SIZE)) {
            reportLostObjects(container, volumes, page, listener);
        }
        long now = Header.load(file).lastOperationMillis;
        for (List<VersionRow> page = ExpiredTable.listAfter(file, LOWEST_KEY, PAGE_SIZE); !page
                .isEmpty(); page = ExpiredTable
                        .listAfter(file, page.getLast().rawId(), PAGE_SIZE)) {
            // Of the history, only the versions from which this restore has fallen back are a loss that clients notice.
            reportLostObjects(container, volumes,
                    page.stream().filter(row -> !HistoryBatches.wasSetAsideBefore(file, row, now)).toList(), listener);
        }
    }

    private void reportLostObjects(ContainerName container, AvailableVolumes volumes, List<VersionRow> page,
            LostObjectListener listener)
            throws IOException {
        for (VersionRow version : page) {
            if (version.value().placement() == VersionRow.Placement.LOCAL
                    && MetachunkTable.hasLostMetachunk(file, version.rawId(), volumes)) {
                listener.onLost(new LostObject(container, version.key(), version.version(), version.size()));
            }
        }
    }

    @Override
    public void close() {
        file.close();
    }
}
