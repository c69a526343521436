package io.spillway.bench.policy;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.HexId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.directory.BlockCrcs;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.container.BulkCommit;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.directory.engine.member.DirectorySettings;

/**
 * A bucket whose objects were written over a month. One in a thousand becomes {@link #AGE} old in the hour before
 * {@code now}, as many in each of the hours that follow, and all others later. Those of an hour are spread evenly over
 * the keys. One in four has been read twice, and a folder holds a thousand.
 *
 * @param hours in which objects come of age, the one before {@code now} among them
 */
record AgingBucket(long objects, int hours, Instant now) {
    static final AccountName ACCOUNT = new AccountName("default");
    static final ContainerName NAME = new ContainerName("many");
    static final Duration AGE = Duration.ofDays(30);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final int SHARE = 1000;
    /** One object of so many has been read. */
    private static final int READ = 4;
    private static final int FOLDER = 1000;
    private static final long BYTES = 128 << 10;

    AgingBucket {
        if (objects < SHARE) {
            throw new IllegalArgumentException(
                    "one object in " + SHARE + " comes of age in an hour, so there must be that many, not " + objects);
        }
    }

    /** Returns the number of objects that become due each hour. */
    long due() {
        return objects / SHARE;
    }

    /** Makes a directory with this bucket. Its objects have rows like any other, but no bytes in a volume. */
    void create(DirectorySettings settings) throws IOException {
        ContainerRef bucket;
        try (DirectoryEngine directory = DirectoryEngine.open(settings, Clock.fixed(created(0), ZoneOffset.UTC),
                new SecureRandom())) {
            directory.createContainer(ACCOUNT, NAME, Optional.empty());
            bucket = directory.findContainer(NAME).orElseThrow().ref();
        }
        try (var files = new ContainerFiles(settings.folder().resolve("containers"), settings.openFiles(),
                Clock.systemUTC())) {
            BulkCommit.write(files.pathOf(bucket), operations(bucket, settings).iterator());
        }
    }

    private Stream<Operation> operations(ContainerRef bucket, DirectorySettings settings) {
        RandomGenerator random = new SplittableRandom(1);
        return LongStream.range(0, objects).boxed().flatMap(number -> {
            Instant time = created(number);
            VersionId version = new VersionId(HexId.timeOrdered(time.toEpochMilli(), random));
            var chunk = new ChunkReplica(new ChunkId(HexId.timeOrdered(random.nextLong(), random)),
                    new NodeId(new UUID(1, 1)), new VolumeId(new UUID(1, 2)));
            var metachunk = new Metachunk(0, 0, BYTES, new BlockCrcs(new byte[Integer.BYTES]),
                    new Location.Local(List.of(chunk)));
            var head = new ObjectHead(key(number), BYTES, "0".repeat(32), ObjectAttributes.NONE, List.of(),
                    new StoragePolicyName("single"), List.of());
            Stream<ContainerCommand> commands = Stream.of(new CommitObject(bucket, WriteId.of(version), version, head,
                    List.of(metachunk), WriteCondition.ALWAYS, settings.graces()));
            if (number % READ == 0) {
                commands = Stream.concat(commands, Stream.of(
                        new TieringCommand.CountReads(bucket,
                                List.of(new TieringCommand.ReadCount(head.key(), version, time, 2)))));
            }
            return commands.map(command -> new Operation(
                    new OperationId(HexId.timeOrdered(time.toEpochMilli(), random)), time, command));
        });
    }

    /** Objects are written in the order of their numbers, those that come of age first. */
    private Instant created(long number) {
        long aging = due() * hours;
        Instant oldest = now.minus(AGE).minus(HOUR);
        Instant others = oldest.plus(HOUR.multipliedBy(hours));
        return number < aging
                ? oldest.plusMillis(number * HOUR.toMillis() / due())
                : others.plusMillis(
                        (number - aging) * Duration.between(others, now).toMillis() / (objects - aging));
    }

    /** Between two keys of objects that come of age, there are as many others each time. */
    ObjectKey key(long number) {
        long aging = due() * hours;
        long stride = objects / aging;
        long other = number - aging;
        long place;
        if (number < aging) {
            place = (number % due() * hours + number / due()) * stride;
        } else {
            place = other < aging * (stride - 1) ? other + other / (stride - 1) + 1 : number;
        }
        return new ObjectKey(String.format(Locale.ROOT, "photos/%04d/%010d.jpg", place / FOLDER, place));
    }
}
