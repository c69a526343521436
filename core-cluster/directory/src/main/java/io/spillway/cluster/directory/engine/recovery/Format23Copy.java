package io.spillway.cluster.directory.engine.recovery;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.directory.engine.replica.GroupFiles;
import io.spillway.cluster.directory.raft.LogPosition;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.Database;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies of the directory to and from nodes of format 23, during a rolling upgrade: one stream, without checksums.
 *
 * <pre>
 *   format (int)  term, index (long)  { name (UTF)  length (long)  bytes }...  "" (UTF)
 * </pre>
 */
public final class Format23Copy {
    private static final Logger LOG = LoggerFactory.getLogger(Format23Copy.class);
    private static final int FORMAT_VERSION = 1;

    private Format23Copy() {}

    /** Sends everything. Nothing may be dropped or purged meanwhile. */
    static void send(Path folder, GroupFiles files, LogPosition applied, OutputStream to) throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(to));
        out.writeInt(FORMAT_VERSION);
        out.writeLong(applied.term());
        out.writeLong(applied.index());
        // The index first: a container that it lists has a file by now, and one that it does not is made by the log.
        send(folder, files.index().logged()::copyTo, FileTransfer.WORK_INDEX_FILE, out);
        for (ContainerRef ref : files.containers().refs()) {
            try {
                send(folder, files.snapshot(ref), folder.relativize(files.containers().pathOf(ref)).toString(), out);
            } catch (DamagedFileException e) {
                LOG.warn("bucket {} is damaged here and not copied: {}", ref, e.getMessage());
            }
        }
        send(folder, files.namespace().logged()::copyTo, FileTransfer.NAMESPACE_FILE, out);
        Path restored = folder.resolve(FileTransfer.RESTORED_MARK_FILE);
        if (Files.exists(restored)) {
            send(folder, (copy, _) -> Files.copy(restored, copy), FileTransfer.RESTORED_MARK_FILE, out);
        }
        out.writeUTF("");
        out.close();
    }

    private static void send(Path folder, FileTransfer.Snapshot snapshot, String name, DataOutputStream out)
            throws IOException {
        Path copy = FileTransfer.newScratchFile(folder);
        try {
            snapshot.writeTo(copy, () -> true);
            out.writeUTF(name);
            out.writeLong(Files.size(copy));
            Files.copy(copy, out);
        } finally {
            Files.deleteIfExists(copy);
        }
    }

    /** Sends the bare bytes of one file. */
    static void sendOne(Path folder, FileTransfer.Snapshot snapshot, OutputStream to) throws IOException {
        Path copy = FileTransfer.newScratchFile(folder);
        try {
            snapshot.writeTo(copy, () -> true);
            Files.copy(copy, to);
            to.close();
        } finally {
            Files.deleteIfExists(copy);
        }
    }

    public static void receive(InputStream from, Path folder) throws IOException {
        Path staging = DirectoryCopy.stagingFolder(folder);
        FileTrees.delete(staging);
        DataInputStream in = new DataInputStream(from);
        int format = in.readInt();
        if (format != FORMAT_VERSION) {
            throw new IOException("the other node sends format " + format + " and this one reads " + FORMAT_VERSION
                    + "; run the same release on both");
        }
        LogPosition applied = new LogPosition(in.readLong(), in.readLong());
        for (String name = in.readUTF(); !name.isEmpty(); name = in.readUTF()) {
            Path file = staging.resolve(name).normalize();
            if (!file.startsWith(staging)) {
                throw new IOException("the other node names a file outside the directory: " + name);
            }
            // An interrupted copy may be resumed from another leader, which trusts the files that it finds.
            Path partial = file.resolveSibling("partial");
            FileTransfer.write(in, in.readLong(), partial, () -> {});
            Database.sync(partial);
            Files.move(partial, file);
        }
        DirectoryCopy.install(folder, applied);
    }
}
