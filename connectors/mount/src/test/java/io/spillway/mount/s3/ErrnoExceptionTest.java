package io.spillway.mount.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;

import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

class ErrnoExceptionTest {
    @Test
    void aFunctionsRefusalIsRecognisedByItsReason() throws IOException {
        assertThat(translateInvalidRequest("<Reason>FunctionRefused</Reason>")).isEqualTo(Errno.EPERM);
        assertThat(translateInvalidRequest("<Message>a checksum is missing</Message>")).isEqualTo(Errno.EIO);
    }

    private static Errno translateInvalidRequest(String details) throws IOException {
        byte[] body = ("<Error><Code>InvalidRequest</Code>" + details + "</Error>").getBytes(UTF_8);
        return ErrnoException.of(400, Xml.parse(new ByteArrayInputStream(body)), "docs/report").errno();
    }
}
