package io.spillway.system.release;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * What programs can name in a build, one line each: commands, flags, settings, metrics with their labels, routes with their
 * parameters, and JSON fields with their types. It is read from the reference pages, which tests generate from the code, and from the
 * build's OpenAPI document.
 */
final class PublicInterface {
    private static final String OPEN_API = "META-INF/swagger/spillway-administration-v1.yml";
    private static final Pattern USAGE = Pattern.compile("(?m)^Usage: spillway((?: [a-z][a-z-]*)*)(.*(?:\\n +\\S.*)*)");
    private static final Pattern FLAG = Pattern.compile("--[a-z][a-z0-9-]*");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| (`[^|]+`) \\|([^|]*)\\|(?:([^|\\n]*)\\|)?");

    private final SortedSet<String> lines = new TreeSet<>();
    private final JsonNode api;

    private PublicInterface(JsonNode api) {
        this.api = api;
    }

    /** @param tree a checkout that has been built */
    static SortedSet<String> of(Path tree) throws IOException, InterruptedException {
        PublicInterface found = new PublicInterface(openApi(tree.resolve("appliance/target/spillway/lib")));
        Path reference = tree.resolve("docs/reference");
        found.commands(Files.readString(reference.resolve("commands.md")));
        found.commands(Release.run(tree, "env", "SPILLWAY_BUILD=never", "./spillway", "demo", "--help"));
        ROW.matcher(Files.readString(reference.resolve("configuration.md"))).results()
                .forEach(row -> words(row.group(1)).forEach(key -> found.lines.add("setting " + key)));
        ROW.matcher(Files.readString(reference.resolve("metrics.md"))).results().forEach(found::metric);
        found.routes();
        return found.lines;
    }

    private static JsonNode openApi(Path lib) throws IOException {
        List<URL> jars = new ArrayList<>();
        try (Stream<Path> files = Files.list(lib)) {
            for (Path jar : files.toList()) {
                jars.add(jar.toUri().toURL());
            }
        }
        try (URLClassLoader build = new URLClassLoader(jars.toArray(URL[]::new), null);
                InputStream document = build.getResourceAsStream(OPEN_API)) {
            return new ObjectMapper()
                    .valueToTree(new Load(LoadSettings.builder().build()).loadFromInputStream(document));
        }
    }

    private static Stream<String> words(String cell) {
        return Arrays.stream(cell.split("[`, ]+", -1)).filter(word -> !word.isEmpty());
    }

    private void commands(String help) {
        USAGE.matcher(help).results().forEach(usage -> {
            lines.add("command spillway" + usage.group(1));
            FLAG.matcher(usage.group(2)).results()
                    .forEach(flag -> lines.add("flag spillway" + usage.group(1) + " " + flag.group()));
        });
    }

    private void metric(MatchResult row) {
        String name = row.group(1).replace("`", "");
        lines.add("metric " + name + " " + row.group(2).strip());
        words(row.group(3)).forEach(label -> lines.add("label " + name + " " + label));
    }

    private void routes() {
        api.path("paths").properties().forEach(path -> path.getValue().properties().forEach(method -> {
            // A client does not see what a path's variables are called.
            String route = method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey().replaceAll("\\{[^}]*}", "{}");
            JsonNode operation = method.getValue();
            lines.add("route " + route);
            operation.path("parameters").valueStream()
                    .filter(parameter -> parameter.path("in").asText().equals("query"))
                    .forEach(parameter -> lines.add("parameter " + route + " " + parameter.path("name").asText()));
            fields("request " + route + " ", operation.path("requestBody").findPath("schema"), Set.of());
            operation.path("responses").forEach(
                    response -> fields("response " + route + " ", response.findPath("schema"), Set.of()));
        }));
    }

    /** @param open the schemas that are being walked, since some contain themselves */
    private void fields(String prefix, JsonNode schema, Set<String> open) {
        if (schema.has("$ref")) {
            String reference = schema.get("$ref").asText();
            if (!open.contains(reference)) {
                fields(prefix, api.at(reference.substring(1)),
                        Stream.concat(open.stream(), Stream.of(reference)).collect(Collectors.toSet()));
            }
        } else if (schema.has("allOf")) {
            schema.get("allOf").forEach(part -> fields(prefix, part, open));
        } else if (schema.has("properties")) {
            schema.get("properties").properties()
                    .forEach(field -> fields(prefix + "." + field.getKey(), field.getValue(), open));
        } else if (schema.has("items")) {
            fields(prefix + "[]", schema.get("items"), open);
        } else if (schema.has("type")) {
            lines.add(prefix + " " + schema.get("type").asText());
        }
    }
}
