package io.spillway.cloud.api.pair;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.Generation;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.cloud.api.pair.PairTag.MirrorTag;
import io.spillway.cloud.api.timeout.TimeLimitedContent;
import io.spillway.line.Line;
import io.spillway.line.timeout.CallTimeout;
import org.jspecify.annotations.Nullable;

/**
 * Reads objects that are mirrored in two targets. A read uses the faster one, and fails over at the same offset after
 * an error or five seconds of silence. {@code stat} queries both.
 */
public final class PairedReader implements CloudReader {
    /** The placeholder ID of every upload to a pair. The members' real IDs are found by key. */
    static final String PAIR_UPLOAD_ID = "both";

    /** Even a distant target responds sooner, and a needless failover costs only one request. */
    private static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(5);

    private final List<Member> members;
    private final DamageListener damageListener;

    /** Is notified when a read finds a mirror missing or corrupt. */
    public interface DamageListener {
        /** @param member 0 for the first, 1 for the second */
        void onDamagedMirror(int member, CloudKey key);
    }

    /** Tracks a member's latency and outages, for all readers of the pair. */
    private static final class MemberHealth {
        /** A failed member is tried last for this long, because each request to it may time out. */
        private static final long OFFLINE_NANOS = Duration.ofMinutes(1).toNanos();
        /**
         * During an outage shorter than this, readers wait instead of starting an hours-long restore of the other
         * mirror.
         */
        private static final long SHORT_OUTAGE_NANOS = Duration.ofMinutes(10).toNanos();

        private final LongSupplier time;
        private final CallTimeout timeout;
        private final AtomicLong latencyNanos = new AtomicLong();
        private final AtomicLong offlineUntil;
        private final AtomicReference<Optional<Long>> offlineSince = new AtomicReference<>(Optional.empty());

        MemberHealth(LongSupplier time, Duration silent) {
            this.timeout = new CallTimeout(silent);
            this.time = time;
            this.offlineUntil = new AtomicLong(time.getAsLong());
        }

        boolean isPreferredTo(MemberHealth other) {
            return isOffline() == other.isOffline()
                    ? latencyNanos.get() <= other.latencyNanos.get()
                    : other.isOffline();
        }

        private boolean isOffline() {
            return timeout.hasAbandonedCalls() || time.getAsLong() - offlineUntil.get() < 0;
        }

        boolean isInShortOutage() {
            return offlineSince.get().filter(since -> time.getAsLong() - since < SHORT_OUTAGE_NANOS).isPresent();
        }

        void recordLatency(long took) {
            latencyNanos.updateAndGet(known -> known == 0 ? took : (7 * known + took) / 8);
            offlineUntil.set(time.getAsLong());
            offlineSince.set(Optional.empty());
        }

        /** Lowers the unused member's latency estimate, so that it is tried again after a few hundred reads. */
        void decayLatency() {
            latencyNanos.updateAndGet(known -> known - (known >> 7));
        }

        void markOffline() {
            offlineUntil.set(time.getAsLong() + OFFLINE_NANOS);
        }

        void recordFailure(CloudException why) {
            if (!isMissingOrCorrupt(why)) {
                long now = time.getAsLong();
                markOffline();
                if (why instanceof CloudException.Unavailable) {
                    offlineSince.updateAndGet(since -> since.or(() -> Optional.of(now)));
                }
            }
        }
    }

    /** @param index the position of the member's mirror in a {@link PairTag} */
    private record Member(int index, CloudReader reader, MemberHealth health) {}

    public PairedReader(CloudReader first, CloudReader second) {
        this(first, second, System::nanoTime, FAILOVER_TIMEOUT);
    }

    PairedReader(CloudReader first, CloudReader second, LongSupplier time, Duration silent) {
        this(List.of(new Member(0, first, new MemberHealth(time, silent)),
                new Member(1, second, new MemberHealth(time, silent))),
                (_, _) -> {});
    }

    private PairedReader(List<Member> members, DamageListener damageListener) {
        this.members = members;
        this.damageListener = damageListener;
    }

    /** Returns the network line of the first member that has one. */
    @Override
    public Optional<Line> line() {
        return members.stream().flatMap(member -> member.reader().line().stream()).findFirst();
    }

    public PairedReader withDamageListener(DamageListener listener) {
        return new PairedReader(members, listener);
    }

    /** Whether the error concerns the object itself, and not the target's availability. */
    static boolean isMissingOrCorrupt(CloudException why) {
        return why instanceof CloudException.NotFound || why instanceof CloudException.PreconditionFailed
                || why instanceof CloudException.Corrupt;
    }

    /**
     * Chooses the error to report when both members fail. Archived ranks first because the data can be restored, then
     * unavailable because it may still exist, then missing or corrupt.
     */
    static CloudException moreRecoverable(CloudException first, CloudException second) {
        return recoverabilityRank(second) > recoverabilityRank(first) ? second : first;
    }

    private static int recoverabilityRank(CloudException why) {
        return why instanceof CloudException.Archived ? 2 : isMissingOrCorrupt(why) ? 0 : 1;
    }

    @Override
    public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
        CloudRef exact = ref.generation() instanceof Generation.Newest ? stat(ref).ref().ref() : ref;
        return new PairedContent(new ReadCandidates(exact.key(), tag(exact)), range);
    }

    /** A member to read from, either by the original generation or by one that a repair wrote. */
    private record ReadCandidate(Member member, boolean originalGeneration) {}

    /** The remaining candidates for reading an object, best first. */
    private final class ReadCandidates {
        /** Each failover costs a request, so a member that keeps failing is dropped. */
        private static final int MAX_FAILOVERS = 16;

        private final CloudKey key;
        private final PairTag tag;
        private final Deque<ReadCandidate> remaining = new ArrayDeque<>();
        private @Nullable CloudException failure;
        /** The error of a member whose outage has only just begun. */
        private @Nullable CloudException shortOutageError;
        private @Nullable ReadCandidate current;
        private int failovers;
        /** After one timeout the read waits without a limit, because both members may just be slow. */
        private boolean timeoutDisabled;

        ReadCandidates(CloudKey key, PairTag tag) {
            this.key = key;
            this.tag = tag;
            Member first = members.getFirst();
            Member second = members.getLast();
            boolean inOrder = first.health().isPreferredTo(second.health());
            (inOrder ? second : first).health().decayLatency();
            remaining.add(new ReadCandidate(inOrder ? first : second, true));
            remaining.add(new ReadCandidate(inOrder ? second : first, true));
        }

        CloudContent open(ReadRange range) throws CloudException {
            while (!remaining.isEmpty()) {
                ReadCandidate candidate = remaining.remove();
                Member member = candidate.member();
                Optional<MirrorTag> half = tag.mirrors().get(member.index());
                if (half.isEmpty()) {
                    continue;
                }
                try {
                    long begun = member.health().time.getAsLong();
                    CallTimeout.Call<CloudContent, CloudException> open = () -> member.reader()
                            .open(candidate.originalGeneration()
                                    ? new CloudRef(key, half.get().generation())
                                    : findMirror(member.reader()::recorded, key, tag.length(), half.get()).ref().ref(),
                                    range);
                    CloudContent content = !timeoutDisabled && hasAlternative(member)
                            ? TimeLimitedContent.open(member.health().timeout, open,
                                    () -> requeueAfterTimeout(candidate))
                            : open.invoke();
                    member.health().recordLatency(member.health().time.getAsLong() - begun);
                    current = candidate;
                    return content;
                } catch (CloudException e) {
                    member.health().recordFailure(e);
                    if (candidate.originalGeneration() && (e instanceof CloudException.NotFound
                            || e instanceof CloudException.PreconditionFailed)) {
                        remaining.add(new ReadCandidate(member, false));
                        rememberError(e);
                    } else {
                        recordFailure(member, e);
                    }
                }
            }
            throw failure == null ? notFound(key) : failure;
        }

        private boolean hasAlternative(Member member) {
            return remaining.stream().map(ReadCandidate::member).anyMatch(other -> other.index() != member.index()
                    && tag.mirrors().get(other.index()).isPresent() && !other.health().timeout.hasAbandonedCalls());
        }

        /** Requeues a member that timed out, in case the other one fails. */
        private void requeueAfterTimeout(ReadCandidate candidate) {
            timeoutDisabled = true;
            remaining.add(candidate);
            candidate.member().health().markOffline();
        }

        private void recordFailure(Member member, CloudException why) {
            if (isMissingOrCorrupt(why)) {
                damageListener.onDamagedMirror(member.index(), key);
            } else if (member.health().isInShortOutage()) {
                shortOutageError = why;
            }
            rememberError(why);
        }

        private void rememberError(CloudException why) {
            failure = shortOutageError != null
                    ? shortOutageError
                    : failure == null
                            ? why
                            : moreRecoverable(failure,
                                    why);
        }

        /**
         * Records that the current body failed.
         *
         * @param advanced whether it delivered any bytes; if so, its member is requeued for ranges that the other lacks
         */
        void onBodyFailed(CloudException why, boolean advanced) {
            if (current != null) {
                recordFailure(current.member(), why);
                if (advanced && ++failovers < MAX_FAILOVERS) {
                    remaining.add(current);
                }
            }
        }
    }

    /** A download that fails over to the other mirror at the current offset. */
    private static final class PairedContent implements CloudContent {
        private final ReadCandidates candidates;
        private final ReadRange range;
        private final long length;
        private CloudContent content;
        private long position;
        /** The position at which the current body was opened. */
        private long begun;

        PairedContent(ReadCandidates candidates, ReadRange range) throws CloudException {
            this.candidates = candidates;
            this.range = range;
            this.content = candidates.open(range);
            this.length = content.length();
        }

        @Override
        public long length() {
            return length;
        }

        @Override
        public int read(ByteBuffer target) throws CloudException {
            if (position == length) {
                return -1;
            }
            int at = target.position();
            while (true) {
                try {
                    int read = content.read(target);
                    position += Math.max(0, read);
                    return read;
                } catch (CloudException e) {
                    target.position(at);
                    failOver(e);
                }
            }
        }

        @Override
        public boolean again(long bytes) throws CloudException {
            if (bytes > position) {
                return false;
            }
            position -= bytes;
            try {
                failOver(new CloudException.Corrupt("the bytes are damaged"));
                return true;
            } catch (CloudException e) {
                if (isMissingOrCorrupt(e)) {
                    return false;
                }
                throw e;
            }
        }

        private void failOver(CloudException why) throws CloudException {
            content.close();
            candidates.onBodyFailed(why, position > begun);
            begun = position;
            content = candidates.open(remainingRange());
        }

        private ReadRange remainingRange() {
            long offset = range instanceof ReadRange.Part part ? part.offset() : 0;
            return position == 0 ? range : ReadRange.of(offset + position, length - position);
        }

        @Override
        public void close() {
            content.close();
        }
    }

    /** Queries both members, because verifying one mirror says nothing about the other. */
    @Override
    public StoredObject stat(CloudRef ref) throws CloudException {
        return describeMirrors(ref, member -> member.reader()::stat);
    }

    @Override
    public StoredObject recorded(CloudRef ref) throws CloudException {
        return describeMirrors(ref, member -> member.reader()::recorded);
    }

    private StoredObject describeMirrors(CloudRef ref, Function<Member, MetadataLookup> request) throws CloudException {
        if (ref.generation() instanceof Generation.Newest) {
            return combineMirrors(request.apply(members.getFirst()).lookUp(ref), request.apply(members.getLast())
                    .lookUp(ref));
        }
        PairTag tag = tag(ref);
        Instant modified = Instant.MIN;
        for (Member member : members) {
            MirrorTag half = tag.mirrors().get(member.index()).orElseThrow(() -> notFound(ref.key()));
            Instant last = findMirror(request.apply(member), ref.key(), tag.length(), half).modified();
            modified = last.isAfter(modified) ? last : modified;
        }
        return new StoredObject(ref.key(), Optional.empty(), tag.toString(), tag.length(), tag.evidence(), modified);
    }

    /** Combines the descriptions of both mirrors, which must agree. */
    static StoredObject combineMirrors(StoredObject first, StoredObject second) throws CloudException {
        MirrorTag one = MirrorTag.of(first);
        MirrorTag other = MirrorTag.of(second);
        if (first.length() != second.length() || !one.agreesWith(other)) {
            throw new CloudException.Corrupt("\"" + first.key() + "\" differs between the two targets of the pair");
        }
        PairTag tag = new PairTag(first.length(), List.of(Optional.of(one), Optional.of(other)));
        return new StoredObject(first.key(), Optional.empty(), tag.toString(), first.length(), tag.evidence(),
                first.modified().isAfter(second.modified()) ? first.modified() : second.modified());
    }

    /** A metadata lookup: {@link CloudReader#stat}, or {@link CloudReader#recorded} if no verification is needed. */
    @FunctionalInterface
    interface MetadataLookup {
        StoredObject lookUp(CloudRef ref) throws CloudException;
    }

    /** Finds a member's mirror by generation, or by checksum if a repair has rewritten it. */
    static StoredObject findMirror(MetadataLookup member, CloudKey key, long length, MirrorTag half)
            throws CloudException {
        StoredObject stored;
        try {
            stored = member.lookUp(new CloudRef(key, half.generation()));
        } catch (CloudException.NotFound | CloudException.PreconditionFailed e) {
            StoredObject newest = member.lookUp(CloudRef.newest(key));
            if (matchesMirror(newest, length, half)) {
                return newest;
            }
            throw e;
        }
        if (!matchesMirror(stored, length, half)) {
            throw new CloudException.Corrupt("\"" + key + "\" does not match its recorded length and checksum");
        }
        return stored;
    }

    static boolean matchesMirror(StoredObject stored, long length, MirrorTag half) {
        return stored.length() == length && stored.evidence().equals(half.evidence());
    }

    private static CloudException.NotFound notFound(CloudKey key) {
        return new CloudException.NotFound("\"" + key + "\" is not in both targets of the pair");
    }

    private PairTag tag(CloudRef ref) throws CloudException {
        Optional<PairTag> tag = PairTag.of(ref.generation());
        if (tag.isEmpty()) {
            StoredObject there = stat(CloudRef.newest(ref.key()));
            throw ref.generation() instanceof Generation.Version
                    ? new CloudException.NotFound("\"" + ref.key() + "\" has no such version")
                    : new CloudException.PreconditionFailed("\"" + ref.key() + "\" is " + there.etag() + " now");
        }
        return tag.get();
    }

    /**
     * Lists objects in either target, so that lone mirrors can be deleted. It costs a request per mirror, and is meant
     * for a few keys.
     */
    @Override
    public Listing list(String prefix, ListCursor after, int limit) throws CloudException {
        requireLimit(limit);
        MergedListing<Listing.Stored> keys = new MergedListing<>(members.stream().map(Member::reader).toList(), after,
                (from, at) -> {
                    Listing page = from.list(prefix, at, limit);
                    return new MergedListing.Page<>(page.items().stream().filter(Listing.Stored.class::isInstance)
                            .map(Listing.Stored.class::cast).toList(), page.next());
                }, Listing.Stored::key);
        List<Listing.Item> items = new ArrayList<>();
        for (Optional<CloudKey> key = keys.peekKey(); items.size() < limit && key.isPresent(); key = keys.peekKey()) {
            items.add(item(key.get(), keys.consumeKey()));
        }
        return new Listing(items, keys.peekKey().map(_ -> new ListCursor.AfterKey(items.getLast().key())));
    }

    private Listing.Item item(CloudKey key, List<Optional<Listing.Stored>> same) throws CloudException {
        List<Optional<MirrorTag>> halves = new ArrayList<>();
        long length = 0;
        Instant modified = Instant.MIN;
        for (Member member : members) {
            Optional<MirrorTag> half = Optional.empty();
            Optional<Listing.Stored> stored = same.get(member.index());
            if (stored.isPresent()) {
                half = Optional.of(mirrorTag(member, stored.get()));
                length = Math.max(length, stored.get().length());
                modified = stored.get().modified().isAfter(modified) ? stored.get().modified() : modified;
            }
            halves.add(half);
        }
        PairTag tag = new PairTag(length, halves);
        return new Listing.Stored(new ExactRef(key, new Generation.Tagged(tag.toString())), length, modified);
    }

    /**
     * A mirror that has corrupt metadata or is being deleted gets a tag without a checksum, which suffices to delete
     * it.
     */
    private static MirrorTag mirrorTag(Member member, Listing.Stored stored) throws CloudException {
        try {
            return MirrorTag.of(member.reader().recorded(stored.ref().ref()));
        } catch (CloudException.NotFound | CloudException.PreconditionFailed | CloudException.Corrupt _) {
            return new MirrorTag(stored.ref().generation(), Optional.empty());
        }
    }

    @Override
    public Optional<String> undeleteAdvice(CloudKey key) throws CloudException {
        Optional<String> first = members.getFirst().reader().undeleteAdvice(key);
        return first.isPresent() ? first : members.getLast().reader().undeleteAdvice(key);
    }

    /** Lists one upload for each key that has any in either target. */
    @Override
    public UploadListing uploads(String prefix, ListCursor after, int limit) throws CloudException {
        requireLimit(limit);
        MergedListing<UploadListing.Open> keys = new MergedListing<>(members.stream().map(Member::reader).toList(),
                after,
                (from, at) -> {
                    UploadListing page = from.uploads(prefix, at, limit);
                    return new MergedListing.Page<>(page.uploads(), page.next());
                }, open -> open.upload().key());
        List<UploadListing.Open> uploads = new ArrayList<>();
        while (uploads.size() < limit && keys.peekKey().isPresent()) {
            UploadListing.Open open = keys.consumeKey().stream().flatMap(Optional::stream).findFirst().orElseThrow();
            uploads.add(new UploadListing.Open(new UploadId(open.upload().key(), PAIR_UPLOAD_ID), open.begun()));
        }
        return new UploadListing(uploads,
                keys.peekKey().map(_ -> new ListCursor.AfterKey(uploads.getLast().upload().key())));
    }

    private static void requireLimit(int limit) {
        if (limit < 1 || limit > 1000) {
            throw new IllegalArgumentException("a listing has 1 to 1000 items, not " + limit);
        }
    }
}
