package io.spillway.tier.pace;

import java.io.FilterInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.spillway.line.meter.Wait;
import io.spillway.line.meter.Work;
import io.spillway.line.pace.RateLimiter;
import io.spillway.line.pace.Ticker;
import io.spillway.policy.fact.PoolUse;
import io.spillway.tier.pack.PackContent;

/**
 * Holds moves back while clients use the store. A move takes the directory, the processors and perhaps a disk, and requests wait for
 * them. So moves begin at a pace, and all work is done in short steps with rests between them. The rate is fixed, or follows the clients'
 * latency ({@link AdaptiveRate}).
 */
public final class ClientsFirst {
    private static final ScopedValue<Boolean> FULL_SPEED = ScopedValue.newInstance();
    /** For engines that share the store with nobody. */
    public static final ClientsFirst NOBODY = new ClientsFirst(() -> false, 1);
    private static final Duration LOOK = Duration.ofMillis(100);
    /** As many times as long as a step, so that what many steps write comes to the disk little by little. */
    private static final int RESTS = 4;
    /** A step that took longer says more about the disk than about the step. */
    private static final Duration LONGEST_REST = Duration.ofMillis(50);

    /** Streaming a byte costs an eighth of what a small object's byte does, with its rows and its file. */
    private static final int STREAMED = 8;
    /** Bytes of a usual pack. A very large object keeps others waiting no longer than that; then they share the pace. */
    private static final long LONGEST_TURN = 16 << 20;
    /** Of what streams while no move may begin. */
    private static final long LEAST_STREAMED = 8 << 20;
    /** Read at a time: half a millisecond of work. */
    private static final int STEP_BYTES = 256 << 10;

    private final BooleanSupplier inUse;
    private final long perSecond;
    private final Optional<AdaptiveRate> adaptive;
    private final RateLimiter packs;
    private final RateLimiter streams;

    /**
     * @param inUse whether clients use the store now
     * @param perSecond bytes of packs that may move meanwhile; with 0, nothing begins to move until clients are gone
     */
    public ClientsFirst(BooleanSupplier inUse, long perSecond) {
        this(inUse, perSecond, Optional.empty());
    }

    private ClientsFirst(BooleanSupplier inUse, long perSecond, Optional<AdaptiveRate> adaptive) {
        this.inUse = inUse;
        this.perSecond = perSecond;
        this.adaptive = adaptive;
        this.packs = new RateLimiter(this::rate, Duration.ZERO, Ticker.SYSTEM);
        this.streams = new RateLimiter(() -> Math.max(LEAST_STREAMED, STREAMED * rate()), Duration.ZERO, Ticker.SYSTEM);
    }

    /** Bytes of small objects that may move in a second while clients are there; infinite if they are not held back. */
    public double rate() {
        return adaptive.map(AdaptiveRate::perSecond).orElse((double) perSecond);
    }

    /** A client's request has ended. */
    public void request(AdaptiveRate.Kind kind, Duration latency) {
        adaptive.ifPresent(rate -> rate.request(kind, latency));
    }

    /**
     * Moves give way only while the disks have room: a write that fails is worse than one that waits. With a pace of 0 they always do.
     *
     * @param adaptive whether {@code perSecond} is only where the rate begins
     * @param nanos the clock that only goes on
     */
    public static ClientsFirst whileThereIsRoom(BooleanSupplier inUse, long perSecond, boolean adaptive,
            Supplier<PoolUse> disks,
            LongSupplier nanos) {
        Room room = new Room(disks, nanos);
        return new ClientsFirst(() -> inUse.getAsBoolean() && (perSecond == 0 || room.isLeft()), perSecond,
                adaptive ? Optional.of(new AdaptiveRate(perSecond, nanos)) : Optional.empty());
    }

    /**
     * Waits for the turn of a pack, or of an object that goes alone. Several that went together would each take so long that the
     * target seemed to hang.
     *
     * @param isPack whether it is one
     * @param goesOn run now and then, so that nobody takes this for a target that hangs
     * @param isOver whether nobody is to wait any longer
     */
    public void await(boolean isPack, long bytes, Runnable goesOn, BooleanSupplier isOver) {
        pauseToMeasure();
        if (!areThere()) {
            return;
        }
        double turn = perSecond == 0
                ? 0
                : packs.reserve((double) (isPack
                        ? bytes
                        : Math.clamp(bytes / STREAMED, Math.min(bytes, STEP_BYTES), LONGEST_TURN)));
        while ((perSecond == 0 || packs.nanosUntil(turn) > 0) && areThere() && !isOver.getAsBoolean()) {
            adaptive.ifPresent(AdaptiveRate::waiting);
            try (var _ = Work.waitFor(Wait.CLIENTS)) {
                TimeUnit.NANOSECONDS
                        .sleep(perSecond == 0 ? LOOK.toNanos() : Math.min(LOOK.toNanos(), packs.nanosUntil(turn)));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return;
            }
            goesOn.run();
        }
    }

    private static void yieldFor(long nanos) {
        try (var _ = Work.waitFor(Wait.CLIENTS)) {
            LockSupport.parkNanos(nanos);
        }
    }

    private void pauseToMeasure() {
        if (adaptive.isPresent() && inUse.getAsBoolean()) {
            // A thread's earlier unpark may end a park at once.
            while (adaptive.get().pause() > 0 && !Thread.currentThread().isInterrupted()) {
                yieldFor(adaptive.get().pause());
            }
        }
    }

    /** Whether clients use the store now, and moves have to give way to them. */
    public boolean areThere() {
        boolean there = inUse.getAsBoolean() && Double.isFinite(rate());
        if (!there) {
            // Packs that go before their turn must not keep later ones waiting.
            packs.clear();
        }
        return there;
    }

    /**
     * Rests some times as long as a step took, if clients are there.
     *
     * @param begun when the step began, by {@link System#nanoTime}
     */
    public void restAfter(long begun) {
        adaptive.ifPresent(rate -> rate.worked(0));
        if (inUse.getAsBoolean()) {
            // The rests shrink as an adaptive rate grows, or they alone would keep moves at a fifth of their speed.
            double rests = adaptive.isEmpty() ? RESTS : RESTS * Math.min(1, perSecond / rate());
            yieldFor(Math.min((long) (rests * (System.nanoTime() - begun)), LONGEST_REST.toNanos()));
        }
    }

    /**
     * The same bytes, whose readers take turns and rest while clients are there. Whatever they compress, encrypt and send is spread
     * over time with that.
     *
     * @param patience after which nobody rests any more, so that a very large object arrives in time
     */
    public PackContent gently(PackContent content, Duration patience) {
        if (FULL_SPEED.isBound()) {
            return content;
        }
        long end = System.nanoTime() + patience.toNanos();
        return offset -> new FilterInputStream(content.open(offset)) {
            private int read;

            @Override
            public int read(byte[] into, int from, int length) throws IOException {
                if (read >= STEP_BYTES) {
                    if (System.nanoTime() - end < 0) {
                        pauseToMeasure();
                        if (areThere()) {
                            yieldFor(streams.nanosUntil(streams.reserve(read)));
                        }
                    }
                    adaptive.ifPresent(rate -> rate.worked(read));
                    read = 0;
                }
                int more = in.read(into, from, length);
                read += Math.max(0, more);
                return more;
            }
        };
    }

    /** Asked at every step, so it remembers its answer for a while. */
    private static final class Room {
        private static final double FULL = 0.9;
        private static final Duration REMEMBERED = Duration.ofSeconds(5);

        private final Supplier<PoolUse> disks;
        private final LongSupplier nanos;
        private boolean isLeft;
        private long knownUntil;

        Room(Supplier<PoolUse> disks, LongSupplier nanos) {
            this.disks = disks;
            this.nanos = nanos;
            this.knownUntil = nanos.getAsLong();
        }

        synchronized boolean isLeft() {
            if (nanos.getAsLong() - knownUntil >= 0) {
                isLeft = disks.get().used() < FULL;
                knownUntil = nanos.getAsLong() + REMEMBERED.toNanos();
            }
            return isLeft;
        }
    }

    /** Runs an upload that must keep up with the clients, and so does not give way to them. */
    public static <T> T atFullSpeed(Supplier<T> upload) {
        return ScopedValue.where(FULL_SPEED, true).call(upload::get);
    }
}
