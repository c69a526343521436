package io.spillway.appliance.recovery;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.targets.Target;

/**
 * Reads the versions of a restored bucket from one target, pack after pack, as clients would. The store verifies each
 * block against the checksum that was taken when it was written.
 *
 * @param failed is told of each version that is missing or damaged
 * @param heartbeat may throw to stop the reads
 */
record ObjectSample(RecoveryTrial.RestoredStore store, Target target, Consumer<String> failed, Runnable heartbeat) {
    /** This bounds the memory and the time of one trial. */
    static final long MAX_VERSIONS = 50_000;
    private static final int BATCH_BYTES = 4 << 20;
    private static final int BATCH_VERSIONS = 500;
    private static final RequestContext CONTEXT = new RequestContext(
            new RequestContext.Principal.SystemPrincipal("recovery-test"), "recovery-test", Instant.MAX);

    /** @param versions all that are in the target, read or not */
    record Totals(long versions, long read, long partial, long archived, long failures, long bytes) {
        static final Totals NONE = new Totals(0, 0, 0, 0, 0, 0);

        Totals plus(Totals other) {
            return new Totals(versions + other.versions, read + other.read, partial + other.partial,
                    archived + other.archived,
                    failures + other.failures, bytes + other.bytes);
        }
    }

    /**
     * Where the next trial continues.
     *
     * @param pack the ID of the last pack that was read to its end
     * @param offset how much of the next pack's version was read, if that exceeds the budget
     */
    record Cursor(long pack, long offset) {
        static final Cursor START = new Cursor(0, 0);
    }

    record Result(Totals totals, Cursor cursor) {}

    RemoteObjects.RemoteUsage usageOf(ContainerEntry bucket) throws ObjectStoreException {
        return store.packs().usageByTarget(bucket.ref(), this::isInTarget).values().stream()
                .reduce(RemoteObjects.RemoteUsage.NOTHING, RemoteObjects.RemoteUsage::plus);
    }

    private boolean isInTarget(RemoteObject pack) {
        return TargetRecords.members(pack.target()).contains(target.name());
    }

    /** Reads the packs after the cursor, and then from the first on, as far as the budgets go. */
    Result read(ContainerEntry bucket, Cursor cursor, long maxBytes, long maxVersions)
            throws IOException, ObjectStoreException {
        long versions = usageOf(bucket).objects();
        if (ObjectStat.isArchive(target.storageClass())) {
            return new Result(new Totals(versions, 0, 0, versions, 0, 0), cursor);
        }
        List<Held> packs = selectPacks(bucket, cursor.pack, maxBytes, maxVersions);
        Map<Long, List<Intent.Generation>> byPack = store.packs().versionsIn(bucket.ref(), packs)
                .stream().collect(Collectors.groupingBy(RemoteObjects.Packed::object,
                        Collectors.mapping(packed -> packed.version().generation(), Collectors.toList())));
        Totals totals = new Totals(versions, 0, 0, 0, 0, 0);
        // A large version has several packs.
        Set<Intent.Generation> seen = new HashSet<>();
        Cursor reached = cursor;
        for (Held pack : packs) {
            List<Intent.Generation> contents = byPack.getOrDefault(pack.id(), List.of()).stream().filter(seen::add)
                    .toList();
            // A compressed pack holds more than its length says.
            if (totals.bytes > 0
                    && totals.bytes + contents.stream().mapToLong(Intent.Generation::length).sum() > maxBytes) {
                break;
            }
            long length = contents.size() == 1 ? contents.getFirst().length() : 0;
            if (length > maxBytes) {
                long offset = reached.offset < length ? reached.offset : 0;
                var range = new ByteRange(offset, Math.min(maxBytes, length - offset));
                Optional<ObjectStat> stat = store.versions().stat(bucket, contents.getFirst());
                return new Result(
                        stat.isEmpty() ? totals : totals.plus(readSingly(bucket, stat.get(), Optional.of(range))),
                        range.end() < length ? new Cursor(reached.pack, range.end()) : new Cursor(pack.id(), 0));
            }
            totals = totals.plus(readPack(bucket, contents));
            reached = new Cursor(pack.id(), 0);
        }
        return new Result(totals, reached);
    }

    private Totals readPack(ContainerEntry bucket, List<Intent.Generation> versions)
            throws IOException, ObjectStoreException {
        Totals totals = Totals.NONE;
        List<ObjectStat> batch = new ArrayList<>();
        long batchBytes = 0;
        for (Intent.Generation version : versions) {
            Optional<ObjectStat> stat = store.versions().stat(bucket, version);
            if (stat.isPresent() && version.length() > BATCH_BYTES) {
                totals = totals.plus(readSingly(bucket, stat.get(), Optional.empty()));
            } else if (stat.isPresent()) {
                batch.add(stat.get());
                batchBytes += version.length();
            }
            if (batchBytes >= BATCH_BYTES || batch.size() == BATCH_VERSIONS) {
                totals = totals.plus(readTogether(bucket, batch));
                batch.clear();
                batchBytes = 0;
            }
        }
        return totals.plus(readTogether(bucket, batch));
    }

    /** Takes at least one pack, unless the budget is spent. */
    private List<Held> selectPacks(ContainerEntry bucket, long cursor, long maxBytes, long maxVersions)
            throws ObjectStoreException {
        List<Held> selected = new ArrayList<>();
        long bytes = 0;
        long versions = 0;
        for (long[] range : List.of(new long[]{cursor, Long.MAX_VALUE}, new long[]{0, cursor})) {
            List<Held> page = store.packs().page(bucket.ref(), range[0], RemoteObjects.PAGE_SIZE);
            while (!page.isEmpty() && page.getFirst().id() <= range[1]) {
                for (Held pack : page) {
                    if (pack.id() <= range[1] && pack.versions() > 0 && isInTarget(pack.object())) {
                        bytes += pack.object().length() - pack.dead();
                        versions += pack.versions();
                        if (maxBytes <= 0 || (!selected.isEmpty() && (bytes > maxBytes || versions > maxVersions))) {
                            return selected;
                        }
                        selected.add(pack);
                    }
                }
                page = store.packs().page(bucket.ref(), page.getLast().id(),
                        RemoteObjects.PAGE_SIZE);
            }
        }
        return selected;
    }

    private Totals readTogether(ContainerEntry bucket, List<ObjectStat> versions)
            throws IOException, ObjectStoreException {
        heartbeat.run();
        List<Optional<ObjectContent>> contents = store.reads().fetchFromTargets(bucket.name(), versions);
        Totals totals = Totals.NONE;
        for (int i = 0; i < versions.size(); i++) {
            Optional<ObjectContent> content = contents.get(i);
            totals = totals.plus(content.isPresent()
                    ? verify(bucket, versions.get(i), content::get, Optional.empty())
                    : readSingly(bucket, versions.get(i), Optional.empty()));
        }
        return totals;
    }

    private Totals readSingly(ContainerEntry bucket, ObjectStat version, Optional<ByteRange> range)
            throws IOException, ObjectStoreException {
        return verify(bucket, version, () -> {
            try {
                return store.reads().openInTarget(bucket.name(), version);
            } catch (ObjectStoreException.KeyRefused _) {
                // Only its client has the key, so the ciphertext is verified.
                return store.storedBytes().get(CONTEXT, version.ref());
            }
        }, range);
    }

    private interface Opener {
        ObjectContent open() throws ObjectStoreException;
    }

    private Totals verify(ContainerEntry bucket, ObjectStat version, Opener opener, Optional<ByteRange> range)
            throws IOException, ObjectStoreException {
        long bytes = range.map(ByteRange::length).orElse(version.size());
        try (ObjectContent content = opener.open()) {
            boolean whole = range.isEmpty();
            range.ifPresent(part -> content.select(
                    new ByteRange(part.offset(), Math.min(part.length(), content.stat().size() - part.offset()))));
            content.verify(heartbeat);
            return new Totals(0, whole ? 1 : 0, whole ? 0 : 1, 0, 0, bytes);
        } catch (ObjectStoreException.Archived _) {
            return new Totals(0, 0, 0, 1, 0, 0);
        } catch (ObjectStoreException.Shredded _) {
            return new Totals(-1, 0, 0, 0, 0, 0);
        } catch (ObjectStoreException.Damaged | ObjectStoreException.NoSuchVersion e) {
            failed.accept(Shell.quote(bucket.name().localName() + "/" + version.ref().key().value())
                    + " cannot be read: " + e.getMessage());
            return new Totals(0, 0, 0, 0, 1, bytes);
        }
    }
}
