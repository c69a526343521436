package io.spillway.cluster.directory.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

import io.spillway.cluster.api.state.LogPosition;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;

/** Reads a log offline, including entries that its group may not have committed. */
public final class LogEntries {
    /** Larger than any configurable entry size. */
    private static final int MAX_ENTRY_BYTES = 32 << 20;

    private LogEntries() {}

    /**
     * Passes on, in order and with its entry's index, each operation that the directory's files may lack after a crash.
     * A torn last entry is truncated first, as at a start.
     *
     * @return the index of the last entry
     * @throws IOException if entries are damaged or missing
     */
    public static long recover(Path log, ObjLongConsumer<byte[]> operations) throws IOException {
        return readToEnd(log, operations).index();
    }

    /** Truncates a torn last entry, and returns the last entry's position, or else the durable one. */
    public static LogPosition findEnd(Path log) throws IOException {
        return readToEnd(log, (_, _) -> {});
    }

    private static LogPosition readToEnd(Path log, ObjLongConsumer<byte[]> operations) throws IOException {
        LogPosition durable = loadDurablePosition(log);
        new LogFolder(log).finishSwap();
        Path folder = new LogFolder(log).current();
        LogTail.repair(folder, MAX_ENTRY_BYTES, durable, log.resolve(LogTail.GIVE_UP));
        long term = durable.term();
        long next = durable.index() + 1;
        List<LogSegmentPath> segments = listSegments(folder);
        if (segments.isEmpty() && !new LogFolder(log).isIntact()) {
            throw missingEntryError(folder, next);
        }
        for (LogSegmentPath segment : segments) {
            List<LogEntryProto> entries = new ArrayList<>();
            LogSegment.readSegmentFile(segment.getPath().toFile(), segment.getStartEnd(),
                    SizeInBytes.valueOf(MAX_ENTRY_BYTES), CorruptionPolicy.EXCEPTION, null, entries::add);
            entries.removeIf(entry -> entry.getIndex() <= durable.index());
            for (LogEntryProto entry : entries) {
                if (entry.getIndex() != next) {
                    throw missingEntryError(folder, next);
                }
                term = entry.getTerm();
                next++;
                if (entry.hasStateMachineLogEntry()) {
                    Frame.split(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer())
                            .forEach(operation -> operations.accept(operation, entry.getIndex()));
                }
            }
        }
        return new LogPosition(term, next - 1);
    }

    /** Returns the position up to which the directory's files are durable. */
    public static LogPosition loadDurablePosition(Path log) throws IOException {
        return new DurablePosition(log).load().orElse(LogPosition.START);
    }

    private static List<LogSegmentPath> listSegments(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(LogSegmentPath::matchLogSegment).filter(Objects::nonNull)
                    .sorted(Comparator.comparing(LogSegmentPath::getStartEnd)).toList();
        }
    }

    private static IOException missingEntryError(Path folder, long index) {
        return new IOException("the log in " + folder + " lacks entry " + index
                + ", which may hold acknowledged writes; put its files back, or restore from a backup");
    }
}
