package io.spillway.cli.tiering;

import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.TargetAuditAnswer;
import io.spillway.admin.TargetAuditAnswer.Stray;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.TargetCalls;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.DepthOption;
import io.spillway.cli.common.Waiting;
import io.spillway.cli.text.Paragraph;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.AuditClaims;
import io.spillway.cluster.api.verdict.Depth;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "audit", description = {
        "Checks a target for missing and orphaned objects. Deletes no objects; only aborts unknown incomplete uploads.",
        "Reads all packs of a folder. In a cloud, it reads them in turn, within tier.audit-requests and"
                + " tier.audit-bytes."
                + " Audits also run automatically, every tier.audit-every.",
        "The exit code is 4 if the audit finds damage that it cannot repair, skips packs, or is incomplete."},
        footer = {
                "%nExamples:",
                "  spillway target audit archive", "  spillway target audit archive --json"})
public final class TargetAuditCommand extends ClientCommand {
    /** The timeout is nominal, because an audit ends when it is complete or its budget is used up. */
    private static final Duration TIMEOUT = Duration.ofDays(30);

    @Parameters(paramLabel = "NAME", description = "The target.")
    private String target = "";

    @Mixin
    private DepthOption depthOption = new DepthOption();

    @Override
    public Integer call() throws Exception {
        Depth depth = depthOption.atLeast(Depth.SAMPLE);
        try (AdminClient client = appliance.connect()) {
            TargetAuditAnswer begun = client.call(TargetCalls.startAudit(target, depth));
            TargetAuditAnswer audit = Waiting.until(now -> now.state() != WorkState.RUNNING,
                    System.nanoTime() + TIMEOUT.toNanos(), begun, () -> find(client, begun),
                    now -> "%,d objects checked, %s read so far".formatted(now.objects(),
                            new DataSize(now.bytesRead())),
                    err());
            answer.print(AdminClient.write(audit), () -> formatAudit(audit));
            return answer.conclude(AuditClaims.AUDITED, audit.assessment());
        }
    }

    private TargetAuditAnswer find(AdminClient client, TargetAuditAnswer begun)
            throws UnreachableException, RefusedException {
        TargetAuditAnswer found = Arrays.stream(client.call(TargetCalls.audits()))
                .filter(audit -> NamespaceName.local(audit.target()).equals(NamespaceName.local(target))).findFirst()
                .orElseThrow(() -> new RefusedException(
                        "target " + target + " does not exist or is read-only here; see: spillway target list"));
        // A restart or a new leader forgets a request that had saved no progress, and reports the audit before it.
        if (found.began() == null || (begun.began() != null && found.began().isBefore(begun.began()))) {
            throw new RefusedException("the audit was interrupted by a restart or a change of leader; run it again");
        }
        return found;
    }

    private static String formatAudit(TargetAuditAnswer audit) {
        if (audit.problem() != null && audit.objects() == 0) {
            return Paragraph.of("target %s is not audited yet: %s".formatted(audit.target(), audit.problem()));
        }
        StringBuilder text = new StringBuilder(Paragraph.of(
                ("Target %s has %s with %s in use; a pack counts as one object. Read whole: %,d. Read in part: %,d."
                        + " Asked for their digest: %,d. The others were found in a listing.")
                        .formatted(audit.target(), Plural.count(audit.objects(), "object"), new DataSize(audit.bytes()),
                                audit.whole(),
                                audit.samples(), audit.digests())));
        if (audit.archived() > 0) {
            text.append("Not read, because they are in an archive class: %,d%n".formatted(audit.archived()));
        }
        audit.troubles().forEach(trouble -> text.append(Paragraph.of(
                "%s: %,d, with bytes of %,d of your objects; the first is %s".formatted(
                        trouble.cause().toUpperCase(Locale.ROOT), trouble.objects(), trouble.versions(),
                        trouble.example()))));
        audit.troubles().stream().filter(trouble -> trouble.remedy() != null)
                .forEach(
                        trouble -> text.append("At least one is not lost yet: ").append(trouble.remedy()).append('\n'));
        if (!audit.troubles().isEmpty()) {
            text.append("spillway object lost lists the objects that have no other copy\n");
        }
        if (audit.movedAnew() > 0) {
            text.append(Paragraph
                    .of(Plural.count(audit.movedAnew(), "object", "was", "were")
                            + " missing or damaged there; the local copies will be moved again"));
        }
        if (audit.repaired() > 0) {
            text.append(
                    Paragraph.of(Plural.count(audit.repaired(), "object", "was", "were")
                            + " missing or altered in one target of a pair, and repaired from the other"));
        }
        appendStrayObjects(text, audit.replacedBackups(),
                "backups or keys that were missing or damaged, and written again");
        appendStrayObjects(text, audit.unowned(), "once written by Spillway, unknown here, and perhaps an only copy");
        appendStrayObjects(text, audit.foreign(), "not written by Spillway");
        appendStrayObjects(text, audit.locked(), "locked there for longer than tier.erase-within");
        appendStrayObjects(text, audit.refused(), "deleted here, and not removed by the target");
        return text.toString();
    }

    private static void appendStrayObjects(StringBuilder text, Stray stray, String what) {
        if (stray.objects() > 0) {
            text.append(Paragraph.of("%s: %,d, such as %s".formatted(what, stray.objects(), stray.example())));
        }
    }
}
