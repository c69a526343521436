package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * The audit of a target. {@code state} is none, running, waiting (the {@code problem} says for what) or done. Objects
 * are those in the target, so that a pack counts as one object: {@code digests}, {@code samples} and {@code whole} tell
 * how many of them were verified and how, and the others were listed with their right length.
 *
 * @param ended when the last audit came to its end
 * @param movedAnew user objects with bad remote data that were uploaded again from local data
 * @param repaired objects of a pair of targets that were missing or altered in one, and were rewritten from the other
 * @param unowned objects that Spillway once wrote and nothing refers to
 * @param foreign objects that somebody else has put there
 * @param locked objects that the target keeps locked for longer than {@code tier.erase-within}
 * @param refused deleted objects that the target does not remove
 * @param archived objects that were not read, because they are in an archive class
 * @param replacedBackups backups and keys that were missing or damaged, and were written again
 */
@Serdeable
public record TargetAuditAnswer(String target, WorkState state, @Nullable String problem, @Nullable Instant began,
        @Nullable Instant ended, long objects, long bytes, long digests, long samples, long whole, long movedAnew,
        long repaired, Stray unowned, Stray foreign, Stray locked, Stray refused, long requests, long bytesRead,
        List<Trouble> troubles, long archived, Stray replacedBackups, @Nullable AssessmentAnswer assessment) {

    /** A count of objects in a target, with one example if there are any. */
    @Serdeable
    public record Stray(long objects, long bytes, @Nullable String example) {}

    /**
     * Referenced objects in the target that failed the audit.
     *
     * @param cause missing, altered or archived
     * @param versions objects of users that are in them
     * @param remedy how to undelete one of them, if the target still keeps it
     */
    @Serdeable
    public record Trouble(String cause, long objects, long versions, String example, @Nullable String remedy) {}
}
