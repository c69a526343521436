package io.spillway.cluster.directory.rebuild;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.restore.DirectoryRebuild.LostObjectListener;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.cluster.directory.container.location.AvailableVolumes;
import io.spillway.cluster.directory.container.restore.ContainerRestore.BackupSummary;
import io.spillway.cluster.directory.container.restore.ContainerRestore.Fate;
import io.spillway.cluster.directory.container.restore.ContainerRestore.RestoreResult;
import io.spillway.cluster.directory.container.restore.ContainerSurvey;

/** Accumulates the report of a rebuild, file by file. */
final class RebuildTally {
    private final AvailableVolumes availableVolumes;
    private final List<RebuildResult.Container> containers = new ArrayList<>();
    private final Set<VolumeId> volumes = new HashSet<>();
    private final Map<TargetName, Long> targets = new HashMap<>();
    private long newestTerm;
    private long lost;
    private long lostBytes;
    private long abortedUploads;

    private record TargetName(String name, String fingerprint) {}

    /** Holds the result of preparing one container's file. A container that is deleted again is empty. */
    record Arrival(Optional<RebuildResult.Container> container, long abortedUploads) {
        static Arrival of(BackupSummary file, Fate fate, RestoreResult refitted, StagedContainers.Backup backup) {
            Usage usage = refitted.usage();
            return new Arrival(Optional.of(new RebuildResult.Container(file.ref(), file.account(), file.name(),
                    refitted.lastChange(), usage.objects() + usage.former(), usage.bytes() + usage.formerBytes(),
                    backup.object().target(), backup.made(), refitted.protection())).filter(_ -> fate == Fate.STAYS),
                    refitted.abortedUploads());
        }
    }

    /** Holds the result of scanning one container's file. */
    record Scan(long newestTerm, Set<VolumeId> volumes, List<RebuildResult.Target> targets, long lost, long lostBytes) {
        static Scan of(Path file, ContainerName name, AvailableVolumes available, LostObjectListener listener)
                throws IOException {
            try (ContainerSurvey survey = new ContainerSurvey(file)) {
                Map<TargetName, Long> targets = new HashMap<>();
                survey.reportTargets((target, fingerprint, versions) -> targets
                        .merge(new TargetName(target, fingerprint), versions, Long::sum));
                var lost = new LongSummaryStatistics();
                survey.reportLostObjects(name, available, object -> {
                    lost.accept(object.size());
                    listener.onLost(object);
                });
                return new Scan(survey.newestTerm(), survey.volumes(), toList(targets), lost.getCount(), lost.getSum());
            }
        }
    }

    RebuildTally(AvailableVolumes availableVolumes) {
        this.availableVolumes = availableVolumes;
    }

    void add(Arrival arrival, Scan scan) {
        newestTerm = Math.max(newestTerm, scan.newestTerm);
        volumes.addAll(scan.volumes);
        scan.targets.forEach(target -> targets.merge(new TargetName(target.name(), target.fingerprint()),
                target.versions(), Long::sum));
        lost += scan.lost;
        lostBytes += scan.lostBytes;
        abortedUploads += arrival.abortedUploads;
        arrival.container.ifPresent(containers::add);
    }

    private static List<RebuildResult.Target> toList(Map<TargetName, Long> targets) {
        return targets.entrySet().stream().map(
                entry -> new RebuildResult.Target(entry.getKey().name(), entry.getKey().fingerprint(),
                        entry.getValue()))
                .sorted(Comparator.comparing(RebuildResult.Target::name)).toList();
    }

    long newestTerm() {
        return newestTerm;
    }

    RebuildResult toReport(List<RebuildResult.Finding> findings, RebuildResult.Dropped dropped,
            List<RebuildResult.Unfinished> unfinished) {
        Set<VolumeId> lostVolumes = new HashSet<>(volumes);
        lostVolumes.removeAll(availableVolumes.ids());
        long objects = containers.stream().mapToLong(RebuildResult.Container::objects).sum();
        long bytes = containers.stream().mapToLong(RebuildResult.Container::bytes).sum();
        return new RebuildResult(
                containers.stream().sorted(Comparator.comparing(container -> container.name().value())).toList(),
                new RebuildResult.Totals(objects, bytes, lost, lostBytes, abortedUploads), findings, lostVolumes,
                toList(targets),
                dropped, unfinished);
    }
}
