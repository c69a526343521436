package io.spillway.cluster.directory.container.setting;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.change.FollowerTable;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;

/** The container's notification rules. Each destination that a rule names is a follower of the change log. */
public final class NotificationTable {
    private NotificationTable() {}

    public static List<NotificationRule> load(Database file) {
        return file.queryAll("SELECT number, value, crc FROM notification ORDER BY number", row -> {
            row.startChecksum();
            row.number(1);
            byte[] value = row.bytes(2);
            row.verifyChecksum("notification", 3);
            return Cbor.decode(value, NotificationRule.class);
        });
    }

    public static Outcome store(Transaction tx, List<NotificationRule> rules) {
        Set<String> before = followerNames(load(tx.file()));
        replace(tx, rules);
        ChangeTable.recordSettings(tx);
        Set<String> now = followerNames(rules);
        before.stream().filter(follower -> !now.contains(follower)).sorted()
                .forEach(follower -> FollowerTable.removeFollower(tx, follower));
        now.stream().sorted().forEach(follower -> FollowerTable.addFollower(tx, follower));
        return new Outcome.Done();
    }

    public static void replace(Transaction tx, List<NotificationRule> rules) {
        tx.file().update("DELETE FROM notification");
        for (int number = 0; number < rules.size(); number++) {
            tx.file().updateChecked("INSERT INTO notification VALUES (?,?,?)", number, Cbor.encode(rules.get(number)));
        }
    }

    private static Set<String> followerNames(List<NotificationRule> rules) {
        return rules.stream().map(NotificationRule::followerName).collect(Collectors.toSet());
    }
}
