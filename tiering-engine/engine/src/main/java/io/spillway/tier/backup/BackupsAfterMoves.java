package io.spillway.tier.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.TargetCircuitBreaker;
import io.spillway.tier.targets.Targets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the backups of buckets whose chunks have moved: a restore finds moved chunks only on the volumes of its own
 * machine.
 */
public record BackupsAfterMoves(ContainerBackups containers, BackupMaker maker, Targets targets,
        TargetCircuitBreaker breaker) {
    /** Balancing continues for hours, and each round costs a backup of each bucket that it has touched. */
    public static final Duration INTERVAL = Duration.ofMinutes(5);
    private static final Logger LOG = LoggerFactory.getLogger(BackupsAfterMoves.class);

    public void run() {
        for (ContainerRef bucket : List.copyOf(containers.outdatedByMoves())) {
            containers.outdatedByMoves().remove(bucket);
            try {
                for (ContainerBackups.Recorded backup : containers.latestBackups(bucket)) {
                    Optional<Target> target = targets.find(backup.object().target());
                    if (target.isPresent() && !backup.complete()) {
                        renewBackup(bucket, target.get());
                    }
                }
            } catch (ObjectStoreException e) {
                LOG.warn("the moved chunks of bucket {} wait for the scheduled backup: {}", bucket, e.getMessage());
            }
        }
    }

    private void renewBackup(ContainerRef bucket, Target target) throws ObjectStoreException {
        try {
            if (breaker.admits(target)) {
                Backup _ = maker.backUp(bucket, target);
                return;
            }
        } catch (CloudException | IOException e) {
            LOG.warn("bucket {} was not backed up to target {} after its chunks moved; retrying: {}", bucket,
                    target.name(), e.getMessage());
        }
        containers.outdatedByMoves().add(bucket);
    }
}
