package io.spillway.cluster.directory.raft;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.ObjLongConsumer;

import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;

/** Reads a log that is not open. */
public final class LogEntries {
    /** More than any setting allows an entry. */
    private static final SizeInBytes LARGEST_ENTRY = SizeInBytes.valueOf(32 << 20);

    private LogEntries() {}

    /**
     * Hands over each operation that the directory's files may lack after a crash, with the index of its entry.
     *
     * @throws IOException if the log cannot be read to its end
     */
    public static void behindDurable(Path log, ObjLongConsumer<byte[]> operations) throws IOException {
        long durable = new DurablePosition(log).load().orElse(LogPosition.START).index();
        try (DirectoryStream<Path> segments = Files.newDirectoryStream(new LogFolder(log).current(), "log_*")) {
            for (Path segment : segments) {
                LogSegment.readSegmentFile(segment.toFile(), LogSegmentPath.matchLogSegment(segment).getStartEnd(),
                        LARGEST_ENTRY, CorruptionPolicy.EXCEPTION, null, entry -> {
                            if (entry.getIndex() > durable && entry.hasStateMachineLogEntry()) {
                                Frame.split(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer())
                                        .forEach(operation -> operations.accept(operation, entry.getIndex()));
                            }
                        });
            }
        }
    }
}
