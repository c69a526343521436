package io.spillway.share.free;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.ShareClaims;
import io.spillway.share.server.Share;
import io.spillway.share.server.ShareFolder;
import io.spillway.share.survey.SurveyedTree;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.TransferException.Refused;
import io.spillway.transfer.folder.FileAcls;
import io.spillway.transfer.folder.FileAttributes;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.MountTable;
import io.spillway.transfer.folder.ReadEvidence;
import io.spillway.transfer.folder.SecurityDescriptor;

/** Gathers, during the walk of a plan, what speaks against freeing a share as a whole. */
final class ShareExamination {
    /** Other programs give these characters a meaning in patterns. */
    private static final Pattern FOREIGN_SYNTAX = Pattern.compile("[\\[{\\\\|]|^!");
    private static final Set<String> NFS_WITHOUT_XATTRS = Set.of("2", "3", "4", "4.0", "4.1");

    private final FreeRequest request;
    private final Share share;
    private final ReadEvidence reads;
    private final ShareProbe probe = new ShareProbe();
    private final Room room = new Room();
    private long programs;
    private String firstProgram = "";

    /** Fails at once for a share that no accepted loss makes safe. */
    ShareExamination(FreeRequest request, Share share, Instant now) throws Refused {
        this.request = request;
        this.share = share;
        this.reads = new ReadEvidence(now);
        if (MountTable.isSmb(share.fileSystem()) && !request.listOnly()) {
            String address = MountTable.read().findSmbAddress(share.address()).orElse("smb://SERVER/SHARE");
            throw new Refused("through an SMB mount, other users could read the quarantine, and owners and streams"
                    + " would be lost. While it is still mounted, complete the copies with: "
                    + Shell.command("spillway", "bucket", "offload", address, request.bucketAndPrefix())
                    + " --credentials FILE, and then run: "
                    + Shell.command("spillway", "bucket", "free-source", address, request.bucketAndPrefix()));
        }
    }

    void add(List<CheckedFile> files) throws IOException {
        files.forEach(file -> reads.add(file.status()));
        for (CheckedFile file : CheckedFile.stillSafe(files)) {
            Map<String, String> attributes = FileAttributes.storedIn(file.object()).orElse(FileAttributes.PLAIN)
                    .xattrs();
            room.add(file);
            probe.sample(file.name(), file.status(), attributes);
            String acl = attributes.get(FileAcls.SMB);
            if (acl != null && SecurityDescriptor.parse(acl).isOfSharedUnixProgram() && programs++ == 0) {
                firstProgram = file.name();
            }
        }
    }

    /**
     * Returns the findings that need no write to the share.
     *
     * @param excludes those of the whole walk
     * @param selectsByReads whether the bucket's policy chooses files by their access times
     * @throws Refused if a pattern is not understood
     */
    Doubts conclude(Excludes excludes, boolean selectsByReads) throws IOException, Refused {
        List<String> unmatched = excludes.unmatchedPatterns();
        Optional<String> foreign = unmatched.stream().filter(FOREIGN_SYNTAX.asPredicate()).findFirst();
        if (foreign.isPresent()) {
            throw new Refused("the exclude pattern " + Shell.quote(foreign.get()) + " is not understood. The wildcards"
                    + " are *, ? and **, folders are separated by /, and case does not matter; give --exclude once for"
                    + " each alternative");
        }
        Optional<String> noReads = share.isLocal()
                ? SurveyedTree.of(FileNames.path(share.address()), List.of(), Set.of())
                        .findDisabledAccessTimes()
                : reads.findDoubt();
        return Doubts.NONE.with(ShareClaims.EXCLUDES_MATCH, unmatched.stream().map(Shell::quote)
                .reduce((some, next) -> some + ", " + next).map(patterns -> "nothing on the share matches --exclude "
                        + patterns + ", so files that were meant to stay may go. Paths are relative to the share"))
                .with(ShareClaims.READS_RECORDED, noReads.filter(_ -> selectsByReads))
                .with(ShareClaims.ROOM, findLackOfRoom()).with(ShareClaims.NOT_RECYCLED, Optional.empty())
                .with(ShareClaims.ATTRIBUTES_VISIBLE, findHiddenAttributes());
    }

    private Optional<String> findHiddenAttributes() {
        if (programs > 0) {
            return Optional.of(Plural.count(programs, "executable file") + ", such as " + Shell.quote(firstProgram)
                    + ", may be setuid or setgid on the server. SMB hides these bits, so they would be lost. Look for"
                    + " such files there with: find . -type f -perm /6000, and exclude them");
        }
        if (share.localPrivileges().filter(service -> !service.seesAllAttributes()).isPresent()) {
            return Optional.of("the service lacks CAP_SYS_ADMIN, so it cannot see extended attributes named trusted.*."
                    + " They are lost with any file that has them");
        }
        return findNfsVersion().filter(NFS_WITHOUT_XATTRS::contains).map(version -> "the share is mounted with NFS "
                + version + ", which hides extended attributes named user.*. They are lost with any file that has"
                + " them. Mount the share with vers=4.2, and offload it again");
    }

    private Optional<String> findNfsVersion() {
        return share.fileSystem().startsWith("nfs")
                ? MountTable.read().findNfsVersion(share.address())
                : Optional.empty();
    }

    long neededBytes() {
        return room.neededBytes();
    }

    private Optional<String> findLackOfRoom() throws IOException {
        long lacking = request.listOnly() ? 0 : room.neededBytes() - share.readFreeBytes();
        return lacking <= 0
                ? Optional.empty()
                : Optional.of("the share is too full for the notes and the quarantine; make " + new DataSize(lacking)
                        + " of room. Otherwise verified files of at least that size are deleted at once, without a grace period");
    }

    /**
     * Adds what a probe file shows. It leaves nothing on the share.
     *
     * @throws Refused if the share cannot have a private quarantine
     */
    Doubts probe(Doubts found, ShareFolder root) throws IOException, Refused {
        boolean existed = root.has(ShareNames.QUARANTINE);
        try (Quarantine quarantine = Quarantine.create(root)) {
            List<String> lost = probe.findLosses(quarantine.folder());
            Optional<String> recycled = quarantine.folder().findRecycleBin()
                    .map(bin -> "the server moves deleted files to "
                            + Shell.quote(bin)
                            + ", where they take their space and other users may read them. On Samba, add"
                            + " recycle:exclude_dir = " + ShareNames.QUARANTINE);
            String remedy = lost.contains(ShareProbe.ACLS) && findNfsVersion().equals(Optional.of("3"))
                    ? ". On NFS 3, the service needs CAP_FOWNER to set the ACLs of other users' files"
                    : "";
            return found.with(ShareClaims.NOT_RECYCLED, recycled).with(ShareClaims.ATTRIBUTES_RESTORABLE,
                    Optional.of("a put-back could not restore "
                            + String.join(", ", lost)
                            + ", because the file system or its server does not let the service set"
                            + " them" + remedy).filter(_ -> !lost.isEmpty()));
        } catch (IOException e) {
            if (FileErrors.reason(e).startsWith("No space left") && findLackOfRoom().isPresent()) {
                return found.with(ShareClaims.ATTRIBUTES_RESTORABLE, Optional.of("the share is too full for the probe"
                        + " that shows whether a put-back could restore owners, times and ACLs"));
            }
            throw new Refused("the service cannot keep a private quarantine in " + request.folder().path() + " ("
                    + FileErrors.reason(e) + "); it needs write access to the share");
        } finally {
            if (!existed) {
                root.deleteIfEmpty(ShareNames.QUARANTINE);
            }
        }
    }
}
