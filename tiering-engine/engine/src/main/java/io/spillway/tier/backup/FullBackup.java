package io.spillway.tier.backup;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.line.meter.Work;
import io.spillway.tier.backup.BackupReport.Failure;
import io.spillway.tier.backup.BackupReport.Outcome;
import io.spillway.tier.targets.Target;

/**
 * Backs up every active container to one target, and the namespace last so that it lists all backed-up containers. An
 * instance serves one run on one thread.
 */
public final class FullBackup {
    private static final int PAGE_SIZE = 200;
    /** A small bucket's backup is mostly round trips. Each may hold a MiB of memory. */
    private static final int MAX_CONCURRENT_BACKUPS = 16;

    private final ContainerBackups containers;
    private final BackupMaker maker;
    private final Target target;
    private final Consumer<BackupReport> progressListener;
    private final List<Failure> failures = new ArrayList<>();
    /** The running backups. Each returns an update to the report, which the main thread applies in order. */
    private final Queue<BackgroundRequest<Runnable>> runningBackups = new ArrayDeque<>();
    private long uploadedCount;
    private long unchangedCount;
    private long bytes;
    private long remainingContainers;

    /** @param progressListener receives the report after each container */
    public FullBackup(ContainerBackups containers, BackupMaker maker, Target target,
            Consumer<BackupReport> progressListener) {
        this.progressListener = progressListener;
        this.containers = containers;
        this.maker = maker;
        this.target = target;
    }

    /** Runs the backup. An unreadable container is reported and skipped; a target failure ends the run. */
    public BackupReport run() {
        return report(backUpAll());
    }

    private BackupReport report(Outcome end) {
        return new BackupReport(target.name(), uploadedCount, unchangedCount, bytes, failures, end);
    }

    private Outcome backUpAll() {
        try {
            BackupListing listing = maker.listing(target);
            List<ContainerRef> page = containers.containers(Optional.empty(), PAGE_SIZE);
            remainingContainers = countFrom(page);
            while (!page.isEmpty()) {
                for (ContainerRef container : page) {
                    startContainerBackup(container, listing);
                    remainingContainers--;
                }
                page = containers.containers(Optional.of(page.getLast()), PAGE_SIZE);
            }
            awaitAllBut(0);
            if (failures.isEmpty() && NamespaceName.DEFAULT.contains(target.name())) {
                maker.clearBucketAlarms();
            }
            recordUploadedBytes(maker.backUpNamespace(target).object().length());
            return new Outcome.Completed();
        } catch (CloudException | IOException | ObjectStoreException e) {
            return new Outcome.Stopped(String.valueOf(e.getMessage()));
        } finally {
            runningBackups.forEach(BackgroundRequest::close);
        }
    }

    private void startContainerBackup(ContainerRef container, BackupListing listing) throws CloudException,
            IOException {
        try {
            if (!maker.belongsIn(target, container)) {
                return;
            }
            if (target.members().size() == 1 && maker.isUpToDate(container, target, listing)) {
                unchangedCount++;
                progressListener.accept(report(new Outcome.Completed()));
            } else {
                awaitAllBut(MAX_CONCURRENT_BACKUPS - 1);
                runningBackups.add(new BackgroundRequest<>(() -> backUp(container)));
            }
        } catch (ObjectStoreException e) {
            recordFailure(container, e);
        }
    }

    private Runnable backUp(ContainerRef container) throws CloudException, IOException {
        try {
            Backup backup = target.members().size() == 1
                    ? maker.backUpInFull(container, target)
                    : maker.backUp(container, target);
            return () -> recordBackup(backup);
        } catch (ObjectStoreException e) {
            return () -> recordFailure(container, e);
        }
    }

    private void awaitAllBut(int left) throws CloudException, IOException {
        while (runningBackups.size() > left) {
            runningBackups.remove().get().run();
            progressListener.accept(report(new Outcome.Completed()));
        }
    }

    private void recordFailure(ContainerRef container, ObjectStoreException e) {
        // A lost bucket has its own alarm, and no retry would help.
        if (!(e instanceof ObjectStoreException.Damaged damaged && damaged.isLostBucket())) {
            failures.add(new Failure(maker.bucketName(container), String.valueOf(e.getMessage())));
        }
    }

    private void recordBackup(Backup backup) {
        switch (backup) {
            case Backup.Sent(var object) -> {
                uploadedCount++;
                recordUploadedBytes(object.length());
            }
            case Backup.Unchanged _ -> unchangedCount++;
        }
    }

    private long countFrom(List<ContainerRef> first) throws ObjectStoreException {
        long count = first.size();
        for (List<ContainerRef> page = first; page.size() == PAGE_SIZE; count += page.size()) {
            page = containers.containers(Optional.of(page.getLast()), PAGE_SIZE);
        }
        return count;
    }

    /** A backup's size is known only once it is made, so the remaining buckets count as the average so far. */
    private void recordUploadedBytes(long length) {
        bytes += length;
        Work.recordCompleted(0, length);
        Work.setRemainingBytes(
                bytes / Math.max(1, uploadedCount + unchangedCount) * (remainingContainers + runningBackups.size()));
    }
}
