package io.spillway.replication;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.Depth;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.registry.SyncRecord;
import io.spillway.replication.failover.FailoverDrill;
import io.spillway.replication.failover.SiteRoles;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.protocol.Message.Response;
import io.spillway.replication.settings.SettingsSync;
import io.spillway.replication.site.Intervals;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.Assessed;
import io.spillway.replication.status.DrillReport;
import io.spillway.replication.status.VerificationReport;

/** Gathers the secondary's evidence for a drill or a verification, whichever site that is, and has it judged. */
final class ReadinessChecks {
    private static final String VERDICT_ROW = "drill-passed";

    private final SiteContext siteContext;
    private final SiteRoles roles;
    private final SiteAssessor assessor;
    private final FailoverDrill drill;
    private final SettingsSync settings;
    private final PeerOutageAlarm outageAlarm;
    private final Link link;
    private final SyncRecord record;

    ReadinessChecks(SiteContext siteContext, SiteRoles roles, SiteAssessor assessor, FailoverDrill drill,
            SettingsSync settings, PeerOutageAlarm outageAlarm, Link link) {
        this.siteContext = siteContext;
        this.roles = roles;
        this.assessor = assessor;
        this.drill = drill;
        this.settings = settings;
        this.outageAlarm = outageAlarm;
        this.link = link;
        this.record = new SyncRecord(siteContext.directory(), siteContext.namespace());
    }

    Assessed<DrillReport> drill(List<String> accepted, Depth depth) throws IOException {
        DrillReport report = assessor.complete(roles.site().role() == Role.FOLLOWS
                ? drill.run(roles.recoveryPoint(), depth)
                : askSecondary(Optional.empty(), depth), settings.differences());
        Assessment assessment = assessor.assessDrill(report, depth).accepting(accepted);
        try {
            record.put(VERDICT_ROW, Optional.of(Boolean.toString(assessment.holds())));
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        return new Assessed<>(report, assessment);
    }

    Optional<Boolean> lastDrillPassed() {
        return record.find(VERDICT_ROW).map(Boolean::parseBoolean);
    }

    /** Runs at the primary. Equal metadata proves nothing about objects whose bytes either site knows to be lost. */
    Assessment assess(VerificationReport report, Depth depth) throws IOException {
        return assessor.assessVerification(report, askSecondary(Optional.of(true), depth), depth);
    }

    private DrillReport askSecondary(Optional<Boolean> knownLosses, Depth depth) throws IOException {
        var request = new Message.BeginDrill(siteContext.random().nextLong(), knownLosses, Optional.of(depth));
        return outageAlarm.runWithPeer(roles.site(), () -> poll(request));
    }

    private DrillReport poll(Message.BeginDrill request) throws IOException {
        while (true) {
            switch (link.send(request)) {
                case Message.DrillResult(Optional<DrillReport> certificate) when certificate.isPresent() -> {
                    return certificate.get();
                }
                case Message.DrillResult _ -> {
                    if (!Waits.sleep(Intervals.POLL)) {
                        throw new IOException("the appliance is shutting down");
                    }
                }
                case Message.Failed(String reason) -> throw new IOException(reason);
                case Response other -> throw new IOException("the other site answered " + other);
            }
        }
    }
}
