package io.spillway.cli.cluster;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.Call;
import io.spillway.admin.ServicesAnswer;
import io.spillway.admin.ServicesAnswer.Drain;
import io.spillway.admin.ServicesAnswer.NodeService;
import io.spillway.admin.ServicesAnswer.VolumeService;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.Waiting;
import io.spillway.cli.text.Paragraph;
import io.spillway.cluster.api.verdict.ClusterClaims;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands that the node and volume commands share. */
@Command
abstract class ServiceVerbs extends ConsoleCommand {
    /** While the leader changes or a node leaves, the answering node may lack the mark for a moment. */
    private static final Duration MARK_DELAY = Duration.ofSeconds(5);

    static final String ID_HELP = "Its ID, or the beginning of it.";

    /** Returns the command's name, for use in suggested commands. */
    abstract String commandName();

    /**
     * Returns the IDs that this command must refuse: a node's ID in place of a volume's would drain a whole machine.
     */
    abstract Stream<String> idsOfOtherKind(ServicesAnswer services);

    @Command(description = {"Keeps its score at 0 for maintenance, so that new data goes elsewhere.",
            "Load balancers avoid a locked node by /health/ready, and an unlocked node becomes the leader."},
            footer = {
                    "%nExample:", "  spillway ${PARENT-COMMAND-NAME} lock 0b1c7f0e"})
    int lock(@Parameters(paramLabel = "ID", description = ID_HELP) String id,
            @Option(names = "--score", paramLabel = "0..100", defaultValue = "0",
                    description = "The maximum score. Default: ${DEFAULT-VALUE}") int score,
            @Mixin ApplianceOptions appliance) throws Exception {
        return changeServiceState(id, ClusterCalls.mark(id, Map.of("mark", "locked", "score", score)), appliance,
                id + " is locked. Undo this with: spillway " + commandName() + " unlock " + id);
    }

    @Command(description = "Moves its replicas elsewhere. It gets no new data.", footer = {"%nExample:",
            "  spillway ${PARENT-COMMAND-NAME} drain 0b1c7f0e"})
    int drain(@Parameters(paramLabel = "ID", description = ID_HELP) String id, @Mixin Waiting waiting,
            @Mixin AnswerOptions answer, @Mixin ApplianceOptions appliance)
            throws Exception {
        return beginDrain(id, ClusterCalls.mark(id, "draining"), waiting, answer, appliance,
                id + " is draining. \"spillway volume list\" shows how much is left. To use it again: spillway "
                        + commandName() + " unlock " + id);
    }

    @Command(description = "Drains it permanently. A node then leaves the cluster, and a volume can be removed.",
            footer = {
                    "%nExample:", "  spillway ${PARENT-COMMAND-NAME} decommission 0b1c7f0e"})
    int decommission(@Parameters(paramLabel = "ID", description = ID_HELP) String id, @Mixin Waiting waiting,
            @Mixin AnswerOptions answer, @Mixin ApplianceOptions appliance)
            throws Exception {
        return beginDrain(id, ClusterCalls.mark(id, "decommissioned"), waiting, answer, appliance, id
                + " is draining. A node leaves automatically once it is empty; --wait confirms that."
                + " For a volume, then remove it from \"volumes\" in the configuration and restart its node.");
    }

    @Command(description = "Returns it to service after lock, drain, decommission or abandon.", footer = {"%nExample:",
            "  spillway ${PARENT-COMMAND-NAME} unlock 0b1c7f0e"})
    int unlock(@Parameters(paramLabel = "ID", description = ID_HELP) String id, @Mixin ApplianceOptions appliance)
            throws Exception {
        return changeServiceState(id, ClusterCalls.unmark(id), appliance, id + " is back in service");
    }

    private int beginDrain(String id, Call<ServicesAnswer> call, Waiting waiting, AnswerOptions answer,
            ApplianceOptions appliance, String begun) throws Exception {
        try (AdminClient client = appliance.connect()) {
            ServicesAnswer services = mark(client, id, call);
            // A node that has left is known only by its full ID.
            String fullId = Stream.concat(services.nodes().stream().map(NodeService::node),
                    services.volumes().stream().map(VolumeService::volume)).filter(each -> each.startsWith(id))
                    .findFirst().orElse(id);
            if (!waiting.isRequested()) {
                answer.print(AdminClient.write(services), () -> Paragraph.of(begun));
                return ExitCode.DONE;
            }
            Waiting.Poll<Drain> poll = () -> client.call(ClusterCalls.drain(fullId));
            var lastMarked = new AtomicLong(System.nanoTime());
            Drain last = Waiting.until(now -> {
                if (now.draining()) {
                    lastMarked.set(System.nanoTime());
                }
                return now.assessment().holds() || System.nanoTime() - lastMarked.get() > MARK_DELAY.toNanos();
            }, waiting.deadlineNanos(),
                    poll.fetch(), poll, _ -> "draining", err());
            answer.print(AdminClient.write(last), () -> "");
            return answer.conclude(ClusterClaims.DRAINED, last.assessment());
        }
    }

    int changeServiceState(String id, Call<ServicesAnswer> call, ApplianceOptions appliance, String done)
            throws Exception {
        try (AdminClient client = appliance.connect()) {
            ServicesAnswer services = mark(client, id, call);
            out().println(Paragraph.of(done).strip());
            if (services.writeTolerance() < 0) {
                out().print(Paragraph.of(services.describeWritesWithout()));
            }
        }
        return ExitCode.DONE;
    }

    private ServicesAnswer mark(AdminClient client, String id, Call<ServicesAnswer> call) throws Exception {
        if (idsOfOtherKind(client.call(ClusterCalls.services())).anyMatch(other -> other.startsWith(id))) {
            throw new RefusedException("%s is not the ID of a %2$s; see: spillway %2$s list".formatted(id,
                    commandName()));
        }
        return client.call(call);
    }
}
