package io.spillway.appliance.command;

import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.Call;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.wiring.Appliance;
import io.spillway.cluster.datadirectory.AdminToken;

import static org.assertj.core.api.Assertions.assertThat;

/** An appliance in the tests' JVM, with its command line, its REST API and a login to its dashboard. */
final class DashboardSite implements AutoCloseable {
    private final Appliance appliance;
    private final AdminClient api;
    private final HttpClient browser = HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
    private String csrfToken = "none";

    DashboardSite(Path data, String... settings) throws Exception {
        this(data, Clock.systemUTC(), settings);
    }

    DashboardSite(Path data, Clock clock, String... settings) throws Exception {
        var configuration = new Configuration.Builder().dataDirectory(data.toString()).s3("127.0.0.1:0")
                .adminAddress("127.0.0.1:0").set("tier.release-grace=0s").set("tier.interval=1s");
        for (String setting : settings) {
            configuration.set(setting);
        }
        appliance = Appliance.start(configuration.build(), "test", Map.of(), clock, Optional.empty());
        api = AdminClient.at(appliance.admin(), AdminToken.read(data), Optional.empty());
        logIn();
    }

    void logIn() throws Exception {
        String _ = post("/login", Map.of("token", AdminToken.read(appliance.data()).reveal()));
        csrfToken = find(html("/jobs"), "\"X-Spillway-Proof\":\"([^\"]+)\"");
    }

    URI s3() {
        return appliance.s3();
    }

    CommandRun run(Object... words) {
        return CommandRun.of(Stream.concat(Stream.of(words), Stream.of("--data", appliance.data())).toArray());
    }

    String succeed(Object... words) {
        CommandRun run = run(words);
        assertThat(run.code()).as(run.out() + run.err()).isZero();
        return run.out();
    }

    <T> T call(Call<T> call) throws Exception {
        return api.call(call);
    }

    /** Returns the JSON of a route of the REST API. */
    String rest(String path) throws Exception {
        return api.get(path, Map.of());
    }

    String html(String path) throws IOException, InterruptedException {
        return browser.send(HttpRequest.newBuilder(appliance.admin().resolve(path)).build(), BodyHandlers.ofString())
                .body();
    }

    /** Returns what a page says, with one space in place of any markup. */
    String text(String path) throws IOException, InterruptedException {
        return html(path).replaceAll("(<[^>]*>|\\s)+", " ");
    }

    String post(String path, Map<String, String> form) throws IOException, InterruptedException {
        return browser.send(HttpRequest.newBuilder(appliance.admin().resolve(path))
                .header("Content-Type", "application/x-www-form-urlencoded").header("X-Spillway-Proof", csrfToken)
                .POST(BodyPublishers.ofString(form.entrySet().stream()
                        .map(field -> field.getKey() + "="
                                + URLEncoder.encode(field.getValue(), StandardCharsets.UTF_8))
                        .collect(Collectors.joining("&"))))
                .build(), BodyHandlers.ofString()).body();
    }

    /** Returns the first group of the first match. */
    static String find(String text, String regex) {
        return Pattern.compile(regex).matcher(text).results().findFirst()
                .orElseThrow(() -> new AssertionError(regex + " is not in: " + text)).group(1);
    }

    @Override
    public void close() {
        browser.close();
        api.close();
        appliance.close();
    }

    /** Returns the address that the page's delete button posts to, which names the question that the page asks. */
    String deleteUrl(String page) throws Exception {
        return find(html(page), "hx-post=\"([^\"]*/delete[^\"]*)").replace("&amp;", "&");
    }
}
