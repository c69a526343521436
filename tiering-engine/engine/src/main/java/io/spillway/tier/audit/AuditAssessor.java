package io.spillway.tier.audit;

import java.time.Instant;
import java.util.Locale;

import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.AuditClaims;
import io.spillway.cluster.api.verdict.Result;
import io.spillway.tier.audit.AuditReport.FaultSummary;
import io.spillway.tier.audit.AuditReport.Figure;
import io.spillway.tier.backup.BackupCheck;

/** Turns what a target's last audit has counted into its verdict. */
record AuditAssessor(AuditSettings settings, AuditState state, AuditReport report, BackupCheck.Verdict backups) {
    /** Assesses the last audit, unless a newer one is requested or under way. Listings between audits leave it valid. */
    Assessment assess(boolean requested, Instant now) {
        Assessment assessment = AuditClaims.AUDITED.assess(now);
        boolean over = report.over() || (state.isListingOnly() && !requested && report.waits().isEmpty());
        if (!report.troubles().isEmpty()) {
            assessment = assessment.with(AuditClaims.INTACT, new Result.Failed(describeFaults()));
        }
        if (!over || report.ended().isEmpty()) {
            return unknown(assessment, report.began().isEmpty()
                    ? "the target has had no audit yet; " + remedy()
                    : "the audit is incomplete: " + report.waits().orElse("it is still running"));
        }
        Instant ended = report.ended().get();
        if (!state.countsCoverage() || ended.plus(settings.every().multipliedBy(2)).isBefore(now)) {
            return unknown(assessment, "the last audit is too old, or from an earlier release; " + remedy());
        }
        long due = report.count(Figure.DUE);
        return assessment.with(AuditClaims.FINISHED, new Result.Passed(ended, 1, 1))
                .with(AuditClaims.COMPARED, report.count(Figure.UNAUDITED) == 0
                        ? new Result.Passed(ended, due, due)
                        : new Result.Unknown("not everything could be audited, such as %s. Fix that, then %s"
                                .formatted(report.examples().get(Figure.UNAUDITED), remedy())))
                .with(AuditClaims.INTACT, state.suspectContainers().isEmpty()
                        ? new Result.Passed(ended, due, due)
                        : new Result.Unknown("earlier findings could not be checked again; " + remedy()))
                .with(AuditClaims.READ, read(ended)).with(AuditClaims.BACKUPS, backupResult());
    }

    private static Assessment unknown(Assessment assessment, String reason) {
        Assessment all = assessment;
        for (var check : AuditClaims.AUDITED.checks()) {
            all = all.unknown(check, reason);
        }
        return all;
    }

    private String describeFaults() {
        FaultSummary first = report.troubles().getFirst();
        return "%s missing, altered or archived, such as %s (%s); see: spillway object lost".formatted(
                Plural.count(report.troubles().stream().mapToLong(FaultSummary::objects).sum(), "pack", "is", "are"),
                first.example(), first.cause().name().toLowerCase(Locale.ROOT));
    }

    private Result read(Instant ended) {
        long due = report.count(Figure.DUE);
        long covered = report.count(Figure.COVERED);
        long skipped = due - covered - report.count(Figure.COLD);
        if (skipped > 0 && (state.wasRequested() || skipped == due)) {
            return new Result.Unknown(("the budget cut the audit short, and %,d of %s went unread. The next audit"
                    + " continues with them. To read all at once, add --depth full, or allow %s in tier.audit-bytes, and"
                    + " three requests for each pack on top of the listings in tier.audit-requests")
                    .formatted(skipped, Plural.count(due, "pack"), new DataSize(report.count(Figure.BYTES))));
        }
        // In an archive class, the digest is all that an audit can verify.
        return new Result.Passed(ended, covered, covered == 0 ? 0 : due);
    }

    private Result backupResult() {
        if (!backups.damaged().isEmpty()) {
            return new Result.Failed(backups.fault());
        }
        if (backups.unreachable().isPresent()) {
            return new Result.Unknown(backups.unreachable().get());
        }
        return backups.at().filter(_ -> backups.skipped().isEmpty()).<Result>map(at -> new Result.Passed(at, 1, 1))
                .orElseGet(() -> new Result.Unknown("not every backup could be checked; " + remedy()));
    }

    private String remedy() {
        return "run: spillway target audit " + NamespaceName.local(report.target());
    }
}
