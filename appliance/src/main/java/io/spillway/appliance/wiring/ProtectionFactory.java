package io.spillway.appliance.wiring;

import java.time.Clock;
import java.util.Optional;

import io.micronaut.context.annotation.Factory;
import io.spillway.appliance.protect.ProtectionReport;
import io.spillway.appliance.protect.ProtectionSurvey;
import io.spillway.appliance.recovery.RecoveryReport;
import io.spillway.appliance.recovery.RecoveryTestJobs;
import io.spillway.cluster.datadirectory.DataDirectory;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.keys.AccountKeys;
import io.spillway.replication.SitePairs;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.recall.Recalls;
import jakarta.inject.Singleton;

/** Assembles the reports on what a restore would return. */
@Factory
public final class ProtectionFactory {
    @Singleton
    ProtectionReport report(TieringEngine engine, PolicyRegistry policies, Recalls recalls, Clock clock,
            Optional<DataDirectory> directory, AccountKeys keys, Optional<SitePairs> pairs) {
        return new ProtectionReport(engine, policies, recalls, clock, directory, keys, pairs);
    }

    @Singleton
    ProtectionSurvey survey(ProtectionReport report, Clock clock) {
        return new ProtectionSurvey(report, clock);
    }

    @Singleton
    RecoveryReport recovery(TieringEngine engine, ProtectionReport protection, ProtectionSurvey survey,
            RecoveryTestJobs tests, NodeIdentity identity, Clock clock) {
        return new RecoveryReport(engine, protection, survey, tests, identity, clock);
    }
}
