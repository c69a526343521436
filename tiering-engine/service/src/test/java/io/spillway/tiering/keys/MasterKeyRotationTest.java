package io.spillway.tiering.keys;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

import io.spillway.cluster.account.SealedAccessKeys;
import io.spillway.cluster.account.SealedFunctions;
import io.spillway.cluster.account.SealedIdentities;
import io.spillway.cluster.account.SealedStateStore;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.datadirectory.SecretFiles;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import io.spillway.cluster.registry.SealedSites;
import io.spillway.cluster.registry.SealedTargets;
import io.spillway.cluster.registry.SealedWebhooks;
import io.spillway.keys.AccountKeys;
import io.spillway.keys.MasterKey;
import io.spillway.keys.MasterKeyRotation;
import io.spillway.keys.MasterKeySource;
import io.spillway.keys.StoredKey;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Everything that the master key seals, as a node has it on its disk. */
class MasterKeyRotationTest {
    /** A node that is alone. */
    private static final MasterKeyRotation.ClusterPeers ALONE = new MasterKeyRotation.ClusterPeers() {
        @Override
        public boolean hasPeers() {
            return false;
        }

        @Override
        public long term() {
            return 0;
        }

        @Override
        public void syncKeyFiles() {
            // It has its own files.
        }

        @Override
        public void awaitWrites() {
            // All are its own.
        }
    };

    private static final AccountName ALICE = new AccountName("alice");
    private static final AccessKey FIRST = new AccessKey("AK1", new Secret("one"), ALICE);
    private static final AccessKey SECOND = new AccessKey("AK2", new Secret("two"), ALICE);
    private static final TargetRecord COLD = new TargetRecord("cold", "s3", "f1", 1, Map.of("bucket", "archive"),
            Map.of("accessKey", new Secret("three"), "secretKey", new Secret("four")));

    @TempDir
    Path folder;
    private Path file;
    private DirectoryEngine directory;
    private MasterKey master;
    private SealedAccessKeys accessKeys;
    private SealedTargets targets;
    private SealedWebhooks webhooks;
    private AccountKeys accounts;
    private MasterKeyRotation renewal;

    /** Draws for each secret that is sealed, so the power can go at any of them. */
    private static final class Dice extends SecureRandom {
        private static final long serialVersionUID = 1;
        private int left = Integer.MAX_VALUE;

        @Override
        public void nextBytes(byte[] bytes) {
            if (left-- == 0) {
                throw new PowerCut();
            }
            super.nextBytes(bytes);
        }
    }

    private static final class PowerCut extends Error {
        private static final long serialVersionUID = 1;
    }

    private final Dice dice = new Dice();
    private MasterKeyRotation.ClusterPeers others = ALONE;

    /** Another node with the same directory. It can be lost before any step, and then has the files of the step before. */
    private final class OtherNode implements MasterKeyRotation.ClusterPeers {
        private final Path files = folder.resolve("other");
        private int left = Integer.MAX_VALUE;
        private int steps;

        @Override
        public boolean hasPeers() {
            return true;
        }

        @Override
        public long term() {
            return 1;
        }

        @Override
        public void syncKeyFiles() throws IOException {
            opensEverything();
            if (left-- == 0) {
                throw new IOException("the other node is lost");
            }
            steps++;
            copy();
            opensEverything();
        }

        private void copy() throws IOException {
            Files.createDirectories(files.resolve(SecretFiles.ACCOUNT_KEYS));
            try (Stream<Path> keys = Files.list(folder.resolve(SecretFiles.ACCOUNT_KEYS))) {
                for (Path key : keys.toList()) {
                    Files.copy(key, files.resolve(SecretFiles.ACCOUNT_KEYS).resolve(key.getFileName()),
                            StandardCopyOption.REPLACE_EXISTING);
                }
            }
            Files.copy(file, files.resolve("master.key"), StandardCopyOption.REPLACE_EXISTING,
                    StandardCopyOption.COPY_ATTRIBUTES);
        }

        @Override
        public void awaitWrites() throws IOException {
            accessKeys.add(new AccessKey("AK" + System.nanoTime(), new Secret("late"), ALICE), Optional.empty());
            opensEverything();
        }

        private void opensEverything() throws IOException {
            MasterKey theirs = MasterKey.load(files.resolve("master.key"), false, MasterKeySource.LOCAL,
                    new SecureRandom());
            SealedAccessKeys.requireDecryptable(directory.accessKeys(), theirs);
            SealedTargets.requireDecryptable(directory.targets(), theirs);
            assertThat(AccountKeys.open(files, theirs, new SecureRandom(), Clock.systemUTC()).damagedFiles()).isEmpty();
        }
    }

    @BeforeEach
    void fill() throws Exception {
        file = folder.resolve("master.key");
        open();
        accessKeys.add(FIRST, Optional.empty());
        accessKeys.add(SECOND, Optional.empty());
        targets.put(COLD);
        accounts.recoveryKey().createIfAbsent();
        accounts.keyFor(ALICE.value());
        accounts.keyFor(AccountKeys.NAMESPACE_OWNER);
    }

    private void open() throws IOException {
        directory = DirectoryEngine.open(DirectorySettings.defaultsForFolder(folder.resolve("directory")),
                Clock.systemUTC(),
                new Random(3));
        master = MasterKey.load(file, !directory.holdsSecrets(), MasterKeySource.LOCAL, dice);
        accessKeys = SealedAccessKeys.open(directory, directory::accessKeys, master, Clock.systemUTC(), "none");
        targets = SealedTargets.open(directory, directory::targets, master);
        webhooks = SealedWebhooks.open(directory, master);
        accounts = AccountKeys.open(folder, master, new SecureRandom(), Clock.systemUTC());
        renewal = new MasterKeyRotation(master,
                List.of(accessKeys, targets, webhooks, SealedSites.open(directory, master),
                        new SealedIdentities(directory, master), new SealedFunctions(directory, master),
                        new SealedStateStore(directory.stateStore(), master)),
                accounts, others);
    }

    @AfterEach
    void close() throws IOException {
        directory.close();
    }

    private void restart() throws IOException {
        close();
        open();
    }

    private void requireEverything(StoredKey alice) throws IOException {
        assertThat(accessKeys.find("AK1")).contains(FIRST);
        assertThat(accessKeys.find("AK2")).contains(SECOND);
        assertThat(targets.find("cold")).contains(COLD);
        assertThat(accounts.damagedFiles()).isEmpty();
        assertThat(accounts.keyFor(ALICE.value()).key().secret()).isEqualTo(alice.key().secret());
        assertThat(accounts.recoveryKey().current().orElseThrow().publicHalf()).isEqualTo(alice.recovery());
    }

    private void requireThatNothingOpensWith(Path former) throws IOException {
        MasterKey old = MasterKey.load(former, false, MasterKeySource.LOCAL, dice);
        assertThat(directory.accessKeys()).hasSize(2).allSatisfy(key -> assertThatThrownBy(
                () -> SealedAccessKeys.requireDecryptable(List.of(key), old))
                .hasMessageContaining("another master key"));
        assertThatThrownBy(() -> SealedTargets.requireDecryptable(directory.targets(), old))
                .hasMessageContaining("another master key");
        assertThat(AccountKeys.open(folder, old, dice, Clock.systemUTC()).damagedFiles())
                .as("two keys and the recovery pair")
                .hasSize(3);
    }

    @Test
    void aPowerCutAtAnyStepLeavesANodeThatOpensEverythingAndGoesOn() throws Exception {
        StoredKey alice = accounts.keyFor(ALICE.value());
        Path former = folder.resolve("former");
        int steps = 0;
        boolean whole = false;
        while (!whole) {
            Files.copy(file, former, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
            dice.left = steps;
            try {
                renewal.run();
                whole = true;
            } catch (PowerCut _) {
                steps++;
            }
            dice.left = Integer.MAX_VALUE;
            restart();
            requireEverything(alice);
            assertThat(master.isRotating()).isEqualTo(!whole && steps > 1);
            renewal.resume();
            assertThat(master.isRotating()).isFalse();
            restart();
            requireEverything(alice);
            if (whole || steps > 1) {
                requireThatNothingOpensWith(former);
            }
        }
        assertThat(steps).as("the key itself, two access keys, two credentials, two accounts, the recovery pair")
                .isEqualTo(8);
    }

    /** Between the last secret and the end, and with a file that was not renamed yet. */
    @Test
    void aPowerCutBeforeTheFormerKeyGoesIsMadeGoodToo() throws Exception {
        StoredKey alice = accounts.keyFor(ALICE.value());
        master.rotate();
        accessKeys.reseal();
        Files.write(folder.resolve("master.key.new"), new byte[5]);
        restart();
        requireEverything(alice);

        renewal.resume();

        restart();
        requireEverything(alice);
        assertThat(Files.size(file)).isEqualTo(32);
    }

    /** It would stay sealed with the former key for ever. */
    @Test
    void aKeyThatIsMadeMeanwhileIsSealedWithTheNewOne() throws Exception {
        master.rotate();
        accessKeys.reseal();
        AccessKey late = new AccessKey("AK3", new Secret("late"), ALICE);
        accessKeys.add(late, Optional.empty());

        renewal.run();

        restart();
        assertThat(accessKeys.find("AK3")).contains(late);
    }

    @Test
    void theFormerKeyStaysWhileAFileIsDamagedThatOnlyItOpens() throws Exception {
        StoredKey alice = accounts.keyFor(ALICE.value());
        Path key = folder.resolve(SecretFiles.ACCOUNT_KEYS).resolve(alice.key().id() + ".key");
        String good = Files.readString(key);
        Files.writeString(key, good.replaceFirst("wrapped=.", "wrapped=z"));
        master.rotate();
        restart();

        renewal.resume();

        assertThat(master.isRotating()).isTrue();
        Files.writeString(key, good);
        restart();
        renewal.resume();
        assertThat(master.isRotating()).isFalse();
        restart();
        requireEverything(alice);
    }

    @Test
    void everyNodeOpensEverythingWhicheverIsLostAtAnyStep() throws Exception {
        OtherNode other = new OtherNode();
        others = other;
        restart();
        StoredKey alice = accounts.keyFor(ALICE.value());
        other.copy();
        Path former = folder.resolve("former");
        boolean whole = false;
        for (int step = 0; !whole; step++) {
            Files.copy(file, former, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
            other.left = step;
            other.steps = 0;
            try {
                renewal.run();
                whole = true;
            } catch (IOException e) {
                assertThat(e).hasMessage("the other node is lost");
            }
            other.opensEverything();
            restart();
            renewal.resume();
            requireEverything(alice);
        }
        assertThat(other.steps).isEqualTo(5);
        assertThat(Files.size(file)).isEqualTo(32);
        MasterKey old = MasterKey.load(former, false, MasterKeySource.LOCAL, dice);
        assertThat(directory.accessKeys()).allSatisfy(key -> assertThatThrownBy(
                () -> SealedAccessKeys.requireDecryptable(List.of(key), old))
                .hasMessageContaining("another master key"));
    }
}
