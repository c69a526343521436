package io.spillway.appliance.admin;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.micronaut.core.annotation.Nullable;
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
import io.spillway.admin.CheckAnswer;
import io.spillway.admin.LifecycleAnswer;
import io.spillway.admin.PolicyAnswer;
import io.spillway.admin.PromiseAnswer;
import io.spillway.admin.RunAnswer;
import io.spillway.admin.RunAnswer.AskedAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.registry.PolicyRecords.PolicyRecord;
import io.spillway.cluster.api.registry.PolicyRunRecord;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.language.ConditionLanguage;
import io.spillway.policy.lifecycle.LifecycleConversion;
import io.spillway.policy.scope.Glob;
import io.spillway.policy.scope.Scope;
import io.spillway.policy.yaml.Problem;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.run.GovernedContainers;
import io.spillway.tier.run.IntentCounts;
import io.spillway.tiering.TierException;
import io.spillway.tiering.cost.promise.Promises;
import io.spillway.tiering.policy.BucketLifecycles;
import io.spillway.tiering.policy.PolicyPlans;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.policy.PolicyScheduler;
import io.spillway.tiering.policy.RunProgress;

/** Serves the active policies and their runs. Routes that change a policy are in {@link PolicyPlanController}. */
@Controller("/v1/policies")
@ExecuteOn(TaskExecutors.BLOCKING)
public class PolicyController {
    /** A client that needs to wait longer for a run repeats the request. */
    private static final int MAX_WAIT_SECONDS = 30;
    private static final int MAX_VERSIONS = 50;
    private static final String PLANNED_STAGE = IntentCounts.stageName(new TransitionState.Planned());

    private final PolicyRegistry policies;
    private final PolicyRecords records;
    private final PolicyScheduler policyScheduler;
    private final RunProgress runProgress;
    private final RunAnswers runAnswers;
    private final TieringEngine engine;
    private final Promises promises;
    private final Clock clock;

    PolicyController(PolicyRegistry policies, PolicyRecords records, PolicyScheduler policyScheduler,
            TieringEngine engine,
            PolicyPlans plans, Clock clock) {
        this.promises = plans.costPromises();
        this.policies = policies;
        this.records = records;
        this.policyScheduler = policyScheduler;
        this.runProgress = new RunProgress(engine);
        this.runAnswers = new RunAnswers(policies, clock);
        this.engine = engine;
        this.clock = clock;
    }

    /** Checks a policy's text against the targets and policies of now. Changes nothing. */
    @Post("/check")
    @Needs(Role.VIEWER)
    CheckAnswer check(@Body PolicyText policy) {
        return switch (policies.check(RequestNamespace.current(), policy.text() == null ? "" : policy.text())) {
            case CheckResult.Rejected(List<Problem> problems) ->
                new CheckAnswer(false, null, List.of(), problems.stream().map(PolicyController::toAnswer).toList());
            case CheckResult.Accepted(Policy accepted) -> {
                Optional<String> obstacle = policies.activationProblem(accepted);
                yield new CheckAnswer(obstacle.isEmpty(), accepted.name(),
                        accepted.rules().stream().map(Rule::name).toList(),
                        obstacle.map(List::of).orElseGet(() -> warnings(accepted)).stream()
                                .map(text -> new CheckAnswer.Finding(0, 0, text, "")).toList());
            }
        };
    }

    /** The policies in force. */
    @Get
    @Needs(Role.VIEWER)
    List<PolicyAnswer> list() {
        return records.list().stream()
                .filter(record -> RequestNamespace.contains(record.policy())).map(record -> toAnswer(record, null))
                .toList();
    }

    /** The buckets to which S3 clients have given lifecycle rules, and what those do now. */
    @Get("/lifecycles")
    @Needs(Role.VIEWER)
    List<LifecycleAnswer> lifecycles() {
        List<LifecycleAnswer> answers = new ArrayList<>();
        Instant next = policyScheduler.nextRunTime(BucketLifecycles.NAME).orElse(clock.instant());
        for (ContainerEntry bucket : policies.lifecycles().buckets()) {
            if (!RequestNamespace.contains(bucket.account())) {
                continue;
            }
            List<LifecycleAnswer.Rule> rules = new ArrayList<>();
            String problem = null;
            try {
                problem = policies.lifecycles().accessWarning(bucket).orElse(null);
                policies.lifecycles().of(bucket, next).map(known -> known.policy().rules()).orElse(List.of())
                        .forEach(rule -> rules.add(new LifecycleAnswer.Rule(rule.name(), rule.then().toString())));
                policies.lifecycles().abortDaysByRule(bucket).forEach((rule,
                        days) -> rules.add(new LifecycleAnswer.Rule(
                                rule + ": abort", "abort uploads after " + days + (days == 1 ? " day" : " days"))));
            } catch (ObjectStoreException e) {
                problem = e.getMessage();
            }
            answers.add(new LifecycleAnswer(bucket.name().value(), bucket.account().value(), next,
                    policies.lifecycles().pausedSince(bucket).orElse(null),
                    rules, problem));
        }
        return answers;
    }

    /** Pauses the lifecycle rules of a bucket, an account or all buckets. */
    @Post("/lifecycles/pause")
    @Needs(Role.AUTHOR)
    LifecycleAnswer.Paused pauseLifecycles(@Body Whose whose) throws TierException {
        policies.lifecycles().pause(whose.owner(), whose.named());
        return new LifecycleAnswer.Paused(policies.lifecycles().describePauses(), List.of());
    }

    /** Resumes lifecycle rules, and reports other pauses that still apply. */
    @Post("/lifecycles/resume")
    @Needs(Role.AUTHOR)
    LifecycleAnswer.Paused resumeLifecycles(@Body Whose whose) throws TierException {
        List<String> still = policies.lifecycles().resume(whose.owner(), whose.named());
        return new LifecycleAnswer.Paused(policies.lifecycles().describePauses(), still);
    }

    @Get("/{policy}")
    @Needs(Role.VIEWER)
    PolicyAnswer show(@PathVariable String policy) {
        return toAnswer(requireActivePolicy(policy),
                promises.compare(RequestNamespace.qualifyPolicy(policy)).map(BillAnswers::of).orElse(null));
    }

    /** The versions that were in force, newest first, at most 50; any can be put in force again. */
    @Get("/{policy}/versions")
    @Needs(Role.VIEWER)
    List<PolicyAnswer.Version> versions(@PathVariable String policy) {
        return LongStream.iterate(requireActivePolicy(policy).number(), number -> number > 0, number -> number - 1)
                .limit(MAX_VERSIONS).mapToObj(number -> records.find(RequestNamespace.qualifyPolicy(policy), number))
                .flatMap(Optional::stream)
                .map(record -> new PolicyAnswer.Version(record.number(), record.registered(), record.text())).toList();
    }

    /** The names that conditions may use. */
    @Get("/words")
    @Needs(Role.VIEWER)
    SortedSet<String> words() {
        return ConditionLanguage.knownNames();
    }

    /**
     * Writes a policy that does what an S3 lifecycle configuration does, and puts nothing in force. Storage classes
     * become the targets that have them; those that none has keep their own names.
     */
    @Post("/from-lifecycle")
    @Needs(Role.VIEWER)
    PolicyAnswer.Written convert(@Body Lifecycle lifecycle) {
        try {
            LifecycleConversion.Converted converted = LifecycleConversion.convert(
                    lifecycle.xml() == null ? "" : lifecycle.xml(),
                    lifecycle.policy() == null ? "lifecycle" : lifecycle.policy(),
                    lifecycle.buckets() == null ? List.of("*") : lifecycle.buckets(),
                    name -> NamespaceName.local(policies.targets().targetFor(RequestNamespace.current(), name)));
            return new PolicyAnswer.Written(converted.text(), converted.leftOut());
        } catch (LifecycleConversion.NoLifecycleException e) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    /** Pauses a policy's runs. Its holds remain in effect. */
    @Post("/{policy}/pause")
    @Needs(Role.AUTHOR)
    PolicyAnswer pause(@PathVariable String policy) throws TierException {
        policyScheduler.pause(RequestNamespace.qualifyPolicy(policy));
        return show(policy);
    }

    @Post("/{policy}/resume")
    @Needs(Role.AUTHOR)
    PolicyAnswer resume(@PathVariable String policy) throws TierException {
        policyScheduler.resume(RequestNamespace.qualifyPolicy(policy));
        return show(policy);
    }

    /** Lists a policy's last 100 runs, newest first. */
    @Get("/{policy}/runs")
    @Needs(Role.VIEWER)
    List<RunAnswer> history(@PathVariable String policy) {
        return policyScheduler.history(RequestNamespace.qualifyPolicy(policy)).stream()
                .map(run -> runAnswers.of(run, IntentCounts.NONE)).toList();
    }

    /** Starts a policy run; {@code note} explains any delay. */
    @Post("/{policy}/runs")
    @Needs(Role.AUTHOR)
    AskedAnswer run(@PathVariable String policy, @Body NewRun request) throws TierException {
        PolicyScheduler.RequestedRun asked = policyScheduler.requestRun(RequestNamespace.qualifyPolicy(policy),
                Parameter.parseInstant(request.at()));
        String note = asked.behind().map(before -> "run " + before.number() + " of the policy is still running; run "
                + asked.run().number() + " follows it").orElse(asked.joined()
                        ? "run " + asked.run().number() + " was already queued and covers this request"
                        : null);
        return new AskedAnswer(runAnswers.of(asked.run(), IntentCounts.NONE), note);
    }

    @Get("/{policy}/runs/{run}")
    @Needs(Role.VIEWER)
    RunAnswer look(@PathVariable String policy, @PathVariable long run) throws ObjectStoreException {
        PolicyRunRecord found = find(policy, run);
        return runAnswers.of(found, countIntents(found));
    }

    /** Waits up to a timeout for the run's pending and due moves; {@code settled} reports whether they finished. */
    @Post("/{policy}/runs/{run}/settle")
    @Needs(Role.AUTHOR)
    RunAnswer settle(@PathVariable String policy, @PathVariable long run, @Body Patience patience)
            throws ObjectStoreException, InterruptedException {
        PolicyRunRecord found = find(policy, run);
        boolean settled = runProgress.settle(found,
                Duration.ofSeconds(Math.clamp(patience.seconds(), 0, MAX_WAIT_SECONDS)));
        Optional<PolicyVersion> version = policies.version(found.policy(), found.version());
        IntentCounts counts = version.isEmpty() || settled
                ? countIntents(found)
                : runProgress.lastCounts(found, version.get());
        List<String> waitsFor = new ArrayList<>();
        if (!settled || counts.byRule().values().stream().anyMatch(states -> states.containsKey(PLANNED_STAGE))) {
            policies.newest(RequestNamespace.qualifyPolicy(policy))
                    .ifPresent(newest -> waitsFor.addAll(describeDelays(newest.policy())));
        }
        if (!settled) {
            engine.alarms().stream().filter(alarm -> alarm.kind() == AlarmKind.TARGET)
                    .forEach(alarm -> waitsFor.add(alarm.subject() + ", which " + alarm.message()));
        }
        return runAnswers.of(found, counts, settled, waitsFor, settled ? runProgress.describeUndone(found) : List.of());
    }

    /**
     * Describes the windows and budgets that delay moves. Commands do not wait for them, since they may be days away.
     */
    private List<String> describeDelays(Policy policy) {
        List<String> times = new ArrayList<>();
        Instant now = clock.instant();
        if (!policy.window().isOpen(now)) {
            times.add("its window, which opens at " + policy.window().nextOpenTime(now));
        }
        policy.rules().stream().map(Rule::then).filter(Rule.Action.Tier.class::isInstance)
                .map(action -> ((Rule.Action.Tier) action).target()).distinct()
                .flatMap(to -> engine.runs().waitReason(to)
                        .stream())
                .forEach(wait -> times.add(wait.reason() + wait.until().map(until -> " until " + until).orElse("")));
        return times;
    }

    private IntentCounts countIntents(PolicyRunRecord run) throws ObjectStoreException {
        if (run.policy().equals(BucketLifecycles.NAME)) {
            return runProgress.counts(run, policies.lifecycles());
        }
        Optional<PolicyVersion> version = policies.version(run.policy(), run.version());
        return version.isPresent() ? runProgress.counts(run, version.get()) : IntentCounts.NONE;
    }

    private PolicyRecord requireActivePolicy(String policy) {
        return records.activeVersion(RequestNamespace.qualifyPolicy(policy))
                .orElseThrow(() -> new HttpStatusException(HttpStatus.NOT_FOUND,
                        "no policy \"" + policy + "\" is in force; spillway policy list shows which are"));
    }

    private PolicyRunRecord find(String policy, long run) {
        return policyScheduler.find(RequestNamespace.qualifyPolicy(policy), run)
                .orElseThrow(() -> new HttpStatusException(HttpStatus.NOT_FOUND,
                        "there is no run " + run + " of policy " + policy + "; its last 100 are known"));
    }

    private PolicyAnswer toAnswer(PolicyRecord record, @Nullable PromiseAnswer promise) {
        Optional<PolicyVersion> version = policies.newest(record.policy());
        Optional<Instant> paused = records.timing(record.policy()).flatMap(PolicyRecords.Timing::paused);
        PolicyAnswer.State state = policies.isFrozen(record.policy())
                ? PolicyAnswer.State.FROZEN
                : paused.isPresent() ? PolicyAnswer.State.PAUSED : PolicyAnswer.State.IN_FORCE;
        return new PolicyAnswer(record.policy(), record.number(), record.registered(), state,
                version.map(known -> known.policy().applies().account()).orElse(""),
                version.map(known -> known.policy().applies().containers().stream().map(Glob::pattern).toList())
                        .orElse(List.of()),
                version.map(known -> known.policy().run().toString()).orElse(""),
                version.map(known -> known.policy().window().toString()).orElse(""),
                policyScheduler.nextRunTime(record.policy()).orElse(null),
                policyScheduler.history(record.policy()).stream().findFirst()
                        .map(run -> runAnswers.of(run, IntentCounts.NONE)).orElse(null),
                record.text(), promise);
    }

    /** Buckets may come later, so a name that none has is no reason to refuse a policy. */
    private List<String> warnings(Policy policy) {
        Scope scope = policy.applies();
        try {
            return Stream
                    .concat(Stream.concat(policies.targets().evacuationWarnings(policy).stream(),
                            engine.spending().describeUnpriced(policy).stream()),
                            GovernedContainers.unmatchedPatterns(engine.directory().candidates(), scope).stream()
                                    .map(glob -> "account " + scope.account() + " has no bucket " + glob
                                            + " yet; check both names, or create it later"))
                    .toList();
        } catch (ObjectStoreException e) {
            return List.of("cannot check whether its buckets exist: " + e.getMessage());
        }
    }

    private static CheckAnswer.Finding toAnswer(Problem problem) {
        return new CheckAnswer.Finding(problem.line(), problem.column(), problem.message(), problem.remedy());
    }

    /**
     * The {@code xml} of a lifecycle configuration, the name of the {@code policy} to be, and the {@code buckets} for
     * it.
     */
    @Serdeable
    record Lifecycle(@Nullable String xml, @Nullable String policy, @Nullable List<String> buckets) {}

    /** The lifecycles of one {@code bucket}, or of an {@code account}; of all buckets without either. */
    @Serdeable
    record Whose(@Nullable String account, @Nullable String bucket) {
        Optional<AccountName> owner() {
            if (account == null && bucket == null && !RequestNamespace.current().isDefault()) {
                throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                        "this would affect the lifecycle rules of all namespaces; name an account or a bucket");
            }
            return Optional.ofNullable(account).map(RequestNamespace::qualifyAccount);
        }

        Optional<ContainerName> named() {
            return Optional.ofNullable(bucket).map(RequestNamespace::qualifyBucket);
        }
    }

    /** The text of a policy. */
    @Serdeable
    record PolicyText(@Nullable String text) {}

    /** The evaluation time {@code at}, which defaults to the start of the run. */
    @Serdeable
    record NewRun(@Nullable String at) {}

    /** How long to wait at most. */
    @Serdeable
    record Patience(int seconds) {}
}
