package io.spillway.tier.backup;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.state.TypedTable;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Targets;

/**
 * Makes the backups that are owed for packs which imports wrote straight to a target. The debt is stored before a
 * pack's commit, so it outlasts a cancelled job, a restart and a change of leader. Only the root's leader uses this.
 */
public final class ImportBackups {
    private final BackupMaker backups;
    private final Targets targets;
    private final Candidates candidates;
    private final AlarmBook alarms;
    private final InstantSource clock;
    private final TypedTable<Instant> owedBackups;
    /** The targets whose backup of the namespace shows a finished import as running, which a restore would resume. */
    private final Set<String> outdatedNamespaces = ConcurrentHashMap.newKeySet();
    @GuardedBy("this")
    private long commitsBegun;
    private final AtomicLong commitsEnded = new AtomicLong();

    public ImportBackups(BackupMaker backups, Targets targets, Candidates candidates, StateStore state,
            AlarmBook alarms, InstantSource clock) {
        this.backups = backups;
        this.targets = targets;
        this.candidates = candidates;
        this.alarms = alarms;
        this.clock = clock;
        this.owedBackups = RowLayout.IMPORT_BACKUP.ofTime().in(state);
    }

    /** Records that the target needs a backup of the bucket. If this returns, {@link #endCommit} must follow. */
    public synchronized void beginCommit(ContainerRef bucket, Target target) throws ObjectStoreException {
        for (Target member : target.members()) {
            if (!owedBackups.contains(bucket + "/" + member.name())) {
                owedBackups.put(bucket + "/" + member.name(), clock.instant());
            }
        }
        commitsBegun++;
    }

    public void endCommit() {
        commitsEnded.incrementAndGet();
    }

    /** Makes the backups that a bucket owes. The message of an {@link IOException} names the target. */
    public void backUp(ContainerRef bucket) throws ObjectStoreException, IOException {
        for (String row : owedBackups.ids()) {
            if (row.startsWith(bucket + "/")) {
                settle(row);
            }
        }
    }

    /** Makes the backups of imports that are still running, paused or cancelled. */
    public void backUpAll() throws ObjectStoreException {
        for (String name : List.copyOf(outdatedNamespaces)) {
            outdatedNamespaces.remove(name);
            try {
                Backup _ = backups.backUpNamespace(open(name));
            } catch (CloudException | IOException _) {
                // No object depends on this backup, and the scheduled one makes up for it.
            }
        }
        for (String row : owedBackups.ids()) {
            try {
                settle(row);
            } catch (IOException _) {
                // The failure has raised an alarm, and the row stays for the next pass.
            }
        }
    }

    private void settle(String row) throws ObjectStoreException, IOException {
        var bucket = new ContainerRef(row.substring(0, row.indexOf('/')));
        String target = row.substring(row.indexOf('/') + 1);
        AlarmSubject alarm = AlarmKind.IMPORT_BACKUPS.of(target);
        long covered = commitsEnded.get();
        if (targets.names().contains(target) && candidates.container(bucket).isPresent()) {
            try {
                Backup _ = backups.backUp(bucket, open(target));
                Backup _ = backups.backUpNamespace(open(target));
            } catch (CloudException | IOException | ObjectStoreException e) {
                String problem = "the metadata of bucket " + backups.bucketName(bucket) + " is not backed up to target "
                        + target + " yet (" + e.getMessage() + ")";
                alarms.raise(alarm, problem);
                throw new IOException(problem, e);
            }
            outdatedNamespaces.add(target);
        }
        synchronized (this) {
            // The backup may lack a pack whose commit overlapped it.
            if (commitsBegun == covered) {
                owedBackups.delete(row);
            }
        }
        if (owedBackups.ids().stream().noneMatch(other -> !other.equals(row) && other.endsWith("/" + target))) {
            alarms.clear(alarm);
        }
    }

    private Target open(String target) throws IOException {
        return targets.find(target).orElseThrow(() -> new IOException("the target cannot be opened"));
    }
}
