package io.spillway.cli.cluster;

import java.util.stream.Collectors;

import io.spillway.admin.GroupsAnswer;
import io.spillway.admin.GroupsAnswer.BucketMove;
import io.spillway.admin.GroupsAnswer.GroupReplica;
import io.spillway.admin.GroupsAnswer.MetadataGroup;
import io.spillway.cli.text.TextTable;

/** Formats metadata groups and bucket moves as text. */
final class GroupText {
    private GroupText() {}

    static String format(GroupsAnswer answer) {
        if (answer.groups().isEmpty()) {
            return "this appliance has one node, which holds all metadata%n".formatted();
        }
        TextTable table = new TextTable("GROUP", "STATE", "BUCKETS", "OBJECTS", "MEMBERS");
        for (MetadataGroup group : answer.groups()) {
            table.add(group.group() == 0 ? "0 (root)" : group.group(), group.state(), group.buckets(), group.objects(),
                    format(group.members().getFirst()));
            group.members().stream().skip(1).forEach(member -> table.add("", "", "", "", format(member)));
        }
        return table + (answer.pendingMoves() == 0 ? "" : "%nPending moves: %d%n".formatted(answer.pendingMoves()))
                + answer.moves().stream().map(GroupText::format).collect(Collectors.joining());
    }

    private static String format(GroupReplica member) {
        return member.address()
                + (member.state() == GroupsAnswer.ReplicaState.FOLLOWER ? "" : " (" + member.state() + ")");
    }

    static String format(BucketMove move) {
        return "bucket %s is in group %d%s%s%n".formatted(move.bucket(), move.group(),
                move.to() == null || move.to() == move.group() ? "" : ", and moves to group " + move.to(),
                move.problem() == null ? "" : "; retrying, because " + move.problem());
    }
}
