package io.spillway.cluster.api.verdict;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import io.spillway.cluster.api.verdict.Result.Accepted;
import io.spillway.cluster.api.verdict.Result.Failed;
import io.spillway.cluster.api.verdict.Result.Passed;
import io.spillway.cluster.api.verdict.Result.Unknown;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class AssessmentTest {
    private static final Instant NOW = Instant.parse("2027-01-05T10:00:00Z");
    private static final Check LISTED = Check.of("listed", "every pack is listed").freshWithin(Duration.ofHours(1));
    private static final Check READ = Check.of("read", "packs are readable", Check.Kind.SAMPLE);
    private static final Check VERSIONS = Check.of("versions", "all versions are kept", Check.Kind.ACCEPTABLE);

    private static Assessment only(Check check) {
        return Claim.of("safe", "safe", "not safe", check).assess(NOW);
    }

    @Test
    void aCheckWithoutAResultIsUnknown() {
        Assessment one = Claim.of("safe", "safe", "not safe", LISTED, READ).assess(NOW).require(LISTED, true, "");
        assertThat(one.unmet()).containsExactly(READ);
        assertThat(one.result(READ)).isEqualTo(new Unknown("there is no evidence that packs are readable"));
        assertThat(one.headline()).isEqualTo("not safe");
        assertThat(one.examined(READ, 3, List.of()).headline()).isEqualTo("safe");
    }

    @Test
    void staleEvidenceIsUnknown() {
        assertThat(only(LISTED).with(LISTED, new Passed(NOW.minusSeconds(3_600), 5, 5)).holds()).isTrue();
        assertThat(only(LISTED).with(LISTED, new Passed(NOW.minusSeconds(3_601), 5, 5)).result(LISTED))
                .isInstanceOf(Unknown.class);
    }

    @Test
    void onlyASampledCheckMayCoverPartOfItsScope() {
        assertThat(only(LISTED).with(LISTED, new Passed(NOW, 4, 5)).holds()).isFalse();
        assertThat(only(READ).with(READ, new Passed(NOW, 1, 5)).holds()).isTrue();
        assertThat(only(READ).with(READ, new Passed(NOW, 0, 5)).holds()).isFalse();
    }

    @Test
    void aLaterPassHidesNoFailure() {
        assertThat(only(LISTED).require(LISTED, false, "gone").require(LISTED, true, "").result(LISTED))
                .isEqualTo(new Failed("gone"));
        assertThat(only(LISTED).require(LISTED, true, "").with(LISTED, new Passed(NOW, 1, 2)).holds()).isFalse();
    }

    @Test
    void onlyAKnownAndAcceptableLossCanBeAccepted() {
        List<String> all = List.of("listed", "versions");
        assertThat(only(VERSIONS).require(VERSIONS, false, "withheld").accepting(all).headline())
                .isEqualTo("safe, except for what was accepted (versions)");
        assertThat(only(VERSIONS).require(VERSIONS, false, "withheld").accepting(List.of("listed")).holds()).isFalse();
        assertThat(only(VERSIONS).accepting(all).holds()).isFalse();
        assertThat(only(LISTED).require(LISTED, false, "gone").accepting(all).holds()).isFalse();
        assertThat(only(LISTED).with(LISTED, new Accepted("gone")).holds()).isFalse();
    }
}
