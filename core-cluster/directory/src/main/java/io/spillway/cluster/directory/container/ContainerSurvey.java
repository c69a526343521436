package io.spillway.cluster.directory.container;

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
import io.spillway.cluster.api.restore.DirectoryRebuild.LostObjects;
import io.spillway.cluster.api.restore.DirectoryRebuild.LostObjects.LostObject;
import io.spillway.cluster.api.transition.Cohort;
import io.spillway.cluster.api.transition.Cohort.Course;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.directory.sqlite.Database;

/** Scans a restored container file for its volumes, targets and lost objects. It needs exclusive access to the file. */
public final class ContainerSurvey implements AutoCloseable {
    private static final int PAGE = 500;
    private static final byte[] FIRST = new byte[0];

    private final Database file;

    public ContainerSurvey(Path path) {
        file = Database.openToRead(path, ContainerSchema.FORMAT);
    }

    /** The highest term of an owner of an open attempt or recall; 0 if there is none. */
    public long newestTerm() {
        AtomicLong newest = new AtomicLong();
        courses(course -> newest.accumulateAndGet(termOf(course.state()), Math::max));
        return newest.get();
    }

    private static long termOf(TransitionState state) {
        return switch (state) {
            case TransitionState.Attempted attempted -> attempted.attempt().owner().term();
            case TransitionState.Fetching fetching -> fetching.owner().term();
            case TransitionState.Fetched fetched -> fetched.owner().term();
            case TransitionState.Planned _,TransitionState.Committed _,TransitionState.Released _,TransitionState.Recalled _,TransitionState.Abandoned _ ->
                0;
        };
    }

    private void courses(Consumer<Course> told) {
        for (List<Cohort> page = Cohorts.behind(file, 0, PAGE); !page.isEmpty(); page = Cohorts.behind(file,
                page.getLast().number(), PAGE)) {
            page.forEach(cohort -> told.accept(cohort.course()));
        }
    }

    /** Volumes that pointers and garbage notes name. */
    public Set<VolumeId> volumes() {
        Set<VolumeId> volumes = new HashSet<>();
        for (List<MetachunkTable.Stored> page = MetachunkTable.inFiles(file, FIRST, -1, PAGE); !page
                .isEmpty(); page = MetachunkTable.inFiles(file, page.getLast().owner(), page.getLast().index(), PAGE)) {
            page.forEach(metachunk -> add(volumes,
                    metachunk.replicas().stream().filter(ChunkReplica::isMade).toList()));
        }
        notes(note -> {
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
    public interface Targets {
        /**
         * Receives one reference to a target.
         *
         * @param versions the number of versions stored there; 0 for garbage or a move
         */
        void target(String name, String fingerprint, long versions);
    }

    /** Reports every target that a pack, a garbage note or an open move references. */
    public void targets(Targets told) {
        for (List<PackTable.Stored> page = PackTable.behind(file, 0, PAGE); !page.isEmpty(); page = PackTable
                .behind(file, page.getLast().id(), PAGE)) {
            page.forEach(pack -> told.target(pack.object().target(), pack.object().fingerprint(), pack.versions()));
        }
        notes(note -> {
            switch (note) {
                case GarbageNote.LocalChunks _,GarbageNote.ExpiredVersions _ -> {
                    // These notes reference no target.
                }
                case GarbageNote.RemoteBytes bytes ->
                    told.target(bytes.remote().target(), bytes.remote().fingerprint(), 0);
                case GarbageNote.DeadBytes dead -> told.target(dead.remote().target(), dead.remote().fingerprint(), 0);
                case GarbageNote.RemoteAttempt attempt -> told.target(attempt.target(), attempt.fingerprint(), 0);
            }
        });
        courses(course -> {
            if (course.state() instanceof TransitionState.Open && course.movement() instanceof Movement.Tier tier) {
                told.target(tier.target(), tier.fingerprint(), 0);
            }
        });
    }

    private void notes(Consumer<GarbageNote> told) {
        for (List<GarbageNote> page = GarbageTable.all(file, 0, PAGE); !page.isEmpty(); page = GarbageTable.all(file,
                page.getLast().id(), PAGE)) {
            page.forEach(told);
        }
    }

    /**
     * Reports every local-only version, including expired ones, whose data is missing from this file and the available
     * volumes.
     */
    public void lost(ContainerName container, VolumesAtHand volumes, LostObjects told) throws IOException {
        for (List<VersionRow> page = VersionTable.behind(file, FIRST, FIRST, PAGE); !page.isEmpty(); page = VersionTable
                .behind(file, page.getLast().utf8(), page.getLast().raw(), PAGE)) {
            lost(container, volumes, page, told);
        }
        for (List<VersionRow> page = FormerTable.behind(file, FIRST, PAGE); !page.isEmpty(); page = FormerTable.behind(
                file,
                page.getLast().raw(), PAGE)) {
            lost(container, volumes, page, told);
        }
        long now = Header.load(file).time;
        for (List<VersionRow> page = ExpiredTable.behind(file, FIRST, PAGE); !page.isEmpty(); page = ExpiredTable
                .behind(file, page.getLast().raw(), PAGE)) {
            // Of the history, only the versions from which this restore has fallen back are a loss that clients notice.
            lost(container, volumes,
                    page.stream().filter(row -> !HistoryBatches.wasSetAsideBefore(file, row, now)).toList(), told);
        }
    }

    private void lost(ContainerName container, VolumesAtHand volumes, List<VersionRow> page, LostObjects told)
            throws IOException {
        for (VersionRow version : page) {
            if (version.value().placement() == VersionRow.Placement.LOCAL
                    && ContainerRefit.isLost(file, version.raw(), volumes)) {
                told.lost(new LostObject(container, version.key(), version.version(), version.size()));
            }
        }
    }

    @Override
    public void close() {
        file.close();
    }
}
