package io.spillway.cluster.directory.command;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.location.InlineBytes;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Epoch;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.cluster.directory.BlockCrcs;
import io.spillway.cluster.directory.Command;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.SealedSecret;
import io.spillway.cluster.directory.SealedTarget;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.raft.ReplicatedLogSettings;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class CommandCodecTest {
    private static final ContainerRef CONTAINER = new ContainerRef("ab".repeat(32));
    private static final VersionId VERSION = new VersionId("0123456789abcdef0123456789abcdef");
    private static final AccountName ACCOUNT = new AccountName("default");
    private static final NodeId NODE = new NodeId(UUID.fromString("9b1d8a52-6f0e-4d0e-9d5a-0a1b2c3d4e5f"));
    private static final ChunkReplica REPLICA = new ChunkReplica(new ChunkId("cd".repeat(16)), NODE,
            new VolumeId(UUID.fromString("11111111-2222-3333-4444-555555555555")));
    private static final Instant NOW = Instant.parse("2026-11-21T07:00:00.123456789Z");

    @Test
    void everyAlternativeOfEverySealedTypeHasOneName() {
        Set<Class<?>> leaves = TypeNames.SEALED_TYPES.stream().flatMap(CommandCodecTest::leaves)
                .collect(Collectors.toSet());
        assertThat(TypeNames.NAMES_BY_TYPE.keySet()).isEqualTo(leaves);
        for (Class<?> sealed : TypeNames.SEALED_TYPES) {
            assertThat(leaves(sealed).map(TypeNames.NAMES_BY_TYPE::get)).as(sealed.getSimpleName())
                    .doesNotHaveDuplicates();
        }
    }

    private static Stream<Class<?>> leaves(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(CommandCodecTest::leaves).distinct()
                : Stream.of(type);
    }

    @Test
    void aCommitReadsBackEqual() {
        assertReadsBack(commit(new Location.Local(List.of(REPLICA))));
        assertReadsBack(commit(new Location.Inline(new InlineBytes(new byte[]{-1, 0, 1, 2, 3}))));
    }

    private static ObjectCommand.CommitObject commit(Location location) {
        ObjectHead head = new ObjectHead(new ObjectKey("a/ü \u0001 key"), 5,
                "5d41402abc4b2a76b9719d911017c592",
                new ObjectAttributes(Map.of("content-type", "text/plain"), Map.of("colour", "red")),
                List.of(new Checksum(ChecksumAlgorithm.CRC32C, "9a71bb4c", Checksum.Kind.FULL_OBJECT)),
                new StoragePolicyName("single"), List.of());
        Metachunk metachunk = new Metachunk(0, 0, 5, new BlockCrcs(new byte[]{1, 2, 3, 4}), location);
        return new ObjectCommand.CommitObject(CONTAINER, WriteId.of(VERSION), VERSION, head, List.of(metachunk),
                new WriteCondition.IfMatch("x"),
                new ContainerCommand.Graces(Duration.ofDays(7)));
    }

    /** Of an object of 5 TiB in metachunks of 64 MiB: its intent names the places of all before a step, and after it. */
    @Test
    void theStepsOfTheLargestObjectFitTheLog() {
        List<PackEntry> places = new ArrayList<>();
        for (int i = 0; i < 81_920; i++) {
            places.add(new PackEntry(200 + i * ((64L << 20) + 1200), 64L << 20));
        }
        assertThat(assertReadsBack(verifying(places))).isLessThan(ReplicatedLogSettings.SMALL.maxEntryBytes());

        Random random = new Random(1);
        long end = 0;
        for (int i = 0; i < places.size(); i++) {
            places.set(i, new PackEntry(end + 1200, 1 + random.nextInt(64 << 20)));
            end = places.get(i).offset() + places.get(i).length();
        }
        assertThat(assertReadsBack(verifying(places))).as("compressed")
                .isLessThan(ReplicatedLogSettings.NORMAL.maxEntryBytes() * 9 / 10);
    }

    /** As in the description of the format. */
    @Test
    void placesAtTheSameDistanceTakeThreeBytes() {
        assertThat(PackEntryListCodec
                .encode(List.of(new PackEntry(20, 100), new PackEntry(140, 100), new PackEntry(260, 100))))
                .isEqualTo(HexFormat.of().parseHex("28c801000004"));
    }

    private static ContainerCommand verifying(List<PackEntry> places) {
        RemoteObject remote = new RemoteObject("cold", "f1", "bucket", "key", Optional.of("v1"), Optional.empty(),
                5L << 40, "0123456789abcdef");
        TransitionState.Uploaded uploaded = new TransitionState.Uploaded(
                new TransitionState.Attempt(1, new Epoch(1, NODE), "bucket", "key"), remote, places);
        Intent intent = new Intent(new IntentId("ab".repeat(16)), CONTAINER,
                new Generation(new ObjectKey("k"), VERSION, 5L << 40, "ab".repeat(32)),
                new Cause.ByRequest("test", NOW), new Movement.Recall("cold"), NOW, uploaded);
        return new TieringCommand.AdvanceIntent(CONTAINER, intent,
                uploaded.verified(new Evidence("crc32c", "01234567", NOW)),
                new ContainerCommand.Graces(Duration.ofDays(7)));
    }

    @Test
    void batchesReadBackEqual() {
        ObjectCommand.CommitObject commit = commit(new Location.Local(List.of(REPLICA)));
        assertReadsBack(new ObjectCommand.ImportObjects(CONTAINER,
                List.of(new ObjectCommand.ImportObject(commit, NOW, Optional.of(Instant.MAX)))));
        assertReadsBack(new TieringCommand.CommitRecalls(CONTAINER, List.of(new TieringCommand.RecalledVersion(
                new IntentId("77".repeat(16)), commit.write(), commit.metachunks().getFirst())), commit.graces()));
        Outcome each = new Outcome.Each(List.of(new Outcome.Refused(new Refusal.ConditionFailed()),
                new Outcome.Written(VERSION, Instant.ofEpochMilli(5), Optional.of(VersionId.NULL))));
        assertThat(CommandCodec.decodeOutcome(CommandCodec.encode(each))).isEqualTo(each);
    }

    @Test
    void anyCommitReadsBackEqual() {
        for (long seed = 0; seed < 2000; seed++) {
            Random random = new Random(seed);
            Operation operation = new Operation(new OperationId(hex(random, 16)),
                    Instant.ofEpochSecond(random.nextLong(1L << 40), random.nextInt(1_000_000_000)), commit(random));
            assertThat(CommandCodec.decodeOperation(CommandCodec.encode(operation))).as("seed " + seed)
                    .isEqualTo(operation);
        }
    }

    private static ObjectCommand.CommitObject commit(Random random) {
        ObjectHead head = new ObjectHead(new ObjectKey("k" + text(random)), random.nextLong(1L << 42), text(random),
                new ObjectAttributes(texts(random), texts(random)), new Tags(texts(random)), some(random, () -> {
                    ChecksumAlgorithm algorithm = any(random, ChecksumAlgorithm.values());
                    return new Checksum(algorithm, hex(random, algorithm.length()),
                            any(random, Checksum.Kind.values()));
                }), new StoragePolicyName("p" + random.nextInt(9)), some(random, random::nextLong));
        return new ObjectCommand.CommitObject(new ContainerRef(hex(random, 32)), new WriteId(hex(random, 16)),
                new VersionId(hex(random, 16)), head,
                some(random, () -> new Metachunk(random.nextInt(9), random.nextInt(99), 1 + random.nextInt(99),
                        new BlockCrcs(bytes(random, 4 * random.nextInt(3))), location(random))),
                any(random, WriteCondition.ALWAYS, WriteCondition.IF_ABSENT, new WriteCondition.IfPresent(),
                        new WriteCondition.IfMatch(text(random))),
                new ContainerCommand.Graces(Duration.ofMillis(random.nextLong(1L << 50))));
    }

    private static Location location(Random random) {
        RemoteCopy copy = new RemoteCopy("cold", "f1", "bucket", text(random), Optional.empty(),
                Optional.of(text(random)), 1, 2, 2);
        Location.Near inline = new Location.Inline(new InlineBytes(bytes(random, random.nextInt(3000))));
        return any(random, inline, new Location.Local(List.of(REPLICA)), new Location.Remote(copy),
                new Location.Both(inline, copy));
    }

    @SafeVarargs
    private static <T> T any(Random random, T... values) {
        return values[random.nextInt(values.length)];
    }

    private static <T> List<T> some(Random random, Supplier<T> value) {
        return Stream.generate(value).limit(random.nextInt(4)).toList();
    }

    private static Map<String, String> texts(Random random) {
        return some(random, () -> text(random)).stream().distinct()
                .collect(Collectors.toMap(text -> text, text -> text + "="));
    }

    /** Of one, two, three and four bytes a character, and a zero. */
    private static String text(Random random) {
        return String.join("", some(random, () -> any(random, "a", "\0", "\u00fc", "\u20ac", "\ud83d\ude00")));
    }

    private static String hex(Random random, int length) {
        return HexFormat.of().formatHex(bytes(random, length));
    }

    private static byte[] bytes(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    @Test
    void anAdvanceReadsBackEqual() {
        TransitionState.Attempt attempt = new TransitionState.Attempt(1, new Epoch(3, NODE), "bucket", "p/c/x-1.pack");
        RemoteObject remote = new RemoteObject("cold", "f1", "bucket", "p/c/x-1.pack", Optional.of("v1"),
                Optional.empty(), 77, "aa".repeat(32));
        TransitionState.Uploaded uploaded = new TransitionState.Uploading(attempt, Optional.of("up")).uploaded(remote,
                List.of(new TransitionState.PackEntry(12, 5)));
        Intent intent = new Intent(new IntentId("77".repeat(16)), CONTAINER,
                new Generation(new ObjectKey("k"), VERSION, 5, "ee".repeat(32)), new Cause.ByRule("p", 2, "r", NOW),
                new Movement.Tier("cold", "f1", "GLACIER", Duration.ofDays(7)), NOW, uploaded);
        assertReadsBack(new TieringCommand.AdvanceIntent(CONTAINER, intent,
                uploaded.verified(new Evidence("sha256", "aa", NOW)),
                new ContainerCommand.Graces(Duration.ZERO)));
        Outcome outcome = new Outcome.Advanced(new Advance.Conflict(intent));
        assertThat(CommandCodec.decodeOutcome(CommandCodec.encode(outcome))).isEqualTo(outcome);
    }

    @Test
    void commandsOfTheNamespaceReadBackEqual() {
        assertReadsBack(
                new NamespaceCommand.ReserveName(ACCOUNT, new ContainerName("bucket"), Optional.empty(), 100, true));
        assertReadsBack(new NamespaceCommand.AddAccessKey("AK", ACCOUNT, new SealedSecret(new byte[]{9, 8}),
                new KeyRights(KeyRights.Access.READ_ONLY, Optional.of(new ContainerName("bucket")), "logs/"),
                Optional.of(Instant.ofEpochSecond(5)), Optional.of("OLD"), Optional.of(Instant.ofEpochSecond(7))));
        assertReadsBack(new NamespaceCommand.EndAccessKey("AK", Optional.empty()));
        assertReadsBack(new NamespaceCommand.SealAccessKeys(Map.of("AK", new SealedSecret(new byte[]{1}))));
        assertReadsBack(new NamespaceCommand.LimitAccount(ACCOUNT, Limit.BYTES, Optional.of(5L << 40)));
        assertReadsBack(new NamespaceCommand.CountUsage(
                List.of(new NamespaceCommand.Count(CONTAINER, ACCOUNT, new Usage(1, 2, 3, Long.MAX_VALUE)))));
        assertReadsBack(new NamespaceCommand.DrawTerm());
        assertReadsBack(putTarget());
        assertReadsBack(new NamespaceCommand.RegisterPolicy("archive", "rules: []\n"));
    }

    private static NamespaceCommand.PutTarget putTarget() {
        return new NamespaceCommand.PutTarget(new SealedTarget("cold", "s3", "f1", 7,
                Map.of("region", "r", "bucket", "b", "endpoint", "e"),
                Map.of("secretKey", new SealedSecret(new byte[]{3}), "accessKey", new SealedSecret(new byte[]{1, 2}))));
    }

    @Test
    void outcomesReadBackEqual() {
        for (Outcome outcome : List.of(new Outcome.Done(), new Outcome.Written(VERSION, NOW, Optional.empty()),
                new Outcome.Written(VERSION, NOW, Optional.of(VersionId.NULL)), new Outcome.Marked(VERSION),
                new Outcome.Deleted(Optional.empty(), false), new Outcome.Deleted(Optional.of(VERSION), true),
                new Outcome.Taken(List.of(), NOW), new Outcome.LastShares(List.of(3L)),
                new Outcome.Refused(new Refusal.NameTaken(ACCOUNT)),
                new Outcome.Refused(new Refusal.ConditionFailed()), new Outcome.Registered(3, NOW),
                new Outcome.Refused(new Refusal.TargetTaken("s3", "f1")),
                new Outcome.Refused(new Refusal.OwnerSuperseded(4)),
                new Outcome.Created(new ContainerEntry(CONTAINER, ACCOUNT, new ContainerName("bucket"), 3, NOW,
                        Optional.of(new StoragePolicyName("single")), ContainerEntry.State.CREATING)))) {
            assertThat(CommandCodec.decodeOutcome(CommandCodec.encode(outcome))).isEqualTo(outcome);
        }
    }

    /** Bytes that a former run of this release wrote: what stands in logs must go on being read. */
    @Test
    void bytesWrittenEarlierAreStillRead() {
        Operation operation = new Operation(new OperationId("ef".repeat(16)), NOW,
                new FileCommand.CloseFile(CONTAINER, Optional.empty()));
        byte[] stored = HexFormat.of().parseHex("01bf62696450" + "ef".repeat(16)
                + "6474696d654c000000006b014170075bcd1567636f6d6d616e64bf61406a636c6f73652d66696c6569636f6e7461696e65725820"
                + "ab".repeat(32) + "ffff");
        assertThat(CommandCodec.encode(operation)).asHexString()
                .isEqualTo("7F1A" + HexFormat.of().withUpperCase().formatHex(stored));
        assertThat(CommandCodec.decodeOperation(stored)).isEqualTo(operation.withLevel(FormatLevel.BASE));
    }

    /** A member that replays must write the same bytes, whatever order its own maps have. */
    @Test
    void theBytesOfATargetAreAlwaysTheSame() {
        Operation operation = new Operation(new OperationId("ef".repeat(16)), NOW, putTarget());
        byte[] stored = HexFormat.of().parseHex("01bf62696450" + "ef".repeat(16)
                + "6474696d654c000000006b014170075bcd1567636f6d6d616e64bf61406674617267657466746172676574bf646e616d"
                + "6564636f6c64646b696e646273336b66696e6765727072696e746266316a6f776e657245706f6368076873657474696e"
                + "6773bf666275636b6574616268656e64706f696e74616566726567696f6e6172ff6b63726564656e7469616c73bf6961"
                + "63636573734b6579420102697365637265744b65794103ffffffff");
        assertThat(CommandCodec.encode(operation)).asHexString()
                .isEqualTo("7F1A" + HexFormat.of().withUpperCase().formatHex(stored));
        assertThat(CommandCodec.decodeOperation(stored)).isEqualTo(operation.withLevel(FormatLevel.BASE));
    }

    @Test
    void anotherFormatIsRefusedByName() {
        assertThatThrownBy(() -> CommandCodec.decodeOperation(new byte[]{9, 0}))
                .hasMessageContaining("format 9");
    }

    @Test
    void aSmallCommitFitsNineHundredBytes() {
        assertThat(CommandCodec.encode(
                new Operation(new OperationId("ef".repeat(16)), NOW, commit(new Location.Local(List.of(REPLICA))))))
                .hasSizeLessThan(900);
    }

    /** Answers how many bytes it takes. */
    private static int assertReadsBack(Command command) {
        Operation operation = new Operation(new OperationId("ef".repeat(16)), NOW, command);
        byte[] bytes = CommandCodec.encode(operation);
        assertThat(CommandCodec.decodeOperation(bytes)).isEqualTo(operation);
        return bytes.length;
    }
}
