package io.spillway.cluster.api.transition;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cluster.api.transition.TransitionState.RemoteObject;

/** The sums over a bucket's intents and packs. Their number does not grow with the number of packs. */
public record TierTotals(List<Moves> moves, List<Packs> packs) {
    public TierTotals {
        moves = List.copyOf(moves);
        packs = List.copyOf(packs);
    }

    /** Counts the intents of one group, and the bytes of their versions. */
    public record Moves(Group group, long intents, long bytes) {
        public static Moves of(Cohort cohort) {
            return new Moves(Group.of(cohort.course()), cohort.intents(), cohort.bytes());
        }
    }

    /** Counts the versions in the packs of one target or pair, and the stored bytes that are in use and dead. */
    public record Packs(String target, long versions, long liveBytes, long deadBytes) {
        public static Packs of(RemoteObject pack, long versions, long deadBytes) {
            return new Packs(pack.target(), versions, versions > 0 ? pack.length() - deadBytes : 0, deadBytes);
        }
    }

    /** A {@link TransitionState} without its details. The names are stored, and the API shows them in lower case. */
    public enum Stage {
        PLANNED, UPLOADING, UPLOADED, VERIFIED, COMMITTED, RELEASED, FETCHING, FETCHED, RECALLED, ABANDONED;

        public static Stage of(TransitionState state) {
            return switch (state) {
                case TransitionState.Planned _ -> PLANNED;
                case TransitionState.Uploading _ -> UPLOADING;
                case TransitionState.Uploaded _ -> UPLOADED;
                case TransitionState.Verified _ -> VERIFIED;
                case TransitionState.Committed _ -> COMMITTED;
                case TransitionState.Released _ -> RELEASED;
                case TransitionState.Fetching _ -> FETCHING;
                case TransitionState.Fetched _ -> FETCHED;
                case TransitionState.Recalled _ -> RECALLED;
                case TransitionState.Abandoned _ -> ABANDONED;
            };
        }
    }

    /** Identifies the policy run whose moves were abandoned, and gives the reason. */
    public record Failure(long policyVersion, Instant run, String reason) {}

    /**
     * What the intents of one sum have in common. Its encoding is a stored key, so a change needs a format level.
     *
     * @param policy empty, like {@code rule}, if a request caused the move
     * @param target absent for a recall
     * @param keyId of the account key that encrypts the packs of released intents
     */
    public record Group(String policy, String rule, Stage stage, Optional<String> target, Optional<String> keyId,
            Optional<Failure> failure) {
        private static final Pattern ENCRYPTED_PACK = Pattern
                .compile("/([0-9a-f]{32})/\\d{4}/\\d\\d/\\d\\d/[^/]+\\.pack$");

        static Group of(Cohort.Course course) {
            TransitionState state = course.state();
            Optional<String> target = Optional.empty();
            Optional<String> keyId = Optional.empty();
            if (state instanceof TransitionState.Released released) {
                target = Optional.of(released.remote().target());
                keyId = Optional.of(ENCRYPTED_PACK.matcher(released.remote().key())).filter(Matcher::find)
                        .map(name -> name.group(1));
            } else if (state instanceof TransitionState.Committed committed) {
                target = Optional.of(committed.remote().target());
            } else if (course.movement() instanceof Intent.Movement.Tier tier) {
                target = Optional.of(tier.target());
            }
            if (!(course.cause() instanceof Intent.Cause.ByRule cause)) {
                return new Group("", "", Stage.of(state), target, keyId, Optional.empty());
            }
            return new Group(cause.policy(), cause.rule(), Stage.of(state), target, keyId,
                    state instanceof TransitionState.Abandoned(String reason)
                            ? Optional.of(new Failure(cause.policyVersion(), cause.instant(), reason))
                            : Optional.empty());
        }
    }
}
