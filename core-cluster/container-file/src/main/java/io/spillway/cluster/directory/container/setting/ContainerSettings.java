package io.spillway.cluster.directory.container.setting;

import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.policy.lifecycle.Deadlines;

/** What requests need to know of a bucket, without a query. */
public interface ContainerSettings {
    /** False once the bucket has been deleted. */
    boolean isInUse();

    Optional<ObjectLock.Settings> locking();

    boolean isFollowed();

    Map<String, String> documents();

    Optional<Deadlines> deadlines();

    /** The settings on their way to a node that lacks the bucket's file. */
    record Snapshot(boolean inUse, Optional<ObjectLock.Settings> locking, boolean followed,
            Map<String, String> documents,
            Optional<StoredLifecycle> lifecycle) {
        public ContainerSettings parse() {
            record Parsed(boolean isInUse, Optional<ObjectLock.Settings> locking, boolean isFollowed,
                    Map<String, String> documents, Optional<Deadlines> deadlines) implements ContainerSettings {}
            return new Parsed(inUse, locking, followed, documents, lifecycle.map(StoredLifecycle::deadlines));
        }
    }
}
