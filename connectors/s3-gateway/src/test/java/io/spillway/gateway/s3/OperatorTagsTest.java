package io.spillway.gateway.s3;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.gateway.s3.access.OperatorTags;
import io.spillway.gateway.s3.request.Headers;
import io.spillway.gateway.s3.request.RequestHead;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The holder of an access key cannot attribute a request to an operator. */
class OperatorTagsTest {
    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");
    private static final byte[] SECRET = {1};

    private final OperatorTags tags = new OperatorTags(() -> List.of(SECRET), InstantSource.fixed(NOW));
    private final String tag = tags.sign("Zoë: 100%", "PUT", "/docs/été", NOW);

    private static Optional<String> find(OperatorTags verifier, String method, String path, String tag)
            throws Exception {
        return verifier.findOperator(
                RequestHead.parse(method, path, new Headers(List.of(Map.entry(OperatorTags.NAME, tag)))));
    }

    @Test
    void aTagHoldsForOneRequestUntilItExpires() throws Exception {
        String path = "/docs/%C3%A9t%C3%A9";
        assertThat(find(tags, "PUT", path, tag)).contains("Zoë: 100%");

        assertThat(find(tags, "DELETE", path, tag)).isEmpty();
        assertThat(find(tags, "PUT", "/docs/other", tag)).isEmpty();
        for (String changed : List.of(tag + "%", "1" + tag, "anna", "")) {
            assertThat(find(tags, "PUT", path, changed)).isEmpty();
        }
        assertThat(find(new OperatorTags(tags.secrets(), InstantSource.fixed(NOW.plusSeconds(1))), "PUT", path, tag))
                .isEmpty();
        assertThat(find(new OperatorTags(() -> List.of(new byte[]{2}), tags.clock()), "PUT", path, tag)).isEmpty();
        assertThat(find(new OperatorTags(() -> List.of(new byte[]{2}, SECRET), tags.clock()), "PUT", path, tag))
                .as("during a rotation of the master key").isPresent();
    }
}
