package io.spillway.cluster.directory.engine;

import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.cluster.account.Quotas;
import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.OpenUploads;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.UpkeepCommand;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** A second counter stands for a deposed leader whose commands arrive late, and which corrects nothing afterwards. */
class DirectoryUsageTest {
    private static final AccountName ACCOUNT = new AccountName("default");
    private static final int COUNT = 1;
    private static final int NOTE = 2;

    private final Writes writes = new Writes(new Random(1));
    private DirectoryEngine directory;
    private ContainerRef bucket;

    @BeforeEach
    void open(@TempDir Path folder) throws Exception {
        directory = DirectoryEngine.open(DirectorySettings.defaultsForFolder(folder), Clock.systemUTC(),
                System::nanoTime,
                new Random(2));
        bucket = ((Outcome.Created) directory.createContainer(ACCOUNT, new ContainerName("bucket"), Optional.empty()))
                .container().ref();
        directory.propose(writes.inline(bucket, "first", 100)).applied();
    }

    @AfterEach
    void close() throws Exception {
        directory.close();
    }

    @Test
    void aLateCountDoesNotOverwriteTheSuccessors() throws Exception {
        countAndDelay(COUNT, () -> {
            directory.propose(writes.inline(bucket, "second", 50)).applied();
            return directory.countUsage(10);
        });

        assertThat(directory.usageByLimit(ACCOUNT)).containsEntry(Limit.BYTES, 150L);
        assertSettlesAt(150);
    }

    @Test
    void aLateNoteDoesNotCancelACorrection() throws Exception {
        countAndDelay(NOTE, () -> correct(7));

        assertSettlesAt(107);
    }

    @Test
    void aLateNoteDoesNotCountFiguresThatChangedAndChangedBack() throws Exception {
        countAndDelay(NOTE, () -> {
            correct(7);
            directory.countUsage(10);
            return correct(-7);
        });

        assertSettlesAt(100);
    }

    @Test
    void aRecountCorrectsOpenUploads() throws Exception {
        directory.countUsage(10);
        directory.propose(new NamespaceCommand.CountUsage(List.of(new NamespaceCommand.Count(bucket, ACCOUNT,
                directory.usage(bucket), Optional.of(new OpenUploads(1, 900)))))).applied();
        assertSettlesAt(1000);

        new Quotas(directory).recount();

        assertSettlesAt(100);
    }

    private Outcome correct(long bytes) throws Exception {
        return directory.propose(new UpkeepCommand.CorrectUsage(bucket, new Usage(0, bytes, 0, 0))).applied();
    }

    /** A router reads its clock once for each command, just before it proposes it. */
    private void countAndDelay(int command, Callable<?> meanwhile) throws Exception {
        var proposed = new AtomicInteger();
        FutureTask<?> task = new FutureTask<>(meanwhile);
        InstantSource clock = () -> {
            if (proposed.incrementAndGet() == command) {
                task.run();
            }
            return Instant.now();
        };
        DirectoryRouter router = directory.router();
        new DirectoryUsage(new DirectoryRouter(router.hosted(), router.settings(), clock.withZone(ZoneOffset.UTC),
                new Random(3), DirectoryRouter.Scope.LED)).countNext(10);
        assertThat(task.resultNow()).isNotNull();
    }

    private void assertSettlesAt(long bytes) throws Exception {
        directory.countUsage(10);
        assertThat(directory.countUsage(10)).isZero();
        assertThat(directory.usageByLimit(ACCOUNT)).containsEntry(Limit.BYTES, bytes);
    }
}
