package io.spillway.cloud.directory;

import java.io.IOException;
import java.util.List;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.TargetCapabilities;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.timeout.TimeLimitedCloudStore;
import io.spillway.line.timeout.FolderWatch;

/** A folder target that may hang, as a network share does. Its calls then fail, and hold up nothing else. */
final class WatchedFolderStore extends TimeLimitedCloudStore {
    private final DirectoryCloudStore folder;
    private final FolderWatch watch;

    WatchedFolderStore(DirectoryCloudStore folder, FolderWatch watch) {
        super(folder, watch.shortTimeout(), watch.longTimeout());
        this.folder = folder;
        this.watch = watch;
    }

    @Override
    public TargetCapabilities capabilities() {
        return folder.capabilities();
    }

    /**
     * An operator's probe has its own timeout and so reaches the folder during a hang. If it succeeds, the hang is
     * over.
     */
    @Override
    public List<TargetFinding> inspect() throws CloudException {
        List<TargetFinding> findings = super.inspect();
        watch.markResponsive();
        return findings;
    }

    /**
     * A move has a platform thread and waits: if it gave up, its next attempt would share the staged file with this
     * one.
     */
    @Override
    public StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
            throws CloudException, IOException {
        if (Thread.currentThread().isVirtual()) {
            return super.put(key, source, condition, journal);
        }
        List<TargetFinding> _ = super.inspect();
        return folder.put(key, source, condition, journal);
    }
}
