package io.spillway.cluster.store;

import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.Initiator;
import io.spillway.cluster.api.object.MultipartUploads;
import io.spillway.cluster.api.object.MultipartUploads.ObjectClaim;
import io.spillway.cluster.api.object.MultipartUploads.PartStat;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.StoredPartChecksums;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ContainerRows;
import io.spillway.cluster.directory.ContainerRows.UploadEntry;
import io.spillway.cluster.directory.ContainerRows.UploadHead;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.encryption.ObjectEncryption;
import org.jspecify.annotations.Nullable;

/** Completes a multipart upload. */
final class UploadCompletion {
    private static final int PAGE_SIZE = 1000;

    private final LocalNode node;
    private final ContainerRows rows;

    UploadCompletion(LocalNode node) {
        this.node = node;
        rows = node.directory();
    }

    ObjectStat complete(RequestContext context, ContainerEntry container, MultipartUploads.UploadRef ref,
            MultipartUploads.Completion asked) throws ObjectStoreException {
        UploadEntry upload = rows.findUpload(container.ref(), ref.id())
                .filter(entry -> entry.head().key().equals(ref.key()))
                .orElseThrow(() -> new ObjectStoreException.NoSuchUpload(ref.id()));
        if (context.encryption().key().isPresent()) {
            var _ = ObjectEncryption.checkUploadKey(Envelope.of(upload.head().attributes()),
                    context.encryption().key());
        }
        if (upload.completed().isPresent()) {
            return findCompletedObject(container, ref, upload);
        }
        VersionId version = node.announceVersion(container, ref.key());
        List<PartStat> parts = selectParts(asked.parts(), loadParts(container, ref));
        ObjectHead head = buildHead(upload.head(), parts);
        requireClaim(asked.claim(), upload.head(), head);
        Outcome outcome = node.propose(context, Origin.Way.UPLOAD,
                new ObjectCommand.CompleteUpload(container.ref(), ref.id(), version,
                        parts.stream().map(PartStat::number).toList(), head.etag(), head.checksums(),
                        asked.condition(), node.settings().graces()));
        return head.stat(container.name(),
                PendingWrite.requireWritten(CommandSubject.of(ref, asked.condition()).requireApplied(outcome)));
    }

    private ObjectStat findCompletedObject(ContainerEntry container, MultipartUploads.UploadRef ref, UploadEntry upload)
            throws ObjectStoreException {
        return rows.findVersionById(container.ref(), ref.key(), upload.completed().orElseThrow())
                .orElseThrow(() -> new ObjectStoreException.NoSuchUpload(ref.id())).stat(container.name());
    }

    private Map<Integer, PartStat> loadParts(ContainerEntry container, MultipartUploads.UploadRef ref)
            throws ObjectStoreException {
        Map<Integer, PartStat> stored = new HashMap<>();
        List<PartStat> page = rows.listParts(container.ref(), ref.id(), 0, PAGE_SIZE);
        while (!page.isEmpty()) {
            page.forEach(part -> stored.put(part.number(), part));
            page = rows.listParts(container.ref(), ref.id(), page.getLast().number(), PAGE_SIZE);
        }
        return stored;
    }

    /** Returns the stored parts that the client listed, after validating their order, ETags, checksums and sizes. */
    private static List<PartStat> selectParts(List<MultipartUploads.CompletedPart> named, Map<Integer, PartStat> stored)
            throws ObjectStoreException {
        if (named.isEmpty()) {
            throw new IllegalArgumentException("an upload is completed with at least one part");
        }
        List<PartStat> chosen = new ArrayList<>();
        for (MultipartUploads.CompletedPart part : named) {
            if (!chosen.isEmpty() && part.number() <= chosen.getLast().number()) {
                throw new ObjectStoreException.InvalidPartOrder();
            }
            chosen.add(requireStored(part, stored.get(part.number())));
        }
        requireSizes(chosen);
        return chosen;
    }

    private static PartStat requireStored(MultipartUploads.CompletedPart named, @Nullable PartStat stored)
            throws ObjectStoreException {
        if (stored == null) {
            throw new ObjectStoreException.InvalidPart(named.number(), "it was not uploaded");
        }
        if (!stored.etag().equals(named.etag())) {
            throw new ObjectStoreException.InvalidPart(named.number(),
                    "it was uploaded with ETag " + stored.etag() + ", not " + named.etag());
        }
        if (!stored.checksums().containsAll(named.checksums())) {
            throw new ObjectStoreException.InvalidPart(named.number(), "it was uploaded with another checksum");
        }
        return stored;
    }

    private static void requireSizes(List<PartStat> parts) throws ObjectStoreException {
        long size = 0;
        for (PartStat part : parts) {
            size += part.size();
            if (part.number() != parts.getLast().number() && part.size() < MultipartUploads.MIN_PART_BYTES) {
                throw new ObjectStoreException.PartTooSmall(part.number(), part.size());
            }
        }
        if (size > MultipartUploads.MAX_OBJECT_BYTES) {
            throw new ObjectStoreException.TooLarge("an object of " + size + " bytes",
                    MultipartUploads.MAX_OBJECT_BYTES);
        }
    }

    private ObjectHead buildHead(UploadHead upload, List<PartStat> parts) {
        List<Checksum> checksums = upload.checksum()
                .flatMap(algorithm -> PartChecksums.of(algorithm, upload.kind(), parts)).stream().toList();
        ObjectAttributes attributes = checksums.isEmpty()
                ? Initiator.removeFrom(upload.attributes())
                : StoredPartChecksums.add(Initiator.removeFrom(upload.attributes()),
                        parts.stream().flatMap(part -> part.checksums().stream()).toList());
        return new ObjectHead(upload.key(), parts.stream().mapToLong(PartStat::size).sum(), PartChecksums.etag(parts),
                attributes, upload.tags(), checksums, upload.storagePolicy(),
                parts.stream().map(PartStat::size).toList());
    }

    /** Verifies the client's declared size and checksums against the assembled object. */
    private static void requireClaim(ObjectClaim claim, UploadHead upload, ObjectHead assembled)
            throws ObjectStoreException {
        if (claim.size().isPresent() && claim.size().getAsLong() != assembled.size()) {
            throw new ObjectStoreException.WrongClaim("the object is said to have " + claim.size().getAsLong()
                    + " bytes, and its parts have " + assembled.size());
        }
        if (claim.kind().isPresent() && claim.kind().get() != upload.kind()) {
            throw new ObjectStoreException.WrongClaim("the upload was created using the " + upload.kind()
                    + " checksum mode; the request that completes it must use the same");
        }
        for (Map.Entry<ChecksumAlgorithm, byte[]> one : claim.checksums().entrySet()) {
            requireChecksum(one.getKey(), one.getValue(), assembled);
        }
    }

    private static void requireChecksum(ChecksumAlgorithm algorithm, byte[] claimed, ObjectHead assembled)
            throws ObjectStoreException {
        Optional<Checksum> kept = assembled.checksums().stream().filter(one -> one.algorithm() == algorithm)
                .findFirst();
        if (kept.isEmpty()) {
            throw new ObjectStoreException.WrongClaim(
                    "the upload was not created with the " + algorithm + " checksum algorithm");
        }
        if (!MessageDigest.isEqual(claimed, kept.get().bytes())) {
            throw new ObjectStoreException.ChecksumMismatch(algorithm);
        }
    }
}
