package io.spillway.dashboard.offload;

import java.math.BigDecimal;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import io.spillway.admin.AllowedFoldersAnswer;
import io.spillway.admin.OffloadedShareAnswer;
import io.spillway.admin.SurveyAnswer;
import io.spillway.admin.SurveyAnswer.SurveyJobAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.free.FreeJobAnswer;
import io.spillway.admin.free.SavingAnswer;
import io.spillway.dashboard.Words;

/** What the Offload page shows. All lists of jobs are newest first, and only operators get the surveys. */
public record OffloadView(Step step, SavingAnswer saving, AllowedFoldersAnswer allowed, List<String> targets,
        List<SurveyJobAnswer> surveys, List<OffloadedShareAnswer> shares, List<FreeJobAnswer> freeJobs) {

    public enum Step {
        SURVEY("1. Survey", "spillway policy survey DIR"),
        OFFLOAD("2. Offload", "spillway bucket offload DIR BUCKET"),
        FREE("3. Free the source", "spillway bucket free-source DIR BUCKET"),
        PUT_BACK("4. Put back", "spillway bucket put-back BUCKET DIR PATH");

        private final String title;
        private final String command;

        Step(String title, String command) {
            this.title = title;
            this.command = command;
        }

        public String title() {
            return title;
        }

        public String command() {
            return command;
        }

        public String parameter() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Returns the folder that the forms propose. */
    public String proposedFolder() {
        return Stream.concat(surveys.stream().map(SurveyJobAnswer::folder), allowed.imports().stream()).findFirst()
                .orElse("");
    }

    public String proposedBucket() {
        return surveys.stream().findFirst().map(SurveyJobAnswer::bucket).orElse("archive");
    }

    public String proposedExcludes() {
        return surveys.isEmpty() ? "" : String.join(", ", surveys.getFirst().exclude());
    }

    /** Includes the files that failed jobs have left in their quarantines. */
    public long quarantinedBytes() {
        return freeJobs.stream().mapToLong(job -> job.quarantined().bytes()).sum();
    }

    public String localCost() {
        return BigDecimal.valueOf(saving.localCost()).stripTrailingZeros().toPlainString();
    }

    public String money(double amount) {
        return Words.money(amount, saving.currency(), /* complete= */ true);
    }

    public static String describe(FreeJobAnswer.FileCount count) {
        return Words.count(count.files(), "file") + " (" + Words.size(count.bytes()) + ")";
    }

    public static boolean isInGracePeriod(FreeJobAnswer job) {
        return job.state() == WorkState.RUNNING && job.phase() == FreeJobAnswer.Phase.GRACE;
    }

    /** Returns the length of a bar, as a percentage of the largest group. */
    public static String barWidth(long bytes, List<SurveyAnswer.Group> groups) {
        long largest = groups.stream().mapToLong(SurveyAnswer.Group::bytes).max().orElse(0);
        return String.format(Locale.ROOT, "%.1f%%", 100.0 * bytes / Math.max(1, largest));
    }

    public static String encode(String queryValue) {
        return URLEncoder.encode(queryValue, StandardCharsets.UTF_8);
    }
}
