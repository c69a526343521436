package io.spillway.cloud.azure;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.EnumSet;

import io.spillway.cloud.api.CloudArchive.Readable;
import io.spillway.cloud.api.CloudArchive.Speed;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.TargetCapabilities;
import io.spillway.cloud.api.contract.CountingJournal;
import io.spillway.cloud.api.contract.PatternSource;
import io.spillway.cloud.api.memory.InMemoryCloudStore;
import io.spillway.cloud.api.pair.PairedCloudStore;
import io.spillway.cloud.api.probe.ProbeReport;
import io.spillway.cloud.api.probe.TargetProbe;
import io.spillway.cloud.azure.fake.FakeAzure.Billed;
import io.spillway.cloud.azure.fake.FakeAzure.Fault;
import io.spillway.cloud.azure.fake.FakeAzure.Setting;
import io.spillway.cloud.azure.fake.Operation;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

final class RehydrationTest extends FakeScenario {
    private static final Billed ORIGINAL = new Billed(PREFIX + PACK, "Archive");
    private static final Duration STANDARD = Duration.ofHours(15);

    private ExactRef pack;

    @BeforeEach
    void archive() throws Exception {
        azure.enable(Setting.VERSIONING, Setting.SHORT_PAGES);
        open(AzureTier.ARCHIVE);
        pack = put(PACK, BYTES).ref();
    }

    private void assertUnreadable(Readable state) throws CloudException {
        assertThat(store().readable(pack)).isEqualTo(state);
        assertThatThrownBy(() -> read(pack.ref())).isInstanceOf(CloudException.Archived.class);
    }

    private Instant assertReadableForDays(int days) throws CloudException {
        store().expireRestores();
        assertThat(store().readable(pack)).isInstanceOf(Readable.Until.class);
        Instant end = ((Readable.Until) store().readable(pack)).end();
        assertThat(Duration.between(time.get(), end)).isBetween(Duration.ofDays(days), Duration.ofDays(days + 1L));
        assertThat(read(pack.ref())).isEqualTo(BYTES);
        return end;
    }

    private void rehydrate(int days) throws CloudException {
        store().restore(pack, days, Speed.STANDARD);
        advance(STANDARD);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCopyTakesHoursLastsItsDaysAndIsThenDeleted(boolean pending) throws Exception {
        if (pending) {
            azure.enable(Setting.PENDING_COPIES);
        }
        assertUnreadable(new Readable.Archived());
        store().restore(pack, 2, Speed.BULK);
        advance(STANDARD.minusHours(1));
        store().restore(pack, 2, Speed.BULK);
        store().expireRestores();
        assertUnreadable(new Readable.Soon());

        advance(Duration.ofHours(1));
        open(AzureTier.ARCHIVE);
        Instant end = assertReadableForDays(2);
        assertThat(azure.count(Operation.COPY_BLOB)).isOne();
        assertThat(listAll("", 1)).singleElement().isInstanceOfSatisfying(Listing.Stored.class,
                item -> assertThat(item.archived()).isTrue());

        time.set(end.minusSeconds(1));
        store().expireRestores();
        assertThat(read(pack.ref(), ReadRange.of(5, 10))).isEqualTo(Arrays.copyOfRange(BYTES, 5, 15));
        advance(Duration.ofDays(1));
        store().expireRestores();
        assertThat(azure.billed()).containsExactly(ORIGINAL);
        assertUnreadable(new Readable.Archived());
    }

    @ParameterizedTest
    @EnumSource(names = {"BULK", "EXPEDITED"})
    void anExpeditedRestoreHasHighPriority(Speed first) throws Exception {
        store().restore(pack, 1, first);
        store().restore(pack, 1, first == Speed.BULK ? Speed.EXPEDITED : Speed.BULK);
        advance(Duration.ofHours(1));

        assertReadableForDays(1);
    }

    @Test
    void anotherRestoreExtendsTheCopyWithoutRehydratingAgain() throws Exception {
        rehydrate(5);
        advance(Duration.ofDays(4));
        store().restore(pack, 3, Speed.STANDARD);

        assertReadableForDays(3);
        assertThat(azure.count(Operation.COPY_BLOB)).isOne();
        advance(Duration.ofDays(5));
        store().expireRestores();
        assertThat(azure.billed()).containsExactly(ORIGINAL);
    }

    @Test
    void aCopyUnderTheContainersDefaultPolicyIsExtendedAndDeletedAfterItsLock() throws Exception {
        rehydrate(1);
        azure.setUnlockedPolicy(azure.billed().getFirst().name(), time.get().plus(Duration.ofDays(30)));
        store().restore(pack, 3, Speed.STANDARD);
        assertReadableForDays(3);

        advance(Duration.ofDays(10));
        store().expireRestores();
        advance(Duration.ofDays(20));
        store().expireRestores();
        assertThat(azure.billed()).containsExactly(ORIGINAL);
    }

    @Test
    void aFailedCopyIsNeverReadAndIsMadeAgain() throws Exception {
        azure.enable(Setting.PENDING_COPIES);
        store().restore(pack, 1, Speed.STANDARD);
        azure.failPendingCopies();
        assertUnreadable(new Readable.Archived());
        assertThatThrownBy(() -> read(pack.ref(), ReadRange.of(5, 10))).isInstanceOf(CloudException.Archived.class);

        rehydrate(1);
        assertReadableForDays(1);
    }

    @Test
    void aRestoreWhoseAnswerIsLostStillCompletes() throws Exception {
        azure.fail(Operation.COPY_BLOB, 1, Fault.LOST_ANSWER);
        rehydrate(1);

        assertReadableForDays(1);
        assertThat(azure.billed()).hasSize(2);
    }

    @Test
    void aCopyGoesWithItsBlobAndIsNotReadForTheNextOne() throws Exception {
        rehydrate(30);
        assertReadableForDays(30);
        assertThat(delete(pack)).isInstanceOf(Removal.Gone.class);
        assertThat(azure.billed()).isEmpty();
        assertThatThrownBy(() -> read(pack.ref())).isInstanceOf(CloudException.NotFound.class);

        pack = put(PACK, new byte[7]).ref();
        assertUnreadable(new Readable.Archived());
    }

    @Test
    void aLockedVersionIsRehydratedAfterItsBlobWasDeleted() throws Exception {
        azure.enable(Setting.VERSION_IMMUTABILITY);
        store().retain(pack, time.get().plus(Duration.ofDays(30)));
        azure.hide(PREFIX + PACK);
        rehydrate(1);

        assertReadableForDays(1);
    }

    @Test
    void onlyObjectDataIsArchived() throws Exception {
        ExactRef marker = put("owner", BYTES).ref();

        assertThat(azure.billed()).containsExactly(ORIGINAL, new Billed(PREFIX + "owner", "Hot"));
        assertThat(store().readable(marker)).isEqualTo(new Readable.Always());
        store().restore(marker, 1, Speed.BULK);
        assertThat(azure.count(Operation.COPY_BLOB)).isZero();
    }

    @Test
    void aLargeBlobThatALifecycleRuleArchivesKeepsItsEvidenceAndIsRehydrated() throws Exception {
        delete(pack);
        open(AzureTier.COLD);
        PatternSource source = largeSource(1);
        StoredObject stored = putPack(source, PutCondition.IF_ABSENT);
        pack = stored.ref();
        assertThat(azure.billed()).containsExactly(new Billed(PREFIX + PACK, "Cold"));
        azure.archive(PREFIX + PACK);

        assertThat(store().stat(pack.ref()).provesSameAs(stored)).isTrue();
        assertUnreadable(new Readable.Archived());
        rehydrate(1);
        assertThat(read(pack.ref(), ReadRange.of(20 << 20, 100))).isEqualTo(source.bytes(20 << 20, 100));
    }

    @Test
    void aFullProbeLeavesNoCopy() {
        ProbeReport report = new TargetProbe(store()).run(TargetProbe.Depth.FULL, _ -> {});

        assertThat(report.usable()).as("%s", report).isTrue();
        assertThat(azure.count(Operation.COPY_BLOB)).isOne();
        assertThat(azure.billed()).containsExactly(ORIGINAL);
    }

    @Test
    void aCopyThatWasOverwrittenIsMadeAgain() throws Exception {
        rehydrate(1);
        azure.overwrite(azure.billed().getFirst().name());
        assertThat(store().readable(pack)).isEqualTo(new Readable.Archived());
        rehydrate(1);
        assertReadableForDays(1);
    }

    @Test
    void aMirrorReplacesADamagedCopyInTheArchive() throws Exception {
        delete(pack);
        var pair = new PairedCloudStore(store(), new InMemoryCloudStore(TargetCapabilities.Versions.NONE,
                EnumSet.allOf(PutCondition.Kind.class), time::get));
        var source = new PatternSource(1000, 2);
        StoredObject stored = pair.put(pack.key(), source, PutCondition.IF_ABSENT, new CountingJournal());
        azure.deleteUnlocked();
        put(PACK, new byte[7]);

        assertThat(pair.repair(stored.ref(), source.crc32c())).isTrue();
        assertThat(pair.stat(stored.ref().ref()).provesSameAs(stored)).isTrue();
        assertThat(azure.billed()).containsExactly(ORIGINAL);
    }

    @Test
    void anOfflineBlobIsNeverReadBecauseAzureBillsTheRefusal() throws Exception {
        assertUnreadable(new Readable.Archived());
        store().restore(pack, 1, Speed.STANDARD);
        assertUnreadable(new Readable.Soon());

        assertThat(azure.count(Operation.GET_BLOB)).isZero();
    }
}
