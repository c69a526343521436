package io.spillway.appliance.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.SuggestionAnswer;
import io.spillway.admin.WorkState;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.tiering.TierException;
import io.spillway.tiering.insights.Histogram.Amount;
import io.spillway.tiering.insights.Insights;
import io.spillway.tiering.insights.Insights.Report;
import io.spillway.tiering.insights.Suggestions;
import io.spillway.tiering.policy.BackgroundScans.State;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.recall.Recalls;
import org.jspecify.annotations.Nullable;

/** Policies that suit a bucket. */
@Controller("/v1/policy-suggestions")
@ExecuteOn(TaskExecutors.BLOCKING)
public class SuggestionController {
    /** Leaves room for a prefix and a number in a policy's name. */
    private static final int NAME_LENGTH = 50;

    private final Insights insights;
    private final Recalls recalls;
    private final PolicyRegistry policies;

    SuggestionController(Insights insights, Recalls recalls, PolicyRegistry policies) {
        this.insights = insights;
        this.recalls = recalls;
        this.policies = policies;
    }

    /**
     * Writes three policies from a bucket's ages, sizes and reads, and changes nothing. Repeat the request while the
     * scan is running.
     */
    @Get
    @Needs(Role.VIEWER)
    SuggestionAnswer suggest(@QueryValue String bucket, @Nullable @QueryValue String target)
            throws ObjectStoreException, TierException {
        Candidates.ContainerEntry entry = recalls.bucket(RequestNamespace.qualifyBucket(bucket));
        List<String> targets = policies.targets().destinations(RequestNamespace.current());
        String to = targets.stream().filter(name -> target == null || name.equals(NamespaceName.local(target)))
                .findFirst()
                .orElseThrow(() -> new TierException(targets.isEmpty()
                        ? "there is no target to move objects to; add one with: spillway target add"
                        : "no target " + target + " takes objects; choose one of " + String.join(", ", targets)));
        return switch (insights.of(new Insights.Selection(RequestNamespace.current(), Optional.of(entry.name())))) {
            case State.Done<Report>(Report report) -> toAnswer(WorkState.DONE, entry, to, report);
            case State.Running<Report>(long _, Optional<Report> previous) when previous
                    .filter(SuggestionController::isUsable).isPresent() ->
                toAnswer(WorkState.RUNNING, entry, to, previous.get());
            case State.Running<Report> scan ->
                new SuggestionAnswer(WorkState.RUNNING, scan.objects(), entry.name().localName(), to, List.of(), 0,
                        List.of());
            case State.Failed<Report>(String reason) -> throw new TierException("the scan failed: " + reason);
        };
    }

    private static boolean isUsable(Report report) {
        return report.problems().isEmpty() && report.histograms().getFirst().total().bytes() > 0;
    }

    private SuggestionAnswer toAnswer(WorkState state, Candidates.ContainerEntry bucket, String target, Report report)
            throws TierException {
        Amount total = report.histograms().getFirst().total();
        if (!isUsable(report)) {
            throw new TierException(report.problems().stream().findFirst()
                    .orElse("bucket " + bucket.name().localName()
                            + " holds no data to judge by; upload or import some first"));
        }
        var suggestions = Suggestions.of(report, unusedName(bucket.name().localName()), bucket, target,
                policies.targets().isArchive(RequestNamespace.qualify(target)));
        List<String> reasons = new ArrayList<>(suggestions.reasons());
        policies.governingPolicy(bucket.account().value(), bucket.name().value())
                .ifPresent(own -> reasons.add("The bucket already has policy "
                        + NamespaceName.local(own.policy().name())
                        + ", and can have only one: copy the rules into it. The bills ignore its rules."));
        return new SuggestionAnswer(state, total.objects(), bucket.name().localName(), target, reasons,
                suggestions.readRate(),
                suggestions.alternatives().stream().map(one -> new SuggestionAnswer.Alternative(one.name(),
                        one.condition(), one.bytes(), one.text(), null)).toList());
    }

    /** A text with another policy's name would replace that policy. */
    private String unusedName(String bucket) {
        String name = "tier-" + bucket.substring(0, Math.min(NAME_LENGTH, bucket.length())).replace('.', '-');
        return Stream
                .concat(Stream.of(name), Stream.iterate(2, number -> number + 1).map(number -> name + "-" + number))
                .filter(one -> policies.newest(RequestNamespace.qualify(one)).isEmpty()).findFirst().orElseThrow();
    }
}
