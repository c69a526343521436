package io.spillway.cluster.directory.engine.port;

import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.change.ChangeLog;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerRows;
import io.spillway.cluster.directory.VersionRows;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;

/** The directory for site replication: what has changed, and the versions to send. */
public interface SiteDirectory extends RegistryDirectory, VersionRows {
    /** Returns the operations that send and apply replicated changes. */
    DirectoryStream stream();

    ChangeLog changeLog();

    /** Counts the changes of buckets, accounts, access keys, targets, policies and webhooks. */
    long registryPosition();

    /** Returns a page of current versions in key order. */
    ContainerRows.VersionPage list(ContainerRef container, ObjectReader.ListRequest request)
            throws ObjectStoreException;

    /** Returns a container's exact usage. */
    Usage usage(ContainerRef container) throws ObjectStoreException;
}
