package io.spillway.cluster.api.state;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.NamespaceName;

import static io.spillway.cluster.api.state.StateLocation.Owner.ALL;
import static io.spillway.cluster.api.state.StateLocation.Owner.APPLIANCE;
import static io.spillway.cluster.api.state.StateLocation.Owner.JOB;
import static io.spillway.cluster.api.state.StateLocation.Owner.LINE;
import static io.spillway.cluster.api.state.StateLocation.Owner.NAME;
import static io.spillway.cluster.api.state.StateLocation.Owner.NAMESPACE;
import static io.spillway.cluster.api.state.StateLocation.Owner.TRANSFER;
import static io.spillway.cluster.api.state.StateLocation.Writer.ANY_NODE;
import static io.spillway.cluster.api.state.StateLocation.Writer.LEADER;

/**
 * The catalogue of all persistent state. Namespace backups, restore, sealing, key rotation, write fencing, site
 * replication and {@code docs/reference/state.md} derive from it. The directory refuses to write an undeclared row, but
 * keeps one that a later release wrote. The names of replicated kinds travel between sites, so they must not change.
 */
public enum StateKind {
    // spotless:off
    // Buckets.
    OBJECTS("object metadata, locks, exemptions and reads",
            inBucketTables("version", "former", "attributes", "metachunk", "write", "renamed", "file_time", "heat",
                    "pack", "proof"),
            Secrecy.PLAIN, Restore.RESTORED, Site.WITH_BUCKET),
    INLINE_DATA("data of inline objects",
            inBucketTables("body"), Secrecy.PLAIN, Restore.UNLESS_HELD, Site.WITH_BUCKET),
    CHUNKS("data of other objects on volumes",
            localFiles("volume"), Secrecy.PLAIN, Restore.NOT_BACKED_UP, Site.WITH_BUCKET),
    BUCKET_SETTINGS("bucket settings and lifecycle rules",
            inBucketTables("container", "tag", "lifecycle", "notification", "setting"),
            Secrecy.PLAIN, Restore.RESTORED, Site.WITH_BUCKET),
    BUCKET_WORK("open uploads and moves, garbage, undelete records and divergent writes",
            inBucketTables("upload", "part", "intent", "cohort", "open_cohort", "garbage", "expired", "expiry", "brake",
                    "review", "divergent", "epoch", "stream", "late", "move_total", "pack_total", "aside_total"),
            Secrecy.PLAIN, Restore.RESTORED, Site.LOCAL),
    HISTORY("history of overwrites and deletes, and the recovery point",
            inBucketTables("protection", "history", "history_batch", "history_activity", "history_note", "unprotected"),
            Secrecy.PLAIN, Restore.RESTORED, Site.WITH_BUCKET),
    BUCKET_LOGS("undelivered events, retry records and indexes",
            inBucketTables("change", "follower", "carried", "operation", "token", "handoff", "fill", "holding", "held",
                    "journal"),
            Secrecy.PLAIN, Restore.RESET, Site.LOCAL),
    BUCKETS("bucket names and usage",
            tables(NAME, "meta1", "incarnation", "usage", "account_total"),
            Secrecy.PLAIN, Restore.RESTORED, Site.WITH_BUCKET),

    // What the second site receives. A kind follows those that it refers to.
    ACCOUNTS("accounts",
            tables(NAME, "account"), Secrecy.PLAIN, Restore.RESTORED, Site.MIRRORED),
    QUOTAS("account quotas",
            tables(NAME, "account_limit"), Secrecy.PLAIN, Restore.RESTORED, Site.MIRRORED),
    FUNCTION_MODULES("function modules",
            settings(NAME, ANY_NODE, "deployment/*/module/"), Secrecy.PLAIN, Restore.RESTORED, Site.MIRRORED),
    FUNCTIONS("functions",
            settings(NAME, ANY_NODE, "deployment/"), Secrecy.SEALED, Restore.RESTORED_CLOSED, Site.MIRRORED),
    IDENTITIES("IAM users, groups, roles and policies",
            settings(NAME, ANY_NODE, "iam/document/"), Secrecy.SEALED, Restore.RESTORED, Site.MIRRORED),
    ACCESS_KEYS("access keys",
            tables(NAME, "access_key"), Secrecy.SEALED, Restore.RESTORED, Site.MIRRORED),
    SCANNER_KEYS("scanner marks of access keys",
            settings(NAME, ANY_NODE, "scanner/"), Secrecy.PLAIN, Restore.RESTORED, Site.COPIED),
    ADMIN_KEYS("admin keys",
            settings(APPLIANCE, LEADER, "admin-key/"), Secrecy.SEALED, Restore.RESTORED, Site.COPIED),
    TARGETS("targets",
            tables(NAME, "target"), Secrecy.PLAIN, Restore.RESTORED, Site.COPIED),
    TARGET_CREDENTIALS("target credentials",
            tables(NAME, "target"), Secrecy.SEALED, Restore.RESTORED, Site.WITH_CONSENT),
    PRICES("entered prices of targets",
            settings(NAME, LEADER, "price/"), Secrecy.PLAIN, Restore.RESTORED, Site.COPIED),
    LIFECYCLE_PAUSES("lifecycle pauses",
            tables(NAME, "lifecycle_pause"), Secrecy.PLAIN, Restore.RESTORED, Site.COPIED),
    POLICIES("policies, with holds and pauses",
            tables(NAME, "policy", "policy_in_force"), Secrecy.PLAIN, Restore.RESTORED, Site.COPIED),
    WEBHOOKS("webhooks",
            tables(NAME, "webhook"), Secrecy.SEALED, Restore.RESTORED, Site.COPIED),
    ALERT_CHANNELS("alert channels",
            settings(APPLIANCE, LEADER, "alert-channel/"), Secrecy.SEALED, Restore.RESTORED, Site.COPIED),
    USAGE_LEDGER("usage ledger",
            settings(LINE, LEADER, "usage/"), Secrecy.PLAIN, Restore.RESTORED, Site.COUNTERS),
    POLICY_BUDGETS("consumed policy budgets",
            settings(NAME, ANY_NODE, "budget/"), Secrecy.PLAIN, Restore.RESTORED, Site.COUNTERS),
    TARGET_BUDGETS("consumed target budgets",
            settings(LINE, ANY_NODE, "used/"), Secrecy.PLAIN, Restore.RESTORED, Site.COUNTERS),

    // Each site's own settings and work.
    NAMESPACES("namespace settings",
            settings(NAMESPACE, ANY_NODE, "namespace/"), Secrecy.PLAIN, Restore.RESTORED, Site.LOCAL),
    PAIRING("site pairing",
            tables(APPLIANCE, "site"), Secrecy.SEALED, Restore.RESTORED, Site.LOCAL),
    NAMESPACE_PAIRINGS("site pairings of other namespaces",
            settings(NAMESPACE, LEADER, "namespace-site/"), Secrecy.SEALED, Restore.RESTORED, Site.LOCAL),
    SITE_SYNC("record of replicated settings, progress of drills, and the consent to share credentials",
            settings(NAMESPACE, LEADER, "site-sync/"), Secrecy.PLAIN, Restore.RESTORED, Site.LOCAL),
    SITE_HISTORY("site reports and lag history",
            settings(NAME, LEADER, "site/", "site.sure"), Secrecy.PLAIN, Restore.RESTORED, Site.LOCAL),
    HISTORIES("policy runs and missed events",
            tables(NAME, "policy_run", "missed"), Secrecy.PLAIN, Restore.RESTORED, Site.LOCAL),
    PROMISES("promised and actual figures of policies",
            settings(NAME, ANY_NODE, "promised/", "actual/"), Secrecy.PLAIN, Restore.RESTORED, Site.LOCAL),
    RECALLS("recall jobs",
            settings(JOB, LEADER, "recall/"), Secrecy.PLAIN, Restore.RESTORED, Site.LOCAL),
    TRANSFERS("imports and exports",
            settings(JOB, LEADER, "transfer/"), Secrecy.PLAIN, Restore.RESTORED, Site.LOCAL),
    OFFLOADED_SHARES("offloaded shares and their schedules",
            settings(JOB, LEADER, "offload/"), Secrecy.PLAIN, Restore.RESTORED, Site.LOCAL),
    TRANSFER_FINDINGS("findings of imports and exports",
            settings(TRANSFER, LEADER, "transfer-findings/"), Secrecy.PLAIN, Restore.RESTORED, Site.LOCAL),
    TRANSFER_CREDENTIALS("credentials of running imports",
            settings(TRANSFER, LEADER, "transfer-credentials/"), Secrecy.SEALED, Restore.RESTORED, Site.LOCAL),
    SHARE_CREDENTIALS("credentials of SMB shares",
            settings(NAME, LEADER, "share-credentials/"), Secrecy.SEALED, Restore.RESTORED, Site.LOCAL),
    SURVEYS("surveys of shares",
            settings(APPLIANCE, LEADER, "survey/"), Secrecy.PLAIN, Restore.RESET, Site.LOCAL),
    FREE_JOBS("jobs that remove offloaded files from shares",
            settings(JOB, LEADER, "free-job/"), Secrecy.PLAIN, Restore.RESET, Site.LOCAL),
    FREED_SPACE("space freed on shares, and receipts of rehearsed restores",
            settings(NAME, LEADER, "freed/", "rehearsal/"), Secrecy.PLAIN, Restore.RESTORED, Site.LOCAL),
    SELF_SERVICE_USE("what users have put back themselves today", settings(NAME, LEADER, "self-service/"),
            Secrecy.PLAIN,
            Restore.RESET, Site.LOCAL),
    CHECKPOINTS("progress of audits, salvages, inventories, capacity rules and function batches",
            settings(NAME, LEADER, "audit/", "salvage/", "s3-inventory/", "making-room/", "function-trigger/",
                    "function-trigger-index/"),
            Secrecy.PLAIN, Restore.RESTORED, Site.LOCAL),
    REQUESTED_WORK("archive retrievals, dead letters, backup times and marks of corrupt reads",
            settings(NAME, ANY_NODE, "restore/", "restore-event/", "function-dead-letter/", "backup/last/",
                    "backup/seen/", "backup/checked/", "corrupt/"),
            Secrecy.PLAIN, Restore.RESTORED, Site.LOCAL),
    MARKERS("IAM revisions, set-up markers and marks of deleted root keys",
            settings(NAME, ANY_NODE, "iam/revision/", "initial-bucket/", "admin-keys-moved", "deleted-root-key/",
                    "root-key-id"),
            Secrecy.PLAIN, Restore.RESTORED, Site.LOCAL),
    RECOVERY_RECORDS("recovery tests, catch-ups, and the ages that recovery points have reached",
            settings(APPLIANCE, LEADER, "recovery-test/", "catch-up/", "recovery-points/"), Secrecy.PLAIN,
            Restore.RESTORED, Site.LOCAL),
    STATISTICS("statistics and alert deliveries",
            settings(APPLIANCE, LEADER, "statistics/", "alert-log/"), Secrecy.PLAIN, Restore.RESTORED, Site.LOCAL),
    UPKEEP("volume marks, repair progress, lost objects and revoked certificates",
            settings(APPLIANCE, ANY_NODE, "service/", "job/", "damaged/", "unlisted-damage/", "sweep/", "losses/",
                    "certificates/"),
            Secrecy.PLAIN, Restore.RESTORED, Site.LOCAL),
    NODE_GENERATIONS("generation counts of nodes",
            settings(APPLIANCE, ANY_NODE, "generation/"), Secrecy.PLAIN, Restore.RESET, Site.LOCAL),
    REVERTED_NODES("marks of reverted nodes",
            settings(APPLIANCE, ANY_NODE, "reverted/"), Secrecy.PLAIN, Restore.RESET, Site.LOCAL),
    TOPOLOGY("group map and missing mounts",
            settings(APPLIANCE, ANY_NODE, "groups/", "lacks-folders/"), Secrecy.PLAIN, Restore.RESET, Site.LOCAL),
    PROTECTION("list of protected buckets",
            settings(APPLIANCE, ANY_NODE, "protected/"), Secrecy.PLAIN, Restore.RESTORED, Site.LOCAL),
    ROLLBACKS("rollbacks, and jobs on protecting copies",
            settings(APPLIANCE, LEADER, "rollback/", "copies/"), Secrecy.PLAIN, Restore.RESET, Site.LOCAL),
    JOB_HISTORY("backup, restore and evacuation jobs, and marks of cancelled bucket moves",
            settings(APPLIANCE, LEADER, "backup/job/", "restore-job/", "evacuation/", "cancelled-job/"),
            Secrecy.PLAIN, Restore.RESET, Site.LOCAL),
    TARGET_ALARMS("alarms that backups and audits have raised",
            settings(APPLIANCE, LEADER, "alarm/"), Secrecy.PLAIN, Restore.RESET, Site.LOCAL),
    TIMELINES("timeline heads of targets",
            settings(APPLIANCE, LEADER, "timeline/"), Secrecy.PLAIN, Restore.RESET, Site.LOCAL),
    DIVERGED_TIMELINES("marks of targets that another copy has written to",
            settings(APPLIANCE, ANY_NODE, "timeline-diverged/"), Secrecy.PLAIN, Restore.RESET, Site.LOCAL),
    IMPORT_BACKUPS("backups owed for direct imports",
            settings(APPLIANCE, LEADER, "import-backup/"), Secrecy.PLAIN, Restore.RESET, Site.LOCAL),
    LINE_SPEEDS("measured lines to targets",
            settings(NAME, LEADER, "line/"), Secrecy.PLAIN, Restore.RESET, Site.LOCAL),
    SHARE_LINKS("share links",
            settings(JOB, ANY_NODE, "share-link/"), Secrecy.PLAIN, Restore.RESET, Site.LOCAL),
    TERMS("log position and term",
            tables(ALL, "namespace", "meta0"), Secrecy.PLAIN, Restore.RESTORED, Site.LOCAL),
    SETTINGS_LOG("log of settings changes",
            tables(APPLIANCE, "change", "operation"), Secrecy.PLAIN, Restore.RESTORED, Site.LOCAL),

    // Files. Encryption keys stay outside the directory, because its backups would defeat shredding.
    ENCRYPTION_KEYS("account encryption keys",
            inSharedFiles("encryption"), Secrecy.SEALED, Restore.WRAPPED, Site.WITH_BUCKET),
    ROOT_SECRETS("master key, root credentials and admin token",
            inSharedFiles("master.key", "credentials", "admin-token"),
            Secrecy.PRIVATE, Restore.NOT_BACKED_UP, Site.LOCAL),
    ADMIN_KEY_FILE("admin keys of formats 23 and 24",
            inSharedFiles("admin-keys"), Secrecy.PRIVATE, Restore.NOT_BACKED_UP, Site.LOCAL),
    MEMBERSHIP("node identity, cluster CA and certificates",
            localFiles("identity", "identity.new", "cluster", "machine", "adopted-volumes"),
            Secrecy.PRIVATE, Restore.NOT_BACKED_UP, Site.LOCAL),
    ADMIN_CERTIFICATE("generated certificate of the admin port",
            localFiles("admin-tls.crt", "admin-tls.key"), Secrecy.PRIVATE, Restore.NOT_BACKED_UP, Site.LOCAL),
    REPORTS("logs, audit log, reports, quorum alerts and the day's move counters",
            localFiles("logs", "salvage", "lost-objects.jsonl", "*site-certificates.jsonl", "*site-drills.jsonl",
                    "moved-today", "safe-lists", "quorum-alerts"),
            Secrecy.PLAIN, Restore.NOT_BACKED_UP, Site.LOCAL),
    CLUSTER_AUDIT("each node's copy of the cluster's audit log",
            localFiles("cluster-audit"), Secrecy.PRIVATE, Restore.NOT_BACKED_UP, Site.LOCAL),
    ALLOWED_FOLDERS("folders allowed for imports, exports and freeing",
            localFiles("import.folders", "export.folders", "free.folders"),
            Secrecy.PLAIN, Restore.NOT_BACKED_UP, Site.LOCAL),
    READ_ONLY_VIEW("mark of a read-only view",
            localFiles("read-only"), Secrecy.PLAIN, Restore.NOT_BACKED_UP, Site.LOCAL),
    READ_CACHE("read cache",
            localFiles("cache"), Secrecy.PRIVATE, Restore.NOT_BACKED_UP, Site.LOCAL),
    WORKING_FILES("Raft log and working files",
            localFiles("directory", "directory.*", "scratch", "native", "lock", "run", "restoring"),
            Secrecy.PLAIN, Restore.NOT_BACKED_UP, Site.LOCAL);
    // spotless:on

    private static final Pattern QUALIFIER = Pattern.compile("^" + NamespaceName.PREFIX);

    private final String title;
    @SuppressWarnings("ImmutableEnumChecker") // records of immutable lists
    private final StateLocation place;
    private final Secrecy secrecy;
    private final Restore restore;
    private final Site site;

    public enum Secrecy {
        PLAIN,
        /** Encrypted with the master key. A restore without that key drops it and says so. */
        SEALED,
        /** Protected by file permissions. */
        PRIVATE
    }

    /** How backup and restore treat a kind of state. */
    public enum Restore {
        RESTORED,
        /**
         * The state restricts access. Without the master key it is restored unreadable, and requests that it may have
         * guarded are denied.
         */
        RESTORED_CLOSED,
        /** Left out where a policy's hold keeps data on the premises. */
        UNLESS_HELD,
        /** Stored in each target beside the backups, wrapped for the recovery key. */
        WRAPPED,
        /**
         * The state is reset, because it describes the lost nodes or their logs, or an old backup would grant revoked
         * access.
         */
        RESET,
        NOT_BACKED_UP
    }

    /** How site replication treats a kind of state. */
    public enum Site {
        LOCAL,
        /** Sent with the buckets that are replicated. */
        WITH_BUCKET,
        /** Changed at the primary only. Each entry's ID begins with its account. */
        MIRRORED,
        /** The secondary may have entries of its own, which win. */
        COPIED,
        /** The state is replicated like {@link #COPIED}, but only with the operator's consent. */
        WITH_CONSENT,
        /** Both sites count. The primary's figures replace the secondary's periodically. */
        COUNTERS;

        /** Whether operators set it, and each change is sent at once. */
        public boolean isSetting() {
            return this == MIRRORED || this == COPIED || this == WITH_CONSENT;
        }
    }

    StateKind(String title, StateLocation place, Secrecy secrecy, Restore restore, Site site) {
        this.title = title;
        this.place = place;
        this.secrecy = secrecy;
        this.restore = restore;
        this.site = site;
    }

    /** The kind of a row of the table {@code setting}; empty if this release does not know it. */
    public static Optional<StateKind> ofRow(String row) {
        String name = QUALIFIER.matcher(row).replaceFirst("");
        return Stream.of(values()).filter(kind -> kind.place instanceof StateLocation.Rows rows && rows.matches(name))
                .findFirst();
    }

    public static List<StateKind> where(Predicate<StateKind> condition) {
        return Stream.of(values()).filter(condition).toList();
    }

    /** Returns the display name, a plural or collective noun. */
    public String title() {
        return title;
    }

    public StateLocation place() {
        return place;
    }

    /** The place of a kind that is stored as rows. */
    public StateLocation.Rows rows() {
        return (StateLocation.Rows) place;
    }

    /** Returns the name prefix of this kind's rows. */
    public String prefix() {
        return rows().prefixes().getFirst();
    }

    /** Returns the layouts of this kind's typed rows. */
    public List<RowLayout> layouts() {
        return Stream.of(RowLayout.values()).filter(layout -> ofRow(layout.pattern()).orElseThrow() == this).toList();
    }

    public Secrecy secrecy() {
        return secrecy;
    }

    public boolean isSealed() {
        return secrecy == Secrecy.SEALED;
    }

    public Restore restore() {
        return restore;
    }

    public Site site() {
        return site;
    }

    private static StateLocation settings(StateLocation.Owner owner, StateLocation.Writer writer, String... prefixes) {
        return new StateLocation.Rows(owner, writer, List.of(prefixes));
    }

    private static StateLocation tables(StateLocation.Owner owner, String... names) {
        return new StateLocation.Tables(owner, List.of(names));
    }

    private static StateLocation inBucketTables(String... tables) {
        return new StateLocation.BucketTables(List.of(tables));
    }

    private static StateLocation inSharedFiles(String... names) {
        return new StateLocation.DataFiles(true, List.of(names));
    }

    private static StateLocation localFiles(String... names) {
        return new StateLocation.DataFiles(false, List.of(names));
    }
}
