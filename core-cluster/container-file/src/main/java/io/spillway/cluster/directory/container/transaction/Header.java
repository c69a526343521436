package io.spillway.cluster.directory.container.transaction;

import java.sql.SQLException;
import java.time.Period;
import java.util.Optional;

import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.FileCommand.CreateFile;
import io.spillway.cluster.directory.OpenUploads;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;
import org.jspecify.annotations.Nullable;

/** The header row of a container's file. A transaction loads it, changes it, and stores it before committing. */
public final class Header {
    public enum State {
        OPEN,
        /** The container is a site replica. */
        FOLLOWING,
        CLOSED,
        DROPPED
    }

    public final ContainerRef ref;
    public final AccountName account;
    public final ContainerName name;
    /** The file's format level, which is stored in SQLite's user_version. */
    public FormatLevel level = FormatLevel.OLDEST_RUNNING;
    /** The level of the operation that is being applied. It is not stored. */
    public FormatLevel entryLevel = FormatLevel.OLDEST_RUNNING;
    public LogPosition appliedPosition;
    /** The latest time of an operation, in milliseconds. */
    public long lastOperationMillis;
    public State state;
    public Versioning versioning = Versioning.OFF;
    /** The Object Lock configuration, or null if Object Lock is disabled. */
    public ObjectLock.@Nullable Settings locking;
    /** The number of all versions and delete markers. */
    public long objects;
    /** The number of current versions. */
    public long currentVersionCount;
    public long bytes;
    /** The total size of the current versions. */
    public long currentBytes;
    public long lastChange;
    /** The last change that the namespace's usage count includes. */
    public long lastCountedChange;
    /** The numbers of active and dropped followers of the change log. */
    public long followers;
    public long droppedFollowers;
    public long openUploads;
    /** The total size of the parts of open uploads. */
    public long partBytes;
    public long openIntents;
    public long garbageNotes;
    public long lastNote;
    public long lastBody;
    public long backupSequence;
    public byte @Nullable [] backup;
    /** The container's quotas; null means unlimited. */
    @Nullable
    public Long maxObjects;
    @Nullable
    public Long maxBytes;
    /**
     * Whether an operation of this transaction has replaced the lifecycle configuration, which others keep in memory.
     */
    public boolean newLifecycle;
    /** The protection settings, loaded on first use. */
    @Nullable
    public ProtectionRow protection;
    /** Whether this transaction has touched a settings document. */
    public boolean newDocuments;
    /** Changes of the reverse directory that the running batch has yet to write; null outside a batch. */
    public @Nullable PendingHoldings pendingHoldings;

    private Header(ContainerRef ref, AccountName account, ContainerName name, LogPosition appliedPosition,
            long lastOperationMillis,
            State state) {
        this.ref = ref;
        this.account = account;
        this.name = name;
        this.appliedPosition = appliedPosition;
        this.lastOperationMillis = lastOperationMillis;
        this.state = state;
    }

    public static void insert(Database file, CreateFile command, LogPosition applied, long time) {
        Header header = new Header(command.container(), command.account(), command.name(), applied, time,
                command.following() ? State.FOLLOWING : State.OPEN);
        if (command.locking()) {
            header.versioning = Versioning.ENABLED;
            header.locking = ObjectLock.Settings.NO_DEFAULT_RETENTION;
        }
        file.updateChecked(
                "INSERT INTO container VALUES (1,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?)",
                header.values());
        EpochTable.firstEpoch(file, command.site());
    }

    private @Nullable Object[] values() {
        return new @Nullable Object[]{ref.value(), account.value(), name.value(), appliedPosition.term(),
                appliedPosition.index(), lastOperationMillis,
                state.name(), versioning.name(), objects, bytes, lastChange, openUploads, partBytes, openIntents,
                garbageNotes, lastNote,
                lastBody, backupSequence, currentVersionCount, currentBytes, lastCountedChange, followers,
                droppedFollowers, backup, maxObjects,
                maxBytes, locking == null ? null : formatLocking(locking)};
    }

    public static Header load(Database file) {
        Header header = file
                .queryFirst("""
                        SELECT ref, account, name, applied_term, applied_index, log_time, state, versioning, objects, \
                        bytes,
                          last_change, open_uploads, part_bytes, open_intents, garbage_notes, last_note, last_body, \
                        backup_sequence, current,
                          current_bytes, counted, followers, dropped, backup, most_objects, most_bytes, locking, crc
                        FROM container""",
                        Header::read)
                .orElseThrow(() -> new DamagedFileException(file.file() + " has no header row"));
        header.level = ContainerSchema.FORMAT.levelOf(file);
        return header;
    }

    private static Header read(Row row) throws SQLException {
        row.startChecksum();
        String ref = row.text(1);
        String account = row.text(2);
        String name = row.text(3);
        long term = row.number(4);
        long index = row.number(5);
        long time = row.number(6);
        String state = row.text(7);
        String versioning = row.text(8);
        long[] counts = new long[15];
        for (int i = 0; i < counts.length; i++) {
            counts[i] = row.number(9 + i);
        }
        byte[] backup = row.bytesOrNull(24);
        Long maxObjects = row.numberOrNull(25);
        Long maxBytes = row.numberOrNull(26);
        String locking = row.textOrNull(27);
        row.verifyChecksum("container", 28);
        Header header = new Header(new ContainerRef(ref), new AccountName(account), new ContainerName(name),
                new LogPosition(term, index), time, State.valueOf(state));
        header.versioning = Versioning.valueOf(versioning);
        header.objects = counts[0];
        header.bytes = counts[1];
        header.lastChange = counts[2];
        header.openUploads = counts[3];
        header.partBytes = counts[4];
        header.openIntents = counts[5];
        header.garbageNotes = counts[6];
        header.lastNote = counts[7];
        header.lastBody = counts[8];
        header.backupSequence = counts[9];
        header.currentVersionCount = counts[10];
        header.currentBytes = counts[11];
        header.lastCountedChange = counts[12];
        header.followers = counts[13];
        header.droppedFollowers = counts[14];
        header.backup = backup;
        header.maxObjects = maxObjects;
        header.maxBytes = maxBytes;
        header.locking = locking == null ? null : parseLocking(locking);
        return header;
    }

    /** Formats the default retention, such as {@code GOVERNANCE P30D}, or returns an empty string. */
    private static String formatLocking(ObjectLock.Settings locking) {
        return locking.retention().map(retention -> retention.mode() + " " + retention.period()).orElse("");
    }

    private static ObjectLock.Settings parseLocking(String text) {
        if (text.isEmpty()) {
            return ObjectLock.Settings.NO_DEFAULT_RETENTION;
        }
        int space = text.indexOf(' ');
        return new ObjectLock.Settings(Optional.of(new ObjectLock.DefaultRetention(
                ObjectLock.Mode.valueOf(text.substring(0, space)), Period.parse(text.substring(space + 1)))));
    }

    public void store(Database file) {
        file.updateChecked(
                """
                        UPDATE container SET ref=?, account=?, name=?, applied_term=?, applied_index=?, log_time=?, \
                        state=?,
                          versioning=?, objects=?, bytes=?, last_change=?, open_uploads=?, part_bytes=?, \
                        open_intents=?, garbage_notes=?,
                          last_note=?, last_body=?, backup_sequence=?, current=?, current_bytes=?, counted=?, \
                        followers=?,
                          dropped=?, backup=?, most_objects=?, most_bytes=?, locking=?, crc=?""",
                values());
    }

    /** Returns whether the container is neither closed nor dropped. */
    public boolean isInUse() {
        return state == State.OPEN || state == State.FOLLOWING;
    }

    /** Why an operation that has been applied must be undone: it added to a container that is over its quota. */
    public Optional<Refusal> overQuota(Counts before) {
        if (maxObjects != null && objects > maxObjects && objects > before.objects) {
            return Optional.of(new Refusal.QuotaExceeded("bucket " + name + " may hold " + maxObjects
                    + " objects and has " + before.objects + "; delete some, or ask the operator for more"));
        }
        long held = before.bytes + before.partBytes;
        long more = quotaBytes() - held;
        return maxBytes == null || more <= 0 || held + more <= maxBytes
                ? Optional.empty()
                : Optional.of(new Refusal.QuotaExceeded("bucket " + name + " may hold " + maxBytes + " bytes and has "
                        + held + "; " + more + " more do not fit. Delete some objects or abort uploads, or ask the"
                        + " operator for more"));
    }

    public Usage usage() {
        return new Usage(currentVersionCount, currentBytes, objects - currentVersionCount, bytes - currentBytes);
    }

    public OpenUploads uploads() {
        return new OpenUploads(openUploads, partBytes);
    }

    /** Returns whether the operation that is being applied is old enough for this rule. */
    public boolean replays(ReplayRule rule) {
        return rule.appliesAt(entryLevel);
    }

    /** Uploads and parts are no changes of objects, but the account's quota counts them. */
    public void noteUploads(Counts before) {
        if (openUploads != before.openUploads || partBytes != before.partBytes) {
            lastCountedChange = Math.min(lastCountedChange, lastChange - 1);
        }
    }

    /** Corrects the usage, and marks the container for another count by the namespace. */
    public void correctUsage(Usage missing) {
        currentVersionCount += missing.objects();
        currentBytes += missing.bytes();
        objects += missing.objects() + missing.former();
        bytes += missing.bytes() + missing.formerBytes();
        lastCountedChange = Math.min(lastCountedChange, lastChange - 1);
    }

    /** What counts against the quota: objects, and parts of open uploads. */
    public long quotaBytes() {
        return bytes + partBytes;
    }

    /** Captures the counters before an operation, so that they can be restored if it is refused. */
    public Counts counts() {
        return new Counts(state, objects, currentVersionCount, bytes, currentBytes, lastChange, openUploads, partBytes,
                openIntents,
                garbageNotes,
                lastNote);
    }

    public void restoreCounts(Counts counts) {
        protection = null;
        state = counts.state;
        objects = counts.objects;
        currentVersionCount = counts.current;
        bytes = counts.bytes;
        currentBytes = counts.currentBytes;
        lastChange = counts.lastChange;
        openUploads = counts.openUploads;
        partBytes = counts.partBytes;
        openIntents = counts.openIntents;
        garbageNotes = counts.garbageNotes;
        lastNote = counts.lastNote;
    }

    public record Counts(State state, long objects, long current, long bytes, long currentBytes, long lastChange,
            long openUploads,
            long partBytes,
            long openIntents,
            long garbageNotes, long lastNote) {}
}
