package io.spillway.cluster.salvage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.Location.Fragment;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.chunk.BlockChecksums;
import io.spillway.cluster.chunk.ChunkDescription;
import io.spillway.cluster.chunk.ChunkFiles;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.container.restore.ChunkRelink;
import io.spillway.cluster.directory.rebuild.SalvageCatalog;

/**
 * Finds chunks that have moved since a backup by their own descriptions. The volumes are scanned once, and only if a
 * file is missing.
 */
public final class MovedChunks implements ChunkRelink.Locator, AutoCloseable {
    /** A file is sealed before its move commits, and by another clock than the backup's. */
    private static final Duration SCAN_TIME_MARGIN = Duration.ofDays(1);

    private final Map<VolumeId, ChunkFiles> volumes;
    private final Path scratch;
    private Optional<SalvageCatalog> catalog = Optional.empty();

    /** @param scratch a file that does not exist */
    public MovedChunks(List<ChunkFiles> volumes, Path scratch) {
        this.volumes = volumes.stream()
                .collect(Collectors.toMap(volume -> volume.identity().volume(), volume -> volume, (one, _) -> one));
        this.scratch = scratch;
    }

    @Override
    public List<ChunkReplica> locateReplicas(ContainerRef bucket, Copies row, int position, Instant since)
            throws IOException {
        // The local files of a tiered object have most likely been released.
        if (row.isRemote() || (row.replicas().stream().noneMatch(this::isGone) && survives(row.replicas()))) {
            return row.replicas();
        }
        var digest = new ChunkDescription.ChunkDigest(Math.toIntExact(row.length()),
                BlockChecksums.fromBytes(row.blocks().bytes()));
        List<ChunkReplica> found = scan(since).find(id(bucket, row.write(), position), FoundChunk.class).stream()
                .filter(chunk -> chunk.metachunkLength() == row.length()
                        && digest.of(replica(chunk)).equals(chunk.digest()))
                .map(MovedChunks::replica).toList();
        List<ChunkReplica> sameCode = replaceUnavailable(row.replicas(), found);
        return Stream.concat(Stream.of(sameCode), found.stream().map(file -> filesOfSameScheme(file, found)))
                .filter(this::survives).findFirst().orElse(sameCode);
    }

    private static String id(ContainerRef bucket, WriteId write, int position) {
        return bucket + write.value() + position;
    }

    private static ChunkReplica replica(FoundChunk chunk) {
        IntBuffer sums = ByteBuffer.wrap(chunk.blocks().bytes()).asIntBuffer();
        return chunk.code().map(code -> chunk.file().asFragment(new Fragment(code, chunk.fragment(),
                chunk.fragment() < code.data()
                        ? List.of()
                        : IntStream.range(0, sums.limit()).mapToObj(sums::get).toList())))
                .orElse(chunk.file());
    }

    /** Replaces unavailable files with matching ones that the scan found. */
    private List<ChunkReplica> replaceUnavailable(List<ChunkReplica> places, List<ChunkReplica> found) {
        boolean whole = places.getFirst().fragment().isEmpty();
        List<ChunkReplica> spare = new ArrayList<>(found.stream().filter(file -> file.fragment().isEmpty() == whole
                && places.stream()
                        .noneMatch(place -> place.volume().equals(file.volume()) && place.chunk().equals(file.chunk())))
                .toList());
        List<ChunkReplica> files = new ArrayList<>();
        for (ChunkReplica place : places) {
            Optional<ChunkReplica> other = spare.stream()
                    .filter(file -> !isAvailable(place) && role(file).equals(role(place))).findFirst();
            other.ifPresent(spare::remove);
            files.add(other.orElse(isGone(place) ? onLostVolume(place) : place));
        }
        return files;
    }

    /** The restored node counts a volume that it does not have as lost, and so reports or repairs the file. */
    private static ChunkReplica onLostVolume(ChunkReplica file) {
        return new ChunkReplica(file.chunk(), file.node(),
                new VolumeId(UUID.nameUUIDFromBytes(file.volume().toString().getBytes(StandardCharsets.US_ASCII))),
                file.fragment());
    }

    /** Returns the found files that use the same redundancy scheme as the given one. */
    private List<ChunkReplica> filesOfSameScheme(ChunkReplica one, List<ChunkReplica> found) {
        return one.fragment().map(Fragment::code)
                .map(code -> replaceUnavailable(IntStream.range(0, code.fragments())
                        .mapToObj(index -> ChunkReplica.missing(one.chunk()).asFragment(new Fragment(code, index,
                                List.of())))
                        .toList(), found))
                .orElseGet(() -> found.stream().filter(file -> file.fragment().isEmpty()).toList());
    }

    private static Optional<Fragment> role(ChunkReplica file) {
        return file.fragment().map(fragment -> new Fragment(fragment.code(), fragment.index(), List.of()));
    }

    private boolean survives(List<ChunkReplica> files) {
        return new Location.Local(files).survivesOn(this::isAvailable);
    }

    private boolean isAvailable(ChunkReplica file) {
        return volumes.containsKey(file.volume()) && !isGone(file);
    }

    private boolean isGone(ChunkReplica file) {
        ChunkFiles volume = volumes.get(file.volume());
        return volume != null && volume.isMissing(file.chunk());
    }

    private SalvageCatalog scan(Instant since) throws IOException {
        if (catalog.isEmpty()) {
            var all = new SalvageCatalog(scratch);
            catalog = Optional.of(all);
            for (ChunkFiles volume : volumes.values()) {
                volume.forEachSealedSince(since.minus(SCAN_TIME_MARGIN),
                        (file, chunk) -> all.add(
                                id(chunk.owner().reference(), chunk.owner().write(), chunk.position().metachunk()),
                                FoundChunk.of(file, chunk)));
            }
        }
        return catalog.orElseThrow();
    }

    @Override
    public void close() throws IOException {
        catalog.ifPresent(SalvageCatalog::close);
        Files.deleteIfExists(scratch);
    }
}
