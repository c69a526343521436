package io.spillway.tier.run;

import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.ContainerBackups.InlineObjects;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.fact.Facts.TagFact;
import io.spillway.policy.fact.Truth;
import io.spillway.policy.predicate.MemoryEvaluation;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.UnicodeMatch;
import io.spillway.tier.targets.Targets;

/** Decides which inline objects may leave the premises in a bucket's backup. */
public record InlineHolds(PolicyVersions policies, Targets targets, Peers peers, Clock clock) {
    /** @param encrypted whether the backup is encrypted */
    public InlineObjects of(ContainerEntry bucket, boolean encrypted) throws ObjectStoreException {
        // Every target gets backups of every bucket, and a plain one would put data beyond the reach of shredding.
        if (!encrypted && targets.encryptsBackupsOf(bucket.account())) {
            return new InlineObjects.None();
        }
        peers.awaitRoot();
        Optional<PolicyVersion> version = policies.governingPolicy(bucket.account().value(), bucket.name().value());
        List<Rule> holds = version.stream().flatMap(found -> found.policy().rules().stream())
                .filter(Rule::forbidsCopies)
                .toList();
        if (holds.isEmpty()) {
            return new InlineObjects.All();
        }
        String policy = version.orElseThrow().policy().name();
        Instant now = clock.instant();
        return new InlineObjects.Unheld(
                policy + " " + version.orElseThrow().number() + (policies.isFrozen(policy) ? " frozen" : ""),
                (object, current) -> {
                    var facts = new MemoryEvaluation(ObjectFacts.of(bucket, object), now);
                    // An increment does not show a version's place among the others, so a hold that asks for it wins in
                    // doubt.
                    return holds.stream()
                            .anyMatch(hold -> hold.when().dependsOnVersionPosition()
                                    ? !current || hold.matches(facts) != Truth.FALSE
                                    : hold.matches(facts) == Truth.TRUE);
                }, object -> heldSince(holds, bucket, object, now));
    }

    /** Tags, locks and reads may have changed until the version was last touched. Its other facts never do. */
    private static Instant heldSince(List<Rule> holds, ContainerEntry bucket, Candidate object, Instant now) {
        Facts facts = ObjectFacts.of(bucket, object);
        Instant touched = object.touched().filter(object.created()::isBefore).orElse(object.created());
        Instant since = now;
        for (Rule hold : holds) {
            Instant from = hold.when().leaves().allMatch(InlineHolds::isFixed) ? object.created() : touched;
            if (!hold.when().dependsOnVersionPosition() && from.isBefore(since) && Stream.of(from, now)
                    .allMatch(time -> hold.matches(new MemoryEvaluation(facts, time)) == Truth.TRUE)) {
                since = from;
            }
        }
        return since.equals(object.created()) ? Instant.EPOCH : since;
    }

    /** Returns whether a condition's result for a version is fixed, so that no request can change it. */
    private static boolean isFixed(Predicate.Leaf condition) {
        return switch (condition) {
            case Predicate.SizeIs _,Predicate.CreatedIs _,Predicate.MtimeIs _,Predicate.KeyStartsWith _ -> true;
            case Predicate.ElapsedIs elapsed -> elapsed.fact() == ElapsedFact.AGE;
            case Predicate.TextIs text -> !(text.fact() instanceof TagFact);
            case Predicate.TextIn text -> !(text.fact() instanceof TagFact);
            case Predicate.Residual(UnicodeMatch match) -> isFixed(match.exact());
            case Predicate.Leaf _ -> false;
        };
    }
}
