package io.spillway.system.pages;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.system.server.NotInstalled;
import org.junit.jupiter.api.Assumptions;

/**
 * The browser of the tests: the one that is installed, else Debian's package with all that this machine lacks for it, unpacked
 * beside the other tools of our tests. Chromium's headless shell is preferred, because it needs less than half the CPU time.
 *
 * @param program to start
 * @param environment that it needs
 */
public record Chromium(Path program, Map<String, String> environment) {
    private static final Path TOOLS = Path.of(System.getProperty("user.home"), ".cache", "spillway", "chromium");
    /** Debian's script in {@code /usr/bin} would not pass a signal on to it. */
    private static final String HEADLESS_SHELL = "usr/lib/chromium/chromium-headless-shell";
    /** Downloads without being root, and installs nothing. */
    private static final String FETCH = """
            set -e
            command -v apt-get >/dev/null || { echo "there is no apt-get; install it as /usr/bin/chromium"; exit 1; }
            mkdir -p "$1/archives/partial" && cd "$1"
            options="-o Debug::NoLocking=1 -o Dir::Cache::archives=$1/archives -o APT::Sandbox::User="
            packages="chromium-headless-shell fonts-dejavu-core fonts-inter"
            apt-get $options -qq -y --no-install-recommends --download-only install $packages \\
                || { apt-get -qq update && apt-get $options -qq -y --no-install-recommends --download-only install $packages; }
            rm -rf new && mkdir new
            for package in archives/*.deb; do dpkg-deb -x "$package" new; done
            rm -rf archives root && mv new root
            """;

    /** Skips the test if there is no browser and none can be installed, as {@link NotInstalled} says. */
    public static synchronized Chromium find() throws IOException, InterruptedException {
        Optional<Path> installed = Stream.of("/" + HEADLESS_SHELL, "/usr/bin/chromium", "/usr/bin/chromium-browser")
                .map(Path::of)
                .filter(Files::isExecutable).findFirst();
        if (installed.isPresent()) {
            return new Chromium(installed.get(), System.getenv());
        }
        Path root = TOOLS.resolve("root");
        Path program = root.resolve(HEADLESS_SHELL);
        if (!Files.isExecutable(program)) {
            Files.createDirectories(TOOLS);
            Process fetch = new ProcessBuilder("sh", "-c", FETCH, "sh", TOOLS.toString()).redirectErrorStream(true)
                    .start();
            String said = new String(fetch.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (fetch.waitFor() != 0 || !Files.isExecutable(program)) {
                return Assumptions.abort(new NotInstalled("Chromium", said).skipReason());
            }
        }
        return new Chromium(program, environment(root));
    }

    private static Map<String, String> environment(Path root) throws IOException {
        Path fonts = root.resolve("fonts.conf");
        Files.writeString(fonts, """
                <?xml version="1.0"?>
                <!DOCTYPE fontconfig SYSTEM "fonts.dtd">
                <fontconfig><dir>%s</dir><dir>/usr/share/fonts</dir><cachedir>%s</cachedir></fontconfig>
                """.formatted(root.resolve("usr/share/fonts"), root.resolve("font-cache")));
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.put("FONTCONFIG_FILE", fonts.toString());
        try (Stream<Path> all = Files.find(root, 6, (path, file) -> file.isDirectory()
                && (path.endsWith("pulseaudio") || (path.getParent() != null && path.getParent().endsWith("lib"))))) {
            List<String> folders = Stream.concat(Stream.of(root.resolve("usr/lib")), all).map(Path::toString).toList();
            environment.put("LD_LIBRARY_PATH", String.join(":", folders));
        }
        return environment;
    }
}
