package io.spillway.replication.failover;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ChangeLog;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.BufferSource;
import io.spillway.cluster.api.object.ContentSource;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.Check;
import io.spillway.cluster.api.verdict.SiteClaims;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.LateSlot;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.stream.ObjectUploader;

/**
 * Copies the current objects that a former primary's backup of one bucket has and this site lacks. They are written in
 * their original order, as new objects. What clients have done here since the failover stays. An instance serves one run.
 */
public final class BackupDifference {
    private static final int PAGE_SIZE = 1_000;
    /** A larger difference is copied in parts of this many keys, each in the order of its writes. */
    private static final int MAX_ORDERED = 100_000;
    /** This many small objects are read ahead, which hides the target's latency. */
    private static final int READ_AHEAD = 16;
    private static final int MAX_READ_AHEAD_BYTES = 512 << 10;
    private static final RequestContext READER = new RequestContext(new Principal.SystemPrincipal("site"), "catch-up",
            Instant.MAX);

    private final SiteContext context;
    private final SiteDirectory directory;
    private final Backup backup;
    private final ContainerEntry former;
    private final Listener listener;
    private final Set<ObjectKey> lateKeys = new HashSet<>();
    private long received;

    /**
     * The restored backups of a former primary.
     *
     * @param storedBytes reads versions without decrypting them
     * @param lost the versions that this site lacks, and whose data never reached a target
     */
    public record Backup(ClusterId site, SiteDirectory directory, ObjectReader storedBytes, Set<VersionId> lost) {}

    /** Any method may throw to stop the run. */
    public interface Listener {
        void onProgress();

        void onCopied(long bytes) throws ObjectStoreException;

        /** Reports that a check of {@link SiteClaims#CAUGHT_UP} has failed, and returns whether that is accepted. */
        boolean onShortfall(Check check, String reason);
    }

    private record Later(ObjectVersion version, long position) {}

    private record Prefetched(ObjectVersion version, Optional<ByteBuffer> bytes) {}

    private interface PartAction {
        void accept(List<Later> part) throws ObjectStoreException, IOException;
    }

    public BackupDifference(SiteContext context, Backup backup, ContainerEntry former, Listener listener) {
        this.context = context;
        this.directory = context.directory();
        this.backup = backup;
        this.former = former;
        this.listener = listener;
    }

    /**
     * Copies the difference, and creates the bucket if this site lacks it.
     *
     * @param fellBack the number of keys that the restore has returned to an earlier version, without a recovery point
     * @param named whether the operator has named the bucket, and so wants it even if the deletes here are unknown
     */
    public void copy(long fellBack, boolean named) throws ObjectStoreException, IOException {
        copyObjects(fellBack, named);
        Optional<ContainerRef> here = new DivergentBuckets(context).find(former);
        if (here.isPresent()) {
            new LedgerDifference(context, backup, former, here.get(), listener).copy();
        }
    }

    private void copyObjects(long fellBack, boolean named) throws ObjectStoreException, IOException {
        var buckets = new DivergentBuckets(context);
        String bucket = former.name().localName();
        Optional<ContainerRef> here = buckets.find(former);
        if (here.isPresent()) {
            noteWhatHasArrived(here.get());
        }
        long[] later = {0};
        long[] lost = {fellBack};
        forEachPart(here, part -> {
            later[0] += part.size();
            lost[0] += part.stream().filter(object -> backup.lost.contains(object.version.version())).count();
        });
        // An index may refer to a pack that is lost, so a part of the later writes is no state that has existed.
        if (lost[0] > 0 && !listener.onShortfall(SiteClaims.WHOLE_BACKUPS, "bucket " + bucket + " has "
                + Plural.count(lost[0], "later object") + " whose data is in no target")) {
            return;
        }
        if (here.isPresent() && later[0] == 0) {
            return;
        }
        Section.Settings settings = backup.directory.stream().digestVersions(former.ref(), Optional.empty(), 1)
                .settings().orElseThrow();
        if (here.isEmpty()) {
            buckets.create(former, settings);
        } else if (!buckets.hasPermissions(here.get(), settings) && !listener.onShortfall(SiteClaims.SAME_PERMISSIONS,
                "bucket " + bucket + " has another policy or ACL here, which may disclose its later objects")) {
            return;
        }
        ContainerRef container = buckets.find(former)
                .orElseThrow(() -> new IOException("a client has deleted the bucket"));
        forEachPart(Optional.of(container), part -> copyPart(container, part, named || received == 0));
    }

    private void noteWhatHasArrived(ContainerRef here) throws ObjectStoreException {
        if (here.equals(former.ref())) {
            received = directory.stream().replicationState(here).receivedFrom(backup.site);
        }
        List<LateSlot> page = directory.stream().lateSlots(here, Optional.empty(), PAGE_SIZE);
        while (!page.isEmpty()) {
            page.forEach(late -> lateKeys.add(late.key()));
            page = directory.stream().lateSlots(here, Optional.of(page.getLast()), PAGE_SIZE);
        }
    }

    /** Finds the backup's current objects that were not replicated, and that are not here in another way. */
    private void forEachPart(Optional<ContainerRef> here, PartAction action) throws ObjectStoreException, IOException {
        List<Later> part = new ArrayList<>();
        Optional<ObjectKey> previous = Optional.empty();
        Optional<ChangeLog.Mark> next = Optional.empty();
        do {
            listener.onProgress();
            ChangeLog.Page page = backup.directory.changeLog().listVersions(former.ref(), next, PAGE_SIZE);
            for (ChangeLog.Held held : page.slots()) {
                ObjectKey key = held.slot().key();
                if (!previous.equals(Optional.of(key))
                        && (held.stamp().position() > received || lateKeys.contains(key))) {
                    Optional<ObjectVersion> version = backup.directory.findCurrentVersion(former.ref(), key);
                    // A key is late for its newest write, which the backup may lack too.
                    if (version.isPresent() && (here.isEmpty() || !isHere(here.get(), version.get())
                            && (held.stamp().position() > received || isAbsentOrOlder(here.get(), version.get())))) {
                        part.add(new Later(version.get(), held.stamp().position()));
                    }
                }
                previous = Optional.of(key);
            }
            next = page.next();
            if (next.isEmpty() || part.size() >= MAX_ORDERED) {
                action.accept(part);
                part = new ArrayList<>();
            }
        } while (next.isPresent());
    }

    private boolean isHere(ContainerRef here, ObjectVersion wanted) throws ObjectStoreException {
        return directory.findCurrentVersion(here, wanted.key())
                .filter(current -> isSameObject(current.head(), wanted.head())).isPresent();
    }

    /** An imported object has the date of its file, so only its ID tells when it was written. */
    private boolean isAbsentOrOlder(ContainerRef here, ObjectVersion wanted) throws ObjectStoreException {
        return directory.findDeleteMarker(here, wanted.key(), Optional.empty()).isEmpty() && directory
                .findCurrentVersion(here, wanted.key())
                .filter(mine -> mine.version().writtenAt().isAfter(wanted.version().writtenAt())).isEmpty();
    }

    static boolean isSameObject(ObjectHead one, ObjectHead other) {
        return one.etag().equals(other.etag()) && one.size() == other.size();
    }

    /** This site may have encrypted a plain object when it stored it. */
    static boolean hasAttributesOf(ObjectHead copy, ObjectHead original) {
        return Envelope.replace(copy.attributes(), Optional.empty())
                .equals(Envelope.replace(original.attributes(), Optional.empty()));
    }

    /** @param withoutLog whether to go on if the keys that clients have deleted here are unknown */
    private void copyPart(ContainerRef here, List<Later> part, boolean withoutLog)
            throws ObjectStoreException, IOException {
        Set<ObjectKey> unchanged = part.stream().map(later -> later.version.key()).collect(Collectors.toSet());
        OptionalLong logEnd = OptionalLong.of(0);
        try (Stream<Prefetched> objects = part.stream().sorted(Comparator.comparingLong(Later::position))
                .map(Later::version).filter(version -> !backup.lost.contains(version.version()))
                .gather(Gatherers.mapConcurrent(READ_AHEAD, this::prefetch))) {
            for (Iterator<Prefetched> each = objects.iterator(); each.hasNext();) {
                Prefetched object = each.next();
                ObjectKey key = object.version.key();
                if (logEnd.isPresent()) {
                    logEnd = ChangesSinceFailover.readClientWrites(directory.changeLog(), here, logEnd.getAsLong(),
                            (changed, _) -> unchanged.remove(changed));
                }
                if (logEnd.isEmpty() && !withoutLog) {
                    throw new IOException("it is unknown which keys clients have deleted here since the failover; to"
                            + " copy what is absent or older here, name the bucket");
                }
                Optional<ObjectVersion> current = directory.findCurrentVersion(here, key);
                boolean isOlder = logEnd.isPresent() && received > 0 || isAbsentOrOlder(here, object.version);
                if (!(unchanged.contains(key) && isOlder && put(object, current))) {
                    boolean _ = listener.onShortfall(SiteClaims.NO_CHANGED_KEYS,
                            Shell.quote(former.name().localName() + "/" + key.value())
                                    + " was written or deleted here since the failover, and stays as it is");
                }
            }
        }
    }

    /** A failure is left to {@link #put}, which reads the object again when its turn has come. */
    private Prefetched prefetch(ObjectVersion version) {
        if (version.head().storedSize() > MAX_READ_AHEAD_BYTES) {
            return new Prefetched(version, Optional.empty());
        }
        try (ObjectContent content = open(version)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) version.head().storedSize());
            ObjectUploader.fill(content, bytes);
            return new Prefetched(version, Optional.of(bytes.rewind()));
        } catch (ObjectStoreException | IOException _) {
            return new Prefetched(version, Optional.empty());
        }
    }

    private ObjectContent open(ObjectVersion version) throws ObjectStoreException {
        return backup.storedBytes.get(READER, new ObjectRef(former.name(), version.key(), Optional.empty()));
    }

    /** Returns false if a client has written the key meanwhile. */
    private boolean put(Prefetched object, Optional<ObjectVersion> replaced) throws ObjectStoreException, IOException {
        ObjectHead head = object.version.head();
        WriteCondition condition = replaced
                .<WriteCondition>map(older -> new WriteCondition.IfMatch(older.head().etag()))
                .orElse(WriteCondition.IF_ABSENT);
        RequestContext owner = DivergentWrites.ownerContext(former.account(), context.clock());
        try {
            if (object.bytes.isPresent()) {
                context.node().rewrites().putStored(owner, former.name(), head, condition,
                        new BufferSource(object.bytes.get()));
            } else {
                try (ObjectContent content = open(object.version)) {
                    context.node().rewrites().putStored(owner, former.name(), head, condition,
                            new ContentSource(content, head.storedSize()));
                }
            }
        } catch (ObjectStoreException.PreconditionFailed _) {
            return false;
        } catch (ContentSource.Unreadable e) {
            throw e.reason();
        }
        listener.onCopied(head.size());
        return true;
    }
}
