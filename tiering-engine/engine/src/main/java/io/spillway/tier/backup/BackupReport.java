package io.spillway.tier.backup;

import java.util.List;
import java.util.Optional;

/**
 * The result of backing up all metadata to a target.
 *
 * @param sent the number of containers uploaded
 * @param unchanged the number whose backups were up to date
 * @param bytes the bytes uploaded, including the namespace
 * @param failures the containers that failed, ordered by reference
 */
public record BackupReport(String target, long sent, long unchanged, long bytes, List<Failure> failures, Outcome end) {
    public BackupReport {
        failures = List.copyOf(failures);
    }

    /** A container whose backup failed, identified by name if that is known. */
    public record Failure(String bucket, String reason) {}

    public sealed interface Outcome {
        /** Every container was processed, and the namespace was backed up. */
        record Completed() implements Outcome {}

        /** A failure of the target or the namespace file stopped the run. Backups already uploaded remain. */
        record Stopped(String reason) implements Outcome {}
    }

    /** Returns why the backup is incomplete, if it is. */
    public Optional<String> problem() {
        return switch (end) {
            case Outcome.Stopped(String reason) -> Optional.of(reason);
            case Outcome.Completed _ when failures.isEmpty() -> Optional.empty();
            case Outcome.Completed _ -> Optional.of("bucket %s could not be copied%s: %s".formatted(
                    failures.getFirst().bucket(),
                    failures.size() == 1 ? "" : ", nor could " + (failures.size() - 1) + " more",
                    failures.getFirst().reason()));
        };
    }

    public boolean isComplete() {
        return failures.isEmpty() && end instanceof Outcome.Completed;
    }
}
