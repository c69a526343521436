package io.spillway.appliance.credentials;

import java.security.SecureRandom;
import java.util.stream.Stream;

import io.spillway.cluster.datadirectory.AdminToken;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class AccessKeyGeneratorTest {
    /** One in 64 would. */
    @Test
    void noTokenLooksLikeAnOption() {
        SecureRandom random = new SecureRandom();
        assertThat(Stream.generate(() -> AdminToken.generate(random, 30)).limit(2000))
                .noneMatch(token -> token.startsWith("-"));
    }
}
