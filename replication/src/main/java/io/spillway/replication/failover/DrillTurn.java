package io.spillway.replication.failover;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.verdict.Depth;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.registry.SyncRecord;
import io.spillway.replication.site.SiteContext;

/**
 * Reads one bucket's share of a drill. Drills take the current objects in the order of their keys: each continues where
 * the budget of the one before ended, even within an object, and starts over after the last key.
 */
final class DrillTurn {
    private static final String CURSOR_PREFIX = "drill-cursor/";
    private static final long MAX_BYTES = 256L << 20;
    private static final int MAX_OBJECTS = 500;
    /** The deadline does not cut a turn shorter than this. */
    private static final int MIN_OBJECTS = 10;
    private static final int MAX_PROBLEMS = 10;
    private static final RequestContext CONTEXT = new RequestContext(new Principal.SystemPrincipal("drill"), "drill",
            Instant.MAX);

    private final SiteContext site;
    private final ContainerEntry bucket;
    private final boolean readsAll;
    private final Instant deadline;
    private final List<String> problems = new ArrayList<>();
    private Cursor reached = Cursor.START;
    private long visited;
    private long read;
    private long bytes;
    private boolean splitsObject;

    /** @param offset where the key's object continues; 0 if it is done */
    private record Cursor(String key, long offset) {
        static final Cursor START = new Cursor("", 0);

        static Cursor parse(String text) {
            String[] parts = text.split("/", 2);
            return new Cursor(URLDecoder.decode(parts[1], StandardCharsets.UTF_8), Long.parseLong(parts[0]));
        }

        String format() {
            return offset + "/" + URLEncoder.encode(key, StandardCharsets.UTF_8);
        }
    }

    /** @param splitsObject whether an object was read only in part */
    record Result(long read, long bytes, boolean splitsObject, List<String> problems) {}

    DrillTurn(SiteContext site, ContainerEntry bucket, Depth depth, Instant deadline) {
        this.readsAll = depth == Depth.FULL;
        this.site = site;
        this.bucket = bucket;
        this.deadline = deadline;
    }

    /** Removes the cursors of all other buckets. */
    static void retainCursorsOf(SiteContext site, List<ContainerEntry> buckets) throws ObjectStoreException {
        SyncRecord record = new SyncRecord(site.directory(), site.namespace());
        Set<String> stale = new HashSet<>(record.list(CURSOR_PREFIX).keySet());
        buckets.forEach(bucket -> stale.remove(bucket.ref().value()));
        for (String bucket : stale) {
            record.put(CURSOR_PREFIX + bucket, Optional.empty());
        }
    }

    Result read() throws ObjectStoreException {
        SyncRecord record = new SyncRecord(site.directory(), site.namespace());
        String row = CURSOR_PREFIX + bucket.ref().value();
        boolean stored = site.directory().levels().has(FormatFeature.PEER_RECORDS);
        Cursor start = readsAll
                ? Cursor.START
                : stored ? record.find(row).map(Cursor::parse).orElse(Cursor.START) : randomStart();
        reached = start;
        if (start.offset > 0) {
            site.directory().findCurrentVersion(bucket.ref(), new ObjectKey(start.key))
                    .ifPresent(version -> verify(version, start.offset));
        }
        // An object that this turn has continued is not begun again.
        int last = start.offset > 0 ? -1 : 0;
        boolean all = readKeys(start.key, _ -> true)
                && (start.key.isEmpty() || readKeys("", key -> key.compareTo(new ObjectKey(start.key)) <= last));
        // A turn with a problem is repeated, so that the next drill cannot pass by reading other objects.
        if (stored && problems.isEmpty()) {
            record.put(row, all && reached.offset == 0 ? Optional.empty() : Optional.of(reached.format()));
        }
        return new Result(read, bytes, splitsObject, problems);
    }

    private Cursor randomStart() throws ObjectStoreException {
        return site.directory().stream().sampleVersions(bucket.ref(), 1, site.random()).stream().findFirst()
                .map(version -> new Cursor(version.key().value(), 0)).orElse(Cursor.START);
    }

    /** Returns whether the budget has sufficed for all wanted keys after the given one. */
    private boolean readKeys(String after, Predicate<ObjectKey> wanted) throws ObjectStoreException {
        for (Optional<String> next = Optional.of(after); next.isPresent();) {
            var page = site.directory().list(bucket.ref(), new ListRequest("", "", next.get(), MAX_OBJECTS));
            for (ObjectVersion version : page.versions()) {
                if (!wanted.test(version.key())) {
                    return true;
                }
                if (isSpent()) {
                    return false;
                }
                verify(version, 0);
            }
            next = page.next();
        }
        return true;
    }

    private boolean isSpent() {
        return problems.size() >= MAX_PROBLEMS || (!readsAll && (bytes >= MAX_BYTES || visited >= MAX_OBJECTS
                || (visited >= MIN_OBJECTS && site.clock().instant().isAfter(deadline))));
    }

    /** Reads a version from an offset, as far as the budget goes. */
    private void verify(ObjectVersion version, long offset) {
        long size = version.head().storedSize();
        ByteRange range = new ByteRange(offset, Math.clamp(size - offset, 0, readsAll ? size : MAX_BYTES - bytes));
        visited++;
        reached = new Cursor(version.key().value(), 0);
        if (Envelope.of(version.head().attributes()).flatMap(Envelope::builtInKeyId)
                .filter(site.targets().destroyedKeys()::contains).isPresent()) {
            return;
        }
        try (ObjectContent content = site.reader().get(CONTEXT,
                new ObjectRef(bucket.name(), version.key(), Optional.of(version.version())))) {
            site.requireKey(CONTEXT, content.stat());
            if (range.length() > 0) {
                content.select(range);
                content.verify(() -> {});
            }
            read++;
            bytes += range.length();
            splitsObject |= range.length() < size;
            reached = new Cursor(reached.key, range.end() < size ? range.end() : 0);
        } catch (ObjectStoreException.NoSuchVersion | ObjectStoreException.Shredded | ObjectStoreException.Archived _) {
            // It was deleted meanwhile, destroyed on purpose, or cannot be read at either site without a restore.
        } catch (ObjectStoreException | IOException e) {
            problems.add(version.key() + " cannot be read: " + e.getMessage());
        }
    }
}
