package io.spillway.appliance.node;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.tier.audit.Auditor;
import io.spillway.tier.restore.RestoreReport;
import io.spillway.tiering.targets.PackCheck;

/**
 * What a restored node lacks in its targets.
 *
 * @param missing targets that hold its bytes or garbage, and of which it has no record
 * @param doubtful by target, the buckets with a missing or damaged pack
 * @param paired whether the node had a second site
 */
record TargetFindings(List<RebuildResult.Target> missing, Map<String, List<String>> doubtful, PackCheck.Coverage packs,
        boolean paired) {
    /** Compares the restored buckets with the targets' listings. */
    static TargetFindings check(StateStore stateStore, RemoteObjects objects, TargetRecords records, PackCheck packs,
            RestoreReport report, boolean paired) {
        Map<String, List<String>> doubtful = findBucketsWithBadPacks(stateStore, objects, records, packs,
                report.rebuilt().containers());
        return new TargetFindings(expandPairs(report.others()).filter(other -> records.find(other.name())
                .filter(record -> record.fingerprint().equals(other.fingerprint())).isEmpty()).toList(), doubtful,
                packs.coverage(), paired);
    }

    private static Map<String, List<String>> findBucketsWithBadPacks(StateStore stateStore, RemoteObjects objects,
            TargetRecords records,
            PackCheck packs,
            List<RebuildResult.Container> buckets) {
        Map<String, Set<ContainerRef>> audited = new HashMap<>();
        records.list().forEach(target -> audited.put(target.name(), Auditor.suspectContainers(stateStore,
                target)));
        Map<String, List<String>> doubtful = new TreeMap<>();
        for (RebuildResult.Container bucket : buckets) {
            Set<String> names = new HashSet<>();
            audited.entrySet().stream().filter(target -> target.getValue().contains(bucket.ref()))
                    .forEach(target -> names.add(target.getKey()));
            packs.targetsWithBadPacks(objects, bucket.ref(), bucket.name().value())
                    .forEach(target -> names.addAll(TargetRecords.members(target)));
            names.forEach(
                    target -> doubtful.computeIfAbsent(target, _ -> new ArrayList<>()).add(bucket.name().value()));
        }
        return doubtful;
    }

    /** Expands each pair into its two targets, so that a missing one is reported even if its mirror is readable. */
    private static Stream<RebuildResult.Target> expandPairs(List<RebuildResult.Target> pointed) {
        Map<RebuildResult.Target, Long> versions = new LinkedHashMap<>();
        for (RebuildResult.Target target : pointed) {
            List<String> names = TargetRecords.members(target.name());
            List<String> fingerprints = TargetRecords.members(target.fingerprint());
            for (int i = 0; i < names.size(); i++) {
                versions.merge(new RebuildResult.Target(names.get(i), fingerprints.get(i), 0), target.versions(),
                        Long::sum);
            }
        }
        return versions.entrySet().stream().map(target -> new RebuildResult.Target(target.getKey().name(),
                target.getKey().fingerprint(), target.getValue()));
    }
}
