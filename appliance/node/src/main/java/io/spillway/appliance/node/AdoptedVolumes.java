package io.spillway.appliance.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.chunk.VolumeOwner.VolumeIdentity;
import io.spillway.cluster.datadirectory.PrivateFile;
/**
 * The file that lists the volumes of lost nodes which this node may open, one id per line. The volumes keep their
 * identity, so each can move back to a machine of its own later.
 */
public final class AdoptedVolumes {
    private static final String FILE_NAME = "adopted-volumes";

    private AdoptedVolumes() {}

    public static Set<VolumeId> read(Path data) throws IOException {
        Path file = data.resolve(FILE_NAME);
        try {
            return Files.exists(file)
                    ? Files.readAllLines(file).stream().map(id -> new VolumeId(UUID.fromString(id)))
                            .collect(Collectors.toSet())
                    : Set.of();
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is damaged; it must hold one volume id per line", e);
        }
    }

    /** Adds those of the volumes that another node has made. */
    public static void add(Path data, NodeId self, List<VolumeIdentity> volumes) throws IOException {
        Set<VolumeId> all = new HashSet<>(read(data));
        if (all.addAll(
                volumes.stream().filter(volume -> !volume.node().equals(self)).map(VolumeIdentity::volume).toList())) {
            PrivateFile.write(data.resolve(FILE_NAME),
                    all.stream().map(id -> id + "\n").sorted().collect(Collectors.joining()));
        }
    }
}
