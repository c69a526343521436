package io.spillway.replication;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.directory.DivergentChange;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.failover.DivergentWrites;
import io.spillway.replication.failover.SiteRoles;
import io.spillway.replication.settings.SettingsSync;
import io.spillway.replication.site.AlarmSink;
import io.spillway.replication.site.Intervals;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.stream.BlockedBuckets;
import io.spillway.replication.stream.BucketStreams;
import io.spillway.replication.stream.ReplicatedBuckets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Raises and clears the alarms about site replication. */
final class SiteAlarms {
    private static final Logger LOG = LoggerFactory.getLogger(SiteAlarms.class);

    /** Releasing change logs is not urgent, and may need calls to the peer. */
    private static final Duration CLEANUP_INTERVAL = Duration.ofMinutes(1);
    /** A read that fails while a node restarts succeeds again within this time. */
    private static final Duration BLOCKED_GRACE = Duration.ofSeconds(5);

    private final SiteContext siteContext;
    private final AlarmSink alarms;
    private final SiteRoles roles;
    private final ReplicatedBuckets buckets;
    private final BucketStreams streams;
    private final DivergentWrites leftBehind;
    private final SettingsSync settings;
    private final PeerOutageAlarm outageAlarm;
    private final Instant startedAt;
    private Instant lastCleanup;
    /** When the secondary last refused no bucket. */
    private Instant allAcceptedAt;
    private boolean peerWasOutdated;

    SiteAlarms(SiteContext siteContext, SiteRoles roles, ReplicatedBuckets buckets, BucketStreams streams,
            DivergentWrites leftBehind, SettingsSync settings, PeerOutageAlarm outageAlarm) {
        this.settings = settings;
        this.siteContext = siteContext;
        this.alarms = siteContext.alarms();
        this.roles = roles;
        this.buckets = buckets;
        this.streams = streams;
        this.leftBehind = leftBehind;
        this.outageAlarm = outageAlarm;
        this.startedAt = siteContext.clock().instant();
        this.lastCleanup = startedAt;
        this.allAcceptedAt = startedAt;
    }

    /** Raises and clears alarms until its thread is interrupted. */
    void watch() {
        leftBehind.countAll();
        while (Waits.sleep(Intervals.HEARTBEAT)) {
            siteContext.sites().find().ifPresent(site -> {
                checkAll(site);
                releaseChangeLogs(site);
            });
        }
    }

    private void releaseChangeLogs(Site site) {
        Instant now = siteContext.clock().instant();
        if (site.role() == Role.WRITES && lastCleanup.plus(CLEANUP_INTERVAL).isBefore(now)) {
            lastCleanup = now;
            try {
                leftBehind.releaseChangeLogs();
            } catch (IOException | ObjectStoreException e) {
                LOG.debug("cannot check for left-behind writes now", e);
            }
        }
    }

    private void checkAll(Site site) {
        Instant rpoCutoff = siteContext.clock().instant().minus(siteContext.rpo());
        if (site.role() == Role.RESTORED) {
            alarms.raise(restoredSubject(site), SiteRoles.restoredMessage(site));
            return;
        }
        roles.divergence().ifPresentOrElse(problem -> alarms.raise(timelineSubject(site), problem),
                () -> alarms.clear(timelineSubject(site)));
        checkTargets(site);
        checkLeftBehind(site);
        checkBlockedBuckets(site);
        checkRefusedBuckets(site, rpoCutoff);
        settings.problem().ifPresentOrElse(problem -> alarms.raise(settingsSubject(site), problem),
                () -> alarms.clear(settingsSubject(site)));
        checkPeer(site, rpoCutoff);
        if (startedAt.isBefore(rpoCutoff)) {
            checkLateObjects(site, rpoCutoff);
        }
    }

    /** An outage and a lag get the RPO to pass. An outdated peer is reported at once, because it needs an operator. */
    private void checkPeer(Site site, Instant rpoCutoff) {
        Optional<String> silent = outageAlarm.outageLongerThan(siteContext.rpo(), site);
        Optional<String> outdated = roles.outdatedPeer();
        if (silent.isPresent()) {
            alarms.raise(subject(site), silent.get());
        } else if (outdated.isPresent()) {
            alarms.raise(subject(site), outdated.get());
        } else if (!startedAt.isBefore(rpoCutoff)) {
            if (peerWasOutdated) {
                alarms.clear(subject(site));
            }
        } else if (roles.recoveryPoint().isBefore(rpoCutoff)) {
            alarms.raise(subject(site), (roles.recoveryPoint().equals(Instant.EPOCH)
                    ? "the secondary has not received everything yet"
                    : "the secondary is complete up to " + SiteRoles.truncateToSeconds(roles.recoveryPoint()) + " only")
                    + "; spillway site status shows why");
        } else {
            alarms.clear(subject(site));
        }
        peerWasOutdated = outdated.isPresent();
    }

    private void checkLateObjects(Site site, Instant rpoCutoff) {
        long waiting = streams.countLateSince(rpoCutoff);
        if (waiting > 0) {
            alarms.raise(lateObjectsSubject(site),
                    waiting + " or more objects are missing their data at the secondary; spillway site status lists"
                            + " them and the reasons");
        } else {
            alarms.clear(lateObjectsSubject(site));
        }
    }

    private void checkBlockedBuckets(Site site) {
        Map<String, String> blocked = streams.blocked().describe(BLOCKED_GRACE);
        if (blocked.isEmpty()) {
            alarms.clear(blockedSubject(site));
        } else {
            alarms.raise(blockedSubject(site), BlockedBuckets.join(blocked));
        }
    }

    /** The recovery point does not wait for such a bucket, so the alarm for lag stays quiet. */
    private void checkRefusedBuckets(Site site, Instant rpoCutoff) {
        List<String> names = site.role() == Role.WRITES ? buckets.refusedNames() : List.of();
        if (names.isEmpty()) {
            allAcceptedAt = siteContext.clock().instant();
            alarms.clear(bucketsSubject(site));
        } else if (allAcceptedAt.isBefore(rpoCutoff)) {
            alarms.raise(bucketsSubject(site), "the secondary does not accept bucket " + names.getFirst()
                    + (names.size() == 1 ? "" : " and " + (names.size() - 1) + " more")
                    + "; spillway site status shows why");
        }
    }

    /** The primary needs write access to the targets, because it maintains their objects. */
    private void checkTargets(Site site) {
        List<String> names = site.role() == Role.WRITES ? siteContext.targets().readOnly() : List.of();
        if (names.isEmpty()) {
            alarms.clear(targetsSubject(site));
        } else {
            alarms.raise(targetsSubject(site), "this site is the primary but has read-only access to "
                    + String.join(", ", names)
                    + ", so nothing moves there and deleted objects are not removed. Take over each with: spillway"
                    + " target take-over "
                    + names.getFirst());
        }
    }

    private void checkLeftBehind(Site site) {
        long here = leftBehind.localCount();
        long there = site.role() == Role.WRITES ? leftBehind.peerCount() : 0;
        DivergentChange.Count changes = leftBehind.changes().total();
        if (changes.all() > 0) {
            alarms.raise(leftBehindSubject(site),
                    "the former primary had not replicated " + (here + there) + " objects and " + changes.all()
                            + " metadata changes"
                            + (changes.unmerged() == 0
                                    ? ""
                                    : ", including " + changes.unmerged()
                                            + " locks or exemptions that are not in force yet")
                            + "; see them with: spillway site divergent list, then take or drop them");
        } else if (here + there > 0) {
            alarms.raise(leftBehindSubject(site), here + there + " objects were written "
                    + (there == 0 ? "only here before the other site" : "only at the other site before this one")
                    + " was promoted; see them with: spillway site divergent list, then take or drop them");
        } else {
            alarms.clear(leftBehindSubject(site));
        }
    }

    /** Clears all alarms of a site that is no longer monitored, which would otherwise stay forever. */
    void clear(Site site) {
        alarms.clear(subject(site));
        alarms.clear(restoredSubject(site));
        alarms.clear(blockedSubject(site));
        alarms.clear(lateObjectsSubject(site));
        alarms.clear(bucketsSubject(site));
        alarms.clear(leftBehindSubject(site));
        alarms.clear(targetsSubject(site));
        alarms.clear(timelineSubject(site));
        alarms.clear(settingsSubject(site));
    }

    private static AlarmSubject subject(Site site) {
        return AlarmKind.SITE.of(site.name());
    }

    private static AlarmSubject restoredSubject(Site site) {
        return AlarmKind.SITE_RESTORED.of(site.name());
    }

    private static AlarmSubject lateObjectsSubject(Site site) {
        return AlarmKind.SITE_LATE_OBJECTS.of(site.name());
    }

    private static AlarmSubject blockedSubject(Site site) {
        return AlarmKind.SITE_BLOCKED.of(site.name());
    }

    private static AlarmSubject bucketsSubject(Site site) {
        return AlarmKind.SITE_BUCKETS.of(site.name());
    }

    private static AlarmSubject targetsSubject(Site site) {
        return AlarmKind.SITE_TARGETS.of(site.name());
    }

    private static AlarmSubject leftBehindSubject(Site site) {
        return AlarmKind.SITE_LEFT_BEHIND.of(site.name());
    }

    private static AlarmSubject settingsSubject(Site site) {
        return AlarmKind.SITE_SETTINGS.of(site.name());
    }

    private static AlarmSubject timelineSubject(Site site) {
        return AlarmKind.SITE_TIMELINE.of(site.name());
    }
}
