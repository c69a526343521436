package io.spillway.cluster.directory;

import java.time.Duration;

import io.spillway.cluster.api.change.ContainerRef;

/** A mutation of one container's file, and of its row in the group's work index; of nothing else. */
public sealed interface ContainerCommand extends Command
        permits ObjectCommand, FileCommand, TieringCommand, StreamCommand, UpkeepCommand, HistoryCommand {
    ContainerRef container();

    /**
     * The grace period before remote objects that a command orphans may be deleted. The command carries it because
     * applying a command reads no configuration.
     */
    record Graces(Duration remote) {}
}
