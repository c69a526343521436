package io.spillway.appliance.protect;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.admin.ProtectionAnswer;
import io.spillway.admin.ProtectionAnswer.State;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.Check;
import io.spillway.cluster.api.verdict.ProtectionClaims;
import io.spillway.cluster.api.verdict.Result;
import io.spillway.keys.AccountKeys;
import io.spillway.policy.DurationText;
import io.spillway.tier.encryption.KeyCustody;
import io.spillway.tier.evidence.RecoveryClaims;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Targets;
import io.spillway.tiering.policy.PolicyRegistry;

/** Gathers the evidence that buckets would survive the loss of this site. It calls no target. */
record ProtectionAssessor(Targets targets, PolicyRegistry policies, AccountKeys keys) {
    static final String STILL_COPYING = "the bucket is still being copied, and has no recovery point yet";
    /** A verdict on many buckets names only the first that fail. */
    private static final int MAX_NAMED_BUCKETS = 5;

    /**
     * What a caller demands beyond the standing evidence.
     *
     * @param verifiedSince the target must have shown its backups and keys at this time or later
     * @param maxAge the greatest age of the recovery point
     */
    record Demands(Optional<Instant> verifiedSince, Optional<Duration> maxAge) {
        static final Demands NONE = new Demands(Optional.empty(), Optional.empty());
    }

    /** Assesses a bucket that this site does not protect to a target. */
    static Assessment assessWithoutTarget(State state, String cause, Instant now) {
        Assessment assessment = ProtectionClaims.BUCKET_PROTECTED.assess(now);
        for (Check check : ProtectionClaims.BUCKET_PROTECTED.checks()) {
            assessment = assessment.with(check, switch (state) {
                // These only mirror what another appliance holds, so nothing depends on this site.
                case REPLICA, VIEW -> new Result.Passed(now, 1, 1);
                case DELETED -> new Result.Failed("the bucket is deleted, and only its history is left");
                case UNPROTECTED -> new Result.Failed(
                        "no target protects the bucket; add to its policy: protect: { target: NAME }");
                case UNKNOWN, BEHIND, PARTIAL, COPYING, TRAILING, CURRENT -> new Result.Unknown(cause);
            });
        }
        return assessment;
    }

    /** @param lag why the recovery point is behind or withdrawn, if it is */
    Assessment assess(ContainerEntry bucket, RecoveryClaims.Claim restore, Optional<String> lag, Demands demands,
            Instant now) {
        List<String> places = restore.targets().stream().sorted().toList();
        List<Target> members = places.stream().flatMap(place -> targets.find(place).stream())
                .flatMap(target -> target.members().stream()).toList();
        boolean needsKey = keys.holdsKeyOf(bucket.account())
                || members.stream().anyMatch(member -> member.keys().encrypts());
        return ProtectionClaims.BUCKET_PROTECTED.assess(now)
                .with(ProtectionClaims.RECOVERY_POINT, recoveryPoint(restore, lag, demands, now))
                .examined(ProtectionClaims.OFF_SITE, places.size(),
                        places.stream().filter(targets::isAtSite).map(place -> describeAtSite(bucket, place)).toList())
                .examined(ProtectionClaims.SOLE_WRITER, members.size(),
                        members.stream().filter(member -> member.ownership().holdsDeletions())
                                .map(member -> "another copy of this appliance may be using target "
                                        + NamespaceName.local(member.name())
                                        + "; if none is, run: spillway target take-over "
                                        + NamespaceName.local(member.name()))
                                .distinct().toList())
                .require(ProtectionClaims.RECOVERY_KEY, !needsKey || keys.recoveryKey().isConfirmed(),
                        keys.recoveryKey().current().isPresent()
                                ? "a restore needs the recovery key, and no stored copy was checked; "
                                        + KeyCustody.REMEDY
                                : "a restore needs a recovery key; make one: spillway key recovery rotate")
                .with(ProtectionClaims.HELD, holds(bucket, restore.held().versions(), now))
                .require(ProtectionClaims.UNDAMAGED, restore.lost().versions() == 0,
                        "a restore would not bring the damaged versions; see: spillway object lost");
    }

    private static Result recoveryPoint(RecoveryClaims.Claim restore, Optional<String> lag, Demands demands,
            Instant now) {
        if (lag.isPresent()) {
            return new Result.Failed("the protection " + lag.get());
        }
        if (restore.recoveryPoint().isEmpty() || restore.verified().isEmpty()) {
            return new Result.Unknown(STILL_COPYING);
        }
        Instant point = restore.recoveryPoint().get();
        Optional<Duration> exceeded = demands.maxAge().filter(limit -> point.isBefore(now.minus(limit)));
        if (exceeded.isPresent()) {
            return new Result.Failed(("the recovery point is %s, which is more than %s ago; check the line to the"
                    + " target, and the policy's \"every\"").formatted(point, DurationText.format(exceeded.get())));
        }
        return demands.verifiedSince().filter(restore.verified().get()::isBefore).isPresent()
                ? new Result.Unknown("the target has not listed its backups and keys in time; try again")
                : new Result.Passed(restore.verified().get(), 1, 1);
    }

    private String describeAtSite(ContainerEntry bucket, String place) {
        String name = NamespaceName.local(place);
        String problem = policies.governingPolicy(bucket.account().value(), bucket.name().value())
                .filter(_ -> !policies.destination(bucket, place).equals(place))
                .map(version -> "some objects are only in target " + name
                        + ", which is at this site. To copy those that a"
                        + " rule tiers, run: spillway policy run " + NamespaceName.local(version.policy().name())
                        + " --wait. Bring the others back with: spillway object recall")
                .orElse("target " + name + " does not count as off-site");
        return problem + ". If the target would survive the loss of this site, run:"
                + " spillway target off-site " + name.replaceFirst("\\+.*", "");
    }

    private Result holds(ContainerEntry bucket, long held, Instant now) {
        return findAmbiguousHold(bucket).<Result>map(Result.Failed::new).orElse(held == 0
                ? new Result.Passed(now, 1, 1)
                : new Result.Accepted("a hold with \"copy: false\" keeps objects at this site"));
    }

    boolean awaitsTarget(ContainerEntry bucket) {
        return policies.governingPolicy(bucket.account().value(), bucket.name().value()).filter(
                version -> version.policy().protect().target().isPresent()
                        && !policies.isFrozen(version.policy().name()))
                .isPresent();
    }

    /** Describes the rule that keeps objects from the bucket's protection without saying so. */
    Optional<String> findAmbiguousHold(ContainerEntry bucket) {
        return policies.governingPolicy(bucket.account().value(), bucket.name().value())
                .flatMap(version -> version.policy().findAmbiguousHold()
                        .map(rule -> policies.isFrozen(version.policy().name())
                                ? "its policy is frozen, so nothing is copied; see: spillway status"
                                : ("what rule \"%s\" of policy %s holds is not copied; make it \"hold: { copy: true }\""
                                        + " to protect those objects, or \"hold: { copy: false }\" to keep them at"
                                        + " this site").formatted(rule.name(), version.policy().name())));
    }

    /** Combines the verdicts on all buckets that still exist. */
    static Assessment assessAll(List<ProtectionAnswer> listed, Demands demands, Instant now) {
        List<ProtectionAnswer> buckets = listed.stream().filter(bucket -> bucket.state() != State.DELETED).toList();
        List<String> failing = buckets.stream().filter(bucket -> !bucket.verdict().holds())
                .map(ProtectionAnswer::bucket).toList();
        Assessment all = ProtectionClaims.ALL_PROTECTED.assess(now).with(ProtectionClaims.HELD,
                buckets.stream()
                        .anyMatch(bucket -> bucket.verdict().result(ProtectionClaims.HELD) instanceof Result.Accepted)
                                ? new Result.Accepted("a hold with \"copy: false\" keeps objects at this site")
                                : new Result.Passed(now, buckets.size(), buckets.size()));
        if (buckets.isEmpty()) {
            return all.require(ProtectionClaims.EVERY_BUCKET, false, "no bucket is protected");
        }
        return all.examined(ProtectionClaims.EVERY_BUCKET, buckets.size(), failing.isEmpty()
                ? List.of()
                : List.of("%s%s; for the reasons, run: spillway bucket protection %s".formatted(
                        String.join(", ", failing.stream().limit(MAX_NAMED_BUCKETS).toList()),
                        failing.size() > MAX_NAMED_BUCKETS
                                ? " and " + (failing.size() - MAX_NAMED_BUCKETS) + " more"
                                : "",
                        failing.getFirst() + demands.maxAge().map(limit -> " --max-age " + limit.toSeconds() + "s")
                                .orElse(""))));
    }
}
