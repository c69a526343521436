package io.spillway.cloud.azure;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.MeteredCloudStore;
import io.spillway.cloud.api.probe.ProbeStep;
import io.spillway.cloud.api.probe.TargetProbe;
import io.spillway.cloud.api.provider.TargetCredentials;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cloud.api.provider.TargetProvider;
import io.spillway.cloud.azure.fake.FakeAzure;
import io.spillway.cloud.azure.fake.FakeAzure.Setting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

final class AccountSettingsTest extends FakeScenario {
    private final TargetProvider provider = new AzureTargetProvider();

    private TargetOptions options(String sas, Map<String, String> more) {
        Map<String, String> given = new HashMap<>(more);
        given.putAll(
                Map.of("endpoint", azure.endpoint().toString(), "bucket", FakeAzure.CONTAINER, "region", "eastus"));
        return new TargetOptions("azure", given, new TargetCredentials(Map.of("sas_token", sas + "&sig=hush")),
                List.of());
    }

    private Map<String, String> add(String sas, Map<String, String> more) throws Exception {
        TargetOptions options = options(sas, more);
        return provider.discover(options, provider.settings(options), Optional.empty());
    }

    private String pricedClass(Map<String, String> settings) {
        return provider.priceKey(settings).orElseThrow().storageClass();
    }

    @ParameterizedTest
    @CsvSource({"Standard_LRS,Hot", "Standard_RAGRS,Hot-Standard_RAGRS", "Premium_LRS,Hot-Premium_LRS"})
    void listPricesApplyOnlyToStandardLrsAlsoAfterARestore(String sku, String priced) throws Exception {
        azure.setSku(sku);
        TargetOptions restore = options("sp=rl", Map.of());

        assertThat(pricedClass(add("sp=rwdl", Map.of()))).isEqualTo(priced);
        assertThat(pricedClass(provider.discoverExisting(restore, provider.settings(restore)))).isEqualTo(priced);
    }

    @Test
    void aDeniedCheckIsReportedAndKeepsOnlyTheRedundancyThatWasKnown() throws Exception {
        Map<String, String> known = add("sp=rwdl", Map.of());
        azure.enable(Setting.ACCOUNT_INFORMATION_DENIED);
        TargetOptions rotated = options("sp=rwdl", Map.of());

        assertThat(store().inspect()).anyMatch(finding -> finding.remedy().contains("getInfo/action"));
        assertThat(pricedClass(add("sp=rwdl", Map.of()))).isEqualTo("Hot-unknown");
        assertThat(provider.discover(rotated, provider.settings(rotated), Optional.of(known))).isEqualTo(known);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Standard_ZRS", "Standard_RAGZRS"})
    void archiveIsRefusedInAZoneRedundantAccount(String sku) {
        azure.setSku(sku);

        assertThatThrownBy(() -> add("sp=rwdl", Map.of("class", "Archive"))).hasMessageContaining(sku);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"sp=rl|write, delete", "sp=racwl|to delete", "sp=rwd|to list",
            "sp=rwdl&srt=so|srt=co", "sp=rwdl&ss=fq|ss=b", "sp=rwdl&st=2999-01-01|not valid before 2999"})
    void aSasThatCannotDoTheWorkIsRefused(String sas, String cause) {
        assertThatThrownBy(() -> add(sas, Map.of())).hasMessageContaining(cause).hasMessageNotContaining("hush");
    }

    @Test
    void aReadOnlyTargetNeedsOnlyToReadAndList() throws Exception {
        assertThat(add("sp=rl", Map.of("read-only", "on"))).containsEntry("bucket", FakeAzure.CONTAINER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSoftDeletedPackIsNamedWithItsDeadlineAndIsReadOnceUndeleted(boolean versioned) throws Exception {
        if (versioned) {
            azure.enable(Setting.VERSIONING, Setting.SHORT_PAGES);
        }
        var pack = put(PACK, BYTES).ref();
        var decorated = new MeteredCloudStore(store());
        assertThat(decorated.undeleteAdvice(pack.key())).isEmpty();
        azure.softDelete(PREFIX + PACK, 6);

        assertThatThrownBy(() -> read(pack.ref())).isInstanceOf(CloudException.NotFound.class);
        assertThat(decorated.undeleteAdvice(new CloudKey("data/1"))).isEmpty();
        assertThat(decorated.undeleteAdvice(pack.key()).orElseThrow()).contains(
                time.get().plus(Duration.ofDays(6)).toString(),
                "az storage blob undelete --account-name account --container-name archive --name 'site/data/1.pack'");
        azure.undelete();
        assertThat(read(pack.ref())).isEqualTo(BYTES);
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"UNENFORCED_LOCKS,removed an object", "NO_LOCKS_IN_ARCHIVE,archive class"})
    void theProbeAsksTheServiceToLockAndDeleteInTheTierOfPacks(Setting fault, String failure) throws Exception {
        azure.enable(Setting.VERSION_IMMUTABILITY, fault);
        open(AzureTier.ARCHIVE);

        assertThat(new TargetProbe(store()).run(TargetProbe.Depth.FULL, _ -> {}).steps())
                .filteredOn(step -> step.action() == ProbeStep.Action.LOCK).singleElement().asString()
                .contains(failure);
    }
}
