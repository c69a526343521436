package io.spillway.transfer;

import java.util.Map;

import io.spillway.transfer.Finding.Kind;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class TallyTest {
    @Test
    void inFormat24WithheldVersionsAreAProblemAndAnAclIsNone() {
        Tally tally = new Tally();
        tally.report(Kind.WITHHELD, "history", "older versions; ACL");
        tally.report(Kind.WITHHELD, "grants", "ACL");
        tally.report(Kind.HARD_LINK, "twin", "");

        tally.reduceToFormat24();

        assertThat(tally.found()).isEqualTo(Map.of(Kind.UNREADABLE, 1L));
        assertThat(tally.findings()).extracting(Finding::name).containsExactly("history");
    }
}
