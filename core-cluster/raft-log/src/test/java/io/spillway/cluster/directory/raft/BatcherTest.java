package io.spillway.cluster.directory.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.spillway.cluster.directory.raft.Batcher.Proposal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Timeout(300)
class BatcherTest {
    private final BlockingQueue<Sent> sent = new LinkedBlockingQueue<>();

    private record Sent(List<byte[]> operations, CompletableFuture<List<byte[]>> answers) {
        void confirm() {
            answers.complete(operations);
        }
    }

    static ReplicatedLogSettings withCores(int cores) {
        return new ReplicatedLogSettings(256 << 10, 512, 2048, 1 << 20, 64 << 20, Duration.ofMinutes(10),
                Duration.ofMinutes(1), cores);
    }

    private Batcher batcher(int cores) {
        return new Batcher(withCores(cores), entry -> {
            Sent one = new Sent(Frame.split(ByteBuffer.wrap(entry)), new CompletableFuture<>());
            sent.add(one);
            return one.answers;
        }, Duration.ZERO);
    }

    @Test
    void fourEntriesOverlapAndLaterOperationsShareTheNext() throws Exception {
        try (Batcher batcher = batcher(64)) {
            List<CompletableFuture<byte[]>> answers = new ArrayList<>();
            List<Sent> inFlight = new ArrayList<>();
            for (int size = 0; size < 10; size++) {
                answers.add(submit(batcher, size));
                if (size < 4) {
                    inFlight.add(sent.take());
                }
            }
            assertThat(answers).noneMatch(CompletableFuture::isDone);

            inFlight.reversed().forEach(Sent::confirm);
            Sent rest = sent.take();
            rest.confirm();

            assertThat(rest.operations).map(bytes -> bytes.length).containsExactly(4, 5, 6, 7, 8, 9);
            assertThat(answers).map(answer -> answer.get().length).containsExactly(0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
        }
    }

    @Test
    void onTwoCoresOnlyLargeEntriesOverlap() throws Exception {
        try (Batcher batcher = batcher(2)) {
            var _ = submit(batcher, 1);
            Sent first = sent.take();
            for (int i = 0; i < 32; i++) {
                var _ = submit(batcher, 1);
            }
            Sent many = sent.take();
            for (int i = 0; i < 3; i++) {
                var _ = submit(batcher, 100 << 10);
            }
            Sent full = sent.take();
            List.of(first, many, full).forEach(Sent::confirm);
            sent.take().confirm();

            assertThat(many.operations).hasSize(32);
            assertThat(full.operations).hasSize(2);
        }
    }

    @Test
    void aRetryNeverLandsBehindALaterEntry() throws Exception {
        try (Batcher batcher = batcher(64)) {
            var older = submit(batcher, 1);
            Sent first = sent.take();
            var newer = submit(batcher, 2);

            List.of(first, sent.take())
                    .forEach(one -> one.answers.completeExceptionally(new IOException("stepped down")));
            sent.take().confirm();

            assertThatThrownBy(older::get).hasCauseInstanceOf(ProposalOutcomeUnknown.class);
            assertThat(newer.get()).hasSize(2);
            assertThat(sent).isEmpty();
        }
    }

    @Test
    void anErrorFailsItsBatchAndTheNextIsWritten() throws Exception {
        AtomicBoolean first = new AtomicBoolean(true);
        try (var batcher = new Batcher(ReplicatedLogSettings.SMALL, _ -> {
            if (first.getAndSet(false)) {
                throw new OutOfMemoryError("Cannot reserve direct buffer memory");
            }
            return CompletableFuture.completedFuture(List.of(new byte[]{7}));
        }, Duration.ZERO)) {
            assertThatThrownBy(() -> propose(batcher)).hasCauseInstanceOf(OutOfMemoryError.class);
            assertThat(propose(batcher)).containsExactly(7);
        }
    }

    private static byte[] propose(Batcher batcher) throws Exception {
        return submit(batcher, 1).get();
    }

    private static CompletableFuture<byte[]> submit(Batcher batcher, int size) throws ProposalRefused {
        var proposal = new Proposal(new byte[size], System.nanoTime() + TimeUnit.MINUTES.toNanos(1),
                new CompletableFuture<>());
        batcher.submit(proposal);
        return proposal.answer();
    }
}
