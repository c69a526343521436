package io.spillway.cloud.api.pair;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.cloud.api.CloudArchive.Readable;
import io.spillway.cloud.api.CloudArchive.Speed;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.ForwardingCloudStore;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.MeteredCloudStore.CloudOperation;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.TargetCapabilities.Versions;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.cloud.api.contract.ContractTarget;
import io.spillway.cloud.api.contract.PatternSource;
import io.spillway.cloud.api.fault.Fault;
import io.spillway.cloud.api.fault.FaultRule;
import io.spillway.cloud.api.fault.FaultyCloudStore;
import io.spillway.cloud.api.memory.InMemoryCloudStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

final class PairFaultTest {
    private static final CloudKey KEY = new CloudKey("a/pack");
    private static final Duration SOON = Duration.ofSeconds(1);

    private final CloudStore first = memory(Versions.NONE);
    private final CloudStore second = memory(Versions.NONE);
    private final PatternSource source = new PatternSource(10_000, 1);

    private static CloudStore memory(Versions versions) {
        return new InMemoryCloudStore(versions, EnumSet.allOf(PutCondition.Kind.class), InstantSource.system());
    }

    private static StoredObject put(CloudStore store, PatternSource source) throws Exception {
        return store.put(KEY, source, PutCondition.IF_ABSENT, new InMemoryUploadJournal());
    }

    private static byte[] read(CloudStore store, StoredObject object, ReadRange range) throws CloudException {
        try (CloudContent content = store.open(object.ref().ref(), range)) {
            return ContractTarget.rest(content, (int) content.length());
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 10000, 1", "0, 10000, 9999", "1000, 5000, 4000", "7, 3, 0", "9999, 1, 0"})
    void aBodyThatBreaksGoesOnFromTheOtherTargetWhereItWas(int offset, int length, int cut) throws Exception {
        StoredObject stored = put(new PairedCloudStore(first, second), source);
        FaultyCloudStore breaking = new FaultyCloudStore(first,
                FaultRule.onEvery(CloudOperation.OPEN, new Fault.CutBody(cut)));
        FaultyCloudStore whole = new FaultyCloudStore(second);
        assertThat(read(new PairedCloudStore(breaking, whole), stored, ReadRange.of(offset, length)))
                .isEqualTo(source.bytes(offset, length));
        assertThat(breaking.calls(CloudOperation.OPEN)).isEqualTo(1);
        assertThat(whole.calls(CloudOperation.OPEN)).isEqualTo(1);
    }

    /** Answers reads with headers alone. */
    private static FaultyCloudStore emptied(CloudStore store) {
        return new FaultyCloudStore(store, FaultRule.onEvery(CloudOperation.OPEN, new Fault.CutBody(0)));
    }

    @Test
    void aRepairRewritesAnEmptiedCopy() throws Exception {
        var large = new PatternSource(CloudStore.MULTIPART_THRESHOLD, 1);
        StoredObject stored = put(new PairedCloudStore(first, second), large);
        FaultyCloudStore emptied = emptied(first);

        assertThat(new PairedCloudStore(emptied, second).repair(stored.ref(), large.crc32c())).isTrue();
        assertThat(emptied.calls(CloudOperation.PUT)).isEqualTo(1);
    }

    @Test
    void aResumedPutDoesNotAdoptAnEmptiedCopy() throws Exception {
        var large = new PatternSource(CloudStore.MULTIPART_THRESHOLD, 1);
        put(first, large);
        FaultyCloudStore emptied = emptied(first);
        var journal = new InMemoryUploadJournal();
        journal.record(new UploadId(KEY, PairedReader.PAIR_UPLOAD_ID));

        new PairedCloudStore(emptied, second).put(KEY, large, PutCondition.ALWAYS, journal);

        assertThat(emptied.calls(CloudOperation.PUT)).isEqualTo(1);
    }

    @Test
    void listingAndDescribingVerifyNoBytes() throws Exception {
        StoredObject stored = put(new PairedCloudStore(first, second), source);
        CloudStore pair = new PairedCloudStore(new Damaged(first), second);
        assertThat(pair.recorded(stored.ref().ref()).ref()).isEqualTo(stored.ref());
        assertThat(pair.list("", ListCursor.START, 10).items()).singleElement()
                .extracting(item -> ((Listing.Stored) item).ref()).isEqualTo(stored.ref());
        assertThatThrownBy(() -> pair.stat(stored.ref().ref())).isInstanceOf(CloudException.Corrupt.class);
    }

    @Test
    void twoCopiesThatBreakAtOtherPlacesAreOneWholeObject() throws Exception {
        StoredObject stored = put(new PairedCloudStore(first, second), source);
        PairedCloudStore pair = new PairedCloudStore(
                new FaultyCloudStore(first, FaultRule.onCall(1, CloudOperation.OPEN, new Fault.CutBody(2000))),
                new FaultyCloudStore(second, FaultRule.onCall(1, CloudOperation.OPEN, new Fault.CutBody(3000))));
        assertThat(read(pair, stored, ReadRange.WHOLE)).isEqualTo(source.bytes(0, 10_000));
    }

    @Test
    void aBodyThatBreaksInBothTargetsIsAnError() throws Exception {
        StoredObject stored = put(new PairedCloudStore(first, second), source);
        FaultRule cut = FaultRule.onEvery(CloudOperation.OPEN, new Fault.CutBody(100));
        PairedCloudStore pair = new PairedCloudStore(new FaultyCloudStore(first, cut),
                new FaultyCloudStore(second, cut));
        assertThatThrownBy(() -> read(pair, stored, ReadRange.WHOLE)).isInstanceOf(CloudException.Unavailable.class);
    }

    @Test
    void aTargetThatIsAwayIsNotAskedAgainForAWhile() throws Exception {
        StoredObject stored = put(new PairedCloudStore(first, second), source);
        FaultyCloudStore away = new FaultyCloudStore(first,
                FaultRule.onEvery(CloudOperation.OPEN, Fault.unavailable(SOON)));
        PairedCloudStore pair = new PairedCloudStore(away, second);
        for (int i = 0; i < 50; i++) {
            assertThat(read(pair, stored, ReadRange.WHOLE)).isEqualTo(source.bytes(0, 10_000));
        }
        assertThat(away.calls(CloudOperation.OPEN)).isEqualTo(1);
    }

    /** Its bodies stand still behind so many bytes, or before they begin with -1, until the end of the hang is completed. */
    private CloudStore hanging(int behind, CompletableFuture<Void> end, AtomicInteger opened) {
        return new ForwardingCloudStore(first) {
            @Override
            public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
                opened.incrementAndGet();
                if (behind < 0) {
                    end.join();
                }
                CloudContent content = super.open(ref, range);
                return new CloudContent() {
                    private int left = behind;

                    @Override
                    public long length() {
                        return content.length();
                    }

                    @Override
                    public int read(ByteBuffer target) throws CloudException {
                        if (left <= 0) {
                            end.join();
                            return content.read(target);
                        }
                        int read = content.read(target.slice(target.position(), Math.min(left, target.remaining())));
                        target.position(target.position() + read);
                        left -= read;
                        return read;
                    }

                    @Override
                    public void close() {
                        content.close();
                    }
                };
            }
        };
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 4_321})
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aTargetThatHangsIsGivenUpAndNotAskedWhileItDoes(int behind) throws Exception {
        StoredObject stored = put(new PairedCloudStore(first, second), source);
        var end = new CompletableFuture<Void>();
        var opened = new AtomicInteger();
        var time = new AtomicLong();
        var pair = new PairedReader(hanging(behind, end, opened), second, time::get, Duration.ofMillis(300));
        try {
            for (int i = 0; i < 5; i++) {
                try (CloudContent content = pair.open(stored.ref().ref(), ReadRange.WHOLE)) {
                    assertThat(ContractTarget.rest(content, 10_000)).isEqualTo(source.bytes(0, 10_000));
                }
                time.addAndGet(Duration.ofHours(1).toNanos());
            }
            assertThat(opened).hasValue(1);
        } finally {
            end.complete(null);
        }
    }

    @Test
    void aSlowTargetIsWaitedForIfTheOtherOneFails() throws Exception {
        StoredObject stored = put(new PairedCloudStore(first, second), source);
        var end = new CompletableFuture<Void>();
        CloudStore away = new ForwardingCloudStore(second) {
            @Override
            public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
                end.complete(null);
                throw new CloudException.Unavailable("it is away", SOON);
            }
        };
        var pair = new PairedReader(hanging(-1, end, new AtomicInteger()), away, System::nanoTime,
                Duration.ofMillis(50));

        try (CloudContent content = pair.open(stored.ref().ref(), ReadRange.WHOLE)) {
            assertThat(ContractTarget.rest(content, 10_000)).isEqualTo(source.bytes(0, 10_000));
        }
    }

    @Test
    void readsSettleOnTheTargetThatAnswersFaster() throws Exception {
        StoredObject stored = put(new PairedCloudStore(first, second), source);
        var time = new AtomicLong();
        FaultyCloudStore slow = new FaultyCloudStore(first,
                FaultRule.onEvery(CloudOperation.OPEN, new Fault.Slow(() -> time.addAndGet(20_000_000))));
        FaultyCloudStore fast = new FaultyCloudStore(second,
                FaultRule.onEvery(CloudOperation.OPEN, new Fault.Slow(() -> time.addAndGet(1_000_000))));
        var pair = new PairedReader(slow, fast, time::get, Duration.ofMinutes(2));
        for (int i = 0; i < 50; i++) {
            pair.open(stored.ref().ref(), ReadRange.WHOLE).close();
        }
        assertThat(slow.calls(CloudOperation.OPEN)).isLessThan(5);
        assertThat(fast.calls(CloudOperation.OPEN)).isGreaterThan(45);
    }

    @Test
    void whatOnlyOneTargetHasTakenIsNoObjectAndCanBeRemoved() throws Exception {
        PairedCloudStore pair = new PairedCloudStore(first, new FaultyCloudStore(second,
                FaultRule.onEvery(CloudOperation.PUT, Fault.unavailable(SOON))));
        assertThatThrownBy(() -> put(pair, source)).isInstanceOf(CloudException.Unavailable.class);
        assertThat(first.stat(CloudRef.newest(KEY)).length()).isEqualTo(10_000);

        assertThatThrownBy(() -> pair.stat(CloudRef.newest(KEY))).isInstanceOf(CloudException.NotFound.class);
        Listing left = pair.list(KEY.value(), ListCursor.START, 1000);
        assertThat(left.items()).singleElement().isInstanceOfSatisfying(Listing.Stored.class, half -> {
            try {
                assertThat(pair.delete(List.of(half.ref()))).containsExactly(new Removal.Gone(half.ref()));
            } catch (CloudException e) {
                throw new AssertionError(e);
            }
        });
        assertThat(first.list("", ListCursor.START, 10).items()).isEmpty();
    }

    @Test
    void aLargePutGoesOnWithTheTargetThatHasNotGotIt() throws Exception {
        PatternSource large = new PatternSource(100_000, 2);
        FaultyCloudStore done = new FaultyCloudStore(first);
        PairedCloudStore pair = new PairedCloudStore(done, new FaultyCloudStore(second,
                FaultRule.onCall(1, CloudOperation.PUT, Fault.unavailable(SOON))));
        InMemoryUploadJournal journal = new InMemoryUploadJournal();
        assertThatThrownBy(() -> pair.put(KEY, large, PutCondition.IF_ABSENT, journal))
                .isInstanceOf(CloudException.Unavailable.class);
        assertThat(journal.find()).isPresent();

        StoredObject stored = pair.put(KEY, large, PutCondition.IF_ABSENT, journal);
        assertThat(done.calls(CloudOperation.PUT)).isEqualTo(1);
        assertThat(journal.find()).isEmpty();
        assertThat(pair.stat(stored.ref().ref()).provesSameAs(stored)).isTrue();
        assertThat(read(second, second.stat(CloudRef.newest(KEY)), ReadRange.WHOLE))
                .isEqualTo(large.bytes(0, 100_000));
    }

    @Test
    void aRemovalIsDoneWhenBothTargetsSaySo() throws Exception {
        FaultyCloudStore away = new FaultyCloudStore(second,
                FaultRule.onCall(1, CloudOperation.DELETE, Fault.unavailable(SOON)));
        PairedCloudStore pair = new PairedCloudStore(first, away);
        StoredObject stored = put(pair, source);
        assertThat(pair.delete(List.of(stored.ref()))).singleElement().isInstanceOfSatisfying(Removal.Failed.class,
                failed -> assertThat(failed.reason()).isInstanceOf(CloudException.Unavailable.class));
        assertThat(second.list("", ListCursor.START, 10).items()).hasSize(1);

        assertThat(pair.delete(List.of(stored.ref()))).containsExactly(new Removal.Gone(stored.ref()));
        assertThat(second.list("", ListCursor.START, 10).items()).isEmpty();
    }

    @Test
    void aProofIsOneOfBothCopies() throws Exception {
        PairedCloudStore pair = new PairedCloudStore(first, second);
        StoredObject stored = put(pair, source);
        PairedCloudStore damaged = new PairedCloudStore(first,
                new FaultyCloudStore(second, FaultRule.onEvery(CloudOperation.STAT, new Fault.WrongEvidence())));
        assertThatThrownBy(() -> damaged.stat(stored.ref().ref())).isInstanceOf(CloudException.Corrupt.class);
        assertThatThrownBy(() -> damaged.stat(CloudRef.newest(KEY))).isInstanceOf(CloudException.Corrupt.class);

        second.delete(List.of(second.stat(CloudRef.newest(KEY)).ref()));
        assertThatThrownBy(() -> pair.stat(stored.ref().ref())).isInstanceOf(CloudException.NotFound.class);
    }

    @ParameterizedTest
    @EnumSource(Versions.class)
    void aCopyThatWasLostOrReplacedIsRepairedFromTheOther(Versions versions) throws Exception {
        CloudStore broken = memory(versions);
        PairedCloudStore pair = new PairedCloudStore(broken, second);
        StoredObject stored = put(pair, source);
        broken.delete(List.of(broken.stat(CloudRef.newest(KEY)).ref()));
        StoredObject _ = broken.put(KEY, new BytesSource("others".getBytes(UTF_8)), PutCondition.ALWAYS,
                new InMemoryUploadJournal());
        assertThat(read(pair, stored, ReadRange.WHOLE)).isEqualTo(source.bytes(0, 10_000));
        assertThatThrownBy(() -> pair.stat(stored.ref().ref())).isInstanceOfAny(CloudException.NotFound.class,
                CloudException.PreconditionFailed.class);

        assertThat(pair.repair(stored.ref(), source.crc32c())).isTrue();
        assertThat(pair.repair(stored.ref(), source.crc32c())).as("once is enough").isFalse();
        assertThat(pair.stat(stored.ref().ref()).provesSameAs(stored)).isTrue();
        PairedCloudStore alone = new PairedCloudStore(broken, new FaultyCloudStore(second,
                FaultRule.onEvery(CloudOperation.OPEN, Fault.unavailable(SOON))));
        assertThat(read(alone, stored, ReadRange.of(10, 20))).as("under the name that it had before the repair")
                .isEqualTo(Arrays.copyOfRange(source.bytes(0, 10_000), 10, 30));
        assertThat(pair.delete(List.of(stored.ref()))).containsExactly(new Removal.Gone(stored.ref()));
        assertThat(second.list("", ListCursor.START, 10).items()).isEmpty();
        assertThat(broken.list("", ListCursor.START, 10).items()).as("only what somebody else has put there stays")
                .hasSize(versions == Versions.KEPT ? 1 : 0);
    }

    @Test
    void nothingIsRepairedFromACopyThatIsDamagedToo() throws Exception {
        PairedCloudStore pair = new PairedCloudStore(first, second);
        StoredObject stored = put(pair, source);
        first.delete(List.of(first.stat(CloudRef.newest(KEY)).ref()));
        PairedCloudStore damaged = new PairedCloudStore(first, new Damaged(second, 5_000));
        assertThatThrownBy(() -> damaged.repair(stored.ref(), source.crc32c()))
                .isInstanceOf(CloudException.Corrupt.class);
        assertThat(first.list("", ListCursor.START, 10).items()).isEmpty();
    }

    /** Whose objects are damaged at some offsets, as {@code stat} finds out. */
    private static final class Damaged extends ForwardingCloudStore {
        private final int[] offsets;
        private boolean written;

        Damaged(CloudStore store, int... offsets) {
            super(store);
            this.offsets = offsets;
        }

        @Override
        public StoredObject stat(CloudRef ref) throws CloudException {
            if (!written) {
                throw new CloudException.Corrupt("the bytes are not those that were stored");
            }
            return super.stat(ref);
        }

        @Override
        public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
            CloudContent content = super.open(ref, range);
            if (written) {
                return content;
            }
            byte[] bytes = ContractTarget.rest(content, (int) content.length());
            content.close();
            for (int offset : offsets) {
                int at = offset - (range instanceof ReadRange.Part part ? (int) part.offset() : 0);
                if (at >= 0 && at < bytes.length) {
                    bytes[at] ^= 4;
                }
            }
            ByteBuffer left = ByteBuffer.wrap(bytes);
            return new CloudContent() {
                @Override
                public long length() {
                    return bytes.length;
                }

                @Override
                public int read(ByteBuffer target) {
                    int read = Math.min(target.remaining(), left.remaining());
                    target.put(left.slice(left.position(), read));
                    left.position(left.position() + read);
                    return read == 0 ? -1 : read;
                }

                @Override
                public void close() {
                    // It is in memory.
                }
            };
        }

        @Override
        public StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
                throws CloudException, IOException {
            StoredObject stored = super.put(key, source, condition, journal);
            written = true;
            return stored;
        }
    }

    @Test
    void twoCopiesThatAreDamagedInDifferentPlacesAreMended() throws Exception {
        PatternSource large = new PatternSource(200_001, 7);
        StoredObject stored = put(new PairedCloudStore(first, second), large);
        for (int[][] offsets : new int[][][]{{{0}, {200_000}}, {{5_000, 150_000}, {20_000, 100_000, 199_000}},
                {{100, 5_000, 9_000}, {}}, {{}, {77_777}}}) {
            Damaged one = new Damaged(first, offsets[0]);
            Damaged other = new Damaged(second, offsets[1]);
            assertThat(new PairedCloudStore(one, other).repair(stored.ref(), large.crc32c())).isTrue();
            for (CloudStore mended : List.of(first, second)) {
                assertThat(read(mended, mended.stat(CloudRef.newest(KEY)), ReadRange.WHOLE))
                        .isEqualTo(large.bytes(0, 200_001));
            }
        }
        PairedCloudStore same = new PairedCloudStore(new Damaged(first, 70_000), new Damaged(second, 70_001));
        assertThatThrownBy(() -> same.repair(stored.ref(), large.crc32c())).isInstanceOf(CloudException.Corrupt.class);
    }

    /** A folder reads all bytes for a proof. */
    @Test
    void readsOfARepairedCopyProveNothing() throws Exception {
        PairedCloudStore pair = new PairedCloudStore(first, second);
        StoredObject stored = put(pair, source);
        first.delete(List.of(first.stat(CloudRef.newest(KEY)).ref()));
        assertThat(pair.repair(stored.ref(), source.crc32c())).isTrue();
        CloudStore repaired = new ForwardingCloudStore(first) {
            @Override
            public StoredObject stat(CloudRef ref) {
                throw new AssertionError("all bytes are read");
            }
        };
        PairedCloudStore alone = new PairedCloudStore(repaired, new FaultyCloudStore(second,
                FaultRule.onEvery(CloudOperation.OPEN, Fault.unavailable(SOON))));
        assertThat(read(alone, stored, ReadRange.of(10, 20)))
                .isEqualTo(Arrays.copyOfRange(source.bytes(0, 10_000), 10, 30));
    }

    /** Whose objects are read only once they are restored; that is done as soon as it is asked for. */
    private static final class Archive extends ForwardingCloudStore {
        private int restores;
        private boolean away;

        Archive() {
            super(memory(Versions.KEPT));
        }

        @Override
        public StoredObject stat(CloudRef ref) throws CloudException {
            if (away) {
                throw new CloudException.Unavailable("away", SOON);
            }
            return super.stat(ref);
        }

        @Override
        public Readable readable(ExactRef ref) throws CloudException {
            StoredObject _ = stat(ref.ref());
            return restores == 0 ? new Readable.Archived() : new Readable.Until(Instant.MAX);
        }

        @Override
        public void restore(ExactRef ref, int days, Speed speed) throws CloudException {
            StoredObject _ = stat(ref.ref());
            restores++;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void ofTwoArchivesTheOneThatAnswersRestores(int lost) throws Exception {
        List<Archive> archives = List.of(new Archive(), new Archive());
        PairedCloudStore pair = new PairedCloudStore(archives.getFirst(), archives.getLast());
        StoredObject stored = put(pair, source);
        Archive broken = archives.get(lost);
        Archive whole = archives.get(1 - lost);
        assertThat(pair.readable(stored.ref())).isInstanceOf(Readable.Archived.class);
        broken.away = true;
        pair.restore(stored.ref(), 1, Speed.BULK);
        assertThat(whole.restores).isEqualTo(1);
        broken.away = false;
        pair.restore(stored.ref(), 9, Speed.BULK);
        assertThat(whole.restores).as("the same copy for longer").isEqualTo(2);
        assertThat(pair.readable(stored.ref())).isInstanceOf(Readable.Until.class);

        // A repair gives a copy another version.
        whole.delete(List.of(whole.stat(CloudRef.newest(KEY)).ref()));
        assertThat(pair.readable(stored.ref())).isInstanceOf(Readable.Archived.class);
        broken.restores = 1;
        assertThat(pair.repair(stored.ref(), source.crc32c())).isTrue();
        broken.away = true;
        assertThat(pair.readable(stored.ref())).isInstanceOf(Readable.Until.class);
        pair.restore(stored.ref(), 1, Speed.BULK);
        assertThat(whole.restores).isEqualTo(3);
        whole.away = true;
        assertThatThrownBy(() -> pair.readable(stored.ref())).isInstanceOf(CloudException.Unavailable.class);
        assertThatThrownBy(() -> pair.restore(stored.ref(), 1, Speed.BULK))
                .isInstanceOf(CloudException.Unavailable.class);
    }

    /** Who restores a copy waits for hours, and pays for it. */
    @Test
    void readersWaitForATargetThatIsAwayForAMoment() throws Exception {
        Archive archive = new Archive();
        StoredObject stored = put(new PairedCloudStore(first, archive), source);
        FaultyCloudStore away = new FaultyCloudStore(first,
                FaultRule.onEvery(CloudOperation.OPEN, Fault.unavailable(SOON)));
        CloudStore unread = new ForwardingCloudStore(archive) {
            @Override
            public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
                throw new CloudException.Archived("it is in an archive");
            }
        };
        var time = new AtomicLong(7);
        var pair = new PairedReader(away, unread, time::get, Duration.ofMinutes(1));
        assertThatThrownBy(() -> pair.open(stored.ref().ref(), ReadRange.WHOLE))
                .isInstanceOf(CloudException.Unavailable.class);
        time.addAndGet(Duration.ofMinutes(11).toNanos());
        assertThatThrownBy(() -> pair.open(stored.ref().ref(), ReadRange.WHOLE))
                .isInstanceOf(CloudException.Archived.class);
    }

    @Test
    void nothingIsCopiedFromAnArchiveBeforeItIsRestored() throws Exception {
        Archive archive = new Archive();
        PairedCloudStore pair = new PairedCloudStore(first, archive);
        StoredObject stored = put(pair, source);
        first.delete(List.of(first.stat(CloudRef.newest(KEY)).ref()));
        assertThatThrownBy(() -> pair.repair(stored.ref(), source.crc32c()))
                .isInstanceOf(CloudException.Archived.class);
        pair.restore(stored.ref(), 1, Speed.BULK);
        assertThat(pair.repair(stored.ref(), source.crc32c())).isTrue();
    }
}
