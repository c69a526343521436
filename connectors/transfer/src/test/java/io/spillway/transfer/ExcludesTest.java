package io.spillway.transfer;

import java.util.List;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class ExcludesTest {
    @ParameterizedTest
    @CsvSource({"Büro,Bu\u0308ro/a", "Bu\u0308ro/*,Büro/a", "B?ro,Bu\u0308ro/a"})
    void aPatternMatchesEitherUnicodeForm(String pattern, String name) {
        assertThat(new Excludes(List.of(pattern)).matches(name)).isTrue();
    }
}
