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
import io.spillway.tier.backup.BackupReport.End;
import io.spillway.tier.backup.BackupReport.Failure;
import io.spillway.tier.target.Target;

/**
 * Backs up every active container to one target, and the namespace last so that it lists all backed-up containers. An
 * instance serves one run on one thread.
 */
public final class FullBackup {
    private static final int PAGE = 200;
    /** A small bucket's backup is mostly round trips. Each may hold a MiB of memory. */
    private static final int AT_ONCE = 16;

    private final ContainerBackups containers;
    private final BackupMaker maker;
    private final Target target;
    private final Consumer<BackupReport> soFar;
    private final List<Failure> failures = new ArrayList<>();
    /** The running backups. Each returns an update to the report, which the main thread applies in order. */
    private final Queue<Overlapped<Runnable>> running = new ArrayDeque<>();
    private long sent;
    private long unchanged;
    private long bytes;
    private long unseen;

    /** @param soFar receives the report after each container */
    public FullBackup(ContainerBackups containers, BackupMaker maker, Target target, Consumer<BackupReport> soFar) {
        this.soFar = soFar;
        this.containers = containers;
        this.maker = maker;
        this.target = target;
    }

    /** Runs the backup. An unreadable container is reported and skipped; a target failure ends the run. */
    public BackupReport run() {
        return report(end());
    }

    private BackupReport report(End end) {
        return new BackupReport(target.name(), sent, unchanged, bytes, failures, end);
    }

    private End end() {
        try {
            BackupListing listing = maker.listing(target);
            List<ContainerRef> page = containers.containers(Optional.empty(), PAGE);
            unseen = countFrom(page);
            while (!page.isEmpty()) {
                for (ContainerRef container : page) {
                    container(container, listing);
                    unseen--;
                }
                page = containers.containers(Optional.of(page.getLast()), PAGE);
            }
            awaitAllBut(0);
            if (failures.isEmpty() && NamespaceName.DEFAULT.contains(target.name())) {
                maker.allMade();
            }
            arrived(maker.backUpNamespace(target).object().length());
            return new End.Reached();
        } catch (CloudException | IOException | ObjectStoreException e) {
            return new End.Stopped(String.valueOf(e.getMessage()));
        } finally {
            running.forEach(Overlapped::close);
        }
    }

    private void container(ContainerRef container, BackupListing listing) throws CloudException, IOException {
        try {
            if (!maker.belongsIn(target, container)) {
                return;
            }
            if (target.members().size() == 1 && maker.isUpToDate(container, target, listing)) {
                unchanged++;
                soFar.accept(report(new End.Reached()));
            } else {
                awaitAllBut(AT_ONCE - 1);
                running.add(new Overlapped<>(() -> backUp(container)));
            }
        } catch (ObjectStoreException e) {
            failed(container, e);
        }
    }

    private Runnable backUp(ContainerRef container) throws CloudException, IOException {
        try {
            Backup backup = target.members().size() == 1
                    ? maker.backUpInFull(container, target)
                    : maker.backUp(container, target);
            return () -> count(backup);
        } catch (ObjectStoreException e) {
            return () -> failed(container, e);
        }
    }

    private void awaitAllBut(int left) throws CloudException, IOException {
        while (running.size() > left) {
            running.remove().get().run();
            soFar.accept(report(new End.Reached()));
        }
    }

    private void failed(ContainerRef container, ObjectStoreException e) {
        // A lost bucket has its own alarm, and no retry would help.
        if (!(e instanceof ObjectStoreException.Damaged damaged && damaged.isLostBucket())) {
            failures.add(new Failure(maker.name(container), String.valueOf(e.getMessage())));
        }
    }

    private void count(Backup backup) {
        switch (backup) {
            case Backup.Sent(var object) -> {
                sent++;
                arrived(object.length());
            }
            case Backup.Unchanged _ -> unchanged++;
        }
    }

    private long countFrom(List<ContainerRef> first) throws ObjectStoreException {
        long count = first.size();
        for (List<ContainerRef> page = first; page.size() == PAGE; count += page.size()) {
            page = containers.containers(Optional.of(page.getLast()), PAGE);
        }
        return count;
    }

    /** A backup's size is known only once it is made, so the remaining buckets count as the average so far. */
    private void arrived(long length) {
        bytes += length;
        Work.arrived(0, length);
        Work.expect(bytes / Math.max(1, sent + unchanged) * (unseen + running.size()));
    }
}
