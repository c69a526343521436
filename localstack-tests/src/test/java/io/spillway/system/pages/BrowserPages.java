package io.spillway.system.pages;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import com.google.gson.JsonParser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.FilePayload;
import io.spillway.system.appliance.RunningAppliance;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

/** Steps in the object browser. */
record BrowserPages(Console console) {
    Locator button(String name) {
        return console.page().getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
    }

    /** Clicks, and waits for the next page. */
    void submit(Locator control) {
        console.page().evaluate("document.body.dataset.before = 'yes'");
        control.click();
        console.page().waitForFunction("() => document.readyState === 'complete' && !document.body.dataset.before");
    }

    void submit(String button) {
        submit(button(button));
    }

    void follow(String link) {
        submit(console.page().getByRole(AriaRole.LINK, new Page.GetByRoleOptions().setName(link).setExact(true)));
    }

    void shows(String text) {
        assertThat(console.page().locator("main")).containsText(text);
    }

    Locator names() {
        return console.page().locator("td.key");
    }

    void createBucket(String name) {
        console.go("/objects");
        button("Create bucket").click();
        console.page().fill("[name=bucket]", name);
        submit("Create");
    }

    void upload(String name, String content, String outcome) {
        console.page().setInputFiles("#pick-files",
                new FilePayload(name, "text/html", content.getBytes(StandardCharsets.UTF_8)));
        shows(outcome);
    }

    /** Drags from the file manager, which only the DevTools protocol can imitate. */
    void drop(Path path) {
        var devTools = console.page().context().newCDPSession(console.page());
        for (String type : List.of("dragEnter", "dragOver", "drop")) {
            devTools.send("Input.dispatchDragEvent", JsonParser.parseString("""
                    {"type": "%s", "x": 600, "y": 300, "data": {"items": [], "files": ["%s"], "dragOperationsMask": 1}}
                    """.formatted(type, path)).getAsJsonObject());
        }
    }

    String download(Locator control) throws IOException {
        return Files.readString(console.page().waitForDownload(control::click).path());
    }

    void deleteAll() {
        console.page().check("#select-all");
        button("Delete…").click();
        submit("Delete selection");
    }

    void failToDeleteAll(String reason) {
        console.page().check("#select-all");
        button("Delete…").click();
        button("Delete selection").click();
        shows(reason);
    }

    void logIn(RunningAppliance node, Path data) throws IOException {
        openLogin(node);
        console.page().fill("#token", Files.readString(data.resolve("admin-token")).strip());
        submit("Log in");
    }

    void logIn(RunningAppliance node, String accessKey, String secret) {
        openLogin(node);
        console.page().getByText("Use an S3 access key").click();
        console.page().fill("#accessKey", accessKey);
        console.page().fill("#secretKey", secret);
        submit("Open my buckets");
    }

    private void openLogin(RunningAppliance node) {
        console.page().navigate("about:blank");
        console.page().context().clearCookies();
        console.page().navigate(node.admin() + "/login");
    }
}
