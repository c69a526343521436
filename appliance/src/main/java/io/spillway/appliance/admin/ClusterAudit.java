package io.spillway.appliance.admin;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import io.micronaut.serde.ObjectMapper;
import io.spillway.admin.AdminClient;
import io.spillway.admin.AuditAnswer;
import io.spillway.appliance.configuration.LogConfiguration;
import io.spillway.appliance.configuration.LogConfiguration.Destination;
import io.spillway.appliance.log.AuditLog;
import io.spillway.membership.ClusterMembership;

/** Merges the audit logs of all nodes, since each has recorded the changes of the times when it led. */
public final class ClusterAudit {
    private static final String ROUTE = "/audit/changes";
    private static final int CHANGES = 100;

    /** Whole seconds are written without a fraction, and their Z would sort after one. */
    private static final Comparator<AuditAnswer.Change> NEWEST_FIRST = Comparator
            .comparing(change -> change.time().replace("Z", ""), Comparator.reverseOrder());

    private ClusterAudit() {}

    /** Lets other nodes read this node's log: its ID, a space, and the changes as JSON. */
    public static void serve(ClusterMembership nodes, LogConfiguration log) {
        nodes.routes().registerText(ROUTE, _ -> {
            try {
                return log.audit() == Destination.FILE ? nodes.self() + " " + AdminClient.write(ofThisNode(log)) : "";
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    static AuditAnswer ofThisNode(LogConfiguration log) throws IOException {
        return new AuditAnswer(AuditLog.last(log.folder(), CHANGES), List.of());
    }

    static AuditAnswer ofAll(ClusterMembership nodes) throws IOException {
        List<String> unread = new ArrayList<>(nodes.nodes().stream().map(node -> node.node().toString()).toList());
        List<AuditAnswer.Change> changes = new ArrayList<>();
        for (String answer : nodes.routes().collect(ROUTE, "")) {
            String[] parts = answer.split(" ", 2);
            unread.remove(parts[0]);
            // The default mapper omits an empty list.
            Optional.ofNullable(ObjectMapper.getDefault().readValue(parts[1], AuditAnswer.class))
                    .map(AuditAnswer::changes)
                    .ifPresent(changes::addAll);
        }
        return new AuditAnswer(changes.stream().sorted(NEWEST_FIRST).limit(CHANGES).toList(), unread);
    }
}
