package io.spillway.replication;

import java.io.IOException;
import java.util.List;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.SiteClaims;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.failover.SiteRoles;
import io.spillway.replication.failover.SwitchoverCheck;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.settings.SettingsSync;
import io.spillway.replication.status.SettingDifference;
import io.spillway.replication.stream.BucketAnnouncer;

/** Promotes this site, or steps down for the other, unless that would cause a loss that nobody has accepted. */
record Promotions(SiteRoles roles, SiteAssessor assessor, SettingsSync settings, BucketAnnouncer announcer,
        SwitchoverCheck switchoverCheck) {
    Assessment promoteByForce(List<String> accepted) throws IOException {
        Site before = roles.site();
        List<SettingDifference> differences = settings.differences();
        roles.promoteByForce();
        // Clients need not wait for the search. A primary that only renews its epoch gains no loss.
        List<String> lost = before.role() == Role.FOLLOWS ? assessor.findLostObjects(roles.site()) : List.of();
        return assess(before, differences, lost, accepted);
    }

    Assessment switchOver(Message.SwitchoverMode terms, List<String> accepted) throws IOException {
        roles.requireSecondary();
        Site before = roles.site();
        List<String> lost = assessor.findLostObjects(before);
        List<SettingDifference> differences = settings.differences();
        // If the primary is unreachable, skip this check: the switchover then fails and suggests --lost.
        if (roles.isPeerReachable()) {
            assessor.requireNoLoss(before, differences, lost, accepted);
        }
        try {
            roles.switchOver(terms, accepted);
        } catch (IOException e) {
            if (roles.site().role() == Role.FOLLOWS && roles.isPeerReachable()) {
                // The late objects that the switchover has waited for count as stuck by now, and are named.
                assessor.requireNoStuckObjects(before, accepted);
            }
            throw e;
        }
        return assess(before, differences, lost, accepted);
    }

    private Assessment assess(Site before, List<SettingDifference> differences, List<String> lost,
            List<String> accepted) throws IOException {
        return assessor.assessPromotion(before, differences, lost).require(SiteClaims.PRIMARY,
                roles.site().role() == Role.WRITES, "site " + before.name() + " has been promoted again")
                .accepting(accepted);
    }

    /** Runs at the primary. The secondary has checked its request too, but may not know of the latest buckets. */
    void decideSwitchover(Message.SwitchoverRequest request) throws IOException, ObjectStoreException {
        announcer.announce(roles.site());
        assessor.findRefusal(request).ifPresentOrElse(reason -> switchoverCheck.refuse(request, reason),
                () -> roles.beginSwitchover(request));
    }
}
