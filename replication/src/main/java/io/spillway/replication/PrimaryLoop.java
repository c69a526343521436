package io.spillway.replication;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ExecutorService;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.failover.SiteRoles;
import io.spillway.replication.failover.SiteTimeline;
import io.spillway.replication.failover.SwitchoverCheck;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.settings.SettingsSync;
import io.spillway.replication.site.Intervals;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.stream.BandwidthLimit;
import io.spillway.replication.stream.Replicator;
import io.spillway.replication.stream.SharedTargetSync;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends heartbeats and runs the rounds of replication while this site is the primary, and idles while it is not. */
final class PrimaryLoop {
    private static final Logger LOG = LoggerFactory.getLogger(PrimaryLoop.class);
    /** The longest wait between rounds while nothing changes, which bounds the age of an idle pair's recovery point. */
    private static final Duration IDLE_WAIT = Duration.ofMillis(500);
    /** A short delay after an idle period lets further changes share the first one's batch. */
    private static final Duration BATCH_DELAY = Duration.ofMillis(20);

    private final SiteContext siteContext;
    private final Link link;
    private final SiteRoles roles;
    private final SiteTimeline timeline;
    private final Replicator replicator;
    private final BandwidthLimit limit;
    private final SharedTargetSync targets;
    private final SettingsSync settings;
    private final SwitchoverCheck switchoverCheck;
    private final Promotions promotions;
    private volatile @Nullable String problem;
    private Instant lastBeat = Instant.EPOCH;

    PrimaryLoop(SiteContext siteContext, Link link, SiteRoles roles, SiteTimeline timeline, Replicator replicator,
            BandwidthLimit limit, SharedTargetSync targets, SettingsSync settings, SwitchoverCheck switchoverCheck,
            Promotions promotions) {
        this.siteContext = siteContext;
        this.link = link;
        this.roles = roles;
        this.timeline = timeline;
        this.replicator = replicator;
        this.limit = limit;
        this.targets = targets;
        this.settings = settings;
        this.switchoverCheck = switchoverCheck;
        this.promotions = promotions;
    }

    /** Returns why the last round has failed. */
    Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    /** Runs rounds until the executor of the session is shut down. */
    void run(ExecutorService threads) {
        DirectoryStream stream = siteContext.directory().stream();
        while (!threads.isShutdown()) {
            long seen = stream.lastChange();
            Duration pause = Intervals.POLL;
            Duration rest = Duration.ZERO;
            try {
                if (runRound()) {
                    rest = IDLE_WAIT;
                    pause = BATCH_DELAY;
                }
                problem = null;
            } catch (IOException | ObjectStoreException e) {
                problem = e.getMessage();
                pause = Intervals.RETRY;
            } catch (RuntimeException e) {
                if (!threads.isShutdown() && siteContext.directory().isLeader()) {
                    LOG.error("replication failed because of an internal error; retrying", e);
                    problem = "an internal error, see the appliance's log: " + e;
                }
                pause = Intervals.RETRY;
            }
            if (!stream.awaitChange(seen, rest) || !Waits.sleep(pause)) {
                return;
            }
        }
    }

    /** Runs one round, and returns whether there is nothing to send until the next local change. */
    private boolean runRound() throws IOException, ObjectStoreException {
        siteContext.node().arriving().expireIdle();
        roles.applyRole();
        return switch (roles.site().role()) {
            case WRITES -> runPrimaryRound();
            case HANDS_OVER -> {
                roles.handOver(link, replicator);
                yield false;
            }
            case RESTORED -> throw new IOException(SiteRoles.restoredMessage(roles.site()));
            // The secondary only responds to requests.
            case FOLLOWS -> true;
        };
    }

    private boolean runPrimaryRound() throws IOException, ObjectStoreException {
        Instant now = siteContext.clock().instant();
        if (lastBeat.plus(Intervals.HEARTBEAT).isBefore(now)) {
            Optional<Message.SwitchoverVerdict> finding = switchoverCheck.finding();
            Message.SiteState other = roles.handle(link.send(roles.newHeartbeat(finding)));
            timeline.ifPeerReverted(() -> {
                replicator.resendLost();
                roles.setRecoveryPoint(Instant.EPOCH);
            });
            limit.setSwitchover(other.wish().isPresent());
            targets.setPeerTargets(other.readable());
            lastBeat = now;
            if (switchoverCheck.allows(other.wish(), finding)
                    && replicator.isReadyForSwitchover(roles.recoveryPoint())) {
                promotions.decideSwitchover(other.wish().orElseThrow());
            }
        }
        Site site = roles.site();
        if (site.role() == Role.WRITES) {
            Instant complete = replicator.runRound(site);
            if (!settings.isSending()) {
                roles.setRecoveryPoint(complete);
            }
        }
        return replicator.isIdle();
    }
}
