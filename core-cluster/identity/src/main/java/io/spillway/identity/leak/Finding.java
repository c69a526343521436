package io.spillway.identity.leak;

/**
 * Something that a key has created or changed, or may have.
 *
 * @param subject the ARN of an IAM entity or a bucket
 * @param document the policy or ACL before a revocation; empty if it is none
 */
public record Finding(State state, String subject, String what, String document) {
    public enum State {
        /** A revocation removes it. */
        REVOCABLE,
        /** A revocation has removed it. */
        REVOKED,
        /** The key had a part in it, but it cannot be undone safely. */
        REVIEW,
        /** Its author is not recorded. */
        UNKNOWN
    }

    Finding(State state, String subject, String what) {
        this(state, subject, what, "");
    }

    boolean isRevocable() {
        return state == State.REVOCABLE;
    }
}
