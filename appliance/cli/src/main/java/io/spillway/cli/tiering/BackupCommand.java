package io.spillway.cli.tiering;

import java.time.Duration;

import io.spillway.admin.AdminClient;
import io.spillway.admin.BackupAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.TargetCalls;
import io.spillway.cli.common.ActivityWatch;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.Waiting;
import io.spillway.cli.text.Paragraph;
import io.spillway.cluster.api.text.DataSize;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import static io.spillway.cluster.api.text.Plural.count;

@Command(name = "create", description = {
        "Backs up all metadata to a target, for disaster recovery with \"spillway backup restore\".",
        "Of object data, a backup contains only inline objects that no rule holds. Unchanged buckets are skipped.",
        "It also checks that the target has all that a restore needs, and repairs backups and copies of keys."},
        footer = {
                "%nExamples:", "  spillway backup create --to archive"})
public final class BackupCommand extends ClientCommand {
    /** The timeout is nominal, because the appliance ends every backup, even if the target is unreachable. */
    private static final Duration TIMEOUT = Duration.ofDays(30);

    @Option(names = "--to", required = true, paramLabel = "TARGET", description = "The target.")
    private String target = "";

    @Override
    public Integer call() throws Exception {
        try (AdminClient client = appliance.connect()) {
            BackupAnswer begun = client.call(TargetCalls.startBackup(target));
            ActivityWatch watch = new ActivityWatch(client, one -> one.run().equals(begun.backup()));
            BackupAnswer result = Waiting.until(now -> now.state() != WorkState.RUNNING,
                    System.nanoTime() + TIMEOUT.toNanos(), begun,
                    () -> client.call(TargetCalls.backup(begun.backup())),
                    now -> "%s sent, %,d unchanged, %s so far".formatted(count(now.sent(), "bucket"), now.unchanged(),
                            new DataSize(now.bytes())),
                    watch, err());
            answer.print(AdminClient.write(result), () -> formatResult(result) + watch.summary());
            return answer.concludeJob(client, result.backup());
        }
    }

    private static String formatResult(BackupAnswer backup) {
        StringBuilder text = new StringBuilder("target %s: %s sent, %d unchanged, %s%n".formatted(
                backup.target(), count(backup.sent(), "bucket"), backup.unchanged(), new DataSize(backup.bytes())));
        backup.failures().forEach(failure -> text
                .append("not copied: bucket %s: %s%n".formatted(failure.bucket(), failure.reason())));
        if (backup.failedCheck() != null) {
            text.append(Paragraph.of("the restore check failed: " + backup.failedCheck()));
        }
        return text.toString();
    }
}
