package io.spillway.cloud.azure;

import java.io.IOException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.azure.core.http.HttpMethod;
import com.azure.core.util.Context;
import com.azure.storage.blob.models.AccessTier;
import com.azure.storage.blob.models.BlobRequestConditions;
import com.azure.storage.blob.models.Block;
import com.azure.storage.blob.models.BlockListType;
import com.azure.storage.blob.options.BlockBlobCommitBlockListOptions;
import com.azure.storage.blob.specialized.BlockBlobClient;
import com.azure.storage.common.Utility;
import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudSource.CorruptSourceException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.SourceStretch;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.StretchedCrc32c;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.cloud.azure.AzureExceptions.Effect;
import io.spillway.line.Lane;
import io.spillway.line.Parts;

/**
 * Stores blobs: small ones whole, large ones in concurrent blocks. The MD5 goes ahead of the bytes, so they are read
 * twice.
 */
record AzurePuts(AzureContainer container, AzureReads reads, AzureRemovals removals, Lane lane) {
    /** Azure's limit. */
    static final int MAX_BLOCKS = 50_000;
    /** The metadata entry by which a put recognises its own blob after a lost response. */
    private static final String PUT_ID_METADATA = "spillwayput";
    /** From this size, staged blocks are looked up even if the journal has no upload, as when a mirror is written. */
    private static final long ALWAYS_RESUME_BYTES = 1L << 30;

    StoredObject put(CloudKey key, CloudSource source, AzureTier tier, PutCondition condition, UploadJournal journal)
            throws CloudException, IOException {
        String id = UUID.randomUUID().toString();
        boolean whole = source.length() < CloudStore.MULTIPART_THRESHOLD;
        Optional<CloudException> refusal = Optional.empty();
        Predicate<AzureBlob> accepted = blob -> blob.metadata(PUT_ID_METADATA).equals(Optional.of(id));
        try {
            if (whole) {
                BlockId sent = putWhole(key, source, tier, conditions(condition), id);
                if (condition instanceof PutCondition.Always) {
                    // Concurrent puts of the same bytes replace each other, and all have succeeded.
                    accepted = blob -> blob.metadata(AzureReads.WHOLE_BLOB_METADATA).equals(Optional.of(sent.name()));
                }
            } else {
                var commit = new BlockBlobCommitBlockListOptions(stageBlocks(key, source, journal))
                        .setTier(AccessTier.fromString(tier.toString()))
                        .setMetadata(Map.of(PUT_ID_METADATA, id, AzureReads.CRC_METADATA, source.crc32c()))
                        .setRequestConditions(conditions(condition));
                BlockBlobClient blob = container.blob(key).getBlockBlobClient();
                var _ = AzureExceptions.call(container.describeOperation("completing", key), Effect.VISIBLE,
                        () -> blob.commitBlockListWithResponse(commit, null, Context.NONE));
            }
        } catch (CloudException.PreconditionFailed | CloudException.NotFound | CloudException.Archived e) {
            // A repeated request meets the blob that its first attempt has stored.
            refusal = Optional.of(condition instanceof PutCondition.Always
                    ? e
                    : new CloudException.PreconditionFailed(e.getMessage(), e));
        } catch (CorruptSourceException e) {
            journal.clear();
            throw e;
        }
        Optional<StoredObject> stored = confirm(key, accepted, condition);
        if (stored.isEmpty()) {
            throw refusal.orElseGet(() -> new CloudException.OutcomeUnknown(
                    container.describeOperation("storing", key) + ": the blob was replaced or deleted at once"));
        }
        if (stored.get().length() != source.length()
                || !stored.get().evidence().equals(Optional.of(Checksum.crc32c(source.crc32c())))) {
            throw new CloudException.Corrupt(
                    container.describeOperation("storing", key) + ": the service holds other bytes than were sent");
        }
        if (!whole) {
            journal.clear();
        }
        return stored.get();
    }

    /** Describes the blob, if the put accepts it as its result. */
    private Optional<StoredObject> confirm(CloudKey key, Predicate<AzureBlob> accepted, PutCondition condition)
            throws CloudException {
        try {
            AzureBlob blob = reads.find(CloudRef.newest(key));
            if (!accepted.test(blob)) {
                return Optional.empty();
            }
            if (!(condition instanceof PutCondition.IfAbsent)) {
                removals.deleteReplaced(blob);
            }
            return Optional.of(reads.describe(blob));
        } catch (CloudException.NotFound | CloudException.PreconditionFailed _) {
            return Optional.empty();
        } catch (CloudException.Unavailable | CloudException.Refused e) {
            throw new CloudException.OutcomeUnknown(e.getMessage(), e);
        }
    }

    private static BlobRequestConditions conditions(PutCondition condition) {
        return switch (condition) {
            case PutCondition.Always _ -> new BlobRequestConditions();
            case PutCondition.IfAbsent _ -> new BlobRequestConditions().setIfNoneMatch("*");
            case PutCondition.IfVersion(StoredObject expected) ->
                new BlobRequestConditions().setIfMatch(AzureContainer.quoted(expected.etag()));
        };
    }

    private BlockId putWhole(CloudKey key, CloudSource source, AzureTier tier, BlobRequestConditions conditions,
            String id)
            throws CloudException, IOException {
        var bytes = new SourceStretch(key, source, 0, source.length());
        BlockId digest = BlockId.of(0, bytes);
        CorruptSourceException.requireCrc32c(key, source, HexFormat.of().toHexDigits(digest.crc32c()));
        Map<String, String> headers = new HashMap<>(Map.of("x-ms-blob-type", "BlockBlob", "x-ms-access-tier",
                tier.toString(),
                "x-ms-meta-" + PUT_ID_METADATA, id, "x-ms-meta-" + AzureReads.WHOLE_BLOB_METADATA, digest.name(),
                "Content-MD5", digest.md5()));
        Optional.ofNullable(conditions.getIfMatch()).ifPresent(etag -> headers.put("If-Match", etag));
        Optional.ofNullable(conditions.getIfNoneMatch()).ifPresent(any -> headers.put("If-None-Match", any));
        try (Lane.Slot slot = lane.takeIfLarge(source.length())) {
            send(slot, key, "", headers, bytes, Effect.VISIBLE);
        }
        return digest;
    }

    /** Sends the blocks that the service lacks, and returns the names of all. */
    private List<String> stageBlocks(CloudKey key, CloudSource source, UploadJournal journal)
            throws CloudException, IOException {
        boolean resumed = journal.find().filter(upload -> upload.key().equals(key)).isPresent();
        if (!resumed) {
            // Blocks belong to the blob's name; Azure has no upload IDs.
            journal.record(new UploadId(key, "blocks"));
        }
        Set<String> staged = resumed || source.length() >= ALWAYS_RESUME_BYTES ? listStagedBlocks(key) : Set.of();
        long size = Math.max(CloudStore.PART_SIZE, Math.ceilDiv(source.length(), MAX_BLOCKS));
        // The last block takes in what encryption adds, which would cost a request of its own.
        BlockId[] blocks = new BlockId[(int) Math.ceilDiv(source.length() - size / 64, size)];
        IntToLongFunction length = index -> index == blocks.length - 1 ? source.length() - index * size : size;
        try (var parts = new Parts<>(lane, CloudException.class)) {
            for (int next = 0; next < blocks.length; next++) {
                int index = next;
                var bytes = new SourceStretch(key, source, index * size, length.applyAsLong(index));
                parts.start(bytes.length(), slot -> {
                    BlockId block = BlockId.of(index, bytes);
                    if (!staged.contains(block.name())) {
                        send(slot, key, "?comp=block&blockid=" + Utility.urlEncode(block.name()),
                                Map.of("Content-MD5", block.md5()), bytes, Effect.NONE);
                    }
                    blocks[index] = block;
                });
            }
            parts.finish();
        }
        int crc = 0;
        for (BlockId block : blocks) {
            crc = StretchedCrc32c.join(crc, block.crc32c(), length.applyAsLong(block.index()));
        }
        CorruptSourceException.requireCrc32c(key, source, HexFormat.of().toHexDigits(crc));
        return Stream.of(blocks).map(BlockId::name).toList();
    }

    private Set<String> listStagedBlocks(CloudKey key) throws CloudException {
        BlockBlobClient blob = container.blob(key).getBlockBlobClient();
        try {
            return AzureExceptions
                    .call(container.describeOperation("resuming", key), Effect.NONE,
                            () -> blob.listBlocks(BlockListType.UNCOMMITTED))
                    .getUncommittedBlocks().stream().map(Block::getName).collect(Collectors.toSet());
        } catch (CloudException.NotFound _) {
            return Set.of();
        }
    }

    private void send(Lane.Slot slot, CloudKey key, String query, Map<String, String> headers, SourceStretch bytes,
            Effect effect) throws CloudException, IOException {
        String url = container.blob(key).getBlobUrl() + query;
        Map<String, String> all = new HashMap<>(headers);
        all.put("Content-Length", Long.toString(bytes.length()));
        try {
            slot.send(() -> AzureExceptions.call(container.describeOperation("storing", key), effect,
                    () -> container.send(HttpMethod.PUT, url, all, new Context(AzureHttp.UPLOAD, bytes)))).close();
        } catch (CloudException e) {
            bytes.rethrow();
            throw e;
        }
    }
}
