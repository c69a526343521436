package io.spillway.functions.runtime;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.spillway.functions.api.Deployment;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static io.spillway.functions.runtime.RuntimeFixture.event;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Lints and builds the examples with Rust and Go, and runs them. */
@Tag("programs")
class ExamplesFromSourceTest extends ExamplesTest {
    private static final Path BUILT = Path.of("target/examples");

    @BeforeAll
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    static void build() throws Exception {
        run("examples/build", BUILT.toString());
        run("env", "GOOS=wasip1", "GOARCH=wasm", "go", "build", "-o", BUILT + "/wordcount.wasm",
                "examples/wordcount/main.go");
    }

    private static void run(String... command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    @Override
    Path modules() {
        return BUILT;
    }

    @Test
    void helloLogsTheKey() throws Exception {
        assertThat(node.invoke(deploy("hello", "default", Map.of()), event("Batch", "cat")).log())
                .containsExactly("hello, cat");
    }

    @Test
    void aGoCommandRunsWithoutTheSdk() throws Exception {
        Deployment wordcount = deploy("wordcount", "default", Map.of());
        for (String key : List.of("first", "second")) {
            assertThat(node.invoke(wordcount, event("Get", key), "one two\n".repeat(5000).getBytes(UTF_8)).reason())
                    .isEmpty();
            assertThat(node.text()).isEqualTo("{\"key\":\"" + key + "\",\"words\":10000}\n");
        }
    }
}
