package io.spillway.cli.data;

import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.LostAnswer;
import io.spillway.admin.LostAnswer.Lost;
import io.spillway.admin.call.ObjectCalls;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.ObjectList;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.PrintableWriter;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.CommandClaims;
import picocli.CommandLine.Command;

@Command(name = "lost", description = {
        "Lists lost objects: those whose data is missing from a target, or from all volumes that held it.",
        "All objects of a damaged pack are listed, but most are still readable: recall them.",
        "Their metadata is kept in case the data can be recovered. Delete or re-upload only objects whose GET fails.",
        "Losses in a target are those found by its last audit (spillway target audit). The exit code is 4 if"
                + " any object is lost."},
        footer = {
                "%nExamples:", "  spillway object lost", "  spillway object lost --json"})
public final class LostCommand extends ClientCommand {
    private static final DateTimeFormatter TIME_FORMAT = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm")
            .withZone(ZoneId.systemDefault());
    private static final ObjectList<Lost> OBJECTS = new ObjectList<>(LostCommand::formatLostObject, Lost::size,
            "no object is lost, as far as is known", "lost or in doubt");

    @Override
    public Integer call() throws Exception {
        try (AdminClient client = appliance.connect()) {
            var all = new AtomicReference<Optional<Assessment>>(Optional.empty());
            long _ = OBJECTS.print(out(), answer, Map.of(), from -> {
                LostAnswer page = client.call(ObjectCalls.lost(from));
                Assessment part = AssessmentAnswer.read(CommandClaims.NOTHING_LOST, page.assessment());
                all.set(Optional.of(all.get().map(part::and).orElse(part)));
                return new ObjectList.Page<>(page.objects(), page.next());
            });
            return answer.concludeQuietly(all.get().orElseThrow());
        }
    }

    /** Formats a lost object. One bad byte marks a whole pack as damaged, so its objects may still be readable. */
    private static String formatLostObject(Lost lost) {
        return "%s/%s (%s): %s%s%n".formatted(lost.bucket(), PrintableWriter.line(lost.key()),
                new DataSize(lost.size()) + (Boolean.TRUE.equals(lost.history()) ? ", in the history" : ""),
                lost.target() == null || lost.since() == null
                        ? lost.cause().equals("damaged")
                                ? "its last local replica is damaged"
                                : "lost with a former node or volume"
                        : "%s in target %s, found %s".formatted(
                                lost.cause().equals("altered")
                                        ? "may be unreadable: its remote object is damaged"
                                        : lost.cause(),
                                lost.target(),
                                TIME_FORMAT.format(lost.since())),
                lost.remedy() == null ? "" : "; " + lost.remedy());
    }
}
