package io.spillway.system.pages;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.PlaywrightException;
import com.microsoft.playwright.Response;
import com.microsoft.playwright.TimeoutError;

/**
 * Follows every link within one appliance, and uses each kind of control that it finds: with a cut connection, with
 * input that should be refused, and with good input. What destroys something comes last. crawler.js is its other half.
 */
final class Crawler {
    private static final String CHOSEN = "[data-chosen]";
    private static final Pattern RAW_ERROR = Pattern
            .compile("could not process|No usable answer|\"_links\"|\\b[A-Z]\\w+Exception\\b|^out of view");
    private static final Pattern DOWNLOAD = Pattern.compile("(/export|/content|/report\\.\\w+)(\\?|$)");
    /** An option outside a whole command. */
    private static final Pattern FLAG = Pattern.compile("^(?:(?!spillway ).)* --[a-z]");
    /** The browser logs each refusal and each cut connection, which the crawler judges itself. */
    private static final Pattern PROVOKED = Pattern
            .compile("status of 4\\d\\d|ERR_INTERNET_DISCONNECTED|htmx:sendError");

    private final Console console;
    private final Page page;
    private final URI origin;
    private final Set<String> faults = new TreeSet<>();
    private final Set<String> requests = new TreeSet<>();
    private final Map<String, String> refusals = new TreeMap<>();
    private final Map<String, String> pathsByKind = new LinkedHashMap<>();
    private final Set<String> used = new HashSet<>();
    private List<List<String>> values = List.of();
    private String spared = "^$.";
    private boolean fileDialogOrDownload;

    Crawler(Console console, URI origin) {
        this.console = console;
        this.page = console.page();
        this.origin = origin;
        page.addInitScript(Path.of("src/test/resources/pages/crawler.js"));
        page.onDownload(_ -> fileDialogOrDownload = true);
        page.onFileChooser(_ -> fileDialogOrDownload = true);
        page.onResponse(response -> {
            if (response.status() >= 500) {
                faults.add(response.url() + " answers " + response.status());
            }
            if (response.request().method().equals("POST")) {
                requests.add(URI.create(response.url()).getRawPath());
            }
        });
    }

    /** Sets the good input, from lines of "PATTERN = VALUE". A pattern matches the end of "PATH FIELD". */
    Crawler typing(String lines) {
        values = lines.lines().map(line -> List.of(line.split(" = ", 2))).toList();
        return this;
    }

    /** Leaves the links and controls alone whose request matches. */
    Crawler sparing(String pattern) {
        spared = pattern;
        return this;
    }

    /** The paths that controls have posted to. */
    Set<String> requests() {
        return requests;
    }

    /** Why forms were refused in spite of good input, by the name of the form. */
    Map<String, String> refusals() {
        return refusals;
    }

    /** Crawls as whoever is logged in, and returns the faults. */
    Set<String> crawl() {
        pathsByKind.clear();
        used.clear();
        refusals.clear();
        discover("/");
        var postponed = new LinkedHashMap<String, List<?>>();
        for (int next = 0; next < pathsByKind.size(); next++) {
            String path = List.copyOf(pathsByKind.values()).get(next);
            if (open(path, Set.of(200, 403))) {
                postponed.put(path, useControls(path, false));
            }
        }
        postponed.reversed().forEach((path, names) -> {
            if (!used.containsAll(names) && open(path, Set.of(200, 404))) {
                useControls(path, true);
            }
        });
        console.errors().stream().filter(error -> !PROVOKED.matcher(error).find()).forEach(faults::add);
        return faults;
    }

    /** Pages that differ only in a time, a sort order or the bar of a chart are of one kind. */
    private void discover(String path) {
        String kind = path.replaceAll("[?&](prefix=|localCost=\\w+|range=\\w+|view=(?!versions)\\w+)(?=&|$)", "")
                .replaceAll("(?<=[?&])(?!step=|form=|type=|key=|view=)(\\w+)=[^&]*", "$1")
                .replaceFirst("^/objects/[^/]+/(settings|access)", "$1").replaceFirst("^/settings/keys/.*", "trace");
        if (!Pattern.compile(spared).matcher(path).find()) {
            pathsByKind.putIfAbsent(kind, path);
        }
    }

    /** Returns whether the path is a page that has opened. */
    private boolean open(String path, Set<Integer> expected) {
        if (DOWNLOAD.matcher(path).find()) {
            int status = page.request().get(origin + path).status();
            if (!expected.contains(status)) {
                faults.add(path + " answers " + status);
            }
            return false;
        }
        int status = page.navigate(origin + path).status();
        if (!expected.contains(status)) {
            faults.add(path + " answers " + status + ": " + page.innerText("main, body > pre"));
        }
        awaitRest();
        ((List<?>) page.evaluate("crawler.alerts()")).forEach(text -> judge(path, text.toString()));
        return status == 200;
    }

    private void awaitRest() {
        await("crawler.isAtRest()");
    }

    /**
     * Returns the expression's value once it is truthy. Playwright's own waits and clicks would compile a large script
     * in each of some hundred documents, and wait for frames.
     */
    private Object await(String expression) {
        List<Object> found = new ArrayList<>();
        page.waitForCondition(() -> {
            evaluateUnlessLeaving("window.crawler?.poll(() => " + expression + ")").ifPresent(found::add);
            return !found.isEmpty();
        });
        return found.getFirst();
    }

    private Optional<Object> evaluateUnlessLeaving(String expression) {
        try {
            return Optional.ofNullable(page.evaluate(expression));
        } catch (PlaywrightException e) {
            if (String.valueOf(e.getMessage()).contains("context was destroyed")) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Clicks with the mouse, once the element is enabled, in view and uncovered. */
    private void click(String selector) {
        var point = (List<?>) await("crawler.aim('" + selector + "')");
        page.mouse().click(((Number) point.getFirst()).doubleValue(), ((Number) point.getLast()).doubleValue());
    }

    /** Returns the names of the destructive controls that are left. */
    private List<?> useControls(String path, boolean destructive) {
        while (true) {
            ((List<?>) page.evaluate("crawler.links()")).forEach(link -> discover(link.toString()));
            var control = (Map<?, ?>) page.evaluate("wanted => crawler.choose(wanted)",
                    Map.of("used", List.copyOf(used), "destructive", destructive, "spared", spared));
            List<?> others = (List<?>) Objects.requireNonNull(control.get("left"));
            if (!(control.get("name") instanceof String name)) {
                return others;
            }
            used.add(name);
            boolean left;
            try {
                left = use(name, control);
            } catch (TimeoutError e) {
                faults.add(name + " of " + path + " does not react: " + e.getMessage().lines().limit(9).toList());
                page.context().setOffline(false);
                left = !open(path, Set.of(200));
            }
            if (left) {
                page.context()
                        .clearCookies(new BrowserContext.ClearCookiesOptions().setName(Pattern.compile("namespace")));
                String arrived = page.url().substring(origin.toString().length());
                if (!arrived.equals(path)) {
                    if (!destructive && control.get("request") != null) {
                        discover(arrived);
                    }
                    if (used.containsAll(others) || !open(path, Set.of(200, 404))) {
                        return List.of();
                    }
                }
            }
        }
    }

    /** Returns whether another document has loaded. */
    private boolean use(String name, Map<?, ?> control) {
        if (page.evaluate("crawler.reveal()") instanceof String opener) {
            if (opener.equals("none")) {
                // This role has no button that opens the dialog.
                return false;
            }
            click(opener);
        }
        if (Boolean.TRUE.equals(control.get("hasFile"))) {
            page.setInputFiles("dialog[open] [type=file]",
                    Path.of("../core-cluster/functions/examples/wasm/hello.wasm"));
        }
        String input = fill(false);
        if (input.startsWith("invalid")) {
            faults.add(name + " lacks good input: " + input);
            return false;
        }
        if (control.get("request") == null && !Boolean.TRUE.equals(control.get("isForm"))) {
            return pressScriptedButton();
        }
        page.context().setOffline(true);
        click(CHOSEN);
        String cut = awaitFailure(name, input);
        page.context().setOffline(false);
        page.evaluate("crawler.closeOwnDialog()");
        if (!cut.contains("connection")) {
            faults.add(name + " does not report a cut connection: " + cut);
        }
        if (!(control.get("request") instanceof String request)) {
            return submitQuery(name, input);
        }
        boolean hasText = Boolean.TRUE.equals(control.get("hasText"));
        if (hasText) {
            String bad = fill(true);
            Response response = press(request);
            if (response.status() < 400) {
                // The field takes any text.
                return finish(response);
            }
            awaitFailure(name, bad);
            fill(false);
        }
        Response response = press(request);
        if (response.status() < 400) {
            return finish(response);
        }
        String reason = awaitFailure(name, input);
        if (hasText) {
            refusals.put(name, reason);
        } else if (response.status() == 404) {
            faults.add(name + " answers 404: " + reason);
        }
        return false;
    }

    private String fill(boolean bad) {
        return (String) page.evaluate("input => crawler.fill(input)", Map.of("values", values, "bad", bad));
    }

    /** The console agrees to every question, and the page then repeats the request. */
    private Response press(String request) {
        String path = origin + request.replaceFirst("\\?.*", "");
        page.evaluate("document.body.dataset.before = 'yes'");
        return page.waitForResponse(response -> !response.url().contains("?refresh")
                && (response.url().replaceFirst("\\?.*", "").equals(path)
                        || response.url().endsWith("/parts") && !response.ok())
                && !response.headers().containsKey("x-spillway-overwrite"), () -> click(CHOSEN));
    }

    private boolean finish(Response response) {
        boolean leaves = response.headers().containsKey("hx-redirect") && !response.url().contains("/zip")
                || response.headers().containsKey("hx-refresh")
                || "priced".equals(response.headers().get("hx-trigger")) && !page.url().contains("/editor");
        if (leaves) {
            await("crawler.hasLeft()");
        }
        awaitRest();
        return leaves;
    }

    private String awaitFailure(String name, String input) {
        String text = (String) await("!document.querySelector(':is(button, form).htmx-request') && crawler.failure()");
        judge(name, text);
        if (!input.equals(page.evaluate("crawler.input()"))) {
            faults.add(name + " loses its input");
        }
        return text;
    }

    private void judge(String where, String error) {
        if (RAW_ERROR.matcher(error).find() || FLAG.matcher(error).find()) {
            faults.add(where + " shows: " + error);
        }
    }

    private boolean submitQuery(String name, String input) {
        page.evaluate("document.body.dataset.before = 'yes'");
        click(CHOSEN);
        await("crawler.hasLeft() || crawler.failure()");
        if (!Boolean.TRUE.equals(page.evaluate("crawler.hasLeft()"))) {
            refusals.put(name, awaitFailure(name, input));
            return false;
        }
        awaitRest();
        if (name.contains("asOf")) {
            discover(page.url().substring(origin.toString().length()));
        }
        return true;
    }

    /** A dead button changes nothing, and so runs into the deadline. */
    private boolean pressScriptedButton() {
        fileDialogOrDownload = false;
        click(CHOSEN);
        page.waitForCondition(() -> fileDialogOrDownload
                || evaluateUnlessLeaving("window.crawler?.hasChanged() || null").isPresent());
        awaitRest();
        return false;
    }
}
