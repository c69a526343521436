package io.spillway.cluster.directory.engine;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.directory.raft.LogPosition;
import io.spillway.cluster.directory.raft.ReplicatedLog;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.LoggedFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All files of the directory on their way to another member. Each is as of some moment after the position that comes first, while
 * others write. That is what a crash leaves too: the log is applied behind the position, and each file passes over what it has.
 *
 * <pre>
 *   format (int)  term, index (long)  { name (UTF)  length (long)  bytes }...  "" (UTF)
 * </pre>
 */
final class DirectoryCopy {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryCopy.class);
    private static final int FORMAT = 1;
    private static final int BUFFER = 64 << 10;
    private static final String RAFT = "raft";
    private static final String RESTORED = "restored";
    static final String WHOLE = "copied";

    private DirectoryCopy() {}

    /** Sends everything. Nothing may be dropped or purged meanwhile. */
    static void send(Path folder, GroupFiles files, LogPosition applied, OutputStream to) throws IOException {
        Path scratch = folder.resolve("copying");
        delete(scratch);
        Files.createDirectories(scratch);
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(to, BUFFER));
        out.writeInt(FORMAT);
        out.writeLong(applied.term());
        out.writeLong(applied.index());
        // The index first: a container that it lists has a file by now, and one that it does not is made by the log.
        send(files.index().logged(), "group.db", scratch, out);
        for (ContainerRef ref : files.containers().refs()) {
            try {
                files.containers().use(ref, file -> {
                    sendUnchecked(file.logged(), name(ref), scratch, out);
                    return true;
                });
            } catch (DamagedFileException e) {
                LOG.warn("bucket {} is damaged here and not copied: {}", ref, e.getMessage());
            }
        }
        send(files.namespace().logged(), "directory.db", scratch, out);
        if (Files.exists(folder.resolve(RESTORED))) {
            write(folder.resolve(RESTORED), RESTORED, out);
        }
        out.writeUTF("");
        out.flush();
        delete(scratch);
    }

    private static String name(ContainerRef ref) {
        return "containers/" + ref.value().substring(0, 2) + "/" + ref.value() + ".db";
    }

    private static void sendUnchecked(LoggedFile file, String name, Path scratch, DataOutputStream out) {
        try {
            send(file, name, scratch, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void send(LoggedFile file, String name, Path scratch, DataOutputStream out) throws IOException {
        Path copy = scratch.resolve("copy.db");
        file.copyTo(copy);
        write(copy, name, out);
        Files.delete(copy);
    }

    private static void write(Path copy, String name, DataOutputStream out) throws IOException {
        out.writeUTF(name);
        out.writeLong(Files.size(copy));
        Files.copy(copy, out);
    }

    /** Sends one container's file alone. */
    static void sendOne(Path folder, GroupFiles files, ContainerRef ref, OutputStream to) throws IOException {
        Path copy = folder.resolve("copying-" + ref + ".db");
        Files.deleteIfExists(copy);
        try {
            files.containers().use(ref, file -> {
                file.logged().copyTo(copy);
                return true;
            });
            Files.copy(copy, to);
        } finally {
            Files.deleteIfExists(copy);
        }
    }

    /**
     * Puts a copy in the place of a directory that is closed, or not there yet. What the old one knows of votes stays. If it is cut
     * short, the old one stays as it was.
     */
    static void receive(InputStream from, Path folder) throws IOException {
        Path fresh = folder.resolveSibling(folder.getFileName() + "-copy");
        delete(fresh);
        Files.createDirectories(fresh.resolve("containers"));
        DataInputStream in = new DataInputStream(from);
        int format = in.readInt();
        if (format != FORMAT) {
            throw new IOException("the other node sends format " + format + " and this one reads " + FORMAT
                    + "; run the same release on both");
        }
        LogPosition applied = new LogPosition(in.readLong(), in.readLong());
        for (String name = in.readUTF(); !name.isEmpty(); name = in.readUTF()) {
            Path file = fresh.resolve(name).normalize();
            if (!file.startsWith(fresh)) {
                throw new IOException("the other node names a file outside the directory: " + name);
            }
            take(in, file);
        }
        if (Files.exists(folder.resolve(RAFT))) {
            copyTree(folder.resolve(RAFT), fresh.resolve(RAFT));
        }
        ReplicatedLog.beginBehind(fresh.resolve(RAFT), applied);
        syncTree(fresh);
        // Last: after a power cut, it says that everything else is on the disk.
        Files.writeString(fresh.resolve(WHOLE), "");
        Database.syncFolderOf(fresh.resolve(WHOLE));
        finish(folder);
    }

    private static void take(DataInputStream in, Path file) throws IOException {
        Files.createDirectories(file.getParent());
        byte[] buffer = new byte[BUFFER];
        try (OutputStream out = Files.newOutputStream(file)) {
            for (long left = in.readLong(); left > 0;) {
                int read = in.read(buffer, 0, (int) Math.min(buffer.length, left));
                if (read < 0) {
                    throw new EOFException("the metadata transfer was interrupted");
                }
                out.write(buffer, 0, read);
                left -= read;
            }
        }
    }

    /** Puts a whole copy in its place, also one that a crash has left beside it. */
    static void finish(Path folder) throws IOException {
        Path fresh = folder.resolveSibling(folder.getFileName() + "-copy");
        Path former = folder.resolveSibling(folder.getFileName() + "-former");
        if (Files.exists(fresh.resolve(WHOLE))) {
            if (Files.exists(folder)) {
                delete(former);
                Files.move(folder, former, StandardCopyOption.ATOMIC_MOVE);
            }
            Files.move(fresh, folder, StandardCopyOption.ATOMIC_MOVE);
            Database.syncFolderOf(folder);
            Files.delete(folder.resolve(WHOLE));
        }
        delete(fresh);
        delete(former);
    }

    private static void copyTree(Path from, Path to) throws IOException {
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path path : tree.toList()) {
                // Of the log itself nothing is needed any more.
                if (!path.getFileName().toString().startsWith("log_")) {
                    Files.copy(path, to.resolve(from.relativize(path)));
                }
            }
        }
    }

    private static void syncTree(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            files.forEach(Database::sync);
        }
    }

    static void delete(Path tree) throws IOException {
        if (!Files.exists(tree)) {
            return;
        }
        List<Path> paths;
        try (Stream<Path> walk = Files.walk(tree)) {
            paths = walk.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path path : paths) {
            Files.delete(path);
        }
    }
}
