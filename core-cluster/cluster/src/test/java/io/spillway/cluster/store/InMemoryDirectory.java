package io.spillway.cluster.store;

import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.format.FormatLevels;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.Namespaces;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ChecksumDigest;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.FileOperations;
import io.spillway.cluster.api.object.MultipartUploads.PartStat;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.MultipartUploads.UploadListRequest;
import io.spillway.cluster.api.object.MultipartUploads.UploadListing;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectReader.DeleteMarker;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.registry.ContainerDocuments;
import io.spillway.cluster.directory.Command;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ContainerRows.UploadEntry;
import io.spillway.cluster.directory.ContainerRows.VersionPage;
import io.spillway.cluster.directory.ContainerRows.WriteState;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.PastVersions;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.WriteId;
import io.spillway.policy.lifecycle.Deadlines;

/**
 * A directory in maps under one lock that answers what a test tells it to, so that commits can be refused or lost and
 * locations change at will. Completed uploads and listings are left to tests on a whole node.
 */
final class InMemoryDirectory implements Directory {
    private static final PastVersions NO_PAST = new PastVersions(
            new PastVersions.Reach(PastVersions.Source.NONE, Instant.EPOCH, false), List.of(), List.of(), List.of(),
            Optional.empty());

    private final InstantSource clock = InstantSource.system();
    private final Random random = new Random(1);
    private final Map<ContainerName, Container> byName = new TreeMap<>();
    private final Map<ContainerRef, Container> byRef = new HashMap<>();
    final List<ChunkReplica> garbage = new ArrayList<>();
    final List<Command> proposed = new ArrayList<>();
    /** As where damage hides the rows that say where bytes are. */
    boolean lostMetachunks;
    /** What the next command that it accepts answers instead of being applied. */
    Function<Command, Optional<Outcome>> interception = _ -> Optional.empty();

    private record Version(ObjectVersion row, List<Metachunk> metachunks) {}

    private static final class Container {
        final ContainerEntry entry;
        final TreeMap<ObjectKey, Version> objects = new TreeMap<>();
        final Map<UploadId, UploadEntry> uploads = new HashMap<>();
        final Map<WriteId, WriteState> writes = new HashMap<>();
        final Map<WriteId, List<Metachunk>> staged = new HashMap<>();

        Container(ContainerEntry entry) {
            this.entry = entry;
        }
    }

    private static final class Refuse extends RuntimeException {
        final Refusal refusal;

        Refuse(Refusal refusal) {
            this.refusal = refusal;
        }
    }

    @Override
    public synchronized Outcome propose(OperationId operation, Origin origin, Command command,
            Duration patience) {
        proposed.add(command);
        Optional<Outcome> instead = interception.apply(command);
        if (instead.isPresent()) {
            return instead.get();
        }
        try {
            return switch (command) {
                case ContainerCommand on -> apply(on);
                case NamespaceCommand _ -> throw new AssertionError(command);
            };
        } catch (Refuse refused) {
            return new Outcome.Refused(refused.refusal);
        }
    }

    private Outcome apply(ContainerCommand command) {
        Container in = byRef.get(command.container());
        if (in == null) {
            throw new Refuse(new Refusal.NoSuchContainer());
        }
        return switch (command) {
            case ObjectCommand.BeginWrite begin -> {
                in.writes.put(begin.write(), WriteState.OPEN);
                in.staged.put(begin.write(), new ArrayList<>());
                yield new Outcome.Done();
            }
            case ObjectCommand.StageMetachunks stage -> {
                in.staged.get(stage.write()).addAll(stage.metachunks());
                yield new Outcome.Done();
            }
            case ObjectCommand.CommitObject commit -> commit(in, commit);
            case ObjectCommand.AbandonWrite abandon -> {
                if (in.writes.get(abandon.write()) == WriteState.COMMITTED) {
                    throw new Refuse(new Refusal.WriteCommitted());
                }
                in.writes.put(abandon.write(), WriteState.ABANDONED);
                drop(in.staged.getOrDefault(abandon.write(), List.of()));
                in.staged.remove(abandon.write());
                yield new Outcome.Done();
            }
            case ObjectCommand.DeleteObject delete -> {
                require(in, delete.key(), delete.condition());
                Version current = in.objects.get(delete.key());
                if (current == null
                        || delete.version().filter(v -> !v.equals(current.row().version())).isPresent()) {
                    yield new Outcome.Deleted(Optional.empty(), false);
                }
                in.objects.remove(delete.key());
                drop(current.metachunks());
                yield new Outcome.Deleted(Optional.of(current.row().version()), false);
            }
            case ObjectCommand.ReplaceAttributes replace -> replace(in, replace);
            case TieringCommand.NoteReads _,TieringCommand.CountReads _ -> new Outcome.Done();
            case ObjectCommand.BeginUpload begin -> {
                in.uploads.put(begin.upload(),
                        new UploadEntry(begin.upload(), begin.head(), now(), Optional.empty()));
                yield new Outcome.Done();
            }
            case ObjectCommand.CommitPart _ -> new Outcome.PartStored(now());
            default -> throw new AssertionError(command);
        };
    }

    private Outcome commit(Container in, ObjectCommand.CommitObject commit) {
        requireNotAbandoned(in, commit.write());
        require(in, commit.head().key(), commit.condition());
        List<Metachunk> metachunks = new ArrayList<>(in.staged.getOrDefault(commit.write(), List.of()));
        metachunks.addAll(commit.metachunks());
        in.staged.remove(commit.write());
        in.writes.put(commit.write(), WriteState.COMMITTED);
        return store(in, commit.version(), commit.head(), metachunks);
    }

    private Outcome store(Container in, VersionId version, ObjectHead head, List<Metachunk> metachunks) {
        long at = 0;
        List<Metachunk> placed = new ArrayList<>();
        for (Metachunk metachunk : metachunks) {
            placed.add(new Metachunk(placed.size(), at, metachunk.length(), metachunk.blocks(),
                    metachunk.location()));
            at += metachunk.length();
        }
        if (at != head.size()) {
            throw new AssertionError("metachunks of " + at + " bytes for " + head.size());
        }
        Version before = in.objects.put(head.key(),
                new Version(new ObjectVersion(head, version, Optional.empty(), now(), "STANDARD",
                        digest(placed), placed.size(), Optional.empty(), Optional.empty()), placed));
        if (before != null) {
            drop(before.metachunks());
        }
        return new Outcome.Written(version, in.objects.get(head.key()).row().modified(), Optional.empty());
    }

    private Outcome replace(Container in, ObjectCommand.ReplaceAttributes replace) {
        require(in, replace.key(), replace.condition());
        Version current = in.objects.get(replace.key());
        if (current == null || !current.row().version().equals(replace.expected())) {
            throw new Refuse(new Refusal.NoSuchVersion());
        }
        ObjectVersion row = current.row();
        ObjectHead head = new ObjectHead(row.head().key(), row.head().size(), row.head().etag(), replace.attributes(),
                replace.tags().orElse(row.head().tags()),
                row.head().checksums(), row.head().storagePolicy(), row.head().partSizes());
        in.objects.put(replace.key(),
                new Version(new ObjectVersion(head, row.version(), Optional.empty(), now(), row.storageClass(),
                        row.digest(), row.metachunks(), row.lastRead(), row.onlyTarget()), current.metachunks()));
        return new Outcome.Written(row.version(), now(), Optional.empty());
    }

    private static void requireNotAbandoned(Container in, WriteId write) {
        if (in.writes.get(write) == WriteState.ABANDONED) {
            throw new Refuse(new Refusal.WriteAbandoned());
        }
    }

    private static void require(Container in, ObjectKey key, WriteCondition condition) {
        Optional<Version> current = Optional.ofNullable(in.objects.get(key));
        boolean holds = switch (condition) {
            case WriteCondition.Always _ -> true;
            case WriteCondition.IfAbsent _ -> current.isEmpty();
            case WriteCondition.IfPresent _ -> current.isPresent();
            case WriteCondition.IfVersioned _ -> false;
            case WriteCondition.IfVersion(var version) ->
                current.filter(v -> v.row().version().equals(version)).isPresent();
            case WriteCondition.IfMatch match -> current.filter(v -> v.row().head().etag().equals(match.etag()))
                    .isPresent();
        };
        if (!holds) {
            throw new Refuse(new Refusal.ConditionFailed());
        }
    }

    private void drop(List<Metachunk> metachunks) {
        metachunks.forEach(metachunk -> garbage.addAll(LocalReplicas.of(metachunk.location())));
    }

    /** Moves the bytes of an object elsewhere, as the tier would. */
    synchronized void relocate(ContainerName container, ObjectKey key,
            Function<Metachunk, Location> location) {
        Container in = byName.get(container);
        Version version = in.objects.get(key);
        in.objects.put(key, new Version(version.row(), version.metachunks().stream()
                .map(m -> new Metachunk(m.index(), m.offset(), m.length(), m.blocks(), location.apply(m)))
                .toList()));
    }

    private static String digest(List<Metachunk> metachunks) {
        ByteArrayOutputStream blocks = new ByteArrayOutputStream();
        metachunks.forEach(metachunk -> blocks.writeBytes(metachunk.blocks().bytes()));
        return HexFormat.of().formatHex(ChecksumDigest.of(ChecksumAlgorithm.SHA256, blocks.toByteArray()));
    }

    private Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.MILLIS);
    }

    @Override
    public Containers.Capacity capacityByQuota(ContainerEntry container) {
        throw new AssertionError();
    }

    @Override
    public boolean hasWebhook(AccountName account, String name) {
        return false;
    }

    @Override
    public OperationId newOperation() {
        return new OperationId("0".repeat(32));
    }

    @Override
    public synchronized Optional<ContainerEntry> findContainer(ContainerName name) {
        return Optional.ofNullable(byName.get(name)).map(in -> in.entry);
    }

    @Override
    public synchronized Optional<ContainerEntry> findContainer(ContainerRef ref) {
        return Optional.ofNullable(byRef.get(ref)).map(in -> in.entry);
    }

    @Override
    public synchronized List<ContainerEntry> containersOf(AccountName account) {
        return byName.values().stream().map(in -> in.entry).filter(entry -> entry.account().equals(account)).toList();
    }

    @Override
    public synchronized Outcome createContainer(AccountName account, ContainerName name,
            Optional<StoragePolicyName> storagePolicy, boolean locking) {
        Container taken = byName.get(name);
        if (taken != null) {
            return new Outcome.Refused(new Refusal.NameTaken(taken.entry.account()));
        }
        byte[] ref = new byte[32];
        random.nextBytes(ref);
        ContainerEntry entry = new ContainerEntry(new ContainerRef(HexFormat.of().formatHex(ref)), account, name, 1,
                now(), storagePolicy, ContainerEntry.State.ACTIVE);
        byName.put(name, new Container(entry));
        byRef.put(entry.ref(), byName.get(name));
        return new Outcome.Created(entry);
    }

    @Override
    public synchronized Outcome deleteContainer(ContainerRef ref) {
        Container in = byRef.get(ref);
        if (!in.objects.isEmpty()) {
            return new Outcome.Refused(new Refusal.ContainerNotEmpty());
        }
        byName.remove(in.entry.name());
        return new Outcome.Done();
    }

    @Override
    public synchronized Optional<ObjectVersion> findCurrentVersion(ContainerRef container, ObjectKey key) {
        return Optional.ofNullable(byRef.get(container).objects.get(key)).map(Version::row);
    }

    @Override
    public synchronized Optional<ObjectVersion> findVersionById(ContainerRef container, ObjectKey key,
            VersionId version) {
        return findCurrentVersion(container, key).filter(row -> row.version().equals(version));
    }

    @Override
    public VersionListing versions(ContainerRef container, VersionListRequest request) {
        throw new AssertionError();
    }

    @Override
    public Optional<DeleteMarker> findDeleteMarker(ContainerRef container, ObjectKey key, Optional<VersionId> version) {
        return Optional.empty();
    }

    @Override
    public Versioning versioning(ContainerRef container) {
        return Versioning.OFF;
    }

    @Override
    public Optional<ObjectLock.Settings> objectLockSettings(ContainerRef container) {
        return Optional.empty();
    }

    @Override
    public synchronized List<Metachunk> metachunks(ContainerRef container, VersionId version, long offset,
            int limit) {
        if (lostMetachunks) {
            return List.of();
        }
        return byRef.get(container).objects.values().stream().filter(v -> v.row().version().equals(version))
                .flatMap(v -> v.metachunks().stream()).filter(m -> m.offset() + m.length() > offset).limit(limit)
                .toList();
    }

    @Override
    public List<NotificationRule> notificationRules(ContainerRef container) {
        throw new AssertionError();
    }

    @Override
    public Optional<StoredLifecycle> findLifecycle(ContainerRef container) {
        throw new AssertionError();
    }

    @Override
    public ContainerDocuments documents() {
        return new ContainerDocuments() {
            @Override
            public Map<String, String> documents(ContainerRef container) {
                return Map.of();
            }

            @Override
            public Map<String, String> appliedDocuments(ContainerRef container) {
                return Map.of();
            }

            @Override
            public void setDocument(ContainerRef container, String kind, Optional<String> document) {
                throw new AssertionError();
            }
        };
    }

    @Override
    public boolean isFollowed(ContainerRef container) {
        return false;
    }

    @Override
    public Optional<Deadlines> lifecycleDeadlines(ContainerRef container) {
        return Optional.empty();
    }

    @Override
    public Tags tags(ContainerRef container) {
        throw new AssertionError();
    }

    @Override
    public List<BatchReads.KeyAndSize> listSizes(ContainerRef container, String prefix, String after) {
        throw new UnsupportedOperationException();
    }

    @Override
    public VersionPage list(ContainerRef container, ListRequest request) {
        throw new AssertionError();
    }

    @Override
    public synchronized Optional<UploadEntry> findUpload(ContainerRef container, UploadId upload) {
        return Optional.ofNullable(byRef.get(container).uploads.get(upload));
    }

    @Override
    public List<PartStat> listParts(ContainerRef container, UploadId upload, int after, int limit) {
        throw new AssertionError();
    }

    @Override
    public UploadListing listUploads(ContainerRef container, UploadListRequest request) {
        throw new AssertionError();
    }

    @Override
    public synchronized WriteState write(ContainerRef container, WriteId write) {
        return byRef.get(container).writes.getOrDefault(write, WriteState.UNKNOWN);
    }

    @Override
    public FormatLevels levels() {
        return () -> FormatLevel.NEWEST;
    }

    @Override
    public boolean hasAccount(AccountName account) {
        return !containersOf(account).isEmpty();
    }

    @Override
    public long countDivergentVersions(ContainerRef container) {
        return 0;
    }

    @Override
    public FileOperations.DetailedListing listDetails(ContainerRef container, ListRequest request) {
        throw new UnsupportedOperationException("only the real store has file operations");
    }

    @Override
    public List<AccountName> accounts() {
        throw new UnsupportedOperationException("the store lists no accounts");
    }

    @Override
    public Namespaces namespaces() {
        return Namespaces.NONE;
    }

    @Override
    public Outcome adoptContainer(ContainerEntry container) {
        throw new UnsupportedOperationException("this site is not a secondary");
    }

    @Override
    public Optional<ContainerEntry> findForWrite(ContainerName name) throws ObjectStoreException {
        return findCurrent(name);
    }

    @Override
    public Optional<ContainerEntry> findCurrent(ContainerName name) throws ObjectStoreException {
        awaitCurrent();
        return findContainer(name);
    }

    @Override
    public void awaitCurrentSettings() throws ObjectStoreException.Unavailable {
        awaitCurrent();
    }

    @Override
    public void awaitCurrent() throws ObjectStoreException.Unavailable {}

    @Override
    public List<Optional<Metachunk>> singleMetachunks(ContainerRef container, List<VersionId> versions)
            throws ObjectStoreException {
        List<Optional<Metachunk>> only = new ArrayList<>(versions.size());
        for (VersionId version : versions) {
            List<Metachunk> first = metachunks(container, version, 0, 2);
            only.add(first.size() == 1 ? Optional.of(first.getFirst()) : Optional.empty());
        }
        return only;
    }

    @Override
    public Optional<ObjectVersion> findIncludingExpired(ContainerRef container, ObjectKey key, VersionId version)
            throws ObjectStoreException {
        return findVersionById(container, key, version);
    }

    @Override
    public long registryChanges() {
        return 0;
    }

    @Override
    public Outcome discardContainer(ContainerRef ref) {
        throw new UnsupportedOperationException("no file is ever lost here");
    }

    @Override
    public PastVersions listAsOf(ContainerRef container, Instant moment, String prefix, String after, int limit) {
        return NO_PAST;
    }

    @Override
    public PastVersions findAsOf(ContainerRef container, Instant moment, ObjectKey key) {
        return NO_PAST;
    }
}
