package io.spillway.share.offload;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.FolderTotals;
import io.spillway.transfer.Tally.Effect;
import io.spillway.transfer.bucket.Forecast;
import io.spillway.transfer.folder.FileMetadata;
import io.spillway.transfer.folder.FileStatus;

/**
 * Decides from metadata alone which files of a share a policy would tier at one instant. The survey and the offload
 * both ask this class, so their figures agree. It is thread-safe, provided that all calls of {@link #addToFolders}
 * happen before the first verdict. Names are relative to the share.
 */
public final class DueFiles {
    private final List<PolicyVersion> policies;
    private final String account;
    private final String bucket;
    private final String prefix;
    private final Instant asOf;
    private final List<Integer> folderDepths;
    private final FolderTotals folders;
    private final boolean readsMetadata;

    /**
     * @param policies the bucket's policy, and its S3 lifecycle if it has one
     * @param prefix precedes each name in its key
     */
    public DueFiles(List<PolicyVersion> policies, String account, String bucket, String prefix, Instant asOf) {
        this.policies = List.copyOf(policies);
        this.account = account;
        this.bucket = bucket;
        this.prefix = prefix;
        this.asOf = asOf;
        folderDepths = policies.stream().flatMap(version -> version.policy().folderDepths().stream()).distinct()
                .toList();
        folders = new FolderTotals(folderDepths);
        readsMetadata = policies.stream().anyMatch(version -> version.policy().dependsOnMetadata());
    }

    /** Returns whether rules ask about folders, so that a first pass must give every file to {@link #addToFolders}. */
    public boolean needsFolders() {
        return !folderDepths.isEmpty();
    }

    /** Counts a regular file toward its folders. Folders and links do not count, because every walk reads them. */
    public synchronized void addToFolders(String name, FileStatus file) {
        if (file.type() == FileStatus.FILE) {
            folders.add(facts(name, file));
        }
    }

    /** Returns false if the rules ask about more than {@link FolderTotals#MAX_FOLDERS} folders. */
    public synchronized boolean hasAllFolders() {
        return folders.isComplete();
    }

    /** Returns the rule and target that would take a file. Only regular files with content are ever due. */
    public Optional<Effect> moveOf(String name, FileStatus file) {
        return effectOf(name, file).filter(effect -> !effect.expires());
    }

    /** Returns the move, or the expiry that wins over it. An offload leaves a file that would expire on the share. */
    public Optional<Effect> effectOf(String name, FileStatus file) {
        return file.type() == FileStatus.FILE && file.size() > 0
                ? Forecast.effectOf(policies, folders.addTo(facts(name, file)), asOf)
                : Optional.empty();
    }

    /** Returns the facts that the file's object would have, without its folders. */
    public Facts facts(String name, FileStatus file) {
        Instant written = clamp(file.modified(), Instant.EPOCH).truncatedTo(ChronoUnit.MILLIS);
        return new Facts(account, bucket, prefix + name, file.size(), written,
                file.accessed().isAfter(file.modified()) ? clamp(file.accessed(), written) : null, Map.of(),
                Instant.MIN, Facts.Rank.CURRENT, file.modified(), readsMetadata ? FileMetadata.write(file) : Map.of());
    }

    private Instant clamp(Instant time, Instant earliest) {
        return time.isBefore(earliest) ? earliest : time.isAfter(asOf) ? asOf : time;
    }
}
