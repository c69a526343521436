package io.spillway.appliance.configuration;

import java.time.Duration;
import java.util.Optional;

import io.spillway.appliance.configuration.Configuration.ConfigurationException;

/**
 * The schedule and the budgets of the recovery test of each target.
 *
 * @param every empty if tests run only on request
 * @param bytes the most that one test downloads
 * @param space the most scratch space that one test takes
 */
public record RecoveryTestConfiguration(Optional<Duration> every, long bytes, long space) {
    static RecoveryTestConfiguration from(Settings settings) throws ConfigurationException {
        return new RecoveryTestConfiguration(
                Optional.of(settings.get(Keys.RECOVERY_TEST_EVERY)).filter(Duration::isPositive),
                settings.get(Keys.RECOVERY_TEST_BYTES).bytes(), settings.get(Keys.RECOVERY_TEST_SPACE).bytes());
    }
}
