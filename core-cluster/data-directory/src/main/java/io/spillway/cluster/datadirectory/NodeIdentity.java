package io.spillway.cluster.datadirectory;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Properties;
import java.util.UUID;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.text.SmallFile;
import io.spillway.cluster.datadirectory.DataDirectory.DataDirectoryException;

/**
 * The cluster and node that own a data directory.
 *
 * @param format the data format, which follows the metadata's format level so that older releases reject the folder
 * @param created the creation time in whole seconds
 */
public record NodeIdentity(int format, ClusterId cluster, NodeId node, Instant created) {
    /** The newest format that this release reads, and that of new installations. */
    public static final int FORMAT = FormatLevel.NEWEST.number();
    /** The format of the first release, which is converted at the first start. */
    public static final int FIRST_FORMAT = 1;

    /** A new node of a new cluster. */
    public static NodeIdentity fresh(Clock clock) {
        return new NodeIdentity(FORMAT, new ClusterId(UUID.randomUUID()), new NodeId(UUID.randomUUID()),
                clock.instant().truncatedTo(ChronoUnit.SECONDS));
    }

    public NodeIdentity withFormat(int other) {
        return new NodeIdentity(other, cluster, node, created);
    }

    static NodeIdentity read(Path file) throws DataDirectoryException {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(SmallFile.readString(file)));
            int format = Integer.parseInt(properties.getProperty("format", ""));
            if (format > FORMAT || (format < FormatLevel.BASE.number() && format != FIRST_FORMAT)) {
                throw new DataDirectoryException(
                        ("the data directory of %s has format %d, and this build of Spillway reads format %d; nothing"
                                + " was changed. %s")
                                .formatted(file, format, FORMAT, format > FORMAT
                                        ? "A newer release wrote it: install that release (see: spillway node version)"
                                        : "No release had that format: copy the objects out with the build"
                                                + " that wrote it"));
            }
            return new NodeIdentity(format, new ClusterId(UUID.fromString(properties.getProperty("cluster", ""))),
                    new NodeId(UUID.fromString(properties.getProperty("node", ""))),
                    Instant.parse(properties.getProperty("created", "")));
        } catch (IOException | RuntimeException e) {
            throw new DataDirectoryException("the identity file " + file + " cannot be read (" + e.getMessage()
                    + "); put back the one that belongs to this data directory", e);
        }
    }

    void write(Path file) throws IOException {
        PrivateFile.write(file, """
                # Whose this data directory is. Never edit it, and never copy it to another node.
                format=%d
                cluster=%s
                node=%s
                created=%s
                """.formatted(format, cluster, node, created));
    }
}
