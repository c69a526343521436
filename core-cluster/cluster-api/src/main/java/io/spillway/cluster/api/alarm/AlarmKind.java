package io.spillway.cluster.api.alarm;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static io.spillway.cluster.api.alarm.AlarmNotice.Severity.CRITICAL;
import static io.spillway.cluster.api.alarm.AlarmNotice.Severity.WARNING;

/**
 * The catalogue of alarms. It goes by their subjects, which are stable: programs match them, and nodes of other
 * releases send them. The link and the effect may refer to groups of the subject.
 */
record AlarmKind(AlarmNotice.Severity severity, Pattern subject, String link, String effect, String remedy) {
    // spotless:off
    private static final List<AlarmKind> ALL = List.of(
            // Nodes and disks.
            new AlarmKind(CRITICAL, "cluster quorum", "/nodes",
                    "the cluster has lost its quorum: requests fail", "Start the other nodes, or repair the network"),
            new AlarmKind(CRITICAL, "directory group \\S+", "/nodes",
                    "$0 has no quorum: its buckets are unavailable", "Start its nodes"),
            new AlarmKind(CRITICAL, "the directory", "/nodes",
                    "the metadata store has a fault: requests may fail",
                    "Check the metadata disk's free space and health, and the quorum"),
            new AlarmKind(WARNING, "the clock", "/nodes",
                    "the clock is wrong: objects may move or expire at the wrong time",
                    "Correct the time on all nodes"),
            new AlarmKind(WARNING, "node \\S+", "/nodes",
                    "$0 is down: the cluster tolerates fewer failures", "Start the node, or replace it"),
            new AlarmKind(CRITICAL, "reverted (node \\S+)", "/nodes",
                    "$1 was reverted: newer objects have fewer copies",
                    "Keep the other nodes running until the job verify has rebuilt them"),
            new AlarmKind(WARNING, "configuration of node \\S+", "/nodes",
                    "$0 is wrong: it may not store what it should", "Correct it, and restart the node"),
            new AlarmKind(WARNING, "volume \\S+", "/nodes",
                    "$0 is nearly full or has failed: writes need another volume",
                    "Free space, or add or replace a disk"),
            new AlarmKind(CRITICAL, "writes", "/nodes",
                    "writes fail: too many nodes or volumes are locked or draining", "Unlock one of them"),
            new AlarmKind(CRITICAL, "unavailable objects", "/nodes",
                    "some objects cannot be read: too many disks or nodes are down", "Bring one of them back"),
            new AlarmKind(CRITICAL, "lost objects|objects without a copy|unlisted damage on node .+", "/nodes",
                    "objects are lost: no copy is left", "Bring the old disks back, or upload the objects again"),
            new AlarmKind(CRITICAL, "bucket .+", "/nodes",
                    "$0 has damaged metadata: requests may fail",
                    "Check the metadata disk; if no node has an intact copy, restore or salvage the bucket"),
            new AlarmKind(CRITICAL, "salvage of (bucket \\S+)", "/nodes",
                    "$1 is unavailable until its salvage is finished", "Finish the salvage, or discard the bucket"),
            // Keys.
            new AlarmKind(WARNING, "master key", "/settings/configuration",
                    "master key is not protected as configured", "Check the Vault settings, and rotate the key"),
            new AlarmKind(WARNING, "recovery key", "/targets/recovery-key",
                    "recovery key is missing or unconfirmed: a restore may not be able to decrypt objects",
                    "Confirm the key; create a new one only if you have no copy"),
            new AlarmKind(CRITICAL, "encryption key .+", "/targets",
                    "$0 is damaged: its objects cannot be read", "Put back a good copy of the file, and restart"),
            // Targets.
            new AlarmKind(WARNING, "target \\S+", "/targets",
                    "$0 is paused: moves wait",
                    "Probe the target, and correct its network, mount, credentials or owner; Spillway retries"
                    + " automatically"),
            new AlarmKind(CRITICAL, "timeline of (target \\S+)", "/targets",
                    "this appliance was cloned, reverted or replaced: it only reads $1",
                    "Catch up from the target, take it over, or become a separate appliance"),
            new AlarmKind(CRITICAL, "second writer in (target \\S+)", "/targets",
                    "two copies of this appliance claim $1: deletions wait",
                    "Take the target over on the copy that is production"),
            new AlarmKind(CRITICAL, "folder targets", "/targets",
                    "some nodes cannot read the objects in a folder target", "Mount the folder on every node"),
            new AlarmKind(WARNING, "room in (target \\S+)", "/targets",
                    "$1 is full: moves wait", "Free space there, or use another target"),
            new AlarmKind(WARNING, "restores in (target \\S+)", "/targets",
                    "archived objects in $1 cannot be retrieved", "Check that its credentials may restore objects"),
            new AlarmKind(WARNING, "restored copies in target \\S+", "/targets",
                    "$0 remain, and are billed", "Probe the target, and check its delete permission"),
            new AlarmKind(WARNING, "settings of (target \\S+)", "/targets",
                    "$1 could delete or change tiered objects", "Change the setting at the provider"),
            new AlarmKind(WARNING, "audit of (target \\S+)", "/targets",
                    "damage in $1 would go undetected", "Probe the target, and audit it again"),
            new AlarmKind(WARNING, "audit budget of (target \\S+)", "/targets",
                    "damage in $1 would be detected late", "Raise tier.audit-requests"),
            new AlarmKind(WARNING, "deleted objects in .+", "/targets",
                    "$0 remain, and are billed", "Probe the target, and check its locks and delete permission"),
            new AlarmKind(WARNING, "object lock of (bucket \\S+) in (target \\S+)", "/targets",
                    "objects of $1 are not locked in $2", "Let the target's credentials set retention"),
            new AlarmKind(CRITICAL, "objects (missing|altered|archived) in (target \\S+)", "/targets",
                    "objects in $2 are $1: reading them there fails",
                    "Restore them at the provider, and audit the target"),
            new AlarmKind(WARNING, "objects (?:moved anew to|repaired in) (target \\S+)", "/targets",
                    "objects in $1 were damaged, and are replaced from another copy",
                    "Find out what else writes to the target"),
            new AlarmKind(WARNING, "objects locked in (target \\S+)", "/targets",
                    "$1 keeps deleted objects for longer than tier.erase-within",
                    "Lift its locks, or raise the setting"),
            new AlarmKind(WARNING, "objects of nobody in (target \\S+)", "/targets",
                    "$1 holds orphaned objects, which are billed",
                    "Inspect them before you delete any: they may be an only copy"),
            new AlarmKind(WARNING, "objects of others in (target \\S+)", "/targets",
                    "$1 holds objects of another program", "Give that program a prefix of its own"),
            new AlarmKind(WARNING, "copies in (target \\S+)", "/targets",
                    "$1 has bad copies: those objects depend on the other target of the pair",
                    "Audit the target, which repairs them"),
            new AlarmKind(WARNING, "copies of objects in (target \\S+)", "/targets",
                    "shredded copies in $1 are uploaded again", "No action is needed"),
            new AlarmKind(CRITICAL, "object .+", "/targets",
                    "$0: a copy is missing or damaged, so reads may fail",
                    "Check the disk or target; upload again what cannot be read"),
            // Backups.
            new AlarmKind(WARNING, "backup of (bucket .+)", "/work",
                    "$1 is not backed up: tiering frees no space", "Check the metadata disk's free space and health"),
            new AlarmKind(CRITICAL, "backups of imports in (target \\S+)", "/targets",
                    "a restore from $1 would lack imported objects", "Keep the import's source, and probe the target"),
            new AlarmKind(WARNING, "old backups in target \\S+", "/targets",
                    "$0 remain, and are billed", "Check the target's locks and delete permission"),
            new AlarmKind(CRITICAL, "backups in target \\S+", "/targets",
                    "$0 are out of date: a restore would lose recent changes", "Probe the target, and back up again"),
            new AlarmKind(CRITICAL, "backups missing in (target \\S+)", "/targets",
                    "backups in $1 are missing or damaged: a restore would fail",
                    "Let the target take writes; Spillway replaces them"),
            new AlarmKind(WARNING, "backups replaced in (target \\S+)", "/targets",
                    "backups in $1 were missing or damaged, and were made again",
                    "Find out what else writes to the target, and audit it"),
            new AlarmKind(CRITICAL, "restore from target \\S+", "/targets",
                    "a $0 may be incomplete", "Correct the cause, and back up again"),
            // Policies.
            new AlarmKind(WARNING, "policy \\S+", "/policies",
                    "$0 is frozen: it moves and expires nothing", "Correct the policy, and apply it"),
            new AlarmKind(WARNING, "(policy .+) in its last run", "/policies",
                    "$1 skipped objects in its last run", "Correct the cause; the next run retries"),
            new AlarmKind(WARNING, "targets of (policy .+)", "/policies",
                    "$1 cannot move objects to one of its targets", "Name another target"),
            new AlarmKind(WARNING, "goal of (policy .+)", "/policies",
                    "$1 cannot free enough space",
                    "Let its rule match more objects, raise its budget, or add capacity"),
            new AlarmKind(WARNING, "site of (policy .+)", "/policies",
                    "$1 replicates nothing", "Add the site, or correct its name in the policy"),
            new AlarmKind(WARNING, "expiry in bucket (\\S+) by policy .+", "/objects/$1/expired",
                    "the deletion brake has stopped expiry in bucket $1", "Allow the expiry, or correct the policy"),
            new AlarmKind(WARNING, "prices", "/settings/configuration",
                    "estimates and budgets ignore your price book", "Correct the file of prices.contract, and restart"),
            // The second site.
            new AlarmKind(CRITICAL, "(site [^,]+)(?:, late objects)?(, namespace \\S+)?", "/sites",
                    "replication with $1$2 is behind: a failover would lose changes",
                    "Check the other site, and the network to it"),
            new AlarmKind(CRITICAL, "(site [^,]+), timeline(.*)", "/sites",
                    "this site or $1$2 was reverted or cloned: the two differ", "Follow the advice of site status"),
            new AlarmKind(CRITICAL, "(site [^,]+), buckets(.*)", "/sites",
                    "selected buckets do not reach $1$2: a failover would lose them",
                    "Follow the advice of site status, or deselect them"),
            new AlarmKind(WARNING, "(site [^,]+), settings(.*)", "/sites",
                    "settings differ from $1$2: a failover would lose or undo some", "Resolve the differences"),
            new AlarmKind(WARNING, "(site [^,]+), left behind(.*)", "/sites",
                    "a failover with $1$2 left writes that clients do not see", "Take or drop them"),
            new AlarmKind(WARNING, "site [^,]+, targets.*", "/sites",
                    "nothing moves to the former primary's targets", "Take them over"),
            new AlarmKind(CRITICAL, "(site [^,]+), functions(.*)", "/sites",
                    "$1$2 serves objects that functions would redact or refuse",
                    "Keep clients away from it until it is upgraded"),
            new AlarmKind(CRITICAL, "copy of (bucket .+)", "/sites",
                    "an object of $1 cannot be read at this site", "Upload it again at the primary"),
            // Protection.
            new AlarmKind(WARNING, "locks of protected (bucket (\\S+)) in (target \\S+)", "/protection/$2",
                    "the history of $1 is not locked in $3", "Let the target's credentials set retention"),
            new AlarmKind(CRITICAL, "protection of (bucket (\\S+))", "/protection/$2",
                    "the recovery point of $1 is behind: losing this site would lose its newer writes",
                    "Check the target and the line to it"),
            new AlarmKind(CRITICAL, "changes in (bucket (\\S+))", "/protection/$2",
                    "$1 had an unusual wave of overwrites or deletes",
                    "If nobody meant it, revoke the access key and roll the bucket back"),
            // Jobs and deliveries.
            new AlarmKind(WARNING, "job .+", "/work",
                    "$0 needs an operator",
                    "Correct the cause; a blocked job then resumes, and a failed one has to be repeated"),
            new AlarmKind(WARNING, "offloaded share (\\S+)", "/transfers", 
"A scheduled offload has failed", "Correct the cause and repeat the offload, or end its schedule"),
            new AlarmKind(WARNING, "transfer (\\S+)", "/transfers/$1",
                    "$0 is blocked", "Correct the cause; it resumes automatically"),
            new AlarmKind(WARNING, "(webhook \\S+), missed events", "/settings/webhooks",
                    "$1 has permanently missed events", "Review its failures; a test clears this alarm"),
            new AlarmKind(WARNING, "(webhook [^,]+)(?:, late events)?", "/settings/webhooks",
                    "events for $1 are delayed", "Check the receiver, and send a test event"),
            new AlarmKind(WARNING, "(function .+), dead letters", "/functions",
                    "$1 has not processed some events", "Retry or drop its dead letters"),
            new AlarmKind(WARNING, "(function .+), (?:triggers|backlog)", "/functions",
                    "events for $1 are delayed", "Check its logs, and its account's quota"),
            new AlarmKind(WARNING, "(?:access logs|inventory .+) of bucket (\\S+)", "/objects/$1/settings",
                    "$0 cannot be delivered", "Check the destination bucket and its policy"),
            // This catches unknown subjects, which a node of a later release may send.
            new AlarmKind(WARNING, ".*", "/alerts",
                    "$0 needs attention", "See the cause, and the node's log"));
    // spotless:on

    private AlarmKind(AlarmNotice.Severity severity, String subject, String link, String effect, String remedy) {
        this(severity, Pattern.compile("^(?:" + subject + ")\\z", Pattern.DOTALL), link, effect, remedy);
    }

    static AlarmNotice explain(Alarm alarm) {
        AlarmKind kind = ALL.stream().filter(one -> one.subject.matcher(alarm.subject()).matches()).findFirst()
                .orElseThrow();
        Matcher names = kind.subject.matcher(alarm.subject());
        return new AlarmNotice(alarm, kind.severity, names.replaceFirst(kind.effect), kind.remedy,
                names.replaceFirst(kind.link));
    }
}
