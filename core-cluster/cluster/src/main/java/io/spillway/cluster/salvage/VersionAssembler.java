package io.spillway.cluster.salvage;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Initiator;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.restore.RemoteRemains;
import io.spillway.cluster.api.restore.RemoteRemains.Packed;
import io.spillway.cluster.chunk.ChunkDescription.Provenance;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.container.restore.BackupContents;
import io.spillway.cluster.directory.rebuild.SalvageCatalog;
import io.spillway.cluster.salvage.SalvagedBytes.Piece;
import io.spillway.cluster.salvage.SalvagedBytes.Source;
import io.spillway.cluster.store.LocalNode;
import io.spillway.cluster.store.SalvageWrites;

/** Works out what a version consists of, and where each of its metachunks may be read. */
record VersionAssembler(SalvageCatalog catalog, BackupContents backup, RemoteRemains remote, LocalNode node) {
    private static final String MAYBE_CIPHERTEXT = "if it was written with server-side encryption, this is"
            + " its ciphertext";

    sealed interface Plan {
        /** @param head with an empty ETag if that has to be computed */
        record Version(ObjectHead head, Instant modified, List<Piece> pieces, Set<String> doubts) implements Plan {}

        record Marker(Instant modified) implements Plan {}

        record Impossible(SalvageStatus.Result result, String reason) implements Plan {}
    }

    /**
     * The key's history, oldest first. Chunks name a multipart object by its upload and packs by its version; it is
     * listed once.
     */
    List<SalvageCatalog.Item> history(ObjectKey key) {
        List<SalvageCatalog.Item> items = catalog.items(key);
        Set<List<String>> uploads = items.stream().filter(item -> !item.backedUp())
                .map(item -> parts(item.id()).tailMap(1).values().stream()
                        .flatMap(part -> byIndex(part).values().stream())
                        .map(files -> sets(files).getFirst().digest().orElse("")).toList())
                .filter(digests -> !digests.isEmpty()).collect(Collectors.toSet());
        return items.stream().filter(item -> item.backedUp() || !chunks(item.id().value()).isEmpty()
                || !uploads
                        .contains(packed(item.id()).values().stream().map(same -> same.getFirst().digest()).toList()))
                .toList();
    }

    Plan plan(ObjectKey key, SalvageCatalog.Item item) {
        if (item.backedUp()) {
            return backup.read(reads -> reads.marker(key, Optional.of(item.id())))
                    .<Plan>map(marker -> new Plan.Marker(marker.modified()))
                    .orElseGet(() -> fromBackup(backup.read(reads -> reads.exact(key, item.id())).orElseThrow()));
        }
        SortedMap<Integer, List<FoundChunk>> parts = parts(item.id());
        return packed(item.id()).isEmpty()
                ? fromChunks(key, item.id(), parts)
                : fromPacks(key, item.id(), parts.getOrDefault(0, List.of()));
    }

    /**
     * Since the backup, repair may have moved the chunks, a recall may have written new ones, and a pack may have been
     * rewritten.
     */
    private Plan fromBackup(ObjectVersion version) {
        List<String> writes = backup.writeIds(version.version());
        var recalled = byIndex(chunks(version.version().value()));
        var packed = packed(version.version());
        SortedMap<Integer, List<FoundChunk>> ofWrite = new TreeMap<>();
        List<Piece> pieces = new ArrayList<>();
        int first = 0;
        for (Metachunk row : backup.read(reads -> reads.metachunks(version.version(), 0, Integer.MAX_VALUE))) {
            int index = pieces.size();
            if (index == 0 || !writes.get(index).equals(writes.get(first))) {
                first = index;
                ofWrite = byIndex(chunks(writes.get(index)));
            }
            List<Source> sources = sources(Stream.concat(ofWrite.getOrDefault(index - first, List.of()).stream(),
                    recalled.getOrDefault(index, List.of()).stream()).distinct().toList(),
                    packed.getOrDefault(index, List.of()));
            sources.add(out -> new SalvageWrites(node).read(row, out));
            pieces.add(new Piece(0, row.length(), Optional.of(row.blocks()), sources));
        }
        return new Plan.Version(version.head(), version.modified(), pieces, Set.of());
    }

    private Plan fromPacks(ObjectKey key, VersionId id, List<FoundChunk> chunks) {
        var local = byIndex(chunks);
        List<Piece> pieces = packed(id).values().stream()
                .map(same -> new Piece(0, same.getFirst().length(), Optional.empty(),
                        sources(local.getOrDefault(same.getFirst().index(), List.of()), same)))
                .toList();
        return planVersion(key, id, chunks.stream().limit(1).toList(), pieces, new TreeSet<>());
    }

    private Plan fromChunks(ObjectKey key, VersionId id, SortedMap<Integer, List<FoundChunk>> parts) {
        Set<String> doubts = new TreeSet<>();
        if (parts.lastKey() > 0) {
            if (parts.values().stream().anyMatch(part -> part.getFirst().provenanceField("upload").isEmpty())) {
                return new Plan.Impossible(SalvageStatus.Result.PENDING,
                        "it is a part written at format level 23, whose chunks do not name their upload");
            }
            if (parts.lastKey() != parts.size()) {
                doubts.add("its part numbers have gaps, so parts may be missing");
            }
            doubts.add(
                    "it is unknown whether its upload was completed, and with just these " + parts.size() + " parts");
        }
        List<Piece> pieces = new ArrayList<>();
        for (List<FoundChunk> part : parts.values()) {
            if (!isComplete(part)) {
                return new Plan.Impossible(SalvageStatus.Result.MISSING,
                        "some of its chunks are missing; its write may never have finished");
            }
            if (part.getFirst().provenanceField("size").isEmpty()) {
                doubts.add("its size was not recorded, so its end may be missing");
            }
            byIndex(part).values()
                    .forEach(files -> pieces.add(new Piece(files.getFirst().part(), files.getFirst().metachunkLength(),
                            Optional.empty(), sources(files, List.of()))));
        }
        return planVersion(key, id, parts.values().stream().map(List::getFirst).toList(), pieces, doubts);
    }

    /** @param samples a chunk of each part; none if only a pack has the version */
    private Plan planVersion(ObjectKey key, VersionId id, List<FoundChunk> samples, List<Piece> pieces,
            Set<String> doubts) {
        List<String> sealed = samples.stream().flatMap(chunk -> chunk.provenanceField(Provenance.ENCRYPTION).stream())
                .toList();
        Optional<Envelope> envelope = Optional.empty();
        if (sealed.contains(Provenance.KEY_OMITTED)) {
            return new Plan.Impossible(SalvageStatus.Result.MISSING,
                    "it is encrypted, and its key was only in the lost metadata");
        } else if (samples.isEmpty() || sealed.contains(Provenance.UNKNOWN)) {
            doubts.add(MAYBE_CIPHERTEXT);
        } else if (!sealed.isEmpty()) {
            envelope = Optional.of(Envelope.parse(sealed.getFirst())
                    .withNonces(
                            sealed.stream().map(text -> Envelope.parse(text).nonces()).collect(Collectors.joining())));
        }
        var upload = backup.read(reads -> reads.upload(new UploadId(id.value()))).map(entry -> entry.head());
        SortedMap<Integer, Long> sizes = new TreeMap<>();
        pieces.forEach(piece -> sizes.merge(piece.part(), piece.length(), Long::sum));
        envelope.ifPresent(found -> sizes.replaceAll((_, stored) -> found.format().plainLength(stored)));
        var head = new ObjectHead(key, sizes.values().stream().mapToLong(Long::longValue).sum(), "",
                Envelope.replace(
                        upload.map(begun -> Initiator.removeFrom(begun.attributes())).orElse(ObjectAttributes.NONE),
                        envelope),
                upload.map(begun -> begun.tags()).orElse(Tags.NONE), List.of(),
                samples.isEmpty()
                        ? node.settings().policies().defaultForNodeCount(node.conscience().nodeCount())
                        : samples.getFirst().policy(),
                List.copyOf(sizes.tailMap(1).values()));
        return head.storedSize() == pieces.stream().mapToLong(Piece::length).sum()
                ? new Plan.Version(head, id.writtenAt(), pieces, doubts)
                : new Plan.Impossible(SalvageStatus.Result.MISSING, "it is encrypted, and its end is missing");
    }

    /** The chunks of each part, or of part 0. Of several attempts, the last complete one counts. */
    private SortedMap<Integer, List<FoundChunk>> parts(VersionId id) {
        SortedMap<Integer, List<FoundChunk>> parts = new TreeMap<>();
        chunks(id.value()).stream()
                .collect(
                        Collectors.groupingBy(chunk -> chunk.write() + chunk.part(), TreeMap::new, Collectors.toList()))
                .values()
                .forEach(write -> parts.merge(write.getFirst().part(), write,
                        (earlier, later) -> isComplete(later) ? later : earlier));
        return parts;
    }

    private static boolean isComplete(List<FoundChunk> write) {
        var metachunks = byIndex(write);
        long size = metachunks.values().stream().mapToLong(files -> files.getFirst().metachunkLength()).sum();
        return metachunks.lastKey() == metachunks.size() - 1
                && write.getFirst().provenanceField("size").map(Long::parseLong).orElse(size) == size;
    }

    private List<FoundChunk> chunks(String id) {
        return catalog.find(id, FoundChunk.class);
    }

    private static SortedMap<Integer, List<FoundChunk>> byIndex(List<FoundChunk> chunks) {
        return chunks.stream().collect(Collectors.groupingBy(FoundChunk::index, TreeMap::new, Collectors.toList()));
    }

    private SortedMap<Integer, List<Packed>> packed(VersionId id) {
        return catalog.find(id.value(), Packed.class).stream()
                .collect(Collectors.groupingBy(Packed::index, TreeMap::new, Collectors.toList()));
    }

    private List<ChunkSet> sets(List<FoundChunk> files) {
        return ChunkSet.of(node.conscience(), files);
    }

    private List<Source> sources(List<FoundChunk> files, List<Packed> packed) {
        List<Source> sources = new ArrayList<>(sets(files));
        packed.forEach(entry -> sources.add(out -> remote.read(entry, out)));
        return sources;
    }
}
