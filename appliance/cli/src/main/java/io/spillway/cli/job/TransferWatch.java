package io.spillway.cli.job;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.Call;
import io.spillway.admin.TransferAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.TransferCalls;
import io.spillway.cli.common.ActivityWatch;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Waiting;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.datadirectory.DataDirectory.DataDirectoryException;

/** Follows a job, also through a restart of the appliance or a change of its leader. */
public final class TransferWatch implements AutoCloseable {
    private final ApplianceOptions appliance;
    private final PrintWriter err;
    private AdminClient client;

    public TransferWatch(ApplianceOptions appliance, PrintWriter err) throws Exception {
        this.appliance = appliance;
        this.err = err;
        this.client = appliance.connect();
    }

    TransferAnswer find(String id) throws UnreachableException, RefusedException {
        return client.call(TransferCalls.show(id));
    }

    public <T> T call(Call<T> call) throws UnreachableException, RefusedException {
        return client.call(call);
    }

    public TransferAnswer until(TransferAnswer first, Predicate<TransferAnswer> isDone, Optional<Duration> limit)
            throws Exception {
        ActivityWatch watch = activity(first);
        return poll(first, TransferCalls.await(first.transfer()), isDone, job -> {
            String measured = job.phase() == TransferAnswer.Phase.COPY && job.problem() == null ? watch.progress() : "";
            return measured.isEmpty()
                    ? TransferText.progress(job)
                    : "%,d of %,d objects%s".formatted(job.progress().done().objects(), job.plan().objects(), measured);
        }, watch::remainingTime, limit);
    }

    /** Polls until the condition holds or the limit is over, and returns the last answer. */
    public <T> T poll(T first, Call<T> next, Predicate<T> isDone, Function<T, String> progressText,
            Supplier<Duration> left,
            Optional<Duration> limit) throws Exception {
        return Waiting.until(isDone, Waiting.deadlineNanos(limit), first, () -> {
            try {
                return call(next);
            } catch (UnreachableException e) {
                reconnect();
                throw e;
            }
        }, progressText, left, err);
    }

    ActivityWatch activity(TransferAnswer job) {
        return new ActivityWatch(() -> client.call(TransferCalls.activity()), one -> one.run().equals(job.transfer()));
    }

    /** A restarted appliance may listen on another port. */
    private void reconnect() {
        try {
            AdminClient next = appliance.connect();
            client.close();
            client = next;
        } catch (UnreachableException | CredentialsException | DataDirectoryException _) {
            // The appliance is still down; the next poll retries.
        }
    }

    /** Waits for the end of a job, prints its report, and returns the exit code. */
    public int report(TransferAnswer started, Optional<Duration> limit, AnswerOptions answer)
            throws Exception {
        TransferAnswer job = until(started, now -> now.isOver() || now.state() == WorkState.READY, limit);
        String findings = answer.json() ? "" : findings(job);
        answer.print(AdminClient.write(job), () -> TransferText.result(job) + activity(job).summary() + findings);
        return answer.conclude(job.verdict());
    }

    /** The counts of the findings, with the first names of each kind if the caller may see them. */
    public String findings(TransferAnswer job) throws UnreachableException {
        try {
            return TransferText.findings(job, job.findings().isEmpty()
                    ? List.of()
                    : List.of(client.call(TransferCalls.findings(job.transfer()))));
        } catch (RefusedException _) {
            return TransferText.findings(job, List.of());
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
