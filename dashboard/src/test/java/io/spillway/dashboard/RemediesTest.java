package io.spillway.dashboard;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class RemediesTest {
    @Test
    void anOptionBecomesItsControl() {
        assertThat(Remedies.forPage("newer at the destination: kept; --overwrite replaces them"))
                .isEqualTo("newer at the destination: kept; \"Overwrite newer data\" replaces them");
    }

    @Test
    void wholeCommandsAndNamesStay() {
        String advice = "\"a --path b\" and a--prefix differ; run: spillway key create --account lab";

        assertThat(Remedies.forPage(advice)).isEqualTo(advice);
    }
}
