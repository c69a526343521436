package io.spillway.cluster.api.alarm;

/** Says which nodes keep a kind of alarm up to date. What other nodes hold of it is left over from an earlier role. */
enum AlarmOrigin {
    /** Each node raises and clears it by itself. */
    ANY_NODE,
    /** The leader of each metadata group raises and clears it. */
    GROUP_LEADER,
    /** A group's leader raises it, and only further work on the same buckets clears it. */
    BUCKET_WORK,
    /** The root's leader finds it for the whole cluster. */
    ROOT_LEADER;

    /** The switch has no default, so that each new kind has to say where it is raised. */
    static AlarmOrigin of(AlarmKind kind) {
        return switch (kind) {
            case DIRECTORY, CLOCK, ROOT_KEY, BUCKET_DAMAGED, MASTER_KEY, ENCRYPTION_KEY, PRICES, READ_ONLY_VIEW,
                    TARGET_ON_NODE, TARGET_TIMELINE, SECOND_WRITER, MIRROR_COPIES, SHARE_QUARANTINE, SHARE_LEDGER,
                    ACCESS_LOGS,
                    INVENTORY ->
                ANY_NODE;
            case TARGET, TARGET_FULL, OBJECT, PROTECTION_BEHIND, CHANGE_WAVE, LATER_WRITES, WEBHOOK,
                    WEBHOOK_LATE_EVENTS,
                    WEBHOOK_MISSED_EVENTS, FUNCTION_TRIGGERS ->
                GROUP_LEADER;
            case BUCKET_BACKUP, OLD_BACKUPS, DELETED_OBJECTS_IN_TARGET, DELETED_OBJECTS_IN_PACK, SHREDDED_COPIES,
                    OBJECT_LOCK, ARCHIVE_RESTORES, HISTORY_LOCKS ->
                BUCKET_WORK;
            case CLUSTER_QUORUM, ACCESS_POLICY, GROUP_QUORUM, NODE_DOWN, NODE_STALLED, ALARMS_UNKNOWN, NODE_REVERTED,
                    NODE_CONFIGURATION, VOLUME, WRITES, UNAVAILABLE_OBJECTS, LOST_OBJECTS, OBJECTS_WITHOUT_COPY,
                    UNLISTED_DAMAGE, BUCKET_SALVAGE, RECOVERY_TEST, RESTORE_INCOMPLETE, RECOVERY_KEY, FOLDER_TARGETS,
                    RESTORED_COPIES,
                    TARGET_SETTINGS,
                    AUDIT_BLOCKED, AUDIT_BUDGET, OBJECTS_MISSING, OBJECTS_ALTERED, OBJECTS_ARCHIVED,
                    OBJECTS_MOVED_AGAIN, OBJECTS_REPAIRED, OBJECTS_LOCKED, ORPHANED_OBJECTS, FOREIGN_OBJECTS,
                    IMPORT_BACKUPS, BACKUPS_OUTDATED, BACKUPS_MISSING, BACKUPS_REPLACED, RESTORE_CHECK, POLICY_FROZEN,
                    POLICY_RUN, POLICY_TARGETS, POLICY_GOAL, POLICY_SITE, EXPIRY_BRAKE, SITE, SITE_RESTORED,
                    SITE_BLOCKED, SITE_LATE_OBJECTS,
                    SITE_TIMELINE, SITE_BUCKETS, SITE_SETTINGS, SITE_LEFT_BEHIND, SITE_TARGETS,
                    REPLICA_DAMAGED, JOB, OFFLOADED_SHARE, TRANSFER, FUNCTION_DEAD_LETTERS, FUNCTION_BACKLOG ->
                ROOT_LEADER;
        };
    }
}
