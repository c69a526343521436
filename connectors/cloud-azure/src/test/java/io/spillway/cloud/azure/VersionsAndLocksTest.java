package io.spillway.cloud.azure;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudRetention.ObjectLockSupport;
import io.spillway.cloud.api.CloudStore.TargetFinding;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.azure.fake.FakeAzure.Billed;
import io.spillway.cloud.azure.fake.FakeAzure.Setting;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

final class VersionsAndLocksTest extends FakeScenario {
    private static final Duration MONTH = Duration.ofDays(30);

    private List<ExactRef> listed() throws CloudException {
        return listAll("", 1).stream().map(item -> ((Listing.Stored) item).ref()).toList();
    }

    @Test
    void aDeleteLeavesNoVersionOfAnOverwrittenBlob() throws Exception {
        azure.enable(Setting.VERSIONING, Setting.SHORT_PAGES);
        put(PACK, new byte[1]);
        put(PACK + "2", BYTES);

        assertThat(delete(put(PACK, BYTES).ref())).isInstanceOf(Removal.Gone.class);
        assertThat(azure.billed()).extracting(Billed::name).containsExactly(PREFIX + PACK + "2");
    }

    @Test
    void aDeleteLeavesNoVersionOfABlobFromBeforeVersioning() throws Exception {
        ExactRef pack = put(PACK, BYTES).ref();
        azure.enable(Setting.VERSIONING);

        assertThat(delete(pack)).isInstanceOf(Removal.Gone.class);
        assertThat(azure.billed()).isEmpty();
    }

    @Test
    void aDeleteThatWasInterruptedIsCompletedByTheNext() throws Exception {
        azure.enable(Setting.VERSIONING);
        ExactRef pack = put(PACK, BYTES).ref();
        azure.hide(PREFIX + PACK);
        open(AzureTier.COOL);
        // Shredding and the thinning of backups begin with a listing.
        assertThat(listed()).containsExactly(pack);
        assertThat(delete(pack)).isInstanceOf(Removal.Gone.class);
        assertThat(azure.billed()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLockedVersionOutlivesAnOverwriteAndADelete(boolean deleted) throws Exception {
        azure.enable(Setting.VERSION_IMMUTABILITY, Setting.SHORT_PAGES);
        StoredObject stored = put(PACK, BYTES);
        ExactRef pack = stored.ref();
        assertThat(store().objectLock()).isEqualTo(ObjectLockSupport.AVAILABLE);
        assertThat(store().retain(pack, time.get().plusSeconds(60))).isTrue();
        ExactRef other = put(PACK, new byte[3]).ref();
        if (deleted) {
            azure.hide(PREFIX + PACK);
        }
        open(AzureTier.COOL);

        assertThat(listed()).isEqualTo(List.of(other, pack));
        assertThat(read(pack.ref())).isEqualTo(BYTES);
        assertThat(read(pack.ref(), ReadRange.of(50, 10))).isEqualTo(Arrays.copyOfRange(BYTES, 50, 60));
        assertThat(store().stat(pack.ref()).provesSameAs(stored)).isTrue();
        assertThat(store().retain(pack, time.get().plus(MONTH))).isTrue();
        advance(MONTH.minusSeconds(1));
        assertDeleteDenied(pack);

        advance(Duration.ofSeconds(2));
        assertThat(delete(pack)).isInstanceOf(Removal.Gone.class);
        assertThat(listed()).isEqualTo(List.of(other));
        assertThat(delete(other)).isInstanceOf(Removal.Gone.class);
        assertThat(azure.billed()).isEmpty();
    }

    @Test
    void anUnlockedPolicyDoesNotCountAsRetention() throws Exception {
        azure.enable(Setting.VERSION_IMMUTABILITY);
        ExactRef pack = put(PACK, BYTES).ref();
        azure.setUnlockedPolicy(PREFIX + PACK, time.get().plus(MONTH));

        assertThat(store().retain(pack, time.get().plusSeconds(60))).isTrue();
        assertThat(azure.locks()).containsOnlyKeys(PREFIX + PACK);
    }

    @Test
    void aLockIsRoundedUpToASecond() throws Exception {
        azure.enable(Setting.VERSION_IMMUTABILITY);
        ExactRef pack = put(PACK, BYTES).ref();
        store().retain(pack, time.get().plusMillis(60_001));

        assertThat(store().recorded(pack.ref()).lockedUntil()).contains(time.get().plusSeconds(61));
    }

    @Test
    void aLegalHoldIsALockWithoutEnd() throws Exception {
        azure.enable(Setting.VERSION_IMMUTABILITY);
        ExactRef pack = put(PACK, BYTES).ref();
        azure.setLegalHold(PREFIX + PACK);

        assertThat(store().recorded(pack.ref()).lockedUntil()).contains(Instant.MAX);
        assertDeleteDenied(pack);
    }

    @Test
    void versioningAloneLocksNothing() throws Exception {
        azure.enable(Setting.VERSIONING);
        ExactRef pack = put(PACK, BYTES).ref();

        assertThat(store().objectLock()).isEqualTo(ObjectLockSupport.NOT_ENABLED);
        assertThatThrownBy(() -> store().retain(pack, time.get().plus(MONTH)))
                .isInstanceOf(CloudException.Refused.class);
    }

    @ParameterizedTest
    @EnumSource(names = {"HIERARCHICAL_NAMESPACE", "CONTAINER_POLICY", "CONTAINER_LEGAL_HOLD"})
    void anUnfitContainerIsADanger(Setting setting) throws Exception {
        azure.enable(setting);

        assertThat(store().inspect()).extracting(TargetFinding::severity)
                .containsOnlyOnce(TargetFinding.Severity.DANGER);
    }

    @Test
    void versioningKeepsAPackReadableThatAnotherProgramOverwrote() throws Exception {
        azure.enable(Setting.VERSIONING);
        ExactRef pack = put(PACK, BYTES).ref();
        azure.overwrite(PREFIX + PACK);
        assertThat(read(pack.ref())).isEqualTo(BYTES);
    }
}
