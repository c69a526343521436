package io.spillway.system.identity;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Playwright;
import io.spillway.cluster.api.FreePorts;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.pages.Chromium;
import io.spillway.system.server.ScriptedServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Logins to the dashboard and to STS through a real slapd and a real OpenID provider. */
@Tag("sso")
class SingleSignOnIT {
    @TempDir
    Path folder;

    @Test
    void groupsMapToRolesAndTheLocalLoginOutlivesTheProviders() throws Exception {
        Path data = folder.resolve("data");
        ScriptedServer ldap = provider("ldap");
        try (ScriptedServer oidc = provider("oidc")) {
            String issuer = "http://localhost:" + oidc.endpoint().getPort();
            String admin = "127.0.0.1:" + FreePorts.reserve();
            try (ApplianceProcess node = ApplianceProcess.start(ApplianceProcess.Launch.on(data).with(
                    "admin.address=" + admin, "oidc.issuer=" + issuer, "oidc.client-id=spillway",
                    "oidc.client-secret-file=" + Files.writeString(folder.resolve("secret"), "client secret\n"),
                    "oidc.redirect-url=http://" + admin + "/login/oidc/callback",
                    "ldap.url=ldap://" + ldap.endpoint().getAuthority(), "ldap.bind-dn=uid=service,o=test",
                    "ldap.bind-password-file=" + Files.writeString(folder.resolve("password"), "service-password"),
                    "ldap.user-base=o=test", "ldap.group-base=o=test", "sso.ca-file=" + folder.resolve("ldap.pem"),
                    "sso.operators=admins", "sso.viewers=analysts,admins"))) {
                IdentityScripts.run("sso.py", node, data, issuer, "up");
                revokeInABrowser(node.admin());
                assertThat(data.resolve("logs/audit.log")).content().contains("oidc:admin");
                ldap.close();
                IdentityScripts.run("sso.py", node, data, issuer, "down");
                assertThat(node.output()).doesNotContain("-password", "client secret");
            }
        } finally {
            ldap.close();
        }
    }

    /** The provider is another site than the dashboard, so the browser applies the SameSite rules of both cookies. */
    private static void revokeInABrowser(URI dashboard) throws Exception {
        Chromium chromium = Chromium.find();
        try (Playwright playwright = Playwright
                .create(new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")))) {
            // The provider's page links to a web font, which must not be fetched.
            var page = playwright.chromium()
                    .launch(new BrowserType.LaunchOptions().setExecutablePath(chromium.program())
                            .setEnv(chromium.environment())
                            .setArgs(List.of("--no-sandbox", "--no-proxy-server",
                                    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE 127.0.0.1")))
                    .newPage();
            page.navigate(dashboard.toString());
            page.getByText("Log in with single sign-on").click();
            page.locator("[name=login]").fill("admin");
            page.locator("[name=password]").fill("any");
            page.locator("button").click();
            page.locator("button:text('Continue')").click();
            page.waitForURL(dashboard.resolve("/").toString());
            page.navigate(dashboard.resolve("/settings/sso").toString());
            for (int provider = 0; provider < 2; provider++) {
                var button = page.getByText("Test connection").nth(provider);
                assertThat(page.waitForResponse("**/test", button::click).text()).contains("The connection works.");
            }
            page.navigate(dashboard.resolve("/settings/identities").toString());
            page.onceDialog(dialog -> dialog.accept());
            page.locator("#roles summary").first().click();
            assertThat(page.waitForResponse("**/revoke", () -> page.getByText("End all sessions").first().click())
                    .status()).isEqualTo(204);
        }
    }

    private ScriptedServer provider(String kind) throws IOException {
        return ScriptedServer.start("identity_provider.sh", List.of(kind, folder.toString()),
                server -> server.output().contains(" starting"));
    }
}
