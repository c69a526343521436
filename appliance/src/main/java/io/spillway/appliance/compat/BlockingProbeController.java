package io.spillway.appliance.compat;

import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.ProbeAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.TargetController;
import io.spillway.appliance.admin.TargetProbeController;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.tiering.TierException;
/** The first release's route for probes, replaced by {@code /v1/target-probes}. */
@Controller("/v1/targets/probes")
@ExecuteOn(TaskExecutors.BLOCKING)
class BlockingProbeController {
    private final TargetProbeController probes;

    BlockingProbeController(TargetProbeController probes) {
        this.probes = probes;
    }

    /** Probes a target, and responds when the probe has ended. */
    @Deprecated
    @Post
    @Needs(Role.OPERATOR)
    ProbeAnswer probeAndWait(@Body TargetController.TargetName target) throws TierException {
        return probes.probeAndWait(target);
    }
}
