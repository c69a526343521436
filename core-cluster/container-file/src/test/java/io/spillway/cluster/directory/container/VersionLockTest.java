package io.spillway.cluster.directory.container;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.HexId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectLock.Bypass;
import io.spillway.cluster.api.object.ObjectLock.Change;
import io.spillway.cluster.api.object.ObjectLock.LegalHold;
import io.spillway.cluster.api.object.ObjectLock.Mode;
import io.spillway.cluster.api.object.ObjectLock.Retention;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.FileCommand.CloseFile;
import io.spillway.cluster.directory.FileCommand.CreateFile;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.ObjectCommand.DeleteObject;
import io.spillway.cluster.directory.ObjectCommand.LockObject;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.TieringCommand.ExpireVersions;
import io.spillway.cluster.directory.TieringCommand.Expiring;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.command.CommandCodec;
import io.spillway.cluster.directory.command.Operation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Locks where they are decided: in the order and by the time of the log. */
class VersionLockTest {
    private static final ContainerRef REF = new ContainerRef("ab".repeat(32));
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final ObjectKey KEY = new ObjectKey("k");
    private static final Graces GRACES = new Graces(Duration.ZERO);

    @TempDir
    Path folder;
    private final Random random = new Random(1);
    private ContainerFile file;
    private int entries;

    @BeforeEach
    void make() {
        Path path = folder.resolve("container.db");
        ContainerFile.create(path,
                new CreateFile(REF, new AccountName("default"), new ContainerName("bucket"),
                        new ClusterId(new UUID(0, 1)), true, false),
                new LogPosition(1, 0), START.toEpochMilli());
        file = ContainerFile.open(path, REF);
    }

    @AfterEach
    void close() {
        file.close();
    }

    /** Applies commands that came into the log together. */
    private List<Outcome> apply(Instant time, ContainerCommand... commands) {
        List<Operation> operations = Stream.of(commands)
                .map(command -> new Operation(new OperationId(HexId.timeOrdered(time.toEpochMilli(), random)), time,
                        command))
                .toList();
        return file.apply(new LogPosition(1, ++entries), operations).outcomes().stream()
                .map(CommandCodec::decodeOutcome).toList();
    }

    private VersionId put(Instant time) {
        VersionId version = VersionId.next(time.toEpochMilli(), random);
        assertThat(apply(time, new CommitObject(REF, WriteId.of(version), version,
                new ObjectHead(KEY, 0, "d41d8cd98f00b204e9800998ecf8427e", ObjectAttributes.NONE, List.of(),
                        new StoragePolicyName("single"), List.of()),
                List.of(), WriteCondition.ALWAYS, GRACES))).singleElement().isInstanceOf(Outcome.Written.class);
        return version;
    }

    private LockObject hold(VersionId version, LegalHold hold) {
        return new LockObject(REF, KEY, Optional.of(version), new Change.Hold(hold), Bypass.NONE);
    }

    private static LockObject retain(VersionId version, Instant until) {
        return new LockObject(REF, KEY, Optional.of(version),
                new Change.Retain(Optional.of(new Retention(Mode.COMPLIANCE, until))), Bypass.NONE);
    }

    private DeleteObject delete(VersionId version) {
        return new DeleteObject(REF, KEY, Optional.of(version), WriteCondition.ALWAYS,
                VersionId.next(START.toEpochMilli(), random), GRACES, Bypass.GOVERNANCE);
    }

    private static Class<?> refusal(Outcome outcome) {
        return ((Outcome.Refused) outcome).refusal().getClass();
    }

    @Test
    void ofALockAndADeleteTheFirstInTheLogWins() {
        VersionId first = put(START);
        VersionId second = put(START);

        List<Outcome> locked = apply(START, hold(first, LegalHold.ON), delete(first));
        List<Outcome> deleted = apply(START, delete(second), hold(second, LegalHold.ON));

        assertThat(locked.getFirst()).isInstanceOf(Outcome.Done.class);
        assertThat((Object) refusal(locked.getLast())).isEqualTo(Refusal.Locked.class);
        assertThat(deleted.getFirst()).isInstanceOf(Outcome.Deleted.class);
        assertThat((Object) refusal(deleted.getLast())).isEqualTo(Refusal.NoSuchVersion.class);
        assertThat(file.<Optional<?>>read(reads -> reads.current(KEY)).isPresent()).as("the locked one is back")
                .isTrue();
    }

    private static ExpireVersions expire(VersionId version, long place, Optional<Instant> touched) {
        return new ExpireVersions(REF, new Expiry.ByRule("archive", 1, "old", 10, Optional.empty()),
                Expiry.UNDELETE_PERIOD,
                List.of(new Expiring(new Expiry.Due(KEY, version, place, touched), version)));
    }

    @Test
    void ofALockAndARuleThatExpiresTheFirstInTheLogWins() {
        VersionId first = put(START);
        VersionId second = put(START);
        put(START);

        List<Outcome> locked = apply(START, hold(first, LegalHold.ON), expire(first, 3, Optional.empty()),
                expire(first, 3, Optional.of(START)));
        List<Outcome> expired = apply(START, expire(second, 2, Optional.empty()), hold(second, LegalHold.ON));

        assertThat(locked.subList(1, 3)).as("judged before the lock, and after it")
                .containsOnly(new Outcome.Expired(0, 0));
        assertThat(expired.getFirst()).isEqualTo(new Outcome.Expired(1, 0));
        assertThat((Object) refusal(expired.getLast())).isEqualTo(Refusal.NoSuchVersion.class);
    }

    @Test
    void aNewDateIsComparedWithTheProposersClockAndNotWithTheLogs() {
        VersionId version = put(START.plusSeconds(100));

        List<Outcome> past = apply(START, retain(version, START));
        List<Outcome> future = apply(START, retain(version, START.plusSeconds(99)));

        assertThat((Object) refusal(past.getFirst())).isEqualTo(Refusal.RetentionOver.class);
        assertThat(future.getFirst()).isInstanceOf(Outcome.Done.class);
        assertThat((Object) refusal(apply(START, delete(version)).getFirst())).isEqualTo(Refusal.Locked.class);
        assertThat(apply(START.plusSeconds(99), delete(version)).getFirst()).isInstanceOf(Outcome.Deleted.class);
    }

    @Test
    void aBucketWithALockedVersionStays() {
        VersionId version = put(START);
        apply(START, retain(version, START.plusSeconds(10)));

        assertThat((Object) refusal(apply(START, new CloseFile(REF, Optional.empty())).getFirst()))
                .isEqualTo(Refusal.ContainerNotEmpty.class);

        apply(START.plusSeconds(10), delete(version));
        assertThat(apply(START.plusSeconds(10), new CloseFile(REF, Optional.empty())).getFirst())
                .isInstanceOf(Outcome.Done.class);
    }
}
