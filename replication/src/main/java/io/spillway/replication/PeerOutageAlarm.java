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
     * @param timeout after which a site does not answer any more
     * @param problem why nothing goes on now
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

    /** Does what needs the other site. If that does not answer, the error says so rather than which call has failed. */
    <T> T during(Site site, Work<T> work) throws IOException {
        // This machine may just have been woken up.
        long end = System.nanoTime() + SiteRoles.ASKING.toNanos();
        Optional<String> silent = now(site);
        while (silent.isPresent()) {
            if (System.nanoTime() > end || !Waits.sleep(Intervals.PAUSE)) {
                throw new IOException("site " + site.name() + " " + silent.get());
            }
            silent = now(site);
        }
        Instant asked = clock.instant();
        try {
            return work.run();
        } catch (IOException e) {
            if (last().isBefore(asked)) {
                throw new IOException("site " + site.name() + " " + text(site, Optional.ofNullable(e.getMessage())), e);
            }
            throw e;
        }
    }

    /** What goes behind the other site's name; empty while it answers. */
    Optional<String> now(Site site) {
        return longerThan(timeout, site);
    }

    /** The same, of a silence that has lasted for so long. */
    Optional<String> longerThan(Duration time, Site site) {
        return last().plus(time).isBefore(clock.instant())
                ? Optional.of(text(site, problem.get()))
                : Optional.empty();
    }

    private Instant last() {
        return roles.heard().orElse(begun);
    }

    private String text(Site site, Optional<String> reason) {
        String since = "has not answered since " + SiteRoles.second(last()) + reason.map(why -> ": " + why).orElse("");
        return switch (site.role()) {
            case WRITES ->
                since + ". Clients write here as before, and changes are queued for it. Check whether it runs and "
                        + (!site.endpoints().isEmpty()
                                ? "can be called from here; if its address has changed: spillway site set-endpoint URL"
                                : "can call this one")
                        + ". If it is permanently lost: spillway site remove";
            case FOLLOWS ->
                since + ". Check whether it runs. If it is lost, fail over to this site: spillway site promote --lost";
            // The reason says what to do once that is sure.
            case HANDS_OVER, RESTORED -> since;
        };
    }
}
