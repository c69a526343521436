package io.spillway.cluster.directory.engine.routing;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.directory.Command;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.command.CommandCodec;
import io.spillway.cluster.directory.engine.hosting.HostedGroups;
import io.spillway.cluster.directory.engine.hosting.RootView;
import io.spillway.cluster.directory.engine.protocol.DirectoryProtocol;
import io.spillway.cluster.directory.engine.protocol.RemoteGroup;
import io.spillway.cluster.directory.engine.protocol.Retries;
import io.spillway.cluster.directory.engine.replica.DirectoryGroup;
import io.spillway.cluster.directory.topology.BucketHome;
import io.spillway.cluster.directory.topology.GroupMap;

/**
 * One operation on its way to the right leader. Its id makes retries harmless, also in another group: outcomes move
 * with the bucket's file.
 */
public final class RoutedProposal {
    private final HostedGroups hosted;
    private final RootView root;
    private final OperationId id;
    private final Origin origin;
    private final Command command;
    private final OptionalLong rootTerm;
    /** Whether an earlier attempt may have been applied, so that no refusal of a later one is certain. */
    private boolean inDoubt;

    /** @param rootTerm in which this node must lead the root */
    public RoutedProposal(HostedGroups hosted, OperationId id, Origin origin, Command command,
            OptionalLong rootTerm) {
        this.hosted = hosted;
        this.root = hosted.root();
        this.id = id;
        this.origin = origin;
        this.command = command;
        this.rootTerm = rootTerm;
    }

    public Outcome send(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        do {
            BucketHome home = root.bucketHomeOf(command);
            Outcome outcome = sendTo(home.group(), deadline);
            if (!(outcome instanceof Outcome.Refused(Refusal refusal) && isMisrouted(refusal, home))) {
                return outcome;
            }
            inDoubt = true;
        } while (deadline - System.nanoTime() > 0 && Retries.pause());
        return new Outcome.Unknown("the bucket is moving to another group");
    }

    private boolean isMisrouted(Refusal refusal, BucketHome tried) {
        boolean moved = refusal instanceof Refusal.Moved;
        return (moved || refusal instanceof Refusal.NoSuchContainer && root.map().exists())
                && (!root.catchUp() || moved || !root.bucketHomeOf(command).equals(tried));
    }

    public Outcome sendTo(int group, long deadline) {
        Outcome outcome;
        do {
            outcome = attempt(group, Duration.ofNanos(Math.max(1, deadline - System.nanoTime())));
            inDoubt |= outcome instanceof Outcome.Unknown;
        } while ((outcome instanceof Outcome.Unknown || outcome instanceof Outcome.Refused(Refusal.Busy _))
                && root.map().exists() && !isDeposed() && !root.remoteGroup(group).isDown()
                && deadline - System.nanoTime() > 0
                && Retries.pause());
        return inDoubt && outcome instanceof Outcome.Refused(Refusal refusal)
                && (refusal instanceof Refusal.Busy || refusal instanceof Refusal.NoRoom)
                        ? new Outcome.Unknown(refusal.reason())
                        : outcome;
    }

    private boolean isDeposed() {
        return rootTerm.isPresent() && !(root.leads() && root.term() == rootTerm.getAsLong());
    }

    private Outcome attempt(int group, Duration left) {
        if (isDeposed()) {
            return new Outcome.Refused(new Refusal.Busy("another node is the leader now"));
        }
        Duration slice = root.map().exists() && left.compareTo(RemoteGroup.TIMEOUT) > 0 ? RemoteGroup.TIMEOUT : left;
        Optional<DirectoryGroup> local = hosted.localReplica(group);
        if (local.isPresent()) {
            return local.get().proposals().propose(id, origin, command, slice,
                    group == GroupMap.ROOT_GROUP ? rootTerm : OptionalLong.empty());
        }
        Outcome outcome = forward(group, DirectoryProtocol.PROPOSE_PATH, slice);
        if (command instanceof NamespaceCommand && outcome instanceof Outcome.Applied) {
            boolean _ = root.catchUp();
        }
        return outcome;
    }

    /** Sends the operation once to a route of the group's leader. */
    public Outcome forward(int group, String route, Duration timeout) {
        byte[] operation = CommandCodec
                .encode(root.time().newTimestampedOperation(id, origin, command).withLevel(root.namespace().level()));
        int limit = hosted.settings().log().maxEntryBytes();
        if (operation.length > limit) {
            return new Outcome.Refused(new Refusal.TooLarge(operation.length, limit));
        }
        try {
            return CommandCodec.decodeOutcome(root.remoteGroup(group)
                    .call(route + "?patience=" + Math.max(1, timeout.toMillis())
                            + (rootTerm.isPresent() ? "&root-term=" + rootTerm.getAsLong() : ""), operation,
                            timeout.plusSeconds(1)));
        } catch (IOException e) {
            return new Outcome.Unknown(String.valueOf(e.getMessage()));
        }
    }
}
