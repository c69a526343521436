package io.spillway.cli.cluster;

import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.ClusterAnswer;
import io.spillway.admin.ClusterAnswer.NodeAnswer;
import io.spillway.admin.ClusterAnswer.NodeRole;
import io.spillway.admin.ClusterAnswer.RepairAnswer;
import io.spillway.admin.GroupsAnswer;
import io.spillway.admin.GroupsAnswer.BucketMove;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.Waiting;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.ClusterClaims;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(name = "cluster", description = {
        "Shows, upgrades and recovers the cluster.",
        "Three nodes tolerate the failure of one; during failover, requests"
                + " may pause or fail, and clients must retry.",
        "Create an invitation on a running node, then join with its token on the new machine. Clients can"
                + " keep writing."},
        synopsisSubcommandLabel = "COMMAND", footer = {
                "%nExamples:", "  spillway node invite", "  spillway serve --join TOKEN",
                "  spillway cluster status"})
public final class ClusterCommand extends ConsoleCommand {
    @Command(name = "status", description = "Shows the nodes, the leader, and which nodes are unreachable.", footer = {
            "%nExample:", "  spillway cluster status"})
    int status(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, ClusterCalls.nodes(), ClusterCommand::format);
    }

    static String format(ClusterAnswer cluster) {
        if (cluster.nodes().isEmpty()) {
            return "this appliance has one node; \"spillway node invite\" lets another one join%n".formatted();
        }
        TextTable table = new TextTable("NODE", "ADDRESS", "STATE", "BEHIND", "VOLUMES");
        for (NodeAnswer node : cluster.nodes()) {
            table.add(node.node(), node.address(),
                    !node.answers()
                            ? "away"
                            : node.stalled()
                                    ? "stalled"
                                    : node.leads()
                                            ? "leader"
                                            : describeRole(node),
                    isCopying(node) ? "?" : String.valueOf(node.behind()), String.valueOf(node.volumes()));
        }
        long away = cluster.nodes().stream().filter(node -> !node.answers()).count();
        long copying = cluster.nodes().stream().filter(ClusterCommand::isCopying).count();
        int quorum = (cluster.nodes().size() - 1) / 2 - (int) (away + copying);
        // A stalled node is no spare, but it still votes.
        long stalled = cluster.nodes().stream().filter(NodeAnswer::stalled).count();
        int more = quorum <= 0 ? quorum : (int) Math.max(0, quorum - stalled);
        if (more < 0 && copying > 0 && cluster.tolerance() == null) {
            return table + ("%nA node does not vote while it copies the metadata, so there is no quorum, and nothing"
                    + " can be read or written. Start the nodes that are away, and do not remove any.%n").formatted();
        }
        return table + "%n%s%n%s%n".formatted(cluster.outlook().map(text -> text + " See \"spillway cluster groups\".")
                .orElse(cluster.nodes().size() == 1
                        ? "There is one node. \"spillway node invite\" lets another one join."
                        : more >= 0 && cluster.nodes().stream().noneMatch(NodeAnswer::leads)
                                ? "This node knows of no leader. If it was removed or decommissioned, shut it down."
                                : more > 0
                                        ? "Service continues if " + more
                                                + (more == 1 ? " more node fails." : " more nodes fail.")
                                                + ("%nThat counts the quorum only; \"spillway status\" shows what the"
                                                        + " objects survive.")
                                                        .formatted()
                                        : more == 0
                                                ? "If one more node fails, reads and writes stop until it is back."
                                                : "Too many nodes are down for a quorum, so nothing can be read or"
                                                        + " written. Start them. If they are permanently lost, see"
                                                        + " \"spillway cluster recover\"."),
                (cluster.repairPaused()
                        ? "Repair is paused: replicas are neither counted nor rebuilt until \"spillway job"
                                + " resume repair\"."
                        : format(cluster.repair()))
                        + (away == 0
                                ? ""
                                : ("%nReplicas on an unreachable node still count for ten minutes. Then they"
                                        + " are rebuilt.")
                                        .formatted()));
    }

    private static String describeRole(NodeAnswer node) {
        return node.copying()
                ? "copying"
                : node.role() == null || node.role() == NodeRole.ROOT ? "follower" : node.role().toString();
    }

    private static boolean isCopying(NodeAnswer node) {
        return node.answers() && node.copying();
    }

    private static String format(@Nullable RepairAnswer repair) {
        if (repair == null) {
            return "Replicas are not counted yet. Repair runs once there are several volumes.";
        }
        return "Replicas at " + repair.time() + ", on one node only: "
                + (repair.single() == 0
                        ? "nothing"
                        : repair.single() + " parts of objects with " + new DataSize(repair.singleBytes()))
                + (repair.waiting() == 0
                        ? ""
                        : "; replicas to rebuild, as nodes and free space allow: " + repair.waiting())
                + (repair.lost() == 0 ? "" : "; lost: " + repair.lost() + ", which \"spillway object lost\" names")
                + "."
                + (repair.running() && repair.waiting() > 0 ? " Missing replicas are being rebuilt." : "")
                + (repair.unread() == 0
                        ? ""
                        : " Buckets that could not be read, and are not counted: " + repair.unread()
                                + ". No node is decommissioned meanwhile.");
    }

    @Command(name = "groups", description = "Shows the Raft groups that hold the metadata, or the group of one bucket.",
            footer = {
                    "%nExamples:", "  spillway cluster groups", "  spillway cluster groups photos"})
    int groups(
            @Parameters(paramLabel = "BUCKET", arity = "0..1",
                    description = "Show only this bucket's group.") @Nullable String bucket,
            @Option(names = "--buckets-of", paramLabel = "GROUP",
                    description = "List this group's buckets instead.") @Nullable Integer group,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        if (bucket != null && group != null) {
            throw new ParameterException(spec.commandLine(),
                    "BUCKET and --buckets-of exclude each other; give one");
        }
        try (AdminClient client = appliance.connect()) {
            if (group != null) {
                answer.print(client, ClusterCalls.groupBuckets(group),
                        names -> Stream.of(names).map("%s%n"::formatted).collect(Collectors.joining()));
            } else if (bucket == null) {
                answer.print(client, ClusterCalls.groups(), GroupText::format);
            } else {
                answer.print(client, ClusterCalls.bucketGroup(bucket), GroupText::format);
            }
        }
        return ExitCode.DONE;
    }

    @Command(name = "move", description = {
            "Moves a bucket's metadata to another group. Its chunks stay where they are.",
            "Clients keep writing, with a pause of up to two seconds at the end."},
            footer = {"%nExample:",
                    "  spillway cluster move photos --to 3 --wait"})
    int move(@Parameters(paramLabel = "BUCKET", description = "The bucket.") String bucket,
            @Option(names = "--to", required = true, paramLabel = "GROUP",
                    description = "The destination. The bucket's own group cancels a pending move.") int to,
            @Mixin Waiting waiting, @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            BucketMove move = client.call(ClusterCalls.moveBucket(bucket, to));
            BucketMove last = waiting.isRequested()
                    ? Waiting.until(now -> now.to() == null, waiting.deadlineNanos(), move,
                            () -> client.call(ClusterCalls.bucketGroup(bucket, to)), _ -> "pending moves: 1", err())
                    : move;
            answer.print(AdminClient.write(last), () -> GroupText.format(last));
            return waiting.isRequested()
                    ? answer.conclude(ClusterClaims.BUCKET_MOVED, last.assessment())
                    : ExitCode.DONE;
        }
    }

    @Command(name = "rebalance",
            description = "Moves buckets out of the root group, and balances the other groups by object count.",
            footer = {
                    "%nExample:", "  spillway cluster rebalance --wait"})
    int rebalance(@Mixin Waiting waiting, @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer)
            throws Exception {
        try (AdminClient client = appliance.connect()) {
            GroupsAnswer groups = client.call(ClusterCalls.rebalance());
            GroupsAnswer last = waiting.isRequested()
                    ? Waiting.until(now -> now.pendingMoves() == 0, waiting.deadlineNanos(), groups,
                            () -> client.call(ClusterCalls.groups()), now -> "pending moves: " + now.pendingMoves(),
                            err())
                    : groups;
            answer.print(AdminClient.write(last), () -> GroupText.format(last));
            return waiting.isRequested() ? answer.conclude(ClusterClaims.REBALANCED, last.assessment()) : ExitCode.DONE;
        }
    }

    @Command(name = "recover-group", description = {
            "Recovers a metadata group after most of its nodes are permanently lost.",
            "Remove the lost nodes first. Asks for confirmation. For the root group, use \"cluster recover\"."},
            footer = {
                    "%nExample:", "  spillway cluster recover-group 3"})
    int recoverGroup(
            @Parameters(paramLabel = "GROUP", description = "The group, as \"cluster groups\" names it.") int group,
            @Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer)
            throws Exception {
        try (AdminClient client = appliance.connect()) {
            confirmation.requireWord(
                    "Group " + group + " holds "
                            + Plural.count(client.call(ClusterCalls.groupBuckets(group)).length, "bucket")
                            + ", whose latest writes may be lost. If no member is left, its buckets need"
                            + " \"spillway bucket salvage\". With a second site, this one refuses writes until"
                            + " \"spillway site remove\".",
                    "recover");
            answer.print(client, ClusterCalls.recoverGroup(group),
                    _ -> "group %d is being recovered; watch \"spillway cluster groups\"%n".formatted(group));
        }
        return ExitCode.DONE;
    }
}
