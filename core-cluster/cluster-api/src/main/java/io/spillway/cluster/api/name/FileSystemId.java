package io.spillway.cluster.api.name;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/**
 * Names a mounted file system, so that a client and a node can tell whether two files share one. Containers and
 * services with private mounts see different paths, but the same kernel and device numbers.
 *
 * @param machine the boot ID of the kernel
 * @param inMemory whether it ends with the machine's next start
 */
public record FileSystemId(String machine, long device, boolean inMemory) {
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final Set<String> MEMORY_TYPES = Set.of("tmpfs", "ramfs", "devtmpfs");

    public static FileSystemId of(Path file) throws IOException {
        return new FileSystemId(bootId(), deviceOf(file), MEMORY_TYPES.contains(Files.getFileStore(file).type()));
    }

    public boolean isOnThisMachine() {
        return machine.equals(bootId());
    }

    /** Returns whether this machine's file is in this file system. A file that cannot be examined is not. */
    public boolean holds(Path file) {
        try {
            return isOnThisMachine() && device == deviceOf(file);
        } catch (IOException _) {
            return false;
        }
    }

    private static long deviceOf(Path file) throws IOException {
        return (Long) Files.getAttribute(file, "unix:dev");
    }

    /** Systems without a boot ID all look like one machine, which errs on the safe side. */
    private static String bootId() {
        try {
            return Files.readString(BOOT_ID).strip();
        } catch (IOException _) {
            return "unknown";
        }
    }
}
