package io.spillway.appliance.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

import io.spillway.cluster.datadirectory.PrivateFile;
import io.spillway.tier.timeline.Timelines;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that a data directory was copied, or that its virtual machine was cloned. The file {@code machine} holds a
 * digest of the folder's inode and birth time, and of the addresses of the network cards. A restart, a crash and a new
 * container change none of them.
 */
public final class MachineFile implements Timelines.Machine {
    private static final Path NETWORK_INTERFACES = Path.of("/sys/class/net");
    private static final Logger LOG = LoggerFactory.getLogger(MachineFile.class);

    private final Path file;
    private final String digest;
    private volatile boolean copy;

    public MachineFile(Path data) throws IOException {
        file = data.resolve("machine");
        digest = UUID.nameUUIDFromBytes((describeFolder(data) + macAddresses()).getBytes(StandardCharsets.UTF_8))
                + "\n";
        if (Files.exists(file)) {
            copy = !Files.readString(file, StandardCharsets.ISO_8859_1).equals(digest);
        } else {
            store();
        }
        if (copy) {
            LOG.warn(
                    "The data directory was copied or moved. Deletions in targets wait in case the"
                            + " original still runs");
        }
    }

    private static String describeFolder(Path data) throws IOException {
        BasicFileAttributes folder = Files.readAttributes(data, BasicFileAttributes.class);
        // Java reports the modification time where the file system has no birth time.
        return Files.getAttribute(data, "unix:ino") + " "
                + (folder.creationTime().equals(folder.lastModifiedTime()) ? "" : folder.creationTime());
    }

    private static Set<String> macAddresses() {
        Set<String> addresses = new TreeSet<>();
        try (Stream<Path> interfaces = Files.list(NETWORK_INTERFACES)) {
            // Bridges and the interfaces of containers have no device, and get random addresses.
            for (Path card : interfaces.filter(any -> Files.exists(any.resolve("device"))).toList()) {
                addresses.add(Files.readString(card.resolve("address")).strip());
            }
        } catch (IOException e) {
            LOG.debug("This system does not show its network cards, so only the folder identifies the machine", e);
        }
        return addresses;
    }

    @Override
    public boolean isCopy() {
        return copy;
    }

    @Override
    public synchronized void accept() {
        if (copy) {
            copy = false;
            store();
        }
    }

    /** Writes the file if it can, because a node must also start on a full disk. */
    private void store() {
        try {
            PrivateFile.write(file, digest);
        } catch (IOException e) {
            LOG.warn("{} cannot be written; the next start tries again: {}", file, e.toString());
        }
    }
}
