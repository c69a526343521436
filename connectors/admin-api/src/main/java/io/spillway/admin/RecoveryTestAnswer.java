package io.spillway.admin;

import java.time.Instant;
import java.util.List;
import java.util.Locale;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import org.jspecify.annotations.Nullable;

/**
 * A test of recovery from a target. It uses the appliance's own keys, and does not try the stored recovery key.
 *
 * @param buckets those that have a backup in the target
 * @param restored those that fitted the budgets, and whose backups were restored
 * @param versions those that the restored buckets have in the target
 * @param read those that were read and match their checksums
 * @param partial those that exceed the budget, and of which one part was read and matches
 * @param archived those that an archive class kept from being read
 * @param bytes of the backups and versions that were read
 * @param millisToServe from the start until the restored buckets could be read
 * @param firstFailures the first of the {@code failures}
 */
@Serdeable
public record RecoveryTestAnswer(String id, String target, Instant begun, WorkState state, @Nullable String problem,
        int buckets, int restored, long versions, long read, long partial, long archived, long bytes,
        @Nullable Long millisToServe,
        long failures, List<String> firstFailures, AssessmentAnswer assessment) {
    public static final String KEY_NOT_TRIED = "The test uses the appliance's own keys, so your stored recovery key was"
            + " not tried. To try it, run: spillway key recovery check";

    /** Summarizes what the test has covered. */
    public String coverage() {
        long beyondBudget = versions - read - partial - archived - failures;
        return "%,d of %s restored; %,d of %s read (%s in all)".formatted(restored, Plural.count(buckets, "bucket"),
                read, Plural.count(versions, "version"), new DataSize(bytes))
                + (partial == 0 ? "" : "; %,d read in part".formatted(partial))
                + (archived == 0 ? "" : "; %,d archived".formatted(archived))
                + (beyondBudget <= 0 ? "" : "; %,d left for later tests".formatted(beyondBudget));
    }

    public String result() {
        if (assessment.holds()) {
            return "passed";
        }
        return state == WorkState.DONE ? failures > 0 ? "failed" : "inconclusive" : state.label();
    }

    public String timeToServe() {
        return millisToServe == null ? "-" : String.format(Locale.ROOT, "%.1f s", millisToServe / 1000.0);
    }
}
