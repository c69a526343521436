package io.spillway.share.free;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import io.spillway.share.server.Descriptor;
import io.spillway.share.server.Share;
import io.spillway.share.server.ShareFolder;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.folder.FileStatus;

/**
 * The folder {@code .spillway-quarantine/JOB} in the root of a share, where files wait under their former paths. Its
 * contents are the only record of what a job has moved, so a crash cannot separate the record from the files.
 */
public final class Quarantine implements Closeable {

    private final ShareFolder share;
    private final ShareFolder jobs;

    /** Tells whether a freed file of a folder, given relative to the root, is not back. */
    public interface MissingFiles {
        boolean anyIn(String folder) throws IOException;
    }

    private Quarantine(ShareFolder share, ShareFolder jobs) {
        this.share = share;
        this.jobs = jobs;
    }

    /** Opens the quarantine of a share, given by its real path, if it has one. The result is thread-safe. */
    public static Optional<Quarantine> find(Path root) throws IOException {
        try (Descriptor share = Descriptor.openRoot(root)) {
            return find(share);
        }
    }

    public static Optional<Quarantine> find(Share share) throws IOException {
        try (ShareFolder root = share.openRoot()) {
            return find(root);
        }
    }

    static Optional<Quarantine> find(ShareFolder share) throws IOException {
        return share.has(ShareNames.QUARANTINE) ? Optional.of(create(share)) : Optional.empty();
    }

    /** A user who made this folder could read private files in it, and have files of their own put into any folder. */
    static Quarantine create(ShareFolder share) throws IOException {
        ShareFolder jobs = share.createPrivateFolder(ShareNames.QUARANTINE);
        try {
            return new Quarantine(share.openFolder(""), jobs);
        } catch (IOException e) {
            jobs.close();
            throw e;
        }
    }

    ShareFolder folder() {
        return jobs;
    }

    /** Lists the jobs that have a folder here, newest first. */
    List<String> listJobs() throws IOException {
        List<String> names = new ArrayList<>();
        jobs.tree().list("", names::add);
        return names.stream().filter(name -> !name.startsWith(".") && !ShareNames.isWrittenBySpillway(name))
                .sorted(Comparator.reverseOrder()).toList();
    }

    ShareFolder openJob(String job) throws IOException {
        return jobs.createFolder(job);
    }

    /** Moves checked files of one folder here, and gives an outcome to each file that stays. */
    void moveIn(FreeJob job, String folder, List<CheckedFile> files, Share origin, Instant now, String advice)
            throws IOException {
        try (ShareFolder from = share.openFolder(folder); ShareFolder to = createFolder(job.id() + "/" + folder)) {
            var note = new FolderNote(from, jobs.owner());
            // The note comes first, so that no crash leaves a file missing without an explanation.
            note.append(job.request(), folder, files, now, advice);
            Workers.forEachFile(origin, files, file -> {
                try {
                    if (file.confirmUnused(from, origin)) {
                        moveIn(file, from, to, origin);
                    }
                } catch (IOException e) {
                    file.keepOnShare(e);
                }
            });
            to.sync();
            from.sync();
        }
    }

    /** Folders share parents, and no thread may use a parent whose creation another has yet to make durable. */
    private synchronized ShareFolder createFolder(String relative) throws IOException {
        return jobs.createFolder(relative);
    }

    void addToNote(FreeRequest request, String folder, List<CheckedFile> files, Instant now, String advice)
            throws IOException {
        try (ShareFolder opened = share.openFolder(folder)) {
            new FolderNote(opened, jobs.owner()).append(request, folder, files, now, advice);
        }
    }

    private static void moveIn(CheckedFile file, ShareFolder from, ShareFolder to, Share origin) throws IOException {
        String name = file.fileName();
        from.requireInPlace();
        to.requireInPlace();
        if (to.has(name)) {
            throw new IOException("an earlier file of this name is in the quarantine");
        }
        from.moveChecked(name, file.status(), to);
        // A user may have replaced or opened the file just before the rename. After a crash here, the check before
        // the deletion finds that.
        if (!Descriptor.isSameFile(file.status(), to.stat(name)) || origin.hasWriter(to, name)) {
            file.keepOnShare(Outcome.CHANGED, "it was replaced or opened during the move");
            to.moveWithoutReplacing(name, from);
        }
    }

    /** Deletes proven files of one folder below a job's folder, and gives an outcome to each file that stays. */
    static void delete(ShareFolder job, String folder, List<ProvenFile> files, Share origin) throws IOException {
        try (ShareFolder opened = job.openFolder(folder)) {
            Workers.forEachFile(origin, files, proven -> {
                CheckedFile file = proven.file();
                try {
                    file.measureHoles(opened);
                    opened.requireInPlace();
                    if (file.confirmUnused(opened, origin)) {
                        opened.deleteChecked(file.fileName(), file.status());
                    }
                } catch (IOException e) {
                    file.keepOnShare(e);
                }
            });
            opened.sync();
        }
    }

    /** Returns the jobs that have this folder here, newest first, so that its files need not search all jobs. */
    public List<String> listJobsWith(String folder) throws IOException {
        List<String> found = new ArrayList<>();
        for (String job : listJobs()) {
            try (var _ = jobs.openFolder(job + "/" + folder)) {
                found.add(job);
            } catch (NoSuchFileException _) {
                // The job has no file of this folder.
            }
        }
        return found;
    }

    /**
     * Moves the newest file of this path back into its folder, which must exist, and never replaces anything.
     *
     * @param name relative to the root of the share
     * @param candidates the jobs that {@link #listJobsWith} names for its folder
     * @return the job that held it; empty if no such file is here
     */
    public Optional<String> takeBack(String name, List<String> candidates) throws IOException {
        for (String job : candidates) {
            if (takeBack(job, name, /* needsNote= */ false)) {
                return Optional.of(job);
            }
        }
        return Optional.empty();
    }

    public boolean holds(String name, List<String> candidates) {
        return candidates.stream().anyMatch(job -> jobs.tree().exists(job + "/" + name));
    }

    /** Moves a file back without an operator's order, and so only into the folder that it came from. */
    void returnToItsFolder(String job, String name) throws IOException {
        boolean _ = takeBack(job, name, /* needsNote= */ true);
    }

    private boolean takeBack(String job, String name, boolean needsNote) throws IOException {
        String folder = CheckedFile.folderOf(name);
        String fileName = name.substring(folder.length());
        ShareFolder from;
        try {
            from = jobs.openFolder(job + "/" + folder);
        } catch (NoSuchFileException _) {
            return false;
        }
        try (from) {
            if (!from.has(fileName)) {
                return false;
            }
            try (ShareFolder to = share.openFolder(folder)) {
                to.requireInPlace();
                if (needsNote) {
                    new FolderNote(to, jobs.owner()).requirePresent();
                }
                from.moveWithoutReplacing(fileName, to);
                to.sync();
                return true;
            }
        }
    }

    /**
     * Returns whether the quarantine of any job has this folder. Such a job may have been killed while it wrote the
     * folder's note, which explains an empty one.
     */
    static boolean hasJobIn(Path root, String folder) throws IOException {
        try (Quarantine quarantine = find(root).orElse(null)) {
            if (quarantine != null) {
                for (String job : quarantine.listJobs()) {
                    if (quarantine.jobs.tree().exists(job + "/" + folder)) {
                        return true;
                    }
                }
            }
            return false;
        }
    }

    /** Deletes the note of a folder, given relative to the root, if all files that it lists are back. */
    public void removeOutdatedNote(String folder, MissingFiles missing) {
        removeOutdatedNote(folder, missing, /* evenIfEmpty= */ false);
    }

    /**
     * Deletes the note of a folder if none of its files is missing.
     *
     * @param evenIfEmpty true only for the job that writes the note; otherwise an empty note stays, so that a put-back
     *     can report that its list of files was lost
     */
    void removeOutdatedNote(String folder, MissingFiles missing, boolean evenIfEmpty) {
        try (ShareFolder opened = share.openFolder(folder)) {
            var note = new FolderNote(opened, jobs.owner());
            if (opened.has(ShareNames.NOTE) && (evenIfEmpty || !note.lacksHeading()) && !missing.anyIn(folder)) {
                note.delete();
            }
        } catch (IOException _) {
            // The folder has no note of ours, or the note stays, which its text allows for.
        }
    }

    /** Removes the empty folders below a job's folder, each after the outdated note of its folder on the share. */
    void removeNotesAndEmptyFolders(String job, MissingFiles missing) throws IOException {
        try (ShareFolder top = jobs.openFolder(job)) {
            removeNotesAndEmptyFolders(top, "", missing);
        }
    }

    /** The length of a key bounds the depth of the recursion. */
    private void removeNotesAndEmptyFolders(ShareFolder folder, String relative, MissingFiles missing)
            throws IOException {
        List<String> subfolders = new ArrayList<>();
        folder.tree().list("", name -> folder.stat(name).type() != FileStatus.FOLDER || subfolders.add(name));
        for (String name : subfolders) {
            try (ShareFolder below = folder.openFolder(name)) {
                removeNotesAndEmptyFolders(below, relative + name + "/", missing);
            }
            folder.deleteIfEmpty(name);
        }
        removeOutdatedNote(relative, missing, /* evenIfEmpty= */ true);
    }

    /** Removes the folder of a job that has ended. The quarantine stays, so that no user can take its name. */
    void removeJob(String job) throws IOException {
        jobs.deleteIfEmpty(job);
    }

    @Override
    public void close() throws IOException {
        try (share) {
            jobs.close();
        }
    }
}
