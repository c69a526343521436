package io.spillway.replication.failover;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.DivergentChange;
import io.spillway.cluster.directory.DivergentChange.Count;
import io.spillway.cluster.directory.DivergentChange.Scope;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.replication.protocol.DivergenceQuery;
import io.spillway.replication.protocol.DivergentChangePage;
import io.spillway.replication.protocol.DivergentChangePage.Cursor;
import io.spillway.replication.protocol.DivergentChangePage.Entry;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.site.Intervals;
import io.spillway.replication.site.SiteContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata changes that a former primary had not replicated at failover. The primary merges their locks by itself;
 * every change stays listed until an operator takes or drops it.
 */
public final class DivergentChanges {
    private static final Logger LOG = LoggerFactory.getLogger(DivergentChanges.class);
    private static final int PAGE_SIZE = 200;
    /** A page must fit into one message, and bucket settings can be large. */
    private static final int MAX_PAGE_BYTES = 256 << 10;
    private static final DivergenceQuery ALL = new DivergenceQuery(Optional.empty(), Optional.empty(), "",
            Optional.empty());

    private final SiteContext context;
    private final SiteDirectory directory;
    private final Link link;
    private final Peer peer;
    private final DivergentBuckets buckets;
    private final Map<ContainerRef, Count> counts = new ConcurrentHashMap<>();
    private volatile Count peerCount = Count.NONE;

    interface Peer {
        /** Whether a listing includes what the peer keeps. */
        boolean isListed(DivergenceQuery wanted) throws IOException;
    }

    /** The result of taking or dropping a page. */
    public record Resolved(long done, List<Conflict> conflicts, Optional<Cursor> next) {}

    public record Conflict(Entry entry, String reason) {}

    private interface Resolution {
        /** Returns why the change stays, or nothing if it is resolved. */
        Optional<String> apply(Entry entry) throws ObjectStoreException;
    }

    DivergentChanges(SiteContext context, Link link, Peer peer) {
        this.context = context;
        this.directory = context.directory();
        this.link = link;
        this.peer = peer;
        this.buckets = new DivergentBuckets(context);
    }

    /** Lists this site's changes and then, at the primary, those of the secondary. */
    public DivergentChangePage list(DivergenceQuery wanted, Cursor after) throws IOException, ObjectStoreException {
        List<Entry> entries = new ArrayList<>();
        if (after.here()) {
            DivergentChangePage local = page(wanted, after);
            if (local.next().isPresent() || !peer.isListed(wanted)) {
                return local;
            }
            entries.addAll(local.entries());
        }
        DivergentChangePage remote = callPeer(
                new Message.ListChanges(wanted, after.here() ? new Cursor(false, "", 0) : after),
                Message.ChangePage.class).page();
        entries.addAll(remote.entries());
        return new DivergentChangePage(entries, remote.next());
    }

    /** Reads a page of the changes that this site keeps. */
    public DivergentChangePage page(DivergenceQuery wanted, Cursor after) throws ObjectStoreException {
        List<ContainerEntry> containers = context.accounts().stream()
                .flatMap(account -> directory.containersOf(account).stream())
                .filter(container -> wanted.bucket().map(container.name()::equals).orElse(true)
                        && container.name().value().compareTo(after.bucket()) >= 0)
                .sorted(Comparator.comparing(container -> container.name().value())).toList();
        List<Entry> entries = new ArrayList<>();
        int read = 0;
        int bytes = 0;
        for (ContainerEntry container : containers) {
            String name = container.name().value();
            long from = name.equals(after.bucket()) ? after.id() : 0;
            for (DivergentChange change : directory.stream().divergentChanges(container.ref(), from, PAGE_SIZE)) {
                if (wanted.includes(change)) {
                    entries.add(new Entry(after.here(), container, change));
                    bytes += Cbor.encode(change).length;
                }
                if (++read == PAGE_SIZE || bytes > MAX_PAGE_BYTES) {
                    return new DivergentChangePage(entries, Optional.of(new Cursor(after.here(), name, change.id())));
                }
            }
        }
        return new DivergentChangePage(entries, Optional.empty());
    }

    /** Applies a page of changes at this site, which must be the primary. */
    public Resolved recover(DivergenceQuery wanted, Cursor after) throws IOException, ObjectStoreException {
        DivergentChangePage page = list(wanted, after);
        var conflicts = new MetadataConflicts(directory, wanted, page.entries());
        return resolve(page, Scope.ALL, entry -> {
            if (entry.change().settings().isPresent()) {
                return recoverSettings(entry, conflicts);
            }
            if (entry.change().position() == DivergentChange.UNKNOWN_POSITION && isInEffect(entry)) {
                return Optional.empty();
            }
            Optional<String> reason = merge(entry);
            if (reason.isEmpty()) {
                reason = conflicts.findConflict(entry);
            }
            return reason.or(() -> apply(entry, Scope.ALL));
        });
    }

    /** A difference may repeat an unreplicated change that was taken before it. */
    private boolean isInEffect(Entry entry) throws ObjectStoreException {
        DivergentChange change = entry.change();
        return exists(entry.container().ref())
                && directory.findVersionById(entry.container().ref(), change.key().orElseThrow(), change.version())
                        .filter(version -> change.isInEffectAt(version.head())).isPresent();
    }

    private Optional<String> recoverSettings(Entry entry, MetadataConflicts conflicts) {
        try {
            Optional<ContainerRef> here = buckets.find(entry.container());
            if (here.isEmpty() && entry.change().position() == 0) {
                buckets.create(entry.container(), entry.change().settings().orElseThrow());
                return Optional.empty();
            }
            if (here.isPresent() && buckets.settings(here.get()).equals(entry.change().settings().orElseThrow())) {
                return Optional.empty();
            }
            Entry local = new Entry(entry.here(), here.flatMap(directory::findContainer).orElse(entry.container()),
                    entry.change());
            Optional<String> unmerged = merge(local);
            return (unmerged.isPresent() ? unmerged : conflicts.findConflict(local)).or(() -> apply(local, Scope.ALL));
        } catch (IOException | ObjectStoreException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Makes sure that a bucket protects divergent objects as it did at the former primary. If all of the bucket is
     * wanted, its settings are applied now; {@link #recover} settles their entry later.
     *
     * @return why the objects have to stay
     */
    Optional<String> protect(ContainerEntry former, DivergenceQuery wanted) throws IOException, ObjectStoreException {
        var settings = new DivergenceQuery(Optional.of(former.name()), Optional.empty(), "",
                Optional.of(VersionId.NULL));
        List<Entry> entries = new ArrayList<>();
        for (Optional<Cursor> next = Optional.of(Cursor.START); next.isPresent();) {
            DivergentChangePage page = list(settings, next.get());
            entries.addAll(page.entries());
            next = page.next();
        }
        Optional<Entry> latest = entries.stream().filter(entry -> entry.change().settings().isPresent())
                .max(Comparator.comparing(entry -> entry.change().time()));
        if (latest.isEmpty()) {
            return Optional.empty();
        }
        Section.Settings divergent = latest.get().change().settings().orElseThrow();
        Optional<ContainerRef> here = buckets.find(former);
        if (here.isEmpty()) {
            buckets.create(former, divergent);
            return Optional.empty();
        }
        if (wanted.includes(latest.get().change())) {
            Optional<String> _ = recoverSettings(latest.get(), new MetadataConflicts(directory, wanted, entries));
        }
        return buckets.hasPermissions(here.get(), divergent)
                ? Optional.empty()
                : Optional.of("its bucket had other permissions at the former primary; first take or drop those, with:"
                        + " spillway site divergent take " + former.name() + " --settings");
    }

    /** Forgets a page of changes. Their locks are merged first, so dropping lifts none. */
    public Resolved drop(DivergenceQuery wanted, Cursor after) throws IOException, ObjectStoreException {
        return resolve(list(wanted, after), Scope.ALL, this::merge);
    }

    /** Merges locks whenever this site is the primary, until the thread is interrupted. */
    public void mergeLocks() {
        while (Waits.sleep(Intervals.HEARTBEAT)) {
            try {
                Optional<Cursor> next = Optional.of(Cursor.START);
                while (next.isPresent() && total().unmerged() > 0 && isPrimary()) {
                    DivergentChangePage page = list(ALL, next.get());
                    List<Entry> unmerged = page.entries().stream().filter(entry -> entry.change().unmerged()).toList();
                    next = resolve(new DivergentChangePage(unmerged, page.next()), Scope.LOCKS, this::merge).next();
                }
            } catch (IOException | ObjectStoreException | RuntimeException e) {
                // The left-behind alarm reports locks that stay unmerged.
                LOG.debug("Merging the former primary's locks failed; retrying", e);
            }
        }
    }

    private Optional<String> merge(Entry entry) {
        return entry.change().unmerged()
                ? apply(entry, Scope.LOCKS).map(reason -> "its lock is not merged yet: " + reason)
                : Optional.empty();
    }

    private Optional<String> apply(Entry entry, Scope scope) {
        ContainerRef container = entry.container().ref();
        if (!exists(container)) {
            return Optional.of("the bucket does not exist here");
        }
        return switch (directory.stream().applyDivergent(container, entry.change(), scope)) {
            case Outcome.Applied _ -> Optional.empty();
            case Outcome.Refused(Refusal.NoSuchVersion _),Outcome.Refused(Refusal.NoSuchKey _) ->
                Optional.of("the version no longer exists here");
            case Outcome.Refused(Refusal.ConditionFailed _),Outcome.Refused(Refusal.VersionStays _) ->
                Optional.of("the object was written again here");
            case Outcome.Refused(Refusal refusal) -> Optional.of(refusal.reason());
            case Outcome.Unknown(String reason) -> Optional.of(reason);
        };
    }

    private Resolved resolve(DivergentChangePage page, Scope scope, Resolution resolution)
            throws IOException, ObjectStoreException {
        record SiteBucket(boolean here, ContainerRef container) {}
        Map<SiteBucket, List<Long>> done = new HashMap<>();
        List<Conflict> conflicts = new ArrayList<>();
        for (Entry entry : page.entries()) {
            resolution.apply(entry).ifPresentOrElse(reason -> conflicts.add(new Conflict(entry, reason)),
                    () -> done
                            .computeIfAbsent(new SiteBucket(entry.here(), entry.container().ref()),
                                    _ -> new ArrayList<>())
                            .add(entry.change().id()));
        }
        for (var ids : done.entrySet()) {
            var request = new Message.ResolveChanges(ids.getKey().container(), ids.getValue(), scope);
            Message.Ack _ = ids.getKey().here() ? settle(request) : callPeer(request, Message.Ack.class);
        }
        return new Resolved(page.entries().size() - conflicts.size(), conflicts, page.next());
    }

    public Message.Ack settle(Message.ResolveChanges request) throws ObjectStoreException {
        if (exists(request.container())) {
            directory.stream().settleDivergent(request.container(), request.ids(), request.scope());
            count(request.container());
        }
        return new Message.Ack(request.ids().size());
    }

    /** Forgets the bare creation of buckets that the primary turns out to have. */
    public void settleKnown(List<ContainerEntry> atPrimary) throws ObjectStoreException {
        for (ContainerRef container : atPrimary.stream().map(ContainerEntry::ref).filter(counts::containsKey)
                .filter(this::exists).toList()) {
            for (DivergentChange change : directory.stream().divergentChanges(container, 0, 1)) {
                if (change.position() == 0 && change.settings().equals(Optional.of(DivergentChange.UNCONFIGURED))) {
                    var _ = settle(new Message.ResolveChanges(container, List.of(change.id()), Scope.ALL));
                }
            }
        }
    }

    /** Forgets the settings that were set aside with a whole bucket, if the primary has sent the same. */
    public void settleEqual(ContainerRef container, Section.Settings atPrimary) throws ObjectStoreException {
        if (counts.containsKey(container)) {
            List<Long> ids = directory.stream().divergentChanges(container, 0, PAGE_SIZE).stream()
                    .filter(change -> change.position() == 0 && change.settings().equals(Optional.of(atPrimary)))
                    .map(DivergentChange::id).toList();
            if (!ids.isEmpty()) {
                var _ = settle(new Message.ResolveChanges(container, ids, Scope.ALL));
            }
        }
    }

    private <T> T callPeer(Message.SiteRequest request, Class<T> expected) throws IOException {
        Message.Response answer = link.send(request);
        if (!expected.isInstance(answer)) {
            throw new IOException(
                    "the other site: " + (answer instanceof Message.Failed(String reason) ? reason : answer));
        }
        return expected.cast(answer);
    }

    private boolean exists(ContainerRef container) {
        return directory.findContainer(container).filter(entry -> entry.state() != ContainerEntry.State.DRAINING)
                .isPresent();
    }

    private boolean isPrimary() {
        return context.sites().find().filter(site -> site.role() == Role.WRITES).isPresent();
    }

    synchronized void count(ContainerRef container) throws ObjectStoreException {
        counts.put(container, directory.stream().countDivergentChanges(container));
        counts.remove(container, Count.NONE);
    }

    boolean hasUnmerged(ContainerRef container) {
        return counts.getOrDefault(container, Count.NONE).unmerged() > 0;
    }

    void setPeerCount(Count count) {
        peerCount = count;
    }

    Count localCount() {
        counts.keySet().removeIf(container -> !exists(container));
        return counts.values().stream().reduce(Count.NONE, Count::plus);
    }

    /** Counts this site's changes and, at the primary, those of the secondary. */
    public Count total() {
        return localCount().plus(isPrimary() ? peerCount : Count.NONE);
    }
}
