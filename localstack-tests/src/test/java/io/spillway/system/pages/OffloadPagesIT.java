package io.spillway.system.pages;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.transfer.Samba;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** The four steps of an offload, in the browser. The node may not ignore file modes, even if root runs the test. */
class OffloadPagesIT {

    private static final String ODD_FOLDER = "<img src=x onerror=alert(1)> & co/";
    private static final int MIB = 1 << 20;

    @TempDir
    private Path folder;
    @AutoClose
    private ApplianceProcess appliance;
    @AutoClose
    private Console console;
    private Page page;
    private Path share;
    private final Map<String, String> visited = new HashMap<>();

    @Test
    void aShareIsSurveyedOffloadedFreedAndPutBack() throws Exception {
        console = Console.open();
        page = console.page();
        share = folder.toRealPath().resolve("share");
        file("films/harbour.mov", 3 * MIB, 400);
        byte[] plan = file(ODD_FOLDER + "plan.pdf", MIB, 2000);
        file("films/draft.mov", MIB, 2);
        file(".snapshot/daily/harbour.mov", 1000, 400);
        openTheSurveyFile();
        var launch = ApplianceProcess.Launch.on(folder.resolve("data")).with("import.folders=" + share);
        appliance = ApplianceProcess.start(Files.getAttribute(folder, "unix:uid").equals(0)
                ? launch.startedBy("setpriv", "--bounding-set=-dac_override,-dac_read_search")
                : launch);
        command("target", "add", "cold", "--encryption", "off", "--type", "directory", "--path",
                folder.resolve("cold"));
        console.logIn(appliance);

        survey();
        offload();
        free();
        checkTheSaving();
        fill("path", ODD_FOLDER);
        click("Put back");
        click("Start");
        shows("main .badge", "Done");
        console.screenshot("offload-returned");

        assertThat(share.resolve(ODD_FOLDER + "plan.pdf")).hasBinaryContent(plan);
        assertThat(share.resolve("films/harbour.mov")).doesNotExist();
        console.go("/offload");
        shows("#freed", "3 MiB");
        assertThat(console.errors()).isEmpty();
        if (Boolean.getBoolean("spillway.faults")) {
            Stream.of("survey", "offload", "free", "put-back")
                    .forEach(step -> visited.put("offload-" + step, "/offload?step=" + step));
            console.readable(visited);
        }
    }

    @Test
    @Tag("faults")
    void anSmbShareNeedsItsPasswordOnlyOnce() throws Exception {
        console = Console.open();
        page = console.page();
        try (var samba = new Samba(Samba.Kind.WINDOWS)) {
            share = samba.files();
            file("films/harbour.mov", 3 * MIB, 400);
            file("plan.pdf", MIB, 400);
            appliance = ApplianceProcess.start(ApplianceProcess.Launch.on(folder.resolve("data")));
            command("target", "add", "cold", "--encryption", "off", "--type", "directory", "--path",
                    folder.resolve("cold"));
            console.logIn(appliance);

            console.go("/offload");
            fill("folder", samba.address(""));
            fill("username", "spillway");
            fill("password", Samba.PASSWORD);
            click("Survey the share");
            shows("section:has(.badge)", "MiB in 2 files");
            page.locator("main a.main").click();
            page.locator("#plan button").click();
            page.waitForURL("**/policies/offload-archive");
            offload();
            fill("grace", "0s");
            planToFreeNewFiles();
            shows("main .badge", "Ready");
            acceptLosses();
            click("Remove from the share");
            shows("#deleted", "2 files");
            console.go("/offload?step=put-back");
            fill("path", ".");
            click("Put back");
            click("Start");
            shows("main .badge", "Done");

            assertThat(share.resolve("films/harbour.mov")).hasSize(3 * MIB);
            assertThat(console.errors()).isEmpty();
        }
    }

    /** Opens the page that {@code policy survey --html} writes for a manager, who has no appliance. */
    private void openTheSurveyFile() {
        Path report = folder.resolve("survey.html");
        CommandProcess survey = CommandProcess.within("policy", "survey", share, "--html", report);
        assertThat(survey.code()).as(survey.err()).isZero();

        page.navigate(report.toUri().toString());

        Locator folders = page.locator(".chart:has(h2:text('By top folder')) tbody tr");
        assertThat(folders.locator("th").allTextContents()).containsExactlyInAnyOrder("films/", ODD_FOLDER);
        Locator oddFolder = folders.filter(new Locator.FilterOptions().setHasText(ODD_FOLDER));
        assertThat(oddFolder.locator("i.cold").boundingBox().width).as("width of its bar").isGreaterThan(12);
        assertThat(console.errors()).isEmpty();
    }

    private void survey() throws IOException {
        Path closed = Files.createDirectory(share.resolve("closed"), PosixFilePermissions.asFileAttribute(Set.of()));
        console.go("/offload");
        fill("folder", folder.toString());
        click("Survey the share");
        shows("#answer", "not in import.folders");
        console.errors().removeIf(error -> error.contains("status of 400"));
        fill("folder", share.toString());
        click("Survey the share");
        shows("section:has(.badge)", "Frees 4 MiB in 2 files");
        assertThat(page.locator("main").textContent()).contains(ODD_FOLDER,
                "Snapshot folders and recycle bins were left out: 1",
                "1 path could not be read (closed/: ");
        visited.put("offload-result", URI.create(page.url()).getPath());
        Files.delete(closed);
        page.locator("main a.main").click();
        page.locator("#plan button").click();
        page.waitForURL("**/policies/offload-archive");
    }

    private void offload() {
        console.go("/offload?step=offload");
        click("Plan offload");
        shows("#due", "2 objects, 4 MiB");
        click("Start");
        shows("main", "verified in the target and named by a backup");
        console.screenshot("offload-copied");
        click("Next: free the source");
    }

    private void free() {
        planToFreeNewFiles();

        shows("main .notice.warn", "node folder add --free");
        assertThat(page.getByText("Remove from the share").count()).isZero();
        click("Cancel");
        shows("main .badge", "Cancelled");

        command("node", "folder", "add", "--free", share);

        console.go("/offload?step=free");

        fill("exclude", "*.typo");
        planToFreeNewFiles();
        shows("main .notice.bad", "*.typo");
        assertThat(page.getByText("Remove from the share").count()).isZero();
        acceptLosses();
        click("Remove from the share");
        shows("main .badge", "In quarantine");
        console.screenshot("offload-quarantine");
        click("Cancel and return the files");
        shows("main .badge", "Cancelled");
        assertThat(share.resolve("films/harbour.mov")).exists();

        console.go("/offload?step=free");
        fill("grace", "0s");
        planToFreeNewFiles();
        shows("main .badge", "Ready");
        acceptLosses();
        console.screenshot("offload-safe");
        visited.put("offload-freed", URI.create(page.url()).getPath());
        List<String> questions = new ArrayList<>();
        page.onDialog(dialog -> questions.add(dialog.message()));
        click("Remove from the share");
        shows("#deleted", "2 files (4 MiB)");
        assertThat(questions).singleElement().asString().contains("DELETED");
        assertThat(share.resolve("films/draft.mov")).exists();
        click("See the saving");
    }

    /** These prices make a MiB cost $6 a year on the file server, and about $1.25 in the target. */
    private void checkTheSaving() {
        shows("#freed", "4 MiB");
        shows("main", "Saved per year, at most");
        command("target", "prices", "set", "cold", "--storage", "100");
        fill("localCost", "524288");
        click("Recalculate");
        shows("#saved", "$19");
    }

    private byte[] file(String name, int size, int idleDays) throws IOException {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        Files.createDirectories(share.resolve(name).getParent());
        FileTime time = FileTime.from(Instant.now().minus(Duration.ofDays(idleDays)));
        Files.getFileAttributeView(Files.write(share.resolve(name), bytes), BasicFileAttributeView.class)
                .setTimes(time, time, null);
        return bytes;
    }

    private void command(Object... words) {
        CommandProcess run = CommandProcess
                .within(Stream.concat(Stream.of(words), Stream.of("--data", folder.resolve("data"))).toArray());
        assertThat(run.code()).as(run.err()).isZero();
    }

    private void click(String text) {
        page.locator("main").getByText(text, new Locator.GetByTextOptions().setExact(true)).click();
        page.waitForLoadState();
    }

    private void fill(String field, String value) {
        page.locator("main [name=" + field + "]").fill(value);
    }

    private void shows(String selector, String text) {
        PlaywrightAssertions.assertThat(page.locator(selector)).containsText(text);
    }

    private void planToFreeNewFiles() {
        fill("idle", "0s");
        click("Find files that are safe to remove");
    }

    /** Which losses a plan names depends on the privileges of the tests, and on how their folder is mounted. */
    private void acceptLosses() {
        Locator buttons = page.locator("button:has-text('Accept this loss')");
        for (int left = buttons.count(); left > 0; left--) {
            buttons.first().click();
            PlaywrightAssertions.assertThat(buttons).hasCount(left - 1);
        }
    }
}
