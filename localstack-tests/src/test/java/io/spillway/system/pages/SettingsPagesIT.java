package io.spillway.system.pages;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.ServerSetup;
import com.microsoft.playwright.Page;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.transfer.Operator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
/** Alert channels against a real SMTP server, and IAM users against the AWS SDK. */
class SettingsPagesIT {
    @TempDir
    private Path folder;
    @AutoClose
    private Console console;
    private Page page;
    @AutoClose("stop")
    private final GreenMail mail = new GreenMail(
            new ServerSetup[]{onFreePort(ServerSetup.SMTP).setStartTlsEnabled(false), onFreePort(ServerSetup.SMTPS)});

    static ServerSetup onFreePort(ServerSetup protocol) {
        ServerSetup setup = protocol.dynamicPort();
        // The default of two seconds is too short for TLS on a busy machine.
        setup.setServerStartupTimeout(120_000);
        return setup;
    }

    @BeforeEach
    void open() throws Exception {
        console = Console.open();
        page = console.page();
    }

    @Test
    void anOperatorSetsUpMailAndAUser() throws Exception {
        String keys = folder.resolve("mail.p12").toString();
        assertThat(new ProcessBuilder(System.getProperty("java.home") + "/bin/keytool", "-genkeypair", "-keyalg", "EC",
                "-dname", "CN=mail", "-ext", "san=ip:127.0.0.1", "-keystore", keys, "-storepass", "changeit").start()
                .waitFor()).isZero();
        System.setProperty("greenmail.tls.keystore.file", keys);
        mail.start();
        mail.setUser("store@example.com", "store", "mail-secret");
        Path data = folder.resolve("data");
        try (var appliance = ApplianceProcess.start(Launch.on(data).withJvmOptions("-Djavax.net.ssl.trustStore=" + keys,
                "-Djavax.net.ssl.trustStorePassword=changeit"))) {
            console.logIn(appliance);
            setUpMail(data);
            manageUser(appliance);
            console.go("/settings/administrators");
            page.fill("[name=name]", "anna");
            page.getByText("Create admin key").click();
            page.locator("#administrators table").waitFor();
            assertThat(page.locator("main").textContent()).contains("Copy the secret now")
                    .doesNotContain("No admin keys yet");
        }
    }

    private void setUpMail(Path data) throws Exception {
        console.go("/alerts");
        page.getByText("Add e-mail").click();
        String server = "127.0.0.1:" + mail.getSmtps().getPort();
        Map.of("name", "on-call", "server", server, "from", "store@example.com", "to", "ops@example.com", "user",
                "store", "password", "mail-secret")
                .forEach((name, value) -> page.fill("#email [name=" + name + "]", value));
        page.selectOption("[name=scheme]", "smtps");
        page.getByText("Save e-mail channel").click();
        assertThat(page.locator("#email [role=alert]").textContent()).contains("Allow a private")
                .doesNotContain("--allow-private");
        console.errors().clear();
        page.check("#email [name=inside]");
        console.press("Save e-mail channel");
        var renewal = CommandProcess.within("key", "master", "rotate", "--data", data);
        assertThat(renewal.code()).as(renewal.err()).isZero();
        page.getByText("Test on-call").click();
        assertThat(page.locator("#answer > p").textContent()).contains("accepted a test message");
        page.getByText("Working").waitFor();
        assertThat(mail.getReceivedMessages()[0].getSubject()).isEqualTo("[Spillway] Test message");

        Path wrong = Files.writeString(folder.resolve("password"), "wrong-secret");
        Map.of("smtps://" + server, "535", "smtp://127.0.0.1:" + mail.getSmtp().getPort(), "STARTTLS",
                "smtps://localhost:" + mail.getSmtps().getPort(), "matching localhost").forEach((url, error) -> {
                    String name = "broken-" + error.length();
                    assertThat(CommandProcess.within("alert", "add", name, url, "--from", "store@example.com",
                            "--to", "ops@example.com", "--user", "store", "--password-file", wrong, "--allow-private",
                            "--data", data).err()).isEmpty();
                    assertThat(CommandProcess.within("alert", "test", name, "--data", data).err()).contains(error);
                });
        assertThat(CommandProcess.within("alert", "history", "--json", "--data", data).out()).contains("535")
                .doesNotContain("-secret");
    }

    private void manageUser(ApplianceProcess appliance) throws Exception {
        console.go("/settings/identities");
        page.getByText("Add user").click();
        page.fill("#user [name=name]", "alice+ci@example.com");
        console.press("Create user");
        page.getByText("Write policy").click();
        page.fill("#policy [name=name]", "lister");
        console.press("Save policy");
        page.getByText("Attach a policy").click();
        console.press("Attach policy");
        page.getByText("Create key").click();
        var key = AwsBasicCredentials.create(page.locator("#users code").textContent(),
                page.locator(".secret code").textContent());
        try (S3Client s3 = S3Client.builder().endpointOverride(appliance.s3()).region(Region.US_EAST_1)
                .credentialsProvider(() -> key).build()) {
            assertThatThrownBy(s3::listBuckets).hasMessageContaining("403");
            page.locator(".access-policy summary").first().click();
            page.getByLabel("Document of lister")
                    .fill("""
                            {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "s3:*", "Resource": "*"}]}""");
            console.press("Save changes");
            assertThat(s3.listBuckets().buckets()).isEmpty();
            endTheSessionsOfARole(appliance, key);
            console.readable(Map.of("alerts", "/alerts", "users", "/settings/identities", "sso", "/settings/sso"));
            console.go("/settings/identities");
            console.press("Detach");
            assertThatThrownBy(s3::listBuckets).hasMessageContaining("403");
        }
        console.press("Delete user");
        page.locator(".access-policy summary").first().click();
        console.press("Delete policy");
        assertThat(page.locator("main").textContent()).doesNotContain("alice", "lister");
    }

    private void endTheSessionsOfARole(ApplianceProcess appliance, AwsCredentials user) throws Exception {
        AwsCredentials root = ApplianceCredentials.of(folder.resolve("data")).resolveCredentials();
        call(appliance, root, "iam", "Action=CreateRole", "RoleName=reader",
                """
                        AssumeRolePolicyDocument={"Version": "2012-10-17", "Statement": [{"Effect": "Allow",
                        "Action": "sts:AssumeRole", "Principal": {"AWS": "arn:aws:iam::default:user/alice+ci@example.com"}}]}""");
        call(appliance, root, "iam", "Action=PutRolePolicy", "RoleName=reader", "PolicyName=all", """
                PolicyDocument={"Version": "2012-10-17",
                "Statement": [{"Effect": "Allow", "Action": "s3:*", "Resource": "*"}]}""");
        String session = call(appliance, user, "sts", "Action=AssumeRole", "RoleSessionName=job",
                "RoleArn=arn:aws:iam::default:role/reader");
        UnaryOperator<String> field = name -> session.replaceAll("(?s).*<" + name + ">([^<]+).*", "$1");
        var key = AwsSessionCredentials.create(field.apply("AccessKeyId"), field.apply("SecretAccessKey"),
                field.apply("SessionToken"));
        try (S3Client s3 = Operator.s3(appliance.s3(), () -> key)) {
            assertThat(s3.listBuckets().buckets()).isEmpty();
            page.reload();
            page.click("#roles summary");
            console.screenshots("role");
            console.press("End all sessions");
            assertThatThrownBy(s3::listBuckets).isInstanceOf(S3Exception.class);
        }
    }

    private static String call(ApplianceProcess appliance, AwsCredentials key, String service, String... fields)
            throws Exception {
        List<String> command = new ArrayList<>(
                List.of("--fail-with-body", "--aws-sigv4", "aws:amz:us-east-1:" + service,
                        "--user", key.accessKeyId() + ":" + key.secretAccessKey(), appliance.s3() + "/", "--data",
                        service.equals("iam") ? "Version=2010-05-08" : "Version=2011-06-15"));
        Stream.of(fields).forEach(field -> command.addAll(List.of("--data-urlencode", field)));
        return ObjectPagesIT.curl(command.toArray(String[]::new));
    }
}
