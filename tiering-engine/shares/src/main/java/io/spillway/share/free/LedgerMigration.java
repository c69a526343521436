package io.spillway.share.free;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.Ledger;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.Tally;
import io.spillway.transfer.bucket.VersionScan;
import io.spillway.transfer.folder.FileAttributes;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.FolderWalk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enters the files that format 26 freed from a share into the ledger, by matching the notes with the bucket's versions.
 * Any step may be repeated, and the share counts as migrated only at the end.
 */
public final class LedgerMigration {
    private static final Logger LOG = LoggerFactory.getLogger(LedgerMigration.class);
    private static final int BATCH_SIZE = 1000;
    /** With more damaged notes, every missing file of the share is doubtful. */
    private static final int MAX_DAMAGED_NOTES = 10_000;
    /** The findings at the end of a job are stored in one step. Further ones are only counted. */
    static final int MAX_LISTED = 5000;

    private final ShareLedger ledger;
    private final FreeJobs jobs;
    private final Path root;
    private final Throttle throttle;
    private final Set<String> damagedFolders = new HashSet<>();
    private long absent;
    private long entered;
    private long lost;

    /** Gets the results of a walk through the notes. */
    private interface Findings {
        /** @param copies the version of each file that has one, by its path */
        void addFiles(List<String> names, Map<String, ObjectStat> copies) throws ObjectStoreException;

        void addDamage(String folder, String reason);
    }

    private LedgerMigration(ShareLedger ledger, Throttle throttle) {
        this.ledger = ledger;
        this.jobs = ledger.jobs();
        this.root = FileNames.path(ledger.address());
        this.throttle = throttle;
    }

    /** Says whether a job has already found this share's files under the ledger's prefix. */
    public enum Prefix {
        CONFIRMED, AS_TYPED
    }

    /** Migrates each share of format 26 that contains this mounted share or lies in it, unless that is done. */
    public static void migrate(ShareLedger ledger, Prefix trust, Throttle throttle)
            throws IOException, ObjectStoreException {
        if (!ledger.isKept() || ledger.isOnSmb()) {
            return;
        }
        for (String address : findUnmigrated(ledger)) {
            Optional<String> prefix = prefixOf(address, ledger);
            if (prefix.isPresent()) {
                new LedgerMigration(ledger.jobs().openLedger(ledger.bucket(), prefix.get(), address), throttle)
                        .run(trust);
            }
        }
    }

    /** A second site has no record of the freed space, but the quarantine stays on every share that was ever freed. */
    private static Set<String> findUnmigrated(ShareLedger ledger) throws ObjectStoreException {
        Set<String> freed = new TreeSet<>();
        ledger.jobs().freed().list().stream().filter(row -> row.bucket().equals(ledger.bucket()))
                .map(FreedSpace.Row::folder).forEach(freed::add);
        List<Ledger.Share> recorded = ledger.jobs().ledger.listShares(ledger.bucket());
        if (Stream.concat(freed.stream(), recorded.stream().map(Ledger.Share::address)).noneMatch(
                other -> ShareLedger.contains(other, ledger.address()) || ShareLedger.contains(ledger.address(), other))
                && Files.isDirectory(FileNames.path(ledger.address()).resolve(ShareNames.QUARANTINE))) {
            freed.add(ledger.address());
        }
        recorded.forEach(share -> freed.remove(share.address()));
        return freed;
    }

    /** Returns the prefix that a folder above or below a known share has, if any can match. */
    static Optional<String> prefixOf(String address, ShareLedger known) {
        if (ShareLedger.contains(known.address(), address)) {
            return Optional.of(known.prefix() + (address + "/").substring(known.address().length() + 1));
        }
        if (!ShareLedger.contains(address, known.address())) {
            return Optional.empty();
        }
        String below = known.address().substring(address.length() + 1) + "/";
        return Optional.of(known.prefix()).filter(prefix -> ("/" + prefix).endsWith("/" + below))
                .map(prefix -> prefix.substring(0, prefix.length() - below.length()));
    }

    private void run(Prefix trust) throws IOException, ObjectStoreException {
        long freed = countFreed();
        walk("", new Findings() {
            @Override
            public void addFiles(List<String> names, Map<String, ObjectStat> copies) throws ObjectStoreException {
                absent += names.stream().filter(LedgerMigration.this::isAbsent).count();
                entered += copies.size();
                lost += names.size() - copies.size();
                names.stream().filter(name -> !copies.containsKey(name)).forEach(name -> LOG
                        .warn("The note of {} lists {}, of which the bucket has no copy", ledger.address(),
                                Shell.quote(name)));
                enter(copies.values().stream().toList(), /* doubtful= */ false);
            }

            @Override
            public void addDamage(String folder, String reason) {
                if (damagedFolders.size() < MAX_DAMAGED_NOTES) {
                    damagedFolders.add(folder);
                }
            }
        });
        if (entered == 0 && (trust == Prefix.AS_TYPED || !isCounted(ledger))) {
            // The notes may be those of another bucket or prefix, which must not end the migration.
            return;
        }
        if (entered == 0 && freed > 0 && !Files.isDirectory(root.resolve(ShareNames.QUARANTINE))) {
            throw new IOException(ledger.address() + " has neither notes nor a quarantine; mount the share");
        }
        // The lines of a folder that was renamed match no version, and its files are missing from their former paths.
        boolean lacksNotes = lost > 0 || absent < freed || damagedFolders.size() == MAX_DAMAGED_NOTES;
        if (lacksNotes || !damagedFolders.isEmpty()) {
            enterDoubtful(name -> lacksNotes || damagedFolders.stream().anyMatch(name::startsWith));
        }
        jobs.ledger.addShare(ledger.bucket(), new Ledger.Share(ledger.address(), ledger.prefix(), lost));
        LOG.info("The ledger now holds the files that an earlier release freed from {}", ledger.address());
    }

    private static boolean isCounted(ShareLedger ledger) {
        return ledger.jobs().freed().list().stream()
                .anyMatch(row -> row.bucket().equals(ledger.bucket()) && row.folder().equals(ledger.address()));
    }

    /** Returns whether the share's freed files are in the ledger. */
    public static boolean isDone(FreeJobs jobs, FreedSpace.Row share) throws ObjectStoreException {
        return jobs.ledger.listShares(share.bucket()).stream().anyMatch(done -> done.address().equals(share.folder()));
    }

    /** Returns how many files the notes must list, by the appliance's own count. */
    private long countFreed() {
        return jobs.freed().list().stream()
                .filter(row -> row.bucket().equals(ledger.bucket()) && row.folder().equals(ledger.address()))
                .mapToLong(row -> row.freed().objects()).sum()
                + jobs.list().stream()
                        .filter(job -> job.request().bucket().equals(ledger.bucket())
                                && job.request().folder().path().equals(ledger.address()))
                        .mapToLong(job -> job.progress().get(FreeProgress.Total.QUARANTINED).objects()).sum();
    }

    private boolean isAbsent(String name) {
        return !Files.exists(FileNames.path(ledger.address() + "/" + name), LinkOption.NOFOLLOW_LINKS);
    }

    private void enter(List<ObjectStat> versions, boolean doubtful) throws ObjectStoreException {
        List<ObjectStat> unknown = versions.stream().filter(version -> ShareLedger.entryOf(version).isEmpty()).toList();
        long _ = ledger.update(unknown, Optional.of(ledger.newEntry("", doubtful)));
    }

    /** Enters the newest imported version of each missing file that no note lists. */
    private void enterDoubtful(Predicate<String> mayBeFreed) throws ObjectStoreException {
        VersionScan scan = VersionScan.below(jobs.store, ledger.bucket(), ledger.prefix(), "",
                version -> !version.key().value().endsWith("/"));
        while (scan.hasNext()) {
            throttle.throwIfStopped();
            List<ObjectKey> missing = scan.nextPage().stream()
                    .filter(versions -> versions.stream().allMatch(one -> ShareLedger.entryOf(one.stat()).isEmpty()))
                    .map(versions -> versions.getFirst().stat())
                    .filter(version -> mayBeFreed.test(ledger.nameOf(version)) && isAbsent(ledger.nameOf(version)))
                    .map(version -> version.ref().key()).toList();
            enter(List.copyOf(
                    ledger.findVersions(missing, version -> FileAttributes.storedIn(version).isPresent()).values()),
                    /* doubtful= */ true);
        }
    }

    /**
     * Reports the files below a path that the notes list, that are missing and that a put-back could not write.
     *
     * @param path a file or folder relative to the root; empty for the whole share
     */
    public static void compareNotes(ShareLedger ledger, String path, Excludes excludes, Tally tally, Throttle throttle)
            throws IOException, ObjectStoreException {
        Predicate<String> isWanted = name -> (path.isEmpty() || ShareLedger.contains(path, name))
                && !excludes.matches(name);
        new LedgerMigration(ledger, throttle).walk(path, new Findings() {
            @Override
            public void addFiles(List<String> names, Map<String, ObjectStat> copies) throws ObjectStoreException {
                Map<ObjectKey, BatchReads.Listed> current = ledger.jobs().reads.find(ledger.bucket(),
                        copies.values().stream().map(copy -> copy.ref().key()).toList());
                for (String name : names.stream().filter(isWanted).toList()) {
                    ObjectStat copy = copies.get(name);
                    if (copy == null) {
                        report(Kind.NOT_IN_BUCKET, name, "");
                    } else if (!ledger.isKept() && Optional.ofNullable(current.get(copy.ref().key()))
                            .filter(listed -> listed.stat().version().equals(copy.version())).isEmpty()) {
                        report(Kind.SUPERSEDED, name, "");
                    }
                }
            }

            @Override
            public void addDamage(String folder, String reason) {
                // A pattern such as *.txt matches the note, but does not exclude the files that it lists.
                if (!ledger.isKept()
                        && (folder.isEmpty() || !excludes.matches(folder.substring(0, folder.length() - 1)))) {
                    report(Kind.NOTE_UNREAD, folder + ShareNames.NOTE, reason);
                }
            }

            private void report(Kind kind, String name, String detail) {
                if (tally.found().getOrDefault(kind, 0L) < MAX_LISTED) {
                    tally.report(kind, name, detail);
                } else {
                    tally.add(kind, 1);
                }
            }
        });
    }

    private void walk(String path, Findings findings) throws IOException, ObjectStoreException {
        Path start = FileNames.path(ledger.address() + "/" + path);
        if (!Files.isDirectory(start, LinkOption.NOFOLLOW_LINKS)) {
            readNote(CheckedFile.folderOf(path), findings);
            return;
        }
        String top = path.isEmpty() ? "" : path + "/";
        readNote(top, findings);
        var walk = new FolderWalk(start, "", new Excludes(List.of()).excludingSnapshotFolders(),
                jobs.access().readable().ownFolders(), FolderWalk.NAME_BYTES);
        for (Optional<FolderWalk.Entry> entry = walk.next(); entry.isPresent(); entry = walk.next()) {
            throttle.throwIfStopped();
            if (entry.get() instanceof FolderWalk.Entry.Found found && found.status().type() == FileStatus.FOLDER) {
                readNote(top + found.name(), findings);
            } else if (entry.get() instanceof FolderWalk.Entry.LeftOut left && left.kind() == Kind.UNREADABLE
                    && !("/" + left.name()).endsWith("/lost+found")) {
                // An unreadable folder may hide notes. The folder lost+found has none, and only root can read it.
                findings.addDamage(top + left.name() + "/", left.detail());
            }
        }
    }

    private void readNote(String folder, Findings findings) throws ObjectStoreException {
        Set<FreedFile> batch = new LinkedHashSet<>();
        try {
            boolean _ = new Format26Notes(root).visitMissing(folder, file -> {
                if (batch.add(file) && batch.size() == BATCH_SIZE) {
                    match(folder, batch, findings);
                }
                return true;
            });
        } catch (IOException e) {
            findings.addDamage(folder, FileErrors.reason(e));
        }
        match(folder, batch, findings);
    }

    /** Looks up the versions of the listed files, and empties the batch. A name that was freed twice takes two rounds. */
    private void match(String folder, Set<FreedFile> batch, Findings findings) throws ObjectStoreException {
        while (!batch.isEmpty()) {
            throttle.throwIfStopped();
            Map<String, FreedFile> files = new LinkedHashMap<>();
            batch.removeIf(file -> files.putIfAbsent(folder + file.name(), file) == null);
            Map<String, ObjectStat> copies = new HashMap<>();
            ledger.findVersions(files.keySet().stream().flatMap(name -> ledger.keyOf(name).stream()).toList(),
                    version -> Objects.requireNonNull(files.get(ledger.nameOf(version))).hasCopyIn(version))
                    .values().forEach(version -> copies.put(ledger.nameOf(version), version));
            findings.addFiles(List.copyOf(files.keySet()), copies);
        }
    }
}
