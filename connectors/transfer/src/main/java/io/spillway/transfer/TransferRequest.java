package io.spillway.transfer;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.line.meter.Wait;

/**
 * What an import or export copies.
 *
 * @param account owns the bucket, or will own it if the import creates it
 * @param prefix of the keys in the bucket; empty, or ending in a slash
 * @param excludes patterns of names to leave out, see {@link Excludes}
 * @param offload present if an import of a folder copies only the files that are due
 * @param putBackPath present if an export replaces nothing: the file or folder to put back, or the empty text for all
 * @param asOf present if an export writes the objects of an earlier moment; from format level 27
 * @param acceptedLosses the names of the losses that an operator has accepted
 */
public record TransferRequest(Route route, AccountName account, ContainerName bucket, String prefix,
        List<String> excludes, Set<Option> options, Optional<Offload> offload, Optional<String> putBackPath,
        Set<String> acceptedLosses, Optional<Instant> asOf) {
    public TransferRequest(Route route, AccountName account, ContainerName bucket, String prefix, List<String> excludes,
            Set<Option> options) {
        this(route, account, bucket, prefix, excludes, options, Optional.empty(), Optional.empty(), Set.of(),
                Optional.empty());
    }

    public TransferRequest {
        prefix = asFolder(prefix);
        excludes = List.copyOf(excludes);
        options = Set.copyOf(options);
        acceptedLosses = Set.copyOf(acceptedLosses);
    }

    /** A prefix names a folder, as in {@code aws s3 sync}: {@code 2019} does not match {@code 2019-old/}. */
    private static String asFolder(String prefix) {
        return prefix.isEmpty() || prefix.endsWith("/") ? prefix : prefix + "/";
    }

    public enum Option {
        /** Replaces what is newer at the destination, too. */
        OVERWRITE,
        /**
         * Reads files to compare their contents, and unchanged objects to verify them; without it, equal size and time count as equal contents. From S3,
         * downloads twice what cannot be verified.
         */
        CHECKSUM,
        /** Stores an object for every folder, not only for empty ones. */
        ALL_FOLDERS,
        /** Accepts bytes that contradict their ETag if a second download gives the same. */
        OPAQUE_ETAGS,
        /** Counts the bucket's default retention from each object's own date. */
        RETAIN_FROM_MTIME,
        /** Lets an offload enter snapshot folders. */
        SNAPSHOTS,
        /** The export's folder was created for it, and gets the permissions of the source's. From format level 27. */
        NEW_FOLDER,
        /** Leaves the export's folder as it is, even if it admits more users than the source. From format level 27. */
        KEEP_FOLDER_MODE,
        /** A put-back also writes the missing files that the ledger lacks or doubts. From format level 27. */
        ALL_FILES,
        /** A put-back also writes the files that were freed from another place. From format level 27. */
        ELSEWHERE,
        /** A put-back for a user's link, which leaves out subfolders and doubtful files. From format level 27. */
        ONE_FOLDER
    }

    /**
     * The terms of an offload, which stay the same for all its passes.
     *
     * @param version the version of the policy that selects the files
     * @param mounts the mount points at, above and below the share that must be mounted
     * @param every the interval that the share's schedule gets when this job starts
     * @param scheduled whether a schedule created the job, which then starts without confirmation
     */
    public record Offload(String policy, long version, List<String> mounts, Optional<Duration> every,
            boolean scheduled) {
        public Offload {
            mounts = List.copyOf(mounts);
        }
    }

    public TransferRequest with(Offload terms) {
        return new TransferRequest(route, account, bucket, prefix, excludes, options, Optional.of(terms), putBackPath,
                acceptedLosses, asOf);
    }

    public TransferRequest withAcceptedLosses(Set<String> losses) {
        return new TransferRequest(route, account, bucket, prefix, excludes, options, offload, putBackPath, losses,
                asOf);
    }

    public TransferRequest withPrefix(String other) {
        return new TransferRequest(route, account, bucket, other, excludes, options, offload, putBackPath,
                acceptedLosses, asOf);
    }

    public TransferRequest withMoment(Optional<Instant> moment) {
        return new TransferRequest(route, account, bucket, prefix, excludes, options, offload, putBackPath,
                acceptedLosses, moment);
    }

    /** Returns whether the other request repeats this one. A repetition finds the folder that this one created. */
    public boolean isRepeatedBy(TransferRequest other) {
        Set<Option> asked = new HashSet<>(options);
        asked.remove(Option.NEW_FOLDER);
        return new TransferRequest(route, account, bucket, prefix, excludes, asked, offload, putBackPath,
                other.acceptedLosses, asOf).equals(other);
    }

    /** Returns the kind of job: import, export or offload. */
    public String kind() {
        if (isExport()) {
            return putBackPath.isPresent() ? "put-back" : "export";
        }
        return offload.isPresent() ? "offload" : "import";
    }

    public Excludes newExcludes() {
        Excludes patterns = new Excludes(excludes);
        return offload.isPresent() && !has(Option.SNAPSHOTS) ? patterns.excludingSnapshotFolders() : patterns;
    }

    /** The direction, and the end that is not the appliance. */
    public sealed interface Route {
        record FromFolder(Folder folder) implements Route {}

        record ToFolder(Folder folder) implements Route {}

        /**
         * A bucket of another service.
         *
         * @param endpoint empty for AWS
         * @param authorities PEM certificates to trust instead of the system's
         */
        record FromS3(String bucket, String prefix, Optional<URI> endpoint, String region,
                Optional<String> authorities) implements Route {
            public FromS3 {
                prefix = asFolder(prefix);
            }
        }
    }

    /**
     * A folder on the leader, or from format level 27 on an SMB server.
     *
     * @param path absolute and without symbolic links, or an {@code smb://} address
     * @param inode tells the folder from an empty mount point, and from a folder of the same name on another node
     * @param granted whether a local command line named it, so that the configuration need not allow it
     */
    public record Folder(String path, long inode, boolean granted) {
        public boolean isOnSmb() {
            return path.startsWith("smb://");
        }
    }

    public boolean has(Option option) {
        return options.contains(option);
    }

    public boolean isExport() {
        return route instanceof Route.ToFolder;
    }

    /** Whether both copy between the same two places, whatever their options. */
    public boolean hasSameEnds(TransferRequest other) {
        return source().equals(other.source()) && destination().equals(other.destination())
                && endpoint().equals(other.endpoint()) && putBackPath.equals(other.putBackPath);
    }

    /** Returns the endpoint of an S3 source other than AWS. */
    public Optional<URI> endpoint() {
        return route instanceof Route.FromS3 s3 ? s3.endpoint() : Optional.empty();
    }

    /** Returns the source in command-line notation. */
    public String source() {
        return switch (route) {
            case Route.FromFolder(Folder folder) -> folder.path();
            case Route.FromS3 s3 -> "s3://" + joinBucketAndPrefix(s3.bucket(), s3.prefix());
            case Route.ToFolder _ -> joinBucketAndPrefix(bucket.value(), prefix + putBackPath.orElse(""));
        };
    }

    /** Returns the destination in command-line notation. */
    public String destination() {
        return route instanceof Route.ToFolder(Folder folder)
                ? folder.path()
                : joinBucketAndPrefix(bucket.value(), prefix);
    }

    /** Returns the wait category for I/O on the external source or destination. */
    public Wait externalWait() {
        return route instanceof Route.FromS3 ? Wait.LINE : Wait.FOLDER;
    }

    private static String joinBucketAndPrefix(String bucket, String prefix) {
        return prefix.isEmpty() ? bucket : bucket + "/" + prefix;
    }
}
