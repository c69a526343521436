package io.spillway.replication;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.failover.SiteRoles;
import io.spillway.replication.site.Intervals;

/** Raises an alarm while the peer site is unreachable. */
final class PeerOutageAlarm {
    private final SiteRoles roles;
    private final Clock clock;
    private final Duration timeout;
    private final Supplier<Optional<String>> problem;
    private final Instant begun;

    /**
     * @param timeout the silence after which the peer counts as unreachable
     * @param problem supplies the reason why replication is stalled
     */
    PeerOutageAlarm(SiteRoles roles, Clock clock, Duration timeout, Supplier<Optional<String>> problem) {
        this.roles = roles;
        this.clock = clock;
        this.timeout = timeout;
        this.problem = problem;
        this.begun = clock.instant();
    }

    interface Work<T> {
        T run() throws IOException;
    }

    /**
     * Runs work that needs the peer. If the peer is unreachable, the error reports that rather than the failed call.
     */
    <T> T runWithPeer(Site site, Work<T> work) throws IOException {
        // Wait briefly, because this machine may have just resumed from sleep.
        long end = System.nanoTime() + SiteRoles.PEER_PROBE_TIMEOUT.toNanos();
        Optional<String> silent = currentOutage(site);
        while (silent.isPresent()) {
            if (System.nanoTime() > end || !Waits.sleep(Intervals.POLL)) {
                throw new IOException("site " + site.name() + " " + silent.get());
            }
            silent = currentOutage(site);
        }
        Instant asked = clock.instant();
        try {
            return work.run();
        } catch (IOException e) {
            if (lastContact().isBefore(asked)) {
                throw new IOException("site " + site.name() + " " + describeOutage(site,
                        Optional.ofNullable(e.getMessage())), e);
            }
            throw e;
        }
    }

    /** Returns the outage message, which follows the peer's name, or empty while the peer responds. */
    Optional<String> currentOutage(Site site) {
        return outageLongerThan(timeout, site);
    }

    /** Returns the outage message if the peer has been silent for longer than the given time. */
    Optional<String> outageLongerThan(Duration time, Site site) {
        return lastContact().plus(time).isBefore(clock.instant())
                ? Optional.of(describeOutage(site, problem.get()))
                : Optional.empty();
    }

    private Instant lastContact() {
        return roles.lastContact().orElse(begun);
    }

    private String describeOutage(Site site, Optional<String> reason) {
        String since = "has not answered since " + SiteRoles.truncateToSeconds(lastContact()) + reason.map(why -> ": "
                + why).orElse("");
        return switch (site.role()) {
            case WRITES ->
                since + ". Clients write here as before, and changes are queued for it. Check whether it runs and "
                        + (!site.endpoints().isEmpty()
                                ? "can be called from here; if its address has changed: spillway site set-endpoint URL"
                                : "can call this one")
                        + ". If it is permanently lost: spillway site remove";
            case FOLLOWS ->
                since + ". Check whether it runs. If it is lost, fail over to this site: spillway site promote --lost";
            // The reason includes the remedy once one is known.
            case HANDS_OVER, RESTORED -> since;
        };
    }
}
