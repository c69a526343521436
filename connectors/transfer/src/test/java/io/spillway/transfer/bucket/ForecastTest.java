package io.spillway.transfer.bucket;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.policy.fact.Facts;
import io.spillway.transfer.TransferRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class ForecastTest {
    @ParameterizedTest
    @CsvSource({"object.size > 100, true", "folder(1).size > 100, false"})
    void anExpiryExplainsAMissingCopyUnlessItsFolderMayBeHeld(String hold, boolean explained) throws Exception {
        assertThat(
                forecast(hold).surelyExpires(Facts.of("default", "raw", "a/b").withSize(1).withCreated(Instant.EPOCH)))
                .isEqualTo(explained);
    }

    @ParameterizedTest
    @CsvSource({"object.age > days(1) && object.size > 5, true", "object.idle > days(1), false",
            "object.tags.keep == \"no\", false", "object.metadata.uid == \"0\", false", "object.locked, false"})
    void onlySomeRulesCanBeJudgedByAListing(String when, boolean listed) throws Exception {
        assertThat(forecast(when).needsOnlyListing()).isEqualTo(listed);
    }

    private static Forecast forecast(String hold) throws Exception {
        var checked = (CheckResult.Accepted) new PolicyChecker().check("""
                apiVersion: spillway/v1
                policy: p
                applies: { containers: [raw] }
                rules:
                  - { name: keep, when: %s, then: { hold: {} } }
                  - { name: end, when: object.age > days(1), then: { expire: {} } }
                """.formatted(hold));
        InstantSource clock = InstantSource.fixed(Instant.parse("2027-01-01T00:00:00Z"));
        var request = new TransferRequest(null, AccountName.DEFAULT, new ContainerName("raw"), "", List.of(), Set.of());
        return new Forecast(List.of(new PolicyVersion(checked.policy(), 1)), clock,
                new ImportLocks(request, Optional.empty(), clock));
    }
}
