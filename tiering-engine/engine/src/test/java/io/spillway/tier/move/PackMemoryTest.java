package io.spillway.tier.move;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class PackMemoryTest {
    private final AtomicLong clock = new AtomicLong();
    private final PackMemory room = new PackMemory(2, 2, Path.of("unused"), clock::get);

    private CompletableFuture<PackMemory.Reservation> taking(String way) {
        return CompletableFuture.supplyAsync(() -> acquire(way));
    }

    @Test
    void aTargetThatHangsLeavesRoomForTheOthers() throws Exception {
        PackMemory.Reservation first = acquire("away");
        PackMemory.Reservation second = acquire("away");
        clock.addAndGet(PackMemory.STALL_TIMEOUT.toNanos());
        for (int i = 0; i < 3; i++) {
            acquire("near").close();
        }
        PackMemory.Reservation one = acquire("near");
        CompletableFuture<PackMemory.Reservation> two = taking("near");
        TimeUnit.MILLISECONDS.sleep(100);
        assertThat(two).as("memory has an end").isNotDone();

        room.recordFailure("away");
        first.close();
        two.get(2, TimeUnit.MINUTES).close();
        CompletableFuture<PackMemory.Reservation> again = taking("away");
        TimeUnit.MILLISECONDS.sleep(100);
        assertThat(again).as("it has one under way, and does not answer").isNotDone();
        room.recordSuccess("away");
        second.close();
        again.get(2, TimeUnit.MINUTES).close();
        one.close();
    }

    @Test
    void allRoomIsForTheOnlyTarget() throws Exception {
        PackMemory.Reservation first = acquire("near");
        PackMemory.Reservation second = acquire("near");
        CompletableFuture<PackMemory.Reservation> third = taking("near");
        TimeUnit.MILLISECONDS.sleep(100);
        assertThat(third).isNotDone();
        first.close();
        third.get(2, TimeUnit.MINUTES).close();
        second.close();
    }

    private PackMemory.Reservation acquire(String route) {
        PackMemory.Reservation reservation = room.reservation(route, 1);
        reservation.acquire();
        return reservation;
    }
}
