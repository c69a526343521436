package io.spillway.cli.cluster;

import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.ServicesAnswer;
import io.spillway.admin.ServicesAnswer.NodeService;
import io.spillway.admin.ServicesAnswer.VolumeService;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "volume", description = "Lists and drains volumes, and abandons lost ones.", footer = {"%nExamples:",
        "  spillway volume list", "  spillway volume drain 0b1c7f0e"})
public final class VolumeCommand extends ServiceVerbs {
    @Override
    String commandName() {
        return "volume";
    }

    @Override
    Stream<String> idsOfOtherKind(ServicesAnswer services) {
        return services.nodes().stream().map(NodeService::node);
    }

    @Command(description = {"Lists the volumes with their health scores and the reasons for them.",
            "100 is best. At 0, a volume gets no new data, or is read only if there is no other replica."},
            footer = {
                    "%nExample:", "  spillway volume list"})
    int list(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            ServicesAnswer services = client.call(ClusterCalls.services());
            answer.print(AdminClient.write(services.volumes()), () -> formatVolumes(services));
        }
        return ExitCode.DONE;
    }

    private static String formatVolumes(ServicesAnswer services) {
        TextTable volumes = new TextTable("VOLUME", "WRITE", "READ", "SLOTS", "CHUNKS", "PATH AND REASON");
        for (VolumeService volume : services.volumes()) {
            volumes.add(volume.volume(), volume.writing(), volume.reading(),
                    volume.slots().isEmpty() ? "-" : String.join(",", volume.slots()),
                    volume.copies() == null ? "-" : volume.copies(),
                    (volume.folder().isEmpty() ? "" : volume.folder() + ": ") + volume.why());
        }
        return volumes + "\n" + Paragraph.of("CHUNKS is the count at the last repair scan.");
    }

    @Command(description = {"Declares a volume permanently lost, and starts rebuilding its replicas.",
            "Data stored only on that volume is lost. Asks for confirmation."},
            footer = {"%nExample:",
                    "  spillway volume abandon 0b1c7f0e"})
    int abandon(@Parameters(paramLabel = "ID", description = ID_HELP) String id, @Mixin Confirmation confirmation,
            @Mixin ApplianceOptions appliance) throws Exception {
        confirmation.require("Replicas on volume " + id
                + " will be abandoned. Data with no replica elsewhere is lost.");
        return changeServiceState(id, ClusterCalls.mark(id, "lost"), appliance, "volume " + id
                + " is declared lost, and its replicas are being rebuilt; see: spillway job show repair");
    }
}
