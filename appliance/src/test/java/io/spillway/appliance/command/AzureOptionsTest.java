package io.spillway.appliance.command;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cli.tiering.TargetOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What happens to the options of an Azure target before any request is sent. */
class AzureOptionsTest {
    private static final String KEY = "ab+/".repeat(21) + "cw==";

    @TempDir
    private Path folder;

    private Map<String, String> read(String lines, String profile) throws Exception {
        Files.writeString(folder.resolve("keys"), lines.replace("<key>", KEY).replace('^', '\n'));
        return TargetOptions.credentials("azure", folder.resolve("keys" + profile));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`',
            textBlock = """
                    AccountName=acme;AccountKey=<key>^ | connection_string=AccountName=acme;AccountKey=<key>
                    {"connectionString": "AccountName=acme;AccountKey=<key>"} | connection_string=AccountName=acme;AccountKey=<key>
                    export AZURE_STORAGE_CONNECTION_STRING="AccountName=a;AccountKey=b" | connection_string=AccountName=a;AccountKey=b
                    AccountName=acme;^AccountKey=<key>;^ EndpointSuffix=x | connection_string=AccountName=acme;AccountKey=<key>;EndpointSuffix=x
                    <key> | account_key=<key>
                    [{"keyName": "key1", "value": "<key>"}, {"keyName": "key2", "value": "x"}] | account_key=<key>
                    AZURE_STORAGE_ACCOUNT=acme^AZURE_STORAGE_KEY='<key>'^AWS_ACCESS_KEY_ID=a^URL=b | account_name=acme^account_key=<key>
                    "se=2030-01-01&sig=a%2B" | sas_token=se=2030-01-01&sig=a%2B
                    ?sv=1&sig=a | sas_token=?sv=1&sig=a
                    https://acme.example/box?sv=1&sig=a | sas_token=https://acme.example/box?sv=1&sig=a
                    {"appId": "c", "displayName": "n", "password": "s~.", "tenant": "t"} | client_id=c^client_secret=s~.^tenant_id=t
                    CLIENT_SECRET=other^AZURE_CLIENT_ID=c^AZURE_CLIENT_SECRET=s^AZURE_TENANT_ID=t | client_id=c^client_secret=s^tenant_id=t
                    [b]^type=b2^account=x^key=y^[g]^type=drive^client_secret=z^[a]^type=azureblob^account=acme^key=k | account_name=acme^account_key=k
                    [a]^type=azureblob^use_msi=true | managed_identity=system
                    [a]^type=azureblob^use_msi=true^msi_client_id=c^proxy_user=kim | managed_identity=c^proxy_user=kim
                    """)
    void everyFormGivesTheCredentialsAndNothingElse(String file, String stored) throws Exception {
        Map<String, String> expected = Stream.of(stored.replace("<key>", KEY).split("\\^"))
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));

        assertThat(read(file, "")).isEqualTo(expected);
        assertThat(read(stored, "")).as("as a configuration folder has them").isEqualTo(expected);
    }

    @Test
    void aProfileIsSelectedOrAskedFor() throws Exception {
        assertThat(read("[{\"keyName\":\"key1\",\"value\":\"a\"},{\"keyName\":\"key2\",\"value\":\"b\"}]", "#2"))
                .containsEntry("account_key", "b");
        assertThatThrownBy(() -> read("[a]^account_key=hush^[b]^account_key=hush", "")).hasMessageContaining("#a, #b");
        assertThatThrownBy(() -> read("hush", "")).hasMessageContaining("no credentials")
                .hasMessageNotContaining("hush");
    }
}
