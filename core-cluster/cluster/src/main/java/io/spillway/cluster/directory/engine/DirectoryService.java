package io.spillway.cluster.directory.engine;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.directory.command.CommandCodec;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeCall;
import io.spillway.cluster.link.RefusedCall;

/** What the directory does for other members. All of it is the leader's to do. */
public final class DirectoryService implements NodeCall.Service {
    public static final String PATH = "/directory/";
    static final String READ_INDEX = PATH + "read-index";
    static final String PROPOSE = PATH + "propose";
    static final String CONTAINER = PATH + "container";
    static final String COPY = PATH + "copy";
    static final String FILE = PATH + "file";
    static final String JOIN = PATH + "join";
    static final String MEMBER = PATH + "member";
    /** A copy of an operation, and more, fits. */
    private static final int LARGEST = 4 << 20;

    private final DirectoryGroup group;
    private final ContainerCreation containers;

    DirectoryService(DirectoryGroup group, ContainerCreation containers) {
        this.group = group;
        this.containers = containers;
    }

    @Override
    public void serve(NodeCall call) throws IOException {
        if (!group.leads()) {
            throw new RefusedCall(RefusedCall.CONFLICT, "this node is not the leader");
        }
        switch (call.path()) {
            case READ_INDEX -> call.answer(200, group.readIndex().encode());
            case PROPOSE -> {
                Operation operation = operation(call);
                call.answer(200, CommandCodec.encode(group.propose(operation.id(),
                        operation.origin().orElse(Origin.APPLIANCE),
                        operation.command(), patience(call))));
            }
            case CONTAINER -> call.answer(200, CommandCodec.encode(containers.begin(operation(call).command())));
            case COPY -> copy(call);
            case FILE -> file(call);
            case JOIN -> join(call);
            case MEMBER -> call.answer(200, Boolean.toString(group.members().stream()
                    .anyMatch(member -> member.name().equals(call.parameter("name").orElse(""))))
                    .getBytes(StandardCharsets.US_ASCII));
            default -> throw new RefusedCall(RefusedCall.NOT_FOUND, "the directory has no " + call.path());
        }
    }

    private static Operation operation(NodeCall call) throws IOException {
        byte[] body = call.body().readNBytes(LARGEST);
        try {
            return CommandCodec.decodeOperation(body);
        } catch (RuntimeException e) {
            throw new RefusedCall(RefusedCall.BAD, "this is no operation that this release knows: " + e.getMessage());
        }
    }

    private static Duration patience(NodeCall call) {
        return Duration.ofMillis(Long.parseLong(call.parameter("patience").orElse("1000")));
    }

    private void copy(NodeCall call) throws IOException {
        try (DirectoryGroup.Held held = group.hold()) {
            OutputStream out = call.answer();
            DirectoryCopy.send(group.settings().folder(), group.files(), held.applied(), out);
            out.close();
        }
    }

    private void file(NodeCall call) throws IOException {
        ContainerRef ref = new ContainerRef(call.parameter("ref").orElse(""));
        long applied = Long.parseLong(call.parameter("applied").orElse("0"));
        if (!group.awaitApplied(applied, patience(call))) {
            throw new RefusedCall(RefusedCall.BUSY, "this node has not applied entry " + applied + " yet");
        }
        OutputStream out = call.answer();
        DirectoryCopy.sendOne(group.settings().folder(), group.files(), ref, out);
        out.close();
    }

    /**
     * Adds a member that has a copy of the directory, in place of another one if that is named. Joins run one at a time: Raft rejects a
     * second change, and a list of members read before the first one ended would undo it.
     */
    private synchronized void join(NodeCall call) throws IOException {
        String name = call.parameter("name").orElse("");
        NodeAddress address = NodeAddress.parse(call.parameter("address").orElse(""));
        String replaced = call.parameter("replaces").orElse("");
        List<Peer> members = new ArrayList<>(group.members());
        members.removeIf(member -> member.name().equals(replaced) || member.name().equals(name));
        members.add(new Peer(name, address.log().toString(), -1));
        group.change(members);
        call.answer(200, "joined".getBytes(StandardCharsets.UTF_8));
    }
}
