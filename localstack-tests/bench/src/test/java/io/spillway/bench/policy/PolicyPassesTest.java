package io.spillway.bench.policy;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;

import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("slow")
class PolicyPassesTest {
    @TempDir
    private Path folder;

    @Test
    void eachPassPlansWhatCameOfAgeInItsHour() throws Exception {
        var settings = DirectorySettings.defaultsForFolder(folder);
        var bucket = new AgingBucket(3500, 3, Instant.parse("2026-06-01T00:00:00Z"));
        bucket.create(settings);
        try (DirectoryEngine directory = DirectoryEngine.open(settings, Clock.systemUTC(), new SecureRandom())) {
            for (int hour = 0; hour < 3; hour++) {
                var report = PolicyPasses.pass(directory, bucket, hour).found();
                assertThat(report.rules().getLast().planned()).as("planned in hour %d", hour).isEqualTo(3);
                assertThat(report.objects() - report.passed()).as("looked at").isEqualTo(hour == 0 ? 3500 : 3);
            }
            assertThat(PolicyPasses.bill(directory, bucket).found().warnings()).isNotEmpty();
        }
    }
}
