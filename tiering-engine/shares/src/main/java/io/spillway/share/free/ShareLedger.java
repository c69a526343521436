package io.spillway.share.free;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.Ledger;
import io.spillway.cluster.api.object.LedgerEntry;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.share.smb.SmbAddress;
import io.spillway.transfer.bucket.VersionScan;
import io.spillway.transfer.folder.FileAttributes;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.FileTree;

/**
 * The part of a bucket's ledger that concerns one share. An entry is written before its file leaves its place, and is
 * closed only after the file is back, so a crash can leave a needless entry, but never a file without one. Below format
 * level 27 nothing is recorded, and the {@linkplain Format26Notes notes} are the only list.
 *
 * @param prefix of the keys; empty, or ending in a slash
 * @param address of the share's root
 * @param alias the {@code smb://} address of a kernel mount, which may have taken over its entries
 */
public record ShareLedger(FreeJobs jobs, ContainerName bucket, String prefix, String address, Optional<String> alias) {
    public boolean isKept() {
        return jobs.levels.has(FormatFeature.SHARE_LEDGER);
    }

    /** Format 26 freed no share of this kind. */
    boolean isOnSmb() {
        return SmbAddress.isAddress(address);
    }

    public static Optional<LedgerEntry> entryOf(ObjectStat version) {
        return version.lock().freed();
    }

    /** Returns the path of a version's file, relative to the root. */
    public String nameOf(ObjectStat version) {
        return version.ref().key().value().substring(prefix.length());
    }

    /** Returns whether the version is the copy of a file that was freed from its place in this share. */
    public boolean isFromHere(ObjectStat version) {
        ObjectKey key = version.ref().key();
        return entryOf(version).filter(entry -> Stream.concat(Stream.of(address), alias.stream())
                .anyMatch(root -> entry.placeOf(key)
                        .equals(new LedgerEntry(root, prefix.length(), "", false, false).placeOf(key))))
                .isPresent();
    }

    /**
     * Returns a test of whether the job that made a version's entry may not have moved its file yet, or holds it in a
     * quarantine that is not at this root. The test reads each job once, so it serves one batch on one thread.
     */
    public Predicate<ObjectStat> newLeavingTest() {
        Map<String, Boolean> byJob = new HashMap<>();
        return version -> entryOf(version).filter(entry -> byJob.computeIfAbsent(entry.job(), this::mayHoldFiles))
                .isPresent();
    }

    private boolean mayHoldFiles(String id) {
        return jobs.find(id).filter(job -> !job.state().isOver()
                && (job.progress().phase().compareTo(FreeProgress.Phase.VERIFY) <= 0
                        || !job.request().folder().path().equals(address)))
                .isPresent();
    }

    LedgerEntry newEntry(String job, boolean doubtful) {
        return new LedgerEntry(address, prefix.length(), job, doubtful, /* deletable= */ false);
    }

    /** Returns the recorded shares that contain this one, or lie in it. */
    List<Ledger.Share> listOverlappingShares() throws ObjectStoreException {
        try {
            return jobs.ledger.listShares(bucket).stream()
                    .filter(share -> contains(share.address(), address) || contains(address, share.address())).toList();
        } catch (ObjectStoreException.NoSuchContainer _) {
            return List.of();
        }
    }

    static boolean contains(String folder, String other) {
        return (other + "/").startsWith(folder + "/");
    }

    /** Returns whether files were freed from this place under this prefix. */
    public boolean isRecorded() throws ObjectStoreException {
        return listOverlappingShares().stream()
                .anyMatch(share -> LedgerMigration.prefixOf(share.address(), this).equals(Optional.of(share.prefix())));
    }

    /** Returns whether the notes list files that the ledger cannot hold. */
    public boolean dependsOnNotes() throws ObjectStoreException {
        return !isKept() || listOverlappingShares().stream().anyMatch(share -> share.lost() > 0);
    }

    /** Records files that are about to leave, and keeps them all on the share unless each has its entry. */
    void record(String job, List<CheckedFile> checked) throws ObjectStoreException {
        checked.stream().filter(file -> file.object().lock().guardsFreedFile() && !isFromHere(file.object()))
                .forEach(file -> file.keepOnShare(Outcome.FAILED, "its object is the only copy of "
                        + Shell.quote(entryOf(file.object()).orElseThrow().placeOf(file.object().ref().key()))
                        + "; if that share is gone, run spillway bucket ledger allow-deletion"));
        List<CheckedFile> files = CheckedFile.stillSafe(checked);
        Optional<LedgerEntry> entry = Optional.of(newEntry(job, /* doubtful= */ false));
        if (isKept() && update(files.stream().map(CheckedFile::object).toList(), entry) < files.size()) {
            files.forEach(file -> file.keepOnShare(Outcome.NOT_OFFLOADED, "an object of its folder changed meanwhile"));
        }
        if (isKept()) {
            files.forEach(file -> file.setObject(file.object().withLock(file.object().lock().withLedgerEntry(entry))));
        }
    }

    long update(List<ObjectStat> versions, Optional<LedgerEntry> entry) throws ObjectStoreException {
        return jobs.ledger.update(bucket, versions.stream().map(version -> Ledger.Change.of(version, entry)).toList());
    }

    /** Closes the entries of versions whose files are back in their places. */
    public void close(List<ObjectStat> versions) throws ObjectStoreException {
        long _ = update(versions.stream().filter(this::isFromHere).toList(), Optional.empty());
    }

    /** Closes the entries that a job has made for files that it then left in their places. */
    void closeUnmoved(String job, List<CheckedFile> files) throws ObjectStoreException {
        close(files.stream().filter(file -> !file.isSafe()).flatMap(file -> file.findObject().stream())
                .filter(version -> entryOf(version).filter(entry -> entry.job().equals(job)).isPresent()).toList());
    }

    /** Closes the entries of files that have returned from a job's quarantine. */
    void closeReturned(String job, List<CheckedFile> files) throws ObjectStoreException {
        if (!isKept()) {
            return;
        }
        Predicate<ObjectStat> isOwn = version -> entryOf(version)
                .filter(entry -> entry.job().equals(job) || entry.job().isEmpty()).isPresent();
        List<ObjectKey> keys = files.stream().flatMap(file -> keyOf(file.name()).stream()).toList();
        try {
            close(List.copyOf(findVersions(keys, isOwn).values()));
        } catch (ObjectStoreException.NoSuchContainer _) {
            // The ledger has ended with its bucket.
        }
    }

    /** Returns whether the job that made a version's entry may still hold its file, instead of having deleted it. */
    public boolean hasOpenJob(ObjectStat version) {
        return entryOf(version).filter(entry -> jobs.isOpen(entry.job())).isPresent();
    }

    /** Returns the address under which the share's totals are kept, which changes when a mount is taken over. */
    public String recordedAddress() {
        return alias.filter(direct -> jobs.freed().list().stream()
                .anyMatch(row -> row.bucket().equals(bucket) && row.folder().equals(direct))).orElse(address);
    }

    boolean hasObjectFor(String name) throws ObjectStoreException {
        return !findVersions(keyOf(name).stream().toList(), _ -> true).isEmpty();
    }

    /**
     * Returns the newest version of a folder that an import or an offload has written by a time. Clients may have
     * deleted or overwritten its key since.
     */
    public Optional<ObjectStat> findFolder(String folder, Instant writtenBy) throws ObjectStoreException {
        return findVersions(keyOf(folder).stream().toList(), version -> FileAttributes.storedIn(version).isPresent()
                && !version.version().writtenAt().isAfter(writtenBy)).values().stream().findAny();
    }

    /** Returns the key of a path, unless it would be too long. */
    Optional<ObjectKey> keyOf(String name) {
        try {
            return Optional.of(new ObjectKey(prefix + name));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** Returns the newest wanted version of each key that has one. The test sees all attributes. */
    Map<ObjectKey, ObjectStat> findVersions(List<ObjectKey> keys, Predicate<ObjectStat> wanted)
            throws ObjectStoreException {
        Map<ObjectKey, ObjectStat> found = new HashMap<>();
        jobs.reads.find(bucket, keys).forEach((key, current) -> found.put(key, current.stat()));
        found.values().removeIf(wanted.negate());
        for (ObjectKey key : keys) {
            VersionScan older = VersionScan.ofKey(jobs.store, bucket, key.value(), version -> !version.latest());
            while (!found.containsKey(key) && older.hasNext()) {
                load(older.nextPage().stream().flatMap(List::stream).toList()).stream().filter(wanted).findFirst()
                        .ifPresent(version -> found.put(key, version));
            }
        }
        return found;
    }

    /** Returns listed versions with their attributes, and leaves out those that are gone. */
    public List<ObjectStat> load(List<VersionListing.Version> listed) throws ObjectStoreException {
        Map<ObjectKey, BatchReads.Listed> current = jobs.reads.find(bucket,
                listed.stream().filter(VersionListing.Version::latest).map(VersionListing.Version::key).toList());
        List<ObjectStat> loaded = new ArrayList<>();
        for (VersionListing.Version version : listed) {
            BatchReads.Listed known = current.get(version.key());
            try {
                loaded.add(known != null && known.stat().version().equals(version.stat().version())
                        ? known.stat()
                        : jobs.store.stat(VersionScan.CONTEXT, version.stat().ref()));
            } catch (ObjectStoreException.NoSuchKey | ObjectStoreException.NoSuchVersion _) {
                // A version without a guard was deleted since the listing.
            }
        }
        return loaded;
    }

    /** Lists the wanted versions of one file, given relative to the root. */
    public VersionScan scanFile(String name, Predicate<VersionListing.Version> wanted) {
        return VersionScan.ofKey(jobs.store, bucket, prefix + name, wanted);
    }

    /** Lists the wanted versions below a folder, which is empty or ends in a slash. */
    public VersionScan scanBelow(String folder, String afterName, Predicate<VersionListing.Version> wanted) {
        return VersionScan.below(jobs.store, bucket, prefix + folder, prefix + afterName, wanted);
    }

    /** Lists the entries of the files that were freed from one folder, which is empty or ends in a slash. */
    public VersionScan scanFolder(String folder, String afterName) {
        return VersionScan.inFolder(jobs.store, bucket, prefix + folder, afterName.isEmpty() ? "" : prefix + afterName,
                this::isSurelyFreed);
    }

    /** Returns whether a file, given relative to the root, was freed from this share. */
    public boolean listsFile(String name) throws ObjectStoreException {
        return keyOf(name).isPresent() && !scanFile(name, this::isSurelyFreed).isEmpty();
    }

    public boolean isSurelyFreed(VersionListing.Version version) {
        return entryOf(version.stat()).filter(entry -> !entry.doubtful()).isPresent() && isFromHere(version.stat());
    }

    /** Returns the test of whether a folder below this root still needs its note. */
    public Quarantine.MissingFiles missingFiles(FileTree tree) throws ObjectStoreException {
        Quarantine.MissingFiles byNotes = isOnSmb()
                ? _ -> true
                : new Format26Notes(FileNames.path(address))::listsMissingFile;
        if (dependsOnNotes()) {
            return byNotes;
        }
        return folder -> {
            try {
                return hasMissingFile(tree, folder);
            } catch (ObjectStoreException.NoSuchContainer _) {
                // The only list that is left is the note.
                return byNotes.anyIn(folder);
            } catch (ObjectStoreException e) {
                throw new IOException("the ledger cannot be read", e);
            }
        };
    }

    private boolean hasMissingFile(FileTree tree, String folder) throws ObjectStoreException, IOException {
        VersionScan scan = VersionScan.inFolder(jobs.store, bucket, prefix + folder, "",
                version -> entryOf(version.stat()).filter(entry -> !entry.doubtful()).isPresent());
        while (scan.hasNext()) {
            Predicate<ObjectStat> isLeaving = newLeavingTest();
            for (ObjectStat version : load(scan.nextPage().stream().map(List::getFirst).toList())) {
                if (isLeaving.test(version) || !isBack(tree, version)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Another file of the same name does not count. */
    private boolean isBack(FileTree tree, ObjectStat version) throws IOException {
        try {
            FileStatus status = tree.stat(nameOf(version));
            return new FreedFile("", status.modified(), status.size()).hasCopyIn(version);
        } catch (NoSuchFileException _) {
            return false;
        }
    }
}
