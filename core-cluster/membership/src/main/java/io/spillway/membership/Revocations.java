package io.spillway.membership;

import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.port.MemberDirectory;
import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import io.spillway.cluster.link.NodeCertificates;

/**
 * Revokes the certificates of removed nodes. The leader records each member in the directory, and marks those that have
 * left. A list of members would not do: a node that is behind must accept a leader that it has not heard of.
 */
final class Revocations {
    private static final String MEMBER = "member";
    private static final String REVOKED = "revoked";

    private Revocations() {}

    /**
     * Updates the revocation list. Records are kept per CA, so that nodes can reuse their IDs after a restore or
     * recovery.
     */
    static void update(MemberDirectory directory, NodeCertificates certificates) {
        String prefix = prefix(certificates);
        long term = directory.term();
        if (directory.isLeader()) {
            record(directory, prefix, term);
        }
        certificates.revoke(directory.stateStore().list(prefix).entrySet().stream()
                .filter(node -> node.getValue().equals(REVOKED))
                .map(node -> GroupMember.nodeOf(node.getKey().substring(prefix.length()))).collect(Collectors.toSet()));
    }

    /** Whether a node is or was a member of this cluster. */
    static boolean isRecorded(MemberDirectory directory, NodeCertificates certificates, String node) {
        return directory.stateStore().find(prefix(certificates) + node).isPresent();
    }

    private static String prefix(NodeCertificates certificates) {
        return "certificates/" + HexFormat.of().formatHex(certificates.fingerprint()) + "/";
    }

    /**
     * Within one term, a record is committed only after the change of members that it follows. A failed one is tried
     * again.
     */
    private static void record(MemberDirectory directory, String prefix, long term) {
        Map<String, String> recorded = directory.stateStore().list(prefix);
        List<Peer> members = directory.members();
        Map<String, String> wanted = new HashMap<>();
        recorded.keySet().forEach(name -> wanted.put(name, REVOKED));
        members.forEach(member -> wanted.put(prefix + GroupMember.nodeOf(member.name()), MEMBER));
        wanted.forEach((name, state) -> {
            if (!members.isEmpty() && !state.equals(recorded.get(name))) {
                Outcome _ = directory.proposeAsLeader(term, new NamespaceCommand.KeepSetting(name, Optional.of(state)));
            }
        });
    }
}
