package io.spillway.bench;

import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class SoakTest {
    private static Report judged(IntToDoubleFunction heap) {
        Report report = new Report();
        report.check("heap",
                SoakGauge.LIVE_HEAP_MIB.levelsOff(IntStream.rangeClosed(1, 12).mapToDouble(heap).boxed().toList()));
        return report;
    }

    @Test
    void aSlowdownAboveTheLimitFailsTheRun() {
        Report report = new Report();
        Soak.compare(Map.of(SoakYear.TOTAL, 100.0, SoakYear.CPU, 100.0),
                Map.of(SoakYear.TOTAL, 131.0, SoakYear.CPU, 129.0), report);
        assertThat(report.errors()).isOne();
        assertThat(report.markdown(List.of())).containsPattern("MISSED: .*" + SoakYear.TOTAL);
    }

    @Test
    void steadyGrowthFailsTheRun() {
        Report report = judged(month -> 35 + 3 * month);
        assertThat(report.errors()).isOne();
        assertThat(report.markdown(List.of())).contains("MISSED: heap");
    }

    @Test
    void neitherEarlyGrowthNorOneSpikeDoes() {
        assertThat(judged(month -> month == 12 ? 500 : 20 * Math.min(month, 5)).errors()).isZero();
    }

    @Test
    void aLargeBaselineHidesNoLeakOfDescriptors() {
        assertThat(SoakGauge.DESCRIPTORS
                .levelsOff(IntStream.rangeClosed(1, 12).mapToObj(month -> 250.0 + 3 * month).toList())).isFalse();
    }
}
