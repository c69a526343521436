package io.spillway.tier.audit;

import java.time.Duration;
import java.util.Collection;

import io.spillway.cluster.api.job.RecurringJobSettings;
import io.spillway.cluster.api.job.RecurringJobs;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.tier.targets.Targets;

/** Runs the audit of each target as a recurring job, one target at a time. */
public final class AuditJobs extends RecurringJobs {
    private static final String ID_PREFIX = "audit:";

    private final Auditor auditor;
    private final Targets targets;

    AuditJobs(Auditor auditor, AuditPorts ports) {
        super("audit", new Host(ports.stateStore(), ports.isLeader(), ports.time()));
        this.auditor = auditor;
        this.targets = ports.targets();
    }

    public static String id(String target) {
        return ID_PREFIX + target;
    }

    @Override
    protected Collection<String> jobIds() {
        return targets.names().stream().map(AuditJobs::id).toList();
    }

    @Override
    protected Duration interval(String id) {
        return Auditor.POLL_INTERVAL;
    }

    @Override
    protected boolean mayStart(RecurringJobSettings job) {
        return super.mayStart(job) && runs().isEmpty();
    }

    /** At shutdown, a call to a target that hangs must end. */
    @Override
    protected boolean interruptsOnStop() {
        return !isStarted();
    }

    @Override
    protected void runPass(String id, Throttle throttle) throws ObjectStoreException, InterruptedException {
        auditor.runDueAudits(id.substring(ID_PREFIX.length()), throttle::isStopped);
    }
}
