package io.spillway.tier.evidence;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.targets.UndeleteLookup;

/** Lists the kept versions whose bytes are damaged or gone, wherever they were. */
public record LostVersions(Readability readability) {
    /** Buckets or pages of versions that one call looks at. */
    private static final int MAX_STEPS_PER_PAGE = 20;
    /** The packs of one bucket that a drill asks for. */
    private static final int MAX_PROBED = 1000;

    /**
    * A version that cannot be read.
    *
    * @param history whether only the bucket's history keeps it
    * @param remedy how to undelete its pack
    */
    public record LostVersion(ContainerName bucket, Generation version, boolean history, Loss loss,
            Optional<String> remedy) {}

    /**
     * A position in the listing. It includes the reference, because a deleted bucket may share its name with another.
     */
    public record Cursor(ContainerName name, ContainerRef bucket, KeptVersions at) {}

    /** One page of lost versions. An empty page need not be the last. */
    public record Page(List<LostVersion> versions, Optional<Cursor> next) {}

    public Page page(Optional<Cursor> from) throws ObjectStoreException {
        var buckets = new TreeMap<String, ContainerEntry>();
        KeptVersions.liveAndDeletedBuckets(readability.candidates())
                .forEach(bucket -> buckets.put(bucket.name().value() + " " + bucket.ref(), bucket));
        List<LostVersion> lost = new ArrayList<>();
        var undelete = new UndeleteLookup(readability.packs().targets());
        int steps = 0;
        for (ContainerEntry bucket : buckets.tailMap(from.map(at -> at.name.value() + " " + at.bucket).orElse(""))
                .values()) {
            Optional<KeptVersions> at = from.filter(cursor -> cursor.bucket.equals(bucket.ref())).map(Cursor::at)
                    .or(() -> Optional.of(KeptVersions.START));
            while (at.isPresent()) {
                if (steps++ == MAX_STEPS_PER_PAGE) {
                    return new Page(lost, Optional.of(new Cursor(bucket.name(), bucket.ref(), at.get())));
                }
                at = collect(bucket, at.get(), lost, undelete);
            }
        }
        return new Page(lost, Optional.empty());
    }

    private Optional<KeptVersions> collect(ContainerEntry bucket, KeptVersions at, List<LostVersion> lost,
            UndeleteLookup undelete)
            throws ObjectStoreException {
        try {
            if (!readability.mayHaveDamage(bucket.ref())) {
                return Optional.empty();
            }
            List<Candidate> page = at.readPage(readability.candidates(), bucket.ref());
            Map<VersionId, Loss> losses = readability.findLosses(bucket, page);
            // Without a history, what is set aside has expired, and the list of expired objects tells its state.
            boolean hasHistory = readability.history().state(bucket.ref()).since().isPresent();
            for (Candidate candidate : page) {
                Generation version = candidate.generation();
                Loss loss = losses.get(version.version());
                if (loss != null && loss.isDamage()) {
                    boolean aside = KeptVersions.isSetAside(readability.candidates(), bucket.ref(), version);
                    if (!aside || hasHistory) {
                        Optional<Held> missing = loss.kind() == Loss.Kind.MISSING
                                ? readability.packs().objects().findByVersion(bucket.ref(), version.version())
                                : Optional.empty();
                        lost.add(new LostVersion(bucket.name(), version, aside, loss,
                                missing.map(Held::object).flatMap(undelete::find)));
                    }
                }
            }
            return at.cursorAfter(page);
        } catch (ObjectStoreException.Damaged _) {
            // A bucket with damaged metadata has an alarm of its own.
            return Optional.empty();
        } catch (ObjectStoreException e) {
            if (KeptVersions.liveBuckets(readability.candidates()).contains(bucket)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Names the first object of a bucket that clients are known to be unable to read. */
    public Optional<String> firstKnownLoss(ContainerEntry bucket) throws ObjectStoreException {
        List<LostVersion> lost = new ArrayList<>();
        var undelete = new UndeleteLookup(readability.packs().targets());
        for (var at = Optional.of(KeptVersions.START); at.isPresent() && lost.isEmpty();) {
            at = collect(bucket, at.get(), lost, undelete);
            lost.removeIf(LostVersion::history);
        }
        return lost.stream().findFirst().map(first -> first.version.key() + " " + first.loss.describe());
    }

    /** Names the first object of a bucket that clients could not read. It also asks the targets for some packs. */
    public Optional<String> firstProblem(ContainerEntry bucket) throws ObjectStoreException {
        Optional<String> known = firstKnownLoss(bucket);
        if (known.isPresent()) {
            return known;
        }
        // A secondary does not audit the primary's targets, so it knows nothing of their packs.
        PackEvidence packs = readability.packs();
        List<Held> asked = packs.objects().page(bucket.ref(), 0, MAX_PROBED).stream()
                .filter(pack -> pack.versions() > 0).toList();
        Map<RemoteObject, Optional<Loss>> answers = packs.probe(asked, ConcurrentHashMap.newKeySet());
        for (Held pack : asked) {
            Optional<Loss> loss = answers.getOrDefault(pack.object(), Optional.empty());
            if (loss.isPresent()) {
                for (RemoteObjects.Packed packed : packs.objects().versionsIn(bucket.ref(), List.of(pack))) {
                    Generation version = packed.version().generation();
                    if (!packed.version().local()
                            && !KeptVersions.isSetAside(readability.candidates(), bucket.ref(), version)) {
                        return Optional.of(version.key() + " " + loss.get().describe());
                    }
                }
            }
        }
        return Optional.empty();
    }
}
