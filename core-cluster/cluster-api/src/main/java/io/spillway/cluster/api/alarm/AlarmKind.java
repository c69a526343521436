package io.spillway.cluster.api.alarm;

import java.util.Arrays;

import static io.spillway.cluster.api.alarm.AlarmNotice.Severity.CRITICAL;
import static io.spillway.cluster.api.alarm.AlarmNotice.Severity.WARNING;

/**
 * The catalogue of alarms. Each kind has a severity, a subject, the dashboard's page on which to act, an effect and a
 * remedy. Subjects are stable, because programs match them.
 *
 * <p>
 * In the texts, {@code $1} and {@code $2} stand for the names given to {@link #of}, {@code $0} for the whole subject,
 * and {@code $N} for the subject's namespace suffix.
 */
public enum AlarmKind {
    // spotless:off
    // Nodes and disks.
    CLUSTER_QUORUM(CRITICAL, "cluster quorum", "/nodes",
            "the cluster has lost its quorum: requests fail", "Start the other nodes, or repair the network"),
    GROUP_QUORUM(CRITICAL, "directory group $1", "/nodes",
            "$0 has no quorum: its buckets are unavailable", "Start its nodes"),
    DIRECTORY(CRITICAL, "the directory", "/nodes",
            "the metadata store has a fault: requests may fail",
            "Check the metadata disk's free space and health, and the quorum"),
    CLOCK(WARNING, "the clock", "/nodes",
            "the clock is wrong: objects may move or expire at the wrong time", "Correct the time on all nodes"),
    NODE_DOWN(WARNING, "node $1", "/nodes",
            "$0 is down: the cluster tolerates fewer failures", "Start the node, or replace it"),
    NODE_STALLED(WARNING, "progress of node $1", "/nodes",
            "node $1 answers, but its metadata makes no progress: the cluster tolerates fewer failures",
            "Spillway retries automatically; if this lasts, check the node's log and metadata disk"),
    ALARMS_UNKNOWN(WARNING, "alarms of $1", "/nodes",
            "the alarms of $1 are not known: a fault there would go unnoticed",
            "Wait for a start, an upgrade or an election to end; if this lasts, check the nodes' logs"),
    NODE_REVERTED(CRITICAL, "reverted node $1", "/nodes",
            "node $1 was reverted: newer objects have fewer copies",
            "Keep the other nodes running until the job verify has rebuilt them"),
    NODE_CONFIGURATION(WARNING, "configuration of node $1", "/nodes",
            "$0 is wrong: it may not store what it should", "Correct it, and restart the node"),
    VOLUME(WARNING, "volume $1", "/nodes",
            "$0 is nearly full or has failed: writes need another volume", "Free space, or add or replace a disk"),
    WRITES(CRITICAL, "writes", "/nodes",
            "writes fail: too many nodes or volumes are locked or draining", "Unlock one of them"),
    UNAVAILABLE_OBJECTS(CRITICAL, "unavailable objects", "/nodes",
            "some objects cannot be read: too many disks or nodes are down", "Bring one of them back"),
    LOST_OBJECTS(CRITICAL, "lost objects", "/nodes",
            "objects are lost: no copy is left", "Bring the old disks back, or upload the objects again"),
    OBJECTS_WITHOUT_COPY(CRITICAL, "objects without a copy", "/nodes",
            "objects are lost: no copy is left", "Bring the old disks back, or upload the objects again"),
    UNLISTED_DAMAGE(CRITICAL, "unlisted damage on node $1", "/nodes",
            "objects are lost: no copy is left", "Bring the old disks back, or upload the objects again"),
    BUCKET_DAMAGED(CRITICAL, "bucket $1", "/nodes",
            "$0 has damaged metadata: requests may fail",
            "Check the metadata disk; if no node has an intact copy, restore or salvage the bucket"),
    BUCKET_SALVAGE(CRITICAL, "salvage of bucket $1", "/nodes",
            "bucket $1 is unavailable until its salvage is finished", "Finish the salvage, or discard the bucket"),
    // Keys.
    MASTER_KEY(WARNING, "master key", "/settings/configuration",
            "master key is not protected as configured", "Check the Vault settings, and rotate the key"),
    RECOVERY_KEY(WARNING, "recovery key", "/targets/recovery-key",
            "recovery key is missing or unconfirmed: a restore may not be able to decrypt objects",
            "Confirm the key; create a new one only if you have no copy"),
    ENCRYPTION_KEY(CRITICAL, "encryption key $1", "/targets",
            "$0 is damaged: its objects cannot be read", "Put back a good copy of the file, and restart"),
    ROOT_KEY(WARNING, "root key $1", "/settings/configuration",
            "$0, which a node has started with, was withdrawn or replaced: clients that still use it are refused",
            "Correct that node's environment, or else remove its file credentials, and restart it"),
    ACCESS_POLICY(WARNING, "access policy of $1", "/settings/configuration",
            "a statement in the $0 fails closed: requests may be denied", "Correct the statement"),
    // Targets.
    TARGET(WARNING, "target $1", "/targets",
            "$0 is paused: moves wait",
            "Probe the target, and correct its network, mount, credentials or owner; Spillway retries automatically"),
    TARGET_ON_NODE(WARNING, "target $1 on node $2", "/targets",
            "node $2 cannot use target $1: reads through that node may fail",
            "Correct that node's network, mount or credentials; Spillway retries automatically"),
    TARGET_TIMELINE(CRITICAL, "timeline of target $1", "/targets",
            "this appliance was cloned, reverted or replaced: it only reads target $1",
            "Catch up from the target, take it over, or become a separate appliance"),
    SECOND_WRITER(CRITICAL, "second writer in target $1", "/targets",
            "two copies of this appliance claim target $1: deletions wait",
            "Take the target over on the copy that is production"),
    FOLDER_TARGETS(CRITICAL, "folder targets", "/targets",
            "some nodes cannot read the objects in a folder target", "Mount the folder on every node"),
    TARGET_FULL(WARNING, "room in target $1", "/targets",
            "target $1 is full: moves wait", "Free space there, or use another target"),
    ARCHIVE_RESTORES(WARNING, "restores in target $1", "/targets",
            "archived objects in target $1 cannot be retrieved", "Check that its credentials may restore objects"),
    RESTORED_COPIES(WARNING, "restored copies in target $1", "/targets",
            "$0 remain, and are billed", "Probe the target, and check its delete permission"),
    TARGET_SETTINGS(WARNING, "settings of target $1", "/targets",
            "target $1 could delete or change tiered objects", "Change the setting at the provider"),
    AUDIT_BLOCKED(WARNING, "audit of target $1", "/targets",
            "damage in target $1 would go undetected", "Probe the target, and audit it again"),
    AUDIT_BUDGET(WARNING, "audit budget of target $1", "/targets",
            "damage in target $1 would be detected late", "Raise tier.audit-requests"),
    DELETED_OBJECTS_IN_TARGET(WARNING, "deleted objects in target $1", "/targets",
            "$0 remain, and are billed", "Probe the target, and check its locks and delete permission"),
    DELETED_OBJECTS_IN_PACK(WARNING, "deleted objects in $1", "/targets",
            "$0 remain, and are billed", "Probe the target, and check its locks and delete permission"),
    OBJECT_LOCK(WARNING, "object lock of bucket $1 in target $2", "/targets",
            "objects of bucket $1 are not locked in target $2", "Let the target's credentials set retention"),
    OBJECTS_MISSING(CRITICAL, "objects missing in target $1", "/targets",
            "objects in target $1 are missing: reading them there fails",
            "Restore them at the provider, and audit the target"),
    OBJECTS_ALTERED(CRITICAL, "objects altered in target $1", "/targets",
            "objects in target $1 are altered: reading them there fails",
            "Restore them at the provider, and audit the target"),
    OBJECTS_ARCHIVED(CRITICAL, "objects archived in target $1", "/targets",
            "objects in target $1 are archived: reading them there fails",
            "Restore them at the provider, and audit the target"),
    OBJECTS_MOVED_AGAIN(WARNING, "objects moved anew to target $1", "/targets",
            "objects in target $1 were damaged, and are replaced from another copy",
            "Find out what else writes to the target"),
    OBJECTS_REPAIRED(WARNING, "objects repaired in target $1", "/targets",
            "objects in target $1 were damaged, and are replaced from another copy",
            "Find out what else writes to the target"),
    OBJECTS_LOCKED(WARNING, "objects locked in target $1", "/targets",
            "target $1 keeps deleted objects for longer than tier.erase-within",
            "Lift its locks, or raise the setting"),
    ORPHANED_OBJECTS(WARNING, "objects of nobody in target $1", "/targets",
            "target $1 holds orphaned objects, which are billed",
            "Inspect them before you delete any: they may be an only copy"),
    FOREIGN_OBJECTS(WARNING, "objects of others in target $1", "/targets",
            "target $1 holds objects of another program", "Give that program a prefix of its own"),
    MIRROR_COPIES(WARNING, "copies in target $1", "/targets",
            "target $1 has bad copies: those objects depend on the other target of the pair",
            "Audit the target, which repairs them"),
    SHREDDED_COPIES(WARNING, "copies of objects in target $1", "/targets",
            "shredded copies in target $1 are uploaded again", "No action is needed"),
    OBJECT(CRITICAL, "object $1", "/targets",
            "$0: a copy is missing or damaged, so reads may fail",
            "Check the disk or target; upload again what cannot be read"),
    // Backups.
    BUCKET_BACKUP(WARNING, "backup of bucket $1", "/work",
            "bucket $1 is not backed up: tiering frees no space", "Check the metadata disk's free space and health"),
    IMPORT_BACKUPS(CRITICAL, "backups of imports in target $1", "/targets",
            "a restore from target $1 would lack imported objects", "Keep the import's source, and probe the target"),
    OLD_BACKUPS(WARNING, "old backups in target $1", "/targets",
            "$0 remain, and are billed", "Check the target's locks and delete permission"),
    BACKUPS_OUTDATED(CRITICAL, "backups in target $1", "/targets",
            "$0 are out of date: a restore would lose recent changes", "Probe the target, and back up again"),
    BACKUPS_MISSING(CRITICAL, "backups missing in target $1", "/targets",
            "backups in target $1 are missing or damaged: a restore would fail",
            "Let the target take writes; Spillway replaces them"),
    BACKUPS_REPLACED(WARNING, "backups replaced in target $1", "/targets",
            "backups in target $1 were missing or damaged, and were made again",
            "Find out what else writes to the target, and audit it"),
    RESTORE_CHECK(CRITICAL, "restore from target $1", "/targets",
            "a $0 may be incomplete", "Correct the cause, and back up again"),
    RESTORE_INCOMPLETE(WARNING, "incomplete restore", "/work",
            "the restore has ended, but could not recover everything",
            "Upload again what spillway job show restore names; this alarm ends three days after the restore"),
    RECOVERY_TEST(CRITICAL, "recovery test of target $1", "/protection-report",
            "the $0 has failed or is overdue", "Correct the cause, and test again"),
    // Policies.
    POLICY_FROZEN(WARNING, "policy $1", "/policies",
            "$0 is frozen: it moves and expires nothing", "Correct the policy, and apply it"),
    POLICY_RUN(WARNING, "policy $1 in its last run", "/policies",
            "policy $1 skipped objects in its last run", "Correct the cause; the next run retries"),
    POLICY_TARGETS(WARNING, "targets of policy $1", "/policies",
            "policy $1 cannot move objects to one of its targets", "Name another target"),
    POLICY_GOAL(WARNING, "goal of policy $1", "/policies",
            "policy $1 cannot free enough space", "Let its rule match more objects, raise its budget, or add capacity"),
    POLICY_SITE(WARNING, "site of policy $1", "/policies",
            "policy $1 replicates nothing", "Add the site, or correct its name in the policy"),
    EXPIRY_BRAKE(WARNING, "expiry in bucket $1 by policy $2", "/objects/$1/expired",
            "the deletion brake has stopped expiry in bucket $1", "Allow the expiry, or correct the policy"),
    PRICES(WARNING, "prices", "/settings/configuration",
            "estimates and budgets ignore your price book", "Correct the file of prices.contract, and restart"),
    // The second site.
    SITE(CRITICAL, "site $1", "/sites",
            "replication with site $1$N is behind: a failover would lose changes",
            "Check the other site, its release, and the network to it"),
    SITE_RESTORED(CRITICAL, "site $1, restored", "/sites",
            "this site was restored, and refuses writes because site $1$N may be newer",
            "Promote that site, or run spillway site remove here"),
    SITE_BLOCKED(CRITICAL, "site $1, blocked buckets", "/sites",
            "an unreadable object stops a bucket's replication to site $1$N: a failover would lose its later changes",
            "Repair, overwrite or delete the object that spillway site status names, or let its bucket off with spillway"
                    + " site replicate --unordered"),
    SITE_LATE_OBJECTS(CRITICAL, "site $1, late objects", "/sites",
            "replication with site $1$N is behind: a failover would lose changes",
            "Check the other site, and the network to it"),
    SITE_TIMELINE(CRITICAL, "site $1, timeline", "/sites",
            "this site or site $1$N was reverted or cloned: the two differ", "Follow the advice of site status"),
    SITE_BUCKETS(CRITICAL, "site $1, buckets", "/sites",
            "selected buckets do not reach site $1$N: a failover would lose them",
            "Follow the advice of site status, or deselect them"),
    SITE_SETTINGS(WARNING, "site $1, settings", "/sites",
            "settings differ from site $1$N: a failover would lose or undo some", "Resolve the differences"),
    SITE_LEFT_BEHIND(WARNING, "site $1, left behind", "/sites",
            "a failover with site $1$N left writes that clients do not see", "Take or drop them"),
    SITE_TARGETS(WARNING, "site $1, targets", "/sites",
            "nothing moves to the former primary's targets", "Take them over"),
    
    REPLICA_DAMAGED(CRITICAL, "copy of bucket $1", "/sites",
            "an object of bucket $1 cannot be read at this site", "Upload it again at the primary"),
    // Protection.
    HISTORY_LOCKS(WARNING, "locks of protected bucket $1 in target $2", "/protection/$1",
            "the history of bucket $1 is not locked in target $2", "Let the target's credentials set retention"),
    PROTECTION_BEHIND(CRITICAL, "protection of bucket $1", "/protection/$1",
            "the recovery point of bucket $1 is behind: losing this site would lose its newer writes",
            "Check the target and the line to it"),
    CHANGE_WAVE(CRITICAL, "changes in bucket $1", "/protection/$1",
            "bucket $1 had an unusual wave of overwrites or deletes",
            "If nobody meant it, revoke the access of its author and roll the bucket back"),
    LATER_WRITES(WARNING, "later writes of bucket $1", "/protection/$1",
            "a restore has set aside the writes to bucket $1 that came after its recovery point",
            "Take or discard them"),
    // Jobs and deliveries.
    JOB(WARNING, "job $1", "/work",
            "$0 needs an operator",
            "Correct the cause; a blocked job then resumes, and a failed one has to be repeated"),
    OFFLOADED_SHARE(WARNING, "offloaded share $1", "/transfers",
            "A scheduled offload has failed", "Correct the cause and repeat the offload, or end its schedule"),
    SHARE_QUARANTINE(WARNING, "quarantine of share $1", "/offload",
            "files of share $1 are hidden from their users, and no job will return them",
            "Free the share again, or move the files out by hand; do not delete them"),
    SHARE_LEDGER(WARNING, "ledger of share $1", "/offload",
            "files that an earlier release freed from $1 are not in the ledger, so rules and clients can destroy them",
            "Mount the share on the leader, and plan a put-back of it"),
    TRANSFER(WARNING, "transfer $1", "/transfers/$1",
            "$0 is blocked", "Correct the cause; it resumes automatically"),
    WEBHOOK_MISSED_EVENTS(WARNING, "webhook $1, missed events", "/settings/webhooks",
            "webhook $1 has permanently missed events", "Review its failures; a test clears this alarm"),
    WEBHOOK(WARNING, "webhook $1", "/settings/webhooks",
            "events for webhook $1 are delayed", "Check the receiver, and send a test event"),
    WEBHOOK_LATE_EVENTS(WARNING, "webhook $1, late events", "/settings/webhooks",
            "events for webhook $1 are delayed", "Check the receiver, and send a test event"),
    FUNCTION_DEAD_LETTERS(WARNING, "function $1, dead letters", "/functions",
            "function $1 has not processed some events", "Retry or drop its dead letters"),
    FUNCTION_TRIGGERS(WARNING, "function $1, triggers", "/functions",
            "events for function $1 are delayed", "Check its logs, and its account's quota"),
    FUNCTION_BACKLOG(WARNING, "function $1, backlog", "/functions",
            "events for function $1 are delayed", "Check its logs, and its account's quota"),
    ACCESS_LOGS(WARNING, "access logs of bucket $1", "/objects/$1/settings",
            "$0 cannot be delivered", "Check the destination bucket and its policy"),
    INVENTORY(WARNING, "inventory $1 of bucket $2", "/objects/$2/settings",
            "$0 cannot be delivered", "Check the destination bucket and its policy"),
    // Views of a backup.
    READ_ONLY_VIEW(WARNING, "read-only view", "/targets",
            "this appliance is a read-only view of a backup: writes fail",
            "Send writes to the appliance that owns the target");
    // spotless:on

    private final AlarmNotice.Severity severity;
    private final String subject;
    private final String link;
    private final String effect;
    private final String remedy;

    AlarmKind(AlarmNotice.Severity severity, String subject, String link, String effect, String remedy) {
        this.severity = severity;
        this.subject = subject;
        this.link = link;
        this.effect = effect;
        this.remedy = remedy;
    }

    /** Returns the subject of this kind that concerns the named things, such as a bucket and a target. */
    public AlarmSubject of(Object... names) {
        return new AlarmSubject(this, Arrays.stream(names).map(String::valueOf).toList(), "");
    }

    /** Returns whether alarms of this kind are stored in the directory. Their subject must be exactly one target name. */
    boolean isStored() {
        return this == TARGET_SETTINGS || this == BACKUPS_OUTDATED || this == BACKUPS_REPLACED || this == RESTORE_CHECK
                || this == MIRROR_COPIES;
    }

    String subjectTemplate() {
        return subject;
    }

    AlarmNotice explain(Alarm alarm) {
        return new AlarmNotice(alarm, severity, alarm.about().expand(effect), remedy, alarm.about().expand(link));
    }
}
