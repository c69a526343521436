package io.spillway.cluster.directory.engine.protocol;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.spillway.cluster.directory.command.RemoteCalls;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.RefusedCall;
import org.jspecify.annotations.Nullable;

/** Calls the leader of a group, wherever it is. */
public final class RemoteGroup {
    /** Bounds the wait for a leader that may be frozen. An election takes less time. */
    public static final Duration TIMEOUT = Duration.ofSeconds(3);
    /**
     * Longer than an election. After it, calls fail at once, so that they do not occupy the slots of requests for other
     * groups.
     */
    public static final Duration DOWN_AFTER = Duration.ofSeconds(5);
    private static final Duration PROBE_EVERY = Duration.ofMillis(200);
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(1500);

    private final int id;
    private final OtherMembers others;
    private final Supplier<List<NodeAddress>> members;
    private final BooleanSupplier open;
    private final AtomicReference<@Nullable Long> failingSince = new AtomicReference<>();
    private volatile @Nullable NodeAddress leader;

    public RemoteGroup(int id, OtherMembers node, Supplier<List<NodeAddress>> members, BooleanSupplier open) {
        this.id = id;
        this.others = node.asNonMember(id);
        this.members = members;
        this.open = open;
    }

    public boolean isDown() {
        Long since = failingSince.get();
        return since != null && System.nanoTime() - since > DOWN_AFTER.toNanos();
    }

    public LeaderCalls leaderCalls() {
        return leaderCalls(TIMEOUT);
    }

    public LeaderCalls leaderCalls(Duration timeout) {
        return RemoteCalls.createProxy(LeaderCalls.class,
                request -> call(DirectoryProtocol.LEADER_PATH, request, timeout));
    }

    /** Returns the client with which this node calls the group's members. */
    public OtherMembers client() {
        return others;
    }

    /** Returns a client that calls the group's members under another name than this node's. */
    public OtherMembers clientNamed(String name) {
        return others.forReplica(id, name).asNonMember(id);
    }

    /** Returns the addresses of the members, starting with the leader's if it is known. */
    public List<NodeAddress> addresses() {
        return Stream.concat(Stream.ofNullable(leader), members.get().stream()).toList();
    }

    /** @throws RefusedCall with CONFLICT if no leader has taken the call */
    public byte[] call(String path, byte[] body, Duration timeout) throws IOException {
        long deadline = System.nanoTime() + Math.min(timeout.toNanos(), DOWN_AFTER.toNanos());
        do {
            NodeAddress known = leader;
            try {
                if (known != null) {
                    return others.client(known).call("POST", others.withGroupParameter(path), body, timeout);
                }
                searchForLeader();
            } catch (RefusedCall e) {
                if (e.status() != RefusedCall.CONFLICT && e.status() != RefusedCall.BUSY) {
                    throw e;
                }
                searchForLeader();
            } catch (IOException e) {
                searchForLeader();
                throw e;
            }
        } while (!isDown() && deadline - System.nanoTime() > 0 && Retries.pause());
        throw new RefusedCall(RefusedCall.CONFLICT, "metadata group " + id + " has no leader that this node can reach");
    }

    /** Probes all members in parallel, so that an unresponsive one delays nothing. */
    private void searchForLeader() {
        if (failingSince.compareAndSet(null, System.nanoTime())) {
            leader = null;
            Thread.ofVirtual().name("directory-leader-search").start(() -> {
                BlockingQueue<NodeAddress> found = new LinkedBlockingQueue<>();
                Set<NodeAddress> asked = ConcurrentHashMap.newKeySet();
                try {
                    while (leader == null && open.getAsBoolean()) {
                        members.get().stream().filter(asked::add).forEach(member -> Thread.startVirtualThread(() -> {
                            if (probeIsLeader(member)) {
                                found.add(member);
                            }
                            asked.remove(member);
                        }));
                        leader = found.poll(PROBE_EVERY.toMillis(), TimeUnit.MILLISECONDS);
                    }
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                } finally {
                    failingSince.set(null);
                }
            });
        }
    }

    private boolean probeIsLeader(NodeAddress member) {
        try {
            byte[] _ = others.client(member).call("GET", others.withGroupParameter(DirectoryProtocol.READ_INDEX),
                    new byte[0],
                    PROBE_TIMEOUT);
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
