package io.spillway.cluster.directory.container;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.location.InlineBytes;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.api.transition.ContainerBackups.InlineObjects;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.directory.BlockCrcs;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.ContainerRows.UploadHead;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.FileCommand.CreateFile;
import io.spillway.cluster.directory.FileCommand.SetVersioning;
import io.spillway.cluster.directory.FileCommand.TagContainer;
import io.spillway.cluster.directory.HistoryCommand;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectCommand.AbandonWrite;
import io.spillway.cluster.directory.ObjectCommand.AbortUpload;
import io.spillway.cluster.directory.ObjectCommand.BeginUpload;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.ObjectCommand.CommitPart;
import io.spillway.cluster.directory.ObjectCommand.CompleteUpload;
import io.spillway.cluster.directory.ObjectCommand.DeleteObject;
import io.spillway.cluster.directory.ObjectCommand.TagObject;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.UpkeepCommand;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.command.CommandCodec;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.container.backup.BackupIncrement;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.sqlite.Database;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Random operations against the file and against the model; then an older copy of the file, and the log replayed. */
class ContainerModelTest {
    private static final ContainerRef REF = new ContainerRef("ab".repeat(32));
    private static final Graces GRACES = new Graces(Duration.ofDays(7));
    private static final int ENTRIES = 250;
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    @TempDir
    Path folder;

    private record Entry(LogPosition position, List<Operation> operations) {}

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Boolean.getBoolean("spillway.faults") ? 8 : 3);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theFileAnswersAndHoldsWhatTheModelDoes(long seed) throws Exception {
        Path path = folder.resolve("container.db");
        Path older = folder.resolve("older.db");
        Generator generator = new Generator(seed);
        ContainerModel model = new ContainerModel();
        List<Entry> log = new ArrayList<>();
        ContainerFile.create(path, new CreateFile(REF, new AccountName("default"), new ContainerName("bucket"),
                new ClusterId(new UUID(0, 1))), new LogPosition(1, 0), START.toEpochMilli());
        ContainerFile file = ContainerFile.open(path, REF);
        for (int index = 1; index <= ENTRIES; index++) {
            Entry entry = new Entry(new LogPosition(1, index), generator.entry(model));
            log.add(entry);
            applyToBoth(file, model, entry, seed);
            if (index % 50 == 0) {
                assertSame(file, model, seed);
            }
            if (index == ENTRIES / 3) {
                file.close();
                Files.copy(path, older, StandardCopyOption.REPLACE_EXISTING);
                file = ContainerFile.open(path, REF);
            }
        }
        Path copy = folder.resolve("copy.db");
        file.copyTo(copy, Long.MAX_VALUE, new InlineObjects.None());
        file.close();
        assertThat(dump(copy).stream().filter(row -> !row.startsWith("fill: ")).toList())
                .as("seed %d: a copy holds all rows but answers and the reverse directory, and no inline bytes", seed)
                .isEqualTo(dump(path, "zeroblob(0)").stream()
                        .filter(row -> !row.matches("(?s)(operation|holding|held): .*")).toList());
        List<String> straight = dump(path);
        Path start = Files.copy(older, folder.resolve("start.db"));

        try (ContainerFile replayed = ContainerFile.open(older, REF)) {
            for (Entry entry : log.subList(ENTRIES / 4, ENTRIES)) {
                replayed.apply(entry.position, entry.operations);
            }
        }
        assertThat(dump(older)).as("seed %d: an older copy, and the log replayed over it", seed).isEqualTo(straight);
        assertIncrementsAddUp(log, start);
    }

    /** Each backup is taken from another replica, which has the same rows on other pages. */
    private void assertIncrementsAddUp(List<Entry> log, Path start) throws Exception {
        Path merged = folder.resolve("merged.db");
        Path next = folder.resolve("next.db");
        ContainerFile file = ContainerFile.open(start, REF);
        Entry first = log.get(ENTRIES / 2);
        log.subList(0, ENTRIES / 2).forEach(applyTo(file));
        file.apply(first.position, Stream.concat(first.operations.stream(), Stream.of(new Operation(
                new OperationId("f".repeat(32)), Instant.EPOCH, new UpkeepCommand.StartJournal(REF)))).toList());
        file.copyTo(merged, Long.MAX_VALUE, new InlineObjects.None());
        for (int from = ENTRIES / 2; from < ENTRIES; from += ENTRIES / 4) {
            log.subList(from, Math.min(ENTRIES, from + ENTRIES / 4)).forEach(applyTo(file));
            Path replica = folder.resolve("replica-" + from);
            file.logged().copyTo(replica, () -> true);
            file.close();
            file = ContainerFile.open(replica, REF);
            assertThat(BackupIncrement.write(file.logged(), BackupIncrement.markOf(merged), next, Long.MAX_VALUE,
                    new InlineObjects.None())).isTrue();
            BackupIncrement.apply(merged, next);
        }
        file.copyTo(next, Long.MAX_VALUE, new InlineObjects.None());
        assertAMigrationStartsAnotherChain(file, log.getLast().position, BackupIncrement.markOf(merged));
        assertUnusedJournalStops(file, log.getLast().position, BackupIncrement.markOf(merged));
        file.close();
        assertThat(dump(merged)).isEqualTo(dump(next));
    }

    /** An increment on a backup of level 26 would lack the tables of level 27. */
    private void assertAMigrationStartsAnotherChain(ContainerFile earlier, LogPosition last, long mark)
            throws Exception {
        Path replica = folder.resolve("raised.db");
        Path merged = folder.resolve("raised-merged.db");
        Path next = folder.resolve("raised-next.db");
        earlier.logged().copyTo(replica, () -> true);
        ContainerFile file = ContainerFile.open(replica, REF);
        List<ContainerCommand> commands = List.of(
                new HistoryCommand.ConfigureProtection(REF, Duration.ofDays(1), Optional.empty()),
                new UpkeepCommand.StartJournal(REF),
                new HistoryCommand.ConfigureProtection(REF, Duration.ofDays(2), Optional.of("cold")));
        for (int i = 0; i < commands.size(); i++) {
            file.apply(new LogPosition(last.term(), last.index() + 1 + i), List.of(new Operation(
                    new OperationId("d".repeat(31) + i), Instant.ofEpochMilli(mark).plusSeconds(1 + i), commands.get(i))
                    .withLevel(FormatLevel.V27)));
            assertThat(BackupIncrement.write(file.logged(), mark, next, Long.MAX_VALUE, new InlineObjects.None()))
                    .isFalse();
            if (i == 1) {
                file.copyTo(merged, Long.MAX_VALUE, new InlineObjects.None());
            }
        }
        assertThat(BackupIncrement.write(file.logged(), BackupIncrement.markOf(merged), next, Long.MAX_VALUE,
                new InlineObjects.None())).isTrue();
        BackupIncrement.apply(merged, next);
        file.copyTo(next, Long.MAX_VALUE, new InlineObjects.None());
        file.close();
        assertThat(dump(merged)).isEqualTo(dump(next));
    }

    private void assertUnusedJournalStops(ContainerFile file, LogPosition last, long mark) {
        var _ = file.logged()
                .write(database -> database.update("INSERT INTO journal VALUES (1000000,?,'',0,0,0)", mark));
        for (int i = 1; i <= 2; i++) {
            file.apply(new LogPosition(last.term(), last.index() + i),
                    List.of(new Operation(new OperationId("e".repeat(31) + i),
                            Instant.ofEpochMilli(mark).plusSeconds(i), new UpkeepCommand.StartJournal(REF))));
            assertThat(BackupIncrement.isTracked(file.logged())).as("stopped, then started again").isEqualTo(i == 2);
        }
        assertThat(
                BackupIncrement.write(file.logged(), mark, folder.resolve("stale.db"), Long.MAX_VALUE,
                        new InlineObjects.None()))
                .isFalse();
    }

    private static Consumer<Entry> applyTo(ContainerFile file) {
        return entry -> file.apply(entry.position, entry.operations);
    }

    private static void applyToBoth(ContainerFile file, ContainerModel model, Entry entry, long seed) {
        List<byte[]> outcomes = file.apply(entry.position, entry.operations).outcomes();
        for (int i = 0; i < entry.operations.size(); i++) {
            ContainerCommand command = (ContainerCommand) entry.operations.get(i).command();
            Outcome outcome = CommandCodec.decodeOutcome(outcomes.get(i));
            Optional<?> expected = model.apply(command);
            if (expected.isPresent()) {
                assertThat(outcome).as("seed %d, entry %s, %s", seed, entry.position, command)
                        .isInstanceOfSatisfying(Outcome.Refused.class,
                                refused -> assertThat((Object) refused.refusal().getClass())
                                        .isEqualTo(expected.get()));
            } else {
                assertThat(outcome).as("seed %d, entry %s, %s", seed, entry.position, command)
                        .isInstanceOf(Outcome.Applied.class);
            }
        }
    }

    private static void assertSame(ContainerFile file, ContainerModel model, long seed) {
        List<ContainerModel.Stored> stored = new ArrayList<>();
        Map<String, List<ContainerModel.Row>> rows = new TreeMap<>();
        Set<ChunkId> referred = new HashSet<>();
        file.read(reads -> {
            Optional<String> after = Optional.of("");
            while (after.isPresent()) {
                var page = reads.list(new ListRequest("", "", after.get(), 7));
                // A listing shows no tags.
                page.versions().forEach(version -> stored.add(stored(reads, version,
                        reads.exact(version.head().key(), version.version()).orElseThrow().head().tags())));
                after = page.next();
            }
            after = Optional.of("");
            Optional<VersionId> last = Optional.empty();
            while (after.isPresent()) {
                VersionListing page = reads.list(new VersionListRequest("", "", after.get(), last, 5));
                for (VersionListing.Entry entry : page.entries()) {
                    Optional<ContainerModel.Stored> found = reads.exact(entry.key(), entry.id())
                            .map(version -> stored(reads, version));
                    found.ifPresent(version -> referred.addAll(version.chunks()));
                    List<ContainerModel.Row> ofKey = rows.computeIfAbsent(entry.key().value(), _ -> new ArrayList<>());
                    assertThat(entry.latest()).isEqualTo(ofKey.isEmpty());
                    VersionId id = found.map(ContainerModel.Stored::version).orElse(entry.id());
                    ofKey.add(new ContainerModel.Row(id, !entry.id().equals(VersionId.NULL), found));
                }
                after = page.nextKey();
                last = page.nextVersion();
            }
            return true;
        });
        assertThat(stored).as("seed %d", seed).isEqualTo(List.copyOf(model.objects().values()));
        Map<String, List<ContainerModel.Row>> expected = new TreeMap<>();
        // A null marker does not tell the id that it has besides.
        model.keys.forEach((key, all) -> expected.put(key,
                all.stream().map(row -> row.stored().isEmpty() && !row.named()
                        ? new ContainerModel.Row(VersionId.NULL, false, Optional.empty())
                        : row).toList()));
        assertThat(rows).as("seed %d", seed).isEqualTo(expected);
        var quota = file.read(ContainerReads::quota);
        assertThat(quota.objects()).as("seed %d: versions and markers", seed)
                .isEqualTo(model.keys.values().stream().mapToLong(List::size).sum());
        assertThat(file.<Tags>read(ContainerReads::tags)).as("seed %d", seed).isEqualTo(model.tags);
        List<GarbageNote> notes = file
                .read(reads -> reads.garbage(Long.MAX_VALUE, Long.MAX_VALUE, Optional.empty(), 1_000_000));
        Set<ChunkId> noted = new HashSet<>();
        notes.forEach(note -> ((GarbageNote.LocalChunks) note).replicas()
                .forEach(replica -> assertThat(noted.add(replica.chunk())).as("noted once").isTrue()));
        assertThat(noted).as("seed %d: garbage", seed).isEqualTo(model.garbage).doesNotContainAnyElementsOf(referred);
        assertThat(file.<Long>read(ContainerReads::lastChange)).as("seed %d: changes, without gaps", seed)
                .isEqualTo(model.changes);
    }

    private static ContainerModel.Stored stored(ContainerReads reads, ObjectVersion version) {
        return stored(reads, version, version.head().tags());
    }

    private static ContainerModel.Stored stored(ContainerReads reads, ObjectVersion version, Tags tags) {
        List<Metachunk> metachunks = reads.metachunks(version.version(), 0, 1000);
        return new ContainerModel.Stored(version.version(), version.head().etag(), version.head().size(),
                ContainerModel.chunks(metachunks), ContainerModel.inline(metachunks), tags);
    }

    /** Every row of every table. */
    private static List<String> dump(Path path) {
        return dump(path, "bytes");
    }

    private static List<String> dump(Path path, String body) {
        try (Database database = Database.open(path, ContainerSchema.FORMAT)) {
            List<String> rows = new ArrayList<>();
            for (String table : database.queryAll("SELECT name FROM sqlite_schema WHERE type='table' ORDER BY name",
                    row -> row.text(1))) {
                List<String> columns = database.queryAll("SELECT name FROM pragma_table_info(?)", row -> row.text(1),
                        table);
                String quoted = String.join("||'|'||", columns.stream()
                        .map(name -> "quote(" + (table.equals("body") && name.equals("bytes") ? body : name) + ")")
                        .toList());
                database.queryAll("SELECT " + quoted + " FROM " + table + " ORDER BY 1", row -> row.text(1))
                        .forEach(row -> rows.add(table + ": " + row));
            }
            return rows;
        }
    }

    static String etag(List<ContainerModel.StoredPart> parts) {
        try {
            MessageDigest md5 = MessageDigest.getInstance("MD5");
            parts.forEach(part -> md5.update(HexFormat.of().parseHex(part.etag())));
            return HexFormat.of().formatHex(md5.digest()) + "-" + parts.size();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Few keys and few writes, so that operations meet. */
    private static final class Generator {
        private final Random random;
        private final List<UploadId> uploads = new ArrayList<>();
        private final List<WriteId> writes = new ArrayList<>();
        private Instant now = START;

        Generator(long seed) {
            random = new Random(seed);
        }

        List<Operation> entry(ContainerModel model) {
            List<Operation> operations = new ArrayList<>();
            int size = 1 + random.nextInt(3);
            for (int i = 0; i < size; i++) {
                // The clock of a proposer may also run backwards.
                now = now.plusMillis(random.nextInt(-500, 60_000));
                operations.add(new Operation(new OperationId(hex(16)), now, command(model)));
            }
            return operations;
        }

        private ContainerCommand command(ContainerModel model) {
            return switch (random.nextInt(18)) {
                case 0, 1, 2, 3 -> put();
                case 4, 5 -> new DeleteObject(REF, key(), Optional.empty(), condition(),
                        new VersionId(hex(16)), GRACES);
                case 6 -> new AbandonWrite(REF, write());
                case 7 -> begin();
                case 8, 9 -> part();
                case 10 -> complete(model);
                case 11, 12 -> {
                    ObjectKey key = key();
                    yield new TagObject(REF, key, version(model, key).filter(_ -> random.nextBoolean()), tags());
                }
                case 13 -> new TagContainer(REF, tags());
                case 14, 15 -> {
                    ObjectKey key = key();
                    yield new DeleteObject(REF, key, version(model, key), condition(), new VersionId(hex(16)), GRACES);
                }
                case 16 -> random.nextInt(4) > 0
                        ? put()
                        : new SetVersioning(REF, random.nextBoolean() ? Versioning.ENABLED : Versioning.SUSPENDED);
                default -> new AbortUpload(REF, upload(), Optional.empty());
            };
        }

        private Optional<VersionId> version(ContainerModel model, ObjectKey key) {
            List<ContainerModel.Row> rows = model.keys.getOrDefault(key.value(), List.of());
            return rows.isEmpty() || random.nextInt(5) == 0
                    ? Optional.of(random.nextBoolean() ? VersionId.NULL : new VersionId(hex(16)))
                    : Optional.of(rows.get(random.nextInt(rows.size())).id());
        }

        private ContainerCommand put() {
            boolean repeated = random.nextInt(10) == 0;
            WriteId write = repeated ? write() : newWrite();
            // Nobody ever proposes a version id twice.
            VersionId version = new VersionId(!repeated && random.nextBoolean() ? write.value() : hex(16));
            List<Metachunk> metachunks = random.nextInt(3) == 0 ? inline() : metachunks(random.nextInt(3));
            return new CommitObject(REF, write, version,
                    new ObjectHead(key(), size(metachunks), hex(16), ObjectAttributes.NONE, tags(), List.of(),
                            new StoragePolicyName("single"), List.of()),
                    metachunks, condition(), GRACES);
        }

        private Tags tags() {
            return random.nextBoolean()
                    ? Tags.NONE
                    : new Tags(Map.of("été", "x".repeat(random.nextInt(300)), hex(2), ""));
        }

        private ContainerCommand begin() {
            UploadId upload = new UploadId(hex(16));
            uploads.add(upload);
            return new BeginUpload(REF, upload,
                    new UploadHead(key(), ObjectAttributes.NONE, Tags.NONE, Optional.empty(),
                            Checksum.Kind.COMPOSITE, new StoragePolicyName("single"), WriteCondition.ALWAYS));
        }

        private ContainerCommand part() {
            List<Metachunk> metachunks = metachunks(1 + random.nextInt(2));
            return new CommitPart(REF, upload(), newWrite(), 1 + random.nextInt(3), size(metachunks), hex(16),
                    List.of(), metachunks);
        }

        private ContainerCommand complete(ContainerModel model) {
            UploadId upload = upload();
            List<Integer> numbers = new ArrayList<>();
            List<ContainerModel.StoredPart> parts = new ArrayList<>();
            model.parts(upload).forEach((number, part) -> {
                if (random.nextInt(4) > 0) {
                    numbers.add(number);
                    parts.add(part);
                }
            });
            return new CompleteUpload(REF, upload, new VersionId(hex(16)), numbers, etag(parts), List.of(),
                    WriteCondition.ALWAYS, GRACES);
        }

        private WriteCondition condition() {
            return switch (random.nextInt(8)) {
                case 0 -> WriteCondition.IF_ABSENT;
                case 1 -> new WriteCondition.IfPresent();
                case 2 -> new WriteCondition.IfMatch(hex(16));
                default -> WriteCondition.ALWAYS;
            };
        }

        private ObjectKey key() {
            return new ObjectKey("k" + random.nextInt(12));
        }

        private UploadId upload() {
            return uploads.isEmpty() ? new UploadId(hex(16)) : uploads.get(random.nextInt(uploads.size()));
        }

        private WriteId write() {
            return writes.isEmpty() ? newWrite() : writes.get(random.nextInt(writes.size()));
        }

        private WriteId newWrite() {
            WriteId write = new WriteId(hex(16));
            writes.add(write);
            return write;
        }

        private List<Metachunk> inline() {
            byte[] bytes = new byte[1 + random.nextInt(6000)];
            random.nextBytes(bytes);
            return List.of(new Metachunk(0, 0, bytes.length, new BlockCrcs(HexFormat.of().parseHex(hex(4))),
                    new Location.Inline(new InlineBytes(bytes))));
        }

        private List<Metachunk> metachunks(int count) {
            List<Metachunk> metachunks = new ArrayList<>();
            long offset = 0;
            for (int i = 0; i < count; i++) {
                long length = 1L + random.nextInt(1000);
                metachunks.add(new Metachunk(i, offset, length, new BlockCrcs(HexFormat.of().parseHex(hex(4))),
                        new Location.Local(List.of(new ChunkReplica(new ChunkId(hex(16)), new NodeId(new UUID(1, 1)),
                                new VolumeId(new UUID(2, 2)))))));
                offset += length;
            }
            return metachunks;
        }

        private static long size(List<Metachunk> metachunks) {
            return metachunks.stream().mapToLong(Metachunk::length).sum();
        }

        private String hex(int bytes) {
            byte[] raw = new byte[bytes];
            random.nextBytes(raw);
            return HexFormat.of().formatHex(raw);
        }
    }
}
