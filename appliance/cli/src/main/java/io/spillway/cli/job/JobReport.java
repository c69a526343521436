package io.spillway.cli.job;

import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.BackgroundJobAnswer;
import io.spillway.admin.WorkState;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.PrintableWriter;

/** Jobs as the command line prints them. */
final class JobReport {
    private JobReport() {}

    static String list(BackgroundJobAnswer[] jobs) {
        if (jobs.length == 0) {
            return "no jobs\n";
        }
        TextTable table = new TextTable("JOB", "KIND", "STATE", "DETAILS");
        for (BackgroundJobAnswer job : jobs) {
            table.add(job.id(), job.kind(), job.outcome(),
                    joined(Stream.of(job.title(), job.progress(), job.ended() ? "" : transfers(job), problem(job))));
        }
        return table.toString();
    }

    /** Formats a job's progress as one line. */
    static String progress(BackgroundJobAnswer job) {
        return joined(Stream.of(job.outcome(), job.progress(), transfers(job), problem(job)));
    }

    static String details(BackgroundJobAnswer job) {
        return row("job", job.id()) + row("kind", job.kind() + ": " + job.title()) + row("state", job.outcome())
                + row("begun", job.begun() == null ? "" : job.begun().truncatedTo(ChronoUnit.SECONDS).toString())
                + row("progress", job.progress()) + row("transfer", transfers(job))
                + row("limit", job.rateLimit() == 0 ? "" : new DataSize(job.rateLimit()) + "/s")
                + row(job.ended() ? "problem" : "waiting", problem(job))
                + job.findings().stream().map(finding -> row("finding", finding)).collect(Collectors.joining())
                + row("actions", String.join(", ", job.actions()));
    }

    private static String transfers(BackgroundJobAnswer job) {
        return joined(job.transfers().stream()
                .map(one -> job.state() == WorkState.RUNNING && (one.running() || one.waiting())
                        ? one.progress()
                        : one.summary()));
    }

    private static String problem(BackgroundJobAnswer job) {
        return Objects.requireNonNullElse(job.problem(), "");
    }

    private static String joined(Stream<String> parts) {
        return parts.filter(part -> !part.isEmpty()).collect(Collectors.joining("; "));
    }

    private static String row(String name, String value) {
        return value.isEmpty() ? "" : Paragraph.of("%-10s".formatted(name), PrintableWriter.line(value));
    }
}
