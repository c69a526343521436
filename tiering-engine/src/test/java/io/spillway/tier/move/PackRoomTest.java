package io.spillway.tier.move;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class PackRoomTest {
    private final AtomicLong clock = new AtomicLong();
    private final PackRoom room = new PackRoom(2, 2, clock::get);

    private CompletableFuture<PackRoom.Place> taking(String way) {
        return CompletableFuture.supplyAsync(() -> room.take(way, 1));
    }

    @Test
    void aTargetThatHangsLeavesRoomForTheOthers() throws Exception {
        PackRoom.Place first = room.take("away", 1);
        PackRoom.Place second = room.take("away", 1);
        clock.addAndGet(PackRoom.HANGS.toNanos());
        for (int i = 0; i < 3; i++) {
            room.take("near", 1).close();
        }
        PackRoom.Place one = room.take("near", 1);
        CompletableFuture<PackRoom.Place> two = taking("near");
        TimeUnit.MILLISECONDS.sleep(100);
        assertThat(two).as("memory has an end").isNotDone();

        first.ended(false);
        first.close();
        two.get(2, TimeUnit.MINUTES).close();
        CompletableFuture<PackRoom.Place> again = taking("away");
        TimeUnit.MILLISECONDS.sleep(100);
        assertThat(again).as("it has one under way, and does not answer").isNotDone();
        second.ended(true);
        second.close();
        again.get(2, TimeUnit.MINUTES).close();
        one.close();
    }

    @Test
    void allRoomIsForTheOnlyTarget() throws Exception {
        PackRoom.Place first = room.take("near", 1);
        PackRoom.Place second = room.take("near", 1);
        CompletableFuture<PackRoom.Place> third = taking("near");
        TimeUnit.MILLISECONDS.sleep(100);
        assertThat(third).isNotDone();
        first.close();
        third.get(2, TimeUnit.MINUTES).close();
        second.close();
    }
}
