package io.spillway.cli.job;

import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.free.FreeJobAnswer;
import io.spillway.admin.free.FreeJobAnswer.FileCount;
import io.spillway.admin.free.FreeJobAnswer.FileOutcome;
import io.spillway.cli.common.Verdict;
import io.spillway.cli.text.Paragraph;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.ShareClaims;

/** Formats the plan, the progress and the report of a job that frees a share. */
public final class FreeText {
    private FreeText() {}

    public static String count(FileCount count) {
        return Plural.count(count.files(), "file") + " (" + new DataSize(count.bytes()) + ")";
    }

    public static String plan(FreeJobAnswer job) {
        var text = new StringBuilder("Plan to free " + Shell.quote(job.folder()) + "\n\n");
        job.outcomes().stream().filter(FreeText::isSafe).findFirst().ifPresentOrElse(
                safe -> text.append(count(safe.count())).append(" may go, after a comparison with the target:\n")
                        .append(examples(safe)),
                () -> text.append("No file is safe to remove.\n"));
        text.append(kept(job));
        if (job.leftOver().files() > 0) {
            text.append("\nEarlier jobs left ").append(count(job.leftOver()))
                    .append(" in the quarantine. This job puts them back, and then checks them like all others.\n");
        }
        if (hasWork(job)) {
            job.notices().forEach(notice -> text.append('\n').append(Paragraph.of("", notice)));
            findDoubts(job).ifPresent(doubts -> text.append('\n').append(Verdict.text(doubts)));
        }
        return text.toString();
    }

    /** Returns the readiness of a plan if it keeps the job from starting. */
    public static Optional<Assessment> findDoubts(FreeJobAnswer job) {
        return Optional.ofNullable(job.readiness()).map(sent -> AssessmentAnswer.read(ShareClaims.READY_TO_FREE, sent))
                .filter(readiness -> !readiness.holds());
    }

    public static boolean hasWork(FreeJobAnswer job) {
        return job.planned().files() + job.leftOver().files() > 0;
    }

    public static String progress(FreeJobAnswer job) {
        long checked = job.outcomes().stream().mapToLong(outcome -> outcome.count().files()).sum();
        return job.problem() != null ? "waiting: " + job.problem() : switch (job.phase()) {
            case PLAN, VERIFY -> Plural.count(checked, "file") + " checked";
            case GRACE -> "waiting for the end of the grace period";
            case DELETE, RETURN -> count(job.deleted()) + " deleted";
        };
    }

    public static String report(FreeJobAnswer job) {
        var text = new StringBuilder();
        if (job.listOnly()) {
            text.append("Read back and listed ").append(count(job.outcomes().stream().filter(FreeText::isSafe)
                    .map(FileOutcome::count).findFirst().orElse(new FileCount(0, 0)))).append(". Nothing was moved.\n");
        } else if (job.ended()) {
            text.append("Deleted ").append(count(job.deleted())).append(" from the share.\n");
        } else if (job.graceEnd() != null) {
            text.append(Paragraph.of("",
                    ("Moved %s to the quarantine. The space is freed after %s, when the job checks them again and"
                            + " deletes them. To undo the move:")
                            .formatted(count(job.quarantined()), job.graceEnd().truncatedTo(ChronoUnit.SECONDS))))
                    .append("  spillway job cancel ").append(job.id()).append('\n');
        }
        if (!job.ended() && job.deleted().files() > 0) {
            text.append("Deleted ").append(count(job.deleted())).append(" so far.\n");
        }
        if (job.returned().files() > 0) {
            text.append("Put back ").append(count(job.returned())).append(" from the quarantine.\n");
        }
        return text + kept(job);
    }

    private static boolean isSafe(FileOutcome outcome) {
        return outcome.outcome().equals("safe");
    }

    private static String kept(FreeJobAnswer job) {
        String reasons = job.outcomes().stream().filter(outcome -> !isSafe(outcome))
                .map(outcome -> Paragraph.of("  ", count(outcome.count()) + ": " + outcome.description())
                        + examples(outcome))
                .collect(Collectors.joining());
        return reasons.isEmpty() ? "" : "\nKept on the share:\n" + reasons;
    }

    private static String examples(FileOutcome outcome) {
        long more = outcome.count().files() - outcome.examples().size();
        return outcome.examples().stream().map(file -> Paragraph.of("    ", Shell.quote(file.name())
                + (file.detail().isEmpty() ? "" : " (" + file.detail() + ")"))).collect(Collectors.joining())
                + (more > 0 ? "    and %,d more\n".formatted(more) : "");
    }
}
