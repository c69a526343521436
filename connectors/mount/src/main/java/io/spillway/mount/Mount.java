package io.spillway.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.mount.file.BlockCache;
import io.spillway.mount.file.OpenFiles;
import io.spillway.mount.s3.Bucket;
import io.spillway.mount.s3.Endpoints;
import io.spillway.mount.tree.Inode;
import io.spillway.mount.tree.Tree;
import org.cryptomator.jfuse.api.Fuse;
import org.cryptomator.jfuse.api.FuseMountFailedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
/** A mounted bucket. It lasts until it is unmounted, and its process ends with it. */
public final class Mount {
    private static final Logger LOG = LoggerFactory.getLogger(Mount.class);
    /** The largest FUSE request. */
    private static final String READ_AHEAD_KIB = "1024";

    /** Each slow read or close holds a thread, and {@code ls} needs one too. They start on demand. */
    private static final int MAX_THREADS = 64;

    private final Path folder;
    private final OpenFiles files;
    private final Fuse fuse;
    private volatile boolean mounted = true;

    /**
     * Returns once the file system answers.
     *
     * @param source BUCKET or BUCKET/PREFIX
     * @param options for libfuse, such as ro and allow_other
     */
    public Mount(Endpoints endpoints, String source, Path folder, BlockCache cache, List<String> options)
            throws IOException {
        this.folder = folder.toAbsolutePath();
        Libfuse libfuse = new Libfuse();
        requireMountPoint();
        String[] names = source.replaceAll("/+$", "").split("/", 2);
        Bucket bucket = new Bucket(endpoints, names[0]);
        Path self = Path.of("/proc/self");
        Tree tree = new Tree(bucket, names.length == 1 ? "" : names[1],
                new Inode.Owner((int) Files.getAttribute(self, "unix:uid"),
                        (int) Files.getAttribute(self, "unix:gid")));
        // A wrong endpoint, key or bucket fails here, before anything is mounted.
        tree.get(tree.key("/"));
        bucket.requireSpillway();
        if (!options.contains("ro")) {
            tree.resumeRenames();
        }
        files = new OpenFiles(bucket, tree, cache);
        fuse = libfuse.build(new Operations(libfuse, bucket, tree, files));
        List<String> all = new ArrayList<>(List.of("default_permissions", "noatime", "subtype=spillway",
                "fsname=" + source.replace("\\", "\\\\").replace(",", "\\,"), KernelNames.MOUNT_OPTIONS));
        if (libfuse.limitsThreads) {
            all.add("max_threads=" + MAX_THREADS);
        }
        all.addAll(options);
        try {
            fuse.mount("spillway", this.folder, "-o", String.join(",", all));
        } catch (FuseMountFailedException | IllegalArgumentException e) {
            throw new IOException(
                    "libfuse cannot mount " + folder + "; check the options, and the access to it and to /dev/fuse", e);
        }
        raiseReadAhead();
    }

    private void requireMountPoint() throws IOException {
        try (var _ = Files.newDirectoryStream(folder)) {
            // Unlike stat, opening is never answered from the kernel's cache.
        } catch (IOException e) {
            // A killed mount stays attached, and fails every call with ENOTCONN.
            if (!String.valueOf(e.getMessage()).contains("not connected") || !detach()) {
                throw new IOException(
                        "the mount point " + folder + " must be a folder that you can read: " + FileErrors.reason(e),
                        e);
            }
        }
    }

    /** FUSE can only lower the kernel's 128 KiB. Root can raise it for this mount's device, whose major number is 0. */
    private void raiseReadAhead() {
        try {
            long device = (long) Files.getAttribute(folder, "unix:dev");
            Files.writeString(Path.of("/sys/class/bdi/0:" + (device & 0xff | device >> 12 & ~0xffL), "read_ahead_kb"),
                    READ_AHEAD_KIB);
        } catch (IOException e) {
            LOG.debug("The kernel's read-ahead stays at its default", e);
        }
    }

    public void awaitUnmount() {
        Libfuse.awaitUnmount(fuse);
        mounted = false;
    }

    /** Unmounts even if files are open, and stores their changes. Returns whether both succeeded. */
    public boolean stop() {
        boolean detached = !mounted || detach();
        return files.syncAll() && detached;
    }

    /** jfuse's own close would free the callbacks while open files still use them. */
    private boolean detach() {
        try {
            return new ProcessBuilder("fusermount3", "-uz", folder.toString()).inheritIO().start().onExit().join()
                    .exitValue() == 0;
        } catch (IOException e) {
            LOG.error("Cannot unmount {}; install the package fuse3: {}", folder, e.getMessage());
            return false;
        }
    }
}
