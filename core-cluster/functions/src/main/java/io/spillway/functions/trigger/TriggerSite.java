package io.spillway.functions.trigger;

import java.time.Instant;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.functions.api.FunctionId;

/** What triggers need to know about this site's metadata. */
public interface TriggerSite {
    /** Whether this node leads the root group. */
    boolean isLeader();

    Peers peers();

    /** The node that leads the bucket's group; empty if there is none, or only one group. */
    String leaderOf(String bucket);

    /** Returns the term, which changes with the leader. */
    long term();

    /** Returns whether this site runs the function, which is false at a secondary and during a failover. */
    default boolean isPrimary(FunctionId function) {
        return !secondaries().contains(function.account().namespace());
    }

    /** The namespaces whose primary is another site. */
    Set<NamespaceName> secondaries();

    /** Waits until this node's metadata and deployments include every acknowledged change. */
    void awaitCurrent() throws ObjectStoreException;

    Optional<Bucket> bucket(ContainerName name);

    /** Whether a client has used any node in the last seconds. */
    boolean hasClients();

    /** Raises an alarm, or clears it if there is no message. */
    void alarm(AlarmSubject subject, Optional<String> message);

    record Bucket(ContainerRef ref, AccountName account, ContainerName name, Instant created) {}
}
