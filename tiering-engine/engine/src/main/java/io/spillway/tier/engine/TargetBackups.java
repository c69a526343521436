package io.spillway.tier.engine;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.tier.audit.Auditor;
import io.spillway.tier.backup.BackupCheck;
import io.spillway.tier.backup.BackupMaker;
import io.spillway.tier.backup.BackupReport;
import io.spillway.tier.backup.BackupsAfterMoves;
import io.spillway.tier.backup.FullBackup;
import io.spillway.tier.targets.TargetCircuitBreaker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Backs up the metadata to targets, and checks that those backups are still there. */
public final class TargetBackups {
    private static final Logger LOG = LoggerFactory.getLogger(TargetBackups.class);

    private final TieringPorts ports;
    private final BackupMaker backups;
    private final BackupCheck backupCheck;
    private final Auditor auditor;
    private final TargetCircuitBreaker breaker;
    private final AlarmBook alarms;
    private volatile boolean started;

    TargetBackups(TieringPorts ports, BackupMaker backups, BackupCheck backupCheck, Auditor auditor,
            TargetCircuitBreaker breaker, AlarmBook alarms) {
        this.ports = ports;
        this.backups = backups;
        this.backupCheck = backupCheck;
        this.auditor = auditor;
        this.breaker = breaker;
        this.alarms = alarms;
    }

    /**
     * Backs up all metadata to a target, for disaster recovery.
     *
     * @param progressListener receives the report after each bucket
     * @return empty if the target does not exist or cannot be opened
     */
    public Optional<BackupReport> backUp(String targetName, Consumer<BackupReport> progressListener) {
        AlarmSubject subject = AlarmKind.BACKUPS_OUTDATED.of(targetName);
        try {
            Optional<BackupReport> report = ports.targets().find(targetName)
                    .map(target -> new FullBackup(ports.directory().backups(), backups, target, progressListener)
                            .run());
            Optional<String> problem = report.isEmpty()
                    ? Optional.of("the target cannot be opened now")
                    : report.get().problem();
            problem.ifPresentOrElse(why -> alarms.raise(subject, "are not up to date: " + why),
                    () -> alarms.clear(subject));
            return report;
        } catch (CancellationException stopped) {
            throw stopped;
        } catch (RuntimeException e) {
            alarms.raise(subject, "are not up to date because of an internal error; the log has more: " + e);
            throw e;
        }
    }

    /** Renews the backups that repair, balancing or a conversion on this node has outdated. */
    public void backUpMovedChunks() {
        new BackupsAfterMoves(ports.directory().backups(), backups, ports.targets(), breaker).run();
    }

    /** Backs up accounts and settings to a target, without the buckets. */
    public void backUpSettings(String target) throws ObjectStoreException, CloudException, IOException {
        var _ = backups.backUpNamespace(
                ports.targets().find(target).orElseThrow(() -> new IOException("it cannot be opened now")));
    }

    /** Makes the checks of backups that are due, and waits for them. */
    public void checkBackups() throws InterruptedException {
        startBackupChecks();
        backupCheck.awaitRunning();
    }

    /** Lists the backups and wrapped keys of these targets now, and replaces what is missing. */
    public void checkBackups(Collection<String> targets, Duration timeout) throws InterruptedException {
        // The engine waits for an unfinished restore, and must write no backup before that.
        if (started) {
            backupCheck.checkNow(targets, timeout);
        }
    }

    void startBackupChecks() {
        if (ports.node().leadership().isLeader()) {
            auditor.wakeSuspectTargets();
            backupCheck.startDue(ports.policies().inForce().stream()
                    .flatMap(version -> version.policy().protect().target().stream()).collect(Collectors.toSet()));
            try {
                auditor.reportCorruptReads();
            } catch (ObjectStoreException e) {
                LOG.warn("The alarms for corrupt reads cannot be raised now; retrying shortly: {}", e.getMessage());
            }
        }
    }

    /** Permits checks on request. The loop calls it when it starts. */
    void start() {
        started = true;
    }

    /** Lets large buckets be backed up before their turn. */
    void expedite() {
        backups.expedite();
    }

    void stop() {
        backupCheck.close();
        backups.stop();
    }
}
