package io.spillway.membership;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.datadirectory.DataDirectory;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.directory.engine.offline.DirectoryMigration;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeCertificates;
import io.spillway.cluster.link.NodeClient;
import io.spillway.cluster.link.RefusedCall;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates a data directory of format 23, 24 or 25 at the node's start. Every node of a cluster does so by itself, and
 * none may while another still runs an old release, which could not apply what the migrated node writes.
 */
public final class LevelMigration {
    private static final Logger LOG = LoggerFactory.getLogger(LevelMigration.class);
    private static final FormatLevel TARGET = FormatLevel.OLDEST_RUNNING;
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private LevelMigration() {}

    /**
     * Returns the node's identity after the migration, if it needs one. The caller holds the data directory's lock.
     *
     * @param directory the folder of the metadata
     */
    public static NodeIdentity run(Path data, Path directory, NodeIdentity identity) throws IOException {
        if (identity.format() >= TARGET.number()) {
            return identity;
        }
        var migration = new DirectoryMigration(directory);
        Optional<MemberFile> member = MemberFile.read(data);
        if (member.isPresent()) {
            NodeCertificates certificates = NodeCertificates.open(MemberFile.certificateFile(data));
            List<NodeAddress> old = migration.knownNodes().parallelStream()
                    .filter(node -> !node.equals(member.get().address()) && runsOldRelease(node, certificates))
                    .toList();
            if (!old.isEmpty()) {
                throw new IOException(
                        ("a rolling upgrade starts from format level %1$d, and an older release still runs at"
                                + " %2$s. Nothing was changed. Stop all nodes, install this release on each, and start them"
                                + " again. Or upgrade one node at a time to the release of format %1$d, and run"
                                + " \"spillway cluster upgrade finish\" there first")
                                .formatted(TARGET.number(), MemberFile.formatAddresses(old)));
            }
        }
        LOG.info("Migrating the metadata from format {} to {}; object data stays where it is", identity.format(),
                TARGET.number());
        migration.run();
        DataDirectory.raiseFormat(data, identity, TARGET);
        LOG.info("Migrated to format {}, which earlier releases refuse. To end the upgrade, run:"
                + " spillway cluster upgrade finish", TARGET.number());
        return identity.withFormat(TARGET.number());
    }

    /** A node that supports a higher level than the target has migrated itself. */
    private static boolean runsOldRelease(NodeAddress node, NodeCertificates certificates) {
        try (NodeClient client = new NodeClient(node, certificates)) {
            return Integer.parseInt(new String(client.call("GET", Upgrade.SUPPORTED_LEVEL_PATH, new byte[0], TIMEOUT),
                    StandardCharsets.US_ASCII)) <= TARGET.number();
        } catch (IOException e) {
            // Only format 23 lacks the route.
            return e instanceof RefusedCall refused && refused.status() == RefusedCall.NOT_FOUND;
        }
    }
}
