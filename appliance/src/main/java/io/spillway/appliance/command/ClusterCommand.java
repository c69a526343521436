package io.spillway.appliance.command;

import java.io.PrintWriter;
import java.util.HashMap;
import java.util.Map;

import io.spillway.admin.AdminClient;
import io.spillway.admin.ClusterAnswer;
import io.spillway.admin.ClusterAnswer.NodeAnswer;
import io.spillway.admin.ClusterAnswer.RepairAnswer;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.appliance.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "cluster", description = {
        "Makes several nodes one appliance. With three, each may fail, and clients notice nothing.",
        "Invite a node on one that runs, and join with the token on the other machine. Clients may write meanwhile."}, synopsisSubcommandLabel = "(invite | status | replace | remove)", footer = {
                "%nExamples:", "  spillway cluster invite", "  spillway serve --join TOKEN",
                "  spillway cluster status"})
final class ClusterCommand {

    private final PrintWriter out;

    ClusterCommand(PrintWriter out) {
        this.out = out;
    }

    @Command(name = "invite", description = {"Prints a token by which one node can join, within an hour.",
            "With two nodes, reads and writes stop while either is away. Join a third one soon."}, footer = {
                    "%nExamples:",
                    "  spillway cluster invite", "  spillway cluster invite --address 10.0.0.1:9322"})
    int invite(
            @Option(names = "--address", paramLabel = "HOST:PORT", description = "Where others reach this node; they use the next port too. Only the first invitation needs it, and without it cluster.address counts, or this machine's first address.") @Nullable String address,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return invitation(address, null, appliance, answer);
    }

    @Command(name = "replace", description = {"Prints a token by which a new node takes the place of one that is lost.",
            "What it had is copied from the others; objects with one copy go with it.",
            "If only its data directory is lost, name its volumes when it joins. Then it keeps them, and nothing is lost."}, footer = {
                    "%nExample:",
                    "  spillway cluster replace 6f1f8c1e-8f0e-4a57-9b58-3a3f1d1f6b11"})
    int replace(
            @Parameters(paramLabel = "NODE", description = "The lost node, as \"cluster status\" names it.") String node,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return invitation(null, node, appliance, answer);
    }

    private int invitation(@Nullable String address, @Nullable String replaces, ApplianceOptions appliance,
            AnswerOptions answer) throws Exception {
        Map<String, String> wish = new HashMap<>();
        if (address != null) {
            wish.put("address", address);
        }
        if (replaces != null) {
            wish.put("replaces", replaces);
        }
        try (AdminClient client = appliance.connect()) {
            answer.print(out, client, ClusterCalls.invite(wish),
                    invitation -> "On the other machine, within an hour:%n%n  spillway serve --join %s%n"
                            .formatted(invitation.token()));
        }
        return ExitCode.DONE;
    }

    @Command(name = "status", description = "Shows the nodes, which of them leads, and which do not answer.", footer = {
            "%nExample:", "  spillway cluster status"})
    int status(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            answer.print(out, client, ClusterCalls.nodes(), ClusterCommand::text);
        }
        return ExitCode.DONE;
    }

    private static String text(ClusterAnswer cluster) {
        if (cluster.nodes().isEmpty()) {
            return "this appliance has one node; \"spillway cluster invite\" lets another one join%n".formatted();
        }
        TextTable table = new TextTable("NODE", "ADDRESS", "STATE", "BEHIND", "VOLUMES");
        for (NodeAnswer node : cluster.nodes()) {
            table.add(node.node(), node.address(),
                    !node.answers() ? "away" : node.leads() ? "leads" : "follows",
                    String.valueOf(node.behind()), String.valueOf(node.volumes()));
        }
        long away = cluster.nodes().stream().filter(node -> !node.answers()).count();
        int more = (cluster.nodes().size() - 1) / 2 - (int) away;
        return table + "%n%s%n%s%n".formatted(cluster.nodes().size() == 1
                ? "There is one node. \"spillway cluster invite\" lets another one join."
                : more >= 0 && cluster.nodes().stream().noneMatch(NodeAnswer::leads)
                        ? "No node leads now, as far as this one knows. If it was removed or decommissioned, stop it for good."
                        : more > 0
                                ? "Clients go on if " + more + (more == 1 ? " more node fails." : " more nodes fail.")
                                : more == 0
                                        ? "If one more node fails, reads and writes stop until it is back."
                                        : "Too many nodes are away, so nothing can be read or written. Start them.",
                (cluster.repairPaused()
                        ? "Repair is paused: copies are neither counted nor made until \"spillway jobs resume repair\"."
                        : text(cluster.repair()))
                        + (away == 0
                                ? ""
                                : "%nThis counts on what a node has for ten minutes after it went. Then it is copied anew."
                                        .formatted()));
    }

    private static String text(@Nullable RepairAnswer repair) {
        if (repair == null) {
            return "The copies of objects are being counted, and missing ones made.";
        }
        return "Copies at " + repair.time() + ", on one node only: "
                + (repair.single() == 0
                        ? "nothing"
                        : repair.single() + " parts of objects with " + new DataSize(repair.singleBytes()))
                + (repair.waiting() == 0
                        ? ""
                        : "; copies still to be made, as far as there are nodes and room: " + repair.waiting())
                + (repair.lost() == 0 ? "" : "; lost: " + repair.lost() + ", which \"spillway lost\" names") + "."
                + (repair.running() && repair.waiting() > 0 ? " Missing copies are being made." : "")
                + (repair.unread() == 0
                        ? ""
                        : " Buckets that could not be read, and are not counted: " + repair.unread()
                                + ". No node is decommissioned meanwhile.");
    }

    @Command(name = "remove", description = {"Takes a node out, which may be lost already.",
            "What only that node had is lost. It asks before that."}, footer = {"%nExample:",
                    "  spillway cluster remove 6f1f8c1e-8f0e-4a57-9b58-3a3f1d1f6b11"})
    int remove(@Parameters(paramLabel = "NODE", description = "The node, as \"cluster status\" names it.") String node,
            @Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance) throws Exception {
        try (AdminClient client = appliance.connect()) {
            confirmation.require("Node " + node + " goes, and objects that only it holds can no longer be read.");
            client.execute(ClusterCalls.removeNode(node));
        }
        out.println("node " + node + " is removed");
        return ExitCode.DONE;
    }
}
