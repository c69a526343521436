package io.spillway.replication;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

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
import io.spillway.replication.stream.Replicator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Raises and clears the alarms about site replication. */
final class SiteAlarms {
    private static final Logger LOG = LoggerFactory.getLogger(SiteAlarms.class);

    /** Releasing change logs is not urgent, and may need calls to the peer. */
    private static final Duration TIDYING = Duration.ofMinutes(1);

    private final SiteContext members;
    private final AlarmSink alarms;
    private final SiteRoles roles;
    private final Replicator replicator;
    private final DivergentWrites leftBehind;
    private final SettingsSync settings;
    private final PeerOutageAlarm silence;
    private final Instant begun;
    private Instant tidied;
    /** When the secondary last refused no bucket. */
    private Instant accepted;

    SiteAlarms(SiteContext members, SiteRoles roles, Replicator replicator, DivergentWrites leftBehind,
            SettingsSync settings, PeerOutageAlarm silence) {
        this.settings = settings;
        this.members = members;
        this.alarms = members.alarms();
        this.roles = roles;
        this.replicator = replicator;
        this.leftBehind = leftBehind;
        this.silence = silence;
        this.begun = members.clock().instant();
        this.tidied = begun;
        this.accepted = begun;
    }

    /** Raises and clears alarms until its thread is interrupted. */
    void watch() {
        leftBehind.countAll();
        while (Waits.sleep(Intervals.BEAT)) {
            members.sites().find().ifPresent(site -> {
                look(site);
                tidy(site);
            });
        }
    }

    private void tidy(Site site) {
        Instant now = members.clock().instant();
        if (site.role() == Role.WRITES && tidied.plus(TIDYING).isBefore(now)) {
            tidied = now;
            try {
                leftBehind.forgetChanges();
            } catch (IOException | ObjectStoreException e) {
                LOG.debug("cannot check for left-behind writes now", e);
            }
        }
    }

    private void look(Site site) {
        Instant late = members.clock().instant().minus(members.rpo());
        if (site.role() == Role.RESTORED) {
            alarms.raise(subject(site), SiteRoles.restored(site));
            return;
        }
        roles.divergence().ifPresentOrElse(problem -> alarms.raise(ofTimeline(site), problem),
                () -> alarms.clear(ofTimeline(site)));
        lookAtTargets(site);
        lookAtFunctions(site);
        lookAtLeft(site);
        lookAtRefused(site, late);
        settings.problem().ifPresentOrElse(problem -> alarms.raise(ofSettings(site), problem),
                () -> alarms.clear(ofSettings(site)));
        if (begun.isBefore(late)) {
            lookAtOther(site, late);
            lookAtLate(site, late);
        }
    }

    private void lookAtOther(Site site, Instant late) {
        Optional<String> silent = silence.longerThan(members.rpo(), site);
        if (silent.isPresent()) {
            alarms.raise(subject(site), silent.get());
        } else if (roles.complete().isBefore(late)) {
            alarms.raise(subject(site), (roles.complete().equals(Instant.EPOCH)
                    ? "the secondary has not received everything yet"
                    : "the secondary is complete up to " + SiteRoles.second(roles.complete()) + " only")
                    + "; spillway site status shows why");
        } else {
            alarms.clear(subject(site));
        }
    }

    private void lookAtLate(Site site, Instant late) {
        long waiting = replicator.lateSince(late);
        if (waiting > 0) {
            alarms.raise(ofLate(site), waiting + " or more objects are missing their data at the secondary; spillway site status lists them and the reasons");
        } else {
            alarms.clear(ofLate(site));
        }
    }

    /** The recovery point does not wait for such a bucket, so the alarm for lag stays quiet. */
    private void lookAtRefused(Site site, Instant late) {
        List<String> names = site.role() == Role.WRITES ? replicator.refusedNames() : List.of();
        if (names.isEmpty()) {
            accepted = members.clock().instant();
            alarms.clear(ofBuckets(site));
        } else if (accepted.isBefore(late)) {
            alarms.raise(ofBuckets(site), "the secondary does not accept bucket " + names.getFirst()
                    + (names.size() == 1 ? "" : " and " + (names.size() - 1) + " more")
                    + "; spillway site status shows why");
        }
    }

    /** The primary needs write access to the targets, because it maintains their objects. */
    private void lookAtTargets(Site site) {
        List<String> names = site.role() == Role.WRITES ? members.targets().readOnly() : List.of();
        if (names.isEmpty()) {
            alarms.clear(ofTargets(site));
        } else {
            alarms.raise(ofTargets(site), "this site is the primary but has read-only access to "
                    + String.join(", ", names)
                    + ", so nothing moves there and deleted objects are not removed. Take over each with: spillway target take-over "
                    + names.getFirst());
        }
    }

    private void lookAtFunctions(Site site) {
        if (site.role() == Role.WRITES && replicator.withholdsFunctions()) {
            alarms.raise(ofFunctions(site), "the standby is below format level 24 and runs no functions, so it serves"
                    + " objects that a get: function would redact or refuse; keep clients away from it, upgrade it,"
                    + " and run there: spillway cluster upgrade finish");
        } else {
            alarms.clear(ofFunctions(site));
        }
    }

    private void lookAtLeft(Site site) {
        long here = leftBehind.counted();
        long there = site.role() == Role.WRITES ? leftBehind.countedThere() : 0;
        DivergentChange.Count changes = leftBehind.changes().total();
        if (changes.all() > 0) {
            alarms.raise(ofLeft(site),
                    "the former primary had not replicated " + (here + there) + " objects and " + changes.all()
                            + " metadata changes"
                            + (changes.unmerged() == 0
                                    ? ""
                                    : ", including " + changes.unmerged()
                                            + " locks or exemptions that are not in force yet")
                            + "; see them with: spillway site left-behind list, then take or drop them");
        } else if (here + there > 0) {
            alarms.raise(ofLeft(site), here + there + " objects were written "
                    + (there == 0 ? "only here before the other site" : "only at the other site before this one")
                    + " was promoted; see them with: spillway site left-behind list, then take or drop them");
        } else {
            alarms.clear(ofLeft(site));
        }
    }

    /** Clears all alarms of a site that is no longer monitored, which would otherwise stay forever. */
    void clear(Site site) {
        alarms.clear(subject(site));
        alarms.clear(ofLate(site));
        alarms.clear(ofBuckets(site));
        alarms.clear(ofLeft(site));
        alarms.clear(ofFunctions(site));
        alarms.clear(ofTargets(site));
        alarms.clear(ofTimeline(site));
        alarms.clear(ofSettings(site));
    }

    private static String subject(Site site) {
        return "site " + site.name();
    }

    private static String ofLate(Site site) {
        return subject(site) + ", late objects";
    }

    private static String ofBuckets(Site site) {
        return subject(site) + ", buckets";
    }

    private static String ofTargets(Site site) {
        return subject(site) + ", targets";
    }

    private static String ofFunctions(Site site) {
        return subject(site) + ", functions";
    }

    private static String ofLeft(Site site) {
        return subject(site) + ", left behind";
    }

    private static String ofSettings(Site site) {
        return subject(site) + ", settings";
    }

    private static String ofTimeline(Site site) {
        return subject(site) + ", timeline";
    }
}
