package io.spillway.cluster.directory.raft;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;

import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;

/** Where Ratis keeps the log, its last vote, and the members of the group. */
final class LogFolder {
    /** Each Ratis server runs one group. Its ID is fixed, because it names the folder. */
    static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(0x5350494c4c574159L, 1));
    private static final String VOTE_FILE = "raft-meta";
    private static final String MEMBERS_FILE = "raft-meta.conf";
    private static final String TERM = "term";
    private static final String VOTED_FOR = "votedFor";
    /** This marker distinguishes an empty log that starts after copied files from a log that was lost. */
    private static final String EMPTY_LOG_MARKER = "begins-behind-files";

    /** The folder in which Ratis looks for groups. */
    private final Path groupsFolder;
    private final Path parent;
    private final Path folder;
    /** The staging folder lies outside the groups' folder, so that Ratis does not mistake it for a group. */
    private final Path stagingFolder;
    private final Path formerFolder;

    LogFolder(Path directory) {
        this.groupsFolder = directory;
        this.parent = Objects.requireNonNull(directory.toAbsolutePath().getParent(), "the log is in a folder");
        this.folder = directory.resolve(GROUP.getUuid().toString());
        this.stagingFolder = directory.resolveSibling(directory.getFileName() + "-new");
        this.formerFolder = directory.resolveSibling(directory.getFileName() + "-former");
    }

    Path current() {
        return folder.resolve("current");
    }

    boolean isInitialized() {
        return Files.exists(current().resolve(VOTE_FILE));
    }

    /** Returns the members in the last Raft configuration stored here, or an empty list if none is stored. */
    List<Peer> members() throws IOException {
        if (!Files.exists(current().resolve(MEMBERS_FILE))) {
            return List.of();
        }
        return LogEntryProto.parseFrom(Files.readAllBytes(current().resolve(MEMBERS_FILE))).getConfigurationEntry()
                .getPeersList().stream().map(peer -> new Peer(peer.getId().toStringUtf8(), peer.getAddress(), -1))
                .toList();
    }

    /** Makes a change of members durable before its entry is purged. Ratis syncs no folder. */
    void syncMembers(LogEntryProto change) throws IOException {
        Path file = current().resolve(MEMBERS_FILE);
        if (!Files.exists(file) || LogEntryProto.parseFrom(Files.readAllBytes(file)).getIndex() < change.getIndex()) {
            Path next = Files.write(current().resolve(MEMBERS_FILE + ".new"), change.toByteArray());
            FileTrees.sync(next);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        }
        FileTrees.sync(current());
    }

    /** Returns whether the log has its segments, or is marked as not having any yet. */
    boolean isIntact() throws IOException {
        return isInitialized() && (hasSegments() || Files.exists(folder.resolve(EMPTY_LOG_MARKER)));
    }

    private boolean hasSegments() throws IOException {
        try (DirectoryStream<Path> segments = Files.newDirectoryStream(current(), "log_*")) {
            return segments.iterator().hasNext();
        }
    }

    /** Removes the empty-log marker. From now on, a log without segments counts as lost. */
    void clearEmptyMarker() throws IOException {
        Files.deleteIfExists(folder.resolve(EMPTY_LOG_MARKER));
    }

    /**
     * Starts a new log after a position that the directory's files have reached. The last vote is kept, so that this
     * member never votes twice.
     *
     * @param only the sole member of a new group; if empty, the known members stay, or come from the leader
     */
    void resetAfter(LogPosition position, Optional<RaftPeer> only) throws IOException {
        FileTrees.delete(stagingFolder);
        Path current = Files.createDirectories(stagingFolder.resolve("current"));
        Properties vote = new Properties();
        if (isInitialized()) {
            try (InputStream in = Files.newInputStream(current().resolve(VOTE_FILE))) {
                vote.load(in);
            }
        }
        long term = Math.max(position.term(), Long.parseLong(vote.getProperty(TERM, "0")));
        String voted = only.isPresent() ? "" : vote.getProperty(VOTED_FOR, "");
        Files.writeString(current.resolve(VOTE_FILE), TERM + "=" + term + "\n" + VOTED_FOR + "=" + voted + "\n");
        if (only.isPresent()) {
            LogEntryProto members = LogEntryProto.newBuilder().setTerm(position.term()).setIndex(position.index())
                    .setConfigurationEntry(
                            RaftConfigurationProto.newBuilder().addPeers(only.get().getRaftPeerProto()))
                    .build();
            Files.write(current.resolve(MEMBERS_FILE), members.toByteArray());
        } else if (Files.exists(current().resolve(MEMBERS_FILE))) {
            Files.copy(current().resolve(MEMBERS_FILE), current.resolve(MEMBERS_FILE));
        }
        Files.writeString(stagingFolder.resolve(EMPTY_LOG_MARKER), "");
        syncAll(stagingFolder);
        swap();
    }

    /** Completes an interrupted folder swap. */
    void finishSwap() throws IOException {
        if (!Files.exists(folder) && Files.exists(stagingFolder.resolve(EMPTY_LOG_MARKER))) {
            swap();
        }
        FileTrees.delete(stagingFolder);
        FileTrees.delete(formerFolder);
    }

    private void swap() throws IOException {
        FileTrees.delete(formerFolder);
        if (Files.exists(folder)) {
            Files.move(folder, formerFolder, StandardCopyOption.ATOMIC_MOVE);
        }
        Files.createDirectories(groupsFolder);
        Files.move(stagingFolder, folder, StandardCopyOption.ATOMIC_MOVE);
        FileTrees.sync(groupsFolder);
        FileTrees.sync(parent);
        FileTrees.delete(formerFolder);
    }

    private void syncAll(Path tree) throws IOException {
        for (Path file : FileTrees.walk(tree)) {
            FileTrees.sync(file);
        }
        FileTrees.sync(parent);
    }
}
