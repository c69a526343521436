package io.spillway.cluster.directory.engine;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.command.CommandCodec;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.raft.ReplicatedLog;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeClient;
import io.spillway.cluster.link.RefusedCall;

/** The other members of the directory's group, as this one calls them. */
final class OtherMembers implements AutoCloseable {
    /** Beyond what the other node itself waits. */
    private static final Duration MARGIN = Duration.ofSeconds(2);

    private final GroupMember self;
    /** As many as there are members, and have been since the start. */
    private final Map<NodeAddress, NodeClient> clients = new ConcurrentHashMap<>();

    OtherMembers(GroupMember self) {
        this.self = self;
    }

    GroupMember self() {
        return self;
    }

    NodeClient client(NodeAddress address) {
        return clients.computeIfAbsent(address, there -> new NodeClient(there, self.certificates()));
    }

    /** The member that leads, if it is another one. */
    private Optional<NodeClient> leader(ReplicatedLog log) {
        return log.leader().filter(name -> !name.equals(self.name()))
                .flatMap(log::peer)
                .map(peer -> client(GroupMember.addressOf(peer)));
    }

    /**
     * Has the leader propose an operation.
     *
     * @param path what is to be done with it there
     * @return empty if there is no leader, or it does not lead any more; then nothing was proposed
     * @throws IOException if no answer came
     */
    Optional<Outcome> propose(ReplicatedLog log, String path, Operation operation, Duration patience)
            throws IOException {
        Optional<NodeClient> leader = leader(log);
        if (leader.isEmpty()) {
            return Optional.empty();
        }
        try {
            byte[] answer = leader.get().call("POST", path + "?patience=" + Math.max(1, patience.toMillis()),
                    CommandCodec.encode(operation), patience.plus(MARGIN));
            return Optional.of(CommandCodec.decodeOutcome(answer));
        } catch (RefusedCall e) {
            if (e.status() == RefusedCall.CONFLICT) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Empty if the leader is unknown or does not answer. */
    Optional<ReadBarrier.Index> readIndex(ReplicatedLog log) {
        return leader(log).flatMap(leader -> {
            try {
                return Optional.of(ReadBarrier.Index
                        .decode(leader.call("GET", DirectoryService.READ_INDEX, new byte[0], ReadBarrier.TIMEOUT)));
            } catch (IOException _) {
                return Optional.empty();
            }
        });
    }

    /** Asks one member after the other until one answers who leads. */
    NodeClient.Answer askLeader(List<NodeAddress> members, String path, Duration patience) throws IOException {
        IOException last = new ConnectException("there is no other node");
        for (NodeAddress address : members) {
            if (!address.equals(self.address())) {
                try {
                    return client(address).open("GET", path, new byte[0], patience);
                } catch (IOException e) {
                    last = moreTelling(last, e);
                }
            }
        }
        throw last;
    }

    /** Prefers the leader's refusal to a failed transfer, and that to a member that is down, busy or not the leader. */
    static IOException moreTelling(IOException earlier, IOException later) {
        return weight(later) >= weight(earlier) ? later : earlier;
    }

    private static int weight(IOException failure) {
        return switch (failure) {
            case RefusedCall refused ->
                refused.status() == RefusedCall.CONFLICT || refused.status() == RefusedCall.BUSY ? 1 : 3;
            case ConnectException _ -> 0;
            default -> 2;
        };
    }

    /** Whether the others have taken this one out, or had another one take its place. */
    boolean isRemoved(ReplicatedLog log) {
        try (NodeClient.Answer answer = askLeader(log.peers().stream().map(GroupMember::addressOf).toList(),
                DirectoryService.MEMBER + "?name=" + self.name(), MARGIN)) {
            return new String(answer.body().readAllBytes(), StandardCharsets.US_ASCII).equals("false");
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void close() {
        clients.values().forEach(NodeClient::close);
    }
}
