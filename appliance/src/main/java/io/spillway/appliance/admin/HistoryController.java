package io.spillway.appliance.admin;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.HistoryAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.RemoteObjects.Doubt;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.policy.due.Outlook.Due;
import io.spillway.tier.run.IntentCounts;
import io.spillway.tier.run.Spending.WaitReason;
import io.spillway.tiering.status.ObjectHistory;
import org.jspecify.annotations.Nullable;

/** Why an object's bytes are where they are, and what comes next. */
@Controller("/v1/history")
@ExecuteOn(TaskExecutors.BLOCKING)
public class HistoryController {
    private final ObjectHistory history;

    HistoryController(ObjectHistory history) {
        this.history = history;
    }

    /** Explains the location of an object version, or how the object was deleted. */
    @Get
    @Needs(Role.VIEWER)
    HistoryAnswer history(@QueryValue String bucket, @QueryValue String key, @Nullable @QueryValue String version)
            throws ObjectStoreException {
        ObjectHistory.ObjectStatus story = history.of(RequestNamespace.qualifyBucket(bucket),
                Parameter.read(ObjectKey::new, key), Optional.ofNullable(version).map(
                        id -> Parameter.read(VersionId::parse, id)));
        return new HistoryAnswer(story.latest().map(HistoryController::toTransitionAnswer).orElse(null),
                story.verification().map(HistoryController::toVerificationAnswer).orElse(null),
                story.stays().orElse(null),
                story.outlook().map(HistoryController::toPolicyOutlook).orElse(null),
                story.lifecycle().map(HistoryController::toPolicyOutlook).orElse(null),
                story.readCost().map(cost -> new HistoryAnswer.Cost(cost.money().amount(), cost.currency(),
                        cost.money().complete())).orElse(null),
                story.deleted().map(deletion -> new HistoryAnswer.Deleted(deletion.marker().id().toString(),
                        deletion.marker().modified(), deletion.marker().by(),
                        deletion.behind().map(VersionId::toString).orElse(null))).orElse(null),
                story.expired().stream().map(ExpiredController::toAnswer).toList(), story.holdingSite().orElse(null),
                story.capacity().map(HistoryController::toPolicyOutlook).orElse(null));
    }

    private static HistoryAnswer.Transition toTransitionAnswer(Intent intent) {
        Cause.@Nullable ByRule rule = switch (intent.cause()) {
            case Cause.ByRule byRule -> byRule;
            case Cause.ByRequest _ -> null;
        };
        Optional<Evidence> evidence = evidence(intent.state());
        return new HistoryAnswer.Transition(intent.id().value(), describeMovement(intent.movement()),
                IntentCounts.stageName(intent.state()), rule == null ? null : rule.policy(),
                rule == null ? null : rule.policyVersion(), rule == null ? null : rule.rule(),
                intent.cause().instant(), intent.planned(),
                evidence.map(HistoryController::formatEvidence).orElse(null),
                evidence.map(Evidence::at).orElse(null), releaseDue(intent.state()), abandonReason(intent.state()));
    }

    private static String describeMovement(Movement movement) {
        return switch (movement) {
            case Movement.Tier tier -> (tier.makesProtectionCopy() ? "copy to " : "tier to ") + tier.target();
            case Movement.Recall _ -> "recall";
        };
    }

    private static HistoryAnswer.Proof toVerificationAnswer(ObjectHistory.LastVerification proven) {
        Optional<Doubt> doubt = proven.proof().doubt();
        return new HistoryAnswer.Proof(proven.proof().grade().name().toLowerCase(Locale.ROOT), proven.proof().at(),
                doubt.map(found -> found.cause().name().toLowerCase(Locale.ROOT)).orElse(null),
                doubt.map(Doubt::since).orElse(null), proven.listed().orElse(null));
    }

    private static String formatEvidence(Evidence evidence) {
        return evidence.kind() + " " + evidence.value();
    }

    private static Optional<Evidence> evidence(TransitionState state) {
        return switch (state) {
            case TransitionState.Verified verified -> Optional.of(verified.evidence());
            case TransitionState.Committed committed -> Optional.of(committed.evidence());
            case TransitionState.Released released -> Optional.of(released.evidence());
            // spotless:off
            case TransitionState.Planned _, TransitionState.Uploading _, TransitionState.Uploaded _,
                    TransitionState.Fetching _, TransitionState.Fetched _, TransitionState.Recalled _,
                    TransitionState.Abandoned _ ->
                Optional.empty();
            // spotless:on
        };
    }

    private static @Nullable Instant releaseDue(TransitionState state) {
        return state instanceof TransitionState.Committed committed ? committed.releaseDue() : null;
    }

    private static @Nullable String abandonReason(TransitionState state) {
        return state instanceof TransitionState.Abandoned(String reason) ? reason : null;
    }

    private static HistoryAnswer.Outlook toPolicyOutlook(ObjectHistory.PolicyEvaluation prospect) {
        return new HistoryAnswer.Outlook(prospect.policy().policy().name(), prospect.policy().number(),
                prospect.policy().policy().replicate().orElse(null),
                prospect.ruleNow().orElse(null), prospect.next().map(Due::rule).orElse(null),
                prospect.next().map(HistoryController::dueAt).orElse(null),
                prospect.next().map(due -> due.then().toString()).orElse(null), prospect.alreadyApplied(),
                prospect.waits().flatMap(WaitReason::until).orElse(null), prospect.waits().map(WaitReason::reason)
                        .orElse(null),
                prospect.reasons().stream().map(reason -> new HistoryAnswer.Reason(reason.rule().name(),
                        reason.rule().then().toString(), reason.condition().render())).toList(),
                prospect.policy().policy().protect().target().orElse(null));
    }

    /** Returns the due time rounded up to a millisecond, and no earlier than 1970. */
    static Instant dueAt(Due due) {
        return due.at().isBefore(Instant.EPOCH)
                ? Instant.EPOCH
                : due.at().plusNanos(999_999).truncatedTo(ChronoUnit.MILLIS);
    }
}
