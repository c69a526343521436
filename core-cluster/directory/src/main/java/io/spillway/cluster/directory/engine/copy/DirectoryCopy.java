package io.spillway.cluster.directory.engine.copy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.container.ContainerFile;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.directory.engine.storage.GroupFiles;
import io.spillway.cluster.directory.engine.storage.Staging;
import io.spillway.cluster.directory.group.WorkIndex;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.link.NodeClient;
import io.spillway.cluster.link.RefusedCall;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the directory from other members, file by file, into a staging folder, and then puts that in its place.
 *
 * <p>Each file is as of some moment after the copy's base position. A crash leaves the same: the log is applied from
 * there, and each file skips what it has. An interrupted copy resumes after its last complete file while the leader
 * keeps the log since the base. Otherwise it takes a new base, and fetches only the files that have changed.
 */
public final class DirectoryCopy {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryCopy.class);
    private static final Duration REPORT_EVERY = Duration.ofSeconds(30);

    private final CopySources sources;
    private final Path folder;
    private final Path staging;

    /** @param folder the directory's folder, which must be closed or absent */
    public DirectoryCopy(CopySources sources, Path folder) {
        this.sources = sources;
        this.folder = folder;
        this.staging = Staging.stagingFolder(folder);
    }

    /** The work index and all buckets up to {@code done} have reached the base. Losing this file only costs time. */
    private record Checkpoint(LogPosition base, String done) {
        private static final Pattern TEXT = Pattern.compile("(\\d+) (-?\\d+) (\\w*)\n");

        static Optional<Checkpoint> read(Path file) throws IOException {
            return Optional
                    .of(TEXT.matcher(Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : ""))
                    .filter(Matcher::matches)
                    .map(text -> new Checkpoint(
                            new LogPosition(Long.parseLong(text.group(1)), Long.parseLong(text.group(2))),
                            text.group(3)));
        }

        void write(Path file) throws IOException {
            Files.writeString(file, base.term() + " " + base.index() + " " + done + "\n");
        }
    }

    /** @param durable the source has every later entry, and the files of buckets that were dropped later */
    private record SourceLog(LogPosition applied, long durable) {}

    /** The old directory stays as it is until the copy is complete. */
    public void run() throws IOException {
        Staging.finishInstall(folder);
        sources.renewLease();
        Staging.install(folder, fetchAll());
    }

    private LogPosition fetchAll() throws IOException {
        SourceLog source = sourceLog();
        // A follower may not have reached the base or the files that came from an earlier source.
        Optional<Checkpoint> resumed = Checkpoint.read(staging.resolve(Staging.CHECKPOINT))
                .filter(last -> !sources.usesFollower() && last.base.index() >= source.durable);
        // The new base can be earlier, so no crash may leave the old checkpoint beside the new files.
        if (resumed.isEmpty() && Files.deleteIfExists(staging.resolve(Staging.CHECKPOINT))) {
            Database.syncFolderOf(staging.resolve(Staging.CHECKPOINT));
        }
        Checkpoint from = resumed.orElse(new Checkpoint(source.applied, ""));
        long base = from.base.index();
        if (resumed.isEmpty() || !Files.exists(staging.resolve(GroupFiles.WORK_INDEX_FILE))) {
            sources.fetch(GroupFiles.WORK_INDEX_FILE, base, OptionalLong.empty(),
                    staging.resolve(GroupFiles.WORK_INDEX_FILE));
            from.write(staging.resolve(Staging.CHECKPOINT));
        }
        fetchBuckets(from);
        sources.fetch(GroupFiles.NAMESPACE_FILE, base, OptionalLong.empty(),
                staging.resolve(GroupFiles.NAMESPACE_FILE));
        boolean _ = fetchIfPresent(GroupFiles.RESTORED_MARK_FILE, base, OptionalLong.empty(),
                staging.resolve(GroupFiles.RESTORED_MARK_FILE));
        if (sourceLog().durable > base) {
            throw new IOException(
                    "the source has not kept the Raft log since the copy began; if this repeats, give it more disk"
                            + " space or heap");
        }
        return from.base;
    }

    private SourceLog sourceLog() throws IOException {
        try (NodeClient.StreamedResponse answer = sources.askPosition()) {
            ByteBuffer numbers = ByteBuffer.wrap(answer.body().readAllBytes());
            return new SourceLog(new LogPosition(numbers.getLong(), numbers.getLong()), numbers.getLong());
        }
    }

    /** The log creates the buckets that the work index does not list yet. */
    private void fetchBuckets(Checkpoint from) throws IOException {
        List<ContainerRef> buckets;
        try (WorkIndex index = WorkIndex.open(staging.resolve(GroupFiles.WORK_INDEX_FILE), false)) {
            buckets = index.containersWithFiles();
        }
        Path containers = Files.createDirectories(staging.resolve("containers"));
        Set<Path> current = new HashSet<>();
        long reported = System.nanoTime();
        for (ContainerRef ref : buckets) {
            Path file = ContainerFiles.pathOf(containers, ref);
            if (ref.value().compareTo(from.done) <= 0 && Files.exists(file)) {
                current.add(file);
            } else if (fetchIfPresent(ref.value(), from.base.index(), appliedIndex(file, ref), file)) {
                current.add(file);
                new Checkpoint(from.base, ref.value()).write(staging.resolve(Staging.CHECKPOINT));
                sources.recordProgress();
            } else {
                LOG.warn("No reachable node has an intact file of bucket {}; continuing without it", ref);
            }
            if (System.nanoTime() - reported > REPORT_EVERY.toNanos()) {
                reported = System.nanoTime();
                LOG.info("Copied the metadata of {} of {} buckets", current.size(), buckets.size());
            }
        }
        try (Stream<Path> files = Files.walk(containers)) {
            for (Path leftover : files.filter(file -> Files.isRegularFile(file) && !current.contains(file)).toList()) {
                Files.delete(leftover);
            }
        }
    }

    private static OptionalLong appliedIndex(Path file, ContainerRef ref) {
        try (ContainerFile earlier = ContainerFile.open(file, ref)) {
            return OptionalLong.of(earlier.appliedIndex());
        } catch (DamagedFileException _) {
            return OptionalLong.empty();
        }
    }

    private boolean fetchIfPresent(String name, long base, OptionalLong have, Path file) throws IOException {
        try {
            sources.fetch(name, base, have, file);
            return true;
        } catch (RefusedCall e) {
            if (e.status() != RefusedCall.GONE) {
                throw e;
            }
            if (Files.deleteIfExists(file)) {
                Database.syncFolderOf(file);
            }
            return false;
        }
    }
}
