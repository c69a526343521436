package io.spillway.tiering.keys;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cloud.directory.DirectoryCloudStore;
import io.spillway.cloud.directory.DirectoryTarget;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.encryption.EncryptionKey;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.datadirectory.SecretFiles;
import io.spillway.keys.AccountKeys;
import io.spillway.keys.MasterKey;
import io.spillway.keys.MasterKeySource;
import io.spillway.keys.RecoveryKey;
import io.spillway.keys.RecoveryKeyStore.SavedCopy;
import io.spillway.tier.encryption.KeyCustody;
import io.spillway.tier.targets.OwnershipCheck;
import io.spillway.tiering.keys.RecoveredKeys.MissingKeyPolicy;
import io.spillway.tiering.keys.TargetKeys.Encryption;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Keys in a data directory and their copies in a folder that is a target. */
class AccountKeysTest {
    private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 2));
    private static final AccountName ALICE = new AccountName("alice");
    private static final AccountName BOB = new AccountName("bob");
    private static final OwnershipCheck OURS = () -> {};

    @TempDir
    Path folder;
    private Path target;
    private DirectoryCloudStore store;
    private AccountKeys keys;

    @BeforeEach
    void open() throws Exception {
        target = Files.createDirectory(folder.resolve("target"));
        store = new DirectoryCloudStore(new DirectoryTarget(target, DirectoryCloudStore.initializeTarget(target), ""));
        keys = openKeys();
    }

    @Test
    void aSavedKeyCountsOnlyForTargetsThatItWouldOutlastAndNotAfterARotation() throws IOException {
        RecoveryKey made = keys.recoveryKey().rotate();
        assertThat(custodyByLocation(keys)).containsOnly(KeyCustody.UNCONFIRMED);

        assertThat(keys.recoveryKey().recordSavedCopy(made.publicHalf(), SavedCopy.WITH_NODE)).isTrue();
        assertThat(custodyByLocation(openKeys())).containsExactly(KeyCustody.SAVED, KeyCustody.UNCONFIRMED,
                KeyCustody.UNCONFIRMED);
        assertThat(keys.recoveryKey().recordSavedCopy(made.publicHalf(), SavedCopy.APART)).isTrue();
        keys.sealAgain();
        assertThat(custodyByLocation(openKeys())).containsExactly(KeyCustody.SAVED, KeyCustody.SAVED,
                KeyCustody.UNCONFIRMED);

        RecoveryKey next = keys.recoveryKey().rotate();
        assertThat(keys.recoveryKey().recordSavedCopy(made.publicHalf(), SavedCopy.APART)).isFalse();
        assertThat(custodyByLocation(openKeys())).containsOnly(KeyCustody.UNCONFIRMED);
        assertThat(keys.recoveryKey().supply(made)).as("a key that was rotated out does not return").isFalse();
        assertThat(keys.recoveryKey().supply(RecoveryKey.create(new SecureRandom()))).isTrue();
        assertThat(custodyByLocation(openKeys())).containsOnly(KeyCustody.CHECKED);
        assertThat(keys.recoveryKey().supply(next)).as("a confirmed key is not replaced").isFalse();
    }

    private static List<KeyCustody> custodyByLocation(AccountKeys keys) {
        return Stream.of(TargetKeys.Location.values()).map(place -> TargetKeys.custody(keys, place)).toList();
    }

    private AccountKeys openKeys() throws IOException {
        MasterKey master = MasterKey.load(folder.resolve("master.key"), true, MasterKeySource.LOCAL,
                new SecureRandom());
        return AccountKeys.open(folder, master, new SecureRandom(), Clock.systemUTC());
    }

    private TargetKeys targetKeys(Encryption encryption) {
        return new TargetKeys(keys, store, OURS, CLUSTER, "cold", encryption, TargetKeys.Location.OFF_SITE);
    }

    private TargetKeys targetKeys() {
        return targetKeys(Encryption.ON);
    }

    private RecoveredKeys recover(RecoveryKey key) throws Exception {
        return RecoveredKeys.unwrapFrom(store, "cold", CLUSTER, Optional.of(key), MissingKeyPolicy.REFUSED);
    }

    private List<String> filesWith(String text) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).filter(file -> {
                try {
                    return Files.readString(file, StandardCharsets.ISO_8859_1).contains(text);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }).map(Path::toString).toList();
        }
    }

    private void removeCopies() throws IOException {
        try (Stream<Path> files = Files.walk(target)) {
            for (Path file : files.filter(file -> file.toString().contains("/keys/") && Files.isRegularFile(file))
                    .toList()) {
                Files.delete(file);
            }
        }
    }

    @Test
    void aKeyStaysTheSameAndTheRecoveryKeyOpensItsCopy() throws Exception {
        RecoveryKey recovery = keys.recoveryKey().createIfAbsent().orElseThrow();
        assertThat(keys.recoveryKey().createIfAbsent()).as("shown once").isEmpty();
        EncryptionKey alice = targetKeys().keyForAccount(ALICE).orElseThrow();
        EncryptionKey namespace = targetKeys().keyForNamespace().orElseThrow();

        keys = openKeys();

        assertThat(targetKeys().keyForAccount(ALICE).orElseThrow().secret()).isEqualTo(alice.secret());
        assertThat(targetKeys().keyForAccount(BOB).orElseThrow().id()).isNotEqualTo(alice.id());
        RecoveredKeys recovered = recover(RecoveryKey.parse(recovery.text()));
        assertThat(recovered.owners()).hasSize(3).containsValue("alice").containsValue("bob");
        assertThat(recovered.find(alice.id()).orElseThrow().secret()).isEqualTo(alice.secret());
        assertThat(recovered.find(namespace.id()).orElseThrow().secret()).isEqualTo(namespace.secret());
        assertThat(filesWith(HexFormat.of().formatHex(alice.secret()))).isEmpty();
        assertThat(filesWith("alice")).as("only here").allMatch(file -> !file.startsWith(target.toString()));
    }

    @Test
    void withoutTheRightRecoveryKeyNothingIsOpened() throws Exception {
        keys.recoveryKey().createIfAbsent();
        targetKeys().keyForAccount(ALICE);

        assertThatExceptionOfType(CredentialsException.class)
                .isThrownBy(() -> RecoveredKeys.unwrapFrom(store, "cold", CLUSTER, Optional.empty(),
                        MissingKeyPolicy.ACCEPTED))
                .withMessageContaining("--recovery-key");
        assertThatExceptionOfType(CredentialsException.class)
                .isThrownBy(() -> recover(RecoveryKey.create(new SecureRandom())))
                .withMessageContaining("opens no key");
    }

    @Test
    void aDamagedFileIsToldAndItsCopyInTheTargetStays() throws Exception {
        RecoveryKey recovery = keys.recoveryKey().createIfAbsent().orElseThrow();
        EncryptionKey alice = targetKeys().keyForAccount(ALICE).orElseThrow();
        EncryptionKey bob = targetKeys().keyForAccount(BOB).orElseThrow();
        Path file = folder.resolve(SecretFiles.ACCOUNT_KEYS).resolve(alice.id() + ".key");
        String good = Files.readString(file);
        Files.writeString(file, good.replaceFirst("wrapped=.", "wrapped=z"));

        keys = openKeys();

        assertThat(keys.damagedFiles()).containsExactly(file);
        assertThat(targetKeys().find(alice.id())).isEmpty();
        assertThat(targetKeys().find(bob.id())).isPresent();
        RecoveryKey fresh = keys.recoveryKey().rotate();
        targetKeys().syncAllKeys();
        assertThat(keys.recoveryKey().confirm(fresh.publicHalf())).isTrue();
        targetKeys().syncAllKeys();
        assertThat(recover(recovery).find(alice.id())).as("all that is left of the key").isPresent();
        Files.writeString(file, good);
        assertThat(openKeys().damagedFiles()).isEmpty();
    }

    /** So that a restore from there can read what is in others. */
    @Test
    void aPlainTargetGetsCopiesOfTheKeysToo() throws Exception {
        RecoveryKey recovery = keys.recoveryKey().createIfAbsent().orElseThrow();
        Path other = Files.createDirectory(folder.resolve("other"));
        EncryptionKey alice = new TargetKeys(keys,
                new DirectoryCloudStore(new DirectoryTarget(other, DirectoryCloudStore.initializeTarget(other), "")),
                OURS, CLUSTER,
                "other",
                Encryption.ON, TargetKeys.Location.OFF_SITE).keyForAccount(ALICE).orElseThrow();

        assertThat(targetKeys(Encryption.OFF).keyForNamespace()).isEmpty();

        assertThat(recover(recovery).find(alice.id())).isPresent();
        assertThat(recover(recovery).targetEncryption()).isEqualTo(Encryption.OFF);
        assertThatExceptionOfType(CredentialsException.class)
                .isThrownBy(() -> RecoveredKeys.unwrapFrom(store, "cold", CLUSTER, Optional.empty(),
                        MissingKeyPolicy.REFUSED))
                .withMessageContaining("--without-recovery-key");
        assertThat(
                RecoveredKeys.unwrapFrom(store, "cold", CLUSTER, Optional.empty(), MissingKeyPolicy.ACCEPTED).owners())
                .isEmpty();
    }

    @Test
    void theFormerRecoveryKeyWorksUntilTheNewOneIsConfirmed() throws Exception {
        RecoveryKey former = keys.recoveryKey().createIfAbsent().orElseThrow();
        EncryptionKey alice = targetKeys().keyForAccount(ALICE).orElseThrow();
        assertThat(keys.recoveryKey().confirm(former.publicHalf())).isTrue();
        assertThat(openKeys().recoveryKey().current().orElseThrow().confirmed()).isPresent();

        RecoveryKey fresh = keys.recoveryKey().rotate();

        assertThat(recover(former).find(alice.id())).as("nothing has reached the target yet").isPresent();
        targetKeys().syncAllKeys();
        assertThat(recover(former).find(alice.id())).isPresent();
        assertThat(recover(fresh).find(alice.id()).orElseThrow().secret()).isEqualTo(alice.secret());
        assertThat(keys.recoveryKey().confirm(former.publicHalf())).isFalse();

        assertThat(keys.recoveryKey().confirm(fresh.publicHalf())).isTrue();
        targetKeys().syncAllKeys();

        assertThat(recover(fresh).find(alice.id())).isPresent();
        assertThatExceptionOfType(CredentialsException.class).isThrownBy(() -> recover(former));
    }

    @Test
    void copiesThatSomebodyRemovedComeBackWithTheNextBackup() throws Exception {
        RecoveryKey recovery = keys.recoveryKey().createIfAbsent().orElseThrow();
        TargetKeys there = targetKeys();
        EncryptionKey alice = there.keyForAccount(ALICE).orElseThrow();
        removeCopies();

        there.keyForNamespace();

        assertThat(recover(recovery).find(alice.id())).isPresent();
    }

    /** The public half stands in the bucket, so anybody who may write there could wrap a key with it. */
    @Test
    void aKeyThatSomebodyPlantedIsNotTakenOver() throws Exception {
        RecoveryKey recovery = keys.recoveryKey().createIfAbsent().orElseThrow();
        EncryptionKey alice = targetKeys().keyForAccount(ALICE).orElseThrow();
        EncryptionKey planted = new EncryptionKey("0".repeat(32), new byte[32]);
        byte[] wrapped = recovery.publicHalf().wrap(
                ("alice\n" + HexFormat.of().formatHex(planted.secret())).getBytes(StandardCharsets.US_ASCII),
                planted.id(), new SecureRandom());
        WrappedKey copy = new WrappedKey(planted.id(), recovery.publicHalf(), "cold", Encryption.ON,
                HexFormat.of().formatHex(wrapped));
        var _ = store.put(copy.name(CLUSTER), new BytesSource(copy.encode(new byte[32])), PutCondition.ALWAYS,
                new InMemoryUploadJournal());
        var _ = store.put(new CloudKey(WrappedKey.folder(CLUSTER) + "letter"), new BytesSource(new byte[10]),
                PutCondition.ALWAYS, new InMemoryUploadJournal());

        assertThat(recover(recovery).owners()).hasSize(1);
        assertThat(recover(recovery).find(alice.id())).isPresent();
    }

    @Test
    void theCopiesOfAPlainTargetDoNotPassInAnEncryptedOne() throws Exception {
        RecoveryKey recovery = keys.recoveryKey().createIfAbsent().orElseThrow();
        targetKeys().keyForAccount(ALICE);
        assertThat(recover(recovery).isKnownToBePlain()).isFalse();

        removeCopies();
        assertThat(recover(recovery).isKnownToBePlain()).as("without any").isFalse();
        new TargetKeys(keys, store, OURS, CLUSTER, "plain", Encryption.OFF, TargetKeys.Location.OFF_SITE).syncAllKeys();

        assertThatExceptionOfType(CredentialsException.class).isThrownBy(() -> recover(recovery))
                .withMessageContaining("written for a target named \"plain\"");
    }

    @Test
    void aNodeThatIsRestoredKnowsWhatWasDestroyedAndTellsATargetThatWasAway(@TempDir Path again) throws Exception {
        RecoveryKey recovery = keys.recoveryKey().createIfAbsent().orElseThrow();
        Path other = Files.createDirectory(folder.resolve("other"));
        var away = new DirectoryCloudStore(new DirectoryTarget(other, DirectoryCloudStore.initializeTarget(other), ""));
        String alice = new TargetKeys(keys, away, OURS, CLUSTER, "away", Encryption.ON, TargetKeys.Location.OFF_SITE)
                .keyForAccount(ALICE)
                .orElseThrow().id();
        String bob = targetKeys().keyForAccount(BOB).orElseThrow().id();
        keys.destroy(ALICE);
        targetKeys().remove(alice);
        WrappedKey forged = new WrappedKey(bob, recovery.publicHalf(), "cold", Encryption.ON, "");
        var _ = store.put(forged.name(CLUSTER), new BytesSource(forged.encode(new byte[32])), PutCondition.ALWAYS,
                new InMemoryUploadJournal());

        MasterKey master = MasterKey.load(again.resolve("master.key"), true, MasterKeySource.LOCAL, new SecureRandom());
        recover(recovery).importInto(AccountKeys.open(again, master, new SecureRandom(), Clock.systemUTC()),
                Optional.of(Instant.now()));
        AccountKeys restored = AccountKeys.open(again, master, new SecureRandom(), Clock.systemUTC());
        new TargetKeys(restored, away, OURS, CLUSTER, "away", Encryption.ON, TargetKeys.Location.OFF_SITE)
                .syncAllKeys();

        assertThat(restored.destroyedIds()).containsExactly(alice);
        assertThat(RecoveredKeys.unwrapFrom(away, "away", CLUSTER, Optional.of(recovery), MissingKeyPolicy.REFUSED)
                .owners().values())
                .containsExactly("bob");
        assertThat(filesWith("key=")).noneMatch(file -> file.contains("/keys/" + alice));
    }

    @Test
    void aNodeThatWasReplacedChangesNoKeys() throws Exception {
        RecoveryKey recovery = keys.recoveryKey().createIfAbsent().orElseThrow();
        targetKeys().keyForAccount(ALICE);
        TargetKeys fenced = new TargetKeys(keys, store, () -> {
            throw new CloudException.Refused("using it", "another node has taken it over");
        }, CLUSTER, "cold", Encryption.ON, TargetKeys.Location.OFF_SITE);
        keys.recoveryKey().rotate();

        assertThatExceptionOfType(CloudException.Refused.class).isThrownBy(() -> fenced.keyForAccount(ALICE));
        assertThatExceptionOfType(CloudException.Refused.class).isThrownBy(fenced::keyForNamespace);
        assertThatExceptionOfType(CloudException.Refused.class).isThrownBy(() -> fenced.remove("0"));
        assertThat(recover(recovery).owners()).hasSize(1);
    }

    @Test
    void aDestroyedKeyIsNowhereEvenAfterAPowerCut() throws Exception {
        RecoveryKey recovery = keys.recoveryKey().createIfAbsent().orElseThrow();
        EncryptionKey alice = targetKeys().keyForAccount(ALICE).orElseThrow();
        targetKeys().keyForAccount(BOB);
        Path file = folder.resolve(SecretFiles.ACCOUNT_KEYS).resolve(alice.id() + ".key");
        String before = Files.readString(file);

        keys.destroy(ALICE);

        assertThat(file).doesNotExist();
        Files.writeString(file, before); // As if its removal had not reached the disk.
        keys = openKeys();
        assertThat(file).doesNotExist();
        assertThat(targetKeys().find(alice.id())).isEmpty();
        assertThat(recover(recovery).owners()).as("the target was away").containsValue("alice");
        targetKeys().keyForNamespace();
        assertThat(recover(recovery).owners()).as("its next backup removes the copy").containsValue("bob")
                .doesNotContainValue("alice");
        assertThat(targetKeys().keyForAccount(ALICE).orElseThrow().id()).as("what comes now has a key of its own")
                .isNotEqualTo(alice.id());
    }
}
