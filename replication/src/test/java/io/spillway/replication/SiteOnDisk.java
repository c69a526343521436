package io.spillway.replication;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import javax.crypto.spec.SecretKeySpec;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.spillway.cluster.ClusterConfiguration;
import io.spillway.cluster.ClusterConfiguration.Storage;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.account.SealedAccessKeys;
import io.spillway.cluster.account.SealedFunctions;
import io.spillway.cluster.account.SealedIdentities;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.FileOperations;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.state.StateTable;
import io.spillway.cluster.chunk.DirectoryChunkVolume;
import io.spillway.cluster.chunk.VolumeOwner;
import io.spillway.cluster.chunk.VolumeOwner.VolumeIdentity;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.registry.SealedSites;
import io.spillway.cluster.registry.SyncRecord;
import io.spillway.cluster.store.AccountAuthoriser;
import io.spillway.keys.AccountKeys;
import io.spillway.keys.MasterKey;
import io.spillway.keys.MasterKeySource;
import io.spillway.replication.failover.SiteAuthoriser;
import io.spillway.replication.site.AlarmSink;
import io.spillway.replication.site.BucketSelector;
import io.spillway.replication.site.LeaderRelay;
import io.spillway.replication.site.LocalSettings;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.stream.ChangeSender;
import io.spillway.replication.transport.PeerCall;
import org.jspecify.annotations.Nullable;

/**
 * One site of a pair in a folder, or one node of it: a real node, and a real HTTP server as its door, which can fail as a test wants.
 */
final class SiteOnDisk implements AutoCloseable {
    /** Keys with this prefix are written and read with SSE-C. */
    static final String ENCRYPTED = "sse-";
    static final AccountName ACCOUNT = new AccountName("default");
    /** A site that is busy with other tests is not silent; {@link #skip} makes one so. */
    static final ChangeSender.Timeouts QUICK = new ChangeSender.Timeouts(Duration.ofSeconds(3),
            Duration.ofMillis(300),
            Duration.ofSeconds(30), Duration.ofMillis(100), ChangeSender.Timeouts.DEFAULT.answer(), 1 << 20);

    /** On a machine that does ten other things, too. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** What stands, by subject. */
    private final Map<String, String> alarms = new ConcurrentHashMap<>();
    private final Path folder;
    private final int metachunk;
    private final ChangeSender.Timeouts timeouts;
    private final VolumeOwner owner;
    private final Others others;
    private final HttpServer server;
    private final ExecutorService handlers = Executors.newVirtualThreadPerTaskExecutor();
    private volatile LocalSettings settings = LocalSettings.NONE;
    private volatile Fault fault = Fault.NONE;
    private volatile BucketSelector choice = (_, _, _) -> false;
    private volatile Consumer<Recorded> recorder = _ -> {};
    private volatile Duration ahead = Duration.ZERO;
    /** Calls that are being carried out, or may still be. */
    private final AtomicInteger underWay = new AtomicInteger();
    private @Nullable ClusterNode node;
    private @Nullable SealedAccessKeys keys;
    private @Nullable SealedSites stored;
    private @Nullable AccountKeys accountKeys;
    private volatile @Nullable SitePair pair;
    private volatile @Nullable OldSite standIn;

    /** What becomes of a call. */
    interface Fault {
        Fault NONE = (call, _) -> call.run();

        /** @param bytes of the call, as it came */
        byte[] pass(Call call, byte[] bytes) throws IOException;
    }

    interface Call {
        byte[] run() throws IOException;
    }

    /** The other nodes of the site. */
    interface Others {
        Others NONE = new Others() {
            @Override
            public Optional<GroupMember> self() {
                return Optional.empty();
            }

            @Override
            public void meet(ClusterNode opened) {
                // There are none.
            }

            @Override
            public byte[] ask(byte[] call) throws IOException {
                throw new IOException("there is no other node");
            }
        };

        Optional<GroupMember> self();

        /** Has a node answer the others, and waits until it has what they have. */
        void meet(ClusterNode opened) throws IOException;

        /** As {@link LeaderRelay}. */
        byte[] ask(byte[] call) throws IOException;
    }

    SiteOnDisk(Path folder) throws Exception {
        this(folder, QUICK);
    }

    SiteOnDisk(Path folder, ChangeSender.Timeouts timeouts) throws Exception {
        this(folder, timeouts, 1 << 20);
    }

    /** @param metachunk bytes of one */
    SiteOnDisk(Path folder, ChangeSender.Timeouts timeouts, int metachunk) throws Exception {
        this(folder, timeouts, metachunk,
                new VolumeOwner(new ClusterId(UUID.randomUUID()), new NodeId(UUID.randomUUID()), Set.of()),
                Others.NONE);
    }

    /** One of several nodes. */
    SiteOnDisk(Path folder, VolumeOwner owner, Others others) throws Exception {
        this(folder, QUICK, 1 << 20, owner, others);
    }

    private SiteOnDisk(Path folder, ChangeSender.Timeouts timeouts, int metachunk, VolumeOwner owner, Others others)
            throws Exception {
        this.folder = folder;
        this.metachunk = metachunk;
        this.timeouts = timeouts;
        this.owner = owner;
        this.others = others;
        Files.createDirectories(folder);
        DirectoryChunkVolume.initialise(folder.resolve("volume"),
                new VolumeIdentity(owner.cluster(), owner.node(), new VolumeId(UUID.randomUUID())));
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(handlers);
        server.createContext(PeerCall.PREFIX, this::answer);
        server.start();
        open();
    }

    void open() throws Exception {
        standIn = null;
        SecureRandom random = new SecureRandom();
        SiteAuthoriser authoriser = new SiteAuthoriser(new AccountAuthoriser(), _ -> pair().siteForWrite());
        Storage usual = Storage.DEFAULT;
        Storage storage = new Storage(usual.policies(), metachunk, usual.inlineBytes(), usual.garbageGrace(),
                usual.idleUploads(), usual.orphanAge(), 1 << 20, 10_000, usual.longestRetention());
        ClusterNode opened = ClusterNode.open(
                new ClusterConfiguration(folder.resolve("directory"), List.of(folder.resolve("volume")), owner, storage,
                        ClusterConfiguration.Services.DEFAULT,
                        ClusterConfiguration.Profile.SMALL, Map.of(), others.self()),
                new ClusterNode.Dependencies(authoriser, RemoteChunks.NONE, Clock.systemUTC(), random));
        node = opened;
        others.meet(opened);
        MasterKey master = MasterKey.load(folder.resolve("master.key"), !opened.directory().holdsSecrets(),
                MasterKeySource.LOCAL, random);
        SealedAccessKeys opening = SealedAccessKeys.open(opened.directory(), opened.directory()::accessKeys, master,
                Clock.systemUTC(), "first-of-" + folder.getFileName());
        keys = opening;
        SealedSites sites = SealedSites.open(opened.directory(), master);
        stored = sites;
        AccountKeys encryption = AccountKeys.open(folder, master, random, Clock.systemUTC());
        accountKeys = encryption;
        pair = new SitePair(new SiteContext(opened, opened.reader(RemoteChunks.NONE), sites, opening,
                new SealedIdentities(opened.directory(), master), new SealedFunctions(opened.directory(), master),
                new NoTargets(encryption), settings, owner.cluster(), new PresentChoice(), new AlarmMap(),
                others::ask,
                new PairClock(), random, Duration.ofMinutes(5)), timeouts);
    }

    /** Takes effect at the next start. */
    void replicate(StateTable table) {
        settings = new LocalSettings(List.of(table), Set.of(), LocalSettings.NONE.targets());
    }

    /** What a test has chosen last. */
    private final class PresentChoice implements BucketSelector {
        @Override
        public boolean isSelected(String site, AccountName account, ContainerName bucket) {
            return choice.isSelected(site, account, bucket);
        }
    }

    private final class AlarmMap implements AlarmSink {
        @Override
        public void raise(AlarmSubject subject, String message) {
            alarms.put(subject.toString(), message);
        }

        @Override
        public void clear(AlarmSubject subject) {
            alarms.remove(subject.toString());
        }
    }

    SealedFunctions functions() throws IOException {
        return new SealedFunctions(node().directory(),
                MasterKey.load(folder.resolve("master.key"), false, MasterKeySource.LOCAL, new SecureRandom()));
    }

    SealedIdentities identities() throws IOException {
        return new SealedIdentities(node().directory(),
                MasterKey.load(folder.resolve("master.key"), false, MasterKeySource.LOCAL, new SecureRandom()));
    }

    Map<String, String> alarms() {
        return Map.copyOf(alarms);
    }

    /** What the pair takes for the time, so that no test waits for a silence. */
    private final class PairClock extends Clock {
        @Override
        public Instant instant() {
            return Instant.now().plus(ahead);
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }
    }

    Instant now() {
        return new PairClock().instant();
    }

    /** Has the pair believe that so much time has passed. */
    void skip(Duration time) {
        ahead = ahead.plus(time);
    }

    /** Nobody is heard here any more, and that for long. */
    void cutOff() throws Exception {
        fail((_, _) -> {
            throw new IOException("cut off");
        });
        await("what was said is carried out", () -> underWay.get() == 0);
        skip(Duration.ofMinutes(1));
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            SitePair there = pair;
            String path = exchange.getRequestURI().getPath();
            String authorization = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
            byte[] call = exchange.getRequestBody().readAllBytes();
            recorder.accept(new Recorded(path, authorization, call));
            OldSite old = standIn;
            Optional<PeerCall> visit = old != null
                    ? old.admit(path, authorization)
                    : there == null ? Optional.empty() : there.admit(path, authorization);
            if (visit.isEmpty()) {
                exchange.sendResponseHeaders(there == null ? 503 : 403, -1);
                return;
            }
            try {
                byte[] answer = pass(visit.get(), call);
                exchange.sendResponseHeaders(200, answer.length);
                exchange.getResponseBody().write(answer);
            } catch (IOException e) {
                exchange.sendResponseHeaders(503, -1);
            }
        }
    }

    private byte[] pass(PeerCall visit, byte[] call) throws IOException {
        underWay.incrementAndGet();
        try {
            return fault.pass(() -> visit.answer(call), call);
        } finally {
            underWay.decrementAndGet();
        }
    }

    /** A call as anybody on the way sees it. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Recorded(String path, String authorization, byte[] call) {}

    void record(Consumer<Recorded> other) {
        recorder = other;
    }

    /** Says again what was recorded, as somebody does who has no secret. */
    void replay(Recorded old) throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpResponse<Void> _ = http.send(HttpRequest.newBuilder(endpoint().resolve(old.path()))
                    .header("Authorization", old.authorization())
                    .POST(HttpRequest.BodyPublishers.ofByteArray(old.call())).build(),
                    HttpResponse.BodyHandlers.discarding());
        }
    }

    /** Puts other policies in force. */
    void choose(BucketSelector other) throws IOException {
        Set<ContainerRef> before = pair().selectedBuckets();
        choice = other;
        pair().reselectBuckets(before);
    }

    void fail(Fault other) {
        fault = other;
    }

    Path folder() {
        return folder;
    }

    URI endpoint() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    SitePair pair() {
        return java.util.Objects.requireNonNull(pair);
    }

    ClusterNode node() {
        return java.util.Objects.requireNonNull(node);
    }

    SealedAccessKeys keys() {
        return java.util.Objects.requireNonNull(keys);
    }

    AccountKeys accountKeys() {
        return java.util.Objects.requireNonNull(accountKeys);
    }

    /** Does to the pair what a restore from a backup does. */
    void restore() {
        java.util.Objects.requireNonNull(stored).update(same -> same.withRole(Role.RESTORED, same.epoch()));
    }

    ObjectStore store() {
        return node().store();
    }

    /** Has another site follow this one. */
    void pairWith(SiteOnDisk other, String... patterns) throws Exception {
        pair().add("b", List.of(other.endpoint()), other.pair().invite(Optional.empty()), "a");
        pair().replicate(List.of(patterns), List.of(), List.of());
    }

    static RequestContext context() {
        return new RequestContext(new Principal.AccountPrincipal(ACCOUNT, "test", KeyRights.ALL), "test",
                Instant.now().plusSeconds(60));
    }

    void create(String bucket) throws Exception {
        store().createContainer(context(), new ContainerName(bucket), Optional.empty());
    }

    private static RequestContext contextOf(String key) {
        return key.startsWith(ENCRYPTED)
                ? context().with(new Encryption.Request(Optional.of(Encryption.CUSTOMER),
                        Optional.of(new SecretKeySpec(new byte[32], "AES")), Optional.empty()))
                : context();
    }

    ObjectStat put(String bucket, String key, byte[] body) throws Exception {
        return store().put(contextOf(key), new PutRequest(new ContainerName(bucket), new ObjectKey(key),
                ObjectAttributes.NONE, Set.of(), Optional.empty(), WriteCondition.ALWAYS), new Bytes(body));
    }

    /** Many clients write at a time, so that they share the disk's syncs. */
    void putAll(String bucket, int count, IntFunction<String> key, IntFunction<byte[]> body) throws Exception {
        Semaphore clients = new Semaphore(32);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<ObjectStat>> puts = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                int number = i;
                clients.acquire();
                puts.add(threads.submit(() -> {
                    try {
                        return put(bucket, key.apply(number), body.apply(number));
                    } finally {
                        clients.release();
                    }
                }));
            }
            for (Future<ObjectStat> put : puts) {
                ObjectStat _ = put.get();
            }
        }
    }

    void delete(String bucket, String key, Optional<VersionId> version) throws Exception {
        store().delete(context(), new ObjectRef(new ContainerName(bucket), new ObjectKey(key), version),
                WriteCondition.ALWAYS);
    }

    void rename(String bucket, String from, String to) throws Exception {
        store().rename(context(),
                new FileOperations.RenameRequest(new ContainerName(bucket), new ObjectKey(from), new ObjectKey(to),
                        _ -> true, _ -> true, Optional.empty()));
    }

    byte[] read(String bucket, String key) throws Exception {
        return read(ObjectRef.current(new ContainerName(bucket), new ObjectKey(key)));
    }

    byte[] read(ObjectRef ref) throws Exception {
        try (ObjectContent content = store().get(contextOf(ref.key().value()), ref)) {
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            ByteBuffer buffer = ByteBuffer.allocate(ObjectContent.PREFERRED_BUFFER);
            while (content.read(buffer.clear()) >= 0) {
                all.write(buffer.array(), 0, buffer.flip().limit());
            }
            return all.toByteArray();
        }
    }

    /** All that clients see of a bucket: every version with its attributes, and what it reads as. */
    List<String> contents(String bucket) throws Exception {
        ContainerName name = new ContainerName(bucket);
        List<String> lines = new ArrayList<>();
        lines.add(store().versioning(context(), name) + " " + store().objectLock(context(), name) + " "
                + store().containerTags(context(), name) + " " + store().lifecycle(context(), name));
        Optional<VersionId> afterVersion = Optional.empty();
        for (Optional<String> afterKey = Optional.of(""); afterKey.isPresent();) {
            VersionListing page = store().listVersions(context(), name,
                    new VersionListRequest("", "", afterKey.get(), afterVersion, 1000));
            for (VersionListing.Entry entry : page.entries()) {
                lines.add(entry.toString());
                if (entry instanceof VersionListing.Version version) {
                    ObjectRef ref = version.stat().ref();
                    lines.add(store().stat(context(), ref) + " " + java.util.Arrays.hashCode(read(ref)));
                }
            }
            afterKey = page.nextKey();
            afterVersion = page.nextVersion();
        }
        return lines;
    }

    static void await(String what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.call()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("not so after " + TIMEOUT.toSeconds() + " seconds: " + what);
            }
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
    }

    /** Waits until both sites show the same of a bucket. */
    static void awaitEqual(SiteOnDisk one, SiteOnDisk other, String bucket) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        List<String> expected = one.contents(bucket);
        while (true) {
            List<String> found;
            try {
                found = other.contents(bucket);
            } catch (io.spillway.cluster.api.object.ObjectStoreException e) {
                found = List.of(e.toString());
            }
            if (found.equals(expected)) {
                return;
            }
            if (System.nanoTime() > deadline) {
                List<String> missing = new ArrayList<>(expected);
                missing.removeAll(found);
                found = new ArrayList<>(found);
                found.removeAll(expected);
                throw new AssertionError("bucket " + bucket + " lacks " + missing + "\nand has " + found + "\n"
                        + one.pair().status());
            }
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
    }

    /** Ends replication, but not the node, and leaves no record of exchanged settings, as format level 24 did. */
    void revertToLevel24() throws Exception {
        SitePair former = pair();
        pair = null;
        former.close();
        await("the calls under way end", () -> underWay.get() == 0);
        new SyncRecord(node().directory(), NamespaceName.DEFAULT).clear();
    }

    /** Stops this site, and lets an old one answer at its address until {@link #open} upgrades it. */
    void replaceWith(OldSite old) {
        stop();
        standIn = old;
    }

    /** Closes the node, so that the other site finds nobody; the door stays. */
    void stop() {
        SitePair former = pair;
        pair = null;
        if (former != null) {
            former.close();
        }
        if (node != null) {
            node.close();
            node = null;
        }
    }

    @Override
    public void close() {
        stop();
        server.stop(0);
        // A call that is still being answered would create SQLite files while JUnit deletes the folder.
        handlers.shutdownNow();
        try {
            if (!handlers.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new AssertionError("a call of the other site has not ended");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    static final class Bytes implements ObjectSource {
        private final ByteBuffer left;

        Bytes(byte[] bytes) {
            this.left = ByteBuffer.wrap(bytes);
        }

        @Override
        public OptionalLong length() {
            return OptionalLong.of(left.capacity());
        }

        @Override
        public int read(ByteBuffer target) {
            if (!left.hasRemaining()) {
                return -1;
            }
            int count = Math.min(left.remaining(), target.remaining());
            target.put(left.slice(left.position(), count));
            left.position(left.position() + count);
            return count;
        }

        @Override
        public Map<ChecksumAlgorithm, byte[]> expectedChecksums() {
            return Map.of();
        }
    }
}
