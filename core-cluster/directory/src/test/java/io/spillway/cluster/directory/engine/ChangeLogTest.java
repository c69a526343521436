package io.spillway.cluster.directory.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Feed;
import io.spillway.cluster.api.change.ChangeLog.Held;
import io.spillway.cluster.api.change.ChangeLog.Mark;
import io.spillway.cluster.api.change.ChangeLog.Page;
import io.spillway.cluster.api.change.ChangeLog.Slot;
import io.spillway.cluster.api.change.ChangeLog.Stamp;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.FileCommand.SetVersioning;
import io.spillway.cluster.directory.NamespaceCommand.PutWebhook;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.ObjectCommand.DeleteObject;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.SealedSecret;
import io.spillway.cluster.directory.SealedWebhook;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Settings;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import io.spillway.policy.lifecycle.Lifecycle.SmallObjects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Followers of a container: at any time, from the beginning, and after they were away for too long. */
class ChangeLogTest {
    private static final String SITE = "site b";
    private static final String OTHER = "other";

    @TempDir
    Path folder;
    private final Random random = new Random(5);
    private final Writes writes = new Writes(random);
    private DirectoryEngine directory;
    private ContainerRef bucket;

    @BeforeEach
    void open() throws IOException {
        directory = DirectoryEngine.open(DirectorySettings.defaultsForFolder(folder), Clock.systemUTC(), random);
        bucket = directory.findContainer(new ContainerName("bucket"))
                .orElseGet(() -> ((Outcome.Created) directory.createContainer(new AccountName("default"),
                        new ContainerName("bucket"), Optional.empty())).container())
                .ref();
    }

    @AfterEach
    void close() throws IOException {
        directory.close();
    }

    private Outcome put(String key) {
        return directory.propose(writes.put(bucket, key, 7));
    }

    private Outcome delete(String key, Optional<VersionId> version) {
        return directory.propose(new DeleteObject(bucket, new ObjectKey(key), version, WriteCondition.ALWAYS,
                writes.version(), Writes.GRACES));
    }

    private List<Change> read(String follower) throws Exception {
        assertThat(directory.changeLog().read(follower, bucket, 1000)).isInstanceOf(Feed.Changes.class);
        return ((Feed.Changes<Change>) directory.changeLog().read(follower, bucket, 1000)).changes();
    }

    @Test
    void aChangeSaysWhatAFollowerNeeds() throws Exception {
        put("before");
        directory.changeLog().follow(SITE, bucket);
        directory.propose(new SetVersioning(bucket, Versioning.ENABLED));
        ObjectCommand.CommitObject put = writes.put(bucket, "k", 7);
        OperationId operation = directory.newOperation();
        Origin alice = new Origin("SPWYALICE", Origin.Way.COPY, Optional.of(new Origin.Request("4711", "192.0.2.7")));
        for (int repeat = 0; repeat < 2; repeat++) {
            assertThat(directory.propose(operation, alice, put, Directory.PROPOSAL_TIMEOUT))
                    .isInstanceOf(Outcome.Written.class);
        }
        VersionId marker = ((Outcome.Marked) delete("k", Optional.empty())).publicId();
        delete("k", Optional.of(marker));

        List<Change> changes = read(SITE);

        assertThat(changes).as("a repeated command is one change").extracting(Change::kind).containsExactly(
                Change.Kind.SETTINGS, Change.Kind.PUT, Change.Kind.MARKER, Change.Kind.DELETE);
        assertThat(changes).extracting(Change::stamp).containsExactly(new Stamp(1, 2), new Stamp(1, 3),
                new Stamp(1, 4), new Stamp(1, 5));
        assertThat(changes.get(1).origin()).isEqualTo(alice);
        assertThat(changes.get(1).site()).isEqualTo(DirectorySettings.defaultsForFolder(folder).site());
        VersionId version = put.version();
        assertThat(changes.get(1).slot()).contains(new Slot(new ObjectKey("k"), Optional.of(version), version,
                Optional.empty(), 7, put.head().etag()));
        assertThat(changes.get(2).slot()).contains(new Slot(new ObjectKey("k"), Optional.of(marker), marker,
                Optional.of(version), 0, ""));
    }

    @Test
    void whoeverWaitsForAChangeGoesOnWithIt() throws Exception {
        long last = directory.stream().lastChange();
        assertThat(directory.stream().awaitChange(last, Duration.ZERO)).as("it waits no longer than it is told")
                .isTrue();
        CompletableFuture<Boolean> waiting = CompletableFuture
                .supplyAsync(() -> directory.stream().awaitChange(last, Duration.ofHours(1)));
        put("k");
        assertThat(waiting.get(1, TimeUnit.MINUTES)).isTrue();
        assertThat(directory.stream().lastChange()).isGreaterThan(last);
    }

    @Test
    void theLogIsKeptForTheSlowestFollowerAcrossAReopening() throws Exception {
        directory.changeLog().follow(SITE, bucket);
        put("a");
        directory.changeLog().follow(OTHER, bucket);
        put("b");
        directory.changeLog().acknowledge(OTHER, bucket, 2);
        directory.changeLog().acknowledge(OTHER, bucket, 1);
        close();
        open();
        assertThat(directory.changeLog().containersWithChanges(OTHER, Optional.empty(), 10)).isEmpty();
        assertThat(directory.changeLog().containersWithChanges(SITE, Optional.empty(), 10)).containsExactly(bucket);
        assertThat(read(SITE)).extracting(Change::position).containsExactly(1L, 2L);
        directory.changeLog().unfollow(SITE, bucket);
        assertThat(directory.changeLog().read(SITE, bucket, 10)).isEqualTo(new Feed.Stranger<>());
        directory.changeLog().follow(SITE, bucket);
        assertThat(read(SITE)).as("it begins anew").isEmpty();
    }

    @Test
    void whoIsAwayForTooLongIsDroppedAndTheOthersGoOn() throws Exception {
        directory.changeLog().follow(SITE, bucket);
        for (int i = 0; i < 50; i++) {
            put("k" + i);
        }
        directory.changeLog().follow(OTHER, bucket);
        put("last");
        directory.boundChangeLogs(51);
        assertThat(read(SITE)).hasSize(51);

        directory.boundChangeLogs(50);

        assertThat(directory.changeLog().read(SITE, bucket, 10)).isEqualTo(new Feed.Dropped<>(0));
        assertThat(directory.changeLog().containersWithChanges(SITE, Optional.empty(), 10)).as("it has to hear of it")
                .containsExactly(bucket);
        assertThat(read(OTHER)).extracting(Change::position).containsExactly(51L);
        directory.changeLog().acknowledge(SITE, bucket, 51);
        assertThat(directory.changeLog().read(SITE, bucket, 10)).as("a late answer changes nothing")
                .isEqualTo(new Feed.Dropped<>(0));
        Replica replica = new Replica();
        replica.seed();
        replica.catchUp(Long.MAX_VALUE);
        assertThat(replica.slots).hasSize(51);
    }

    @Test
    void aBucketWaitsWithItsRemovalForItsLastReaderAndNotForADroppedOne() throws Exception {
        directory.changeLog().follow(SITE, bucket);
        put("k");
        delete("k", Optional.empty());
        directory.garbage().removeNotes(bucket, directory.garbage()
                .dueNotes(bucket, Clock.systemUTC().instant().plus(Duration.ofDays(1)), Optional.empty(), 10).stream()
                .map(note -> note.id()).toList());
        assertThat(directory.deleteContainer(bucket)).isEqualTo(new Outcome.Done());
        directory.resumePendingContainers();
        assertThat(directory.findContainer(bucket)).isPresent();
        assertThat(read(SITE)).extracting(Change::kind).containsExactly(Change.Kind.PUT, Change.Kind.DELETE);
        directory.boundChangeLogs(1);
        directory.resumePendingContainers();
        assertThat(directory.findContainer(bucket)).isEmpty();
    }

    @Test
    void changesOfWebhooksAndBucketsAreCounted() {
        long before = directory.registryPosition();
        SealedWebhook hook = new SealedWebhook("hook", Optional.empty(),
                new SealedSecret(new byte[]{1}), false, Optional.empty());
        Origin alice = new Origin("alice", Origin.Way.DIRECT);
        directory.propose(directory.newOperation(), alice, new PutWebhook(hook), Directory.PROPOSAL_TIMEOUT);
        ContainerRef made = ((Outcome.Created) directory.createContainer(new AccountName("default"),
                new ContainerName("other"), Optional.empty())).container().ref();
        assertThat(directory.deleteContainer(made)).isEqualTo(new Outcome.Done());

        assertThat(directory.registryPosition()).isEqualTo(before + 3);
    }

    /** Without the rule that changes up to the page go first, and none behind it, deleted objects come back. */
    static LongStream seeds() {
        return LongStream.rangeClosed(1, Boolean.getBoolean("spillway.faults") ? 3 : 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aFollowerThatBeginsWhileKeysAreOverwrittenAndDeletedEndsWithTheSame(long seed) throws Exception {
        for (int i = 0; i < 60; i++) {
            put("k" + i);
        }
        Random mine = new Random(seed);
        Replica replica = new Replica();
        replica.meanwhile = () -> {
            for (int i = 0; i < 8; i++) {
                write("k" + mine.nextInt(60), mine);
            }
        };
        replica.seed();
        replica.catchUp(Long.MAX_VALUE);

        Map<SlotName, VersionId> held = new HashMap<>();
        Page all = directory.changeLog().listVersions(bucket, Optional.empty(), 1_000_000);
        all.slots().forEach(slot -> held.put(SlotName.of(slot.slot()), slot.slot().version()));
        assertThat(all.position()).as("it was written to").isGreaterThan(100);
        assertThat(replica.slots).isEqualTo(held);
    }

    private void write(String key, Random mine) {
        switch (mine.nextInt(8)) {
            case 0 -> directory.propose(new SetVersioning(bucket,
                    mine.nextBoolean() ? Versioning.ENABLED : Versioning.SUSPENDED));
            case 1, 2, 3 -> put(key);
            case 4 -> delete(key, Optional.of(VersionId.NULL));
            default -> delete(key, Optional.empty());
        }
    }

    private record SlotName(ObjectKey key, VersionId name) {
        static SlotName of(Slot slot) {
            return new SlotName(slot.key(), slot.publicId().orElse(VersionId.NULL));
        }
    }

    @Test
    void lifecycleRulesOfAnotherSiteHoldFromThenOn() throws Exception {
        ContainerRef follows = ((Outcome.Created) directory.adoptContainer(new ContainerEntry(
                new ContainerRef("f0".repeat(32)), new AccountName("default"), new ContainerName("follows"), 1,
                Instant.now(), Optional.empty(), ContainerEntry.State.ACTIVE))).container().ref();
        assertThat(directory.lifecycleDeadlines(follows)).isEmpty();
        Settings settings = new Settings(Versioning.OFF, Optional.empty(), Tags.NONE,
                Optional.of(new StoredLifecycle("""
                        <LifecycleConfiguration><Rule><ID>old</ID><Filter/><Status>Enabled</Status>
                        <Expiration><Days>3</Days></Expiration></Rule></LifecycleConfiguration>""", SmallObjects.STAY)),
                List.of(), Optional.empty(), Optional.empty(), Optional.empty());
        directory.stream().applySection(follows, new Section(List.of(), 0, 1, Instant.now(), Optional.empty(),
                Optional.of(settings), List.of(), Optional.empty(), Optional.empty(), Optional.empty(),
                Optional.empty()), List.of());

        assertThat(directory.lifecycleDeadlines(follows).orElseThrow().expiration("k", 1, Map.of(), Instant.now()))
                .isPresent();
        assertThat(directory.candidates().withLifecycle()).extracting(found -> found.ref()).containsExactly(follows);
    }

    /** What a second site does. */
    private final class Replica {
        private final Map<SlotName, VersionId> slots = new HashMap<>();
        private Runnable meanwhile = () -> {};

        void seed() throws Exception {
            directory.changeLog().follow(SITE, bucket);
            Optional<Mark> after = Optional.empty();
            do {
                Page page = directory.changeLog().listVersions(bucket, after, 7);
                meanwhile.run();
                catchUp(page.position());
                for (Held held : page.slots()) {
                    slots.put(SlotName.of(held.slot()), held.slot().version());
                }
                after = page.next();
            } while (after.isPresent());
        }

        void catchUp(long position) throws Exception {
            List<Change> changes = ((Feed.Changes<Change>) directory.changeLog().read(SITE, bucket, 1_000_000))
                    .changes().stream().filter(change -> change.position() <= position).toList();
            for (Change change : changes) {
                change.slot().ifPresent(slot -> {
                    switch (change.kind()) {
                        case PUT, MARKER -> slots.put(SlotName.of(slot), slot.version());
                        case DELETE -> slots.remove(SlotName.of(slot));
                        case ATTRIBUTES, TAGS, UNTAGGED, TIERED, RELEASED, RECALLED, SETTINGS -> {
                            // The slot stays.
                        }
                    }
                });
            }
            if (!changes.isEmpty()) {
                directory.changeLog().acknowledge(SITE, bucket, changes.getLast().position());
            }
        }
    }
}
