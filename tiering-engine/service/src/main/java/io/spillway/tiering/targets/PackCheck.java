package io.spillway.tiering.targets;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.LongStream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.evidence.PackEvidence;
import io.spillway.tier.targets.Target;

/**
 * Finds out whether the targets still have the packs that restored metadata points to. It lists each target once. For
 * one thread.
 */
public final class PackCheck {
    /** 200,000 packs, 3 TiB at their usual size: about a minute of listing, which a restore may cost. */
    private static final int MAX_PAGES = 200;

    private final Map<String, Target> targets;
    /** Maps each target to the sorted digests of its listed objects. */
    private final Map<String, long[]> listed = new HashMap<>();
    private final Map<String, String> unchecked = new TreeMap<>();
    private final Map<ContainerRef, String> unread = new HashMap<>();

    PackCheck(Map<String, Target> targets) {
        this.targets = targets;
    }

    /** Returns the targets, or pairs, that lack a pack which the bucket needs. */
    public Set<String> targetsMissingPacks(RemoteObjects objects, ContainerRef bucket) throws ObjectStoreException {
        Set<String> lacking = new TreeSet<>();
        List<RemoteObjects.Held> page = objects.page(bucket, 0, RemoteObjects.PAGE_SIZE);
        while (!page.isEmpty()) {
            for (RemoteObjects.Held held : page) {
                RemoteObject pack = held.object();
                if (held.versions() > 0 && !lacking.contains(pack.target())
                        && (held.proof().doubt().isPresent()
                                || TargetRecords.members(pack.target()).stream()
                                        .allMatch(member -> isPackMissing(member, pack)))) {
                    lacking.add(pack.target());
                }
                if (held.versions() > 0
                        && TargetRecords.members(pack.target()).stream().noneMatch(targets::containsKey)) {
                    unread.put(bucket, pack.target());
                }
            }
            page = objects.page(bucket, page.getLast().id(), RemoteObjects.PAGE_SIZE);
        }
        return lacking;
    }

    /** Returns, for each bucket, a target that holds some of its packs and that the restore could not read. */
    public Map<ContainerRef, String> unread() {
        return unread;
    }

    /** Returns, for each unchecked target, the reason why its packs were not checked. */
    public Map<String, String> unchecked() {
        return unchecked;
    }

    private boolean isPackMissing(String name, RemoteObject pack) {
        Target target = targets.get(name);
        if (target == null || unchecked.containsKey(name)) {
            return false;
        }
        // A shredded account's packs are lost on purpose.
        Optional<ExactRef> ref = target.resolve(pack).filter(target::canDecrypt).map(target::exactRef);
        try {
            return ref.isPresent() && Arrays.binarySearch(listing(target), digest(ref.get(), pack.length())) < 0
                    && !PackEvidence.isStored(target, pack);
        } catch (CloudException e) {
            unchecked.put(name, e.getMessage());
            return false;
        }
    }

    private long[] listing(Target target) throws CloudException {
        long[] known = listed.get(target.name());
        if (known == null) {
            LongStream.Builder digests = LongStream.builder();
            Optional<ListCursor> at = Optional.of(ListCursor.START);
            for (int pages = 0; at.isPresent(); pages++) {
                if (pages == MAX_PAGES) {
                    throw new CloudException.Refused("listing it", "it is too large to wait for");
                }
                Listing page = target.store().list("", at.get(), RemoteObjects.PAGE_SIZE);
                for (Listing.Item item : page.items()) {
                    if (item instanceof Listing.Stored stored) {
                        digests.add(digest(stored.ref(), stored.length()));
                    }
                }
                at = page.next();
            }
            known = digests.build().sorted().toArray();
            listed.put(target.name(), known);
        }
        return known;
    }

    private static long digest(ExactRef ref, long length) {
        return UUID.nameUUIDFromBytes((ref + " " + length).getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
    }
}
