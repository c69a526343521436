package io.spillway.appliance.job;

import java.time.Instant;
import java.util.List;

import io.micronaut.context.annotation.Requires;
import io.spillway.appliance.recovery.RecoveryTestJobs;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.membership.ClusterMembership;
import jakarta.inject.Singleton;

/** The tests of recovery from each target. */
@Singleton
@Requires(beans = ClusterMembership.class)
record RecoveryTestSource(RecoveryTestJobs tests) implements JobSource {
    static final String KIND = "recovery-test";

    @Override
    public List<String> kinds() {
        return List.of(KIND);
    }

    @Override
    public List<JobView> list(NamespaceName namespace) {
        return tests.list().stream().filter(test -> namespace.contains(test.target()))
                .map(test -> JobView.of(tests, test, test.id(), KIND, "from " + NamespaceName.local(test.target()))
                        .withProgress(test.findings().read(), "version").addFailures(test.findings().firstFailures())
                        .withAssessment(test.assess(Instant.now())))
                .toList();
    }

    @Override
    public List<JobView> listUnreadableJobs() {
        return JobView.forUnreadableRows(tests, KIND);
    }
}
