package io.spillway.appliance.admin;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.micronaut.core.annotation.Nullable;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.PlanAnswer;
import io.spillway.admin.PlanAnswer.ObjectEffect;
import io.spillway.admin.PlanAnswer.ObjectsAnswer;
import io.spillway.admin.WorkState;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.verdict.CommandClaims;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.due.Outlook.Due;
import io.spillway.policy.yaml.Problem;
import io.spillway.replication.SitePair;
import io.spillway.replication.SitePairs;
import io.spillway.tier.plan.PolicyPlan;
import io.spillway.tier.plan.PolicyPlan.Amount;
import io.spillway.tier.plan.PolicyPlan.Effect;
import io.spillway.tier.plan.PolicyPlan.PlanResult;
import io.spillway.tier.plan.PolicyPlan.RuleEffect;
import io.spillway.tiering.TierException;
import io.spillway.tiering.policy.BackgroundScans.State;
import io.spillway.tiering.policy.PolicyPlans;
import io.spillway.tiering.policy.PolicyPlans.Planned;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.targets.LineSpeeds;

/** Plans and applies policy changes. Every change needs a plan. */
@Controller("/v1/policy-plans")
@ExecuteOn(TaskExecutors.BLOCKING)
public class PolicyPlanController {
    private final PolicyRegistry policies;
    private final LineSpeeds lines;
    private final PolicyPlans plans;
    private final Optional<SitePairs> sitePairs;

    PolicyPlanController(LineSpeeds lines, PolicyRegistry policies, PolicyPlans plans, Optional<SitePairs> sitePairs) {
        this.lines = lines;
        this.sitePairs = sitePairs;
        this.policies = policies;
        this.plans = plans;
    }

    /** Starts planning a policy's update or deletion, without changing anything. */
    @Post
    @Needs(Role.AUTHOR)
    PlanAnswer plan(@Body Change change) throws TierException, ObjectStoreException {
        if (change.remove() != null && change.text() == null) {
            return toAnswer(plans.planRemoval(RequestNamespace.qualifyPolicy(change.remove())));
        }
        if (change.text() == null || change.remove() != null) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    "give either the text of a policy, or the name of one to remove");
        }
        return toAnswer(
                plans.plan(requireValidPolicy(policies.check(RequestNamespace.current(), change.text())), change.text(),
                        Parameter.parseInstant(change.at()),
                        Objects.requireNonNullElse(change.together(), List.<String>of()).stream()
                                .filter(Objects::nonNull).map(RequestNamespace::qualifyPolicy)
                                .collect(Collectors.toSet())));
    }

    private static Policy requireValidPolicy(CheckResult checked) throws TierException {
        return switch (checked) {
            case CheckResult.Rejected(List<Problem> problems) -> throw new TierException(
                    "the policy is invalid, beginning with line " + problems.getFirst().line() + ": "
                            + problems.getFirst().message() + "; check it with: spillway policy check FILE");
            case CheckResult.Accepted(Policy policy) -> policy;
        };
    }

    /** Returns the progress and result of a plan. */
    @Get("/{plan}")
    @Needs(Role.VIEWER)
    PlanAnswer look(@PathVariable String plan) {
        return toAnswer(find(plan));
    }

    /** Lists a page of the objects that a plan affects. */
    @Get("/{plan}/objects")
    @Needs(Role.VIEWER)
    ObjectsAnswer objects(@PathVariable String plan, @Nullable @QueryValue String bucket,
            @Nullable @QueryValue String after) throws ObjectStoreException {
        Planned planned = find(plan);
        List<String> last = new ArrayList<>();
        List<Effect> effects = planned.change().plan().effects(
                Optional.ofNullable(bucket).map(RequestNamespace::qualifyBucket),
                Optional.ofNullable(after).map(key -> Parameter.read(ObjectKey::new, key)),
                (container, key) -> last.addAll(List.of(container.value(), key.value())));
        return new ObjectsAnswer(effects.stream().map(effect -> toAnswer(planned, effect)).toList(),
                last.isEmpty() ? null : last.getFirst(), last.isEmpty() ? null : last.getLast());
    }

    /** Does what was planned; refused if it would no longer do what the plan shows. */
    @Post("/{plan}/apply")
    @Needs(Role.AUTHOR)
    PlanAnswer apply(HttpRequest<?> request, @PathVariable String plan, @Nullable @Body Seen seen)
            throws TierException, ObjectStoreException {
        Planned planned = find(plan);
        if (seen != null && seen.text() != null && !planned.change().text().equals(Optional.of(seen.text()))) {
            throw new TierException(
                    "nothing was changed, because the text was edited after it was planned; wait until it is"
                            + " planned again");
        }
        return toAnswer(applyAll(request, List.of(planned), seen).getFirst());
    }

    /**
     * Applies the {@code plans} of policies that pass buckets to each other, so that each bucket has a policy throughout.
     * It returns them in the order in which they took effect.
     */
    @Post("/hand-overs")
    @Needs(Role.AUTHOR)
    List<PlanAnswer> handOver(HttpRequest<?> request, @Body HandOver wanted)
            throws TierException, ObjectStoreException {
        if (wanted.plans() == null || wanted.plans().isEmpty() || wanted.plans().stream().anyMatch(Objects::isNull)) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, "give the IDs of the plans to apply, as \"plans\"");
        }
        return applyAll(request, wanted.plans().stream().distinct().map(this::find).toList(),
                new Seen(null, wanted.confirmRetention()))
                .stream().map(this::toAnswer).toList();
    }

    private List<Planned> applyAll(HttpRequest<?> request, List<Planned> changes, @Nullable Seen seen)
            throws TierException, ObjectStoreException {
        for (Planned planned : changes) {
            Optional<String> cut = plans.historyCut(planned);
            if (cut.isPresent() && !AccessFilter.authenticatedKey(request).role().includes(Role.OPERATOR)) {
                throw new HttpStatusException(HttpStatus.FORBIDDEN, "nothing was changed, because this " + cut.get()
                        + ", which needs the role operator; keep \"protect\" and \"applies\", or ask an operator");
            }
            if (planned.change().plan().to().filter(next -> next.policy().retains()).isPresent()) {
                requireConsent(request, seen);
            }
        }
        Optional<SitePair> site = sitePairs.flatMap(all -> all.find(RequestNamespace.current()));
        Set<ContainerRef> replicated = site.map(SitePair::selectedBuckets).orElse(Set.of());
        List<Planned> applied = plans.apply(changes);
        if (site.isPresent()) {
            try {
                site.get().reselectBuckets(replicated);
            } catch (IOException e) {
                throw new TierException(
                        "the policy is in force, but the selection of replicated buckets could not be changed: "
                                + e.getMessage() + "; set it with: spillway site replicate --buckets",
                        e);
            }
        }
        return applied;
    }

    private static void requireConsent(HttpRequest<?> request, @Nullable Seen seen) throws TierException {
        if (!AccessFilter.authenticatedKey(request).role().includes(Role.OPERATOR)) {
            throw new HttpStatusException(HttpStatus.FORBIDDEN,
                    "nothing was changed, because this policy locks objects, which needs the role operator; ask"
                            + " an operator");
        }
        if (seen == null || !Boolean.TRUE.equals(seen.confirmRetention())) {
            throw new TierException(
                    "nothing was changed, because this policy sets locks that outlast it; read the plan's warnings,"
                            + " and apply it with"
                            + " \"confirmRetention\": true");
        }
    }

    /** Forgets a plan. One that still reads objects stops, which lets the next one begin. */
    @Delete("/{plan}")
    @Needs(Role.AUTHOR)
    void forget(@PathVariable String plan) {
        plans.cancel(plan);
    }

    /**
     * The optional policy {@code text} that the caller expects to apply. A policy that locks objects needs
     * {@code confirmRetention}.
     */
    @Serdeable
    record Seen(@Nullable String text, @Nullable Boolean confirmRetention) {}

    @Serdeable
    record HandOver(@Nullable List<String> plans, @Nullable Boolean confirmRetention) {}

    private Planned find(String plan) {
        return plans.find(plan)
                .filter(planned -> RequestNamespace.contains(planned.change().policy()))
                .orElseThrow(() -> new HttpStatusException(HttpStatus.NOT_FOUND,
                        "there is no plan " + plan + "; the last 16 since the start are known: plan it again"));
    }

    private PlanAnswer toAnswer(Planned planned) {
        Optional<PolicyVersion> next = planned.change().plan().to();
        Optional<PlanResult> found = planned.state() instanceof State.Done<PlanResult>(PlanResult done)
                ? Optional.of(done)
                : Optional.empty();
        String problem = planned.state() instanceof State.Failed<PlanResult>(String reason) ? reason : null;
        long looked = planned.state() instanceof State.Running<PlanResult>(long objects, var _)
                ? objects
                : found.map(PlanResult::objects).orElse(0L);
        WorkState state = found.isPresent() ? WorkState.DONE : problem != null ? WorkState.FAILED : WorkState.RUNNING;
        var buckets = planned.change().basis().buckets();
        List<String> problems = found.stream().flatMap(done -> problems(done, next)).toList();
        return new PlanAnswer(planned.id(), planned.change().policy(),
                planned.change().plan().from().map(PolicyVersion::number).orElse(null),
                next.map(PolicyVersion::number).orElse(null),
                next.map(version -> version.policy().run()
                        + (version.policy().applies().capacityOverlay() ? ", and whenever its mark is crossed" : ""))
                        .orElse(null),
                state, problem, looked,
                buckets.gained(), buckets.lost(), buckets.kept(),
                next.map(version -> version.policy().rules().stream()
                        .map(rule -> toAnswer(rule, found)).toList())
                        .orElse(List.of()),
                toAnswer(found.map(PlanResult::holdsEnding)), toAnswer(found.map(PlanResult::movesEnding)),
                found.map(PlanResult::examples).orElse(List.of()).stream().map(effect -> toAnswer(planned, effect))
                        .toList(),
                problems, plans.warnings(planned),
                found.flatMap(PlanResult::bill).map(BillAnswers::finishTime).orElse(null),
                found.flatMap(PlanResult::bill).map(BillAnswers::caveats).orElse(List.of()).stream()
                        .filter(caveat -> !caveat.figure().equals("cost")).toList(),
                AssessmentAnswer.of(CommandClaims.report(found.isPresent() && problems.isEmpty(),
                        "the plan could not read every bucket")),
                found.map(done -> done.braked().stream().mapToLong(PolicyPlan.BrakedBucket::waiting).sum()
                        + done.uncopied().stream().mapToLong(PolicyPlan.UnreplicatedObjects::objects).sum())
                        .orElse(0L));
    }

    private Stream<String> problems(PlanResult found, Optional<PolicyVersion> next) {
        return Stream.concat(found.problems().stream(),
                next.map(policies.limits()::missingObjectLockWarnings).orElse(List.of()).stream());
    }

    private PlanAnswer.RulePlan toAnswer(Rule rule, Optional<PlanResult> found) {
        Optional<RuleEffect> effect = found.map(done -> done.rules().get(rule.name()));
        long due = effect.map(RuleEffect::now).map(Amount::bytes).orElse(0L);
        return new PlanAnswer.RulePlan(rule.name(), rule.then().toString(), toAnswer(effect.map(RuleEffect::held)),
                toAnswer(effect.map(RuleEffect::now)), toAnswer(effect.map(RuleEffect::soon)),
                due > 0 && rule.then() instanceof Rule.Action.Tier tier
                        ? LineAnswers.of(lines.upload(tier.target(), due))
                        : null,
                toAnswer(found.map(done -> done.waiting().get(rule.name()))));
    }

    private static PlanAnswer.Volume toAnswer(Optional<Amount> amount) {
        return new PlanAnswer.Volume(amount.map(Amount::objects).orElse(0L), amount.map(Amount::bytes).orElse(0L));
    }

    private static ObjectEffect toAnswer(Planned planned, Effect effect) {
        List<String> what = new ArrayList<>();
        effect.lock().ifPresent(lock -> what.add("locked until " + lock.until() + " by rule \"" + lock.rule() + "\""));
        if (effect.holdEnds()) {
            what.add("its hold ends");
        }
        if (effect.moveEnds()) {
            what.add("its pending move is cancelled");
        }
        effect.moves()
                .map(due -> effect.overBudget()
                        ? due.then() + " by rule \"" + due.rule() + "\", once the budget allows"
                        : describeDueAction(due, planned.change().plan().instant()))
                .ifPresent(what::add);
        return new ObjectEffect(effect.bucket().value(), effect.key().value(), effect.bytes(),
                String.join(", ", what));
    }

    private static String describeDueAction(Due due, Instant now) {
        return due.then().toString()
                + (due.at().isAfter(now) ? " from " + HistoryController.dueAt(due) + " on" : " now") + " by rule \""
                + due.rule() + "\"";
    }

    /**
     * Either the {@code text} of a policy, or the name of one to {@code remove}. {@code at} decides; now without it.
    * {@code together} names the policies whose plans will be applied with this one, and whose buckets it may take over.
    */
    @Serdeable
    record Change(@Nullable String text, @Nullable String remove, @Nullable String at,
            @Nullable List<String> together) {}
}
