package io.spillway.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.location.InlineBytes;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.HexId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.directory.BlockCrcs;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.container.BulkCommit;

/**
 * A bucket of an appliance that does not run, which gets millions of objects in minutes: its file gets the rows that as
 * many PUTs would have left. Each object has the same few bytes.
 */
record BulkBucket(Path file, ContainerRef ref) {
    private static final byte[] BYTES = "a few bytes only".getBytes(StandardCharsets.US_ASCII);
    private static final int WRITES_PER_MILLISECOND = 10;

    /** @param data the appliance's data directory */
    static BulkBucket in(Path data, String name) throws IOException {
        Path file = BulkCommit.findContainerFile(data, new ContainerName(name));
        return new BulkBucket(file, new ContainerRef(file.getFileName().toString().replace(".db", "")));
    }

    /** Writes all objects, in {@code times} passes. */
    void put(long objects, int times) {
        write(objects * times, objects, _ -> Stream.empty());
    }

    private void write(long writes, long objects, Function<CommitObject, Stream<ContainerCommand>> then) {
        RandomGenerator random = new SplittableRandom(1);
        Instant end = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        BulkCommit.write(file, LongStream.range(0, writes).boxed().flatMap(number -> {
            Instant time = end.minusMillis((writes - number) / WRITES_PER_MILLISECOND);
            CommitObject commit = commit(number % objects, HexId.timeOrdered(time.toEpochMilli(), random));
            return Stream.concat(Stream.of(commit), then.apply(commit)).map(command -> new Operation(
                    new OperationId(commit.version().value()), time, command));
        }).iterator());
    }

    private CommitObject commit(long number, String id) {
        byte[] block = ByteBuffer.allocate(Integer.BYTES).putInt(Digests.crc32c(ByteBuffer.wrap(BYTES))).array();
        var metachunk = new Metachunk(0, 0, BYTES.length, new BlockCrcs(block),
                new Location.Inline(new InlineBytes(BYTES)));
        var head = new ObjectHead(new ObjectKey(String.format(Locale.ROOT, "object-%010d", number)), BYTES.length,
                "0".repeat(32), ObjectAttributes.NONE, List.of(), new StoragePolicyName("single"), List.of());
        return new CommitObject(ref, new WriteId(id), new VersionId(id), head, List.of(metachunk),
                WriteCondition.ALWAYS, new Graces(Duration.ofDays(7)));
    }
}
