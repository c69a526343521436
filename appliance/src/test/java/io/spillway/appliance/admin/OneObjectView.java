package io.spillway.appliance.admin;

import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

import io.spillway.appliance.admin.AdminServer.NodeDescription;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.configuration.Configuration.ConfigurationException;
import io.spillway.cluster.api.account.AccountUsage;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.location.InlineBytes;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.view.ClusterView;
import io.spillway.cluster.api.view.ClusterView.ClusterStatus;
import io.spillway.cluster.api.view.ClusterView.NodeReport;
import io.spillway.cluster.api.view.ClusterView.ObjectPlacement;
import io.spillway.cluster.api.view.ClusterView.VolumeReport;

/** A cluster of one volume and one object, with a slice in each kind of location. */
public final class OneObjectView implements ClusterView {
    public static final ContainerName BUCKET = new ContainerName("photos");
    public static final ObjectKey KEY = new ObjectKey("2026/été & co?.jpg");
    public static final ClusterId CLUSTER = new ClusterId(new UUID(0, 1));
    public static final NodeId NODE = new NodeId(new UUID(0, 2));
    public static final VolumeId VOLUME = new VolumeId(new UUID(0, 3));
    public static final NodeDescription FACTS = new NodeDescription("1.2.3", NODE, URI.create("http://127.0.0.1:9320"),
            Optional.empty(),
            Path.of("/srv/spillway"), defaults());
    private static final VersionId VERSION = new VersionId("0".repeat(31) + "4");
    private static final StoragePolicyName POLICY = new StoragePolicyName("single");
    private static final AccountName ACCOUNT = new AccountName("default");
    private static final List<ChunkReplica> REPLICAS = List
            .of(new ChunkReplica(new ChunkId("5".repeat(32)), NODE, VOLUME));
    private static final RemoteCopy COPY = new RemoteCopy("cold", "fingerprint", "bucket", "pack", Optional.of("v1"),
            Optional.empty(), 0, 10, 10);

    private static Configuration defaults() {
        try {
            return new Configuration.Builder().build();
        } catch (ConfigurationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Whether the directory takes writes. */
    public static volatile boolean writable = true;
    public static volatile boolean full;

    @Override
    public ClusterStatus status() {
        return new ClusterStatus(CLUSTER, POLICY, List.of(new AccountUsage(ACCOUNT, 1, new Usage(1, 30, 0, 0))),
                List.of(new VolumeReport(NODE, VOLUME, full ? 0 : 97, 2L << 30, full ? 0 : 1L << 30, false,
                        "in service")),
                List.of(new NodeReport(NODE, 100, 100, false, List.of())), writable, List.of(), Optional.empty());
    }

    @Override
    public ObjectPlacement explain(RequestContext context, ObjectRef ref) throws ObjectStoreException {
        if (!ref.container().equals(BUCKET)) {
            throw new ObjectStoreException.NoSuchContainer(ref.container());
        }
        if (!ref.key().equals(KEY)) {
            throw new ObjectStoreException.NoSuchKey(ref.container(), ref.key());
        }
        if (!ref.version().orElse(VERSION).equals(VERSION)) {
            throw new ObjectStoreException.NoSuchVersion(ref);
        }
        ObjectStat stat = new ObjectStat(ref.atVersion(VERSION), Optional.empty(), 40, "etag", Instant.EPOCH,
                ObjectAttributes.NONE,
                new Tags(Map.of("project", "apollo")), List.of(), POLICY, ObjectStat.STANDARD, List.of(),
                ObjectLock.NONE);
        return new ObjectPlacement(ACCOUNT, stat, List.of(),
                List.of(new ObjectPlacement.Metachunk(0, 10, new Location.Local(REPLICAS), false),
                        new ObjectPlacement.Metachunk(10, 10, new Location.Both(new Location.Local(REPLICAS), COPY),
                                false),
                        new ObjectPlacement.Metachunk(20, 10, new Location.Remote(COPY), false),
                        new ObjectPlacement.Metachunk(30, 10, new Location.Inline(new InlineBytes(new byte[10])),
                                false)));
    }
}
