package io.spillway.system.identity;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.python.PythonTool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** IAM and STS on one node, through unmodified clients. */
class IamIT {
    @TempDir
    Path folder;

    @Test
    void usersAndSessionsGetWhatPoliciesAllowAndNoKeyGainsAnything() throws Exception {
        Path data = folder.resolve("data");
        try (ApplianceProcess node = ApplianceProcess.start(ApplianceProcess.Launch.on(data))) {
            IdentityScripts.run("iam.py", node, data,
                    PythonTool.installed("aws_cli", "/clients/aws_cli.lock").python());
            assertThat(CommandProcess.within("account", "identity", "list", "--data", data).out())
                    .contains("arn:aws:iam::default:user/alice");
            assertThat(data.resolve("logs/audit.log")).content().contains("iam:CreateUser");
            IdentityScripts.run("leak.py", node, data);
            IdentityScripts.run("namesakes.py", node, data);
            revokeTheLeakedKey(node, data);
        }
    }

    private void revokeTheLeakedKey(RunningAppliance node, Path data) throws Exception {
        String key = leakedKey();
        assertThat(CommandProcess.within("key", "revoke", key, "--data", data).err()).contains("user/child",
                "Nothing was done");
        assertThat(CommandProcess.within("key", "revoke", "TYPO", "--yes", "--data", data).err())
                .contains("no access key TYPO");
        CommandProcess revocation = CommandProcess.within("key", "revoke", key, "--yes", "--data", data);
        assertThat(revocation.out().replaceAll("\\s+", " ")).as(revocation.err())
                .containsSubsequence("Revoked:", "user/child", "by-acl", "by-policy",
                        "NOT revoked", "public-access-block", "Deny statements stay", "NOT revoked", "object ACLs",
                        "Not traced")
                .doesNotContain("by-owner");
        assertThat(revocation.code()).isEqualTo(4);
        IdentityScripts.run("leak.py", node, data);
        assertThat(CommandProcess
                .within("cluster", "audit", "--search", key + "/REVOKE", "--limit", "1", "--data", data).out())
                .contains(key + "/revoke", "user/child", "raise --limit").doesNotContain("TYPO");
    }

    @Test
    @Tag("faults")
    void aRestoreBringsIdentitiesBack() throws Exception {
        Path data = folder.resolve("data");
        Path cold = folder.resolve("cold");
        String before;
        try (RunningAppliance node = EmbeddedAppliance.start(Launch.on(data))) {
            IdentityScripts.run("iam.py", node, data,
                    PythonTool.installed("aws_cli", "/clients/aws_cli.lock").python());
            IdentityScripts.run("leak.py", node, data);
            before = CommandProcess.within("account", "identity", "list", "--data", data).out();
            assertThat(CommandProcess
                    .within("target", "add", "cold", "--encryption", "off", "--type", "directory", "--path", cold,
                            "--data", data)
                    .code())
                    .isZero();
            assertThat(CommandProcess.within("backup", "create", "--to", "cold", "--data", data).code()).isZero();
        }
        Path restored = folder.resolve("restored");
        assertThat(CommandProcess.within("backup", "restore", "--from", "cold", "--type", "directory", "--path", cold,
                "--yes",
                "--master-key", data.resolve("master.key"), "--data", restored))
                .matches(run -> run.code() == 0, "restored, with its inline object");
        try (ApplianceProcess node = ApplianceProcess.start(Launch.on(restored))) {
            assertThat(CommandProcess.within("account", "identity", "list", "--data", restored).out())
                    .contains("user/alice")
                    .isEqualTo(before);
            revokeTheLeakedKey(node, restored);
        }
    }

    @Test
    void aStandbyGetsTheUsersOfAnAccountWithoutKeysOrBuckets() throws Exception {
        Path data = folder.resolve("paris");
        Path there = folder.resolve("lyon");
        try (RunningAppliance paris = EmbeddedAppliance.start(Launch.on(data));
                RunningAppliance lyon = EmbeddedAppliance.start(Launch.on(there))) {
            IdentityScripts.run("keyless.py", paris, data);
            IdentityScripts.run("leak.py", paris, data);
            String invitation = new ObjectMapper()
                    .readTree(CommandProcess.within("site", "invite", "--data", there, "--json").out()).get("token")
                    .asText();
            assertThat(CommandProcess
                    .within("site", "add", "lyon", "--endpoint", lyon.s3(), "--invitation", invitation, "--data", data)
                    .code()).isZero();
            Poll.awaitThat("the user at the standby", Duration.ofMinutes(1),
                    () -> CommandProcess.within("account", "identity", "list", "--data", there).out()
                            .contains("keyless:user/erin"));
            assertThat(CommandProcess.within("site", "status", "--data", data).out()).doesNotContain("IAM");
            assertThat(CommandProcess.within("site", "replicate", "--buckets", "by-*", "--data", data).code()).isZero();
            String key = leakedKey();
            String trace = CommandProcess.within("key", "trace", key, "--data", data).out();
            assertThat(trace).contains("user/child", "by-policy");
            Poll.awaitThat("the same trace at the standby", Duration.ofMinutes(2),
                    () -> CommandProcess.within("key", "trace", key, "--data", there).out().equals(trace));
            assertThat(CommandProcess.within("key", "revoke", key, "--yes", "--data", there).err())
                    .contains("nothing was revoked");
        }
    }

    @Test
    @Tag("faults")
    void aDamagedRowLocksOutOnlyTheIdentitiesOfItsAccount() throws Exception {
        Path data = folder.resolve("data");
        try (ApplianceProcess node = ApplianceProcess.start(ApplianceProcess.Launch.on(data))) {
            IdentityScripts.run("damaged.py", node, data);
        }
        try (var connection = DriverManager.getConnection("jdbc:sqlite:" + data.resolve("directory/directory.db"));
                var statement = connection.createStatement()) {
            assertThat(statement.executeUpdate("UPDATE setting SET crc=crc+1 WHERE name IN ('iam/revision/revision',"
                    + " (SELECT min(name) FROM setting WHERE name GLOB 'iam/document/document/*'))")).isEqualTo(2);
        }
        try (ApplianceProcess node = ApplianceProcess.start(ApplianceProcess.Launch.on(data))) {
            IdentityScripts.run("damaged.py", node, data);
            assertThat(CommandProcess.within("status", "--data", data).out()).contains("damaged");
        }
    }

    private String leakedKey() throws IOException {
        return new ObjectMapper().readTree(folder.resolve("leak.json").toFile()).at("/leaked/AccessKeyId").asText();
    }
}
