package io.spillway.membership;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.state.StateLocation;
import io.spillway.cluster.api.text.SmallFile;
import io.spillway.cluster.datadirectory.PrivateFile;
import io.spillway.cluster.datadirectory.SecretFiles;
import io.spillway.keys.MasterKey;
import io.spillway.keys.MasterKeySource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replicates key and token files between nodes. They stay out of the directory, because that is backed up. */
final class SecretReplication {
    private static final Logger LOG = LoggerFactory.getLogger(SecretReplication.class);
    private static final String MASTER_KEY = "master.key";
    private static final List<String> SHARED_FILE_NAMES = Stream.of(StateKind.values())
            .flatMap(kind -> kind.place() instanceof StateLocation.DataFiles(boolean shared, var names) && shared
                    ? names.stream()
                    : Stream.<String>empty())
            .toList();
    private static final int MAX_FILE_BYTES = 1 << 20;

    private final Path data;
    private final MasterKeySource source;

    SecretReplication(Path data, MasterKeySource source) {
        this.source = source;
        this.data = data;
    }

    byte[] encodeFiles() throws IOException {
        List<Path> files = new ArrayList<>(SHARED_FILE_NAMES.stream().map(data::resolve).filter(Files::isRegularFile)
                .toList());
        files.addAll(accountKeyFiles());
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(all);
        for (Path file : files) {
            byte[] bytes = SmallFile.readBytes(file);
            out.writeUTF(data.relativize(file).toString());
            out.writeLong(modifiedMillis(file));
            out.writeInt(bytes.length);
            out.write(bytes);
        }
        return all.toByteArray();
    }

    private List<Path> accountKeyFiles() throws IOException {
        Path folder = data.resolve(SecretFiles.ACCOUNT_KEYS);
        if (!Files.exists(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> !file.getFileName().toString().startsWith(".")).sorted().toList();
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared as a record
    private record ReceivedFile(long time, byte[] bytes) {}

    /**
     * Adopts newer and missing files. Only a tombstone removes a key, since the sender may have been offline when the
     * key was created.
     *
     * @return whether anything changed
     */
    boolean merge(byte[] all) throws IOException {
        Map<String, ReceivedFile> files = decodeFiles(all);
        Path master = data.resolve(MASTER_KEY);
        if (files.containsKey(MASTER_KEY) && Files.exists(master)
                && !MasterKey.containsCurrentKeyOf(files.get(MASTER_KEY).bytes, SmallFile.readBytes(master))) {
            // The sender has an outdated master key, which would make this node's secrets unreadable.
            files.remove(MASTER_KEY);
        }
        return applyFiles(files);
    }

    /** Merges the files and accepts any newer master key, for a node whose own master key is outdated. */
    boolean catchUp(byte[] all) throws IOException {
        return applyFiles(decodeFiles(all));
    }

    /**
     * Writes the files in name order, which puts the master key last, so that the old one stays until its files are
     * replaced.
     */
    private boolean applyFiles(Map<String, ReceivedFile> files) throws IOException {
        boolean changed = false;
        for (Map.Entry<String, ReceivedFile> file : files.entrySet()) {
            Path path = data.resolve(file.getKey());
            ReceivedFile sent = file.getValue();
            if (!Files.exists(path) && !isDestroyed(file.getKey(), files)
                    || Files.exists(path) && modifiedMillis(path) < sent.time
                            && !Arrays.equals(SmallFile.readBytes(path), sent.bytes)) {
                if (file.getKey().equals(MASTER_KEY) && Files.exists(path) && !isUsable(sent)) {
                    continue;
                }
                Files.createDirectories(path.getParent());
                PrivateFile.write(path, sent.bytes);
                Files.setLastModifiedTime(path, FileTime.fromMillis(sent.time));
                changed = true;
            }
        }
        for (Path key : accountKeyFiles()) {
            if (isDestroyed(SecretFiles.ACCOUNT_KEYS + "/" + key.getFileName(), files)) {
                PrivateFile.write(key, new byte[0]);
                Files.delete(key);
                changed = true;
            }
        }
        return changed;
    }

    /** Keeping the old file makes the rotation fail before the new key seals anything. */
    private boolean isUsable(ReceivedFile masterKey) {
        try {
            source.requireUsable(masterKey.bytes);
            return true;
        } catch (IOException e) {
            LOG.warn("this node rejects the new master key of another node: {}", e.getMessage());
            return false;
        }
    }

    private static Map<String, ReceivedFile> decodeFiles(byte[] all) throws IOException {
        Map<String, ReceivedFile> files = new TreeMap<>();
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(all));
        while (in.available() > 0) {
            String name = in.readUTF();
            long time = in.readLong();
            int length = in.readInt();
            if (length < 0 || length > MAX_FILE_BYTES || name.contains("..")) {
                throw new IOException("the other node sent malformed key files");
            }
            byte[] bytes = new byte[length];
            in.readFully(bytes);
            files.put(name, new ReceivedFile(time, bytes));
        }
        return files;
    }

    /** Returns whether another node's files have the same contents, ignoring timestamps. */
    boolean isSame(byte[] theirs) throws IOException {
        return contents(theirs).equals(contents(encodeFiles()));
    }

    private static Map<String, ByteBuffer> contents(byte[] all) throws IOException {
        Map<String, ByteBuffer> contents = new TreeMap<>();
        decodeFiles(all).forEach((name, file) -> contents.put(name, ByteBuffer.wrap(file.bytes)));
        return contents;
    }

    private boolean isDestroyed(String name, Map<String, ReceivedFile> files) {
        return SecretFiles.tombstoneOf(name)
                .filter(mark -> files.containsKey(mark) || Files.exists(data.resolve(mark))).isPresent();
    }

    private static long modifiedMillis(Path file) throws IOException {
        return Files.getLastModifiedTime(file).toMillis();
    }
}
