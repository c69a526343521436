package io.spillway.transfer.job;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Phaser;

import io.spillway.transfer.Finding;
import io.spillway.transfer.Transfer;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class PoolSizerTest {
    private final PoolSizer sizer = new PoolSizer(2, 8);

    @Test
    void workersThatCompeteForTheProcessorsBecomeFewer() {
        assertThat(sizer.nextSize(8, 8)).isLessThan(8);
        assertThat(sizer.nextSize(2, 8)).isEqualTo(2);
    }

    @Test
    void blockedWorkersAreJoinedByAllOthers() throws Exception {
        Phaser together = new Phaser(8);
        try (OrderedPool pool = new OrderedPool(8, Optional.of(sizer), (_, _) -> together.arriveAndAwaitAdvance())) {
            for (int i = 0; i < 8; i++) {
                pool.submit(new Transfer.Skipped("file" + i, Finding.Kind.VANISHED, ""));
            }
            for (int poll = 0; poll < 1200 && !pool.isEmpty(); poll++) {
                pool.poll(Duration.ofMillis(100));
            }
            together.forceTermination();

            assertThat(pool.isEmpty()).isTrue();
        }
    }
}
