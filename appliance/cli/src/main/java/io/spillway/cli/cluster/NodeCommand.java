package io.spillway.cli.cluster;

import java.util.HashMap;
import java.util.Map;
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
import io.spillway.cli.text.TextTable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "node", description = "Sets up, checks, adds, drains and removes nodes.", footer = {"%nExamples:",
        "  spillway node list", "  spillway node drain 0b1c7f0e"})
public final class NodeCommand extends ServiceVerbs {
    @Override
    String commandName() {
        return "node";
    }

    @Override
    Stream<String> idsOfOtherKind(ServicesAnswer services) {
        return services.volumes().stream().map(VolumeService::volume);
    }

    @Command(description = {"Lists the nodes with their health scores and the reasons for them.",
            "100 is best. At 0, a node gets no new data, or is read only if there is no other replica."},
            footer = {
                    "%nExample:", "  spillway node list"})
    int list(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            ServicesAnswer services = client.call(ClusterCalls.services());
            answer.print(AdminClient.write(services.nodes()), () -> formatNodes(services));
        }
        return ExitCode.DONE;
    }

    private static String formatNodes(ServicesAnswer services) {
        TextTable nodes = new TextTable("NODE", "WRITE", "READ", "LOCATION", "WHY");
        for (NodeService node : services.nodes()) {
            nodes.add(node.node(), node.writing(), node.reading(), node.location().isEmpty() ? "-" : node.location(),
                    node.why());
        }
        return nodes.toString();
    }

    @Command(name = "invite", description = {"Prints a join token for one node, valid for an hour.",
            "With two nodes, reads and writes stop while either is down. Add a third node soon."},
            footer = {
                    "%nExamples:",
                    "  spillway node invite", "  spillway node invite --address 10.0.0.1:9322"})
    int invite(
            @Option(names = "--address", paramLabel = "HOST:PORT",
                    description = "The address at which other nodes reach this node; they also use the next port."
                            + " Only the first"
                            + " invitation uses it (default: cluster.address,"
                            + " or this machine's first address).") @Nullable String address,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return printInvitation(address, null, appliance, answer);
    }

    @Command(name = "replace", description = {"Prints a join token for a new node that replaces a lost one.",
            "Its replicas are rebuilt from the other nodes. Objects whose only replica was on it are lost.",
            "If only its data directory is lost, configure the new node with the same volumes. No data is lost then."},
            footer = {
                    "%nExample:",
                    "  spillway node replace 6f1f8c1e-8f0e-4a57-9b58-3a3f1d1f6b11"})
    int replace(
            @Parameters(paramLabel = "NODE", description = "The lost node, as \"node list\" names it.") String node,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return printInvitation(null, node, appliance, answer);
    }

    private int printInvitation(@Nullable String address, @Nullable String replaces, ApplianceOptions appliance,
            AnswerOptions answer) throws Exception {
        Map<String, String> request = new HashMap<>();
        if (address != null) {
            request.put("address", address);
        }
        if (replaces != null) {
            request.put("replaces", replaces);
        }
        return answer.show(appliance, ClusterCalls.invite(request),
                invitation -> "On the other machine, within an hour:%n%n  spillway serve --join %s%n"
                        .formatted(invitation.token()));
    }

    @Command(name = "remove", description = {"Removes a running or lost node from the cluster.",
            "Data stored only on that node is lost. Asks for confirmation."},
            footer = {"%nExample:",
                    "  spillway node remove 6f1f8c1e-8f0e-4a57-9b58-3a3f1d1f6b11"})
    int remove(@Parameters(paramLabel = "NODE", description = "The node, as \"node list\" names it.") String node,
            @Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance) throws Exception {
        try (AdminClient client = appliance.connect()) {
            confirmation.require("Node " + node
                    + " will be removed, and objects that only it holds can no longer be read.");
            client.execute(ClusterCalls.removeNode(node));
        }
        out().println("node " + node + " is removed");
        return ExitCode.DONE;
    }

}
