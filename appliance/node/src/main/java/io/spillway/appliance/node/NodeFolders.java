package io.spillway.appliance.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

import io.spillway.appliance.configuration.NodeConfiguration;
import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.DirectoryChunkVolume;
import io.spillway.cluster.chunk.VolumeOwner.VolumeIdentity;
import io.spillway.cluster.datadirectory.DataDirectory;
import io.spillway.cluster.datadirectory.DataDirectory.DataDirectoryException;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.format1.Format1Migration;
import io.spillway.membership.ClusterJoin;
import io.spillway.membership.LevelMigration;

/** Makes the data directory and the volumes of a node, and claims them for this process. */
public final class NodeFolders {
    /** The names in a data directory that more than one part knows. */
    public static final String DIRECTORY = "directory";
    public static final String SCRATCH = "scratch";
    public static final String NATIVE = "native";
    public static final String MASTER_KEY = "master.key";

    private final NodeConfiguration configuration;
    private final Clock clock;

    public NodeFolders(NodeConfiguration configuration, Clock clock) {
        this.configuration = configuration;
        this.clock = clock;
    }

    /**
     * What an initialisation did.
     *
     * @param made volumes that were not there before
     */
    public record Initialised(NodeIdentity identity, List<Path> made) {
        public Initialised {
            made = List.copyOf(made);
        }
    }

    /** Creates the data directory and volumes that are missing, and leaves existing ones unchanged. */
    public Initialised initialise() throws DataDirectoryException, StartException {
        try (DataDirectory directory = DataDirectory.claim(configuration.data())) {
            Optional<NodeIdentity> known = directory.identity();
            NodeIdentity identity = known.isPresent() ? known.get() : directory.begin(() -> NodeIdentity.fresh(clock));
            List<Path> made = makeVolumes(identity, configuration.volumes());
            if (known.isEmpty()) {
                directory.complete();
            }
            return new Initialised(identity, made);
        } catch (IOException e) {
            throw new StartException(
                    "the data directory " + configuration.data() + " cannot be released: " + FileErrors.describe(e), e);
        }
    }

    /** Requests this node's admission to a cluster. */
    public interface JoinRequester {
        /** @param volumes the existing volumes that the node brings */
        ClusterJoin requestJoin(List<VolumeIdentity> volumes) throws IOException;
    }

    /** Creates the data directory of a joining node. Local checks come first, because an invitation is single-use. */
    public void join(JoinRequester others) throws DataDirectoryException, StartException {
        try (DataDirectory directory = DataDirectory.claim(configuration.data())) {
            if (directory.identity().isPresent()) {
                throw new StartException("there is a node in " + configuration.data()
                        + " already, and it is not a member of the inviting cluster; name an empty data directory"
                        + " with --data");
            }
            directory.discardUnfinished();
            List<VolumeIdentity> volumes = usedVolumes();
            ClusterJoin joining = requestJoin(others, volumes);
            NodeIdentity identity = directory.begin(joining::identity);
            AdoptedVolumes.add(configuration.data(), identity.node(), volumes);
            List<Path> _ = makeVolumes(identity, configuration.volumes());
            joining.saveTo(configuration.data());
            directory.complete();
        } catch (IOException e) {
            throw new StartException(
                    "the data directory " + configuration.data() + " cannot be created: " + FileErrors.describe(e), e);
        }
    }

    /** The configured volumes that exist already. */
    public List<VolumeIdentity> usedVolumes() throws StartException {
        List<VolumeIdentity> found = new ArrayList<>();
        for (Path volume : configuration.volumes()) {
            try {
                if (DirectoryChunkVolume.existsAt(volume)) {
                    found.add(DirectoryChunkVolume.identityOf(volume));
                }
            } catch (ChunkException.VolumeRefused e) {
                throw new StartException(String.valueOf(e.getMessage()), e);
            }
        }
        return found;
    }

    private static ClusterJoin requestJoin(JoinRequester others, List<VolumeIdentity> volumes) throws StartException {
        try {
            return others.requestJoin(volumes);
        } catch (IOException | IllegalArgumentException e) {
            throw new StartException("this node cannot join: " + e.getMessage(), e);
        }
    }

    /**
     * Locks the data directory, creating it if needed. Volumes are created only inside a new data directory, because
     * any other missing volume indicates an unmounted disk.
     */
    public DataDirectory claim() throws DataDirectoryException, StartException {
        if (!DataDirectory.isComplete(configuration.data())) {
            for (Path volume : configuration.volumes()) {
                if (!configuration.isInsideDataDirectory(volume)) {
                    throw new StartException("there is no data directory at " + configuration.data()
                            + " yet, and the volume " + volume
                            + " is elsewhere; run spillway node init once with this configuration, it makes both");
                }
            }
            initialise();
        }
        return DataDirectory.claim(configuration.data());
    }

    /** Migrates a data directory that is below the oldest running level. Returns the identity that it has afterwards. */
    public static NodeIdentity migrate(Path data, NodeIdentity identity, Clock clock) throws StartException {
        try {
            return LevelMigration.run(data, data.resolve(DIRECTORY), convertFirstFormat(data, identity, clock));
        } catch (IOException e) {
            throw new StartException("the data directory " + data + " cannot be migrated from format "
                    + identity.format() + ": " + e.getMessage(), e);
        }
    }

    /** Migrates a data directory of format 1, or ends an interrupted migration. */
    private static NodeIdentity convertFirstFormat(Path data, NodeIdentity identity, Clock clock)
            throws StartException {
        Path staging = data.resolve(DIRECTORY + ".migrating");
        boolean first = identity.format() == NodeIdentity.FIRST_FORMAT;
        if (!first && !Files.exists(staging)) {
            return identity;
        }
        var migration = new Format1Migration(data.resolve(DIRECTORY), staging,
                data.resolve(DataDirectory.FORMAT_1_FILES));
        try {
            if (first) {
                migration.prepare(identity.cluster(), clock.instant());
                DataDirectory.raiseFormat(data, identity, FormatLevel.OLDEST_RUNNING);
            }
            migration.install();
        } catch (IOException e) {
            throw new StartException(
                    "the data directory " + data + " cannot be migrated from format 1: " + e.getMessage(), e);
        }
        return first ? identity.withFormat(FormatLevel.OLDEST_RUNNING.number()) : identity;
    }

    public static List<Path> makeVolumes(NodeIdentity identity, List<Path> volumes) throws StartException {
        List<Path> made = new ArrayList<>();
        for (Path volume : volumes) {
            if (!DirectoryChunkVolume.existsAt(volume)) {
                makeVolume(identity, volume);
                made.add(volume);
            }
        }
        return made;
    }

    private static void makeVolume(NodeIdentity identity, Path volume) throws StartException {
        try {
            DirectoryChunkVolume.initialise(volume,
                    new VolumeIdentity(identity.cluster(), identity.node(), new VolumeId(UUID.randomUUID())));
        } catch (ChunkException.VolumeRefused e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }
}
