package io.spillway.cluster.directory.engine.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.command.CommandCodec;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.container.ContainerFile;
import io.spillway.cluster.directory.engine.copy.DiscardedLog;
import io.spillway.cluster.directory.engine.copy.FileTransfer;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.placement.ContainerCreation;
import io.spillway.cluster.directory.engine.placement.Groups;
import io.spillway.cluster.directory.engine.protocol.DirectoryProtocol;
import io.spillway.cluster.directory.engine.replica.DirectoryGroup;
import io.spillway.cluster.directory.engine.replica.FileRepairs;
import io.spillway.cluster.directory.engine.storage.GroupFiles;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeCall;
import io.spillway.cluster.link.RefusedCall;

/** Handles directory calls from other members. Any member serves copies; only the leader serves the rest. */
final class DirectoryService implements NodeCall.Service {
    /** Larger than any encoded operation. */
    private static final int MAX_REQUEST_BYTES = 4 << 20;

    private final DirectoryGroup group;
    private final ContainerCreation containers;
    private final Groups groups;

    DirectoryService(DirectoryGroup group, ContainerCreation containers, Groups groups) {
        this.groups = groups;
        this.group = group;
        this.containers = containers;
    }

    @Override
    public void serve(NodeCall call) throws IOException {
        switch (call.path()) {
            case DirectoryProtocol.HOLD_PATH -> {
                LogPosition _ = group.flusher().leaseLog(leaseHolderOf(call), DirectoryProtocol.LOG_RETENTION_LEASE);
                call.respond(200, group.members().stream().map(member -> GroupMember.addressOf(member) + "\n")
                        .collect(Collectors.joining()).getBytes(StandardCharsets.UTF_8));
            }
            case DirectoryProtocol.RELEASE_PATH -> {
                group.flusher().releaseLease(leaseHolderOf(call));
                call.respond(200, new byte[0]);
            }
            case DirectoryProtocol.INTACT_PATH -> {
                requireApplied(call);
                call.respond(200, FileRepairs.encodeLocalState(group, new ContainerRef(call.parameter("file")
                        .orElse(""))));
            }
            case DirectoryProtocol.POSITION_PATH -> sendPosition(call);
            case DirectoryProtocol.SNAPSHOT_PATH -> sendSnapshot(call);
            default -> serveAsLeader(call);
        }
    }

    private static String leaseHolderOf(NodeCall call) {
        return call.parameter("name").orElse("");
    }

    private void requireLeadership() throws RefusedCall {
        if (!group.leads()) {
            throw new RefusedCall(RefusedCall.CONFLICT, "this node is not the leader");
        }
    }

    private void sendPosition(NodeCall call) throws IOException {
        Optional<DiscardedLog> discarded = DiscardedLog.fromParameters(call);
        if (discarded.isEmpty()) {
            requireLeadership();
        } else if (group.catchUp().isCopying() || group.isClosed()) {
            throw new RefusedCall(RefusedCall.BUSY, "the other node is copying the metadata itself, or is stopping");
        }
        LogPosition applied = group.flusher().leaseLog(leaseHolderOf(call), DirectoryProtocol.LOG_RETENTION_LEASE);
        if (discarded.isPresent() && !discarded.get().isSupersededBy(applied, group.log().memberSets())) {
            throw new RefusedCall(RefusedCall.PRECONDITION_FAILED,
                    "the other node has applied entry %d and knows the members %s; this node has entry %d and knows %s"
                            .formatted(applied.index(), group.log().memberSets(), discarded.get().end().index(),
                                    discarded.get().members()));
        }
        call.respond(200, ByteBuffer.allocate(3 * Long.BYTES).putLong(applied.term()).putLong(applied.index())
                .putLong(group.log().durable().index()).array());
    }

    private void serveAsLeader(NodeCall call) throws IOException {
        requireLeadership();
        switch (call.path()) {
            case DirectoryProtocol.READ_INDEX -> call.respond(200, group.readIndex().encode());
            case DirectoryProtocol.PROPOSE_PATH -> {
                Operation operation = readOperation(call);
                call.respond(200, CommandCodec.encode(group.proposals().propose(operation.id(),
                        operation.origin().orElse(Origin.APPLIANCE),
                        operation.command(), requestedTimeout(call))));
            }
            case DirectoryProtocol.CONTAINER_PATH ->
                call.respond(200, CommandCodec.encode(containers.begin(readOperation(call).command())));

            case DirectoryProtocol.JOIN_PATH -> join(call);
            case DirectoryProtocol.MEMBER_PATH ->
                call.respond(200, Boolean.toString(groups.isListed(leaseHolderOf(call)))
                        .getBytes(StandardCharsets.US_ASCII));
            default -> throw new RefusedCall(RefusedCall.NOT_FOUND, "the directory has no " + call.path());
        }
    }

    private static Operation readOperation(NodeCall call) throws IOException {
        byte[] body = call.body().readNBytes(MAX_REQUEST_BYTES);
        try {
            return CommandCodec.decodeOperation(body);
        } catch (RuntimeException e) {
            throw new RefusedCall(RefusedCall.BAD_REQUEST, "this release cannot decode the operation: "
                    + e.getMessage());
        }
    }

    private static Duration requestedTimeout(NodeCall call) {
        return Duration.ofMillis(Long.parseLong(call.parameter("patience").orElse("1000")));
    }

    private void sendSnapshot(NodeCall call) throws IOException {
        requireApplied(call);
        String name = call.parameter("file").orElse("");
        Path folder = group.settings().folder();
        GroupFiles files = group.files();
        FileTransfer.Snapshot snapshot;
        switch (name) {
            case GroupFiles.WORK_INDEX_FILE -> snapshot = files.index().logged()::copyTo;
            case GroupFiles.NAMESPACE_FILE -> snapshot = files.namespace().logged()::copyTo;
            case GroupFiles.RESTORED_MARK_FILE -> {
                if (!Files.exists(folder.resolve(name))) {
                    throw missingFileError(call, name);
                }
                snapshot = (copy, _) -> Files.copy(folder.resolve(name), copy);
            }
            default -> {
                ContainerRef ref = new ContainerRef(name);
                if (Long.toString(appliedIndex(call, files, ref)).equals(call.parameter("have").orElse(""))) {
                    call.respond(200, FileTransfer.unchanged());
                    return;
                }
                snapshot = (copy, wanted) -> files.copyBucket(ref, copy, wanted);
            }
        }
        FileTransfer.send(name,
                (copy, wanted) -> snapshot.writeTo(copy,
                        () -> wanted.getAsBoolean() && group.diskSpace().refusalOfGrowth().isEmpty()),
                folder, call.respond());
    }

    private long appliedIndex(NodeCall call, GroupFiles files, ContainerRef ref) throws RefusedCall {
        // Opening a file that this member has yet to create would quarantine it.
        if (!files.containers().exists(ref)) {
            throw missingFileError(call, ref.value());
        }
        try {
            return files.containers().withOpenFile(ref, ContainerFile::appliedIndex);
        } catch (DamagedFileException _) {
            throw missingFileError(call, ref.value());
        }
    }

    /**
     * A follower may just be behind, so it reports a file as gone only if the whole copy comes from it. It never does
     * so for a damaged bucket, of which the caller may hold the last intact file.
     */
    private RefusedCall missingFileError(NodeCall call, String name) {
        boolean isOnlySource = DiscardedLog.fromParameters(call).isPresent();
        boolean isGone = group.leads() || isOnlySource
                && (name.equals(GroupFiles.RESTORED_MARK_FILE)
                        || group.files().containers().isAbandoned(new ContainerRef(name)));
        return new RefusedCall(isGone ? RefusedCall.GONE : RefusedCall.CONFLICT,
                "the other node has no intact file " + name + (isOnlySource && !isGone
                        ? ". If this repeats, start the remaining node, and do not remove any"
                        : ""));
    }

    private void requireApplied(NodeCall call) throws RefusedCall {
        long applied = Long.parseLong(call.parameter("applied").orElse("0"));
        if (group.appliedIndex() < applied && !group.awaitApplied(applied, requestedTimeout(call))) {
            throw new RefusedCall(RefusedCall.BUSY, "this node has not applied entry " + applied + " yet");
        }
    }

    /** Adds a node that has a copy of the directory, in place of another one if that is named. */
    private void join(NodeCall call) throws IOException {
        String name = call.parameter("name").orElse("");
        NodeAddress address = NodeAddress.parse(call.parameter("address").orElse(""));
        String replaced = call.parameter("replaces").orElse("");
        try {
            groups.join(new GroupMap.Node(name, address.toString(), false), replaced);
        } catch (IOException e) {
            throw new RefusedCall(RefusedCall.INTERNAL_ERROR, String.valueOf(e.getMessage()));
        }
        call.respond(200, "joined".getBytes(StandardCharsets.UTF_8));
    }
}
