package io.spillway.identity.sso;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.IamException.Code;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
/**
 * Tells clients only that a provider failed, and logs the cause at most every ten seconds, since anyone can provoke it.
 */
final class ProviderFailures {
    private static final Logger LOG = LoggerFactory.getLogger(ProviderFailures.class);
    private static final Duration MIN_LOG_INTERVAL = Duration.ofSeconds(10);

    private final URI provider;
    private final InstantSource clock;
    private Instant logged = Instant.EPOCH;

    ProviderFailures(URI provider, InstantSource clock) {
        this.provider = provider;
        this.clock = clock;
    }

    synchronized IamException of(Exception cause) {
        if (clock.instant().isAfter(logged.plus(MIN_LOG_INTERVAL))) {
            logged = clock.instant();
            LOG.warn("the identity provider {} cannot be used; check that it runs, and the settings for it: {}",
                    provider, cause.toString());
        }
        return new IamException(Code.PROVIDER_UNREACHABLE,
                "The identity provider cannot be used; the node's log has the cause. Tokens and access keys"
                        + " still work.");
    }
}
