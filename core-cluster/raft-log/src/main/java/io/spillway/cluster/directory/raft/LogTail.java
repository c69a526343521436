package io.spillway.cluster.directory.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.state.LogPosition;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.SizeInBytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the end of the open segment before Ratis does, because Ratis rejects all damage alike. Unreadable bytes are
 * truncated in three cases only:
 * <ul>
 * <li>their entries are already in the directory's files;
 * <li>a power cut tore the last entry, which was never acknowledged because it was not synced. Disks write whole
 *     sectors, so a torn entry has sectors that are still zero from preallocation. (A damaged entry that contains a
 *     zero sector of its own also looks torn; only another member could tell.)
 * <li>the operator discards them by creating a file named {@value #GIVE_UP}.
 * </ul>
 */
final class LogTail {
    static final String GIVE_UP = "give-up-damaged-entries";
    private static final Logger LOG = LoggerFactory.getLogger(LogTail.class);
    /** The open segment's name is this prefix followed by its first index. */
    private static final String OPEN_SEGMENT_PREFIX = "log_inprogress_";
    private static final int HEADER_BYTES = "RaftLog1".length();
    private static final int CHECKSUM_BYTES = 4;
    private static final int SECTOR_BYTES = 512;
    /** An upper bound on the bytes that Ratis adds to an entry. */
    private static final int ENVELOPE_BYTES = 4096;
    /** The protobuf tag of the term, with which every entry starts. */
    private static final byte TERM_TAG = 0x08;

    private final Path segment;
    private final int maxEntryBytes;
    private final LogPosition durablePosition;
    private final Path consentFile;
    /** Where the readable entries end, and the index of the last one. */
    private long readableEnd = HEADER_BYTES;
    private long lastIndex;

    private LogTail(Path segment, int maxEntryBytes, LogPosition durablePosition, Path consentFile) {
        this.segment = segment;
        this.maxEntryBytes = maxEntryBytes;
        this.durablePosition = durablePosition;
        this.consentFile = consentFile;
        this.lastIndex = Long.parseLong(segment.getFileName().toString().substring(OPEN_SEGMENT_PREFIX.length())) - 1;
    }

    /**
     * Repairs the end of the log.
     *
     * @param durable the position up to which the directory's files are durable
     * @throws IOException if damaged entries may hold acknowledged writes; the message gives the remedy
     */
    static void repair(Path logFolder, int maxEntryBytes, LogPosition durable, Path consent) throws IOException {
        if (!Files.isDirectory(logFolder)) {
            return;
        }
        try (DirectoryStream<Path> open = Files.newDirectoryStream(logFolder, OPEN_SEGMENT_PREFIX + "*")) {
            for (Path segment : open) {
                if (Files.size(segment) > HEADER_BYTES) {
                    new LogTail(segment, maxEntryBytes + ENVELOPE_BYTES, durable, consent).repair();
                }
            }
        }
    }

    private void repair() throws IOException {
        readWholeEntries();
        ByteBuffer tail = readDamagedTail();
        if (tail.hasRemaining()) {
            long lastDamaged = Math.max(lastIndex + 1, lastWholeEntry(tail));
            if (lastDamaged <= durablePosition.index()) {
                LOG.warn("{} is damaged at byte {}. Nothing is lost: the metadata files already contain those entries",
                        segment,
                        readableEnd);
            } else if (lastDamaged == lastIndex + 1 && isTorn(tail)) {
                LOG.warn("{} ends with an unacknowledged entry that was torn by a power failure; its {} bytes"
                        + " are dropped",
                        segment, tail.remaining());
            } else {
                discardDamagedEntries(lastDamaged);
            }
            truncate();
        }
        if (lastIndex < durablePosition.index()) {
            padToDurableIndex();
        }
    }

    private void readWholeEntries() {
        try {
            LogSegment.readSegmentFile(segment.toFile(), LogSegmentPath.matchLogSegment(segment).getStartEnd(),
                    SizeInBytes.valueOf(maxEntryBytes), CorruptionPolicy.EXCEPTION, null, entry -> {
                        int size = entry.getSerializedSize();
                        readableEnd += varintBytes(size) + size + CHECKSUM_BYTES;
                        lastIndex = entry.getIndex();
                    });
        } catch (IOException _) {
            // The damage starts after the last intact entry. A disk error will recur on the next read.
        }
    }

    /** Returns the bytes after the readable entries, up to the last nonzero byte. */
    private ByteBuffer readDamagedTail() throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.max(0, Files.size(segment) - readableEnd));
        try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.READ)) {
            while (bytes.hasRemaining() && channel.read(bytes, readableEnd + bytes.position()) > 0) {
                // Reads on until the file ends.
            }
        }
        int length = bytes.position();
        while (length > 0 && bytes.get(length - 1) == 0) {
            length--;
        }
        return bytes.position(0).limit(length);
    }

    /** Returns the index of the last entry with a valid checksum after the damage, or -1. */
    private static long lastWholeEntry(ByteBuffer tail) {
        // The last checksum's trailing zeros are not counted in the tail.
        ByteBuffer bytes = ByteBuffer.allocate(tail.remaining() + CHECKSUM_BYTES).put(tail.duplicate());
        long last = -1;
        for (int start = 1; start < tail.remaining(); start++) {
            last = Math.max(last, indexOfEntryAt(bytes, start));
        }
        return last;
    }

    private static long indexOfEntryAt(ByteBuffer bytes, int start) {
        int at = start;
        int size = 0;
        int shift = 0;
        byte digit;
        do {
            if (at + 1 >= bytes.capacity() || shift > 21) {
                return -1;
            }
            digit = bytes.get(at++);
            size |= (digit & 0x7f) << shift;
            shift += 7;
        } while (digit < 0);
        int end = at + size;
        if (size == 0 || bytes.get(at) != TERM_TAG || end + CHECKSUM_BYTES > bytes.capacity()) {
            return -1;
        }
        if (Digests.crc32c(bytes.slice(start, end - start)) != bytes.getInt(end)) {
            return -1;
        }
        try {
            return LogEntryProto.parseFrom(bytes.slice(at, size)).getIndex();
        } catch (InvalidProtocolBufferException _) {
            return -1;
        }
    }

    private boolean isTorn(ByteBuffer tail) {
        if (tail.remaining() > maxEntryBytes) {
            return false;
        }
        // Zeros in a later entry do not explain the damage of the first, which may have been acknowledged.
        int declared = declaredLength(tail);
        int length = declared > 0 ? declared : tail.remaining();
        int at = 0;
        while (at < length) {
            int next = (int) (at + SECTOR_BYTES - (readableEnd + at) % SECTOR_BYTES);
            boolean zero = true;
            for (int i = at; i < Math.min(next, tail.remaining()) && zero; i++) {
                zero = tail.get(i) == 0;
            }
            if (zero) {
                return true;
            }
            at = next;
        }
        return false;
    }

    /** Returns the declared length of the tail's first entry, or 0 if it is implausible. */
    private int declaredLength(ByteBuffer tail) {
        int size = 0;
        for (int i = 0; i < Math.min(4, tail.remaining()); i++) {
            byte digit = tail.get(i);
            size |= (digit & 0x7f) << (7 * i);
            if (digit >= 0) {
                return size <= maxEntryBytes ? i + 1 + size + CHECKSUM_BYTES : 0;
            }
        }
        return 0;
    }

    private void discardDamagedEntries(long lastDamaged) throws IOException {
        String what = "the Raft log is damaged: " + segment + " at byte " + readableEnd + ", entries " + (lastIndex + 1)
                + " to " + lastDamaged;
        if (!Files.exists(consentFile)) {
            throw new IOException(what + ". They may hold writes and deletes that were acknowledged just before the"
                    + " node stopped. Restore an undamaged copy of the file, or discard these entries: create the"
                    + " empty file " + consentFile + " and start again. All earlier entries are kept");
        }
        Path aside = segment.resolveSibling("damaged-" + segment.getFileName());
        Files.copy(segment, aside, StandardCopyOption.REPLACE_EXISTING);
        Files.delete(consentFile);
        LOG.error("{}. They were discarded as requested by {}; the damaged segment is saved as {}", what, consentFile,
                aside);
    }

    private void truncate() throws IOException {
        try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            channel.truncate(readableEnd);
            channel.force(true);
        }
    }

    /** Ratis accepts no gaps, so empty entries replace those that the files already hold. They are never replayed. */
    private void padToDurableIndex() throws IOException {
        try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            for (long index = lastIndex + 1; index <= durablePosition.index(); index++) {
                byte[] entry = LogEntryProto.newBuilder().setTerm(durablePosition.term()).setIndex(index)
                        .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(index - 1)).build().toByteArray();
                // The entry is shorter than 128 bytes, so its length fits in one byte.
                ByteBuffer bytes = ByteBuffer.allocate(1 + entry.length + CHECKSUM_BYTES).put((byte) entry.length)
                        .put(entry);
                bytes.putInt(Digests.crc32c(bytes.slice(0, bytes.position()))).flip();
                while (bytes.hasRemaining()) {
                    readableEnd += channel.write(bytes, readableEnd);
                }
            }
            channel.force(true);
        }
    }

    private static int varintBytes(int value) {
        return Math.max(1, (Integer.SIZE - Integer.numberOfLeadingZeros(value) + 6) / 7);
    }
}
