package io.spillway.functions.api;

import java.util.List;

import io.spillway.cluster.api.object.ObjectStoreException;

/** The deployed functions, as this node knows them. */
public interface Deployments {
    /** The current version of each function, from memory, and as the same instance until one changes. */
    List<Deployment> current();

    byte[] module(Deployment function) throws ObjectStoreException;

    /** Includes the triggers on buckets that the account no longer has. Too slow for each request. */
    default List<Trigger> declaredTriggers(Deployment function) {
        return function.triggers();
    }
}
