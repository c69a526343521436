package io.spillway.cluster.directory;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.InlineBytes;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.ObjectCommand.CommitPart;

/** Makes the commands that a store would propose, from a seeded source. */
public final class Writes {
    public static final Graces GRACES = new Graces(Duration.ofDays(7));
    /** For deletes in buckets that make no markers. */
    public static final VersionId MARKER = new VersionId("dd".repeat(16));
    static final StoragePolicyName POLICY = new StoragePolicyName("single");
    private static final NodeId NODE = new NodeId(new UUID(1, 2));
    public static final VolumeId VOLUME = new VolumeId(new UUID(3, 4));

    private final RandomGenerator random;

    public Writes(RandomGenerator random) {
        this.random = random;
    }

    public VersionId version() {
        return VersionId.next(1_700_000_000_000L, random);
    }

    public static String hex(RandomGenerator random, int bytes) {
        byte[] raw = new byte[bytes];
        random.nextBytes(raw);
        return HexFormat.of().formatHex(raw);
    }

    private BlockCrcs blocks() {
        return new BlockCrcs(HexFormat.of().parseHex(hex(random, Integer.BYTES)));
    }

    public Metachunk metachunk(int index, long offset, long length) {
        return metachunk(index, offset, length, VOLUME);
    }

    private Metachunk metachunk(int index, long offset, long length, VolumeId volume) {
        return new Metachunk(index, offset, length, blocks(),
                new Location.Local(List.of(new ChunkReplica(new ChunkId(hex(random, 16)), NODE, volume))));
    }

    /** A put whose bytes the command carries. */
    public CommitObject inline(ContainerRef container, String key, int size) {
        VersionId version = version();
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        Metachunk metachunk = new Metachunk(0, 0, size, blocks(),
                new Location.Inline(new InlineBytes(bytes)));
        return new CommitObject(container, WriteId.of(version), version, head(key, size, hex(random, 16)),
                List.of(metachunk), WriteCondition.ALWAYS, GRACES);
    }

    /** A part of 100 bytes on this volume. */
    public CommitPart part(ContainerRef container, UploadId upload, int number, VolumeId volume) {
        return new CommitPart(container, upload, WriteId.of(version()), number, 100, hex(random, 16), List.of(),
                List.of(metachunk(0, 0, 100, volume)));
    }

    public ObjectHead head(String key, long size, String etag) {
        return new ObjectHead(new ObjectKey(key), size, etag, ObjectAttributes.NONE, List.of(), POLICY, List.of());
    }

    public CommitObject put(ContainerRef container, String key, long size) {
        return put(container, key, size, WriteCondition.ALWAYS);
    }

    public CommitObject put(ContainerRef container, String key, long size, WriteCondition condition) {
        VersionId version = version();
        List<Metachunk> metachunks = size == 0 ? List.of() : List.of(metachunk(0, 0, size));
        String etag = HexFormat.of().formatHex(version.value().substring(0, 16).getBytes(StandardCharsets.US_ASCII));
        return new CommitObject(container, WriteId.of(version), version, head(key, size, etag), metachunks, condition,
                GRACES);
    }
}
