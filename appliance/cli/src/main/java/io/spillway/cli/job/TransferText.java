package io.spillway.cli.job;

import java.util.List;
import java.util.stream.Collectors;

import io.spillway.admin.ActivityAnswer;
import io.spillway.admin.TransferAnswer;
import io.spillway.admin.TransferAnswer.FindingAnswer;
import io.spillway.admin.TransferAnswer.FindingCount;
import io.spillway.admin.TransferAnswer.Plan;
import io.spillway.admin.TransferAnswer.Report;
import io.spillway.admin.TransferAnswer.Volume;
import io.spillway.admin.WorkState;
import io.spillway.cli.text.Paragraph;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.JobClaims;

/** Imports and exports as the command line prints them. */
public final class TransferText {
    /** A report lists this many names per kind; {@code spillway job findings} lists the rest. */
    private static final int MAX_EXAMPLES = 5;

    private TransferText() {}

    public static String plan(TransferAnswer job) {
        Plan plan = job.plan();
        StringBuilder text = new StringBuilder("Plan: %s %s to %s%n".formatted(job.kind(), Shell.quote(job.source()),
                Shell.quote(job.destination())));
        TransferAnswer.Selection selection = job.selection();
        if (selection != null) {
            appendRow(text, "policy", selection.policy() + ", version " + selection.version());
            appendRow(text, "due", selection.due());
            appendRow(text, "not due", selection.notDue());
            if (selection.expiring().objects() > 0) {
                appendRow(text, "left out", selection.expiring() + ", which a rule would delete on arrival");
            }
        }
        appendRow(text, selection == null ? "source" : "selected", new Volume(plan.objects(), plan.bytes())
                + (selection == null ? "" : ", with parent folders")
                + (plan.deleteMarkers() > 0
                        ? ", including " + Plural.count(plan.deleteMarkers(), "delete marker")
                        : ""));
        appendRow(text, "new", plan.added());
        appendRowIfNonzero(text, "changed", plan.changed());
        appendRowIfNonzero(text, "unchanged", plan.unchanged());
        appendRow(text, "time", "about " + ActivityAnswer.time(plan.seconds()) + ", " + plan.assumption());
        plan.rules()
                .forEach(rule -> appendRow(text, selection == null || rule.target() == null ? "next run" : "upload",
                        "rule \"%s/%s\" %s %s%s".formatted(rule.policy(),
                                rule.rule(),
                                rule.target() == null ? "EXPIRES" : "moves", new Volume(rule.objects(), rule.bytes()),
                                rule.target() == null ? "" : " to " + rule.target())));
        if (plan.rules().isEmpty() && job.kind().equals("import")) {
            appendRow(text, "next run", "no rule in force moves or expires anything");
        }
        if (!plan.rules().isEmpty() && selection == null) {
            text.append("Rules act at their next run; spillway policy run NAME starts one at once.\n");
        }
        plan.notes().forEach(note -> text.append(Paragraph.of(note)));
        plan.warnings().forEach(warning -> text.append(Paragraph.of("Warning: " + warning)));
        return text.toString();
    }

    /** Summarizes what the transfer will not preserve, as counts without names. */
    public static String caveats(TransferAnswer job, List<String> accepted) {
        return job.findings().stream().filter(FindingCount::caveat)
                .map(count -> "Note: %s (%,d)%n".formatted(count.outcome(), count.count())
                        + (JobClaims.of(job.kind()).acceptableLosses().contains(count.kind())
                                && !accepted.contains(count.kind())
                                        ? "  To accept this loss, add: --accept " + count.kind() + "\n"
                                        : ""))
                .collect(Collectors.joining());
    }

    /** Formats a transfer's progress as one line. */
    static String progress(TransferAnswer job) {
        Plan plan = job.plan();
        Report report = job.report();
        String done = job.phase() == TransferAnswer.Phase.PLAN
                ? "planning: " + new Volume(plan.objects(), plan.bytes())
                : report != null
                        ? "comparing: %,d of %,d objects".formatted(report.source().objects(), plan.objects())
                        : "%,d of %,d objects, %s of %s%s".formatted(job.progress().done().objects(),
                                plan.objects(), new DataSize(job.progress().done().bytes()), new DataSize(plan.bytes()),
                                job.problem() == null
                                        ? ", about " + ActivityAnswer.time(job.progress().secondsLeft()) + " left"
                                        : "");
        return (job.state() == WorkState.PAUSED ? "paused: " : "") + done
                + (job.problem() == null || job.isOver() ? "" : "; waiting: " + job.problem());
    }

    /** The progress of an open job, or the report of a finished one. */
    public static String result(TransferAnswer job) {
        StringBuilder text = new StringBuilder("The %s %s %s%s.%n".formatted(job.kind(),
                job.state() == WorkState.FAILED ? "has" : "is",
                job.state() == WorkState.READY ? "ready to start" : job.outcome(),
                job.selection() != null && job.selection().due().objects() == 0 ? "; no file is due" : ""));
        if (!job.isOver() && job.state() != WorkState.READY) {
            appendRow(text, "progress", progress(job));
        }
        appendRow(text, "copied", job.progress().copied());
        appendRowIfNonzero(text, "unchanged", job.progress().unchanged());
        Report report = job.report();
        if (report != null && job.state() == WorkState.DONE) {
            appendRow(text, "compared", report.source());
            appendRow(text, "identical", report.identical());
            appendRow(text, "different", report.different());
            appendRowIfNonzero(text, "expired", report.expired());
            if (report.extra().objects() > 0) {
                appendRow(text, "extra", report.extra() + ", only in the bucket");
            }
        }
        return text.toString();
    }

    /** Explains why a transfer has not completed. */
    public static String failure(TransferAnswer job) {
        String problem = job.problem() == null ? "" : ": " + job.problem();
        if (job.isOver()) {
            return "the " + job.kind() + (job.state() == WorkState.FAILED ? " failed" : " was cancelled") + problem;
        }
        return "the " + job.kind() + " is not done yet" + problem + "; follow it with: spillway job wait "
                + job.transfer();
    }

    public static String findings(TransferAnswer job, List<FindingAnswer> names) {
        StringBuilder text = new StringBuilder();
        for (FindingCount count : job.findings()) {
            text.append(
                    "%s %s (%,d)%n".formatted(count.problem() ? "Problem:" : "Note:", count.outcome(), count.count()));
            names.stream().filter(finding -> finding.kind().equals(count.kind())).limit(MAX_EXAMPLES)
                    .forEach(finding -> text.append("  ").append(formatFinding(finding)).append('\n'));
        }
        if (job.findings().stream().anyMatch(count -> count.count() > MAX_EXAMPLES) && job.state() != WorkState.READY) {
            text.append(job.transfer().isEmpty()
                    ? "For all names, repeat the command with --json.\n"
                    : "All names: spillway job findings " + job.transfer() + "\n");
        }
        return text.toString();
    }

    /** Formats the findings, one per line. */
    public static String findings(List<FindingAnswer> findings) {
        return findings.stream().map(finding -> "%-14s %s%n".formatted(finding.kind(), formatFinding(finding)))
                .collect(Collectors.joining());
    }

    private static String formatFinding(FindingAnswer finding) {
        return Shell.quote(finding.name())
                + (finding.detail().isEmpty() ? "" : " (" + finding.detail().replaceAll("\\s", " ") + ")");
    }

    private static void appendRow(StringBuilder text, String name, Object value) {
        text.append("  %-11s %s%n".formatted(name, value));
    }

    private static void appendRowIfNonzero(StringBuilder text, String name, Volume volume) {
        if (volume.objects() > 0) {
            appendRow(text, name, volume);
        }
    }
}
