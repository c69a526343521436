package io.spillway.cloud.api.pair;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.ChecksumCalculation;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.ForwardingCloudReader;
import io.spillway.cloud.api.Generation;
import io.spillway.cloud.api.LastByte;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.StoredSource;
import io.spillway.cloud.api.TargetCapabilities;
import io.spillway.cloud.api.TargetCapabilities.Archives;
import io.spillway.cloud.api.TargetCapabilities.Evidence;
import io.spillway.cloud.api.TargetCapabilities.Locks;
import io.spillway.cloud.api.TargetCapabilities.StatEvidence;
import io.spillway.cloud.api.TargetCapabilities.Versions;
import io.spillway.cloud.api.TargetIdentity;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.cloud.api.pair.PairTag.MirrorTag;
import org.jspecify.annotations.Nullable;

/**
 * Mirrors each object to two targets under the same key. An object exists when both have it; a lone mirror appears only
 * in listings, so that it can be deleted. Versions are hidden, and equal bytes under one key count as one object.
 */
public final class PairedCloudStore extends ForwardingCloudReader implements CloudStore {
    private final List<CloudStore> members;
    private final PairedReader reader;
    /** Cached, because it costs a call to each member. */
    private volatile @Nullable TargetCapabilities capabilities;

    public PairedCloudStore(CloudStore first, CloudStore second) {
        var reader = new PairedReader(first, second);
        super(reader);
        this.members = List.of(first, second);
        this.reader = reader;
    }

    /** Returns the pair's reader, which can report damaged mirrors. */
    public PairedReader reader() {
        return reader;
    }

    @Override
    public TargetIdentity identity() {
        return TargetIdentity.pair(members.getFirst().identity().fingerprint(),
                members.getLast().identity().fingerprint());
    }

    @Override
    public TargetCapabilities capabilities() throws CloudException {
        TargetCapabilities known = capabilities;
        if (known == null) {
            known = combineCapabilities(members.getFirst().capabilities(), members.getLast().capabilities());
            capabilities = known;
        }
        return known;
    }

    private static TargetCapabilities combineCapabilities(TargetCapabilities first, TargetCapabilities second) {
        Set<PutCondition.Kind> conditions = EnumSet.copyOf(first.conditions());
        conditions.retainAll(second.conditions());
        // A compare-and-swap could succeed on one member and fail on the other.
        conditions.remove(PutCondition.Kind.IF_VERSION);
        boolean again = first.evidence().stat() == StatEvidence.READ_AGAIN
                || second.evidence().stat() == StatEvidence.READ_AGAIN;
        return new TargetCapabilities(Versions.NONE, conditions,
                new Evidence(preferCrc32c(first.evidence().small(), second.evidence().small()),
                        preferCrc32c(first.evidence().large(), second.evidence().large()),
                        again ? StatEvidence.READ_AGAIN : StatEvidence.STORED),
                first.parts().resumableFrom() <= second.parts().resumableFrom() ? first.parts() : second.parts(),
                Math.min(first.maxObjectBytes(), second.maxObjectBytes()),
                first.archives() == Archives.NONE ? second.archives() : first.archives(),
                first.locks() == Locks.NONE ? second.locks() : first.locks());
    }

    /** Must make the same choice as {@link PairTag#evidence}. */
    private static Checksum.Algorithm preferCrc32c(Checksum.Algorithm first, Checksum.Algorithm second) {
        return second == Checksum.Algorithm.CRC32C ? second : first;
    }

    @Override
    public List<TargetFinding> inspect() throws CloudException {
        List<TargetFinding> findings = new ArrayList<>(members.getFirst().inspect());
        findings.addAll(members.getLast().inspect());
        return findings;
    }

    /**
     * Writes the mirrors sequentially, since objects already upload concurrently. If the second write fails, the first
     * mirror stays invisible, and a resumed put reuses it.
     */
    @Override
    public StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
            throws CloudException, IOException {
        if (!capabilities().supports(condition.kind())) {
            throw new CloudException.Refused("storing \"" + key + "\" in " + identity(),
                    "a pair of targets cannot keep the condition " + condition.kind());
        }
        boolean resumed = journal.find().isPresent();
        List<Optional<UploadId>> open = new ArrayList<>();
        for (CloudStore member : members) {
            open.add(resumed ? uploads(member, key).stream().findFirst() : Optional.empty());
        }
        boolean[] recorded = {open.stream().anyMatch(Optional::isPresent)};
        List<StoredObject> stored = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            CloudStore member = members.get(i);
            Optional<StoredObject> there = resumed ? findCompletedMirror(member, key, source) : Optional.empty();
            stored.add(there.isPresent()
                    ? there.get()
                    : put(member, key, source, condition, new MemberJournal(key, journal, open.get(i), recorded)));
        }
        if (journal.find().isPresent()) {
            journal.clear();
        }
        return PairedReader.combineMirrors(stored.getFirst(), stored.getLast());
    }

    private static StoredObject put(CloudStore member, CloudKey key, CloudSource source, PutCondition condition,
            MemberJournal journal) throws CloudException, IOException {
        try {
            return member.put(key, source, condition, journal);
        } catch (CloudException | IOException e) {
            journal.onPutFailed();
            throw e;
        }
    }

    private static Optional<StoredObject> findCompletedMirror(CloudStore member, CloudKey key, CloudSource source)
            throws CloudException, IOException {
        try {
            StoredObject there = member.stat(CloudRef.newest(key));
            LastByte.require(member::open, there.ref().ref(), there.length());
            Optional<Checksum> evidence = there.evidence();
            return there.length() == source.length() && evidence.isPresent()
                    && (evidence.get().equals(Checksum.crc32c(source.crc32c()))
                            || evidence.get().equals(ChecksumCalculation.like(evidence.get(), source)))
                                    ? Optional.of(there)
                                    : Optional.empty();
        } catch (CloudException.NotFound | CloudException.Corrupt _) {
            return Optional.empty();
        }
    }

    private static List<UploadId> uploads(CloudStore member, CloudKey key) throws CloudException {
        return member.uploads(key.value(), ListCursor.START, MAX_DELETES).uploads().stream()
                .map(UploadListing.Open::upload).filter(upload -> upload.key().equals(key)).toList();
    }

    /**
     * One member's view of the pair's journal. That records only that uploads are open; their IDs are found by listing.
     */
    private static final class MemberJournal implements UploadJournal {
        private final CloudKey key;
        private final UploadJournal journal;
        private final boolean[] recorded;
        private Optional<UploadId> open;
        private boolean cleared;

        MemberJournal(CloudKey key, UploadJournal journal, Optional<UploadId> open, boolean[] recorded) {
            this.key = key;
            this.journal = journal;
            this.open = open;
            this.recorded = recorded;
        }

        @Override
        public void record(UploadId upload) throws IOException {
            if (!recorded[0]) {
                journal.record(new UploadId(key, PairedReader.PAIR_UPLOAD_ID));
                recorded[0] = true;
            }
            open = Optional.of(upload);
        }

        @Override
        public Optional<UploadId> find() {
            return open;
        }

        /** Leaves the pair's journal, which is cleared when both members have the object. */
        @Override
        public void clear() {
            open = Optional.empty();
            cleared = true;
        }

        /** Clears the pair's journal if the member abandoned its upload, which then cannot be resumed. */
        void onPutFailed() throws IOException {
            if (cleared) {
                journal.clear();
            }
        }
    }

    @Override
    public List<Removal> delete(List<ExactRef> refs) throws CloudException {
        if (refs.size() > MAX_DELETES) {
            throw new IllegalArgumentException("at most " + MAX_DELETES + " removals in one call, not " + refs.size());
        }
        List<Removal> removals = new ArrayList<>();
        for (ExactRef ref : refs) {
            removals.add(delete(ref));
        }
        return removals;
    }

    /** Succeeds only if both members do. A retry deletes what remains. */
    private Removal delete(ExactRef ref) throws CloudException {
        if (ref.generation() instanceof Generation.Version) {
            return new Removal.Failed(ref, new CloudException.Refused("removing \"" + ref.key() + "\"",
                    "a pair of targets names no versions"));
        }
        Optional<PairTag> tag = PairTag.of(ref.generation());
        if (tag.isEmpty()) {
            return list(ref.key().value(), ListCursor.START, 1).items().stream()
                    .noneMatch(item -> item.key().equals(ref.key()))
                            ? new Removal.Gone(ref)
                            : new Removal.Failed(ref, new CloudException.PreconditionFailed(
                                    "\"" + ref.key() + "\" is another object now"));
        }
        Removal result = new Removal.Gone(ref);
        for (int i = 0; i < members.size(); i++) {
            Optional<MirrorTag> half = tag.get().mirrors().get(i);
            if (half.isPresent()) {
                Optional<CloudException> failure = delete(members.get(i), ref.key(), tag.get().length(), half.get());
                result = failure.<Removal>map(why -> new Removal.Failed(ref, why)).orElse(result);
            }
        }
        return result;
    }

    /** Deletes a member's mirror, and identical generations left by a repair or an old backup's pointer. */
    private static Optional<CloudException> delete(CloudStore member, CloudKey key, long length, MirrorTag half) {
        try {
            boolean versions = member.capabilities().versions() == Versions.KEPT
                    || member.capabilities().locks() == Locks.OUTLIVE_THEIR_KEY;
            Optional<ExactRef> next = Optional.of(new ExactRef(key, half.generation()));
            while (next.isPresent()) {
                ExactRef removed = next.get();
                Optional<CloudException> failure = member.delete(List.of(removed))
                        .getFirst() instanceof Removal.Failed(var _, var why)
                                ? Optional.of(why)
                                : Optional.empty();
                boolean replaced = failure.filter(CloudException.PreconditionFailed.class::isInstance).isPresent();
                next = replaced || (versions && failure.isEmpty())
                        ? findNewestMatching(member, key, length, half).filter(ref -> !ref.equals(removed))
                        : Optional.empty();
                if (failure.isPresent() && next.isEmpty()) {
                    return failure;
                }
            }
            return Optional.empty();
        } catch (CloudException e) {
            return Optional.of(e);
        }
    }

    private static Optional<ExactRef> findNewestMatching(CloudStore member, CloudKey key, long length, MirrorTag half)
            throws CloudException {
        try {
            StoredObject newest = member.recorded(CloudRef.newest(key));
            return half.evidence().isPresent() && PairedReader.matchesMirror(newest, length, half)
                    ? Optional.of(newest.ref())
                    : Optional.empty();
        } catch (CloudException.NotFound | CloudException.Corrupt _) {
            return Optional.empty();
        }
    }

    @Override
    public void cancel(UploadId upload) throws CloudException {
        if (upload.id().equals(PairedReader.PAIR_UPLOAD_ID)) {
            for (CloudStore member : members) {
                for (UploadId open : uploads(member, upload.key())) {
                    member.cancel(open);
                }
            }
        }
    }

    /** A member's mirror with its current restore state. */
    private record Mirror(CloudStore member, ExactRef ref, Readable readable) {
        int readinessRank() {
            return switch (readable) {
                case Readable.Always _ -> 3;
                case Readable.Until _ -> 2;
                case Readable.Soon _ -> 1;
                case Readable.Archived _ -> 0;
            };
        }
    }

    /** Returns the existing mirrors, the soonest readable first. Fails only if both members do. */
    private List<Mirror> findMirrors(ExactRef ref) throws CloudException {
        PairTag tag = PairTag.of(ref.generation())
                .orElseThrow(() -> new CloudException.NotFound("\"" + ref.key() + "\" is not an object of a pair"));
        List<Mirror> copies = new ArrayList<>();
        CloudException failure = new CloudException.NotFound("\"" + ref.key() + "\" is in neither target of the pair");
        for (int i = 0; i < members.size(); i++) {
            CloudStore member = members.get(i);
            Optional<MirrorTag> half = tag.mirrors().get(i);
            if (half.isPresent()) {
                try {
                    ExactRef there = PairedReader.findMirror(member::recorded, ref.key(), tag.length(), half.get())
                            .ref();
                    copies.add(new Mirror(member, there, member.readable(there)));
                } catch (CloudException e) {
                    failure = PairedReader.moreRecoverable(failure, e);
                }
            }
        }
        if (copies.isEmpty()) {
            throw failure;
        }
        copies.sort(Comparator.comparingInt(Mirror::readinessRank).reversed());
        return copies;
    }

    /** Returns the state of the mirror that is readable soonest. */
    @Override
    public Readable readable(ExactRef ref) throws CloudException {
        return findMirrors(ref).getFirst().readable();
    }

    /** Restores one mirror, trying the other member if the first refuses. */
    @Override
    public void restore(ExactRef ref, int days, Speed speed) throws CloudException {
        CloudException failure = null;
        for (Mirror copy : findMirrors(ref)) {
            if (!(copy.readable() instanceof Readable.Always)) {
                try {
                    copy.member().restore(copy.ref(), days, speed);
                    return;
                } catch (CloudException e) {
                    failure = e;
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** Opens a mirror's stored bytes as the source of a repair. */
    @FunctionalInterface
    public interface MirrorOpener {
        CloudSource open(CloudReader target, CloudRef object, long length, String crc32c) throws CloudException;
    }

    /** Reconstructs the object when neither mirror is intact. */
    private interface Reconstructor {
        CloudSource source(PairTag tag) throws CloudException, IOException;
    }

    /**
     * Reads both mirrors, and rewrites a missing or corrupt one from the other. If both are corrupt in different
     * places, both are rewritten. Corruption that preserves the CRC-32C goes undetected.
     *
     * @param crc32c the checksum of the stored bytes
     * @return whether a mirror was rewritten
     * @throws CloudException.Archived if the intact mirror must be restored first
     * @throws CloudException if the object is unrecoverable or a target is unavailable
     */
    public boolean repair(ExactRef ref, String crc32c) throws CloudException, IOException {
        return repair(ref, crc32c, StoredSource::new, tag -> reconstruct(ref.key(), tag, crc32c));
    }

    /**
     * Repairs an object with authenticated encryption, so that forged bytes are never accepted.
     *
     * @param authentic returns only authenticated bytes, from either mirror if given a pair
     */
    public boolean repair(ExactRef ref, String crc32c, MirrorOpener authentic) throws CloudException, IOException {
        return repair(ref, crc32c, authentic, tag -> authentic.open(reader, ref.ref(), tag.length(), crc32c));
    }

    private boolean repair(ExactRef ref, String crc32c, MirrorOpener opening, Reconstructor reconstructor)
            throws CloudException, IOException {
        PairTag tag = PairTag.of(ref.generation())
                .orElseThrow(() -> new CloudException.NotFound("\"" + ref.key() + "\" is not an object of a pair"));
        Optional<StoredObject> first = findIntactMirror(0, ref.key(), tag, crc32c, opening);
        Optional<StoredObject> second = findIntactMirror(1, ref.key(), tag, crc32c, opening);
        if (first.isPresent() && second.isPresent()) {
            return false;
        }
        if (first.isEmpty() && second.isEmpty()) {
            StoredObject repaired = rewriteMirror(members.getFirst(), ref.key(), reconstructor.source(tag));
            StoredObject _ = rewriteMirror(members.getLast(), ref.key(),
                    opening.open(members.getFirst(), repaired.ref().ref(), tag.length(), crc32c));
            return true;
        }
        StoredObject copy = first.or(() -> second).orElseThrow();
        CloudStore good = members.get(first.isPresent() ? 0 : 1);
        if (!canRead(good, copy)) {
            throw new CloudException.Archived("copying \"" + ref.key() + "\" from " + good.identity());
        }
        StoredObject _ = rewriteMirror(members.get(first.isPresent() ? 1 : 0), ref.key(),
                opening.open(good, copy.ref().ref(), copy.length(), crc32c));
        return true;
    }

    private static boolean canRead(CloudStore member, StoredObject copy) throws CloudException {
        return switch (member.readable(copy.ref())) {
            case Readable.Always _,Readable.Until _ -> true;
            case Readable.Archived _,Readable.Soon _ -> false;
        };
    }

    private CloudSource reconstruct(CloudKey key, PairTag tag, String crc32c) throws CloudException, IOException {
        List<StoredSource> copies = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            CloudStore member = members.get(i);
            MirrorTag half = tag.mirrors().get(i).orElseThrow(() -> bothMirrorsLost(key));
            try {
                copies.add(new StoredSource(member,
                        PairedReader.findMirror(member::recorded, key, tag.length(), half).ref().ref(), tag.length(),
                        crc32c));
            } catch (CloudException.NotFound | CloudException.PreconditionFailed | CloudException.Corrupt _) {
                throw bothMirrorsLost(key);
            }
        }
        try {
            return ReconstructedSource.of(copies.getFirst(), copies.getLast()).orElseThrow(() -> bothMirrorsLost(key));
        } catch (IOException e) {
            if (e.getCause() instanceof CloudException cause) {
                throw cause;
            }
            throw e;
        }
    }

    private static CloudException bothMirrorsLost(CloudKey key) {
        return new CloudException.Corrupt("\"" + key + "\" is missing or damaged in both targets of the pair");
    }

    /** Returns a member's mirror if it is intact. An archived mirror is judged by its stored checksum. */
    private Optional<StoredObject> findIntactMirror(int index, CloudKey key, PairTag tag, String crc32c,
            MirrorOpener opening)
            throws CloudException, IOException {
        Optional<MirrorTag> half = tag.mirrors().get(index);
        if (half.isEmpty()) {
            return Optional.empty();
        }
        CloudStore member = members.get(index);
        try {
            StoredObject copy = PairedReader.findMirror(member::recorded, key, tag.length(), half.get());
            LastByte.require(member::open, copy.ref().ref(), copy.length());
            Checksum wanted = Checksum.crc32c(crc32c);
            return !canRead(member, copy) || ChecksumCalculation
                    .like(wanted, opening.open(member, copy.ref().ref(), copy.length(), crc32c)).equals(wanted)
                            ? Optional.of(copy)
                            : Optional.empty();
        } catch (CloudException.NotFound | CloudException.PreconditionFailed | CloudException.Corrupt _) {
            return Optional.empty();
        } catch (IOException e) {
            if (e.getCause() instanceof CloudException cause && !PairedReader.isMissingOrCorrupt(cause)) {
                throw cause;
            }
            return Optional.empty();
        }
    }

    private static StoredObject rewriteMirror(CloudStore broken, CloudKey key, CloudSource copy)
            throws CloudException, IOException {
        InMemoryUploadJournal upload = new InMemoryUploadJournal();
        try {
            try {
                return broken.put(key, copy, PutCondition.ALWAYS, upload);
            } catch (CloudException.Archived _) {
                // The corrupt mirror is archived and cannot be overwritten.
                if (broken.delete(List.of(broken.recorded(CloudRef.newest(key)).ref()))
                        .getFirst() instanceof Removal.Failed failed) {
                    throw failed.reason();
                }
                return broken.put(key, copy, PutCondition.ALWAYS, upload);
            }
        } catch (CloudException | IOException e) {
            Optional<UploadId> left = upload.find();
            if (left.isPresent()) {
                broken.cancel(left.get());
            }
            throw e;
        }
    }

    @Override
    public void close() {
        members.forEach(CloudStore::close);
    }
}
