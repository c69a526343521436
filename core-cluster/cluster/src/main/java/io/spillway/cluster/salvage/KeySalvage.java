package io.spillway.cluster.salvage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.chunk.BlockChecksums;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.rebuild.SalvageCatalog;
import io.spillway.cluster.salvage.SalvageStatus.Result;
import io.spillway.cluster.salvage.VersionAssembler.Plan;
import io.spillway.cluster.store.LocalNode;
import io.spillway.cluster.store.SalvageWrites;

/**
 * Copies the versions of a key, oldest first. They keep their ids, so the new bucket itself tells a repeated run what
 * is done.
 */
record KeySalvage(VersionAssembler assembler, LocalNode node, ContainerEntry into, SalvageReport report, Path scratch) {
    void copy(ObjectKey key) throws ObjectStoreException, IOException {
        Directory directory = node.directory();
        List<SalvageCatalog.Item> history = assembler.history(key);
        Optional<VersionId> current = directory.findCurrentVersion(into.ref(), key).map(ObjectVersion::version);
        Optional<VersionId> latest = current.isPresent()
                ? current
                : directory.findDeleteMarker(into.ref(), key, Optional.empty()).map(marker -> marker.id());
        // A version can only be added on top. Up to the latest one, and for good if a client wrote that, none is
        // written.
        boolean onTop = latest.isEmpty();
        boolean waiting = false;
        for (SalvageCatalog.Item item : history) {
            Plan plan = assembler.plan(key, item);
            try {
                if (plan instanceof Plan.Impossible(Result result, String reason)) {
                    report.add(result, key, item.id(), reason);
                } else if (waiting) {
                    report.add(Result.PENDING, key, item.id(), "it waits for an older version; --force skips that");
                } else if (onTop) {
                    current = write(key, item.id(), plan, current);
                    reportCopied(key, item, plan);
                } else if (plan instanceof Plan.Version version && directory.findVersionById(into.ref(), key, item.id())
                        .filter(copy -> differs(copy.head(), version.head(), item.backedUp())).isPresent()) {
                    report.add(Result.PENDING, key, item.id(),
                            "its copy has another size, metadata or lock; salvage --into another bucket");
                } else if (directory.findDeleteMarker(into.ref(), key, Optional.of(item.id())).isPresent()
                        || directory.findVersionById(into.ref(), key, item.id()).isPresent()) {
                    reportCopied(key, item, plan);
                } else {
                    requireReadable(plan);
                    report.add(Result.PENDING, key, item.id(),
                            "the new bucket has a later version; salvage --into another one");
                }
            } catch (SalvagedBytes.Unreadable e) {
                report.add(e.isTemporary() ? Result.PENDING : Result.MISSING, key, item.id(),
                        String.valueOf(e.getMessage()));
                waiting = onTop && e.isTemporary() && !report.isForced();
            }
            onTop |= latest.equals(Optional.of(item.id()));
        }
    }

    /** An earlier run may have gone without the backup, or without some parts. */
    private static boolean differs(ObjectHead copy, ObjectHead wanted, boolean backedUp) {
        return copy.size() != wanted.size() || Envelope.isIn(copy.attributes()) != Envelope.isIn(wanted.attributes())
                || backedUp && !(copy.etag().equals(wanted.etag()) && copy.attributes().equals(wanted.attributes())
                        && copy.tags().equals(wanted.tags()) && copy.lock().equals(wanted.lock()));
    }

    /** Returns the key's current version afterwards. */
    private Optional<VersionId> write(ObjectKey key, VersionId id, Plan plan, Optional<VersionId> current)
            throws ObjectStoreException, IOException {
        var writes = new SalvageWrites(node);
        WriteCondition unchanged = current.<WriteCondition>map(WriteCondition.IfVersion::new)
                .orElse(WriteCondition.IF_ABSENT);
        if (plan instanceof Plan.Version(ObjectHead head, Instant modified, var pieces, _)) {
            try (var bytes = new SalvagedBytes(pieces, scratch)) {
                writes.put(into, id, head, modified, unchanged, bytes,
                        () -> head.etag().isEmpty() ? bytes.etag(head) : head.etag());
            }
            return Optional.of(id);
        }
        writes.putDeleteMarker(into, key, id, ((Plan.Marker) plan).modified(), unchanged);
        return Optional.empty();
    }

    private void requireReadable(Plan plan) throws IOException {
        if (plan instanceof Plan.Version version) {
            try (var bytes = new SalvagedBytes(version.pieces(), scratch)) {
                ByteBuffer buffer = ByteBuffer.allocate(BlockChecksums.BLOCK_BYTES);
                while (bytes.read(buffer.clear()) >= 0) {
                    // Reading verifies the checksums.
                }
            }
        }
    }

    private void reportCopied(ObjectKey key, SalvageCatalog.Item item, Plan plan) {
        List<String> doubts = new ArrayList<>(plan instanceof Plan.Version version ? version.doubts() : List.of());
        if (item.superseded()) {
            doubts.add("it began before a version of the backup and may have failed, so it is placed below that one");
        }
        if (!doubts.isEmpty()) {
            report.add(Result.DOUBTFUL, key, item.id(), String.join("; ", doubts));
        } else {
            report.add(item.backedUp() ? Result.RESTORED : Result.REBUILT, key, item.id(),
                    "its headers, metadata, tags and lock are unknown");
        }
    }
}
