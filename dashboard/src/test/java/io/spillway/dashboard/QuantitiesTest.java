package io.spillway.dashboard;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class QuantitiesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bytes   | 1.5 GiB           | 1610612736
            bytes   | 1,000 KB          | 1000000
            bytes   | unchanged         | ''
            objects | 1,000             | 1000
            objects | 12.4 million      | 12400000
            objects | 1,000 objects     | 1000
            rate    | 2MB/s             | 2000000
            rate    | none              | ''
            expires | never             | ''
            every   | 1 hour 30 minutes | 90m
            every   | 7 Days            | 7d
            expires | 1,000 days        | 1000d
            expires | 1 day 12 hours    | 36h
            idle    | 5 min             | 5m
            idle    | 3 h               | 3h
            idle    | 0 days            | 0s
            objects | 2 Million         | 2000000
            grace   | 0                 | 0s
            """)
    void whatPagesPrintIsAccepted(String field, String typed, String sent) {
        assertThat(Quantities.normalize(field, typed)).isEqualTo(sent);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bytes   | 1,5 GiB
            bytes   | 0,500 GiB
            bytes   | 1.500
            bytes   | none
            objects | 1.000
            rate    | 20Mb
            grace   | never
            grace   | 6M
            grace   | 5ms
            grace   | 1,5 days
            grace   | 1.5 days
            prefix  | none
            """)
    void ambiguousTextAndOtherFieldsStayAsTyped(String field, String typed) {
        assertThat(Quantities.normalize(field, typed)).isEqualTo(typed);
    }
}
