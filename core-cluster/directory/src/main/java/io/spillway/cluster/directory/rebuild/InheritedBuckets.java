package io.spillway.cluster.directory.rebuild;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.restore.RebuildResult.Finding;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.container.restore.ContainerRestore.BackupSummary;
import io.spillway.cluster.directory.namespace.NamespaceRestore;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Decides which buckets of a target's former owners a restore includes. A namespace remembers every bucket name that it
 * ever assigned, which distinguishes a deleted bucket from one that was never replicated.
 */
final class InheritedBuckets {
    private final Path ownNamespace;
    private final Map<ContainerRef, BackupSummary> backupSummaries;
    private final Map<Path, Map<ContainerName, ContainerEntry>> rows = new HashMap<>();
    /** The backups of the former owners' namespaces, latest owner first. */
    private final Map<ClusterId, Path> formerNamespaceBackups = new LinkedHashMap<>();
    private final Map<ContainerName, BackupSummary> filesByName = new HashMap<>();
    private final Set<ContainerRef> offeredBuckets = new HashSet<>();
    private final List<ContainerEntry> addedBuckets = new ArrayList<>();
    private final List<Finding> findings = new ArrayList<>();

    /** @param backupSummaries a live view of the files that the rebuild has added */
    InheritedBuckets(Path ownNamespace, Map<ContainerRef, BackupSummary> backupSummaries) {
        this.ownNamespace = ownNamespace;
        this.backupSummaries = backupSummaries;
    }

    void addNamespace(ClusterId owner, Path copy) throws IOException {
        formerNamespaceBackups.put(owner, Files.move(copy, ownNamespace.resolveSibling(owner + ".db")));
    }

    Collection<Path> formerNamespaces() {
        return formerNamespaceBackups.values();
    }

    /** Returns whether the bucket is to be restored from this file. */
    boolean accept(ClusterId owner, BackupSummary file) {
        offeredBuckets.add(file.ref());
        Optional<Long> incarnation = NamespaceRestore.incarnationOf(file.ref(), file.account(), file.name());
        Optional<Path> theirs = Optional.ofNullable(formerNamespaceBackups.get(owner));
        Optional<ContainerEntry> listed = theirs.flatMap(namespace -> findContainerWithSameName(namespace, file))
                .filter(row -> row.ref().equals(file.ref()));
        if (incarnation.isEmpty() || !file.open()
                || (listed.isEmpty()
                        && theirs.filter(namespace -> lastIncarnation(namespace, file) >= incarnation.get())
                                .isPresent())) {
            return false;
        }
        if (Stream
                .concat(Stream.of(ownNamespace),
                        formerNamespaceBackups.values().stream().filter(later -> !theirs.equals(Optional.of(later))))
                .anyMatch(later -> hasDeleted(later, file, incarnation.get()))) {
            if (!file.replicating()) {
                findings.add(new Finding.DeletedCopy(file.account(), file.name(), owner));
            }
            return false;
        }
        if (filesByName.isEmpty()) {
            backupSummaries.values().forEach(each -> filesByName.put(each.name(), each));
        }
        Optional<ContainerEntry> row = findContainerWithSameName(ownNamespace, file);
        BackupSummary successor = row.isPresent() ? backupSummaries.get(row.get().ref()) : filesByName.get(file.name());
        if (successor != null && successor.account().equals(file.account())
                && successor.origin().equals(file.origin())
                && NamespaceRestore.incarnationOf(successor.ref(), file.account(), file.name())
                        .orElse(0L) >= incarnation
                                .get()) {
            if (successor.ref().equals(file.ref()) && isStale(successor, file)) {
                findings.add(new Finding.StaleCopy(file.account(), file.name(), owner));
            }
            return false;
        }
        if (successor != null || row.filter(entry -> !entry.ref().equals(file.ref())).isPresent()) {
            // A name that was reused must have been deleted in between.
            if (lastIncarnation(ownNamespace, file) <= incarnation.get()) {
                findings.add(new Finding.NameTaken(file.account(), file.name(), owner));
            }
            return false;
        }
        if (row.isEmpty()) {
            addedBuckets.add(new ContainerEntry(file.ref(), file.account(), file.name(), incarnation.get(),
                    listed.map(ContainerEntry::created).orElse(file.earliest()),
                    listed.flatMap(ContainerEntry::storagePolicy), ContainerEntry.State.ACTIVE));
        }
        filesByName.put(file.name(), file);
        findings.add(new Finding.Inherited(file.account(), file.name(), owner, theirs.isPresent() || row.isPresent()));
        return true;
    }

    /**
     * Whether a copy lacks more of its original than the replication lag, which the operator accepted at the promotion.
     */
    private static boolean isStale(BackupSummary copy, BackupSummary original) {
        Section.Standing here = copy.stream();
        long shared = Math.min(here.position(), Section.lastCommonPosition(here.epochs(), original.stream().epochs()));
        return here.seeded().isPresent()
                || (original.stream().position() > shared && (copy.kept() || !here.whole() || !original.replicating()));
    }

    private boolean hasDeleted(Path namespace, BackupSummary file, long incarnation) {
        return findContainerWithSameName(namespace, file).filter(row -> row.account().equals(file.account())).isEmpty()
                && lastIncarnation(namespace, file) >= incarnation;
    }

    private Optional<ContainerEntry> findContainerWithSameName(Path namespace, BackupSummary file) {
        return Optional.ofNullable(rowsOf(namespace).get(file.name()));
    }

    private Map<ContainerName, ContainerEntry> rowsOf(Path namespace) {
        return rows.computeIfAbsent(namespace, _ -> {
            try (NamespaceRestore open = NamespaceRestore.open(namespace)) {
                return open.entries().stream().filter(row -> row.state() != ContainerEntry.State.DRAINING)
                        .collect(Collectors.toMap(ContainerEntry::name, row -> row));
            }
        });
    }

    /** Returns how many times the file's account has created a bucket of that name. */
    private static long lastIncarnation(Path namespace, BackupSummary file) {
        try (NamespaceRestore open = NamespaceRestore.open(namespace)) {
            return open.lastIncarnation(file.account(), file.name());
        }
    }

    /**
     * Lists the accepted buckets. Their lifecycle rules are paused, since the holds that overrode them may be unknown
     * here.
     */
    List<Finding> registerAccepted(NamespaceRestore namespace, Instant now) throws IOException {
        for (ContainerEntry entry : addedBuckets) {
            namespace.add(entry);
            if (Objects.requireNonNull(backupSummaries.get(entry.ref())).hasLifecycle()) {
                namespace.pauseLifecycle(entry, now);
            }
        }
        formerNamespaceBackups.forEach((owner, copy) -> rowsOf(copy).values().stream()
                .filter(row -> row.state() == ContainerEntry.State.ACTIVE && !backupSummaries.containsKey(row.ref())
                        && namespace.lastIncarnation(row.account(), row.name()) < row.incarnation()
                        && offeredBuckets.add(row.ref()))
                .sorted(Comparator.comparing(row -> row.name().value()))
                .forEach(row -> findings.add(new Finding.NotInherited(row.account(), row.name(), owner))));
        for (Path copy : formerNamespaceBackups.values()) {
            Database.deleteWithCompanions(copy);
        }
        return findings;
    }
}
