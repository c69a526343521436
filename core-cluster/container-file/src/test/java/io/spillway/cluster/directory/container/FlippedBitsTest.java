package io.spillway.cluster.directory.container;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.InlineBytes;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.restore.DirectoryRebuild.UnusableBackupException;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.BlockCrcs;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.FileCommand.CreateFile;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.container.restore.ContainerRestore;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.Database;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** One bit of a container's file flips on the disk: each read then gives the right object, or says that it is damaged. */
class FlippedBitsTest {
    private static final ContainerRef REF = new ContainerRef("ab".repeat(32));
    private static final int OBJECTS = 120;
    private static final int PAGE = 4096;
    private static final int FLIPS = 150;
    private static final HexFormat HEX = HexFormat.of();

    private record Stored(ObjectVersion version, List<Metachunk> metachunks) {}

    @TempDir
    Path folder;
    private final Map<ObjectKey, Stored> expected = new TreeMap<>(
            (one, other) -> Arrays.compareUnsigned(one.utf8(), other.utf8()));
    private byte[] sound = new byte[0];

    @BeforeEach
    void fill() throws IOException {
        Random random = new Random(1);
        Path path = folder.resolve("sound.db");
        ContainerFile.create(path,
                new CreateFile(REF, new AccountName("default"), new ContainerName("bucket"),
                        new ClusterId(new UUID(0, 1))),
                new LogPosition(1, 0), 0);
        try (ContainerFile file = ContainerFile.open(path, REF)) {
            for (int i = 0; i < OBJECTS; i++) {
                file.apply(new LogPosition(1, i + 1), List.of(new Operation(new OperationId(hex(random, 16)),
                        Instant.ofEpochMilli(1_700_000_000_000L + i), commit("inl" + i, i, random))));
            }
            for (int i = 0; i < OBJECTS; i++) {
                ObjectKey key = new ObjectKey("inl" + i);
                expected.put(key, read(file, key).orElseThrow());
            }
        }
        sound = Files.readAllBytes(path);
    }

    private static CommitObject commit(String key, int number, Random random) {
        String write = hex(random, 16);
        byte[] body = new byte[100 + random.nextInt(400)];
        random.nextBytes(body);
        Location location = number % 3 == 0
                ? new Location.Inline(new InlineBytes(body))
                : new Location.Local(List.of(new ChunkReplica(new ChunkId(hex(random, 16)),
                        new NodeId(new UUID(1, 1)), new VolumeId(new UUID(2, number % 2)))));
        ObjectAttributes attributes = number % 2 == 0
                ? ObjectAttributes.NONE
                : new ObjectAttributes(Map.of("content-type", "image/" + number), Map.of("owner", "u" + number));
        return new CommitObject(REF, new WriteId(write), new VersionId(write),
                new ObjectHead(new ObjectKey(key), body.length, hex(random, 16), attributes,
                        number % 4 == 1 ? new Tags(Map.of("project", "apollo" + number)) : Tags.NONE, List.of(),
                        new StoragePolicyName("single"), List.of()),
                List.of(new Metachunk(0, 0, body.length, new BlockCrcs(crc(body)), location)),
                WriteCondition.ALWAYS, new Graces(Duration.ofDays(7)));
    }

    private static String hex(Random random, int bytes) {
        byte[] raw = new byte[bytes];
        random.nextBytes(raw);
        return HEX.formatHex(raw);
    }

    private static byte[] crc(byte[] body) {
        CRC32C crc = new CRC32C();
        crc.update(body);
        return ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array();
    }

    /** As a GET does it; bytes that fail their own checksum are not served. */
    private static Optional<Stored> read(ContainerFile file, ObjectKey key) {
        return file.read(reads -> reads.current(key).map(version -> {
            List<Metachunk> metachunks = reads.metachunks(version.version(), 0, 100);
            if (metachunks.isEmpty()) {
                throw new DamagedFileException("a version without its metachunks");
            }
            for (Metachunk metachunk : metachunks) {
                if (metachunk.location() instanceof Location.Inline(InlineBytes bytes)
                        && !new BlockCrcs(crc(bytes.bytes())).equals(metachunk.blocks())) {
                    throw new DamagedFileException("the bytes fail their checksum");
                }
            }
            return new Stored(version, metachunks);
        }));
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Boolean.getBoolean("spillway.faults") ? 3 : 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void oneFlippedBitNeverGivesAnotherObjectAndHidesNone(long seed) throws IOException {
        Random random = new Random(seed);
        List<String> wrong = new ArrayList<>();
        int damaged = 0;
        for (int i = 0; i < FLIPS; i++) {
            byte[] bytes = sound.clone();
            int at = position(bytes.length, random);
            bytes[at] ^= (byte) (1 << random.nextInt(8));
            Path path = folder.resolve("flipped.db");
            Files.write(path, bytes);
            String flip = "page %d, byte %d: ".formatted(at / PAGE + 1, at % PAGE);
            try (ContainerFile file = ContainerFile.open(path, REF)) {
                damaged += gets(file, flip, wrong) + lists(file, flip, wrong);
            } catch (DamagedFileException e) {
                damaged++;
            }
        }
        assertThat(wrong).as("seed %d", seed).isEmpty();
        assertThat(damaged).as("reads that were refused").isPositive();
    }

    @Test
    void aCopyWithAChangedRowReplacesNoBackupAndIsNotRestored() throws Exception {
        Path path = folder.resolve("changed.db");
        Files.write(path, sound);
        assertThat(ContainerRestore.verifyBackup(path, REF).open()).isTrue();
        try (Database file = Database.open(path, ContainerSchema.FORMAT)) {
            file.update("UPDATE version SET size=size+1 WHERE key=(SELECT max(key) FROM version)");
        }
        assertThatThrownBy(() -> ContainerRestore.verifyBackup(path, REF)).isInstanceOf(UnusableBackupException.class)
                .hasMessageContaining("table version");
    }

    /**
     * Every second one among the first bytes of a page, which lead to its rows. Two of them count the rows: damage there can
     * hide some until the file is read through, and is left out.
     */
    private static int position(int length, Random random) {
        int at;
        do {
            at = random.nextBoolean()
                    ? random.nextInt(length)
                    : random.nextInt(length / PAGE) * PAGE + random.nextInt(64);
        } while (at % PAGE == 3 || at % PAGE == 4);
        return at;
    }

    private int gets(ContainerFile file, String flip, List<String> wrong) {
        int damaged = 0;
        for (Map.Entry<ObjectKey, Stored> object : expected.entrySet()) {
            try {
                Optional<Stored> found = read(file, object.getKey());
                if (!found.equals(Optional.of(object.getValue()))) {
                    wrong.add(flip + object.getKey() + (found.isEmpty() ? " is not found" : " gave " + found.get()));
                }
            } catch (DamagedFileException e) {
                damaged++;
            } catch (RuntimeException e) {
                wrong.add(flip + object.getKey() + " failed without saying why: " + e);
            }
        }
        return damaged;
    }

    /** A listing shows no tags. */
    private static ObjectVersion asListed(ObjectVersion version) {
        ObjectHead head = version.head();
        return new ObjectVersion(new ObjectHead(head.key(), head.size(), head.etag(), head.attributes(), Tags.NONE,
                head.checksums(), head.storagePolicy(), head.partSizes()), version.version(), version.publicId(),
                version.modified(), version.storageClass(), version.digest(), version.metachunks(),
                version.lastRead(), version.onlyTarget());
    }

    private int lists(ContainerFile file, String flip, List<String> wrong) {
        List<ObjectVersion> listed = new ArrayList<>();
        Optional<String> after = Optional.of("");
        try {
            while (after.isPresent()) {
                String from = after.get();
                var page = file.read(reads -> reads.list(new ListRequest("inl", "", from, 100)));
                listed.addAll(page.versions());
                after = page.next();
            }
        } catch (DamagedFileException e) {
            return 1;
        } catch (RuntimeException e) {
            wrong.add(flip + "the list failed without saying why: " + e);
        }
        if (!listed.equals(expected.values().stream().map(stored -> asListed(stored.version())).toList())) {
            wrong.add(flip + "another list of " + listed.size());
        }
        return 0;
    }
}
