package io.spillway.appliance;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class LauncherTest {
    /** The JVM ignores a compile command that matches nothing. */
    @ParameterizedTest
    @CsvSource({"GHASH, update", "CounterMode, crypt"})
    void theJdkHasTheMethodsThatAreCompiledEarly(String type, String method) throws Exception {
        assertThat(Path.of("..", "spillway")).content().contains(type + "::" + method);
        assertThat(Class.forName("com.sun.crypto.provider." + type)).hasDeclaredMethods(method);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            serve,  small,  64, 8192, '',               Serial
            serve,  normal,  2, 1024, '',               Serial
            serve,  normal, 64,  320, '',               Serial
            serve,  normal,  8, 1024, '',               G1
            serve,  normal,  2, 8192, '',               G1
            serve,  normal,  2,  320, -Xmx6g,           G1
            serve,  normal, 64, 8192, -Xmx320m,         Serial
            serve,  normal, 64, 8192, -XX:+UseSerialGC, Serial
            serve,  normal, 64, 8192, -XX:-UseSerialGC -XX:+UseParallelGC, Parallel
            status, normal, 64, 8192, '',               Serial
            backup restore, normal, 2, 320, '',         Serial
            backup export,  small,  2, 320, '',         Serial
            bucket mount,   normal, 2, 320, '',         Serial
            node init,      normal, 2, 320, '',         Serial
            """)
    void theCollectorSuitsTheMachine(String command, String profile, String cores, String heap, String options,
            String collector, @TempDir Path home) throws Exception {
        Path launcher = Files.copy(Path.of("..", "spillway"), home.resolve("spillway"));
        Path runtime = Files.createSymbolicLink(home.resolve("runtime"), Path.of(System.getProperty("java.home")));
        var builder = new ProcessBuilder("bash", launcher.toString()).redirectErrorStream(true);
        builder.command().addAll(List.of(command.split(" ")));
        // nproc prints OMP_NUM_THREADS if it is set.
        builder.environment().putAll(Map.of("SPILLWAY_PROFILE", profile, "SPILLWAY_HEAP", heap, "OMP_NUM_THREADS",
                cores, "SPILLWAY_JAVA_OPTS", options + " -Xlog:gc -version"));

        Process java = builder.start();
        String output = new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Files.delete(runtime);

        assertThat(output).contains("Using " + collector).doesNotContain("CompileCommand");
        assertThat(java.waitFor()).as(output).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"LANG=|B\\303\\274ro|Büro", "LANG=C.UTF-8 LC_TIME=xx_XX|B\\303\\274ro|Büro",
            "LC_ALL=C|B\\374ro|set LC_ALL", "LC_ALL=C|B\\357\\277\\275ro|B\ufffdro"})
    @Tag("slow")
    void withoutAUsableLocaleAnArgumentIsUtf8OrRefused(String locale, String bytes, String expected, @TempDir Path home)
            throws Exception {
        Path launcher = Files.copy(Path.of("..", "spillway"), home.resolve("spillway"));
        Path runtime = Files.createSymbolicLink(home.resolve("runtime"), Path.of(System.getProperty("java.home")));
        Path lib = Files.createDirectory(home.resolve("lib")).toRealPath();
        Files.write(home.resolve("classpath"), Stream.of(System.getProperty("java.class.path").split(":"))
                .map(entry -> lib.relativize(Path.of(entry).toAbsolutePath()).toString()).toList());
        Process java = new ProcessBuilder("bash", "-c",
                "env -i PATH=\"$PATH\" %s bash %s status $'%s'".formatted(locale, launcher, bytes))
                .redirectErrorStream(true).start();
        String output = new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Files.delete(runtime);

        assertThat(output).contains(expected);
    }
}
