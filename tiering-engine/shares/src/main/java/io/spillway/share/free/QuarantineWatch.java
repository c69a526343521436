package io.spillway.share.free;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.timeout.FolderWatch;
import io.spillway.share.smb.SmbAddress;
import io.spillway.share.smb.SmbTree;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.folder.AllowedFolders;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.FileTree;
import io.spillway.transfer.folder.LocalTree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an alarm for each share whose quarantine holds files that no open job will delete or return, as after a failed
 * job or a restore. It only reads the shares, so it needs no grant. One thread uses it.
 */
public final class QuarantineWatch {
    public static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final Logger LOG = LoggerFactory.getLogger(QuarantineWatch.class);

    private final FreeJobs jobs;
    private final AlarmBook alarms;
    /** The inode of each watched share when it last had entries, which tells it from a bare mount point. */
    private final Map<String, Long> inodes = new HashMap<>();
    private Set<String> watched = Set.of();
    /** The SMB shares whose quarantines were last found in order. Each look at one takes a login. */
    private final Set<String> settled = new HashSet<>();

    /** @param abandoned the jobs that are not open, and still have files in the quarantine */
    private record Observation(long shareInode, boolean empty, List<String> abandoned) {}

    public QuarantineWatch(FreeJobs jobs, AlarmBook alarms) {
        this.jobs = jobs;
        this.alarms = alarms;
    }

    /** On the leader, checks these shares, those that jobs have freed, and the folders that may be freed. */
    public void check(Collection<String> offloadedShares) throws JobRefusedException, ObjectStoreException {
        Set<String> shares = new HashSet<>();
        if (jobs.isLeader()) {
            shares.addAll(offloadedShares);
            jobs.freed().list().forEach(row -> shares.add(row.folder()));
            jobs.access().writable().roots().get().forEach(root -> shares.add(FileNames.text(root)));
        }
        watched.stream().filter(share -> !shares.contains(share))
                .forEach(share -> alarms.clear(AlarmKind.SHARE_QUARANTINE.of(share)));
        watched = shares;
        inodes.keySet().retainAll(shares);
        settled.retainAll(shares);
        // A job that ends during the check may leave files that the check skips, so this list is taken first.
        List<FreeJob> ended = jobs.list().stream()
                .filter(job -> job.state().isOver() && job.progress().get(FreeProgress.Total.QUARANTINED).objects() > 0)
                .toList();
        for (String share : shares) {
            try {
                if (SmbAddress.isAddress(share)) {
                    checkServer(share, ended);
                } else {
                    checkShare(share, ended);
                }
            } catch (IOException | TransferException | UncheckedIOException | TimeoutException e) {
                LOG.debug("The quarantine of {} cannot be read, so its alarm stays as it is", share, e);
            }
        }
    }

    /** Only a job that fails, or a restore, leaves files behind, and a restore starts a new watch. */
    private void checkServer(String share, List<FreeJob> ended)
            throws IOException, TransferException, JobRefusedException, ObjectStoreException {
        Optional<NamespaceName> namespace = jobs.freed().list().stream().filter(row -> row.folder().equals(share))
                .map(row -> row.bucket().namespace()).findFirst();
        if (namespace.isEmpty() || (settled.contains(share)
                && ended.stream().noneMatch(job -> job.request().folder().path().equals(share)))) {
            return;
        }
        try (SmbTree tree = jobs.access().smb().open(namespace.get(), share)) {
            List<String> abandoned = findAbandoned(tree);
            report(share, new Observation(0, /* empty= */ false, abandoned), ended);
            boolean _ = abandoned.isEmpty() ? settled.add(share) : settled.remove(share);
        }
    }

    private void checkShare(String share, List<FreeJob> ended)
            throws IOException, TimeoutException, JobRefusedException, ObjectStoreException {
        Path root = FileNames.path(share);
        var tree = new LocalTree(root, Set.of());
        Observation seen = FolderWatch.of(root).shortTimeout().call(
                () -> new Observation(AllowedFolders.inode(root), tree.isEmpty(""), findAbandoned(tree)),
                IOException.class);
        if (seen.empty && !Long.valueOf(seen.shareInode).equals(inodes.get(share))) {
            throw new IOException("the share is empty, and may be unmounted");
        }
        inodes.put(share, seen.shareInode);
        report(share, seen, ended);
    }

    private void report(String share, Observation seen, List<FreeJob> ended)
            throws JobRefusedException, ObjectStoreException {
        if (seen.abandoned.isEmpty()) {
            alarms.clear(AlarmKind.SHARE_QUARANTINE.of(share));
        } else {
            alarms.raise(AlarmKind.SHARE_QUARANTINE.of(share), ShareNames.QUARANTINE + "/" + seen.abandoned.getFirst()
                    + " holds files of a job that has ended, or that this appliance does not know. They may be the"
                    + " only copies, so move them back by hand. Repeating the free-source command with its earlier"
                    + " options also returns those whose names are free, and then removes all safe files again");
        }
        for (FreeJob job : ended) {
            // The inode tells an empty quarantine from an unmounted share.
            if (job.request().folder().path().equals(share) && job.request().folder().inode() == seen.shareInode
                    && !seen.abandoned.contains(job.id())) {
                jobs.recordEmptyQuarantine(job.id());
            }
        }
    }

    private List<String> findAbandoned(FileTree tree) throws IOException {
        List<String> names = new ArrayList<>();
        try {
            if (tree.stat(ShareNames.QUARANTINE).type() == FileStatus.FOLDER) {
                tree.list(ShareNames.QUARANTINE, names::add);
            }
        } catch (NoSuchFileException _) {
            return List.of();
        }
        List<String> abandoned = new ArrayList<>();
        for (String job : names) {
            String folder = ShareNames.QUARANTINE + "/" + job;
            if (!job.startsWith(".") && !jobs.isOpen(job) && tree.stat(folder).type() == FileStatus.FOLDER
                    && holdsFiles(tree, folder)) {
                abandoned.add(job);
            }
        }
        return List.copyOf(abandoned);
    }

    private static boolean holdsFiles(FileTree tree, String folder) throws IOException {
        var found = new AtomicBoolean();
        tree.list(folder, name -> {
            found.set(tree.stat(folder + "/" + name).type() != FileStatus.FOLDER
                    || holdsFiles(tree, folder + "/" + name));
            return !found.get();
        });
        return found.get();
    }
}
