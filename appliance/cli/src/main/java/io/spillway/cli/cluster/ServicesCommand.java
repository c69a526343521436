package io.spillway.cli.cluster;

import java.util.concurrent.Callable;
import java.util.stream.Stream;

import io.spillway.admin.ServicesAnswer;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "services", description = {
        "Shows all nodes and volumes with their health scores and the reasons for them.",
        "100 is best. At 0, a node or volume gets no new data, or is read only if there is no other replica."},
        synopsisSubcommandLabel = "[lock | drain | decommission | lost | unlock]", footer = {
                "%nExamples:", "  spillway services", "  spillway services drain 0b1c7f0e-8f0e-4a57-9b58-3a3f1d1f6b11"})
public final class ServicesCommand extends ServiceVerbs implements Callable<Integer> {
    @Mixin
    private final ApplianceOptions appliance = new ApplianceOptions();
    @Mixin
    private final AnswerOptions answer = new AnswerOptions();

    @Override
    public Integer call() throws Exception {
        return answer.show(appliance, ClusterCalls.services(),
                services -> NodeCommand.formatNodes(services) + "\n" + VolumeCommand.formatVolumes(services));
    }

    @Override
    String commandName() {
        return "services";
    }

    @Override
    Stream<String> idsOfOtherKind(ServicesAnswer services) {
        return Stream.empty();
    }

    @Command(description = "Declares a volume permanently lost.")
    int lost(@Parameters(paramLabel = "ID", description = ID_HELP) String id, @Mixin Confirmation confirmation,
            @Mixin ApplianceOptions appliance) throws Exception {
        return declareLost(id, confirmation, appliance);
    }
}
