package io.spillway.line.meter;

/**
 * Names a transfer on all nodes.
 *
 * @param name of its policy, target, bucket or site, qualified by the namespace
 * @param run the job's ID, or the instant of a policy run; empty for work that has neither
 */
public record TransferId(Kind kind, String name, String run) {
    /** The names travel between nodes and appear in the API. */
    public enum Kind {
        POLICY, MOVE, RECALL, EVACUATION, BACKUP, RESTORE, IMPORT, EXPORT, SITE
    }
}
