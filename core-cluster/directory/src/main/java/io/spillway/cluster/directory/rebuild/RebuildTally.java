package io.spillway.cluster.directory.rebuild;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.restore.DirectoryRebuild.LostObjectListener;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.cluster.directory.container.backup.AvailableVolumes;
import io.spillway.cluster.directory.container.backup.ContainerRestore.BackupSummary;
import io.spillway.cluster.directory.container.backup.ContainerRestore.Fate;
import io.spillway.cluster.directory.container.backup.ContainerRestore.RestoreResult;
import io.spillway.cluster.directory.container.backup.ContainerSurvey;

/** Accumulates the report of a rebuild, file by file. */
final class RebuildTally {
    private final AvailableVolumes availableVolumes;
    private final LostObjectListener lostListener;
    private final List<RebuildResult.Container> containers = new ArrayList<>();
    private final Set<VolumeId> volumes = new HashSet<>();
    private final Map<TargetName, Long> targets = new HashMap<>();
    private long newestTerm;
    private long lost;
    private long lostBytes;
    private long abortedUploads;

    private record TargetName(String name, String fingerprint) {}

    RebuildTally(AvailableVolumes availableVolumes, LostObjectListener lostListener) {
        this.availableVolumes = availableVolumes;
        this.lostListener = lostListener;
    }

    void add(BackupSummary file, Fate fate, RestoreResult refitted, ContainerSurvey survey, String target, Instant made)
            throws IOException {
        newestTerm = Math.max(newestTerm, survey.newestTerm());
        volumes.addAll(survey.volumes());
        survey.reportTargets((name, fingerprint, versions) -> targets.merge(new TargetName(name, fingerprint), versions,
                Long::sum));
        survey.reportLostObjects(file.name(), availableVolumes, object -> {
            lost++;
            lostBytes += object.size();
            lostListener.onLost(object);
        });
        abortedUploads += refitted.abortedUploads();
        if (fate == Fate.STAYS) {
            containers.add(new RebuildResult.Container(file.ref(), file.account(), file.name(), refitted.lastChange(),
                    refitted.usage().objects() + refitted.usage().former(),
                    refitted.usage().bytes() + refitted.usage().formerBytes(), target, made, refitted.protection()));
        }
    }

    long newestTerm() {
        return newestTerm;
    }

    RebuildResult toReport(List<RebuildResult.Finding> findings, RebuildResult.Dropped dropped) {
        Set<VolumeId> lostVolumes = new HashSet<>(volumes);
        lostVolumes.removeAll(availableVolumes.ids());
        long objects = containers.stream().mapToLong(RebuildResult.Container::objects).sum();
        long bytes = containers.stream().mapToLong(RebuildResult.Container::bytes).sum();
        return new RebuildResult(
                containers.stream().sorted(Comparator.comparing(container -> container.name().value())).toList(),
                new RebuildResult.Totals(objects, bytes, lost, lostBytes, abortedUploads), findings, lostVolumes,
                targets.entrySet().stream()
                        .map(entry -> new RebuildResult.Target(entry.getKey().name(), entry.getKey().fingerprint(),
                                entry.getValue()))
                        .sorted(Comparator.comparing(RebuildResult.Target::name)).toList(),
                dropped);
    }
}
