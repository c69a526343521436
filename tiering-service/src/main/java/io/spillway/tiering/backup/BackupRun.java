package io.spillway.tiering.backup;

import java.util.Optional;

import io.spillway.tier.backup.BackupReport;

/** A backup of the whole directory to a target, and how it goes. */
public record BackupRun(String id, String target, State state) {
    /** How it goes. */
    public sealed interface State {}

    /** It waits for its turn, or has sent so many buckets until now. */
    public record Running(long sent, long unchanged, long bytes) implements State {
        static final Running BEGUN = new Running(0, 0, 0);
    }

    /** It is over. */
    public record Done(BackupReport report, Optional<String> failedCheck) implements State {}

    /** It did not begin, or a defect ended it. */
    public record Failed(String reason) implements State {}

    BackupRun with(State next) {
        return new BackupRun(id, target, next);
    }
}
