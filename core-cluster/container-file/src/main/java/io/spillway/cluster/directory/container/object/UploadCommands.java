package io.spillway.cluster.directory.container.object;

import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.Initiator;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.StoredPartChecksums;
import io.spillway.cluster.directory.ContainerRows.UploadEntry;
import io.spillway.cluster.directory.ContainerRows.UploadHead;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectCommand.AbortUpload;
import io.spillway.cluster.directory.ObjectCommand.BeginUpload;
import io.spillway.cluster.directory.ObjectCommand.CommitPart;
import io.spillway.cluster.directory.ObjectCommand.CompleteUpload;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.WriteTable;
import io.spillway.cluster.directory.container.object.UploadTable.Part;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.ReplayRule;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.VersionLock;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;

/** Multipart uploads. A part is a write of its own; completion hands its metachunks over to the new version. */
public final class UploadCommands {
    /** For this long, a retried completion can be distinguished from one of an unknown upload. */
    private static final Duration COMPLETED_RETENTION = Duration.ofHours(24);

    private UploadCommands() {}

    public static Outcome begin(Transaction tx, BeginUpload command) {
        Optional<Refusal> unlockable = VersionLock.findRefusal(tx, command.head().lock());
        if (unlockable.isPresent()) {
            return new Outcome.Refused(unlockable.get());
        }
        UploadTable.insert(tx, command.upload(), command.head());
        tx.header().openUploads++;
        return new Outcome.Done();
    }

    public static Outcome commitPart(Transaction tx, CommitPart command) {
        Optional<UploadEntry> upload = findOpen(tx, command.upload());
        if (upload.isEmpty()) {
            return new Outcome.Refused(new Refusal.NoSuchUpload());
        }
        Optional<Refusal> refusal = WriteTable.refuseCommit(WriteTable.state(tx.file(), command.write()));
        if (refusal.isPresent()) {
            return new Outcome.Refused(refusal.get());
        }
        byte[] write = Ids.toBytes(command.write());
        for (Metachunk metachunk : command.metachunks()) {
            MetachunkTable.insert(tx, write, write, metachunk);
        }
        MetachunkTable.Extent extent = MetachunkTable.extentOf(tx.file(), write);
        if (!extent.isComplete(Envelope.storedPartSize(upload.get().head().attributes(), command.size()))) {
            return new Outcome.Refused(new Refusal.WriteMismatch("the metachunks hold " + extent.bytes()
                    + " bytes of a part of " + command.size()));
        }
        UploadTable.findPart(tx.file(), command.upload(), command.number()).ifPresent(former -> {
            MetachunkTable.dropAll(tx, former.write());
            UploadTable.deletePart(tx, command.upload(), former);
        });
        WriteTable.commit(tx, write, extent.inFiles());
        UploadTable.insertPart(tx, command, write, extent.count());
        return new Outcome.PartStored(tx.instant());
    }

    public static Outcome complete(Transaction tx, CompleteUpload command) {
        Optional<UploadEntry> known = UploadTable.find(tx.file(), command.upload());
        if (known.isEmpty()) {
            return new Outcome.Refused(new Refusal.NoSuchUpload());
        }
        UploadHead head = known.get().head();
        if (known.get().completed().isPresent()) {
            return repeatedCompletion(tx, head.key(), known.get().completed().get());
        }
        Optional<VersionRow> current = ObjectCommands.findCurrentRow(tx, head.key());
        Map<Integer, Part> parts = new HashMap<>();
        UploadTable.listParts(tx.file(), command.upload()).forEach(part -> parts.put(part.number(), part));
        List<Part> chosen = new ArrayList<>();
        for (int number : command.numbers()) {
            Part part = parts.remove(number);
            if (part == null || (!chosen.isEmpty() && chosen.getLast().number() >= number)) {
                return refusePartsChanged("part " + number + " is not there, or named out of order");
            }
            chosen.add(part);
        }
        if (!multipartEtag(chosen).equals(command.etag())) {
            return refusePartsChanged("a part was uploaded again");
        }
        if (!ObjectCommands.isConditionMet(head.condition(), current)
                || !ObjectCommands.isConditionMet(command.condition(), current)) {
            return new Outcome.Refused(ObjectCommands.conditionRefusal(current));
        }
        parts.values().stream().sorted().forEach(unused -> MetachunkTable.dropAll(tx, unused.write()));
        assembleParts(tx, command, known.get(), chosen, current);
        return new Outcome.Written(command.version(), tx.date(), tx.publicId(command.version()));
    }

    /** Returns the outcome of a retried completion. The upload's version may no longer be current. */
    private static Outcome repeatedCompletion(Transaction tx, ObjectKey key, VersionId completed) {
        return VersionTable.findRow(tx.file(), key, completed)
                .<Outcome>map(found -> new Outcome.Written(completed, found.modified(),
                        tx.header().versioning == Versioning.OFF ? Optional.empty() : Optional.of(found.publicId())))
                .orElse(new Outcome.Refused(new Refusal.NoSuchUpload()));
    }

    private static Outcome refusePartsChanged(String reason) {
        return new Outcome.Refused(new Refusal.PartsChanged(reason));
    }

    private static void assembleParts(Transaction tx, CompleteUpload command, UploadEntry upload, List<Part> chosen,
            Optional<VersionRow> former) {
        byte[] version = Ids.toBytes(command.version());
        int index = 0;
        long offset = 0;
        for (Part part : chosen) {
            MetachunkTable.changeOwner(tx, part.write(), version, index, offset);
            index += part.metachunks();
            offset += Envelope.storedPartSize(upload.head().attributes(), part.size());
        }
        UploadHead head = upload.head();
        // Read here and not by the proposer: a part that is uploaded again keeps its ETag and changes its nonce.
        ObjectAttributes sealed = Envelope.replace(Initiator.removeFrom(head.attributes()),
                Envelope.of(head.attributes())
                        .map(envelope -> envelope
                                .withNonces(chosen.stream().map(Part::nonce).collect(Collectors.joining()))));
        ObjectAttributes attributes = command.checksums().isEmpty() || tx.replays(ReplayRule.NO_PART_CHECKSUMS)
                ? sealed
                : StoredPartChecksums.add(sealed,
                        chosen.stream().flatMap(part -> part.checksums().stream()).toList());
        ObjectHead object = new ObjectHead(head.key(), chosen.stream().mapToLong(Part::size).sum(), command.etag(),
                attributes, head.tags(),
                command.checksums(), head.storagePolicy(), chosen.stream().map(Part::size).toList(), head.lock());
        ObjectCommands.putCurrent(tx, version, object, MetachunkTable.blockChecksumsOf(tx.file(), version), former,
                command.graces(), Optional.empty());
        UploadTable.deleteParts(tx, command.upload());
        UploadTable.markCompleted(tx, upload, version);
        tx.header().openUploads--;
    }

    /** S3's ETag of a multipart object: the MD5 of the parts' MD5s, a dash, their number. */
    private static String multipartEtag(List<Part> parts) {
        MessageDigest md5 = Digests.md5();
        parts.forEach(part -> md5.update(HexFormat.of().parseHex(part.etag())));
        return HexFormat.of().formatHex(md5.digest()) + "-" + parts.size();
    }

    public static Outcome abort(Transaction tx, AbortUpload command) {
        Optional<UploadEntry> upload = findOpen(tx, command.upload());
        if (upload.isEmpty()) {
            return new Outcome.Refused(new Refusal.NoSuchUpload());
        }
        if (command.untouchedSince().filter(since -> !lastTouched(tx, upload.get()).isBefore(since)).isPresent()) {
            return refusePartsChanged("somebody goes on with the upload");
        }
        discard(tx, command.upload());
        return new Outcome.Done();
    }

    private static Instant lastTouched(Transaction tx, UploadEntry upload) {
        return UploadTable.listParts(tx.file(), upload.id()).stream().map(part -> Instant.ofEpochMilli(part.modified()))
                .reduce(upload.begun(), (one, other) -> one.isAfter(other) ? one : other);
    }

    /** Removes an open upload; the chunks of its parts become garbage. */
    public static void discard(Transaction tx, UploadId upload) {
        UploadTable.listParts(tx.file(), upload).forEach(part -> MetachunkTable.dropAll(tx, part.write()));
        deleteRows(tx, upload);
    }

    /** Removes an upload without recording garbage, because it may have been completed after this backup. */
    public static void discardKeepingChunks(Transaction tx, UploadId upload) {
        UploadTable.listParts(tx.file(), upload).forEach(part -> WriteTable.abortKeepingChunks(tx, part.write()));
        deleteRows(tx, upload);
    }

    private static void deleteRows(Transaction tx, UploadId upload) {
        UploadTable.deleteParts(tx, upload);
        UploadTable.delete(tx, upload);
        tx.header().openUploads--;
    }

    private static Optional<UploadEntry> findOpen(Transaction tx, UploadId upload) {
        return UploadTable.find(tx.file(), upload).filter(entry -> entry.completed().isEmpty());
    }

    public static void pruneCompleted(Transaction tx) {
        tx.file().update("DELETE FROM upload WHERE completed IS NOT NULL AND completed_at<?",
                tx.now() - COMPLETED_RETENTION.toMillis());
    }
}
