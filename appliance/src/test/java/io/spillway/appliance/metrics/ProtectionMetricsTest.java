package io.spillway.appliance.metrics;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.micrometer.core.instrument.Tags;
import io.spillway.admin.ProtectionAnswer;
import io.spillway.admin.StatusAnswer;
import io.spillway.appliance.protect.ProtectionReport;
import io.spillway.appliance.protect.ProtectionSurvey;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ProtectionMetricsTest {
    private static final Instant NOW = Instant.parse("2026-12-24T18:00:00Z");
    private static final List<ProtectionReport.Row> MANY = IntStream.range(0, 150).mapToObj(i -> {
        var one = new ProtectionAnswer.Amount(1, 10);
        return new ProtectionReport.Row(new ContainerName("bucket-" + i), new ProtectionAnswer("bucket-" + i,
                i == 0 ? ProtectionAnswer.State.COPYING : ProtectionAnswer.State.TRAILING, "cold",
                i == 0 ? null : NOW.minusSeconds(i), null, one, one, one, null, null, 0, null, null, null));
    }).toList();

    @Test
    void bucketsBeyondTheBoundShareOneLabel() {
        Map<String, Map<Tags, Number>> gauges = new HashMap<>();

        ProtectionMetrics.refresh((name, _, values) -> gauges.put(name, values), MANY, NOW);

        assertThat(gauges.get("protection.recovery.point.age.seconds")).hasSize(ProtectionMetrics.MAX_LABELS + 1)
                .containsEntry(Tags.of("bucket", "bucket-0"), Double.POSITIVE_INFINITY)
                .containsEntry(Tags.of("bucket", "_others"), 149.0);
        assertThat(gauges.get("protection.unprotected.bytes")).containsEntry(Tags.of("bucket", "_others"), 500L);
    }

    @Test
    void theStatusCountsTheBucketsThatItLeavesOut() {
        var survey = new ProtectionSurvey.Result(NOW, MANY);

        StatusAnswer.Protection status = survey.status(NamespaceName.DEFAULT, 153);

        assertThat(status.buckets()).hasSize(10);
        assertThat(status.more()).isEqualTo(140);
        assertThat(status.exposed()).startsWith("3 buckets are not protected");
        assertThat(survey.status(new NamespaceName("lab"), 1).buckets()).isEmpty();
    }
}
