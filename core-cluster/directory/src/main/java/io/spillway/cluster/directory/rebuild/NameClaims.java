package io.spillway.cluster.directory.rebuild;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.restore.RebuildResult.Finding;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry.State;
import io.spillway.cluster.directory.container.restore.ContainerRestore.BackupSummary;
import io.spillway.cluster.directory.container.restore.ContainerRestore.Fate;
import io.spillway.cluster.directory.namespace.NamespaceRestore;

/**
 * Reconciles the namespace's rows with the containers' files. Each was backed up at a different time, so a file may be
 * newer or older than the rows; incarnation numbers, which only grow, tell which. A file that is newer than the rows
 * wins its name, because the previous bucket of that name must have been deleted.
 */
final class NameClaims {
    private final NamespaceRestore namespace;
    private final Map<ContainerRef, BackupSummary> backupSummaries;
    private final Map<ContainerName, ContainerEntry> containersByName = new HashMap<>();
    private final Map<ContainerName, List<Claim>> claims = new TreeMap<>(Comparator.comparing(ContainerName::value));
    private final Map<ContainerRef, Fate> fates = new LinkedHashMap<>();
    private final Set<ContainerRef> missing = new LinkedHashSet<>();
    private final List<Finding> findings = new ArrayList<>();

    private NameClaims(NamespaceRestore namespace, Map<ContainerRef, BackupSummary> backupSummaries) {
        this.namespace = namespace;
        this.backupSummaries = backupSummaries;
    }

    private record Claim(BackupSummary facts, long incarnation) {}

    /**
     * The result, which is already written to the rows.
     *
     * @param fates what happens to each restored file; other files are omitted
     * @param missing containers that are listed but have no file
     */
    record Decision(Map<ContainerRef, Fate> fates, Set<ContainerRef> missing, List<Finding> findings) {}

    static Decision decide(NamespaceRestore namespace, Map<ContainerRef, BackupSummary> backupSummaries) {
        return new NameClaims(namespace, backupSummaries).decide();
    }

    private Decision decide() {
        List<ContainerEntry> rows = namespace.entries();
        rows.forEach(this::reconcileRow);
        Map<ContainerRef, BackupSummary> unlisted = new LinkedHashMap<>(backupSummaries);
        rows.forEach(row -> unlisted.remove(row.ref()));
        unlisted.values().forEach(this::reconcileUnlistedFile);
        claims.values().forEach(this::resolveClaims);
        return new Decision(fates, missing, findings);
    }

    private void reconcileRow(ContainerEntry row) {
        boolean there = backupSummaries.containsKey(row.ref());
        switch (row.state()) {
            case CREATING, CREATING_LOCKING, CREATING_FOLLOWING -> {
                containersByName.put(row.name(), row);
                if (there) {
                    fates.put(row.ref(), Fate.STAYS);
                }
            }
            case ACTIVE, CLOSING -> {
                containersByName.put(row.name(), row);
                if (there) {
                    fates.put(row.ref(), Fate.STAYS);
                } else {
                    missing.add(row.ref());
                    findings.add(new Finding.WithoutFile(row.ref(), row.account(), row.name()));
                }
            }
            case DRAINING -> {
                if (there) {
                    fates.put(row.ref(), Fate.GOES);
                } else {
                    namespace.remove(row.ref());
                    findings.add(new Finding.Removed(row.ref(), row.account(), row.name()));
                }
            }
        }
    }

    private void reconcileUnlistedFile(BackupSummary facts) {
        Optional<Long> incarnation = NamespaceRestore.incarnationOf(facts.ref(), facts.account(), facts.name());
        if (incarnation.isEmpty()) {
            findings.add(new Finding.LeftOut(facts.ref(), facts.account(), facts.name()));
        } else if (!facts.open() || incarnation.get() <= namespace.lastIncarnation(facts.account(), facts.name())) {
            findings.add(new Finding.Removed(facts.ref(), facts.account(), facts.name()));
        } else {
            claims.computeIfAbsent(facts.name(), _ -> new ArrayList<>()).add(new Claim(facts, incarnation.get()));
        }
    }

    private void resolveClaims(List<Claim> rivals) {
        Map<AccountName, Claim> newest = new HashMap<>();
        rivals.forEach(claim -> newest.merge(claim.facts().account(), claim,
                (one, other) -> one.incarnation() > other.incarnation() ? one : other));
        Claim winner = newestClaim(newest.values());
        BackupSummary facts = winner.facts();
        supersede(Optional.ofNullable(containersByName.get(facts.name())));
        for (Claim claim : rivals) {
            if (claim.equals(winner)) {
                namespace.add(toContainerEntry(claim, State.ACTIVE));
                fates.put(facts.ref(), Fate.STAYS);
                findings.add(new Finding.WithoutRow(facts.ref(), facts.account(), facts.name()));
            } else if (claim.facts().account().equals(facts.account())) {
                namespace.add(toContainerEntry(claim, State.DRAINING));
                markSuperseded(claim.facts().ref(), claim.facts().account(), claim.facts().name());
            } else {
                findings.add(new Finding.LeftOut(claim.facts().ref(), claim.facts().account(), claim.facts().name()));
            }
        }
    }

    private static Claim newestClaim(Collection<Claim> claims) {
        return claims.stream().max(Comparator.comparing(claim -> claim.facts().latest())).orElseThrow();
    }

    private void supersede(Optional<ContainerEntry> former) {
        if (former.isEmpty()) {
            return;
        }
        ContainerEntry holder = former.get();
        if (backupSummaries.containsKey(holder.ref())) {
            namespace.markDraining(holder.ref());
            markSuperseded(holder.ref(), holder.account(), holder.name());
        } else {
            namespace.remove(holder.ref());
            missing.remove(holder.ref());
            findings.removeIf(finding -> finding instanceof Finding.WithoutFile(ContainerRef ref, var _, var _)
                    && ref.equals(holder.ref()));
            findings.add(new Finding.Removed(holder.ref(), holder.account(), holder.name()));
        }
    }

    private void markSuperseded(ContainerRef ref, AccountName account, ContainerName name) {
        fates.put(ref, Fate.GOES);
        findings.add(new Finding.Superseded(ref, account, name));
    }

    private static ContainerEntry toContainerEntry(Claim claim, State state) {
        BackupSummary facts = claim.facts();
        return new ContainerEntry(facts.ref(), facts.account(), facts.name(), claim.incarnation(), facts.earliest(),
                Optional.empty(), state);
    }
}
