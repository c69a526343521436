package io.spillway.cli.protect;

import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

import io.spillway.admin.RollbackAnswer;
import io.spillway.admin.RollbackAnswer.Keys;
import io.spillway.admin.WorkState;
import io.spillway.cli.text.Paragraph;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.text.PrintableWriter;

/** Formats the plan and the result of a rollback. */
final class RollbackText {
    private RollbackText() {}

    static String plan(RollbackAnswer job) {
        StringBuilder text = new StringBuilder("Rollback of " + scope(job) + " to " + job.to() + "\n");
        if (job.deletedBucket()) {
            text.append("The bucket was deleted. It comes back with its settings.\n");
        }
        Keys keys = job.planned();
        text.append(keys.changes() + keys.gone() == 0 ? unchanged(job) : lines(keys) + reasons(job));
        if (keys.copied() > 0) {
            text.append(Paragraph.of("Locked versions stay. The copies on top of them take "
                    + new DataSize(keys.copiedBytes())
                    + (job.copyCost() == null ? "." : ", and cost at most " + job.copyCost() + " to download.")));
        } else if (keys.changes() > 0) {
            text.append(new DataSize(keys.bytes())).append(" come back. Nothing is downloaded or copied.\n");
        }
        if (job.warning() != null) {
            text.append(Paragraph.of("Warning: " + job.warning()));
        }
        if (job.byVersions()) {
            text.append(Paragraph
                    .of("No history reaches that far, so this uses the bucket's versions. It cannot see versions that"
                            + " were permanently deleted, or changes of tags; an even older version may then"
                            + " become current."));
        }
        return text.toString();
    }

    private static String unchanged(RollbackAnswer job) {
        if (job.deletedBucket()) {
            return "It had no such objects at that time. To see when they were deleted:\n  spillway bucket"
                    + " history activity "
                    + job.bucket() + " --since 7d\n";
        }
        return job.prefix().isEmpty()
                ? "No object differs from what it was then.\n"
                : "No key matches, or none differs from what it was then. To see the keys:\n  spillway bucket"
                        + " history list "
                        + job.bucket() + " --as-of " + job.to() + "\n";
    }

    static String result(RollbackAnswer job) {
        return (job.state() == WorkState.DONE ? "Rolled back " : "So far rolled back ")
                + Plural.count(job.done().changes(), "key") + ".\n"
                + line(job.done(), job.done().gone(), "gone", "not changed: the earlier content no longer exists")
                + reasons(job)
                + line(job.done(), job.done().skipped(), "skipped", "not changed: written again since the plan")
                + (job.undo() == null || job.done().changes() == 0
                        ? ""
                        : "To undo it:\n  spillway bucket rollback " + job.bucket() + " --to " + job.undo()
                                + (job.prefix().isEmpty()
                                        ? ""
                                        : (job.exact() ? " --key " : " --prefix ") + Shell.quote(job.prefix()))
                                + "\n");
    }

    private static String reasons(RollbackAnswer job) {
        return Objects.requireNonNullElse(job.reasons(), List.<String>of()).stream()
                .map(reason -> "    Cause:  " + PrintableWriter.line(reason) + "\n").collect(Collectors.joining());
    }

    private static String scope(RollbackAnswer job) {
        return job.bucket() + (job.prefix().isEmpty()
                ? ""
                : (job.exact() ? ", key " : ", prefix ") + PrintableWriter.line(job.prefix()) + ",");
    }

    private static String lines(Keys keys) {
        return line(keys, keys.restored(), "restore", "deleted or renamed since: restored")
                + line(keys, keys.reverted(), "revert", "overwritten since: reverted")
                + line(keys, keys.removed(), "remove", "created since: removed")
                + line(keys, keys.versionsOnly(), "versions", "only noncurrent versions change")
                + line(keys, keys.copied(), "copy", "a newer version is locked: copied on top")
                + line(keys, keys.gone(), "gone", "the earlier content no longer exists: not changed");
    }

    private static String line(Keys keys, long count, String action, String meaning) {
        List<String> examples = keys.examples().stream().filter(example -> example.action().equals(action))
                .map(example -> "            " + PrintableWriter.line(example.key()) + "\n").toList();
        return count == 0
                ? ""
                : "%,10d  %s\n".formatted(count, meaning) + String.join("", examples)
                        + (count > examples.size()
                                ? "            and %,d more\n".formatted(count - examples.size())
                                : "");
    }
}
