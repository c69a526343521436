package io.spillway.tier.backup;

import io.spillway.cluster.api.transition.TransitionState.RemoteObject;

/** A verified, up-to-date metadata backup in a target. */
public sealed interface Backup {
    RemoteObject object();

    /** A new backup was uploaded. */
    record Sent(RemoteObject object) implements Backup {}

    /** The existing backup already covered the requested changes. */
    record Unchanged(RemoteObject object) implements Backup {}
}
