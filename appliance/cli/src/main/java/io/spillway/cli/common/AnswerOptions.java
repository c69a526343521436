package io.spillway.cli.common;

import java.io.PrintWriter;
import java.util.function.Function;
import java.util.function.Supplier;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.Call;
import io.spillway.admin.call.JobCalls;
import io.spillway.cli.text.Paragraph;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.Claim;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The option that selects text or JSON output. */
public final class AnswerOptions {
    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    /** Returns whether JSON was requested, for commands that stream their output. */
    public boolean json() {
        return json;
    }

    /**
     * Prints a notice before the result. With --json it goes to standard error, so that the output stays one document.
     */
    public void printNotice(String text) {
        PrintWriter stream = json ? spec.commandLine().getErr() : spec.commandLine().getOut();
        stream.println(Paragraph.wrapLongLines(text));
        stream.flush();
    }

    /** Prints the JSON response unchanged with --json, and the supplied text otherwise. */
    public void print(String answer, Supplier<String> text) {
        spec.commandLine().getOut().append(json ? answer + "\n" : Paragraph.wrapLongLines(text.get())).flush();
    }

    /** Prints the JSON response unchanged with --json, and otherwise parses and formats it. */
    public <T> void print(String answer, Class<T> type, Function<T, String> text)
            throws RefusedException {
        String made = json ? "" : text.apply(AdminClient.read(answer, type));
        print(answer, () -> made);
    }

    /** Sends a request, and prints its response as JSON or as text. */
    public <T> void print(AdminClient client, Call<T> call, Function<T, String> text)
            throws UnreachableException, RefusedException {
        print(client.json(call), call.response(), text);
    }

    /** Ends a command with the verdict on what the appliance has sent about a claim, and returns the exit code. */
    public int conclude(Claim claim, @Nullable AssessmentAnswer sent) {
        return conclude(AssessmentAnswer.read(claim, sent));
    }

    /** Ends a command with its verdict, and returns the exit code. */
    public int conclude(Assessment assessment) {
        return Verdict.conclude(assessment, spec.commandLine(), json);
    }

    /** Ends a command whose output speaks for itself: only a claim that does not hold is printed, to standard error. */
    public int concludeQuietly(Assessment assessment) {
        return Verdict.conclude(assessment, spec.commandLine(), true);
    }

    public int concludeQuietly(Claim claim, @Nullable AssessmentAnswer sent) {
        return concludeQuietly(AssessmentAnswer.read(claim, sent));
    }

    /** Ends a command that has waited for a job, with the verdict that {@code spillway job wait} gives. */
    public int concludeJob(AdminClient client, String job) throws UnreachableException, RefusedException {
        return conclude(client.call(JobCalls.show(job)).verdict());
    }

    /** Connects, sends one request, prints the response and returns the exit code. */
    public <T> int show(ApplianceOptions appliance, Call<T> call, Function<T, String> text) throws Exception {
        try (AdminClient client = appliance.connect()) {
            print(client, call, text);
        }
        return ExitCode.DONE;
    }
}
