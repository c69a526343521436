package io.spillway.gateway.s3.fair;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.spillway.cluster.api.name.AccountName;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class FairSharesTest {
    private static final Duration NOT_AT_ALL = Duration.ZERO;
    private static final Duration LONG = Duration.ofSeconds(30);

    private final FairShares places = new FairShares(64, 1);

    private static AccountName account(String name) {
        return new AccountName(name);
    }

    private int takeAll(String name) throws InterruptedException {
        int taken = 0;
        while (places.tryAcquire(account(name), 1, NOT_AT_ALL)) {
            taken++;
        }
        return taken;
    }

    @Test
    void whoeverTakesAllThatItCanLeavesSomeForTheNext() throws InterruptedException {
        assertThat(takeAll("one")).isEqualTo(48);
        assertThat(takeAll("two")).isEqualTo(12);
        assertThat(takeAll("three")).isEqualTo(3);
        assertThat(takeAll("four")).isEqualTo(1);
    }

    @Test
    void whoeverHoldsNothingGetsInThoughOthersHoldAllPlaces() throws InterruptedException {
        for (String greedy : List.of("one", "two", "three", "four")) {
            takeAll(greedy);
        }
        // A quarter more places than there are, one for each account.
        for (int i = 0; i < 16; i++) {
            assertThat(takeAll("modest" + i)).isEqualTo(1);
        }
        assertThat(takeAll("late")).isZero();
        places.release(account("modest3"), 1);
        assertThat(takeAll("one")).isZero();
        assertThat(takeAll("late")).isEqualTo(1);
    }

    @Test
    void aLonelyPlaceIsForAnybody() throws InterruptedException {
        FairShares one = new FairShares(1, 1);
        assertThat(one.tryAcquire(account("one"), 1, NOT_AT_ALL)).isTrue();
        assertThat(one.tryAcquire(account("one"), 1, NOT_AT_ALL)).isFalse();
        one.release(account("one"), 1);
        assertThat(one.tryAcquire(account("one"), 1, NOT_AT_ALL)).isTrue();
    }

    @Test
    void ofThoseWhoWaitTheOneWithTheFewestPlacesIsNext() throws Exception {
        FairShares two = new FairShares(2, 1);
        assertThat(two.tryAcquire(account("greedy"), 1, NOT_AT_ALL)).isTrue();
        assertThat(two.tryAcquire(account("greedy"), 1, NOT_AT_ALL)).isTrue();
        CompletableFuture<Boolean> greedy = begins(two, "greedy");
        CompletableFuture<Boolean> modest = begins(two, "modest");
        two.release(account("greedy"), 1);
        assertThat(modest.get()).isTrue();
        assertThat(greedy).isNotDone();
        two.release(account("greedy"), 1);
        assertThat(greedy.get()).isTrue();
    }

    @Test
    void unitsAreTakenTogetherOrNotAtAll() throws InterruptedException {
        assertThat(places.tryAcquire(account("one"), 49, NOT_AT_ALL)).isFalse();
        assertThat(places.maxPerAccount()).isEqualTo(48);
        assertThat(places.tryAcquire(account("one"), 48, NOT_AT_ALL)).isTrue();
        assertThat(places.tryAcquire(account("two"), 13, NOT_AT_ALL)).isFalse();
        assertThat(places.tryAcquire(account("two"), 12, NOT_AT_ALL)).isTrue();
        places.release(account("one"), 40);
        assertThat(places.tryAcquire(account("two"), 21, NOT_AT_ALL)).isTrue();
    }

    @Test
    void aLittleIsLeftForEachThoughOthersHoldEverything() throws InterruptedException {
        var memory = new FairShares(64, 4);
        for (String greedy : List.of("one", "two", "three", "four", "five")) {
            while (memory.tryAcquire(account(greedy), 1, NOT_AT_ALL)) {
                // until there is no more for this one
            }
        }
        assertThat(memory.tryAcquire(account("modest"), 2, NOT_AT_ALL)).isTrue();
        assertThat(memory.tryAcquire(account("modest"), 2, NOT_AT_ALL)).isTrue();
        assertThat(memory.tryAcquire(account("modest"), 1, NOT_AT_ALL)).isFalse();
    }

    private static CompletableFuture<Boolean> begins(FairShares places, String name) throws InterruptedException {
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        Thread thread = Thread.ofPlatform().daemon().start(() -> {
            try {
                outcome.complete(places.tryAcquire(account(name), 1, LONG));
            } catch (InterruptedException e) {
                outcome.completeExceptionally(e);
            }
        });
        while (thread.getState() != Thread.State.TIMED_WAITING) {
            Thread.sleep(1);
        }
        return outcome;
    }
}
