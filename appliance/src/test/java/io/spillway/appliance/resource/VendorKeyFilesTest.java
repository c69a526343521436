package io.spillway.appliance.resource;

import java.util.Map;

import io.spillway.cloud.api.provider.TargetProvider;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.account.CredentialsFile;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class VendorKeyFilesTest {
    private static Map<String, String> read(String type, String lines) throws CredentialsException {
        return CredentialsFile.parse(lines.replace('~', '\n'),
                TargetProvider.installed(type).orElseThrow().credentialSpellings());
    }

    @ParameterizedTest
    @ValueSource(strings = {"AZURE_STORAGE_ACCOUNT=acme~AZURE_STORAGE_ACCOUNT_ACCESS_KEY=hush==",
            "azstorage:~  type: block~  account-name: acme~  account-key: hush==~logging:~  type: syslog",
            "accountName acme~accountKey hush==~containerName box",
            "RCLONE_AZUREBLOB_ACCOUNT=acme~RCLONE_AZUREBLOB_KEY=hush=="})
    void theAzureKeysOfOtherToolsAreRead(String file) throws Exception {
        assertThat(read("azure", file)).isEqualTo(Map.of("account_name", "acme", "account_key", "hush=="));
    }

    @ParameterizedTest
    @ValueSource(strings = {"export B2_ACCOUNT_ID=id~export B2_ACCOUNT_KEY=hush", "B2_KEY_ID=id~B2_KEY=hush",
            "keyID: id~keyName: mine~applicationKey: hush", "B2_APPLICATION_KEY_ID=id~B2_APPLICATION_KEY=hush",
            "[a]~type=s3~access_key_id=x~[b]~type=b2~account=id~key=hush~[c]~type=azureblob~account=x~key=y"})
    void theB2KeysOfOtherToolsAreRead(String file) throws Exception {
        assertThat(read("b2", file)).isEqualTo(Map.of("applicationKeyId", "id", "applicationKey", "hush"));
    }

    @ParameterizedTest
    @CsvSource({"azure,account_key", "b2,applicationKey"})
    void aRefusalNamesTheFieldToWrite(String type, String field) {
        assertThatThrownBy(() -> read(type, "MY_SECRET=hush")).hasMessageContaining(field)
                .hasMessageNotContaining("hush");
    }
}
