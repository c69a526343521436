package io.spillway.cluster.directory.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.directory.Command;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.NamespaceCommand.AddAccessKey;
import io.spillway.cluster.directory.NamespaceCommand.DrawTerm;
import io.spillway.cluster.directory.NamespaceCommand.ReserveName;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.ObjectCommand.StageMetachunks;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.SealedSecret;
import io.spillway.cluster.directory.TieringCommand.Stay;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.container.ContainerFiles.Damage;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** No command stops a node, since it would come again from the log at each start. */
class RefusedForGoodTest {
    private static final AccountName ACCOUNT = new AccountName("default");
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    Path folder;
    private final Random random = new Random(11);
    private final Writes writes = new Writes(random);

    /** Flushes seldom, so that the next start finds all operations in the log. */
    private DirectoryEngine open(Path where) throws IOException {
        DirectorySettings usual = DirectorySettings.defaultsForFolder(where);
        return DirectoryEngine.open(new DirectorySettings(where, usual.openFiles(), usual.log(), Duration.ofDays(1),
                usual.graces(), usual.site(), usual.accountLimits(), usual.reserve()), Clock.systemUTC(), random);
    }

    private static ContainerRef create(DirectoryEngine directory, String name) {
        return ((Outcome.Created) directory.createContainer(ACCOUNT, new ContainerName(name), Optional.empty()))
                .container().ref();
    }

    /** What a power cut leaves: the log, and the files as of the last flush. */
    private Path powerCut(Path from) throws IOException {
        Path copy = folder.resolve("after");
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(path -> !path.toString().matches(".*(-wal|-shm|\\.lock)")).toList()) {
                Files.copy(file, copy.resolve(from.relativize(file)));
            }
        }
        return copy;
    }

    private static AddAccessKey key(String id, Optional<Instant> expires, Optional<String> successorOf) {
        return new AddAccessKey(id, ACCOUNT, new SealedSecret(new byte[40]), KeyRights.ALL, expires, successorOf,
                successorOf.map(_ -> Instant.EPOCH));
    }

    @Test
    void aCommandThatCannotBeAppliedIsRefusedAlikeAtEachReplayAndChangesNothing() throws Exception {
        Path first = folder.resolve("before");
        Path cut;
        ContainerRef ref;
        OperationId ofObject;
        OperationId ofKey;
        Command stay;
        Command successor = key("AK2", Optional.of(Instant.MAX), Optional.of("AK1"));
        Outcome staying;
        Outcome succeeding;
        try (DirectoryEngine directory = open(first)) {
            ref = create(directory, "alpha");
            CommitObject put = writes.put(ref, "one", 1);
            assertThat(directory.propose(put)).isInstanceOf(Outcome.Written.class);
            assertThat(directory.propose(key("AK1", Optional.empty(), Optional.empty()))).isEqualTo(new Outcome.Done());
            stay = new Stay(ref, List.of(new Generation(new ObjectKey("one"), put.version(), 1, "")), Instant.MAX);
            ofObject = directory.newOperation();
            staying = directory.propose(ofObject, stay, PATIENCE);
            ofKey = directory.newOperation();
            succeeding = directory.propose(ofKey, successor, PATIENCE);
            assertThat(List.of(staying, succeeding)).allSatisfy(outcome -> assertThat(outcome)
                    .isInstanceOfSatisfying(Outcome.Refused.class,
                            refused -> assertThat(refused.refusal()).isInstanceOf(Refusal.Defect.class)));
            assertThat(directory.propose(writes.put(ref, "two", 1))).isInstanceOf(Outcome.Written.class);
            cut = powerCut(first);
        }
        try (DirectoryEngine directory = open(cut)) {
            assertThat(directory.propose(ofObject, stay, PATIENCE)).isEqualTo(staying);
            assertThat(directory.propose(ofKey, successor, PATIENCE)).isEqualTo(succeeding);
            assertThat(directory.accessKeys()).singleElement()
                    .satisfies(kept -> assertThat(kept.entry().stopped()).as("by its successor").isEmpty());
            assertThat(directory.findCurrentVersion(ref, new ObjectKey("two"))).isPresent();
            assertThat(directory.propose(writes.put(ref, "three", 1))).isInstanceOf(Outcome.Written.class);
        }
    }

    @Test
    void aDamagedRowOfTheNamespaceRefusesWhatNeedsItAndNothingElse() throws Exception {
        ContainerName alpha = new ContainerName("alpha");
        ContainerRef beta;
        OperationId repeated;
        try (DirectoryEngine directory = open(folder)) {
            create(directory, "alpha");
            beta = create(directory, "beta");
            create(directory, "closing");
            repeated = directory.newOperation();
            directory.propose(repeated, new DrawTerm(), PATIENCE);
        }
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("directory.db"));
                Statement statement = connection.createStatement()) {
            statement.executeUpdate("UPDATE meta1 SET created=created+1 WHERE name='alpha'");
            statement.executeUpdate("UPDATE meta1 SET state='CLOSING' WHERE name='closing'");
            statement.executeUpdate("UPDATE operation SET time=time+1");
        }
        for (int start = 0; start < 2; start++) {
            try (DirectoryEngine directory = open(folder)) {
                assertThat(directory.propose(directory.newOperation(), new ReserveName(ACCOUNT, alpha,
                        Optional.empty(), Long.MAX_VALUE, false), PATIENCE))
                        .isInstanceOfSatisfying(Outcome.Refused.class,
                                refused -> assertThat(refused.refusal()).isInstanceOf(Refusal.Damaged.class));
                // An unknown outcome is retried until the timeout.
                assertThat(directory.propose(repeated, new DrawTerm(), Duration.ofSeconds(1)))
                        .as("applied, its answer damaged")
                        .isInstanceOf(Outcome.Unknown.class);
                assertThat(directory.containersOf(ACCOUNT)).extracting(ContainerEntry::ref).contains(beta)
                        .hasSize(1 + start);
                assertThat(directory.usageByLimit(ACCOUNT)).containsKey(Limit.UPLOADS);
                assertThat(directory.propose(writes.put(beta, "one", 1))).isInstanceOf(Outcome.Written.class);
                create(directory, "gamma-" + start);
                assertThat(directory.namespaceDamages()).as("told to the operator").extracting(Damage::message)
                        .anySatisfy(message -> assertThat(message).contains("the entry of bucket alpha"))
                        .anySatisfy(message -> assertThat(message).contains("the entry of bucket closing"));
            }
        }
    }

    @Test
    void aCommandThatFitsNoEntryIsRefusedAndHarmsNothing() throws Exception {
        try (DirectoryEngine directory = open(folder)) {
            ContainerRef ref = create(directory, "bucket");
            List<Metachunk> many = IntStream.range(0, 3000).mapToObj(i -> writes.metachunk(i, i, 1)).toList();
            CommitObject put = writes.put(ref, "k", 1);
            assertThat(directory.propose(new StageMetachunks(ref, put.write(), many)))
                    .isInstanceOfSatisfying(Outcome.Refused.class,
                            refused -> assertThat(refused.refusal()).isInstanceOf(Refusal.TooLarge.class));
            assertThat(directory.propose(put)).isInstanceOf(Outcome.Written.class);
        }
    }
}
