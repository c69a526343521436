package io.spillway.tier.run;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.bill.MovePrice;

/** The registered versions of policies, kept for as long as an intent may name one; the appliance stores them. */
public interface PolicyVersions {
    /** The version that is in force; empty if no policy of this name is. */
    Optional<PolicyVersion> newest(String policy);

    /** A version that is or was in force. */
    default Optional<PolicyVersion> version(String policy, long number) {
        return newest(policy).filter(version -> version.number() == number);
    }

    /** The newest version of every policy, without the lifecycles that S3 clients have set. */
    List<PolicyVersion> inForce();

    /** The policy in force that governs a container; there is one at most. */
    Optional<PolicyVersion> governingPolicy(String account, String container);

    /**
     * Returns where an object of the bucket goes when anything moves it to this target. A bucket that is protected
     * off-site keeps a copy there, so its moves to a target at the site go to a mirrored pair.
     */
    default String destination(ContainerEntry bucket, String target) {
        return target;
    }

    /** Returns whether a move between two targets or pairs would take the off-site copy from a protected bucket. */
    default boolean dropsOffSiteCopy(ContainerEntry bucket, String from, String to) {
        return !destination(bucket, to).equals(to) && destination(bucket, from).equals(from);
    }

    /** Whether this release refuses the policy's text: then all that it governs is held until it is corrected. */
    boolean isFrozen(String policy);

    default boolean isPaused(String policy) {
        return false;
    }

    /** Returns the price of a move to a target, if one is configured. */
    default Optional<MovePrice> price(String target) {
        return Optional.empty();
    }
}
