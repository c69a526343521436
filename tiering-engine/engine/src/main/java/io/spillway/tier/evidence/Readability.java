package io.spillway.tier.evidence;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.ProtectionQueue;
import io.spillway.cluster.api.history.ProtectionQueue.Standing;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.LocalChunks;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;

/**
 * Determines whether versions can be read. A version needs its encryption key, and either its chunks or its pack. A
 * large object also needs its {@link Segments}, and a restore needs the backups that {@link RecoveryClaims} checks.
 *
 * @param destroyedKeys the IDs of the keys of shredded accounts
 */
public record Readability(Candidates candidates, History history, ProtectionQueue queue, LocalChunks chunks,
        PackEvidence packs, Segments segments, ObjectReader reader, AlarmBook alarms,
        Supplier<Set<String>> destroyedKeys) {
    /** More lost versions than this come from a lost volume, which is known without the queue. */
    private static final int MAX_MARKED_LOST = 10_000;
    private static final RequestContext CONTEXT = new RequestContext(
            new RequestContext.Principal.SystemPrincipal("audit"), "readability", Instant.MAX);

    /** Returns the versions known to be unreadable, without calling a target. */
    public Map<VersionId, Loss> findLosses(ContainerEntry bucket, List<Candidate> versions)
            throws ObjectStoreException {
        Map<VersionId, Loss> faults = localFaults(bucket.ref(), versions);
        Function<Held, Optional<Loss>> known = packs.knownLossLookup();
        // Thousands of small versions share one pack.
        Map<Held, Optional<Loss>> byPack = new HashMap<>();
        Set<String> destroyed = destroyedKeys.get();
        boolean doubts = packs.mayBeDamaged(bucket.ref());
        Map<VersionId, Loss> losses = new HashMap<>();
        for (Candidate version : versions) {
            VersionId id = version.generation().version();
            boolean local = version.local() && !faults.containsKey(id);
            Optional<Loss> loss = Optional.ofNullable(faults.get(id));
            if (version.target().isPresent() && (!local || doubts)) {
                loss = packs.objects().findByVersion(bucket.ref(), id)
                        .flatMap(pack -> byPack.computeIfAbsent(pack, known)
                                .or(() -> alarms
                                        .corruptInTargetSince(new AlarmBook.Version(bucket.ref(), version.generation()))
                                        .map(since -> Loss.of(Loss.Kind.ALTERED, pack, since))));
                // A scrub records no damage of chunks that have a remote copy, so they are read once that has failed.
                if (loss.isPresent() && local && verifyLocalBytes(bucket.ref(), version).orElse(true)) {
                    loss = Optional.empty();
                }
            }
            if (loss.isEmpty() && !destroyed.isEmpty()) {
                loss = candidates.stat(bucket, version.generation()).flatMap(stat -> Envelope.of(stat.attributes()))
                        .flatMap(Envelope::builtInKeyId).filter(destroyed::contains)
                        .map(_ -> Loss.of(Loss.Kind.SHREDDED));
            }
            loss.ifPresent(found -> losses.put(id, found));
        }
        return losses;
    }

    /** The versions among these whose bytes are known to be damaged or gone. */
    public Set<VersionId> findLost(ContainerEntry bucket, List<ObjectStat> objects) throws ObjectStoreException {
        boolean hasSigns = hasSignsOfDamage(bucket.ref());
        Map<VersionId, Candidate> current = candidates
                .current(bucket.ref(), objects.stream().map(object -> object.ref().key()).distinct().toList()).stream()
                .flatMap(Optional::stream)
                .collect(Collectors.toMap(version -> version.generation().version(), version -> version));
        List<Candidate> versions = new ArrayList<>();
        for (ObjectStat object : objects) {
            Optional<Candidate> version = current.containsKey(object.version())
                    ? Optional.of(current.get(object.version()))
                    : candidates.findVersion(bucket.ref(), object.ref().key(), object.version());
            version.filter(found -> hasSigns || found.local()).ifPresent(versions::add);
        }
        return findLosses(bucket, versions).entrySet().stream().filter(loss -> loss.getValue().isDamage())
                .map(Map.Entry::getKey).collect(Collectors.toSet());
    }

    /** False if a walk over the bucket would find no damage. */
    public boolean mayHaveDamage(ContainerRef bucket) throws ObjectStoreException {
        return chunks.mayHaveFaults() || hasSignsOfDamage(bucket);
    }

    /** Returns whether an audit, a read or a move has found damage. Without that, only a volume can have lost a version. */
    private boolean hasSignsOfDamage(ContainerRef bucket) throws ObjectStoreException {
        return packs.mayBeDamaged(bucket) || !suspectVersions(bucket).isEmpty() || !markedLost(bucket).isEmpty();
    }

    /** The versions that the volumes should hold and cannot serve, whether or not a target has a copy. */
    public Map<VersionId, Loss> localFaults(ContainerRef bucket, List<Candidate> versions) throws ObjectStoreException {
        List<Candidate> local = versions.stream().filter(Candidate::local).toList();
        Map<VersionId, Loss> faults = new HashMap<>();
        if (local.isEmpty()) {
            return faults;
        }
        if (chunks.mayHaveFaults()) {
            chunks.faults(bucket, local.stream().map(Candidate::generation).toList())
                    .forEach((version, fault) -> faults.put(version, Loss.of(Loss.Kind.valueOf(fault.name()))));
        }
        Set<Generation> suspects = suspectVersions(bucket);
        Set<VersionId> marked = markedLost(bucket);
        for (Candidate version : local) {
            VersionId id = version.generation().version();
            if (!faults.containsKey(id) && (marked.contains(id) || suspects.contains(version.generation()))
                    && !verifyLocalBytes(bucket, version).orElse(!marked.contains(id))) {
                faults.put(id, Loss.of(Loss.Kind.DAMAGED));
            }
        }
        return faults;
    }

    /** The versions that a move on this node has failed to read. */
    public Set<Generation> suspectVersions(ContainerRef bucket) {
        return alarms.versionsWithAlarms().stream().filter(version -> version.container().equals(bucket))
                .map(AlarmBook.Version::generation).collect(Collectors.toSet());
    }

    /** The protection queue remembers failed reads across restarts, and for the other nodes. */
    private Set<VersionId> markedLost(ContainerRef bucket) throws ObjectStoreException {
        return history.state(bucket).target().isEmpty()
                ? Set.of()
                : queue.listQueued(bucket, Standing.LOST, Instant.EPOCH, Optional.empty(), MAX_MARKED_LOST).stream()
                        .map(queued -> queued.version().generation().version()).collect(Collectors.toSet());
    }

    /** Reads the local bytes. Empty if a volume is offline, or the version was deleted meanwhile. */
    private Optional<Boolean> verifyLocalBytes(ContainerRef bucket, Candidate version) throws ObjectStoreException {
        try {
            return Optional.of(chunks.isIntact(bucket, version.generation()));
        } catch (ObjectStoreException.Unavailable | ObjectStoreException.NoSuchVersion _) {
            return Optional.empty();
        }
    }

    public Probe probe() {
        return new Probe(this);
    }

    /** Adds fresh evidence from the targets, for a caller that is about to rely on versions. For one thread. */
    public static final class Probe {
        /** The cache can be small, because only neighbouring keys share packs. */
        private static final int MAX_CACHED_PROBES = 10_000;

        private final Readability known;
        private final Map<RemoteObject, Optional<Loss>> probeResults = new HashMap<>();
        private final Set<String> unreachableTargets = ConcurrentHashMap.newKeySet();

        private Probe(Readability known) {
            this.known = known;
        }

        /**
         * Returns the unreadable versions. It samples local-only versions, checks each pack of remote-only versions
         * once, and reads the versions in partly damaged packs.
         */
        public Map<VersionId, Loss> findLosses(ContainerEntry bucket, List<Candidate> versions)
                throws ObjectStoreException {
            Map<VersionId, Loss> losses = known.findLosses(bucket, versions);
            for (Candidate version : versions) {
                if (version.local() && version.target().isEmpty() && !losses.containsKey(version.generation().version())
                        && !known.chunks.passesSample(bucket.ref(), version.generation())) {
                    losses.put(version.generation().version(), Loss.of(Loss.Kind.DAMAGED));
                }
            }
            List<Candidate> remote = versions.stream().filter(version -> version.target().isPresent()).toList();
            Map<VersionId, Loss> faults = known.localFaults(bucket.ref(), remote);
            Map<VersionId, Held> needed = new HashMap<>();
            for (Candidate version : remote) {
                VersionId id = version.generation().version();
                Loss loss = losses.get(id);
                if (loss == null && (!version.local() || faults.containsKey(id))) {
                    known.packs.objects().findByVersion(bucket.ref(), id).ifPresent(pack -> needed.put(id, pack));
                } else if (loss != null && loss.kind() == Loss.Kind.ALTERED && canReadFully(bucket,
                        version.generation())) {
                    losses.remove(id);
                }
            }
            if (probeResults.size() > MAX_CACHED_PROBES) {
                probeResults.clear();
            }
            probeResults.putAll(known.packs.probe(
                    needed.values().stream().filter(pack -> !probeResults.containsKey(pack.object())).distinct()
                            .toList(),
                    unreachableTargets));
            needed.forEach((id, pack) -> probeResults.getOrDefault(pack.object(), Optional.empty())
                    .ifPresent(loss -> losses.put(id, loss)));
            return losses;
        }

        private boolean canReadFully(ContainerEntry bucket, Generation version) {
            try (ObjectContent content = known.reader.get(CONTEXT,
                    ObjectRef.current(bucket.name(), version.key()).atVersion(version.version()))) {
                content.verify(() -> {});
                return true;
            } catch (ObjectStoreException | IOException _) {
                return false;
            }
        }
    }
}
