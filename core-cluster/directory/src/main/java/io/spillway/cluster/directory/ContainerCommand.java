package io.spillway.cluster.directory;

import java.time.Duration;

import io.spillway.cluster.api.change.ContainerRef;

/** A mutation of one container's file, and of its row in the group's work index; of nothing else. */
public sealed interface ContainerCommand extends Command
        permits ObjectCommand, FileCommand, TieringCommand, StreamCommand, UpkeepCommand, HistoryCommand {
    ContainerRef container();

    /**
     * How long after the command what it leaves behind in targets may be removed. Carried by the command, because
     * configuration is not read when it is applied.
     */
    record Graces(Duration remote) {}
}
