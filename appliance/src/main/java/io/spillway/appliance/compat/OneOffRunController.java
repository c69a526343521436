package io.spillway.appliance.compat;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.OneOffRunAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.Parameter;
import io.spillway.appliance.admin.PolicyController;
import io.spillway.appliance.admin.PolicyPlanController;
import io.spillway.appliance.admin.RequestNamespace;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.policy.Policy;
import io.spillway.tiering.TierException;
import io.spillway.tiering.policy.PolicyPlans;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.policy.PolicyScheduler;
import org.jspecify.annotations.Nullable;

/**
 * Runs of a policy's text that is not scheduled. The first release had no others; these routes adapt them to plans and
 * runs.
 */
@Controller("/v1/policies/runs")
@ExecuteOn(TaskExecutors.BLOCKING)
class OneOffRunController {
    /** The dot tells an id from the words behind a policy that is called "runs". */
    private static final String RUN_ID_PATH = "/{id:[^/]+[.][^/]+}";
    private static final String DRY = "dry";

    private final PolicyRegistry policies;
    private final PolicyPlans plans;
    private final PolicyScheduler policyScheduler;
    private final PolicyController runRoutes;
    private final PolicyPlanController planRoutes;

    OneOffRunController(PolicyRegistry policies, PolicyPlans plans, PolicyScheduler policyScheduler,
            PolicyController runRoutes,
            PolicyPlanController planRoutes) {
        this.policies = policies;
        this.plans = plans;
        this.policyScheduler = policyScheduler;
        this.runRoutes = runRoutes;
        this.planRoutes = planRoutes;
    }

    /** Registers the text and runs it once; a dry run registers nothing and moves nothing. */
    @Deprecated
    @Post
    @Needs(Role.AUTHOR)
    OneOffRunAnswer beginOneOffRun(@Body OneOffRun request) throws TierException, ObjectStoreException {
        if (request.dryRun() == null) {
            throw new TierException("say whether the run is dry: \"dryRun\": true or false");
        }
        String text = Objects.requireNonNullElse(request.text(), "");
        Policy policy = PolicyPlanController.requireValidPolicy(policies.check(RequestNamespace.current(), text));
        Optional<Instant> at = Parameter.parseInstant(request.at());
        return request.dryRun()
                ? dryRunAnswer(plans.plan(policy, text, at).id())
                : OneOffRunAnswer.of(runRoutes.look(policy.name(), policyScheduler.registerAndRequestRun(policy, text,
                        at).run().number()));
    }

    @Deprecated
    @Get(RUN_ID_PATH)
    @Needs(Role.VIEWER)
    OneOffRunAnswer findOneOffRun(@PathVariable String id) throws ObjectStoreException {
        return id.endsWith("." + DRY)
                ? dryRunAnswer(subjectOfRunId(id))
                : OneOffRunAnswer.of(runRoutes.look(subjectOfRunId(id), parseRunNumber(id)));
    }

    /** Waits up to a timeout for the run's pending and due moves to finish. */
    @Deprecated
    @Post(RUN_ID_PATH + "/settle")
    @Needs(Role.AUTHOR)
    OneOffRunAnswer settleOneOffRun(@PathVariable String id, @Body PolicyController.Patience timeout)
            throws ObjectStoreException, InterruptedException {
        return id.endsWith("." + DRY)
                ? dryRunAnswer(subjectOfRunId(id))
                : OneOffRunAnswer.of(runRoutes.settle(subjectOfRunId(id), parseRunNumber(id), timeout));
    }

    private OneOffRunAnswer dryRunAnswer(String plan) {
        return OneOffRunAnswer.of(planRoutes.look(plan), planRoutes.find(plan).change().plan().instant());
    }

    private static String subjectOfRunId(String id) {
        return id.substring(0, id.lastIndexOf('.'));
    }

    private static long parseRunNumber(String id) {
        String number = id.substring(id.lastIndexOf('.') + 1);
        if (!number.matches("[0-9]{1,18}")) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, id + " is not the id of a run; write POLICY.NUMBER");
        }
        return Long.parseLong(number);
    }

    /** The policy to run, and the evaluation time {@code at}, which defaults to now. */
    @Serdeable
    public record OneOffRun(@Nullable String text, @Nullable Boolean dryRun, @Nullable String at) {}
}
