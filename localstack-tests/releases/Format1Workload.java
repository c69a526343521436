import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.*;
import io.spillway.cluster.api.name.*;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.*;
import io.spillway.cluster.api.transition.*;
import io.spillway.cluster.api.transition.TransitionState.*;
import io.spillway.cluster.directory.*;
import io.spillway.cluster.directory.ContainerCommand.*;
import io.spillway.cluster.directory.engine.*;

// Runs on the jars of format 1, with the arguments FOLDER SEED STEPS. Proposes random commands, many of them stale or refused, and leaves
// two directories: "stopped" has applied them all, and "crashed" has most of them only in its log.

static final Graces GRACES = new Graces(Duration.ofHours(1), Duration.ofDays(7));
static final AccountName ACCOUNT = new AccountName("default");
static final StoragePolicyName SINGLE = new StoragePolicyName("single");
static final NodeId NODE = new NodeId(new UUID(1, 1));
static final Evidence EVIDENCE = new Evidence("sha256", "00", Instant.EPOCH);
static final String ETAG = "0".repeat(32);

final List<WriteId> writes = new ArrayList<>();
final List<UploadId> uploads = new ArrayList<>();
final List<Intent> intents = new ArrayList<>();
final List<Runnable> retries = new ArrayList<>();
Random random;
DirectoryEngine engine;
ContainerRef bucket;
int ids;
int step;

void main(String[] arguments) throws Exception {
    Path stopped = Path.of(arguments[0], "stopped");
    Path crashed = Path.of(arguments[0], "crashed");
    random = new Random(Long.parseLong(arguments[1]));
    var log = DirectorySettings.in(stopped).log();
    engine = DirectoryEngine.open(new DirectorySettings(stopped, 256, log, Duration.ofDays(1), GRACES, Set.of()),
            Clock.systemUTC(), new Random(0));
    bucket = create("random");
    run(10);
    engine.flush();
    run(10);
    copyNew(stopped, crashed, ".*([.]db|-wal|durable)");
    run(Integer.parseInt(arguments[2]));
    // Refused, since it is not empty.
    engine.deleteContainer(bucket);
    bucket = create("twice");
    propose(new RecordBackup(bucket, remote(), 0));
    stage(new WriteId(id()), 1);
    engine.deleteContainer(bucket);
    put();
    bucket = create("twice");
    put();
    copyNew(stopped, crashed, ".*([.]db|/current/.*)");
    engine.close();
}

void run(int steps) throws Exception {
    for (int end = step + steps; step < end; step++) {
        int choice = random.nextInt(24);
        switch (choice) {
            case 0, 1, 2 -> put();
            case 3 -> propose(new DeleteObject(bucket, key(), Optional.empty(), condition(), GRACES));
            case 4 -> propose(new AbandonWrite(bucket, writes.isEmpty() ? new WriteId(id()) : recent(writes), GRACES));
            case 5, 6, 7 -> multipart();
            case 8 -> collect();
            case 9 -> namespace();
            case 10, 11, 12, 13, 14 -> engine.current(bucket, key()).ifPresent(choice == 10 ? this::touch : this::plan);
            case 15 -> retries.stream().skip(random.nextInt(retries.size() + 1)).findFirst().ifPresent(Runnable::run);
            default -> {
                advance();
                advance();
            }
        }
    }
}

void put() {
    WriteId write = new WriteId(id());
    int count = random.nextInt(4);
    List<Metachunk> unstaged = IntStream.range(0, count).mapToObj(index -> metachunk(index, count == 1)).toList();
    if (count == 3) {
        stage(write, 2);
        unstaged = unstaged.subList(2, 3);
    }
    if (oneIn(10)) {
        propose(new AbandonWrite(bucket, write, GRACES));
    }
    writes.add(write);
    var head = new ObjectHead(key(), count + (oneIn(10) ? 1 : 0), ETAG, attributes(), List.of(), SINGLE, List.of());
    propose(new CommitObject(bucket, write, new VersionId(write.value()), head, unstaged, condition(), GRACES));
}

/** Stages the first metachunk twice. */
List<Metachunk> stage(WriteId write, int count) {
    List<Metachunk> staged = IntStream.range(0, count).mapToObj(index -> metachunk(index, false)).toList();
    propose(new BeginWrite(bucket, write, key()));
    propose(new StageMetachunks(bucket, write, List.of(metachunk(0, false))));
    propose(new StageMetachunks(bucket, write, staged));
    return staged;
}

void multipart() throws Exception {
    if (uploads.isEmpty() || oneIn(8)) {
        uploads.add(new UploadId(id()));
        propose(new BeginUpload(bucket, uploads.getLast(),
                new UploadHead(key(), attributes(), Optional.empty(), Checksum.Kind.COMPOSITE, SINGLE, condition())));
    } else if (oneIn(15)) {
        propose(new AbortUpload(bucket, recent(uploads), GRACES));
    } else if (oneIn(4)) {
        String etag = HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(new byte[32])) + "-2";
        propose(new CompleteUpload(bucket, recent(uploads), new VersionId(id()), List.of(1, 3), etag, List.of(), condition(), GRACES));
    } else {
        propose(new CommitPart(bucket, recent(uploads), new WriteId(id()), random.nextInt(1, 4), 2, oneIn(9) ? id() : ETAG,
                List.of(), List.of(metachunk(0, false), metachunk(1, false)), GRACES));
    }
}

void touch(ObjectVersion object) {
    propose(new ReplaceAttributes(bucket, object.key(), object.version(), attributes(), condition()));
    propose(new NoteReads(bucket, List.of(new ReadNote(object.key(), object.version(), Instant.now()))));
}

void collect() {
    propose(new SettleGarbage(bucket, List.of(random.nextLong(step / 3 + 1))));
    propose(new DeferGarbage(bucket,
            new GarbageNote.RemoteBytes(random.nextLong(step + 1), Instant.now(), remote(), Optional.of("locked"))));
    // About as fast as changes come, so that some releases find no backup.
    propose(new RecordBackup(bucket, remote(), step / 7 - 10));
}

void namespace() {
    String name = "name" + random.nextInt(3);
    var secret = new SealedSecret(HexFormat.of().parseHex(id()));
    propose(switch (random.nextInt(5)) {
        case 0 -> new NamespaceCommand.AddAccessKey(name, new AccountName("account" + step), secret);
        case 1 -> new NamespaceCommand.RegisterPolicy(name, "text " + oneIn(2));
        case 2 -> new NamespaceCommand.ReserveName(ACCOUNT, new ContainerName(name), Optional.of(SINGLE));
        case 3 -> new NamespaceCommand.DrawTerm();
        default -> new NamespaceCommand.PutTarget(
                new SealedTarget(name, "s3", "print " + oneIn(4), random.nextInt(3), Map.of(), Map.of("key", secret)));
    });
}

void plan(ObjectVersion object) {
    var generation = new Generation(object.key(), object.version(), object.head().size(), object.digest());
    boolean recall = object.storageClass().equals("COLD") != oneIn(8);
    Movement movement = recall ? new Movement.Recall() : new Movement.Tier("cold", "print", "COLD", Duration.ZERO);
    var cause = new Cause.ByRule("policy", 1, "rule", Instant.EPOCH);
    if (propose(new PlanIntent(bucket, new IntentId(id()), generation, cause, movement)) instanceof Outcome.Planned(var planned)) {
        planned.ifPresent(intents::add);
    }
}

void advance() {
    if (intents.isEmpty()) {
        return;
    }
    Intent intent = intents.remove(random.nextInt(intents.size()));
    switch (((Outcome.Advanced) propose(new AdvanceIntent(bucket, intent, next(intent), GRACES))).advance()) {
        // Now and then the stale intent is advanced again.
        case Advance.Advanced(Intent after) when after.state() instanceof Open ->
            intents.addAll(oneIn(10) ? List.of(after, intent) : List.of(after));
        case Advance.NotBackedUp _ when oneIn(2) -> intents.add(intent);
        default -> {}
    }
}

TransitionState next(Intent intent) {
    // Every metachunk has one byte.
    int count = (int) intent.generation().length();
    Epoch owner = new Epoch(random.nextInt(2), NODE);
    return switch (intent.state()) {
        case Open _ when oneIn(14) -> new Abandoned("given up");
        case Attempted state when oneIn(10) -> state.nextAttempt(new Attempt(state.attempt().number() + 1, owner, "bucket", id()));
        case Planned state when intent.movement() instanceof Movement.Tier -> state.upload(new Attempt(1, owner, "bucket", id()));
        case Planned state -> state.fetch(owner, id());
        case Uploading state when oneIn(4) -> state.resumable(id());
        case Uploading state -> state.uploaded(remote(), IntStream.range(0, count).mapToObj(at -> new PackEntry(at + 9, 1)).toList());
        case Uploaded state -> state.verified(EVIDENCE);
        case Verified state -> state.commit(Instant.EPOCH);
        case Committed state -> state.release(EVIDENCE);
        case Fetching state -> {
            writes.add(new WriteId(state.writeId()));
            yield state.fetched(stage(writes.getLast(), count).stream().map(staged -> oneIn(4) ? metachunk(0, false) : staged)
                    .map(fetched -> ((Location.Local) fetched.location()).replicas()).toList());
        }
        default -> new Recalled();
    };
}

Outcome propose(Command command) {
    OperationId operation = new OperationId(id());
    retries.add(() -> engine.propose(operation, command, Directory.PATIENCE));
    return engine.propose(operation, command, Directory.PATIENCE);
}

ContainerRef create(String name) {
    engine.createContainer(ACCOUNT, new ContainerName(name), Optional.empty());
    return engine.findContainer(new ContainerName(name)).orElseThrow().ref();
}

Metachunk metachunk(int index, boolean inline) {
    var replica = new ChunkReplica(new ChunkId(id()), NODE, new VolumeId(NODE.value()));
    return new Metachunk(index, index, 1, ETAG + id(), new BlockCrcs(new byte[4]),
            inline ? new Location.Inline(new InlineBytes(new byte[] {(byte) ids})) : new Location.Local(List.of(replica)));
}

RemoteObject remote() {
    return new RemoteObject("cold", "print", "bucket", id(), Optional.empty(), Optional.of(ETAG), 99, ETAG + ETAG);
}

WriteCondition condition() {
    return switch (random.nextInt(9)) {
        case 0 -> new WriteCondition.IfAbsent();
        case 1 -> new WriteCondition.IfPresent();
        case 2 -> new WriteCondition.IfMatch(oneIn(2) ? ETAG : id());
        default -> new WriteCondition.Always();
    };
}

ObjectAttributes attributes() {
    return new ObjectAttributes(Map.of(), oneIn(2) ? Map.of() : Map.of("step", Integer.toString(step)));
}

/** From a sliding window, so that keys collide and yet early objects survive. */
ObjectKey key() {
    return new ObjectKey("ä/" + (step / 25 + random.nextInt(7)));
}

<T> T recent(List<T> all) {
    return all.reversed().get(random.nextInt(Math.min(2, all.size())));
}

boolean oneIn(int cases) {
    return random.nextInt(cases) == 0;
}

String id() {
    return "%032x".formatted(++ids);
}

void copyNew(Path from, Path to, String pattern) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
        for (Path file : files.filter(path -> path.toString().matches(pattern)).toList()) {
            Path copy = to.resolve(from.relativize(file));
            if (Files.notExists(copy)) {
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
    }
}
