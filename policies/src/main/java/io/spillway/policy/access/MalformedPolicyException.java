package io.spillway.policy.access;

/** A policy document is invalid. The message names the element and what is allowed there. */
public final class MalformedPolicyException extends Exception {
    MalformedPolicyException(String message) {
        super(message);
    }
}
