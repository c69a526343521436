package io.spillway.tiering.targets;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.evidence.PackEvidence;
import io.spillway.tier.proof.RemoteVerifier;
import io.spillway.tier.targets.Target;

/**
 * Finds out whether the targets still have the packs that restored metadata points to. It lists each target once, and
 * for a rehearsal it also reads packs. For one thread.
 */
public final class PackCheck {
    /** A rehearsal reads about this much, and at least one pack of each bucket in each target. */
    private static final long SAMPLE_BYTES = 1L << 30;

    private final Map<String, Target> targets;
    private final Path scratch;
    private final Map<String, ListedPacks> listed = new HashMap<>();
    private final Map<String, String> failedTargets = new HashMap<>();
    private final Map<String, String> unchecked = new TreeMap<>();
    private final Map<ContainerRef, String> unread = new HashMap<>();
    /** Empty if no pack is read. */
    private Optional<DailyTurn> turn = Optional.empty();
    private long packs;
    private long read;
    private long archived;
    private Duration readingTime = Duration.ZERO;

    /**
     * What the check has covered.
     *
     * @param packs the packs that the restored buckets need, in the targets that could be opened
     * @param read those that were read and verified
     * @param archived those that were to be read, but are in an archive class
     * @param unchecked by target or bucket, why its packs were not all checked
     * @param unread by bucket, a target that holds some of its packs and could not be read
     */
    public record Coverage(long packs, long read, long archived, Duration readingTime, Map<String, String> unchecked,
            Map<ContainerRef, String> unread) {}

    /** The state of one copy of a pack, from best to worst. A mirrored pack has that of its better copy. */
    private enum State {
        READ,
        LISTED,
        ARCHIVED,
        SHREDDED,
        UNKNOWN,
        BAD
    }

    public PackCheck(Map<String, Target> targets, Path scratch) {
        this.targets = targets;
        this.scratch = scratch;
    }

    public void readAll() {
        turn = Optional.of(new DailyTurn(1, 0));
    }

    /** Makes the check read all packs of these buckets, or today's share if they are large. */
    public void readSampleOf(RemoteObjects objects, List<ContainerRef> buckets, Instant now) {
        long bytes = 0;
        for (ContainerRef bucket : buckets) {
            try {
                bytes += objects.usageByTarget(bucket).values().stream().mapToLong(RemoteObjects.RemoteUsage::bytes)
                        .sum();
            } catch (ObjectStoreException _) {
                // The check of that bucket reports it.
            }
        }
        turn = Optional.of(DailyTurn.of(bytes, SAMPLE_BYTES, now));
    }

    /** Returns the targets, or pairs, in which a pack that the bucket needs is missing or damaged. */
    public Set<String> targetsWithBadPacks(RemoteObjects objects, ContainerRef bucket, String name) {
        Set<String> bad = new TreeSet<>();
        Set<String> elsewhere = new HashSet<>();
        Map<String, List<RemoteObjects.Held>> groups = new HashMap<>();
        try {
            List<RemoteObjects.Held> page = objects.page(bucket, 0, RemoteObjects.PAGE_SIZE);
            for (; !page.isEmpty(); page = objects.page(bucket, page.getLast().id(), RemoteObjects.PAGE_SIZE)) {
                for (RemoteObjects.Held held : page.stream().filter(each -> each.versions() > 0).toList()) {
                    var group = groups.computeIfAbsent(held.object().target(), _ -> new ArrayList<>());
                    group.add(held);
                    if (group.size() == turn.map(DailyTurn::groupSize).orElse(1)) {
                        checkGroup(group, bad, elsewhere);
                        group.clear();
                    }
                }
            }
            groups.values().forEach(group -> checkGroup(group, bad, elsewhere));
        } catch (ObjectStoreException e) {
            unchecked.put("bucket " + name, String.valueOf(e.getMessage()));
        }
        for (String target : elsewhere) {
            unread.put(bucket, target);
            TargetRecords.members(target).stream().filter(failedTargets::containsKey)
                    .forEach(member -> unchecked.put("target " + member, failedTargets.get(member)));
        }
        return bad;
    }

    private void checkGroup(List<RemoteObjects.Held> group, Set<String> bad, Set<String> elsewhere) {
        for (int i = 0; i < group.size(); i++) {
            RemoteObjects.Held held = group.get(i);
            State state = held.proof().doubt().isPresent()
                    ? State.BAD
                    : check(held.object(), turn.isPresent() && turn.get().positionAmong(group.size()) == i);
            if (state == State.BAD) {
                bad.add(held.object().target());
            } else if (state == State.UNKNOWN) {
                elsewhere.add(held.object().target());
            }
            packs += state == State.SHREDDED || state == State.UNKNOWN ? 0 : 1;
            read += state == State.READ ? 1 : 0;
            archived += state == State.ARCHIVED ? 1 : 0;
        }
    }

    public Coverage coverage() {
        return new Coverage(packs, read, archived, readingTime, unchecked, unread);
    }

    private State check(RemoteObject pack, boolean reads) {
        State best = State.BAD;
        for (String member : TargetRecords.members(pack.target())) {
            State state = checkCopy(member, pack, reads);
            if (state == State.READ || state == State.LISTED) {
                return state;
            }
            best = state.compareTo(best) < 0 ? state : best;
        }
        return best;
    }

    private State checkCopy(String name, RemoteObject pack, boolean reads) {
        Target target = targets.get(name);
        Optional<RemoteObject> copy = target == null ? Optional.empty() : target.resolve(pack);
        if (target == null || copy.isEmpty() || failedTargets.containsKey(name)) {
            return State.UNKNOWN;
        }
        if (!target.canDecrypt(copy.get())) {
            return target.isShredded(copy.get()) ? State.SHREDDED : State.UNKNOWN;
        }
        ExactRef ref = target.exactRef(copy.get());
        try {
            boolean isListed = listing(target).contains(ref, pack.length());
            if (!isListed && !PackEvidence.isStored(target, pack)) {
                return State.BAD;
            }
            // The repair of a mirror writes a new generation.
            return reads
                    ? read(target, isListed || pack.target().equals(name) ? ref.ref() : CloudRef.newest(ref.key()),
                            pack)
                    : State.LISTED;
        } catch (CloudException | IOException e) {
            failedTargets.put(name, String.valueOf(e.getMessage()));
            return State.UNKNOWN;
        }
    }

    private State read(Target target, CloudRef ref, RemoteObject pack) throws CloudException {
        long begun = System.nanoTime();
        try {
            RemoteVerifier.verifyAllBytes(target.store().recorded(ref),
                    target.reader().storedSource(ref, pack.length(), pack.crc32c()));
            return State.READ;
        } catch (CloudException.Archived _) {
            return State.ARCHIVED;
        } catch (CloudException.NotFound | CloudException.PreconditionFailed | CloudException.Corrupt _) {
            return State.BAD;
        } finally {
            readingTime = readingTime.plusNanos(System.nanoTime() - begun);
        }
    }

    private ListedPacks listing(Target target) throws CloudException, IOException {
        ListedPacks known = listed.get(target.name());
        if (known == null) {
            known = new ListedPacks(target.store(), scratch, ListedPacks.RUN_SIZE);
            listed.put(target.name(), known);
        }
        return known;
    }
}
