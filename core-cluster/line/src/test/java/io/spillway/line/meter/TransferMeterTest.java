package io.spillway.line.meter;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

class TransferMeterTest {
    private static final long MIB = 1 << 20;
    private final AtomicLong now = new AtomicLong();
    private final TransferMeter meter = new TransferMeter(new TransferId(TransferId.Kind.POLICY, "archive", "1"),
            now::get, _ -> {});

    private Reading after(int seconds) {
        now.addAndGet(Duration.ofSeconds(seconds).toNanos());
        meter.sample();
        return meter.read();
    }

    @Test
    void aCompressedObjectOnItsWayToAPairProgressesByItsOwnSize() {
        try (Work _ = meter.begin(Work.Point.UPLOAD, 100 * MIB, 2)) {
            meter.setRemainingBytes(300 * MIB);
            Work.announceUpload(10 * MIB);
            Work.recordBytes(Work.Point.UPLOAD, 5 * MIB);
            Work.recordBytes(Work.Point.DOWNLOAD, 5 * MIB);

            assertThat(after(5)).returns(25 * MIB, Reading::bytes).returns(5.0 * MIB, Reading::rate)
                    .returns(Optional.of(275 * MIB), Reading::left);
            assertThat(after(20).rate()).as("stalled").isZero();
            Work.recordBytes(Work.Point.UPLOAD, 50 * MIB);
            assertThat(meter.read().bytes()).as("with repeated parts").isEqualTo(100 * MIB);
            Work.recordCompleted(1, 100 * MIB);
        }
        assertThat(after(60)).returns(false, Reading::running).returns(25.0, Reading::seconds);

        try (Work _ = meter.begin(Work.Point.UPLOAD, MIB, 1)) {
            Work.recordBytes(Work.Point.UPLOAD, MIB);
        }
        assertThat(meter.read()).as("neither a failure nor a pause counts").returns(100 * MIB, Reading::bytes)
                .returns(1L, Reading::objects).returns(25.0, Reading::seconds);
    }

    @Test
    void theInnermostWaitCountsAndFetchingAheadDoesNot() {
        try (Work _ = meter.begin(Work.Point.UPLOAD)) {
            try (var _ = Work.waitFor(Wait.LINE)) {
                try (var _ = Work.waitFor(Wait.FOLDER)) {
                    after(1);
                }
                after(2);
            }
            try (var _ = Work.enterPrefetch(); var _ = Work.waitFor(Wait.LINE)) {
                after(4);
            }
        }
        assertThat(meter.read().waits()).isEqualTo(Map.of(Wait.FOLDER, 1.0, Wait.LINE, 2.0, Wait.DISK, 4.0));
    }

    @ParameterizedTest
    @CsvSource({"LINE, RATE_LIMIT, 1", "LINE, CLIENTS, 1", "QUEUE, FOLDER, 1", "LINE, DISK, 0.5"})
    void theThreadsThatAWorkStartsShareItsTime(Wait parent, Wait child, double share) throws Exception {
        try (Work _ = meter.begin(Work.Point.UPLOAD); var _ = Work.waitFor(parent)) {
            Thread.startVirtualThread(() -> {
                try (var _ = Work.waitFor(child)) {
                    after(1);
                }
            }).join();
        }
        assertThat(meter.read().waits()).containsEntry(child, share);
    }

    @Test
    void theRateFollowsAChange() {
        try (Work _ = meter.begin(Work.Point.UPLOAD)) {
            for (int second = 0; second < 660; second++) {
                Work.recordBytes(Work.Point.UPLOAD, second < 600 ? 1000 : 100);
                after(1);
            }
            assertThat(meter.read().rate()).isCloseTo(100, within(2.0));
            assertThat(meter.read().plus(meter.read()).rate()).as("on two nodes").isCloseTo(200, within(4.0));
        }
    }
}
