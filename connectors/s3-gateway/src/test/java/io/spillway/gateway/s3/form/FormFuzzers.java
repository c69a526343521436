package io.spillway.gateway.s3.form;

import java.io.IOException;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;

import io.spillway.gateway.s3.body.ChunkedFuzzer;
import io.spillway.gateway.s3.error.S3Exception;

import static org.assertj.core.api.Assertions.assertThat;
/** Jazzer's targets for forms. */
public final class FormFuzzers {
    private FormFuzzers() {}

    public static final class Multipart {
        private Multipart() {}

        public static void fuzzerTestOneInput(byte[] input) throws IOException {
            ChunkedFuzzer.parse(input, raw -> {
                MultipartReader reader = new MultipartReader("multipart/form-data; boundary=b", raw);
                reader.fields();
                return reader;
            }).ifPresent(file -> assertThat(file).doesNotContain("\r\n--b"));
        }
    }

    public static final class Policy {
        private Policy() {}

        public static void fuzzerTestOneInput(byte[] input) {
            try {
                PostPolicy.parse(Base64.getEncoder().encodeToString(input)).enforce(Map.of("bucket", "b", "key", "k"),
                        Instant.EPOCH);
            } catch (S3Exception _) {
                // A refusal is a correct result.
            }
        }
    }
}
