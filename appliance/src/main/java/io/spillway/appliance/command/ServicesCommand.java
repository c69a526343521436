package io.spillway.appliance.command;

import java.io.PrintWriter;
import java.util.Map;
import java.util.concurrent.Callable;

import io.spillway.admin.AdminClient;
import io.spillway.admin.ServicesAnswer;
import io.spillway.admin.ServicesAnswer.NodeService;
import io.spillway.admin.ServicesAnswer.VolumeService;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.appliance.text.Paragraph;
import io.spillway.appliance.text.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "services", description = {
        "Shows all nodes and volumes with their health scores and the reasons for them.",
        "100 is best. At 0, a node or volume gets no new data, or is read only if there is no other replica."}, synopsisSubcommandLabel = "[lock | drain | decommission | lost | unlock]", footer = {
                "%nExamples:", "  spillway services", "  spillway services drain 0b1c7f0e-8f0e-4a57-9b58-3a3f1d1f6b11"})
final class ServicesCommand implements Callable<Integer> {

    @Mixin
    private final ApplianceOptions appliance = new ApplianceOptions();
    @Mixin
    private final AnswerOptions answer = new AnswerOptions();
    private final PrintWriter out;

    ServicesCommand(PrintWriter out) {
        this.out = out;
    }

    @Override
    public Integer call() throws Exception {
        try (AdminClient client = appliance.connect()) {
            answer.print(out, client, ClusterCalls.services(), ServicesCommand::text);
        }
        return ExitCode.DONE;
    }

    private static String text(ServicesAnswer services) {
        TextTable nodes = new TextTable("NODE", "WRITE", "READ", "LOCATION", "WHY");
        for (NodeService node : services.nodes()) {
            nodes.add(node.node(), node.writing(), node.reading(), node.location().isEmpty() ? "-" : node.location(),
                    node.why());
        }
        TextTable volumes = new TextTable("VOLUME", "WRITE", "READ", "SLOTS", "CHUNKS", "WHERE, AND WHY");
        for (VolumeService volume : services.volumes()) {
            volumes.add(volume.volume(), volume.writing(), volume.reading(),
                    volume.slots().isEmpty() ? "-" : String.join(",", volume.slots()),
                    volume.copies() == null ? "-" : volume.copies(),
                    (volume.folder().isEmpty() ? "" : volume.folder() + ": ") + volume.why());
        }
        return nodes + "\n" + volumes + "\n"
                + Paragraph.of("CHUNKS is the count at the last repair scan.");
    }

    @Command(name = "lock", description = {"Keeps the score of a node or volume at 0, or at --score.",
            "Use it for maintenance: new data goes elsewhere, /health/ready tells load balancers to avoid the node,",
            "and another node becomes the leader."}, footer = {"%nExample:",
                    "  spillway services lock 0b1c7f0e-8f0e-4a57-9b58-3a3f1d1f6b11"})
    int lock(@Parameters(paramLabel = "ID", description = "The node or volume, as \"services\" lists it.") String id,
            @Option(names = "--score", paramLabel = "0..100", defaultValue = "0", description = "The maximum score. Default: ${DEFAULT-VALUE}") int score,
            @Mixin ApplianceOptions appliance) throws Exception {
        return mark(id, Map.of("mark", "locked", "score", score), appliance,
                id + " is locked. Undo this with: spillway services unlock " + id);
    }

    @Command(name = "drain", description = {
            "Drains a node or volume: it gets no new data, and its replicas move elsewhere.",
            "\"services\" shows how much is left."}, footer = {"%nExample:",
                    "  spillway services drain 0b1c7f0e-8f0e-4a57-9b58-3a3f1d1f6b11"})
    int drain(
            @Parameters(paramLabel = "ID", description = "The node or volume, as \"services\" lists it.") String id,
            @Mixin ApplianceOptions appliance) throws Exception {
        return mark(id, Map.of("mark", "draining"), appliance, id
                + " is being emptied. \"spillway services\" shows how much is left. To use it again: spillway services unlock "
                + id);
    }

    @Command(name = "decommission", description = {
            "Drains a node, which then leaves the cluster, or a volume, which can then be removed."}, footer = {
                    "%nExample:", "  spillway services decommission 0b1c7f0e-8f0e-4a57-9b58-3a3f1d1f6b11"})
    int decommission(
            @Parameters(paramLabel = "ID", description = "The node or volume, as \"services\" lists it.") String id,
            @Mixin ApplianceOptions appliance) throws Exception {
        return mark(id, Map.of("mark", "decommissioned"), appliance, id
                + " is being emptied. When \"spillway services\" shows no parts of objects there, a node leaves by itself. Take a volume"
                + " out of \"volumes\" in the configuration then, and restart its node.");
    }

    @Command(name = "lost", description = {
            "Declares a volume permanently lost, and starts rebuilding its replicas.",
            "Data stored only on that volume is lost. Asks for confirmation."}, footer = {"%nExample:",
                    "  spillway services lost 0b1c7f0e-8f0e-4a57-9b58-3a3f1d1f6b11"})
    int lost(@Parameters(paramLabel = "VOLUME", description = "The volume, as \"services\" lists it.") String id,
            @Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance) throws Exception {
        confirmation.require("Copies on volume " + id + " are given up. What has no copy elsewhere is lost.");
        return mark(id, Map.of("mark", "lost"), appliance,
                "volume " + id + " is declared lost, and its replicas are being rebuilt; see: spillway jobs");
    }

    @Command(name = "unlock", description = "Undoes lock, drain, decommission or lost.", footer = {"%nExample:",
            "  spillway services unlock 0b1c7f0e-8f0e-4a57-9b58-3a3f1d1f6b11"})
    int unlock(
            @Parameters(paramLabel = "ID", description = "The node or volume, as \"services\" lists it.") String id,
            @Mixin ApplianceOptions appliance) throws Exception {
        try (AdminClient client = appliance.connect()) {
            client.execute(ClusterCalls.unmark(id));
        }
        out.println(id + " is used as before");
        return ExitCode.DONE;
    }

    private int mark(String id, Map<String, Object> mark, ApplianceOptions appliance, String done) throws Exception {
        try (AdminClient client = appliance.connect()) {
            client.execute(ClusterCalls.mark(id, mark));
        }
        out.println(Paragraph.of(done).strip());
        return ExitCode.DONE;
    }
}
