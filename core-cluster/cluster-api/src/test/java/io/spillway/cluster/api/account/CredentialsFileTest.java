package io.spillway.cluster.api.account;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class CredentialsFileTest {
    private static final Map<String, String> KEY = Map.of("aws_access_key_id", "ID", "aws_secret_access_key",
            "hu#sh/+=");

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {
            "[DEFAULT] # mine\nAWS_ACCESS_KEY_ID=ID ; from May\nAws_Secret_Access_Key = \"hu#sh/+=\" # new",
            "export AWS_ACCESS_KEY_ID='ID'\nexport AWS_SECRET_ACCESS_KEY=hu#sh/+=",
            "$Env:AWS_ACCESS_KEY_ID=\"ID\"\r\n$Env:AWS_SECRET_ACCESS_KEY=\"hu#sh/+=\"",
            "Access key ID,Secret access key\r\nID,hu#sh/+=\r\n",
            "User name,Password,Access key ID,Secret access key,Console login link\nkim,\"a,\"\"b\",ID,hu#sh/+=,https://x",
            "Access key ID\tSecret access key\r\nID\thu#sh/+=",
            "# from May\nAccess key ID,Secret access key\n# old,older\nID,hu#sh/+=",
            "# from May\n{\"accessKey\":\"ID\", // mine\n\"secretKey\":\"hu#sh/+=\"}",
            "set \"AWS_ACCESS_KEY_ID=ID\"\nset \"AWS_SECRET_ACCESS_KEY=hu#sh/+=\"",
            "declare -x AWS_ACCESS_KEY_ID=\"ID\"\ndeclare -x AWS_SECRET_ACCESS_KEY=\"hu#sh/+=\"",
            "ACCESS_TOKEN=of-another-service\nAWS_ACCESS_KEY_ID=ID\nAWS_SECRET_ACCESS_KEY=hu#sh/+=",
            "AWSAccessKeyId=ID\nAWSSecretKey=hu#sh/+=", "Key name: test\nKey ID: ID\nSecret key: hu#sh/+=",
            "{\"accessKey\":\"ID\",\"secretKey\":\"hu#sh\\/+=\",\"api\":\"s3v4\"}",
            "{\"AccessKey\": {\"AccessKeyId\": \"ID\", \"SecretAccessKey\": \"hu#sh/+=\"}}",
            "[remote]\ntype = s3\naccess_key_id = ID\nsecret_access_key = hu#sh/+=",
            "[work]\naws_session_token = stale\n[default]\naccess_key = ID\nsecret_key = hu#sh/+=",
            "aws_session_token = stale\n[default]\naccess_key = ID\nsecret_key = hu#sh/+="})
    void everyFormGivesTheKeyAndNothingElse(String text) throws Exception {
        assertThat(CredentialsFile.parse(text)).isEqualTo(KEY);
        for (Charset charset : List.of(UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            assertThat(CredentialsFile.read(Files.writeString(folder.resolve("keys"), "\ufeff" + text, charset)))
                    .isEqualTo(KEY);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"Access key ID,Secret access key~hush,|column \"Secret access key\"",
            "{\"secretKey\": \"hush\"}|add the field \"accessKey\"", "keyID: hush|no \"applicationKey\"",
            "{\"secretKey\": hush}|not valid JSON in line 1",
            "[a]~access_key=hush~[default]~secret_key=hush|no \"access_key\" under default",
            "[a]~access_key=hush~[profile b]~secret_key=hush|#a, #b", "User name,Password~kim,hush|new access key",
            "[default]~sso_session=hush|export-credentials"})
    void anErrorUsesTheNamesOfTheFilesMaker(String lines, String message) {
        assertThatThrownBy(() -> CredentialsFile.parse(lines.replace('~', '\n'))).hasMessageContaining(message)
                .hasMessageNotContaining("hush");
    }

    @ParameterizedTest
    @CsvSource({"endpoint_url, service", "AWS_ENDPOINT_URL, service", "AWS_ENDPOINT_URL_S3, service",
            "access_token, aws_session_token"})
    void theServiceAndTheTokenOfAKeyAreRead(String field, String name) throws Exception {
        assertThat(CredentialsFile.parse("access_key=a\nsecret_key=b\n" + field + "=c")).containsEntry(name, "c");
    }

    @Test
    void aProfileIsSelectedBehindTheFilesName() throws Exception {
        Files.writeString(folder.resolve("keys"),
                "[default]\nregion=x\naccess_key=a\nsecret_key=b\n[b2]\nkeyID=ID\napplicationKey=hu#sh/+=");

        assertThat(CredentialsFile.readS3(folder.resolve("keys#b2"))).containsAllEntriesOf(KEY)
                .containsEntry("applicationKeyId", "ID").doesNotContainKey("region");
        assertThatThrownBy(() -> CredentialsFile.read(folder.resolve("keys#typo")))
                .hasMessageContaining("#default, #b2");
    }
}
