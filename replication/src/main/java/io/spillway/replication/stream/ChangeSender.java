package io.spillway.replication.stream;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Item;
import io.spillway.cluster.directory.Section.LateSlot;
import io.spillway.cluster.directory.Section.Standing;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.stream.PeerProgress.Progress;

/**
 * Sends a container's changes to the secondary: object data first, in parallel, then the section that makes it visible.
 * In an ordered bucket a section waits for all its data; in an unordered one, slow objects become late.
 */
public final class ChangeSender {
    /** The name under which the peer site follows the change logs. */
    public static final String FOLLOWER = Section.SITE_FOLLOWER;
    /** An object that is overwritten during this many transfers is marked late. */
    private static final int MAX_ATTEMPTS_PER_OBJECT = 5;

    private final SiteDirectory directory;
    private final Link link;
    private final Timeouts timeouts;
    private final Clock clock;
    private final PeerProgress peer;
    private final SectionSource sections;
    private final BandwidthLimit limit;
    private final BlockedBuckets blocked;
    private final SharedTargets shared;
    /** An ordered section that outlasts a time slice is resumed, because a new one could always need newer data. */
    private final Map<ContainerRef, Section> unfinished = new ConcurrentHashMap<>();
    /** These ordered buckets pin their versions, because an overwrite has probably removed one before it was sent. */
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

    ChangeSender(SiteDirectory directory, ObjectUploader uploader, Link link, Timeouts timeouts, Clock clock,
            PeerProgress peer, SectionSource sections, SharedTargets shared, BandwidthLimit limit) {
        this.shared = shared;
        this.peer = peer;
        this.sections = sections;
        this.limit = limit;
        this.blocked = sections.blocked();
        this.directory = directory;
        this.uploader = uploader;
        this.link = link;
        this.timeouts = timeouts;
        this.clock = clock;
    }

    /** Forgets containers that are deleted or no longer sent. */
    void retainOnly(Set<ContainerRef> containers) {
        forgetAll(container -> !containers.contains(container));
    }

    void forget(ContainerRef container) {
        forgetAll(container::equals);
    }

    private void forgetAll(Predicate<ContainerRef> containers) {
        peer.forget(containers);
        unfinished.keySet().removeIf(containers);
        contended.removeIf(containers);
        sections.forget(containers);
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
    boolean send(ContainerRef container, long targetPosition) throws IOException, ObjectStoreException {
        try {
            boolean done = sendSections(container, targetPosition);
            blocked.releaseUnlessRetried(container, Optional.ofNullable(unfinished.get(container))
                    .map(section -> ObjectUploader.versions(section).keySet()).orElse(Set.of()));
            return done;
        } catch (IOException | ObjectStoreException | RuntimeException e) {
            sections.checkpoints().recordFailure(container);
            throw e;
        } finally {
            uploader.unpin(container);
        }
    }

    private boolean sendSections(ContainerRef container, long targetPosition) throws IOException, ObjectStoreException {
        long begun = System.nanoTime();
        boolean unknown = !peer.all().containsKey(container);
        Progress now = peer.resume(container);
        boolean again = !now.late().isEmpty()
                && (unknown || now.lateSince().plus(timeouts.late).isBefore(clock.instant())
                        || uploader.anyEnded(container));
        List<LateSlot> wanted = again ? now.late() : List.of();
        Map<VersionId, String> unsendable = new HashMap<>(blocked.knownUnsendable(container));
        Map<ObjectKey, Integer> tries = new HashMap<>();
        boolean sentKeys = false;
        boolean repeated = false;
        long received = now.there().received();
        Optional<Section> next = Optional.ofNullable(unfinished.remove(container))
                .filter(section -> section.from() == received && sections.isOrdered(container));
        next = next.isPresent() ? next : sections.next(container, now, wanted, unsendable);
        while (next.isPresent()) {
            Section section = next.get();
            sections.requireApplicable(section);
            boolean inOrder = sections.isOrdered(container);
            boolean mayLackKeys = !sentKeys;
            // Whether the next time slice can resume here, although it will not know which objects failed in this one.
            boolean canYield = false;
            boolean arrived = false;
            boolean lacked = false;
            boolean waits = false;
            if (!repeated && (contended.contains(container) || sections.checkpoints().isDue(container, now.there()))) {
                uploader.pin(container, section);
            }
            uploader.forgetEnded(container);
            limit.awaitSection(section);
            switch (link.send(new Message.ApplySection(container, section, shared.localFingerprints()))) {
                case Message.ContainerState(Standing there, List<LateSlot> _, int _) when Section.lastCommonPosition(
                        section.epochs(),
                        there.epochs()) < there.position() -> {
                    // The peer kept writing after this site was promoted, so it must set those writes aside.
                    now = PeerProgress.parse(link.send(new Message.RollBack(container,
                            Section.lastCommonPosition(section.epochs(), there.epochs()))));
                    wanted = now.late();
                    sections.checkpoints().forget(container::equals);
                }
                case Message.ContainerState(Standing there, List<LateSlot> late, int maxSectionBytes) -> {
                    if (there.equals(now.there())
                            && (section.to() > there.received() || !section.epochs().equals(there.epochs()))) {
                        throw new IOException("the other site is at " + there + " and does not accept " + section.from()
                                + " to " + section.to());
                    }
                    sections.checkpoints().recordAccepted(container, section, now.there(), there);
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
                    peer.recordAccepted(container, section, now);
                    canYield = true;
                }
                case Message.MissingVersions(List<Message.MissingVersion> versions, int streams) -> {
                    Map<VersionId, String> overtaken = inOrder
                            ? Map.of()
                            : overwrittenTooOften(section, versions,
                                    tries);
                    unsendable.putAll(overtaken);
                    List<Message.MissingVersion> sent = versions.stream()
                            .filter(lacking -> !overtaken.containsKey(lacking.version())).toList();
                    uploader.start(container, section, new Message.MissingVersions(sent, streams));
                    if (!contended.contains(container)) {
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
            // The same section is sent again, because a new one would always lack the data of the latest writes.
            repeated = arrived && !repeated && stream().isFollowed(container, FOLLOWER);
            if (repeated) {
                continue;
            }
            boolean applied = canYield && !lacked;
            if (applied && now.there().whole() && now.there().position() >= targetPosition && wanted.isEmpty()) {
                return true;
            }
            next = waits
                    ? Optional.of(sections.shorten(container, section, now, wanted, unsendable))
                    : sections.next(container, now, wanted, unsendable);
            unsendable.values().removeIf(reason -> inOrder && reason.equals(ObjectUploader.IN_TRANSIT_REASON));
            if (canYield && next.isPresent() && System.nanoTime() - begun > timeouts.timeSlice.toNanos()) {
                next.filter(_ -> inOrder && !applied).ifPresent(rest -> unfinished.put(container, rest));
                return false;
            }
        }
        return true;
    }

    /** Fails if data was lost on the line or refused by the secondary, which is no fault of the object. */
    private static void requireNoLineFailure(Section section, Map<VersionId, String> left) throws IOException {
        for (Item.Version version : ObjectUploader.versions(section).values()) {
            String reason = left.getOrDefault(version.version(), ObjectUploader.IN_TRANSIT_REASON);
            if (!reason.equals(ObjectUploader.IN_TRANSIT_REASON) && !reason.equals(Section.SHREDDED_REASON)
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

    private DirectoryStream stream() {
        return directory.stream();
    }

    /** Starts on the bytes of the section after this one, so that the line stays full while this one is committed. */
    private void sendAhead(ContainerRef container, Progress now, Section section)
            throws IOException, ObjectStoreException {
        Optional<Section> ahead = sections.after(container, section, now);
        List<Item.Version> apart = ahead.stream()
                .flatMap(next -> ObjectUploader.versions(next).values().stream())
                .filter(version -> version.metachunks() > 0 && version.body().isEmpty() && version.pointer().isEmpty())
                .toList();
        if (!apart.isEmpty()
                && link.send(new Message.Preview(container, apart,
                        shared.localFingerprints())) instanceof Message.MissingVersions lacks) {
            uploader.start(container, ahead.orElseThrow(), lacks);
        }
    }

}
