package io.spillway.dashboard;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;

import io.micronaut.http.HttpHeaders;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.dashboard.PageAccess.BeforeLogin;

/**
 * Stylesheet, scripts and icon. Their address changes with their content, so browsers keep them for a year and yet
 * never show a new page with an old stylesheet.
 */
@Controller("/assets")
@ExecuteOn(TaskExecutors.BLOCKING)
public class Assets {
    private static final String SCRIPT_MEDIA_TYPE = "text/javascript;charset=utf-8";
    private static final Map<String, String> MEDIA_TYPES = new TreeMap<>(Map.of("style.css", "text/css;charset=utf-8",
            "pages.js", SCRIPT_MEDIA_TYPE, "htmx.js", SCRIPT_MEDIA_TYPE, "uplot.js", SCRIPT_MEDIA_TYPE, "icon.svg",
            "image/svg+xml"));
    /** Served as one style.css and one pages.js. */
    private static final List<String> BUNDLED_FILES = """
            style.css
            components.css
            objects.css
            charts.css
            editor.css
            insights.css
            setup.css
            system.css
            functions.css
            live.js
            controls.js
            drafts.js
            functions.js
            pages.js
            tables.js
            charts.js
            objects.js
            upload.js
            editor.js
            """.lines().toList();

    /** Holds the assets' checksum, which is computed when the first page is rendered. */
    private static final class Version {
        private static final String TEXT = computeChecksum();

        private static String computeChecksum() {
            CRC32 sum = new CRC32();
            MEDIA_TYPES.keySet().forEach(file -> sum.update(read(file)));
            return Long.toHexString(sum.getValue());
        }
    }

    /** Returns the versioned URL path of an asset. */
    public static String path(String file) {
        return "/assets/" + Version.TEXT + "/" + file;
    }

    @Get("/{version}/{file}")
    @BeforeLogin
    HttpResponse<byte[]> serveFile(String version, String file) {
        String type = MEDIA_TYPES.get(file);
        if (type == null || !version.equals(Version.TEXT)) {
            throw new HttpStatusException(HttpStatus.NOT_FOUND, "there is no such file; load the page again");
        }
        return HttpResponse.ok(read(file)).contentType(type).header(HttpHeaders.CACHE_CONTROL,
                "public, max-age=31536000, immutable");
    }

    private static byte[] read(String file) {
        String text = switch (file) {
            case "htmx.js" -> readWebjarFile("htmx.org", "htmx.min.js");
            case "uplot.js" -> readWebjarFile("uplot", "uPlot.iife.min.js");
            case "style.css" ->
                readWebjarFile("uplot", "uPlot.min.css") + readSources(".css").collect(Collectors.joining("\n"));
            // A block gives each file its own names.
            case "pages.js" -> "'use strict';\n" + readResource("common.js")
                    + readSources(".js").collect(Collectors.joining("}\n{\n", "{\n", "}\n"));
            default -> readResource(file);
        };
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static Stream<String> readSources(String extension) {
        return BUNDLED_FILES.stream().filter(file -> file.endsWith(extension)).map(Assets::readResource);
    }

    /** The library's jar names its version, which is part of the path. */
    private static String readWebjarFile(String library, String file) {
        Properties properties = new Properties();
        try (InputStream stream = open("/META-INF/maven/org.webjars.npm/" + library + "/pom.properties")) {
            properties.load(stream);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return readResource(
                "/META-INF/resources/webjars/" + library + "/" + properties.getProperty("version") + "/dist/" + file);
    }

    private static String readResource(String path) {
        try (InputStream stream = open(path)) {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static InputStream open(String path) throws IOException {
        InputStream stream = Assets.class.getResourceAsStream(path);
        if (stream == null) {
            throw new IOException("this build lacks " + path);
        }
        return stream;
    }
}
