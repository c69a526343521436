package io.spillway.appliance.admin;

import java.time.Instant;

import io.micronaut.http.exceptions.HttpStatusException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ParameterTest {
    @ParameterizedTest
    @ValueSource(strings = {"tomorrow", "+999999999-12-31T00:00:00Z", "+10000-01-01T00:00:00Z", "1969-12-31T23:59:59Z"})
    void anInstantThatNobodyMeansIsRefused(String text) {
        assertThatThrownBy(() -> Parameter.parseInstant(text)).isInstanceOf(HttpStatusException.class)
                .hasMessageContaining("years 1970 to 9999");
    }

    @Test
    void theFirstAndTheLastInstantAreTaken() {
        assertThat(Parameter.parseInstant("1970-01-01T00:00:00Z")).contains(Instant.EPOCH);
        assertThat(Parameter.parseInstant("9999-12-31T23:59:59.9999Z"))
                .contains(Instant.parse("9999-12-31T23:59:59.999Z"));
    }

    @Test
    void aTimeIsTakenAsTheCommandLinePrintsIt() {
        assertThat(Parameter.parseInstant("2025-12-24 18:00 UTC")).contains(Instant.parse("2025-12-24T18:00:00Z"));
    }
}
