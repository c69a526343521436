package io.spillway.cluster.directory.engine.port;

import java.util.List;

import io.spillway.cluster.api.change.ChangeLog;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries;
import io.spillway.cluster.directory.engine.placement.Groups;

/** The directory for bucket notifications. */
public interface EventDirectory extends ContainerEntries {
    ChangeLog changeLog();

    List<NotificationRule> notificationRules(ContainerRef container) throws ObjectStoreException;

    /** Returns a view that lists only the buckets whose group this node leads. */
    EventDirectory led();

    Groups groups();
}
