package io.spillway.replication.stream;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectCommand.BeginWrite;
import io.spillway.cluster.directory.ObjectCommand.StageMetachunks;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Check;
import io.spillway.cluster.directory.Section.Item;
import io.spillway.cluster.directory.Section.Pointer;
import io.spillway.cluster.directory.Section.Standing;
import io.spillway.cluster.directory.StreamCommand.Arrived;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream.IncomingWrite;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.cluster.store.ArrivingChunks;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.site.LocalTargets;

/** Applies the primary's container changes at the secondary. */
public final class ChangeReceiver {
    private static final int MAX_LATE_SLOTS_PER_RESPONSE = 100;

    private final SiteDirectory directory;
    private final DirectoryStream stream;
    private final ArrivingChunks chunks;
    private final PieceReceiver pieces;
    private final PointerVerifier pointerVerifier;
    private final LocalTargets localTargets;
    private final NamespaceName namespace;
    private final AnnouncedCoverage coverage;
    private final BucketAdopter buckets;

    public ChangeReceiver(NamespaceName namespace, ClusterNode node, PointerVerifier pointerVerifier,
            LocalTargets localTargets) {
        this.directory = node.directory();
        this.stream = directory.stream();
        this.chunks = node.arriving();
        this.pieces = new PieceReceiver(directory, chunks);
        this.pointerVerifier = pointerVerifier;
        this.localTargets = localTargets;
        this.namespace = namespace;
        this.coverage = new AnnouncedCoverage(directory, namespace);
        this.buckets = new BucketAdopter(namespace, directory, stream, chunks, coverage);
    }

    private interface RequestHandler {
        Message.Response run() throws ObjectStoreException;
    }

    /**
     * Runs a request if its container is replicated here. The primary may name one that is not created yet, whose file
     * would look lost.
     */
    private Message.Response inReplicatedContainer(ContainerRef container, RequestHandler work) {
        try {
            if (!buckets.isHere(container)) {
                return new Message.Failed("the bucket has not been created at the secondary yet");
            }
            return isShared(container)
                    ? work.run()
                    : new Message.Failed("that bucket is not replicated there");
        } catch (ObjectStoreException e) {
            return failed(e);
        }
    }

    /** Returns whether a container accepts replicated changes here. */
    public boolean isShared(ContainerRef container) throws ObjectStoreException {
        return !stream.isWriting(container);
    }

    /** Returns the accounts that have a bucket replicated from the peer. */
    public Set<AccountName> sharedAccounts() {
        return buckets.accounts().stream()
                .filter(account -> directory.containersOf(account).stream()
                        .anyMatch(container -> !buckets.isOwn(container.ref())))
                .collect(Collectors.toCollection(HashSet::new));
    }

    public Message.Response reportState(ContainerRef container) {
        return inReplicatedContainer(container, () -> stateResponse(container, stream.replicationState(container)));
    }

    private Message.Response stateResponse(ContainerRef container, Standing there) throws ObjectStoreException {
        return new Message.ContainerState(there,
                there.late() == 0
                        ? List.of()
                        : stream.lateSlots(container, Optional.empty(),
                                MAX_LATE_SLOTS_PER_RESPONSE),
                stream.sectionBytes());
    }

    private static Message.Failed failed(ObjectStoreException e) {
        return new Message.Failed(String.valueOf(e.getMessage()));
    }

    /**
     * Applies a section, or reports the data that must come first.
     *
     * @param targets the fingerprints of the targets in which the primary may delete
     */
    public Message.Response receive(ContainerRef container, Section section, Set<String> targets) {
        return inReplicatedContainer(container, () -> {
            List<Message.Reason> keyless = section.items().stream().flatMap(item -> missingKey(item).stream()).toList();
            if (!keyless.isEmpty()) {
                return new Message.Unreadable(keyless);
            }
            List<Arrived> arrived = new ArrayList<>();
            List<Message.MissingVersion> lacking = new ArrayList<>();
            List<Item.Version> pointed = new ArrayList<>();
            for (Item item : section.items()) {
                if (item instanceof Item.Version version && version.metachunks() > 0) {
                    Optional<Metachunk> held = firstMetachunk(container, version);
                    if (version.pointer().isPresent()) {
                        if (!version.pointer().get().first().equals(held.orElse(null))) {
                            pointed.add(version);
                        }
                    } else if (version.body().isEmpty()
                            && held.filter(metachunk -> isSafeFromDeletion(metachunk, targets)).isEmpty()) {
                        classifyVersion(container, version, arrived, lacking);
                    }
                }
            }
            List<Message.Reason> unreadable = unreadable(pointed);
            if (!unreadable.isEmpty()) {
                return new Message.Unreadable(unreadable);
            }
            for (Item.Version version : pointed) {
                if (version.metachunks() > 1) {
                    classifyVersion(container, version, arrived, lacking);
                }
            }
            if (!lacking.isEmpty()) {
                return new Message.MissingVersions(lacking, Message.Pieces.STREAMS);
            }
            Standing there = stream.applySection(container, section, pieces.stageOverflow(container, section, arrived));
            arrived.forEach(each -> chunks.markCommitted(container, each.write()));
            return stateResponse(container, there);
        });
    }

    public Message.Response preview(Message.Preview preview) {
        return inReplicatedContainer(preview.container(), () -> {
            List<Message.MissingVersion> lacking = new ArrayList<>();
            for (Item.Version version : preview.versions()) {
                if (firstMetachunk(preview.container(), version).filter(held -> isSafeFromDeletion(held,
                        preview.targets())).isEmpty()) {
                    classifyVersion(preview.container(), version, new ArrayList<>(), lacking);
                }
            }
            return new Message.MissingVersions(lacking, Message.Pieces.STREAMS);
        });
    }

    public Message.Response receive(Message.Pieces message) {
        return inReplicatedContainer(message.container(), () -> pieces.receive(message));
    }

    /** A version must not count as replicated while this site cannot decrypt it. */
    private Optional<Message.Reason> missingKey(Item item) {
        if (!(item instanceof Item.Version version)) {
            return Optional.empty();
        }
        return Envelope.of(version.head().attributes()).flatMap(Envelope::builtInKeyId).filter(localTargets::lacksKey)
                .map(id -> new Message.Reason(version.version(),
                        "its encryption key has not arrived; if that lasts, put back encryption/"
                                + id + ".key in the primary's data directory and restart it"));
    }

    /** Returns the first metachunk of a version, if this site has the version. */
    private Optional<Metachunk> firstMetachunk(ContainerRef container, Item.Version version)
            throws ObjectStoreException {
        return directory.findIncludingExpired(container, version.key(), version.version()).isPresent()
                || version.origin().isPresent()
                        && directory.findIncludingExpired(container, version.origin().get(), version.version())
                                .isPresent()
                                        ? directory.metachunks(container, version.version(), 0, 1).stream().findFirst()
                                        : Optional.empty();
    }

    /**
     * Returns false for data in a target where the primary may delete. If the primary stores that object locally, this
     * site needs its bytes too.
     */
    private static boolean isSafeFromDeletion(Metachunk held, Set<String> targets) {
        return !(held.location() instanceof Location.Remote(RemoteCopy copy)
                && Stream.of(copy.fingerprint().split("\\+", -1)).anyMatch(targets::contains));
    }

    private List<Message.Reason> unreadable(List<Item.Version> pointed) {
        Map<RemoteObject, Pointer> pointers = new HashMap<>();
        pointed.forEach(version -> version.pointer().ifPresent(pointer -> pointers.put(pointer.object(), pointer)));
        Map<RemoteObject, String> problems = pointerVerifier.findUnreadable(pointers);
        return pointed.stream()
                .flatMap(version -> Optional.ofNullable(problems.get(version.pointer().orElseThrow().object()))
                        .map(problem -> new Message.Reason(version.version(), problem)).stream())
                .toList();
    }

    /** Stages the target locations of a version's next metachunks. */
    public Message.Response receive(Message.RemoteLocations places) {
        return inReplicatedContainer(places.container(), () -> {
            if (!places.metachunks().stream().allMatch(place -> place.location() instanceof Location.Remote)) {
                // Local locations would be mistaken for data on this site's volumes.
                return new Message.Failed("only locations in a target can be replicated");
            }
            IncomingWrite arrival = stream.incomingWrite(places.container(), places.version());
            if (!arrival.begun()) {
                Outcome.Applied _ = directory
                        .propose(new BeginWrite(places.container(), arrival.write(), places.key())).applied();
            }
            Outcome.Applied _ = directory
                    .propose(new StageMetachunks(places.container(), arrival.write(), places.metachunks())).applied();
            return new Message.Ack(stream.incomingWrite(places.container(), places.version()).staged());
        });
    }

    private void classifyVersion(ContainerRef container, Item.Version version, List<Arrived> arrived,
            List<Message.MissingVersion> lacking) throws ObjectStoreException {
        IncomingWrite arrival = stream.incomingWrite(container, version.version());
        Optional<Metachunk> waiting = version.metachunks() == 1
                ? chunks.findUncommitted(container, arrival.write())
                : Optional.empty();
        if (waiting.isPresent() || arrival.staged() == version.metachunks()) {
            arrived.add(new Arrived(version.version(), arrival.write(), waiting.stream().toList()));
        } else {
            lacking.add(new Message.MissingVersion(version.version(), arrival.staged()));
        }
    }

    public Message.Response readForBackfill(Message.FetchLateVersion wanted) {
        return inReplicatedContainer(wanted.container(), () -> {
            Optional<Item.Version> version = stream.readSlot(wanted.container(), wanted.key(), wanted.slot());
            if (version.filter(found -> Envelope.isIn(found.head().attributes())).isEmpty()) {
                return new Message.LateVersion(version, Optional.empty());
            }
            return new Message.LateVersion(version, directory.findContainer(wanted.container())
                    .map(entry -> localTargets.sseKeys(Set.of(entry.account()))));
        });
    }

    /** Supplies the data of a version that this site lacks. */
    interface PieceSource {
        Message.Bytes fetch(Message.FetchLateBytes wanted) throws IOException;
    }

    /** Stores a missing version in a container for which this site is primary. */
    void receive(ContainerRef container, Item.Version version, PieceSource source) throws IOException,
            ObjectStoreException {
        if (missingKey(version).isPresent()) {
            // It stays late, because only a backfill brings keys from the former primary.
            return;
        }
        List<Arrived> arrived = new ArrayList<>();
        if (version.body().isEmpty() && version.metachunks() > 0) {
            long offset = 0;
            while (offset < version.head().storedSize()) {
                offset = fetchMetachunk(container, version, offset, source);
            }
            List<Message.MissingVersion> lacking = new ArrayList<>();
            classifyVersion(container, version, arrived, lacking);
            if (!lacking.isEmpty()) {
                throw new IOException(version.key() + " has not fully arrived from the other site");
            }
        }
        Standing _ = stream.fillLateSlot(container, version, arrived);
        arrived.forEach(each -> chunks.markCommitted(container, each.write()));
    }

    /** Fetches one metachunk, and returns the offset of the next. */
    private long fetchMetachunk(ContainerRef container, Item.Version version, long offset, PieceSource source)
            throws IOException, ObjectStoreException {
        long at = 0;
        while (true) {
            Message.Bytes bytes = source.fetch(new Message.FetchLateBytes(container, version, offset, at));
            int length = bytes.bytes().remaining();
            if (length == 0 || bytes.piece().at() != at || !pieces.receive(bytes)) {
                throw new IOException(version.key() + " cannot be fetched completely from the other site");
            }
            at += length;
            if (at == bytes.piece().length()) {
                return offset + at;
            }
        }
    }

    public Message.Response compare(ContainerRef container, Check check) {
        return inReplicatedContainer(container,
                () -> new Message.Compared(stream.digestVersions(container, check.stretch())));
    }

    public Message.Response rollBackTo(ContainerRef container, long position) {
        return inReplicatedContainer(container, () -> stateResponse(container, stream.rollBackTo(container, position)));
    }

    /** Selects the accounts that the primary may shred: those with a replicated bucket, and those with no bucket. */
    public Predicate<AccountName> followingAccounts() {
        Set<AccountName> shared = sharedAccounts();
        return account -> shared.contains(account)
                || (namespace.contains(account) && directory.containersOf(account).isEmpty());
    }

    public Message.AccountsApplied receive(Message.Accounts accounts) throws ObjectStoreException {
        return buckets.adopt(accounts);
    }

    public AnnouncedCoverage coverage() {
        return coverage;
    }
}
