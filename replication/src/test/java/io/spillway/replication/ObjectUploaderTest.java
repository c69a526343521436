package io.spillway.replication;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Item;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.store.ArrivingChunks;
import io.spillway.line.TransferMemory;
import io.spillway.line.meter.TransferMeters;
import io.spillway.line.meter.Wait;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.stream.ChangeReceiver;
import io.spillway.replication.stream.ChangeSender;
import io.spillway.replication.stream.PointerVerifier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.spillway.replication.SiteOnDisk.await;
import static io.spillway.replication.SiteOnDisk.awaitEqual;
import static org.assertj.core.api.Assertions.assertThat;

/** Object data on a line that delays, reorders and loses requests. No timeout ever helps these sites. */
@Tag("slow")
class ObjectUploaderTest extends TwoSites {
    private static final int MIB = 1 << 20;
    private static final int METACHUNK = 3 * MIB;
    private static final Duration NEVER = Duration.ofHours(1);
    /** Three metachunks: of three pieces, of three, and of two. */
    private static final byte[] LARGE = bytes(2 * METACHUNK + (3 << 19), 1);

    private final AtomicInteger pieces = new AtomicInteger();
    private final CompletableFuture<Boolean> gate = new CompletableFuture<>();

    @Override
    SiteOnDisk site(String name) throws Exception {
        return new SiteOnDisk(folder.resolve(name),
                new ChangeSender.Timeouts(NEVER, NEVER, SiteOnDisk.QUICK.silence(), NEVER, NEVER, MIB), METACHUNK);
    }

    @AfterEach
    void openGate() {
        gate.complete(true);
    }

    /** The number of a request with object data, from 1; 0 for any other. */
    private int number(byte[] sealed) {
        return sealed.length > MIB / 2 ? pieces.incrementAndGet() : 0;
    }

    private byte[] holdPieces(SiteOnDisk.Call call, byte[] sealed) throws IOException {
        if (number(sealed) > 0) {
            gate.join();
        }
        return call.run();
    }

    private void pair() throws Exception {
        a.create(BUCKET);
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        await("the bucket is whole", () -> b.node().directory().stream().replicationState(bucket()).whole());
    }

    private ContainerRef bucket() {
        return a.node().directory().findContainer(new ContainerName(BUCKET)).orElseThrow().ref();
    }

    @Test
    void thePiecesOfOneMetachunkTravelTogether() throws Exception {
        pair();
        b.fail(this::holdPieces);
        a.put(BUCKET, "large", bytes(METACHUNK, 1));
        await("all are under way", () -> pieces.get() == 3);
        await("the meter shows them waiting for the line", () -> TransferMeters.NODE.read().stream()
                .anyMatch(one -> one.underWay() == METACHUNK && one.recentWaits().getOrDefault(Wait.LINE, 0.0) > one
                        .recentWaits().getOrDefault(Wait.DISK, 0.0)));
        openGate();
        awaitEqual(a, b, BUCKET);
    }

    @Test
    void lostRequestsAndLostAnswersAreRepeated() throws Exception {
        pair();
        b.fail((call, bytes) -> {
            int number = number(bytes);
            if (number == 2) {
                throw new IOException("lost on its way");
            }
            byte[] answer = call.run();
            if (number == 5) {
                throw new IOException("the answer was lost");
            }
            return answer;
        });
        a.put(BUCKET, "large", LARGE);
        awaitEqual(a, b, BUCKET);
        assertThat(pieces).hasValueGreaterThanOrEqualTo(8 + 2);
    }

    /** One piece at a time: beside others, a pause of the process would use up the few repeats that a lane allows. */
    @Test
    void aStragglerIsRepeated() throws Exception {
        pair();
        a.put(BUCKET, "usual", bytes(MIB, 1));
        awaitEqual(a, b, BUCKET);
        b.fail((call, bytes) -> {
            if (number(bytes) == 1 && gate.join()) {
                throw new IOException("lost on its way");
            }
            return call.run();
        });
        a.put(BUCKET, "straggler", bytes(MIB, 2));
        awaitEqual(a, b, BUCKET);
        assertThat(pieces).hasValueGreaterThanOrEqualTo(2);
    }

    @Test
    void smallObjectsShareRequestsAndTheNextSectionDoesNotWait() throws Exception {
        a.create(BUCKET);
        a.putAll(BUCKET, 30, "k%03d"::formatted, i -> bytes(100_000, i));
        b.fail(this::holdPieces);
        a.pairWith(b, "*");
        await("more is under way than the eight objects of the first section", () -> pieces.get() >= 3);
        assertThat(holds(b, "k000")).isFalse();
        openGate();
        awaitEqual(a, b, BUCKET);
    }

    @Test
    void aSiteThatCannotCallSendsPiecesTogetherAndRepeatsLostOnes() throws Exception {
        pair();
        b.pair().promote(false, List.of());
        b.fail((call, _) -> {
            byte[] answer = call.run();
            int number = number(answer);
            if (number > 0 && gate.join() && number == 2) {
                throw new IOException("lost on its way");
            }
            return answer;
        });
        b.put(BUCKET, "large", LARGE);
        await("four are under way", () -> pieces.get() >= 4);
        b.create("other");
        awaitEqual(b, a, "other");
        openGate();
        awaitEqual(b, a, BUCKET);
    }

    @Test
    void aTransferGoesOnAtTheFirstGapAfterARestart() throws Exception {
        pair();
        b.cutOff();
        a.put(BUCKET, "large", LARGE);
        Item.Version item = (Item.Version) unsent().items().getFirst();
        TransferMemory forOne = new TransferMemory(MIB);
        assertThat(deliver(item, LARGE, 2, forOne)).isTrue();
        assertThat(deliver(item, LARGE, 1, forOne)).as("a second early piece").isFalse();
        for (int piece : new int[]{2, 0, 0, 1, 2, 7, 6}) {
            assertThat(deliver(item, LARGE, piece, forOne)).isTrue();
        }
        assertThat(forOne.used()).isZero();
        b.stop();
        b.open();
        assertThat(b.node().directory().stream().incomingWrite(bucket(), item.version()).staged()).isOne();
        b.fail(SiteOnDisk.Fault.NONE);
        awaitEqual(a, b, BUCKET);
    }

    @Test
    void aSectionIsTakenAlthoughItsLocationsDoNotFitItsLogEntry() throws Exception {
        pair();
        b.cutOff();
        byte[] body = bytes(9_000, 1);
        a.putAll(BUCKET, 170, "%0900d"::formatted, _ -> body);
        // The small profile's entries have 256 KiB.
        for (int i = 170; Cbor.encode(unsent(), Section.class).length < 230 << 10; i++) {
            a.put(BUCKET, "%0900d".formatted(i), body);
        }
        Section section = unsent();
        for (Item item : section.items()) {
            assertThat(deliver((Item.Version) item, body, 0, TransferMemory.NODE)).isTrue();
        }
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            assertThat(new ChangeReceiver(NamespaceName.DEFAULT, b.node(),
                    new PointerVerifier(RemoteChunks.NONE, threads), new NoTargets(b.accountKeys()))
                    .receive(bucket(), section, Set.of()))
                    .isInstanceOf(Message.ContainerState.class);
        }
        assertThat(b.contents(BUCKET)).isEqualTo(a.contents(BUCKET));
    }

    private Section unsent() throws Exception {
        return a.node().directory().stream().nextSection(bucket(), new Section.Ask(Section.SITE_FOLLOWER,
                b.node().directory().stream().replicationState(bucket()), List.of(), Map.of(), Map.of(), MIB,
                Long.MAX_VALUE, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty()))
                .orElseThrow();
    }

    private boolean deliver(Item.Version item, byte[] body, int piece, TransferMemory memory) throws Exception {
        int from = piece * MIB;
        Metachunk of = a.node().directory().metachunks(bucket(), item.version(), from, 1).getFirst();
        return b.node().arriving().receivePiece(b.node().directory().findContainer(bucket()).orElseThrow(),
                item.version(),
                new ArrivingChunks.Piece(item.key(), body.length, item.head().storagePolicy(), of.index(), of.offset(),
                        of.length(), of.blocks(), from - of.offset()),
                ByteBuffer.wrap(body, from, Math.min(MIB, body.length - from)), memory);
    }
}
