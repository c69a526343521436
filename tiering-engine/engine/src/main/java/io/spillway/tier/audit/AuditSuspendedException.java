package io.spillway.tier.audit;

/** Suspends an audit, which later resumes at its cursor. The message gives the reason. */
final class AuditSuspendedException extends Exception {
    AuditSuspendedException(String message) {
        super(message);
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
