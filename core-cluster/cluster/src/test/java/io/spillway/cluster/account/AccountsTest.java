package io.spillway.cluster.account;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.cluster.api.account.AccessKeyRegister.KeyEntry;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.AccountUsage;
import io.spillway.cluster.api.account.BucketUsage;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.FileCommand.SetVersioning;
import io.spillway.cluster.directory.NamespaceCommand.ChangeFunctions;
import io.spillway.cluster.directory.NamespaceCommand.Count;
import io.spillway.cluster.directory.NamespaceCommand.CountUsage;
import io.spillway.cluster.directory.ObjectCommand.BeginWrite;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.ObjectCommand.DeleteObject;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.UpkeepCommand.CorrectUsage;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.keys.MasterKey;
import io.spillway.keys.MasterKeySource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

class AccountsTest {
    private static final AccountName ACCOUNT = new AccountName("default");
    private static final AccessKey KEY = new AccessKey("AKIDEXAMPLE", new Secret("not-shown"), ACCOUNT);
    private static final Graces GRACES = new Graces(Duration.ZERO);

    @TempDir
    Path folder;
    private final SecureRandom secure = new SecureRandom();
    private final Random random = new Random(3);
    private DirectoryEngine directory;
    private Instant now = Instant.parse("2026-12-01T00:00:00Z");

    @BeforeEach
    void open() throws IOException {
        directory = DirectoryEngine.open(DirectorySettings.defaultsForFolder(folder), Clock.systemUTC(), random);
    }

    @AfterEach
    void close() throws IOException {
        directory.close();
    }

    private SealedAccessKeys keys() throws IOException {
        return SealedAccessKeys.open(directory, directory::accessKeys,
                MasterKey.load(folder.resolve("master.key"), !directory.holdsSecrets(), MasterKeySource.LOCAL, secure),
                () -> now,
                "the-first-key");
    }

    @Test
    void aKeyIsFoundAfterAReopeningAndItsSecretStandsInNoFileOfTheDirectory() throws Exception {
        keys().add(KEY, Optional.empty());
        directory.close();
        open();
        assertThat(keys().find(KEY.id())).contains(KEY);
        assertThat(keys().list()).extracting(KeyEntry::id, KeyEntry::account)
                .containsExactly(tuple(KEY.id(), ACCOUNT));
        directory.flush();
        // Open, it would go on purging its log while the files are read.
        directory.close();
        try (var files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1))
                        .as(file.toString()).doesNotContain("not-shown");
            }
        }
        assertThat(Files.getPosixFilePermissions(folder.resolve("master.key")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void anAccountGoesWithItsKeysOnceItHasNoBuckets() throws Exception {
        SealedAccessKeys keys = keys();
        keys.add(KEY, Optional.empty());
        var bucket = (Outcome.Created) directory.createContainer(ACCOUNT, new ContainerName("left"), Optional.empty());
        assertThatThrownBy(() -> keys.removeAccount(ACCOUNT))
                .hasMessageContaining("has 1 bucket; empty and delete it first");
        assertThat(keys.find(KEY.id())).contains(KEY);

        assertThat(directory.deleteContainer(bucket.container().ref())).isInstanceOf(Outcome.Done.class);
        assertThat(keys.removeAccount(ACCOUNT)).isEqualTo(1);
        assertThat(keys.find(KEY.id())).isEmpty();
        assertThat(keys().find(KEY.id())).as("after a restart too").isEmpty();
        assertThat(directory.accounts()).doesNotContain(ACCOUNT);
        assertThatThrownBy(() -> keys.removeAccount(ACCOUNT)).hasMessageContaining("there is no account");
    }

    @Test
    void aKeyIdIsGivenOnce() throws Exception {
        SealedAccessKeys keys = keys();
        keys.add(KEY, Optional.empty());
        assertThatThrownBy(() -> keys.add(new AccessKey(KEY.id(), new Secret("other"), ACCOUNT), Optional.empty()))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(keys.find(KEY.id())).contains(KEY);
    }

    @Test
    void aRotatedKeyWorksBesideItsSuccessorUntilItsTimeIsOver() throws Exception {
        SealedAccessKeys keys = keys();
        keys.add(KEY, Optional.empty());
        AccessKey successor = new AccessKey("SPWYNEW", new Secret("fresh"), ACCOUNT,
                new KeyRights(KeyRights.Access.READ_ONLY, Optional.of(new ContainerName("bucket")), "logs/"));
        keys.replace(KEY.id(), successor, now.plus(Duration.ofDays(7)));
        assertThat(keys.find(KEY.id())).contains(KEY);
        assertThat(keys.find(successor.id())).contains(successor);
        now = now.plus(Duration.ofDays(7));
        for (SealedAccessKeys any : List.of(keys, keys())) {
            assertThat(any.find(KEY.id())).isEmpty();
            assertThat(any.find(successor.id())).contains(successor);
        }
        assertThatThrownBy(() -> keys.replace("SPWYNONE", new AccessKey("SPWY3", new Secret("x"), ACCOUNT), now))
                .hasMessageContaining("no access key SPWYNONE");
    }

    @Test
    void aKeyIsDisabledEnabledAndRemovedAtOnceAndForTheNextStart() throws Exception {
        SealedAccessKeys keys = keys();
        keys.add(KEY, Optional.empty());
        keys.disableAt(KEY.id(), Optional.of(now));
        assertThat(keys.find(KEY.id())).isEmpty();
        assertThat(keys().find(KEY.id())).isEmpty();
        keys.disableAt(KEY.id(), Optional.empty());
        assertThat(keys.find(KEY.id())).contains(KEY);
        assertThat(keys().find(KEY.id())).contains(KEY);
        keys.remove(KEY.id());
        assertThat(keys.list()).isEmpty();
        assertThat(keys().list()).isEmpty();
    }

    @Test
    void aKeyThatExpiresDoesSoWhateverIsDoneWithIt() throws Exception {
        SealedAccessKeys keys = keys();
        Instant expires = now.plus(Duration.ofDays(90));
        keys.add(KEY, Optional.of(expires));
        keys.disableAt(KEY.id(), Optional.of(now));
        keys.disableAt(KEY.id(), Optional.empty());
        AccessKey successor = new AccessKey("SPWYNEW", new Secret("fresh"), ACCOUNT);
        keys.replace(KEY.id(), successor, now.plus(Duration.ofDays(365)));
        assertThat(keys.find(KEY.id())).contains(KEY);
        assertThat(keys.find(successor.id())).contains(successor);
        now = expires;
        for (SealedAccessKeys any : List.of(keys, keys())) {
            assertThat(any.find(KEY.id())).isEmpty();
            assertThat(any.find(successor.id())).isEmpty();
            assertThat(any.list()).extracting(KeyEntry::validUntil).containsOnly(Optional.of(expires));
            assertThatThrownBy(() -> any.disableAt(KEY.id(), Optional.empty())).hasMessageContaining("expired at");
            assertThatThrownBy(() -> any.replace(KEY.id(), new AccessKey("SPWY3", new Secret("x"), ACCOUNT), now))
                    .hasMessageContaining("expired at");
        }
    }

    @Test
    void aMissingMasterKeyIsNotReplacedOnceSomethingIsSealed() throws Exception {
        keys().add(KEY, Optional.empty());
        Files.delete(folder.resolve("master.key"));
        assertThatThrownBy(this::keys).isInstanceOf(IOException.class).hasMessageContaining("restore the file");
    }

    @Test
    void usageIsWhatTheBucketsHoldHoweverOftenItIsCounted() throws Exception {
        ContainerRef ref = ((Outcome.Created) directory.createContainer(ACCOUNT, new ContainerName("bucket"),
                Optional.empty())).container().ref();
        put(ref, "a");
        directory.propose(new SetVersioning(ref, Versioning.ENABLED));
        put(ref, "b");
        put(ref, "a");
        directory.propose(new DeleteObject(ref, new ObjectKey("b"), Optional.empty(), WriteCondition.ALWAYS,
                Writes.MARKER, GRACES));
        try (UsageCounter counter = new UsageCounter(directory, Duration.ofSeconds(1))) {
            assertThat(counter.catchUp()).isEqualTo(1);
            assertThat(counter.catchUp()).as("nothing has changed").isZero();
        }
        AccountUsage usage = new AccountUsage(ACCOUNT, 1, new Usage(1, 0, 3, 0));
        assertThat(directory.usage(ACCOUNT)).contains(usage);
        Count newer = new Count(ref, ACCOUNT, new Usage(1, 2, 3, 4));
        directory.propose(new CountUsage(List.of(newer)));
        directory.propose(new CountUsage(List.of(newer)));
        assertThat(directory.usage(ACCOUNT)).contains(new AccountUsage(ACCOUNT, 1, newer.usage()));
    }

    @Test
    void aRecountFindsAndCorrectsFiguresThatAreWrong() throws Exception {
        ContainerRef ref = ((Outcome.Created) directory.createContainer(ACCOUNT, new ContainerName("bucket"),
                Optional.empty())).container().ref();
        put(ref, "a");
        Quotas quotas = new Quotas(directory);
        assertThat(quotas.recount()).isEmpty();
        directory.propose(new CorrectUsage(ref, new Usage(3, 100, 1, 7)));
        while (directory.countUsage(10) > 0) {
            assertThat(directory.usage(ACCOUNT)).contains(new AccountUsage(ACCOUNT, 1, new Usage(4, 100, 1, 7)));
        }
        assertThat(quotas.recount()).containsExactly(
                new BucketUsage(ACCOUNT, new ContainerName("bucket"), new Usage(-3, -100, -1, -7)));
        assertThat(directory.countUsage(10)).isEqualTo(1);
        assertThat(quotas.usages()).containsExactly(
                new BucketUsage(ACCOUNT, new ContainerName("bucket"), new Usage(1, 0, 0, 0)));
    }

    @Test
    void aRecountReplacesAStaleCountOfABucketThatIsRight() throws Exception {
        ContainerRef ref = ((Outcome.Created) directory.createContainer(ACCOUNT, new ContainerName("bucket"),
                Optional.empty())).container().ref();
        put(ref, "a");
        assertThat(directory.countUsage(10)).isEqualTo(1);
        directory.propose(new CountUsage(List.of(new Count(ref, ACCOUNT, Usage.NONE))));
        assertThat(directory.countUsage(10)).as("nothing else corrects it").isZero();

        assertThat(new Quotas(directory).recount()).isEmpty();

        assertThat(directory.countUsage(10)).isEqualTo(1);
        assertThat(directory.usage(ACCOUNT)).contains(new AccountUsage(ACCOUNT, 1, new Usage(1, 0, 0, 0)));
    }

    @Test
    void aSwappedRowIsAnnouncedByTheProposalThatChangesIt() throws Exception {
        var proposals = new AtomicInteger();
        var failsAfterOneProposal = (RegistryDirectory) Proxy.newProxyInstance(getClass().getClassLoader(),
                new Class<?>[]{RegistryDirectory.class},
                (_, method, arguments) -> method.getName().equals("propose") && proposals.incrementAndGet() > 1
                        ? new Outcome.Unknown("the leader has changed")
                        : method.invoke(directory, arguments));
        MasterKey master = MasterKey.load(folder.resolve("master.key"), true, MasterKeySource.LOCAL, secure);
        var rows = new SealedFunctions(directory, master);
        Object stamp = rows.changeStamp();

        assertThat(new SealedFunctions(failsAfterOneProposal, master).swap("default/swift", Optional.empty(), "one"))
                .isTrue();

        assertThat(rows.changeStamp()).isNotEqualTo(stamp);
        assertThat(rows.swap("default/swift", Optional.of("one"), "two")).isTrue();
        assertThat(directory.propose(new ChangeFunctions(ACCOUNT, Map.of("swift", "late"), true, Optional.of(""))))
                .isEqualTo(new Outcome.Refused(new Refusal.ConditionFailed()));
        assertThat(rows.find("default/swift")).contains("two");
    }

    private void put(ContainerRef ref, String key) {
        VersionId version = VersionId.next(1_700_000_000_000L, random);
        directory.propose(new BeginWrite(ref, WriteId.of(version), new ObjectKey(key)));
        assertThat(directory.propose(new CommitObject(ref, WriteId.of(version), version,
                new ObjectHead(new ObjectKey(key), 0, "d41d8cd98f00b204e9800998ecf8427e", ObjectAttributes.NONE,
                        List.of(), new StoragePolicyName("single"), List.of()),
                List.of(), WriteCondition.ALWAYS, GRACES))).isInstanceOf(Outcome.Written.class);
    }
}
