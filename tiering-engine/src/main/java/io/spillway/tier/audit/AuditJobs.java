package io.spillway.tier.audit;

import java.time.Duration;
import java.util.Collection;

import io.spillway.cluster.api.job.JobOrder;
import io.spillway.cluster.api.job.RecurringJobs;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.tier.target.Targets;

/** Runs the audit of each target as a recurring job, one target at a time. */
public final class AuditJobs extends RecurringJobs {
    private static final String KIND = "audit:";

    private final Auditor auditor;
    private final Targets targets;

    AuditJobs(Auditor auditor, AuditPorts ports) {
        super("audit", new Host(ports.texts(), ports.ourTurn(), ports.time()));
        this.auditor = auditor;
        this.targets = ports.targets();
    }

    public static String id(String target) {
        return KIND + target;
    }

    @Override
    protected Collection<String> ids() {
        return targets.names().stream().map(AuditJobs::id).toList();
    }

    @Override
    protected Duration interval(String id) {
        return Auditor.LOOK;
    }

    @Override
    protected boolean admits(JobOrder job) {
        return super.admits(job) && runs().isEmpty();
    }

    /** At shutdown, a call to a target that hangs must end. */
    @Override
    protected boolean interrupts() {
        return !isStarted();
    }

    @Override
    protected void pass(String id, Throttle throttle) throws ObjectStoreException, InterruptedException {
        auditor.look(id.substring(KIND.length()), throttle::isStopped);
    }
}
