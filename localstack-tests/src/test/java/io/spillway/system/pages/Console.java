package io.spillway.system.pages;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.deque.html.axecore.playwright.AxeBuilder;
import com.deque.html.axecore.results.Rule;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.PlaywrightException;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.server.NotInstalled;
import org.junit.jupiter.api.Assumptions;

import static org.assertj.core.api.Assertions.assertThat;

/** The dashboard in Chromium. {@code -Dspillway.screenshots=DIR} keeps a screenshot of each page that is checked. */
public final class Console implements AutoCloseable {
    /** For moves, which back up the metadata first. */
    static final double SLOW_MILLIS = 120_000;
    private static final Pattern LINK = Pattern.compile("^pages (\\S+)", Pattern.MULTILINE);

    private final Playwright playwright;
    private final Page page;
    private final List<String> errors = new ArrayList<>();
    private boolean agrees = true;

    private Console(Playwright playwright, Browser browser) {
        this.playwright = playwright;
        page = browser.newContext(new Browser.NewContextOptions().setViewportSize(1280, 900)).newPage();
        page.setDefaultTimeout(SLOW_MILLIS);
        PlaywrightAssertions.setDefaultAssertionTimeout(SLOW_MILLIS);
        page.onConsoleMessage(message -> {
            // Typing aborts the check of the earlier text.
            if (message.type().equals("error") && !message.text().contains("htmx:sendAbort")
                    && !message.text().contains("htmx:afterRequest")) {
                errors.add(page.url() + ": " + message.text());
            }
        });
        page.onPageError(error -> errors.add(page.url() + ": " + error));
        page.onDialog(dialog -> {
            if (!dialog.type().equals("confirm")) {
                errors.add("a script opened a dialog: " + dialog.message());
            }
            if (agrees) {
                dialog.accept();
            } else {
                dialog.dismiss();
            }
        });
    }

    /** Skips the test where Chromium cannot run. */
    public static Console open() throws IOException, InterruptedException {
        Chromium chromium = Chromium.find();
        try {
            Playwright playwright = Playwright
                    .create(new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
            return new Console(playwright, playwright.chromium().launch(new BrowserType.LaunchOptions()
                    .setExecutablePath(chromium.program()).setEnv(chromium.environment())));
        } catch (PlaywrightException e) {
            return Assumptions.abort(new NotInstalled("A working Chromium",
                    e.getMessage() + "\n" + chromium.program() + " does not start").skipReason());
        }
    }

    public Page page() {
        return page;
    }

    /** What the browser has logged. A test that provokes an error clears it. */
    List<String> errors() {
        return errors;
    }

    /** Sets the answer to the pages' questions, which is yes at first. */
    void agree(boolean answer) {
        agrees = answer;
    }

    /** Opens a path of the current appliance. */
    public void go(String path) {
        page.navigate(page.evaluate("location.origin") + path);
    }

    /** Clicks, and waits for the reload that follows. */
    public void press(String button) {
        page.evaluate("document.body.dataset.before = 'yes'");
        page.getByText(button).click();
        page.waitForFunction("() => document.readyState === 'complete' && !document.body.dataset.before", null,
                new Page.WaitForFunctionOptions().setTimeout(SLOW_MILLIS));
    }

    /** Accessibility violations. The default mode would open another page for each check. */
    List<Rule> violations() {
        return new AxeBuilder(page).setLegacyMode(true).analyze().getViolations();
    }

    /** Checks pages, by name and path, for accessibility and for a phone's width. */
    void readable(Map<String, String> pages) {
        List<String> problems = new ArrayList<>();
        boolean whole = Boolean.getBoolean("spillway.faults") || Boolean.getBoolean("spillway.regenerate");
        for (ColorScheme theme : List.of(ColorScheme.LIGHT, ColorScheme.DARK)) {
            page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(theme));
            int number = 0;
            for (Map.Entry<String, String> one : new TreeMap<>(pages).entrySet()) {
                // In CI each page is seen in one theme, which saves a minute.
                if (number++ % 2 == (theme == ColorScheme.LIGHT ? 0 : 1) && !whole) {
                    continue;
                }
                page.setViewportSize(1280, 900);
                go(one.getValue());
                String name = one.getKey() + "-" + theme.name().toLowerCase(Locale.ROOT);
                for (Rule rule : violations()) {
                    problems.add(name + ": " + rule.getId() + ", " + rule.getNodes().getFirst().getHtml());
                }
                screenshot(name);

                page.setViewportSize(390, 844);
                if ((int) page.evaluate("document.documentElement.scrollWidth") > 390) {
                    problems.add(name + " is wider than a telephone");
                }
                screenshot(name + "-390");
            }
        }
        assertThat(problems).isEmpty();
        assertThat(errors).isEmpty();
    }

    public void logIn(ApplianceProcess of) throws IOException {
        Matcher link = LINK.matcher(of.output());
        assertThat(link.find()).as(of.output()).isTrue();
        page.navigate(link.group(1));
        page.waitForSelector(".frame");
    }

    /** Writes a screenshot of the manual, with {@code -Dspillway.regenerate=true}. */
    void picture(String name) {
        if (Boolean.getBoolean("spillway.regenerate")) {
            page.screenshot(new Page.ScreenshotOptions().setPath(Path.of("..", "docs", "pictures", name + ".png"))
                    .setFullPage(true).setClip(0, 0, 1280, 926));
        }
    }

    /** Checks that the page, as it is now, fits a phone and a desktop. */
    public void screenshots(String name) {
        for (int width : List.of(390, 1280)) {
            page.setViewportSize(width, 900);
            page.waitForFunction("() => document.documentElement.scrollWidth <= innerWidth");
            screenshot(name + "-" + width);
        }
    }

    void screenshot(String name) {
        String target = System.getProperty("spillway.screenshots", "");
        if (!target.isEmpty()) {
            page.screenshot(new Page.ScreenshotOptions().setPath(Path.of(target, name + ".png")).setFullPage(true));
        }
    }

    @Override
    public void close() {
        playwright.close();
    }
}
