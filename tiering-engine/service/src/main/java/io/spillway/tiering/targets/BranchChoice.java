package io.spillway.tiering.targets;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.owner.Owner;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.text.Plural;
import io.spillway.tier.timeline.BackupBranches;
import io.spillway.tiering.TierException;

/** The branch of backups that a restore reads, in the named target and in all others. */
final class BranchChoice {
    private final ClusterId cluster;
    private final Optional<String> wanted;
    private Optional<BackupBranches.Summary> chosen = Optional.empty();
    private List<BackupBranches.Summary> others = List.of();
    /** The targets that the restore has opened, by name. */
    private final Map<String, BackupBranches> targets = new HashMap<>();

    BranchChoice(ClusterId cluster, Optional<String> wanted) {
        this.cluster = cluster;
        this.wanted = wanted;
    }

    /**
     * Returns a view of a target that lists only the chosen branch. The named target must come first.
     *
     * @throws TierException if the target has several branches and the operator has named none of them
     */
    CloudStore view(String target, CloudStore store) throws TierException, CloudException {
        BackupBranches branches = new BackupBranches(store, cluster);
        targets.put(target, branches);
        if (chosen.isPresent()) {
            return branches.storeViewOf(branches.findMatchingBranch(chosen.get()));
        }
        if (wanted.isEmpty() && branches.all().size() == 1) {
            return store;
        }
        List<BackupBranches.Summary> found = branches.summarise();
        if (found.isEmpty() || wanted.isEmpty() && found.getFirst().branch().isCurrent()) {
            return store;
        }
        BackupBranches.Summary named = found.stream().filter(any -> wanted.equals(Optional.of(any.branch().name())))
                .findFirst().orElseThrow(() -> new TierException("target " + target
                        + wanted.map(name -> " has no branch \"" + name + "\"")
                                .orElse(" has backups of a cloned or reverted appliance")
                        + ". Choose with --from " + target + " --branch NAME, and add --rehearse to look first:\n"
                        + found.stream().map(any -> "  " + describe(any)).collect(Collectors.joining("\n"))));
        chosen = Optional.of(named);
        others = found.stream().filter(any -> !any.equals(named)).toList();
        return branches.storeViewOf(named.branch());
    }

    private static String describe(BackupBranches.Summary summary) {
        return "%s: %s, newest backup %s (%s)".formatted(summary.branch().name(),
                Plural.count(summary.buckets(), "bucket"), summary.newest().truncatedTo(ChronoUnit.SECONDS),
                summary.branch().origin());
    }

    List<String> notes() {
        return others.stream().map(other -> "this leaves out branch " + describe(other)).toList();
    }

    /** Preserves the current branch of each fenced target if another one was restored, and returns those targets. */
    Set<String> abandonOthers(Map<String, Owner> fenced, Instant now) throws CloudException {
        if (chosen.filter(summary -> !summary.branch().isCurrent()).isEmpty()) {
            return Set.of();
        }
        for (Map.Entry<String, Owner> target : fenced.entrySet()) {
            var _ = Objects.requireNonNull(targets.get(target.getKey())).abandonCurrent(target.getValue(), now);
        }
        return fenced.keySet();
    }
}
