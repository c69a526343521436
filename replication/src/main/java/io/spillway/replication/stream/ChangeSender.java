package io.spillway.replication.stream;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Feed;
import io.spillway.cluster.api.change.ChangeLog.Mark;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Ask;
import io.spillway.cluster.directory.Section.Check;
import io.spillway.cluster.directory.Section.Item;
import io.spillway.cluster.directory.Section.LateSlot;
import io.spillway.cluster.directory.Section.Standing;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.status.VerificationReport.OfBucket;

/**
 * Sends a container's changes to the secondary: object data first, in parallel, then the section that makes it visible.
 * In an ordered bucket a section waits for all its data; in an unordered one, slow objects become late.
 */
public final class ChangeSender {
    /** The name under which the peer site follows the change logs. */
    public static final String FOLLOWER = Section.SITE_FOLLOWER;
    /** No key of more than one character sorts before this one. */
    private static final String LOWEST_KEY = "\u0001";
    /** An object that is overwritten during this many transfers is marked late. */
    private static final int MAX_ATTEMPTS_PER_OBJECT = 5;
    /** If this many slots differ, they fit in a few sections. */
    private static final int COMPARE_BATCH_SIZE = 1_000;
    /** Bounds the attempts to catch both sites at the same position while clients write. */
    private static final int MAX_COMPARE_ATTEMPTS = 1_000;

    private final SiteDirectory directory;
    private final Link link;
    private final Timeouts timeouts;
    private final Clock clock;
    private final Predicate<ContainerRef> ordered;
    private final BandwidthLimit limit;
    private final BlockedBuckets blocked;
    private final RewriteCache rewrites;
    private final SharedTargets shared;
    private final Map<ContainerRef, Progress> progress = new ConcurrentHashMap<>();
    /** Where each container's last listing ended; empty at the container's end. */
    private final Map<ContainerRef, Optional<Mark>> listingEnds = new ConcurrentHashMap<>();
    /** The containers whose initial sync started from nothing and is not complete yet. */
    private final Set<ContainerRef> firstSyncs = ConcurrentHashMap.newKeySet();
    /** This site's targets at the time when each container's remote references were last compared with the peer's. */
    private final Map<ContainerRef, Set<String>> comparedTargets = new ConcurrentHashMap<>();
    /** The sections of ordered buckets whose data outlasted a time slice. A new one could name newer data for ever. */
    private final Map<ContainerRef, Section> unfinished = new ConcurrentHashMap<>();
    /** The ordered buckets whose last section named a version that could not be read, mostly after an overwrite. */
    private final Set<ContainerRef> contended = ConcurrentHashMap.newKeySet();
    private final ObjectUploader uploader;

    /**
     * The timeouts of replication.
     *
     * @param bytes until a section of an unordered bucket is sent without an object's data
     * @param late until a failed object is retried
     * @param silence until the peer counts as unreachable
     * @param timeSlice until a container with more to send yields to others
     * @param answer until a call to the peer fails
     * @param large the size in bytes from which an object is sent separately, so that it blocks no smaller one
     */
    public record Timeouts(Duration bytes, Duration late, Duration silence, Duration timeSlice, Duration answer,
            long large) {
        public static final Timeouts DEFAULT = new Timeouts(Duration.ofSeconds(10), Duration.ofSeconds(30),
                Duration.ofSeconds(5), Duration.ofSeconds(10), Duration.ofSeconds(30), 16 << 20);
    }

    /**
     * A container's replication state at the peer.
     *
     * @param late the first slots whose data it lacks
     * @param lateSince when they were last tried
     * @param maxSectionBytes the maximum bytes of a section
     */
    record Progress(Standing there, List<LateSlot> late, Instant lateSince, int maxSectionBytes) {
        boolean isFullySynced() {
            return there.whole() && late.isEmpty();
        }
    }

    /** Which targets this site and the other one have. */
    interface SharedTargets {
        /** Returns the fingerprints of this site's targets. */
        Set<String> localFingerprints();

        /**
         * Returns the fingerprints of the targets that both sites read, by name; empty until the peer has reported its
         * own.
         */
        Optional<Map<String, String>> commonFingerprints();

        /** Sends the account keys for shared targets and for server-side encryption. */
        void sendKeys() throws IOException;
    }

    /** The format level that the peer last reported. */
    private volatile int peerLevel = FormatLevel.BASE.number();

    /**
     * @param ordered whether a container's changes wait for the bytes of those before them, however long that takes
     */
    ChangeSender(SiteDirectory directory, ObjectUploader uploader, Link link, Timeouts timeouts, Clock clock,
            Predicate<ContainerRef> ordered, SharedTargets shared, BandwidthLimit limit) {
        this.shared = shared;
        this.ordered = ordered;
        this.limit = limit;
        this.rewrites = new RewriteCache(directory);
        this.blocked = new BlockedBuckets(directory, clock, timeouts.late);
        this.directory = directory;
        this.uploader = uploader;
        this.link = link;
        this.timeouts = timeouts;
        this.clock = clock;
    }

    /** A live view: a round looks up each bucket in it. */
    Map<ContainerRef, Progress> progress() {
        return Collections.unmodifiableMap(progress);
    }

    BlockedBuckets blocked() {
        return blocked;
    }

    /** Forgets containers that are deleted or no longer sent. */
    void retainOnly(Set<ContainerRef> containers) {
        forgetAll(container -> !containers.contains(container));
    }

    void forget(ContainerRef container) {
        forgetAll(container::equals);
    }

    private void forgetAll(Predicate<ContainerRef> containers) {
        progress.keySet().removeIf(containers);
        firstSyncs.removeIf(containers);
        unfinished.keySet().removeIf(containers);
        contended.removeIf(containers);
        blocked.release(containers);
        rewrites.forget(containers);
        uploader.cancel(containers);
    }

    /**
     * Sends a container's pending changes for one time slice, on one thread per container. Later writes wait for the
     * next slice, so that they are batched and a busy container blocks no other.
     *
     * @return whether everything was sent
     */
    boolean send(ContainerRef container) throws IOException, ObjectStoreException {
        return send(container, directory.stream().replicationState(container).position());
    }

    /** @param targetPosition the position at which sending may stop */
    private boolean send(ContainerRef container, long targetPosition) throws IOException, ObjectStoreException {
        try {
            boolean done = sendSections(container, targetPosition);
            blocked.releaseUnlessRetried(container, Optional.ofNullable(unfinished.get(container))
                    .map(section -> ObjectUploader.versions(section).keySet()).orElse(Set.of()));
            return done;
        } finally {
            uploader.unpin(container);
        }
    }

    private boolean sendSections(ContainerRef container, long targetPosition) throws IOException, ObjectStoreException {
        long begun = System.nanoTime();
        Progress before = progress.get(container);
        Progress now = before == null ? fetchProgress(container) : before;
        boolean points = pointsToTargets();
        if (shared.commonFingerprints().isPresent() && stream().mayReferenceTargets(container, FOLLOWER) != points
                || before == null && (points || isUnacknowledged(container, now.there()))) {
            // The peer may have divergent writes, so acknowledge only the common position.
            acknowledge(container, now.there(),
                    Section.lastCommonPosition(now.there().epochs(), stream().replicationState(container).epochs()));
        }
        boolean again = !now.late().isEmpty()
                && (before == null || now.lateSince().plus(timeouts.late).isBefore(clock.instant())
                        || uploader.anyEnded(container));
        List<LateSlot> wanted = again ? now.late() : List.of();
        Map<VersionId, String> unsendable = new HashMap<>(blocked.knownUnsendable(container));
        Map<ObjectKey, Integer> tries = new HashMap<>();
        boolean sentKeys = false;
        boolean repeated = false;
        long received = now.there().received();
        Optional<Section> next = Optional.ofNullable(unfinished.remove(container))
                .filter(section -> section.from() == received && ordered.test(container));
        next = next.isPresent() ? next : nextSection(container, ask(container, now, wanted, unsendable));
        while (next.isPresent()) {
            Section section = next.get();
            requireLevel(section);
            boolean inOrder = ordered.test(container);
            boolean mayLackKeys = !sentKeys;
            // Whether the next time slice can resume here, although it will not know which objects failed in this one.
            boolean canYield = false;
            boolean arrived = false;
            boolean lacked = false;
            boolean waits = false;
            if (contended.contains(container) && !repeated) {
                uploader.pin(container, section);
            }
            uploader.forgetEnded(container);
            limit.awaitSection(section);
            switch (link.send(new Message.ApplySection(container, section, shared.localFingerprints()))) {
                case Message.ContainerState(Standing there, List<LateSlot> _, int _) when Section.lastCommonPosition(
                        section.epochs(),
                        there.epochs()) < there.position() -> {
                    // The peer kept writing after this site was promoted, so it must set those writes aside.
                    now = progress(link.send(new Message.RollBack(container,
                            Section.lastCommonPosition(section.epochs(), there.epochs()))));
                    wanted = now.late();
                }
                case Message.ContainerState(Standing there, List<LateSlot> late, int maxSectionBytes) -> {
                    if (there.equals(now.there())
                            && (section.to() > there.received() || !section.epochs().equals(there.epochs()))) {
                        throw new IOException("the other site is at " + there + " and does not accept " + section.from()
                                + " to " + section.to());
                    }
                    // There may be more late slots than one response lists.
                    boolean fewer = !wanted.isEmpty() && there.late() < now.there().late();
                    Instant tried = fewer ? Instant.EPOCH : clock.instant();
                    now = new Progress(there, late, wanted.isEmpty() ? now.lateSince() : tried, maxSectionBytes);
                    wanted = fewer ? late : List.of();
                    unsendable.clear();
                    tries.clear();
                    contended.remove(container);
                    blocked.release(container::equals);
                    uploader.unpin(container);
                    section.stretch().ifPresent(told -> listingEnds.put(container, told.last()));
                    // A switchover must see the late objects before it sees an empty backlog.
                    recordProgress(container, now);
                    acknowledge(container, there, there.position());
                    canYield = true;
                }
                case Message.MissingVersions(List<Message.MissingVersion> versions, Optional<Integer> streams) -> {
                    Map<VersionId, String> overtaken = inOrder
                            ? Map.of()
                            : overwrittenTooOften(section, versions,
                                    tries);
                    unsendable.putAll(overtaken);
                    List<Message.MissingVersion> sent = versions.stream()
                            .filter(lacking -> !overtaken.containsKey(lacking.version())).toList();
                    uploader.start(container, section, new Message.MissingVersions(sent, streams));
                    if (streams.isPresent() && !contended.contains(container)) {
                        sendAhead(container, now, section);
                    }
                    Map<VersionId, String> left = uploader.await(sent, inOrder ? timeouts.timeSlice : timeouts.bytes);
                    arrived = left.isEmpty() && overtaken.isEmpty();
                    lacked = true;
                    unsendable.putAll(left);
                    if (inOrder) {
                        requireNoLineFailure(section, left);
                        canYield = true;
                        waits = left.containsValue(ObjectUploader.IN_TRANSIT_REASON);
                        if (!arrived && !waits || repeated) {
                            contended.add(container);
                        }
                    }
                }
                case Message.Unreadable _ when mayLackKeys -> {
                    shared.sendKeys();
                    sentKeys = true;
                }
                case Message.Unreadable(List<Message.Reason> versions) ->
                    versions.forEach(each -> unsendable.put(each.version(), each.reason()));
                case Message.Failed(String reason) -> throw new IOException(reason);
                case Message.Response other ->
                    throw new IOException("the other site answered a section with " + other);
            }
            // A new section would lack the bytes of what clients have written meanwhile, again and again.
            repeated = arrived && !repeated && stream().isFollowed(container, FOLLOWER);
            if (repeated) {
                continue;
            }
            boolean applied = canYield && !lacked;
            if (applied && now.there().whole() && now.there().position() >= targetPosition && wanted.isEmpty()) {
                return true;
            }
            Ask ask = ask(container, now, wanted, unsendable);
            next = waits
                    ? Optional.of(withoutWaiting(container, ask, section).orElse(section))
                    : nextSection(container, ask);
            unsendable.values().removeIf(reason -> inOrder && reason.equals(ObjectUploader.IN_TRANSIT_REASON));
            if (canYield && next.isPresent() && System.nanoTime() - begun > timeouts.timeSlice.toNanos()) {
                next.filter(_ -> inOrder && !applied).ifPresent(rest -> unfinished.put(container, rest));
                return false;
            }
        }
        return true;
    }

    /** Returns the start of a section up to the first object that is still on its way, if that can be shown alone. */
    private Optional<Section> withoutWaiting(ContainerRef container, Ask ask, Section section)
            throws ObjectStoreException {
        return stream().nextSection(container, ask).filter(
                start -> start.blocker(ask).isEmpty() && start.showAt().isEmpty() && start.to() <= section.to());
    }

    /** Fails if data was lost on the line or refused by the secondary, which is no fault of the object. */
    private static void requireNoLineFailure(Section section, Map<VersionId, String> left) throws IOException {
        for (Item.Version version : ObjectUploader.versions(section).values()) {
            String reason = left.getOrDefault(version.version(), ObjectUploader.IN_TRANSIT_REASON);
            if (!reason.equals(ObjectUploader.IN_TRANSIT_REASON)
                    && !reason.startsWith(ObjectUploader.UNREADABLE_REASON)) {
                throw new IOException("it waits for " + version.key() + ": " + reason);
            }
        }
    }

    /** Returns the versions that are overwritten faster than they can be sent, so that they block no others. */
    private static Map<VersionId, String> overwrittenTooOften(Section section, List<Message.MissingVersion> versions,
            Map<ObjectKey, Integer> tries) {
        Set<VersionId> lacking = versions.stream().map(Message.MissingVersion::version).collect(Collectors.toSet());
        Map<VersionId, String> overtaken = new HashMap<>();
        for (Item item : section.items()) {
            if (item instanceof Item.Version version && lacking.contains(version.version())
                    && tries.merge(version.key(), 1, Integer::sum) > MAX_ATTEMPTS_PER_OBJECT) {
                overtaken.put(version.version(), "it is overwritten faster than it can be sent");
            }
        }
        return overtaken;
    }

    private boolean pointsToTargets() {
        return shared.commonFingerprints().filter(both -> !both.isEmpty()).isPresent();
    }

    private DirectoryStream stream() {
        return directory.stream();
    }

    /**
     * Records the peer's position. From then on, remote objects are retained while the peer needs them; before, it gets
     * no pointers.
     *
     * @param common the last position in both sites' shared history
     */
    private void acknowledge(ContainerRef container, Standing there, long common) throws ObjectStoreException {
        Optional<Map<String, String>> both = shared.commonFingerprints();
        long position = Math.min(common, there.position());
        try {
            if (both.isEmpty()) {
                directory.changeLog().acknowledge(FOLLOWER, container, position);
            } else {
                stream().acknowledge(container, FOLLOWER, position, !both.get().isEmpty(), there.whole()
                        && there.late() == 0 && common >= there.position() && knowsPointers(container, there));
            }
        } catch (ObjectStoreException e) {
            // The next send then asks the peer for its position, and repeats the acknowledgement.
            progress.remove(container);
            throw e;
        }
    }

    /** Returns whether the change log still keeps a change that the peer has applied. */
    private boolean isUnacknowledged(ContainerRef container, Standing there) throws ObjectStoreException {
        return directory.changeLog().read(FOLLOWER, container, 1) instanceof Feed.Changes<Change>(var next)
                && !next.isEmpty() && next.getFirst().position() <= there.position();
    }

    /**
     * A former primary may reference remote objects whose content this site stores locally. Nothing here retains those,
     * so none is deleted until the sites have been compared.
     */
    private boolean knowsPointers(ContainerRef container, Standing there) {
        return there.epochs().size() < 2 || shared.localFingerprints().equals(comparedTargets.get(container));
    }

    /** Compares a container after a role change, if the sites share a target. The caller must be its only sender. */
    void comparePointers(ContainerRef container) throws IOException, ObjectStoreException {
        if (pointsToTargets() && !knowsPointers(container, knownProgress(container).there())) {
            String name = directory.findContainer(container).map(entry -> entry.name().value())
                    .orElse(container.value());
            OfBucket _ = compare(container, name, /* withReads= */ false);
        }
    }

    /** Compares a container with the peer's, and resends what differs. The caller must be its only sender. */
    OfBucket compare(ContainerRef container, String name, boolean withReads) throws IOException, ObjectStoreException {
        // Equal ciphertext is useless to a secondary that has lost a key file.
        shared.sendKeys();
        Optional<Mark> after = Optional.empty();
        long slots = 0;
        long bytes = 0;
        long mended = 0;
        Set<String> targets = shared.localFingerprints();
        boolean points = pointsToTargets();
        Compared pair;
        do {
            pair = compare(container, after);
            if (!pair.equal()) {
                mended++;
                resendRange(container, after, pair.here.stretch().last());
                pair = compare(container, after);
                if (!pair.equal() && knownProgress(container).late().isEmpty()) {
                    throw new IOException("bucket " + name + " still differs after "
                            + after.map(mark -> mark.key().value()).orElse("its beginning")
                            + " although it was sent again, which is a bug; please report it");
                }
            }
            boolean lacksExemptions = peerLevel >= FormatLevel.V25.number()
                    && (!pair.here.exemptions().equals(pair.there.exemptions())
                            || withReads && !pair.here.reads().equals(pair.there.reads()));
            if (pair.equal() && (lacksExemptions || points && pair.peerHasMorePointers())) {
                resendRange(container, after.isPresent() ? after : markBeforeFirst(container),
                        pair.here.stretch().last());
            }
            slots += pair.here.slots();
            bytes += pair.here.bytes();
            after = pair.here.stretch().last();
        } while (after.isPresent());
        if (points) {
            // Any remote object that only the peer still references is outside this site's targets, or late.
            comparedTargets.put(container, targets);
            acknowledge(container, knownProgress(container).there(), knownProgress(container).there().position());
        }
        return new OfBucket(name, pair.here.position(), slots, bytes, mended, knownProgress(container).there().late());
    }

    private record Compared(Check here, Check there) {
        boolean equal() {
            return here.digest().equals(there.digest()) && (here.settings().isEmpty() || there.settings().isEmpty()
                    || here.settings().equals(there.settings()));
        }

        /**
         * Returns whether the peer reads from a target some data that this site stores locally. Resending the range
         * gives it that data.
         */
        boolean peerHasMorePointers() {
            return there.remote() > here.remote();
        }
    }

    /** Returns a mark before the container's first slot. */
    private Optional<Mark> markBeforeFirst(ContainerRef container) throws ObjectStoreException {
        return directory.changeLog().listVersions(container, Optional.empty(), 1).slots().stream().findFirst()
                .map(held -> held.slot().key().value())
                .map(key -> key.substring(0, key.offsetByCodePoints(key.length(), -1)))
                .map(shorter -> new Mark(new ObjectKey(shorter.isEmpty() ? LOWEST_KEY : shorter), 0));
    }

    /** Resends the slots between two marks, in as many sections as needed. */
    private void resendRange(ContainerRef container, Optional<Mark> from, Optional<Mark> to)
            throws IOException, ObjectStoreException {
        Optional<Mark> at = from;
        for (int i = 0; i < MAX_COMPARE_ATTEMPTS; i++) {
            Progress known = knownProgress(container);
            Standing there = known.there();
            listingEnds.remove(container);
            progress.put(container, new Progress(new Standing(there.epochs(), there.position(), /* whole= */ false, at,
                    there.late(), there.complete(), there.deferredTo()), known.late(), Instant.EPOCH,
                    known.maxSectionBytes()));
            while (!send(container)) {
                // There is no need to yield, since no other container waits for this thread.
            }
            Optional<Mark> end = listingEnds.get(container);
            // Without an end mark, pending changes were sent instead of the listing.
            if (end != null && (end.isEmpty() || to.isPresent() && !isBefore(end.get(), to.get()))) {
                return;
            }
            at = end == null ? at : end;
        }
        throw new IOException("part of the bucket could not be resent, because it changes continuously");
    }

    /** Slots sort by key, and newest first within a key. */
    private static boolean isBefore(Mark one, Mark other) {
        int keys = Arrays.compareUnsigned(one.key().utf8(), other.key().utf8());
        return keys < 0 || keys == 0 && one.position() > other.position();
    }

    private Progress knownProgress(ContainerRef container) throws IOException {
        Progress known = progress.get(container);
        return known == null ? fetchProgress(container) : known;
    }

    /** Compares a range with both sites at the same position, so that concurrent writes do not show as differences. */
    private Compared compare(ContainerRef container, Optional<Mark> after) throws IOException, ObjectStoreException {
        for (int i = 0; i < MAX_COMPARE_ATTEMPTS; i++) {
            while (!send(container, Long.MAX_VALUE)) {
                // There is no need to yield, since no other container waits for this thread.
            }
            Check here = directory.stream().digestVersions(container, after, COMPARE_BATCH_SIZE);
            if (here.position() == knownProgress(container).there().position()
                    && link.send(new Message.Compare(container, here)) instanceof Message.Compared(Check there)
                    && there.position() == here.position()) {
                return new Compared(here, there);
            }
        }
        throw new IOException("the two sites could not be compared: one does not answer, or the bucket changes"
                + " continuously");
    }

    private Progress fetchProgress(ContainerRef container) throws IOException {
        Progress known = progress(link.send(new Message.GetContainerState(container)));
        recordProgress(container, known);
        return known;
    }

    private void recordProgress(ContainerRef container, Progress answered) {
        if (answered.there().whole()) {
            firstSyncs.remove(container);
        } else if (answered.there().position() == 0) {
            firstSyncs.add(container);
        }
        progress.put(container, answered);
    }

    private static Progress progress(Message.Response answer) throws IOException {
        return switch (answer) {
            case Message.ContainerState(Standing there, List<LateSlot> late, int maxSectionBytes) ->
                new Progress(there, late, Instant.EPOCH, maxSectionBytes);
            case Message.Failed(String reason) -> throw new IOException(reason);
            case Message.Response other -> throw new IOException("the other site answered " + other);
        };
    }

    /** @throws IOException if the bucket is ordered, and its next object cannot be sent */
    private Optional<Section> nextSection(ContainerRef container, Ask ask) throws IOException, ObjectStoreException {
        Optional<Section> next = stream().nextSection(container, ask);
        Optional<Item.Late> blocker = next.flatMap(section -> section.blocker(ask));
        if (blocker.isPresent()) {
            throw blocked.block(container, blocker.get(), ask.unsendable());
        }
        return next;
    }

    private Ask ask(ContainerRef container, Progress now, List<LateSlot> wanted, Map<VersionId, String> unsendable)
            throws ObjectStoreException {
        boolean inOrder = ordered.test(container);
        Map<String, String> readable = shared.commonFingerprints().orElse(Map.of());
        // Deletes overtake omitted writes. That would damage a copy that is only being listed again.
        boolean mayOmit = firstSyncs.contains(container) && bothHave(FormatLevel.V25);
        return new Ask(FOLLOWER, now.there(), wanted, unsendable, readable, now.maxSectionBytes(),
                uploader.sectionDataBytes(), Optional.of(true).filter(_ -> mayOmit),
                Optional.of(bothHave(FormatLevel.V27) ? Section.Order.DEFER : Section.Order.MARK_LATE)
                        .filter(_ -> inOrder),
                inOrder ? rewrites.find(container, now.there()) : Optional.empty());
    }

    private boolean bothHave(FormatLevel level) {
        return peerLevel >= level.number() && directory.levels().current().isAtLeast(level);
    }

    /** Starts on the bytes of the section after this one, so that the line stays full while this one is committed. */
    private void sendAhead(ContainerRef container, Progress now, Section section)
            throws IOException, ObjectStoreException {
        Standing there = now.there();
        Optional<Mark> seeded = section.stretch().map(Section.Stretch::last).orElse(there.seeded());
        Standing then = new Standing(section.epochs(), section.to(),
                section.stretch().isPresent() ? seeded.isEmpty() : there.whole(), seeded, 0, section.complete(),
                Optional.empty());
        Optional<Section> ahead = stream().nextSection(container, ask(container,
                new Progress(then, List.of(), now.lateSince(), now.maxSectionBytes()), List.of(), Map.of()));
        List<Item.Version> apart = ahead.filter(next -> next.minimumLevel().number() <= peerLevel).stream()
                .flatMap(next -> ObjectUploader.versions(next).values().stream())
                .filter(version -> version.metachunks() > 0 && version.body().isEmpty() && version.pointer().isEmpty())
                .toList();
        if (!apart.isEmpty()
                && link.send(new Message.Preview(container, apart,
                        shared.localFingerprints())) instanceof Message.MissingVersions lacks) {
            uploader.start(container, ahead.orElseThrow(), lacks);
        }
    }

    void setPeerLevel(int level) {
        peerLevel = level;
    }

    /** An older site would drop what it does not know, and count as complete. */
    private void requireLevel(Section section) throws IOException {
        int needed = section.minimumLevel().number();
        if (peerLevel < needed) {
            throw new IOException(
                    "the bucket has objects or settings of format level " + needed + ", and the other site has level "
                            + peerLevel + "; upgrade that site, then run there: spillway cluster upgrade finish");
        }
    }
}
