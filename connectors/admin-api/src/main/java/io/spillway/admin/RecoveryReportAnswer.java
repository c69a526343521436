package io.spillway.admin;

import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.text.Plural;
import org.jspecify.annotations.Nullable;

/**
 * What an auditor needs to know about recovery from the targets.
 *
 * @param since the first day of the period, in UTC
 * @param buckets those that a target protects, or has protected in the period
 * @param tests those of the period, newest first
 * @param unprotected all that the loss of this site would cost, besides the writes since each recovery point
 */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record RecoveryReportAnswer(Instant made, LocalDate since, String cluster, String namespace,
        List<Bucket> buckets, List<Target> targets, List<RecoveryTestAnswer> tests, List<Gap> unprotected) {

    /**
     * A protected bucket. Its recovery point is sampled every ten seconds.
     *
     * @param promisedSeconds the greatest age that its policies have promised in the period
     * @param worstSeconds the greatest age that it may have had
     * @param observedSeconds how much of the period the samples cover
     * @param lateSeconds for how long it was older than promised
     * @param missingSeconds for how long the bucket had no recovery point, as during its first copy
     * @param lastTest its last recovery test in its target
     */
    @Serdeable
    public record Bucket(String bucket, String target, @Nullable Instant recoveryPoint, long promisedSeconds,
            long worstSeconds, long observedSeconds, long lateSeconds, long missingSeconds,
            @Nullable BucketTest lastTest) {
        public String promised() {
            return describe(promisedSeconds);
        }

        public String reached() {
            return observedSeconds == missingSeconds && worstSeconds == 0 ? "not observed" : describe(worstSeconds);
        }

        public String observed() {
            return describe(observedSeconds);
        }

        /** Says for how long the promise was not kept. */
        public String lapses() {
            String lapses = Stream.of(lateSeconds == 0 ? "" : "late for " + describe(lateSeconds),
                    missingSeconds == 0 ? "" : "no recovery point for " + describe(missingSeconds))
                    .filter(part -> !part.isEmpty()).collect(Collectors.joining("; "));
            return lapses.isEmpty() ? "none" : lapses;
        }

        public String describeLastTest() {
            return lastTest == null
                    ? "never"
                    : "%s: %s".formatted(lastTest.at.truncatedTo(ChronoUnit.SECONDS), lastTest.failures > 0
                            ? "FAILED"
                            : "%,d of %s read".formatted(lastTest.read, Plural.count(lastTest.versions, "version")));
        }

        private static String describe(long seconds) {
            long minutes = seconds / 60;
            if (minutes >= 60) {
                return minutes >= 48 * 60
                        ? "%d d %d h".formatted(minutes / 1440, minutes / 60 % 24)
                        : "%d h %d min".formatted(minutes / 60, minutes % 60);
            }
            return minutes == 0
                    ? seconds + " s"
                    : minutes + " min" + (seconds % 60 == 0 ? "" : " " + seconds % 60 + " s");
        }
    }

    @Serdeable
    public record BucketTest(Instant at, long versions, long read, long failures) {}

    /** @param nextTest absent if none is scheduled */
    @Serdeable
    public record Target(String name, @Nullable Instant nextTest) {}

    @Serdeable
    public record Gap(String bucket, String reason) {}
}
