package io.spillway.gateway.s3;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

import com.code_intelligence.jazzer.Jazzer;
import io.spillway.gateway.s3.body.ChunkedFuzzer;
import io.spillway.gateway.s3.form.FormFuzzers;
import io.spillway.policy.access.AccessPolicy;
import io.spillway.policy.access.MalformedPolicyException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs Jazzer on each parser for a bounded time. Any exception but the parser's own refusal is a finding. */
@Tag("fuzz")
class ParserFuzzTest {
    private static final int SECONDS = Integer.getInteger("spillway.fuzz.seconds", 60);

    static Stream<Arguments> targets() {
        return Stream.of(Arguments.of(AccessPolicyFuzzer.class,
                """
                        {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":{"AWS":"*"},"Action":"s3:Get*",
                        "Resource":"arn:aws:s3:::b/${aws:userid}","Condition":{"IpAddress":{"aws:SourceIp":"192.0.2.0/24"}}}]}"""),
                Arguments.of(FormFuzzers.Policy.class, """
                        {"expiration":"2030-01-01T00:00:00Z",
                        "conditions":[{"bucket":"b"},["starts-with","$key",""],["content-length-range",1,9]]}"""),
                Arguments.of(FormFuzzers.Multipart.class,
                        "--b\r\nContent-Disposition: form-data; name=key\r\n\r\nk\r\n"
                                + "--b\r\nContent-Disposition: form-data; name=\"file\"\r\n\r\nabc\r\n--b--\r\n"),
                Arguments.of(ChunkedFuzzer.class, "1\r\na\r\n2\r\nbc\r\n0\r\nx-amz-checksum-crc32:AAAAAA==\r\n\r\n"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("targets")
    void theParserAcceptsOrRefusesEveryInput(Class<?> target, String seed, @TempDir Path corpus) throws Exception {
        Files.writeString(corpus.resolve("seed"), seed);
        Path findings = Files.createDirectories(Path.of("target", "fuzz"));
        Path log = findings.resolve(target.getSimpleName() + ".log");
        Process jazzer = new ProcessBuilder(System.getProperty("java.home") + "/bin/java", "-Xmx256m", "-cp",
                System.getProperty("java.class.path"), Jazzer.class.getName(), "--target_class=" + target.getName(),
                "--instrumentation_includes=io.spillway.**", "--custom_hook_includes=io.spillway.**",
                "-max_total_time=" + SECONDS, "-max_len=32768", "-timeout=30", corpus.toString())
                .directory(findings.toFile()).redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            assertThat(jazzer.waitFor(Duration.ofSeconds(SECONDS).plusMinutes(3))).isTrue();
            assertThat(jazzer.exitValue()).as("see %s", log.toAbsolutePath()).isZero();
        } finally {
            jazzer.destroyForcibly();
        }
    }

    public static final class AccessPolicyFuzzer {
        private AccessPolicyFuzzer() {}

        public static void fuzzerTestOneInput(byte[] input) {
            for (AccessPolicy.Kind kind : AccessPolicy.Kind.values()) {
                try {
                    var _ = AccessPolicy.parse("fuzz", new String(input, StandardCharsets.UTF_8), kind).isPublic();
                } catch (MalformedPolicyException _) {
                    // A refusal is a correct result.
                }
            }
        }
    }
}
