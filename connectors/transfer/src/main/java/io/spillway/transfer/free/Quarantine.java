package io.spillway.transfer.free;

import io.spillway.transfer.ShareNames;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileStatus;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The folder {@code .spillway-quarantine/JOB} in the root of a share, where files wait under their former paths. Its
 * contents are the only record of what a job has moved, so a crash cannot separate the record from the files.
 */
public final class Quarantine implements Closeable {
    private static final int GROUP_AND_OTHER_BITS = 077;

    private final Descriptor share;
    private final Descriptor jobs;

    /** Tells whether a freed file of a folder, given relative to the root, is not back. */
    public interface MissingFiles {
        boolean anyIn(String folder) throws IOException;
    }

    private Quarantine(Descriptor share, Descriptor jobs) {
        this.share = share;
        this.jobs = jobs;
    }

    /** Opens the quarantine of a share, given by its real path, if it has one. The result is thread-safe. */
    public static Optional<Quarantine> find(Path root) throws IOException {
        try (Descriptor share = Descriptor.openRoot(root)) {
            return share.has(ShareNames.QUARANTINE) ? Optional.of(create(share)) : Optional.empty();
        }
    }

    static Quarantine create(Descriptor share) throws IOException {
        Descriptor jobs = share.createFolder(ShareNames.QUARANTINE);
        try {
            if (!isPrivate(jobs)) {
                throw new IOException(
                        ShareNames.QUARANTINE + " must belong to the user of the service, and have the mode 700");
            }
            return new Quarantine(share.openFolder(""), jobs);
        } catch (IOException e) {
            jobs.close();
            throw e;
        }
    }

    /** A user who made this folder could read private files in it, and have files of their own put into any folder. */
    private static boolean isPrivate(Descriptor jobs) throws IOException {
        FileStatus status = jobs.status();
        if ((status.mode() & GROUP_AND_OTHER_BITS) != 0) {
            return false;
        }
        if (status.uid() == FileStatus.read(Path.of("/proc/self")).uid()) {
            return true;
        }
        // A server may map the service to another user, whom only a new file reveals.
        Path probe = Files.createTempFile(jobs.handle(), ".owner", "");
        try {
            return FileStatus.of(probe).uid() == status.uid();
        } finally {
            Files.delete(probe);
        }
    }

    Path folder() {
        return jobs.handle();
    }

    /** Lists the jobs that have a folder here, newest first. */
    List<String> listJobs() throws IOException {
        try (Stream<Path> entries = Files.list(jobs.handle())) {
            return entries.map(FileNames::name).filter(name -> !name.startsWith(".")).sorted(Comparator.reverseOrder())
                    .toList();
        }
    }

    Descriptor openJob(String job) throws IOException {
        return jobs.createFolder(job);
    }

    /** Moves checked files of one folder here, and gives an outcome to each file that stays. */
    void moveIn(FreeJob job, String folder, List<CheckedFile> files, Share origin, Instant now) throws IOException {
        try (Descriptor from = share.openFolder(folder); Descriptor to = jobs.createFolder(job.id() + "/" + folder)) {
            var note = new FolderNote(from, jobs.status().uid());
            // The note comes first, so that no crash leaves a file missing without an explanation.
            note.append(job.request(), folder, files, now);
            for (CheckedFile file : files) {
                try {
                    if (file.confirmUnused(from, origin)) {
                        moveIn(file, from, to, origin);
                    }
                } catch (IOException e) {
                    file.keepOnShare(e);
                }
            }
            to.sync();
            from.sync();
            
        }
    }

    private static void moveIn(CheckedFile file, Descriptor from, Descriptor to, Share origin) throws IOException {
        String name = file.fileName();
        from.requireInPlace();
        to.requireInPlace();
        if (to.has(name)) {
            throw new IOException("an earlier file of this name is in the quarantine");
        }
        Files.move(from.child(name), to.child(name), StandardCopyOption.ATOMIC_MOVE);
        // A user may have replaced or opened the file just before the rename. After a crash here, the check before
        // the deletion finds that.
        if (!Descriptor.isSameFile(file.status(), FileStatus.of(to.child(name))) || origin.hasWriter(to, name)) {
            file.keepOnShare(Outcome.CHANGED, "it was replaced or opened during the move");
            to.moveWithoutReplacing(name, from);
        }
    }

    /** Deletes proven files of one folder below a job's folder, and gives an outcome to each file that stays. */
    static void delete(Descriptor job, String folder, List<ProvenFile> files, Share origin) throws IOException {
        try (Descriptor opened = job.openFolder(folder)) {
            for (ProvenFile proven : files) {
                CheckedFile file = proven.file();
                try {
                    file.measureHoles(opened);
                    opened.requireInPlace();
                    if (file.confirmUnused(opened, origin)) {
                        Files.delete(opened.child(file.fileName()));
                    }
                } catch (IOException e) {
                    file.keepOnShare(e);
                }
            }
            opened.sync();
        }
    }

    /**
     * Moves the newest file of this path back into its folder, which must exist, and never replaces anything.
     *
     * @param name relative to the root of the share
     * @return false if no such file is here
     */
    public boolean takeBack(String name) throws IOException {
        for (String job : listJobs()) {
            if (takeBack(job, name, /* needsNote= */ false)) {
                return true;
            }
        }
        return false;
    }

    /** Moves a file back without an operator's order, and so only into the folder that it came from. */
    void returnToItsFolder(String job, String name) throws IOException {
        boolean _ = takeBack(job, name, /* needsNote= */ true);
    }

    private boolean takeBack(String job, String name, boolean needsNote) throws IOException {
        String folder = CheckedFile.folderOf(name);
        String fileName = name.substring(folder.length());
        Descriptor from;
        try {
            from = jobs.openFolder(job + "/" + folder);
        } catch (NoSuchFileException _) {
            return false;
        }
        try (from) {
            if (!from.has(fileName)) {
                return false;
            }
            try (Descriptor to = share.openFolder(folder)) {
                to.requireInPlace();
                if (needsNote) {
                    new FolderNote(to, jobs.status().uid()).requirePresent();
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
                    if (Files.isDirectory(FileNames.path(FileNames.text(quarantine.jobs.child(job)) + "/" + folder))) {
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
        try (Descriptor opened = share.openFolder(folder)) {
            var note = new FolderNote(opened, jobs.status().uid());
            if (opened.has(ShareNames.NOTE) && (evenIfEmpty || !note.lacksHeading()) && !missing.anyIn(folder)) {
                note.delete();
            }
        } catch (IOException _) {
            // The folder has no note of ours, or the note stays, which its text allows for.
        }
    }

    /** Removes the empty folders below a job's folder, each after the outdated note of its folder on the share. */
    void removeNotesAndEmptyFolders(String job, MissingFiles missing) throws IOException {
        Path top = jobs.child(job);
        Files.walkFileTree(top, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult postVisitDirectory(Path folder, @Nullable IOException failure) throws IOException {
                removeOutdatedNote((FileNames.text(folder) + "/").substring(FileNames.text(top).length() + 1), missing,
                        /* evenIfEmpty= */ true);
                if (!folder.equals(top)) {
                    deleteIfEmpty(folder);
                }
                return FileVisitResult.CONTINUE;
            }
        });
    }

    /** Removes the folder of a job that has ended. The quarantine stays, so that no user can take its name. */
    void removeJob(String job) throws IOException {
        deleteIfEmpty(jobs.child(job));
    }

    static void deleteIfEmpty(Path folder) throws IOException {
        try {
            Files.deleteIfExists(folder);
        } catch (DirectoryNotEmptyException _) {
            // The job reports the files that could not return.
        }
    }

    @Override
    public void close() throws IOException {
        try (share) {
            jobs.close();
        }
    }
}
