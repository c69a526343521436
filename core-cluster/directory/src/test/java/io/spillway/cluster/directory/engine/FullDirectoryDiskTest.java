package io.spillway.cluster.directory.engine;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.directory.ObjectCommand.DeleteObject;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The directory on a disk that runs full: no answered operation is lost, and room that is made is all it takes. */
@Tag("slow")
class FullDirectoryDiskTest {
    private static final AccountName ACCOUNT = new AccountName("default");
    private static final int INLINE = 8000;

    @TempDir
    Path folder;
    private final Writes writes = new Writes(new Random(5));
    private SmallDisk disk;
    private DirectoryEngine directory;

    @BeforeEach
    void open() throws Exception {
        disk = SmallDisk.mount(Files.createDirectories(folder.resolve("disk")), 160);
        directory = directory(Duration.ofSeconds(2));
    }

    private DirectoryEngine directory(Duration flushEvery) throws Exception {
        DirectorySettings usual = DirectorySettings.defaultsForFolder(disk.folder().resolve("directory"));
        return DirectoryEngine.open(new DirectorySettings(usual.folder(), 64, usual.log(), flushEvery, usual.graces(),
                usual.site(), usual.accountLimits(), usual.reserve()), Clock.systemUTC(), new Random(6));
    }

    @AfterEach
    void close() throws Exception {
        try (SmallDisk _ = disk) {
            directory.close();
        }
    }

    @Test
    void theDirectoryGoesOnByItselfWhenThereIsRoomAgain() throws Exception {
        ContainerRef bucket = create("bucket");
        Set<String> stored = ConcurrentHashMap.newKeySet();
        Set<String> refused = ConcurrentHashMap.newKeySet();
        AtomicInteger unknown = new AtomicInteger();
        for (int round = 0; round < 3; round++) {
            int before = unknown.get() + refused.size();
            AtomicBoolean stop = new AtomicBoolean();
            try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                for (int writer = 0; writer < 8; writer++) {
                    String prefix = "round-" + round + "-" + writer + "-";
                    var _ = threads.submit(() -> {
                        for (int i = 0; !stop.get(); i++) {
                            switch (put(bucket, prefix + i)) {
                                case Outcome.Applied _ -> stored.add(prefix + i);
                                case Outcome.Refused _ -> refused.add(prefix + i);
                                case Outcome.Unknown _ -> unknown.incrementAndGet();
                            }
                        }
                    });
                }
                try {
                    // Writes that were let in just before find no room for what they have in the log.
                    awaitThat(() -> !stored.isEmpty());
                    disk.fill();
                    awaitThat(() -> unknown.get() + refused.size() > before);
                    disk.makeRoom();
                    int reached = stored.size();
                    awaitThat(() -> stored.size() > reached);
                } finally {
                    stop.set(true);
                }
            }
        }
        assertThat(stored).doesNotContainAnyElementsOf(refused);
        for (String key : stored) {
            assertThat(directory.findCurrentVersion(bucket, new ObjectKey(key))).as(key).isPresent();
        }
        for (String key : refused) {
            assertThat(directory.findCurrentVersion(bucket, new ObjectKey(key))).as(key).isEmpty();
        }
    }

    private static void awaitThat(BooleanSupplier condition) {
        long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("30 s have not been enough").isLessThan(deadline);
            LockSupport.parkNanos(1_000_000);
        }
    }

    private Outcome put(ContainerRef bucket, String key) {
        return directory.propose(directory.newOperation(), writes.inline(bucket, key, INLINE), Duration.ofSeconds(1));
    }

    /** Deletes need more than half of the reserve until a flush, which here comes only when they ask for it. */
    @Test
    @Tag("faults")
    void aFloodOfBucketsStopsNobody() throws Exception {
        directory.close();
        directory = directory(Duration.ofMinutes(10));
        List<ContainerRef> made = new ArrayList<>();
        Outcome last;
        do {
            last = directory.createContainer(ACCOUNT, new ContainerName("flood-" + made.size()), Optional.empty());
            if (last instanceof Outcome.Created(var entry)) {
                made.add(entry.ref());
            }
        } while (last instanceof Outcome.Created && made.size() < 2000);
        assertThat(last).as("after %s buckets", made.size()).isInstanceOfSatisfying(Outcome.Refused.class,
                refused -> assertThat(refused.refusal()).isInstanceOf(Refusal.NoRoom.class));
        assertThat(directory.hasSpaceForInline()).isFalse();
        assertThatThrownBy(() -> directory.transitions().plan(made.getFirst(),
                new Cause.ByRequest("test", Instant.now()), new Movement.Recall("cold"),
                Map.of(new IntentId("1".repeat(32)),
                        new Generation(new ObjectKey("k"), new VersionId("2".repeat(32)), 1, "digest")))
                .stream().findFirst())
                .as("the rest of the room is for deletes and releases").hasMessageContaining("nearly full");
        for (ContainerRef ref : made) {
            assertThat(directory.deleteContainer(ref)).isInstanceOf(Outcome.Done.class);
        }
    }

    @Test
    void deletesGoOnWhenAnotherProgramHasTakenEveryByte() throws Exception {
        ContainerRef bucket = create("bucket");
        List<ObjectKey> keys = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            keys.add(new ObjectKey("object-" + i));
            assertThat(put(bucket, "object-" + i)).isInstanceOf(Outcome.Written.class);
        }
        directory.reserveDiskSpace();
        disk.fill();
        // The disk is asked ten times a second, so some may still be let in.
        awaitThat(() -> put(bucket, "one-more") instanceof Outcome.Refused);
        keys.add(new ObjectKey("one-more"));
        for (ObjectKey key : keys) {
            assertThat(directory.propose(
                    new DeleteObject(bucket, key, Optional.empty(), WriteCondition.ALWAYS, Writes.MARKER,
                            Writes.GRACES)))
                    .isInstanceOf(Outcome.Deleted.class);
        }
        assertThat(directory.deleteContainer(bucket)).isInstanceOf(Outcome.Done.class);
    }

    /** A copy that filled the disk would stop everybody, and the release that it is for would free nothing. */
    @Test
    @Tag("faults")
    void aBackupThatDoesNotFitIsNotBegun() throws Exception {
        // A flush that meets the full disk would be refused first.
        directory.close();
        directory = directory(Duration.ofMinutes(10));
        ContainerRef bucket = create("bucket");
        for (int i = 0; i < 3000; i++) {
            assertThat(put(bucket, "object-" + i)).isInstanceOf(Outcome.Written.class);
        }
        Path copy = disk.folder().resolve("copy.sqlite");
        directory.reserveDiskSpace();
        disk.fill();
        directory.reserveDiskSpace();
        assertThatThrownBy(() -> directory.backups().copyTo(bucket, copy))
                .isInstanceOf(ObjectStoreException.InsufficientStorage.class)
                .hasMessageMatching(
                        "the metadata backup needs [0-9]{2},[0-9]{3},[0-9]{3} bytes of temporary space, but only [0-9,]{1,9} are available.*");
        assertThat(copy).doesNotExist();
        disk.makeRoom();
        assertThat(directory.backups().copyTo(bucket, copy)).isEqualTo(3000);
    }

    private ContainerRef create(String name) {
        Outcome outcome = directory.createContainer(ACCOUNT, new ContainerName(name), Optional.empty());
        return ((Outcome.Created) outcome).container().ref();
    }
}
