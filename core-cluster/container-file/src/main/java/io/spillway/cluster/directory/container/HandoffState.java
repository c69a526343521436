package io.spillway.cluster.directory.container;

import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.FileCommand.Handoff;
import io.spillway.cluster.directory.FileCommand.Handoff.Step;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * The last step of a move between groups that a bucket's file has taken. A file serves only after RESUME, which follows
 * the root's decision, so at most one group serves a bucket.
 *
 * <pre>
 *   source:       RESUME --> FREEZE --> EVICT (committed) | RESUME (aborted)
 *   destination:  EXPECT --(the source's frozen file replaces it)--> FREEZE --> RESUME (committed) | EVICT (aborted)
 * </pre>
 */
public record HandoffState(long move, Step step) {
    private static final HandoffState NEVER_MOVED = new HandoffState(0, Step.RESUME);

    public boolean isServing() {
        return step == Step.RESUME;
    }

    /** Creates the empty file that holds a bucket's place in its destination. */
    public static void createPlaceholder(Path path, Handoff expect, LogPosition applied) {
        Database.create(path, ContainerSchema.FORMAT, file -> {

            Header.insert(file, new FileCommand.CreateFile(expect.container(), AccountName.DEFAULT,
                    new ContainerName("incoming"), new ClusterId(new UUID(0, 0)), false, false), applied, 0);
            new HandoffState(expect.move(), Step.EXPECT).store(file);
        });
    }

    /** Puts a closed file at a position of its new group's log. With the old index it would skip entries. */
    public static void setAppliedPosition(Path path, LogPosition applied) {
        try (Database file = Database.open(path, ContainerSchema.FORMAT)) {
            Header header = Header.load(file);
            header.appliedPosition = applied;
            header.store(file);
            // A checkpoint at closing would fail silently.
            file.queryFirst("PRAGMA wal_checkpoint(TRUNCATE)", row -> row.number(1));
        }
    }

    /**
     * For a survivor that may have missed the end of a move: its closed file serves again, or is deleted if it is no
     * copy of the bucket.
     */
    public static void recover(Path path, long move) throws IOException {
        try (Database file = Database.openMigrated(path, ContainerSchema.FORMAT)) {
            Step step = load(file).step;
            if (step == Step.FREEZE || step == Step.RESUME) {
                clear(file);
                new HandoffState(move, Step.RESUME).store(file);
                return;
            }
        } catch (DamagedFileException _) {
            // The first request to the bucket reports the damage.
            return;
        }
        Database.deleteWithCompanions(path);
    }

    static HandoffState load(Database file) {
        return file.queryFirst("SELECT move, step, crc FROM handoff", row -> {
            row.startChecksum();
            long move = row.number(1);
            String step = row.text(2);
            row.verifyChecksum("handoff", 3);
            return new HandoffState(move, Step.valueOf(step));
        }).orElse(NEVER_MOVED);
    }

    public static void clear(Database file) {
        file.update("DELETE FROM handoff");
    }

    private void store(Database file) {
        file.updateChecked("REPLACE INTO handoff VALUES (?,?,?)", move, step.name());
    }

    Outcome apply(Database file, Header header, Handoff command) {
        boolean same = command.move() == move;
        boolean newer = command.move() > move;
        if (command.step() == Step.ADOPT && step == Step.EXPECT && same
                || command.step() == Step.EXPECT && step == Step.EVICT && newer) {
            // The other members have replaced their files at this entry, and repair fetches one of those.
            throw new DamagedFileException("this node has not received the file of bucket " + header.ref);
        }
        boolean allowed = same && step == command.step() || switch (command.step()) {
            case EXPECT -> step == Step.EXPECT && newer;
            case FREEZE -> isServing() && newer && header.isInUse();
            case ADOPT -> step == Step.FREEZE && same;
            case RESUME -> isServing() ? newer : step == Step.FREEZE && same;
            case EVICT -> !isServing() && same;
        };
        if (!allowed) {
            return new Outcome.Refused(new Refusal.ConditionFailed());
        }
        if (command.step() != Step.ADOPT) {
            file.update("DELETE FROM handoff");
            new HandoffState(command.move(), command.step()).store(file);
        }
        if (command.step() == Step.EVICT) {
            header.state = Header.State.DROPPED;
        }
        return new Outcome.Done();
    }
}
