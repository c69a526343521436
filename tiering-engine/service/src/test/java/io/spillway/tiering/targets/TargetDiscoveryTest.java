package io.spillway.tiering.targets;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cloud.api.provider.TargetProvider;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** A target keeps its settings when it is added again or restored. No service is asked here. */
final class TargetDiscoveryTest {
    private static final Map<String, String> OF_FORMAT_23 = Map.of("bucket", "archive", "prefix", "", "region",
            "us-east-1", "stored-class", "STANDARD", "endpoint", "http://127.0.0.1:1");

    private static Map<String, String> addAgain(Map<String, String> kept, Map<String, String> given) throws Exception {
        var providers = new TargetProviders(Path.of("unused"), List.of());
        TargetProvider provider = providers.of("s3");
        TargetRecord known = new TargetRecord("cold", "s3", "f", 1, kept,
                Map.of("aws_access_key_id", new Secret("id"), "aws_secret_access_key", new Secret("secret")));
        TargetRequest request = new TargetRequest("cold", "s3", given, Map.of()).withDefaultsFrom(known, provider);
        return new TargetDiscovery(providers).complete(request, provider.settings(providers.options(request)),
                Optional.of(known));
    }

    @Test
    void aTargetOfFormat23KeepsItsSettingsWhenItIsAddedAgain() throws Exception {
        assertThat(addAgain(OF_FORMAT_23, Map.of())).isEqualTo(OF_FORMAT_23);
    }

    @ParameterizedTest
    @CsvSource({"aws-chain,on", "proxy,none", "aws-profile,archive", "proxy,http://127.0.0.1:3128"})
    void aTargetOfFormat23TakesNewSettings(String name, String value) throws Exception {
        assertThat(addAgain(OF_FORMAT_23, Map.of(name, value))).containsEntry(name, value);
    }

    @Test
    void aDialectIsKept() throws Exception {
        Map<String, String> garage = new HashMap<>(OF_FORMAT_23);
        garage.put("dialect", "no-conditions,no-trailers,stray-version-ids");

        assertThat(addAgain(garage, Map.of())).isEqualTo(garage);
    }

    @ParameterizedTest
    @CsvSource({",,", "none,,none", "http://127.0.0.1:3128,,http://127.0.0.1:3128", "none,environment,environment"})
    void aRestoreKeepsTheFormerProxyUnlessOneIsGiven(String before, String given, String after) {
        Map<String, String> former = new HashMap<>(OF_FORMAT_23);
        former.compute("proxy", (_, _) -> before);
        former.put("dialect", "no-trailers");

        Map<String, String> restored = restored(given == null ? Map.of() : Map.of("proxy", given), former);

        assertThat(restored.get("proxy")).isEqualTo(after);
        assertThat(restored).as("the marker outranks the backup").doesNotContainKey("dialect");
    }

    @Test
    void aRestoreGoesOnUploadingIntoTheFormerClassUnlessOneIsGiven() {
        Map<String, String> former = Map.of("class", "GLACIER", "stored-class", "GLACIER");

        assertThat(restored(Map.of(), former)).containsAllEntriesOf(former);
        assertThat(restored(Map.of("class", "STANDARD"), former)).containsEntry("stored-class",
                "STANDARD");
    }

    @Test
    void aRestoreKeepsARegionThatTheServiceDoesNotTell() {
        Map<String, String> former = Map.of("region", "eastus", "redundancy", "Standard_GRS");

        assertThat(
                RestoreSource.mergeSettings(new TargetRequest("cold", "azure", Map.of(), Map.of()), Map.of(), former))
                .isEqualTo(former);
        assertThat(restored(Map.of(), former)).containsEntry("region", "us-east-1");
    }

    @Test
    void aRestoreUnderANewNameTakesTheDefaultProxy() {
        assertThat(restored(Map.of(), Map.of())).containsEntry("proxy", "environment");
    }

    private static Map<String, String> restored(Map<String, String> given, Map<String, String> former) {
        return RestoreSource.mergeSettings(new TargetRequest("cold", "s3", given, Map.of()),
                TargetDiscovery.withDefaultProxy(OF_FORMAT_23), former);
    }
}
