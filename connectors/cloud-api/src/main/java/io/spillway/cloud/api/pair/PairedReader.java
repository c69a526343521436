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
import io.spillway.cloud.api.pair.PairTag.Half;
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
    static final String UPLOAD = "both";

    /** Even a distant target responds sooner, and a needless failover costs only one request. */
    private static final Duration SILENT = Duration.ofSeconds(5);

    private final List<Member> members;
    private final Damage damage;

    /** Is notified when a read finds a mirror missing or corrupt. */
    public interface Damage {
        /** @param member 0 for the first, 1 for the second */
        void found(int member, CloudKey key);
    }

    /** Tracks a member's latency and outages, for all readers of the pair. */
    private static final class Distance {
        /** A failed member is tried last for this long, because each request to it may time out. */
        private static final long AWAY = Duration.ofMinutes(1).toNanos();
        /**
         * During an outage shorter than this, readers wait instead of starting an hours-long restore of the other
         * mirror.
         */
        private static final long BRIEF = Duration.ofMinutes(10).toNanos();

        private final LongSupplier time;
        private final CallTimeout timeout;
        private final AtomicLong nanos = new AtomicLong();
        private final AtomicLong awayUntil;
        private final AtomicReference<Optional<Long>> awaySince = new AtomicReference<>(Optional.empty());

        Distance(LongSupplier time, Duration silent) {
            this.timeout = new CallTimeout(silent);
            this.time = time;
            this.awayUntil = new AtomicLong(time.getAsLong());
        }

        boolean isNearerThan(Distance other) {
            return isAway() == other.isAway() ? nanos.get() <= other.nanos.get() : other.isAway();
        }

        private boolean isAway() {
            return timeout.hasLeftBehind() || time.getAsLong() - awayUntil.get() < 0;
        }

        boolean isBrieflyAway() {
            return awaySince.get().filter(since -> time.getAsLong() - since < BRIEF).isPresent();
        }

        void answered(long took) {
            nanos.updateAndGet(known -> known == 0 ? took : (7 * known + took) / 8);
            awayUntil.set(time.getAsLong());
            awaySince.set(Optional.empty());
        }

        /** Lowers the unused member's latency estimate, so that it is tried again after a few hundred reads. */
        void passedOver() {
            nanos.updateAndGet(known -> known - (known >> 7));
        }

        void stayAway() {
            awayUntil.set(time.getAsLong() + AWAY);
        }

        void failed(CloudException why) {
            if (!isDefinite(why)) {
                long now = time.getAsLong();
                stayAway();
                if (why instanceof CloudException.Unavailable) {
                    awaySince.updateAndGet(since -> since.or(() -> Optional.of(now)));
                }
            }
        }
    }

    /** @param index the position of the member's mirror in a {@link PairTag} */
    private record Member(int index, CloudReader reader, Distance distance) {}

    public PairedReader(CloudReader first, CloudReader second) {
        this(first, second, System::nanoTime, SILENT);
    }

    PairedReader(CloudReader first, CloudReader second, LongSupplier time, Duration silent) {
        this(List.of(new Member(0, first, new Distance(time, silent)),
                new Member(1, second, new Distance(time, silent))),
                (_, _) -> {});
    }

    private PairedReader(List<Member> members, Damage damage) {
        this.members = members;
        this.damage = damage;
    }

    /** Returns the network line of the first member that has one. */
    @Override
    public Optional<Line> line() {
        return members.stream().flatMap(member -> member.reader().line().stream()).findFirst();
    }

    public PairedReader telling(Damage listener) {
        return new PairedReader(members, listener);
    }

    /** Whether the error concerns the object itself, and not the target's availability. */
    static boolean isDefinite(CloudException why) {
        return why instanceof CloudException.NotFound || why instanceof CloudException.PreconditionFailed
                || why instanceof CloudException.Corrupt;
    }

    /**
     * Chooses the error to report when both members fail. Archived ranks first because the data can be restored, then
     * unavailable because it may still exist, then missing or corrupt.
     */
    static CloudException worthMore(CloudException first, CloudException second) {
        return hope(second) > hope(first) ? second : first;
    }

    private static int hope(CloudException why) {
        return why instanceof CloudException.Archived ? 2 : isDefinite(why) ? 0 : 1;
    }

    @Override
    public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
        CloudRef exact = ref.generation() instanceof Generation.Newest ? stat(ref).ref().ref() : ref;
        return new PairedContent(new Ways(exact.key(), tag(exact)), range);
    }

    /** A member to read from, either by the original generation or by one that a repair wrote. */
    private record Way(Member member, boolean asPut) {}

    /** The remaining candidates for reading an object, best first. */
    private final class Ways {
        /** Each failover costs a request, so a member that keeps failing is dropped. */
        private static final int CHANGES = 16;

        private final CloudKey key;
        private final PairTag tag;
        private final Deque<Way> left = new ArrayDeque<>();
        private @Nullable CloudException failure;
        /** The error of a member whose outage has only just begun. */
        private @Nullable CloudException brief;
        private @Nullable Way taken;
        private int changes;
        /** After one timeout the read waits without a limit, because both members may just be slow. */
        private boolean patient;

        Ways(CloudKey key, PairTag tag) {
            this.key = key;
            this.tag = tag;
            Member first = members.getFirst();
            Member second = members.getLast();
            boolean inOrder = first.distance().isNearerThan(second.distance());
            (inOrder ? second : first).distance().passedOver();
            left.add(new Way(inOrder ? first : second, true));
            left.add(new Way(inOrder ? second : first, true));
        }

        CloudContent open(ReadRange range) throws CloudException {
            while (!left.isEmpty()) {
                Way way = left.remove();
                Member member = way.member();
                Optional<Half> half = tag.halves().get(member.index());
                if (half.isEmpty()) {
                    continue;
                }
                try {
                    long begun = member.distance().time.getAsLong();
                    CallTimeout.Call<CloudContent, CloudException> open = () -> member.reader().open(way.asPut()
                            ? new CloudRef(key, half.get().generation())
                            : copy(member.reader()::recorded, key, tag.length(), half.get()).ref().ref(), range);
                    CloudContent content = !patient && hasOther(member)
                            ? TimeLimitedContent.open(member.distance().timeout, open, () -> silent(way))
                            : open.make();
                    member.distance().answered(member.distance().time.getAsLong() - begun);
                    taken = way;
                    return content;
                } catch (CloudException e) {
                    member.distance().failed(e);
                    if (way.asPut() && (e instanceof CloudException.NotFound
                            || e instanceof CloudException.PreconditionFailed)) {
                        left.add(new Way(member, false));
                        note(e);
                    } else {
                        failed(member, e);
                    }
                }
            }
            throw failure == null ? notFound(key) : failure;
        }

        private boolean hasOther(Member member) {
            return left.stream().map(Way::member).anyMatch(other -> other.index() != member.index()
                    && tag.halves().get(other.index()).isPresent() && !other.distance().timeout.hasLeftBehind());
        }

        /** Requeues a member that timed out, in case the other one fails. */
        private void silent(Way way) {
            patient = true;
            left.add(way);
            way.member().distance().stayAway();
        }

        private void failed(Member member, CloudException why) {
            if (isDefinite(why)) {
                damage.found(member.index(), key);
            } else if (member.distance().isBrieflyAway()) {
                brief = why;
            }
            note(why);
        }

        private void note(CloudException why) {
            failure = brief != null ? brief : failure == null ? why : worthMore(failure, why);
        }

        /**
         * Records that the current body failed.
         *
         * @param advanced whether it delivered any bytes; if so, its member is requeued for ranges that the other lacks
         */
        void broke(CloudException why, boolean advanced) {
            if (taken != null) {
                failed(taken.member(), why);
                if (advanced && ++changes < CHANGES) {
                    left.add(taken);
                }
            }
        }
    }

    /** A download that fails over to the other mirror at the current offset. */
    private static final class PairedContent implements CloudContent {
        private final Ways ways;
        private final ReadRange range;
        private final long length;
        private CloudContent content;
        private long position;
        /** The position at which the current body was opened. */
        private long begun;

        PairedContent(Ways ways, ReadRange range) throws CloudException {
            this.ways = ways;
            this.range = range;
            this.content = ways.open(range);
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
                    change(e);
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
                change(new CloudException.Corrupt("the bytes are damaged"));
                return true;
            } catch (CloudException e) {
                if (isDefinite(e)) {
                    return false;
                }
                throw e;
            }
        }

        private void change(CloudException why) throws CloudException {
            content.close();
            ways.broke(why, position > begun);
            begun = position;
            content = ways.open(rest());
        }

        private ReadRange rest() {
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
        return both(ref, member -> member.reader()::stat);
    }

    @Override
    public StoredObject recorded(CloudRef ref) throws CloudException {
        return both(ref, member -> member.reader()::recorded);
    }

    private StoredObject both(CloudRef ref, Function<Member, Question> request) throws CloudException {
        if (ref.generation() instanceof Generation.Newest) {
            return joined(request.apply(members.getFirst()).ask(ref), request.apply(members.getLast()).ask(ref));
        }
        PairTag tag = tag(ref);
        Instant modified = Instant.MIN;
        for (Member member : members) {
            Half half = tag.halves().get(member.index()).orElseThrow(() -> notFound(ref.key()));
            Instant last = copy(request.apply(member), ref.key(), tag.length(), half).modified();
            modified = last.isAfter(modified) ? last : modified;
        }
        return new StoredObject(ref.key(), Optional.empty(), tag.toString(), tag.length(), tag.evidence(), modified);
    }

    /** Combines the descriptions of both mirrors, which must agree. */
    static StoredObject joined(StoredObject first, StoredObject second) throws CloudException {
        Half one = Half.of(first);
        Half other = Half.of(second);
        if (first.length() != second.length() || !one.agreesWith(other)) {
            throw new CloudException.Corrupt("\"" + first.key() + "\" differs between the two targets of the pair");
        }
        PairTag tag = new PairTag(first.length(), List.of(Optional.of(one), Optional.of(other)));
        return new StoredObject(first.key(), Optional.empty(), tag.toString(), first.length(), tag.evidence(),
                first.modified().isAfter(second.modified()) ? first.modified() : second.modified());
    }

    /** A metadata lookup: {@link CloudReader#stat}, or {@link CloudReader#recorded} if no verification is needed. */
    @FunctionalInterface
    interface Question {
        StoredObject ask(CloudRef ref) throws CloudException;
    }

    /** Finds a member's mirror by generation, or by checksum if a repair has rewritten it. */
    static StoredObject copy(Question member, CloudKey key, long length, Half half) throws CloudException {
        StoredObject stored;
        try {
            stored = member.ask(new CloudRef(key, half.generation()));
        } catch (CloudException.NotFound | CloudException.PreconditionFailed e) {
            StoredObject newest = member.ask(CloudRef.newest(key));
            if (isCopy(newest, length, half)) {
                return newest;
            }
            throw e;
        }
        if (!isCopy(stored, length, half)) {
            throw new CloudException.Corrupt("\"" + key + "\" does not match its recorded length and checksum");
        }
        return stored;
    }

    static boolean isCopy(StoredObject stored, long length, Half half) {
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
        Merged<Listing.Stored> keys = new Merged<>(members.stream().map(Member::reader).toList(), after, (from, at) -> {
            Listing page = from.list(prefix, at, limit);
            return new Merged.Page<>(page.items().stream().filter(Listing.Stored.class::isInstance)
                    .map(Listing.Stored.class::cast).toList(), page.next());
        }, Listing.Stored::key);
        List<Listing.Item> items = new ArrayList<>();
        for (Optional<CloudKey> key = keys.at(); items.size() < limit && key.isPresent(); key = keys.at()) {
            items.add(item(key.get(), keys.take()));
        }
        return new Listing(items, keys.at().map(_ -> new ListCursor.AfterKey(items.getLast().key())));
    }

    private Listing.Item item(CloudKey key, List<Optional<Listing.Stored>> same) throws CloudException {
        List<Optional<Half>> halves = new ArrayList<>();
        long length = 0;
        Instant modified = Instant.MIN;
        for (Member member : members) {
            Optional<Half> half = Optional.empty();
            Optional<Listing.Stored> stored = same.get(member.index());
            if (stored.isPresent()) {
                half = Optional.of(half(member, stored.get()));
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
    private static Half half(Member member, Listing.Stored stored) throws CloudException {
        try {
            return Half.of(member.reader().recorded(stored.ref().ref()));
        } catch (CloudException.NotFound | CloudException.PreconditionFailed | CloudException.Corrupt _) {
            return new Half(stored.ref().generation(), Optional.empty());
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
        Merged<UploadListing.Open> keys = new Merged<>(members.stream().map(Member::reader).toList(), after,
                (from, at) -> {
                    UploadListing page = from.uploads(prefix, at, limit);
                    return new Merged.Page<>(page.uploads(), page.next());
                }, open -> open.upload().key());
        List<UploadListing.Open> uploads = new ArrayList<>();
        while (uploads.size() < limit && keys.at().isPresent()) {
            UploadListing.Open open = keys.take().stream().flatMap(Optional::stream).findFirst().orElseThrow();
            uploads.add(new UploadListing.Open(new UploadId(open.upload().key(), UPLOAD), open.begun()));
        }
        return new UploadListing(uploads,
                keys.at().map(_ -> new ListCursor.AfterKey(uploads.getLast().upload().key())));
    }

    private static void requireLimit(int limit) {
        if (limit < 1 || limit > 1000) {
            throw new IllegalArgumentException("a listing has 1 to 1000 items, not " + limit);
        }
    }
}
