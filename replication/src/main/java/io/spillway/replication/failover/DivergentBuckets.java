package io.spillway.replication.failover;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.DivergentChange;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.replication.site.SiteContext;

/** Recreates, at the primary, a bucket that only the former primary has. */
final class DivergentBuckets {
    private static final List<String> PERMISSIONS = List.of(BucketAccess.POLICY, BucketAccess.OWNERSHIP,
            BucketAccess.PUBLIC_ACCESS, Acl.NAME);

    private final SiteContext context;
    private final SiteDirectory directory;

    DivergentBuckets(SiteContext context) {
        this.context = context;
        this.directory = context.directory();
    }

    /** Returns this site's bucket of the same name, which may be another incarnation. */
    Optional<ContainerRef> find(ContainerEntry former) throws IOException {
        Optional<ContainerEntry> here = directory.findContainer(former.name());
        if (here.isPresent() && !here.get().account().equals(former.account())) {
            throw new IOException(
                    "it belongs to account " + former.account()
                            + ", and the bucket of this name now belongs to account "
                            + here.get().account() + "; drop it, or delete that bucket first");
        }
        return here.map(ContainerEntry::ref);
    }

    /** Reads a bucket's settings from the summary of its first key range, which always has them. */
    Section.Settings settings(ContainerRef container) throws ObjectStoreException {
        return directory.stream().digestVersions(container, Optional.empty(), 1).settings().orElseThrow();
    }

    boolean hasPermissions(ContainerRef container, Section.Settings wanted) throws ObjectStoreException {
        return permissions(settings(container)).equals(permissions(wanted));
    }

    private static Map<String, String> permissions(Section.Settings settings) {
        Map<String, String> documents = new HashMap<>(settings.documents().orElse(Map.of()));
        documents.keySet().retainAll(PERMISSIONS);
        return documents;
    }

    /** Creates the bucket with these settings, or not at all. */
    void create(ContainerEntry former, Section.Settings settings) throws IOException, ObjectStoreException {
        RequestContext owner = DivergentWrites.ownerContext(former.account(), context.clock());
        context.node().store().createContainer(owner, former.name(), former.storagePolicy());
        boolean configured = false;
        try {
            ContainerRef created = find(former).orElseThrow(() -> new IOException("a client has deleted the bucket"));
            if (!settings(created).equals(settings)) {
                Outcome.Applied _ = directory.stream().applyDivergent(created,
                        DivergentChange.ofNewBucket(0, context.clock().instant(), settings), DivergentChange.Scope.ALL)
                        .applied();
            }
            configured = true;
        } finally {
            if (!configured) {
                context.node().store().deleteContainer(owner, former.name());
            }
        }
    }
}
