package io.spillway.transfer.job;

import java.time.Instant;
import java.util.Locale;

import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.Check;
import io.spillway.cluster.api.verdict.Claim;
import io.spillway.cluster.api.verdict.CopyClaims;
import io.spillway.cluster.api.verdict.JobClaims;
import io.spillway.cluster.api.verdict.Result;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Tally.Count;
import io.spillway.transfer.TransferRequest.Option;
import io.spillway.transfer.job.TransferJob.Phase;

/** Assesses an import, offload or export from what its copy and its comparison have counted. */
public final class CopyAssessment {
    private CopyAssessment() {}

    public static Assessment of(TransferJob job, Instant now) {
        return of(JobClaims.of(job.request().kind()), job, now);
    }

    /** Leaves {@link CopyClaims#BACKUP_USABLE} to the caller. */
    public static Assessment of(Claim claim, TransferJob job, Instant now) {
        Assessment assessment = JobClaims.assess(claim, now, job.id(), job.state(), job.problem());
        if (job.state() != JobState.DONE) {
            return assessment;
        }
        Instant ended = job.ended().orElse(now);
        for (Check check : claim.checks()) {
            if (!check.equals(JobClaims.ENDED) && !check.equals(CopyClaims.BACKUP_USABLE)) {
                assessment = assessment.with(check, resultOf(check, job, ended));
            }
        }
        return assessment.accepting(job.request().acceptedLosses());
    }

    private static Result resultOf(Check check, TransferJob job, Instant ended) {
        Tally compared = job.progress().of(Phase.COMPARE);
        long items = compared.get(Count.TOTAL).objects();
        var passed = new Result.Passed(ended, items, items);
        if (check.equals(CopyClaims.SOURCE_NOT_EMPTY)) {
            // The plan of a put-back refuses a path that was never freed, so without excludes all its files are back.
            boolean allBack = job.request().putBackPath().isPresent() && job.request().excludes().isEmpty();
            return allBack || items + job.problems() > 0
                    ? passed
                    : new Result.Failed(job.request().source() + " holds nothing to copy; check its name, the excludes,"
                            + " and that it is mounted");
        }
        if (check.equals(CopyClaims.COMPARED)) {
            return job.problems() == 0
                    ? passed
                    : new Result.Failed(Plural.count(job.failedItems(), "item", "is", "are")
                            + " missing or different"
                            + (job.id().isEmpty() ? "" : "; see: spillway job findings " + job.id()));
        }
        if (check.equals(CopyClaims.STORED_DATA)) {
            return storedData(job, ended);
        }
        // A loss has the name of the findings that list its files.
        Kind loss = Kind.valueOf(check.id().toUpperCase(Locale.ROOT).replace('-', '_'));
        long found = job.found().getOrDefault(loss, 0L);
        return found == 0 ? passed : new Result.Failed("%s (%,d)".formatted(loss.outcome(), found));
    }

    /** What this job has written was verified on its way. What it found in the bucket may have rotted since. */
    private static Result storedData(TransferJob job, Instant ended) {
        Tally copy = job.progress().of(Phase.COPY);
        boolean readsAll = job.request().has(Option.CHECKSUM);
        long archived = copy.get(Count.IN_ARCHIVE).objects();
        long total = copy.get(Count.UNCHANGED).bytes() - copy.get(Count.IN_ARCHIVE).bytes();
        long read = copy.get(Count.READ_BACK).bytes();
        if (copy.get(Count.NOT_READ_BACK).objects() > 0) {
            return new Result.Unknown(Plural.count(copy.get(Count.NOT_READ_BACK).objects(), "unchanged object")
                    + " could not be read back; see spillway status for the cause, and repeat the command");
        }
        if (copy.get(Count.DAMAGED).objects() > 0 && read < total) {
            return new Result.Failed("a sample of the unchanged objects had damage, so others may have it too;"
                    + " repeat the command with --checksum, which reads all and copies damaged ones again");
        }
        if (readsAll && (archived > 0 || read < total)) {
            return new Result.Unknown("not all unchanged objects were read back"
                    + (archived > 0 ? "; recall those in an archive class first, or leave out --checksum" : ""));
        }
        return new Result.Passed(ended, Math.min(read, total), total);
    }
}
