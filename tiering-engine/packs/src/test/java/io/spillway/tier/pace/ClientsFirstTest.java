package io.spillway.tier.pace;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.spillway.policy.fact.PoolUse;
import io.spillway.tier.pack.PackContent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class ClientsFirstTest {
    private static final long HOUR_OF_BYTES = 3600;

    private final AtomicBoolean inUse = new AtomicBoolean(true);
    private final AtomicBoolean over = new AtomicBoolean();
    private final AtomicInteger looks = new AtomicInteger();
    private final MoveThrottle clients = new MoveThrottle(inUse::get, 1);

    private CountDownLatch waiting() {
        CountDownLatch ended = new CountDownLatch(1);
        Thread.ofVirtual().start(() -> {
            clients.awaitPermit(true, 1, looks::incrementAndGet, over::get);
            ended.countDown();
        });
        return ended;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPackWaitsForThePackOrObjectBeforeItUntilClientsAreGone(boolean isPack) throws Exception {
        clients.awaitPermit(isPack, HOUR_OF_BYTES, looks::incrementAndGet, over::get);
        assertThat(looks).as("the first goes at once").hasValue(0);

        CountDownLatch second = waiting();
        while (looks.get() < 2) {
            Thread.sleep(1);
        }
        assertThat(second.getCount()).isOne();
        inUse.set(false);
        assertThat(second.await(2, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void whatMovedWhileClientsWereGoneIsNotOwedWhenTheyAreBack() throws Exception {
        clients.awaitPermit(true, HOUR_OF_BYTES, looks::incrementAndGet, over::get);
        inUse.set(false);
        clients.awaitPermit(true, HOUR_OF_BYTES, looks::incrementAndGet, over::get);
        inUse.set(true);

        assertThat(waiting().await(2, TimeUnit.MINUTES)).isTrue();
    }

    private static Duration timeToRead(PackContent content, int bytes) throws IOException {
        long begun = System.nanoTime();
        try (InputStream in = content.open(0)) {
            assertThat(in.readAllBytes()).hasSize(bytes);
        }
        return Duration.ofNanos(System.nanoTime() - begun);
    }

    /** At the least pace, which is 8 MiB a second, the rests of 1 GiB would take two minutes. */
    @Test
    @Timeout(300)
    void largeObjectsAreReadWithRestsWhileClientsAreThereAndThereIsTime() throws Exception {
        PackContent some = _ -> new ByteArrayInputStream(new byte[2 << 20]);
        assertThat(timeToRead(clients.throttled(some, Duration.ofHours(1)), 2 << 20))
                .isGreaterThan(Duration.ofMillis(150));

        byte[] mebibyte = new byte[1 << 20];
        PackContent much = _ -> new SequenceInputStream(Collections
                .enumeration(Stream.generate(() -> new ByteArrayInputStream(mebibyte)).limit(1024).toList()));
        assertThat(clients.throttled(much, Duration.ZERO).open(0).transferTo(OutputStream.nullOutputStream()))
                .isEqualTo(1 << 30);
        inUse.set(false);
        assertThat(clients.throttled(much, Duration.ofHours(1)).open(0).transferTo(OutputStream.nullOutputStream()))
                .isEqualTo(1 << 30);
    }

    @Test
    void movesStopGivingWayWhenTheDisksAreNearlyFullUnlessTheyAreToWaitAlways() {
        var free = new AtomicLong(11);
        var clock = new AtomicLong();
        var paced = MoveThrottle.unlessDisksFull(inUse::get, 1, false, () -> new PoolUse(100, free.get()), clock::get);
        var waiting = MoveThrottle.unlessDisksFull(inUse::get, 0, false, () -> new PoolUse(100, free.get()),
                clock::get);
        assertThat(paced.isThrottling()).isTrue();

        free.set(9);
        clock.addAndGet(Duration.ofSeconds(5).toNanos());
        assertThat(paced.isThrottling()).isFalse();
        assertThat(waiting.isThrottling()).isTrue();

        free.set(11);
        clock.addAndGet(Duration.ofSeconds(5).toNanos());
        assertThat(paced.isThrottling()).isTrue();
    }

    @Test
    void nobodyWaitsAtTheEnd() throws Exception {
        clients.awaitPermit(true, HOUR_OF_BYTES, looks::incrementAndGet, over::get);
        over.set(true);
        assertThat(waiting().await(2, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void withoutAPaceNothingMovesBesideClients() throws Exception {
        MoveThrottle alone = new MoveThrottle(inUse::get, 0);
        for (boolean isPack : new boolean[]{true, false}) {
            inUse.set(true);
            looks.set(0);
            CountDownLatch ended = new CountDownLatch(1);
            Thread.ofVirtual().start(() -> {
                alone.awaitPermit(isPack, 1, looks::incrementAndGet, over::get);
                ended.countDown();
            });
            while (looks.get() < 2) {
                Thread.sleep(1);
            }
            assertThat(ended.getCount()).isOne();
            inUse.set(false);
            assertThat(ended.await(2, TimeUnit.MINUTES)).isTrue();
        }
    }

    @Test
    void anAdaptiveRateStopsGivingWayToClientsThatNoticeNothingAndAFixedOneDoesNot() {
        var clock = new AtomicLong();
        var adaptive = MoveThrottle.unlessDisksFull(inUse::get, 1 << 20, true, () -> new PoolUse(100, 50), clock::get);
        var fixed = MoveThrottle.unlessDisksFull(inUse::get, 1 << 20, false, () -> new PoolUse(100, 50), clock::get);

        for (int second = 0; second < 15; second++) {
            for (MoveThrottle pace : List.of(adaptive, fixed)) {
                pace.recordClientRequest(AdaptiveRate.Kind.READ, Duration.ofMillis(1));
                pace.pauseAfterStep(System.nanoTime());
            }
            clock.addAndGet(Duration.ofSeconds(1).toNanos());
        }

        assertThat(adaptive.isThrottling()).isFalse();
        assertThat(fixed.isThrottling()).isTrue();
        assertThat(fixed.rate()).isEqualTo(1 << 20);
    }
}
