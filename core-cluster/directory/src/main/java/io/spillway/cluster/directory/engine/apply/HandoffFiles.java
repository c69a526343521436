package io.spillway.cluster.directory.engine.apply;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.FileCommand.Handoff;
import io.spillway.cluster.directory.FileCommand.Handoff.Step;
import io.spillway.cluster.directory.container.ContainerFile;
import io.spillway.cluster.directory.container.HandoffState;
import io.spillway.cluster.directory.engine.storage.GroupFiles;
import io.spillway.cluster.directory.group.WorkIndex;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.VolumeFailedException;

/** Swaps the files of a moving bucket into its destination group, as the steps of the handoff are applied there. */
public final class HandoffFiles {
    private HandoffFiles() {}

    /** Returns where the complete copy of a bucket waits to be adopted. */
    public static Path stagedPath(GroupFiles files, ContainerRef bucket, long move) {
        return files.index().logged().path().resolveSibling("incoming-" + bucket.value() + "-" + move + ".db");
    }

    /** Puts the file in place to which a step is then applied. A replay finds it there, and changes nothing. */
    static void beforeApply(GroupFiles files, Handoff handoff, LogPosition position) {
        ContainerRef bucket = handoff.container();
        Path ready = stagedPath(files, bucket, handoff.move());
        LogPosition before = new LogPosition(position.term(), position.index() - 1);
        Predicate<Predicate<ContainerFile>> fileIs = state -> files.containers().exists(bucket)
                && files.containers().withOpenFile(bucket,
                        file -> file.appliedIndex() < position.index() && state.test(file));
        switch (handoff.step()) {
            case EXPECT -> {
                if (fileIs.test(file -> file.work().dropped()) || !files.containers().exists(bucket)
                        && files.index().fileState(bucket) != WorkIndex.FileState.MADE
                        && !files.index().isAhead(bucket, position.index())) {
                    Path placeholder = ready.resolveSibling("incoming.db");
                    delete(placeholder);
                    HandoffState.createPlaceholder(placeholder, handoff, before);
                    files.containers().swapFileWhenIdle(bucket, placeholder);
                }
            }
            case ADOPT -> {
                if (Files.exists(ready)
                        && fileIs.test(file -> file.handoff().equals(new HandoffState(handoff.move(), Step.EXPECT)))) {
                    HandoffState.setAppliedPosition(ready, before);
                    files.containers().swapFileWhenIdle(bucket, ready);
                }
            }
            case RESUME, EVICT -> delete(ready);
            case FREEZE -> {
            }
        }
    }

    public static void delete(Path file) {
        try {
            Database.deleteWithCompanions(file);
        } catch (IOException e) {
            throw VolumeFailedException.ofCreateFailure(file, e);
        }
    }
}
