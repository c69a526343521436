package io.spillway.replication.failover;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ChangeLog;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.transition.Expiry.Expired;
import io.spillway.cluster.api.transition.Expiry.Position;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Standing;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.protocol.DivergenceCursor;
import io.spillway.replication.protocol.DivergencePage;
import io.spillway.replication.protocol.DivergenceQuery;
import io.spillway.replication.protocol.DivergentChangePage;
import io.spillway.replication.protocol.DivergentVersion;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.stream.ObjectUploader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The writes that a former primary had not replicated at failover ({@code site divergent}). They are kept aside
 * until an operator recovers them into the primary or drops them.
 */
public final class DivergentWrites {
    private static final Logger LOG = LoggerFactory.getLogger(DivergentWrites.class);
    private static final int PAGE_SIZE = 200;
    /** A page ends after this time, so that the caller can show the progress and continue with the next one. */
    private static final Duration MAX_PAGE_TIME = Duration.ofSeconds(10);
    /** The peer reports its count every second; after this long it counts as offline. */
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(10);
    private static final int PIECE_BYTES = 1 << 20;
    /** Long enough for the largest single PUT over a slow link. */
    private static final Duration TIMEOUT = Duration.ofDays(1);

    private final SiteContext siteContext;
    private final SiteDirectory directory;
    private final Link link;
    private final DivergentChanges changes;
    private final DivergentBuckets buckets;
    private final Map<ContainerRef, Long> counts = new ConcurrentHashMap<>();
    private volatile long peerCount;
    private volatile Instant peerReportedAt = Instant.EPOCH;
    private final Predicate<ContainerRef> peerRolledBack;

    /**
     * @param peerRolledBack whether the peer has rolled a container back to the failover point, so that it can list its
     *     divergent writes
     */
    public DivergentWrites(SiteContext siteContext, Link link, Predicate<ContainerRef> peerRolledBack) {
        this.peerRolledBack = peerRolledBack;
        this.siteContext = siteContext;
        this.directory = siteContext.directory();
        this.link = link;
        this.buckets = new DivergentBuckets(siteContext);
        this.changes = new DivergentChanges(siteContext, link, this::listsPeer);
    }

    /** The unreplicated changes of metadata, which have no bytes to set aside. */
    public DivergentChanges changes() {
        return changes;
    }

    /** A peer that has not come back would only make the caller wait. */
    private boolean listsPeer(DivergenceQuery wanted) throws IOException {
        return siteContext.sites().find().filter(site -> site.role() == Role.WRITES).isPresent()
                && (!peerReportedAt.plus(PEER_TIMEOUT).isBefore(siteContext.clock().instant())
                        || unreportedBuckets(wanted).isEmpty());
    }

    /**
     * The result of recovering or dropping a page.
     *
     * @param done objects that were recovered or dropped
     * @param kept objects that were skipped, with the reasons
     */
    public record PageResult(List<DivergentVersion> done, List<Skipped> kept, Optional<DivergenceCursor> next) {}

    public record Skipped(DivergentVersion object, String reason) {}

    /** Lists this site's divergent versions and then, at the primary, those of the secondary. */
    public DivergencePage list(DivergenceQuery wanted, Optional<DivergenceCursor> after) throws IOException {
        if (after.isPresent() && !after.get().here()) {
            return listPeer(wanted, after);
        }
        DivergencePage here = listLocal(wanted, after);
        if (here.next().isPresent() || !listsPeer(wanted)) {
            return here;
        }
        DivergencePage peerCount = listPeer(wanted, Optional.empty());
        List<DivergentVersion> all = new ArrayList<>(here.objects());
        all.addAll(peerCount.objects());
        return new DivergencePage(all, peerCount.next());
    }

    private Stream<ContainerEntry> containers(DivergenceQuery wanted) {
        return siteContext.accounts().stream().flatMap(account -> directory.containersOf(account).stream())
                .filter(container -> wanted.bucket().map(container.name()::equals).orElse(true));
    }

    /** Returns the buckets for which the former primary has not reported its divergent writes yet. */
    public List<ContainerName> unreportedBuckets(DivergenceQuery wanted) throws IOException {
        List<ContainerName> unheard = new ArrayList<>();
        try {
            for (ContainerEntry container : containers(wanted).toList()) {
                if (directory.stream().isFollowed(container.ref(), Section.SINCE_FAILOVER_FOLLOWER)
                        && !peerRolledBack.test(container.ref())) {
                    unheard.add(container.name());
                }
            }
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        return unheard;
    }

    private DivergencePage listLocal(DivergenceQuery wanted, Optional<DivergenceCursor> after) throws IOException {
        List<ContainerEntry> containers = containers(wanted)
                .filter(container -> after
                        .map(place -> container.name().value().compareTo(place.bucket().value()) >= 0).orElse(true))
                .sorted(Comparator.comparing(container -> container.name().value())).toList();
        String prefix = wanted.key().map(ObjectKey::value).orElse(wanted.prefix());
        List<DivergentVersion> found = new ArrayList<>();
        try {
            for (ContainerEntry container : containers) {
                List<Expired> page = directory.stream().leftBehind(container.ref(), prefix,
                        after.filter(place -> place.bucket().equals(container.name())).map(DivergenceCursor::last),
                        PAGE_SIZE);
                page.stream().filter(wanted::includes).forEach(left -> found.add(new DivergentVersion(/* here= */ true,
                        container, left.key(), left.version(), left.bytes(), left.at(),
                        left.rule().equals(Section.EARLIER_DIVERGENCE_RULE))));
                if (page.size() == PAGE_SIZE) {
                    Expired last = page.getLast();
                    return new DivergencePage(found,
                            Optional.of(new DivergenceCursor(/* here= */ true, container.name(),
                                    new Position(last.key(), last.version()))));
                }
            }
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        return new DivergencePage(found, Optional.empty());
    }

    private DivergencePage listPeer(DivergenceQuery wanted, Optional<DivergenceCursor> after) throws IOException {
        if (!(callPeer(
                new Message.ListDivergent(wanted, after)) instanceof Message.DivergentVersions(DivergencePage page))) {
            throw new IOException("the other site did not return its left-behind objects");
        }
        return new DivergencePage(
                page.objects().stream()
                        .map(left -> new DivergentVersion(/* here= */ false, left.container(), left.key(),
                                left.version(), left.bytes(), left.since(), left.earlier()))
                        .toList(),
                page.next().map(place -> new DivergenceCursor(/* here= */ false, place.bucket(), place.last())));
    }

    private Message.Response callPeer(Message.SiteRequest request) throws IOException {
        Message.Response answer = link.send(request);
        if (answer instanceof Message.Failed(String reason)) {
            throw new IOException("the other site: " + reason);
        }
        return answer;
    }

    /**
     * Recovers a page of divergent versions into their buckets as new objects, and drops the originals. Later client
     * writes and deletes win: such an object is skipped unless its key is named, and a newer object is never replaced.
     *
     * @param as another key, for a single object
     * @throws IOException if this site is not the primary
     */
    public PageResult recover(DivergenceQuery wanted, Optional<ObjectKey> as, Optional<DivergenceCursor> after)
            throws IOException {
        Optional<Site> other = siteContext.sites().find().filter(site -> site.role() != Role.WRITES);
        if (other.isPresent()) {
            throw new IOException(
                    "site " + other.get().name() + " is the primary; run spillway site divergent take there");
        }
        DivergencePage page = list(wanted, after);
        if (page.objects().isEmpty() && !unreportedBuckets(wanted).isEmpty()) {
            throw new IOException("the former primary has not yet reported its unreplicated writes in bucket "
                    + unreportedBuckets(wanted).getFirst() + "; try again when that site is back");
        }
        if (as.isPresent() && page.objects().size() > 1) {
            throw new IOException(page.objects().size()
                    + " objects match, but only one can be given another key; specify its version too");
        }
        ChangesSinceFailover since;
        try {
            since = new ChangesSinceFailover(directory, page.objects());
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        Map<String, VersionId> latest = new HashMap<>();
        Map<ContainerRef, Optional<String>> unprotected = new HashMap<>();
        return resolvePage(page, left -> {
            if (as.isEmpty() && since.wasTaken(left) && isCurrentHere(left)) {
                return;
            }
            Optional<String> reason = wanted.key().isPresent() ? Optional.empty() : since.conflictOf(left);
            if (reason.isPresent()) {
                throw new IOException(reason.get());
            }
            if (wanted.version().isEmpty()) {
                // Look it up once per key: after the latest version is recovered, the next would appear to be the
                // latest.
                String place = left.bucket() + "/" + left.key();
                if (!latest.containsKey(place)) {
                    latest.put(place, latestVersion(left, page.objects()));
                }
                if (!left.version().equals(latest.get(place))) {
                    throw new IOException(
                            "a later version of it was left behind too; take this one with --version-id and --as");
                }
            }
            Optional<String> risk = unprotected.get(left.container().ref());
            if (risk == null) {
                risk = changes.protect(left.container(), wanted);
                unprotected.put(left.container().ref(), risk);
            }
            if (risk.isPresent()) {
                throw new IOException(risk.get());
            }
            if (wanted.key().isEmpty() && isOlderThanCurrent(left)) {
                throw new IOException("the object here is newer; take this one by its key to replace that, or with"
                        + " --as to keep both");
            }
            put(left, as.orElse(left.key()), as.isEmpty() && since.isLatest(left));
        }, /* taken= */ true);
    }

    /** A catch-up may have copied the object out of a backup. Later edits of its metadata would be missing there. */
    private boolean isCurrentHere(DivergentVersion left) throws IOException, ObjectStoreException {
        ObjectHead there = emptyPiece(left).head();
        return directory.findCurrentVersion(left.container().ref(), left.key()).map(ObjectVersion::head)
                .filter(here -> BackupDifference.isSameObject(here, there) && here.tags().equals(there.tags())
                        && here.lock().equals(there.lock()) && BackupDifference.hasAttributesOf(here, there))
                .isPresent();
    }

    /** After a revert or a clone, a divergent version may be one that was overwritten before the failover. */
    private boolean isOlderThanCurrent(DivergentVersion left) throws IOException, ObjectStoreException {
        Optional<ObjectVersion> current = directory.findContainer(left.container().ref()).isEmpty()
                ? Optional.empty()
                : directory.findCurrentVersion(left.container().ref(), left.key());
        return current.isPresent() && current.get().modified().isAfter(emptyPiece(left).modified());
    }

    /** Returns the latest divergent version of the same key. The versions may span several pages. */
    @SuppressWarnings("ReferenceEquality") // tests the position in the page
    private VersionId latestVersion(DivergentVersion left, List<DivergentVersion> page) throws IOException {
        boolean alone = left != page.getFirst() && left != page.getLast()
                && page.stream().filter(other -> other.key().equals(left.key()) && other.bucket().equals(left.bucket()))
                        .count() == 1;
        VersionId latest = left.version();
        if (alone) {
            return latest;
        }
        DivergenceQuery same = new DivergenceQuery(Optional.of(left.bucket()), Optional.of(left.key()), "",
                Optional.empty());
        Instant modified = emptyPiece(left).modified();
        Optional<DivergenceCursor> next = Optional.empty();
        do {
            DivergencePage versions = list(same, next);
            for (DivergentVersion other : versions.objects()) {
                Instant then = emptyPiece(other).modified();
                // Break ties within a millisecond deterministically.
                if (then.isAfter(modified)
                        || then.equals(modified) && other.version().value().compareTo(latest.value()) > 0) {
                    latest = other.version();
                    modified = then;
                }
            }
            next = versions.next();
        } while (next.isPresent());
        return latest;
    }

    /**
     * Reads the empty piece after the stored bytes, which carries the bucket's settings. Authentication tags lie beyond
     * the version's size.
     */
    private Message.DivergentPiece emptyPiece(DivergentVersion left) throws IOException {
        Message.DivergentPiece atSize = readPiece(left, left.bytes());
        return atSize.bytes().length == 0 ? atSize : readPiece(left, atSize.head().storedSize());
    }

    private Message.DivergentPiece readPiece(DivergentVersion left, long from) throws IOException {
        Message.ReadDivergent wanted = new Message.ReadDivergent(left.container().ref(), left.bucket(), left.key(),
                left.version(), from, directory.levels().current().number());
        if ((left.here() ? handle(wanted) : callPeer(wanted)) instanceof Message.DivergentPiece found) {
            return found;
        }
        throw new IOException("it cannot be read at the site that holds it");
    }

    /** Permanently deletes a page of divergent versions. */
    public PageResult drop(DivergenceQuery wanted, Optional<DivergenceCursor> after) throws IOException {
        return resolvePage(list(wanted, after), _ -> {}, /* taken= */ false);
    }

    private void remove(ContainerRef container, List<VersionId> versions, boolean taken)
            throws IOException, ObjectStoreException {
        if (!directory.stream().dropLeftBehind(container, versions, taken)) {
            throw new IOException("it is locked, so it cannot be dropped yet; take it, and it stays locked");
        }
        count(container);
    }

    private interface VersionAction {
        void apply(DivergentVersion left) throws IOException, ObjectStoreException;
    }

    private PageResult resolvePage(DivergencePage page, VersionAction first, boolean taken) {
        List<DivergentVersion> done = new ArrayList<>();
        List<Skipped> kept = new ArrayList<>();
        Instant end = siteContext.clock().instant().plus(MAX_PAGE_TIME);
        for (DivergentVersion left : page.objects()) {
            if (siteContext.clock().instant().isAfter(end) && done.size() + kept.size() > 0) {
                DivergentVersion last = page.objects().get(done.size() + kept.size() - 1);
                return new PageResult(done, kept, Optional.of(
                        new DivergenceCursor(last.here(), last.bucket(), new Position(last.key(), last.version()))));
            }
            try {
                first.apply(left);
                ContainerRef container = left.container().ref();
                if (left.here()) {
                    remove(container, List.of(left.version()), taken);
                } else {
                    Message.Response _ = callPeer(new Message.DropDivergent(container, List.of(left.version()), taken));
                }
                done.add(left);
            } catch (ObjectStoreException.PreconditionFailed _) {
                kept.add(new Skipped(left, "another object has that key; take it under another key, with --as"));
            } catch (IOException | ObjectStoreException e) {
                kept.add(new Skipped(left, String.valueOf(e.getMessage())));
            }
        }
        return new PageResult(done, kept, page.next());
    }

    /** @param latest whether the version is newer than the key's current object */
    private void put(DivergentVersion left, ObjectKey key, boolean latest) throws IOException, ObjectStoreException {
        if (buckets.find(left.container()).isEmpty()) {
            buckets.create(left.container(), emptyPiece(left).settings()
                    .orElseThrow(() -> new IOException("the other site did not send the bucket's permissions")));
        }
        WriteCondition condition = latest ? ifUnchanged(left) : WriteCondition.IF_ABSENT;
        DivergentSource bytes = new DivergentSource(left);
        ObjectHead head = bytes.head;
        if (head.lock().freed().isPresent() && !key.equals(left.key())) {
            throw new IOException(
                    "it is the only copy of a freed file, whose path its key records; take it without --as");
        }
        // A plain PUT cannot reproduce the ETag and checksum of a multipart upload.
        if (Envelope.isIn(head.attributes()) || head.etag().contains("-")) {
            siteContext.node().rewrites().putStored(ownerContext(left.container().account(), siteContext.clock()),
                    left.bucket(),
                    head.withKeyAndAttributes(key, head.attributes()), condition, bytes);
            return;
        }
        ObjectStat _ = siteContext.node().store().put(ownerContext(left.container().account(), siteContext.clock()),
                new PutRequest(left.bucket(), key, head.attributes(), head.tags(),
                        head.checksums().stream().map(Checksum::algorithm).collect(Collectors.toSet()),
                        Optional.of(head.storagePolicy()), condition, head.lock()),
                bytes);
    }

    /** Returns a condition that fails if a client writes the key concurrently. */
    private WriteCondition ifUnchanged(DivergentVersion left) throws ObjectStoreException {
        return directory.findCurrentVersion(left.container().ref(), left.key())
                .<WriteCondition>map(older -> new WriteCondition.IfMatch(older.head().etag()))
                .orElse(WriteCondition.IF_ABSENT);
    }

    /** Returns the context for writing as the bucket's owner, so that its quota applies. */
    static RequestContext ownerContext(AccountName account, InstantSource clock) {
        return new RequestContext(new Principal.AccountPrincipal(account, ChangesSinceFailover.RECOVERY_ORIGIN,
                KeyRights.ALL),
                "left-behind",
                clock.instant().plus(TIMEOUT));
    }

    /** Streams the bytes of a divergent version, piece by piece. */
    private final class DivergentSource implements ObjectSource {
        private final DivergentVersion left;
        private final ObjectHead head;
        private ByteBuffer piece;
        private long read;

        DivergentSource(DivergentVersion left) throws IOException {
            this.left = left;
            Message.DivergentPiece first = next();
            if (first.keys().isPresent()) {
                siteContext.targets().importKeys(first.keys().get(), _ -> false);
            }
            this.head = first.head();
            this.piece = ByteBuffer.wrap(first.bytes());
        }

        private Message.DivergentPiece next() throws IOException {
            return readPiece(left, read);
        }

        @Override
        public OptionalLong length() {
            return OptionalLong.of(head.storedSize());
        }

        @Override
        public int read(ByteBuffer target) throws IOException {
            if (read == head.storedSize()) {
                return -1;
            }
            if (!piece.hasRemaining()) {
                piece = ByteBuffer.wrap(next().bytes());
            }
            int count = Math.min(piece.remaining(), target.remaining());
            target.put(piece.slice(piece.position(), count));
            piece.position(piece.position() + count);
            read += count;
            return count;
        }

        /** Returns the checksums of the original upload. */
        @Override
        public Map<ChecksumAlgorithm, byte[]> expectedChecksums() {
            if (Envelope.isIn(head.attributes())) {
                // The checksums are those of the plaintext.
                return Map.of();
            }
            Map<ChecksumAlgorithm, byte[]> expected = new EnumMap<>(ChecksumAlgorithm.class);
            head.checksums().stream().filter(checksum -> checksum.kind() == Checksum.Kind.FULL_OBJECT)
                    .forEach(checksum -> expected.put(checksum.algorithm(), checksum.bytes()));
            if (head.partSizes().isEmpty() && head.etag().length() == 2 * ChecksumAlgorithm.MD5.length()) {
                expected.put(ChecksumAlgorithm.MD5, HexFormat.of().parseHex(head.etag()));
            }
            return Collections.unmodifiableMap(expected);
        }
    }

    public Message.Response handle(Message.ListDivergent request) throws IOException {
        return new Message.DivergentVersions(listLocal(request.wanted(), request.after()));
    }

    public Message.Response handle(Message.DropDivergent request) throws IOException, ObjectStoreException {
        remove(request.container(), request.versions(), request.taken());
        return new Message.Ack(request.versions().size());
    }

    public Message.Response handle(Message.ReadDivergent request) throws IOException {
        try {
            ObjectVersion version = directory.findIncludingExpired(request.container(), request.key(),
                    request.version())
                    .filter(_ -> isDivergent(request)).orElseThrow(() -> new IOException("it is gone"));
            boolean encrypted = Envelope.isIn(version.head().attributes());
            long length = Math.min(PIECE_BYTES, version.head().storedSize() - request.from());
            byte[] bytes = new byte[(int) length];
            if (length > 0) {
                RequestContext context = new RequestContext(new Principal.SystemPrincipal("site"), "site", Instant.MAX);
                try (ObjectContent content = siteContext.reader().get(context,
                        new ObjectRef(request.bucket(), request.key(), Optional.of(request.version())))) {
                    content.select(new ByteRange(request.from(), length));
                    ObjectUploader.fill(content, ByteBuffer.wrap(bytes));
                }
            }
            return new Message.DivergentPiece(version.head(), version.modified(), bytes,
                    directory.findContainer(request.container()).filter(_ -> encrypted && request.from() == 0)
                            .map(container -> siteContext.targets().sseKeys(Set.of(container.account()))),
                    length == 0 ? Optional.of(buckets.settings(request.container())) : Optional.empty());
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Checks that the requested version is divergent, so that the peer cannot read other objects this way. */
    private boolean isDivergent(Message.ReadDivergent request) {
        try {
            Optional<Position> after = Optional.empty();
            while (true) {
                List<Expired> page = directory.stream().leftBehind(request.container(), request.key().value(), after,
                        PAGE_SIZE);
                if (page.stream().anyMatch(left -> left.version().equals(request.version()))) {
                    return true;
                }
                if (page.size() < PAGE_SIZE) {
                    return false;
                }
                after = Optional.of(new Position(page.getLast().key(), page.getLast().version()));
            }
        } catch (ObjectStoreException e) {
            LOG.warn("the left-behind objects of bucket {} cannot be read", request.container(), e);
            return false;
        }
    }

    /** Sets aside all contents of a bucket that was never replicated to the peer. */
    void setAsideAll(ContainerRef container) throws ObjectStoreException {
        Standing _ = directory.stream().rollBackTo(container, 0);
        count(container);
    }

    /**
     * Sets aside all that a reverted or cloned site has in a bucket. It cannot tell which of its versions the peer
     * lacks, because a clone may have deleted them there. The peer then lists the bucket, which takes back each version
     * that it has without sending its data. An interrupted call may be repeated.
     */
    void setAsideDiverged(ContainerRef container) throws ObjectStoreException {
        // Unsent changes of metadata are recorded first, with the position that tells whether they conflict.
        var unsent = directory.changeLog().read(Section.SITE_FOLLOWER, container, 1);
        if (unsent instanceof ChangeLog.Feed.Changes(var first) && !first.isEmpty()) {
            Standing _ = directory.stream().rollBackTo(container, first.getFirst().position() - 1);
        }
        if (directory.stream().replicationState(container).position() > 0) {
            Standing _ = directory.stream().rollBackTo(container, 0);
        }
        count(container);
    }

    /** Counts a bucket's divergent writes. It reads the bucket's file, so call it only after a possible change. */
    public void count(ContainerRef container) {
        try {
            // Without the lock, an older count could replace a newer one.
            synchronized (counts) {
                counts.put(container, directory.stream().countLeftBehind(container));
            }
            changes.count(container);
        } catch (ObjectStoreException e) {
            LOG.warn("the left-behind objects of bucket {} could not be counted", container, e);
        }
    }

    /** Counts again after replicated changes, which can set a locked version aside or take one back. */
    public void recount(ContainerRef container) {
        if (counts.getOrDefault(container, 0L) > 0 || changes.hasUnmerged(container)) {
            count(container);
        }
    }

    public void countAll() {
        siteContext.accounts().forEach(
                account -> directory.containersOf(account).forEach(container -> count(container.ref())));
    }

    /** Returns the number of divergent versions at this site. */
    public long localCount() {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Records the number of divergent versions that the peer has reported. */
    void setPeerCount(long number) {
        peerCount = number;
        peerReportedAt = siteContext.clock().instant();
    }

    public long peerCount() {
        return peerCount;
    }

    /** Stops retaining the change log of buckets whose divergent writes are all resolved. */
    public void releaseChangeLogs() throws ObjectStoreException, IOException {
        ChangesSinceFailover.releaseLogs(directory.changeLog(), container -> {
            if (siteContext.isForeign(container)) {
                return false;
            }
            Optional<ContainerName> bucket = directory.findContainer(container).map(ContainerEntry::name);
            var all = new DivergenceQuery(bucket, Optional.empty(), "", Optional.empty());
            return peerRolledBack.test(container) && list(all, Optional.empty()).objects().isEmpty()
                    && changes.list(all, DivergentChangePage.Cursor.START).entries().isEmpty();
        });
    }
}
