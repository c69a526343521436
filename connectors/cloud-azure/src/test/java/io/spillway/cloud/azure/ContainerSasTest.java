package io.spillway.cloud.azure;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.spillway.cloud.api.CloudArchive.Speed;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudRetention.ObjectLockSupport;
import io.spillway.cloud.api.CloudStore.TargetFinding;
import io.spillway.cloud.api.provider.InvalidTargetException;
import io.spillway.cloud.api.provider.TargetCredentials;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cloud.api.provider.TargetProvider;
import io.spillway.cloud.azure.fake.FakeAzure;
import io.spillway.cloud.azure.fake.FakeAzure.Setting;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

final class ContainerSasTest extends FakeScenario {
    private static final String SIGNATURE = "c2VjcmV0";

    private void permit(String permissions) throws InvalidTargetException {
        TargetProvider provider = new AzureTargetProvider();
        TargetCredentials sas = new TargetCredentials(Map.of("sas_token",
                "sv=2025-01-05&sr=c&se=2099-01-01T00%3A00%3A00Z&sp=" + permissions + "&sig=" + SIGNATURE));
        Map<String, String> options = Map.of("endpoint", azure.endpoint().toString(), "bucket", FakeAzure.CONTAINER,
                "class", "Archive");
        use(provider.open(provider.settings(new TargetOptions("azure", options, sas, List.of())), () -> sas,
                FakeScenario::isPack));
    }

    @Test
    void itArchivesRehydratesAndDeletesButCannotAskForImmutability() throws Exception {
        azure.enable(Setting.VERSION_IMMUTABILITY);
        permit("rcwdxl");
        assertThat(store().inspect()).noneMatch(finding -> finding.severity() == TargetFinding.Severity.DANGER);
        assertThat(store().objectLock()).isEqualTo(ObjectLockSupport.NOT_PERMITTED);
        ExactRef pack = put(PACK, BYTES).ref();
        store().restore(pack, 1, Speed.EXPEDITED);
        advance(Duration.ofHours(1));

        assertThat(read(pack.ref())).isEqualTo(BYTES);
        assertThat(delete(pack)).isInstanceOf(Removal.Gone.class);
        assertThat(azure.billed()).isEmpty();
    }

    @Test
    void aVersionThatItMayNotDeleteIsNotReportedGone() throws Exception {
        azure.enable(Setting.VERSIONING);
        permit("rcwdl");
        ExactRef pack = put(PACK, BYTES).ref();

        assertDeleteDenied(pack);
        assertDeleteDenied(pack);
    }

    @Test
    void aRefusalDoesNotShowTheSignature() throws Exception {
        permit("rl");

        assertThatThrownBy(() -> put(PACK, BYTES)).isInstanceOf(CloudException.AccessDenied.class)
                .hasMessageNotContaining(SIGNATURE);
    }
}
