package io.spillway.policy.lifecycle;

import java.util.List;
import java.util.Locale;
import java.util.Set;

import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.policy.lifecycle.LifecycleConversion.Converted;
import io.spillway.policy.lifecycle.LifecycleConversion.NoLifecycleException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class LifecycleConversionTest {
    private static final String LOGS = """
            <?xml version="1.0" encoding="UTF-8"?>
            <LifecycleConfiguration xmlns="http://s3.amazonaws.com/doc/2006-03-01/">
              <Rule>
                <ID>Bob's "logs"</ID><Status>Enabled</Status>
                <Filter><And><Prefix>logs/"a"/</Prefix><ObjectSizeGreaterThan>4096</ObjectSizeGreaterThan></And></Filter>
                <Transition><Days>30</Days><StorageClass>STANDARD_IA</StorageClass></Transition>
                <Transition><Days>90</Days><StorageClass>GLACIER_IR</StorageClass></Transition>
                <Expiration><Days>365</Days></Expiration>
              </Rule>
              <Rule><Status>Enabled</Status><Filter/><Transition><Days>400</Days><StorageClass>GLACIER_IR</StorageClass></Transition></Rule>
              <Rule><ID>off</ID><Status>Disabled</Status><Filter/><Transition><Days>1</Days><StorageClass>GLACIER</StorageClass></Transition></Rule>
              <Rule><ID>tagged</ID><Status>Enabled</Status><Filter><Tag><Key>a</Key><Value>b</Value></Tag></Filter>
                <Transition><Days>1</Days><StorageClass>GLACIER_IR</StorageClass></Transition></Rule>
            </LifecycleConfiguration>
            """;

    private static Converted convert(String xml) throws NoLifecycleException {
        return LifecycleConversion.convert(xml, "logs", List.of("logs", "raw-*"),
                storageClass -> storageClass.toLowerCase(Locale.ROOT).replace('_', '-'));
    }

    @Test
    void theLatestStepStandsFirstAndThePolicyIsInOrder() throws Exception {
        Converted converted = convert(LOGS);

        assertThat(converted.text()).startsWith("""
                apiVersion: spillway/v1
                policy: logs
                applies: { containers: ["logs", "raw-*"] }
                rules:
                  - name: 'unnamed 1'
                    when: 'object.size >= 128*KiB && object.age >= days(400)'
                    then: { tier: glacier-ir }
                  - name: 'Bob''s "logs"'
                    when: 'object.key.startsWith("logs/\\"a\\"/") && object.size > 4096 && object.age >= days(365)'
                    then: { expire: {} }
                  - name: 'Bob''s "logs" (tier: glacier-ir)'
                    when: 'object.key.startsWith("logs/\\"a\\"/") && object.size > 4096 && object.age >= days(90)'
                    then: { tier: glacier-ir }
                  - name: 'Bob''s "logs" (tier: standard-ia)'
                """).contains("""
                  - name: 'tagged'
                    when: 'tag("a") == "b" && object.size >= 128*KiB && object.age >= days(1)'
                """);
        assertThat(converted.leftOut()).containsExactly("rule \"off\" is disabled");
        assertAccepted(converted);
    }

    private static void assertAccepted(Converted converted) {
        assertThat(new PolicyChecker().check(converted.text(), Set.of("glacier-ir", "standard-ia")))
                .as(converted.text()).isInstanceOf(CheckResult.Accepted.class);
    }

    @Test
    void oldVersionsAndMarkersExpireTooAndTheRestIsNamed() throws Exception {
        Converted converted = convert(
                """
                        <LifecycleConfiguration><Rule><ID>old</ID><Status>Enabled</Status><Filter/>
                        <Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>
                        <NoncurrentVersionExpiration><NoncurrentDays>9</NoncurrentDays><NewerNoncurrentVersions>3</NewerNoncurrentVersions></NoncurrentVersionExpiration>
                        <AbortIncompleteMultipartUpload><DaysAfterInitiation>1</DaysAfterInitiation></AbortIncompleteMultipartUpload>
                        </Rule><Rule><ID>day</ID><Status>Enabled</Status><Filter/><Expiration><Date>2030-01-01</Date></Expiration></Rule>
                        </LifecycleConfiguration>""");

        assertThat(converted.text()).contains("when: 'object.noncurrentAge >= days(9) && object.versions >= 5'",
                "when: 'object.isDeleteMarker'");
        assertThat(converted.leftOut()).hasSize(2).anyMatch(what -> what.contains("store.idle-uploads"))
                .anyMatch(what -> what.contains("certain day"));
        assertAccepted(converted);
    }

    @Test
    void aConfigurationOfMoreRulesThanAPolicyMayHaveIsRefused() {
        String rule = "<Rule><Status>Enabled</Status><Filter/><Expiration><Days>1</Days></Expiration></Rule>";

        assertThatExceptionOfType(NoLifecycleException.class)
                .isThrownBy(() -> convert("<LifecycleConfiguration>" + rule.repeat(201) + "</LifecycleConfiguration>"))
                .withMessageContaining("too many rules");
    }

    @ParameterizedTest
    @ValueSource(strings = {"<LifecycleConfiguration/>", "<a", "",
            "<!DOCTYPE x [<!ENTITY e SYSTEM 'file:///etc/hostname'>]>"
                    + "<LifecycleConfiguration><Rule><ID>&e;</ID><Status>Enabled</Status><Transition><Days>1</Days></Transition></Rule></LifecycleConfiguration>",
            "<LifecycleConfiguration><Rule><Transition><Days>soon</Days></Transition></Rule></LifecycleConfiguration>"})
    void whatMovesNothingIsRefused(String xml) {
        assertThatExceptionOfType(NoLifecycleException.class).isThrownBy(() -> convert(xml));
    }

    @Test
    void theJsonOfTheAwsCliSaysWhatTheXmlSays() throws Exception {
        assertThat(
                convert("""
                        {"TransitionDefaultMinimumObjectSize": "all_storage_classes_128K", "Rules": [
                          {"ID": "Bob's \\"logs\\"", "Status": "Enabled",
                           "Filter": {"And": {"Prefix": "logs/\\"a\\"/", "ObjectSizeGreaterThan": 4096}},
                           "Transitions": [{"Days": 30, "StorageClass": "STANDARD_IA"}, {"Days": 90, "StorageClass": "GLACIER_IR"}],
                           "Expiration": {"Days": 365}},
                          {"Status": "Enabled", "Filter": {}, "Transitions": [{"Days": 400, "StorageClass": "GLACIER_IR"}]},
                          {"ID": "off", "Status": "Disabled", "Prefix": "", "Transitions": [{"Days": 1, "StorageClass": "GLACIER"}]},
                          {"ID": "tagged", "Status": "Enabled", "Filter": {"And": {"Tags": [{"Key": "a", "Value": "b"}]}},
                           "Transitions": [{"Days": 1, "StorageClass": "GLACIER_IR"}]}]}
                        """))
                .isEqualTo(convert(LOGS));
    }

    @Test
    void theJsonOfMcHasTiersAndActionsOfItsOwn() throws Exception {
        Converted converted = convert("""
                {"status": "success", "config": {"Rules": [{"ID": "r", "Status": "Enabled",
                  "Expiration": {"Days": 45, "ExpiredObjectDeleteMarker": true}, "DelMarkerExpiration": {"Days": 3},
                  "Transition": {"StorageClass": "WARM", "Days": 7}}]}}
                """);

        assertThat(converted.text()).contains("'object.age >= days(45)'", "'object.isDeleteMarker'",
                "'object.age >= days(7)'\n    then: { tier: warm }");
        assertThat(converted.leftOut()).containsExactly("rule \"r\" has MinIO's DelMarkerExpiration");
    }

    @Test
    void aMisspeltFilterDoesNotWidenARule() {
        for (String filter : List.of("\"filter\": {\"Prefix\": \"a\"}", "\"Filter\": {\"prefix\": \"a\"}",
                "\"Filter\": \"a\"")) {
            assertThatExceptionOfType(NoLifecycleException.class).isThrownBy(() -> convert(
                    "{\"Rules\": [{\"Status\": \"Enabled\", " + filter + ", \"Expiration\": {\"Days\": 1}}]}"));
        }
    }
}
