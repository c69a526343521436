package io.spillway.cluster.api.verdict;

import io.spillway.cluster.api.verdict.Check.Kind;

/** The claims about a second site, and about the erasure of an account's key, which has to reach that site too. */
public final class SiteClaims {
    public static final Check ANY_BUCKET = Check.of("any-bucket", "any bucket is replicated");
    public static final Check ALL_BUCKETS = Check.of("unreplicated-buckets",
            "every bucket is replicated or explicitly excluded", Kind.ACCEPTABLE);
    public static final Check BUCKETS_ARRIVE = Check.of("buckets-arrive", "the secondary gets every selected bucket");
    public static final Check CURRENT = Check.of("current", "the secondary is up to date");
    public static final Check BUCKETS_WORK = Check.of("buckets-work",
            "every replicated bucket can be read and written at the secondary");
    public static final Check OBJECTS_READ = Check.of("objects-read",
            "objects were read and verified at the secondary", Kind.SAMPLE);
    public static final Check SETTINGS_WORK = Check.of("settings-work",
            "the settings and targets work at the secondary");

    public static final Claim FAILOVER_READY = Claim.of("failover-ready", "ready for failover",
            "not ready for failover", ANY_BUCKET, ALL_BUCKETS, BUCKETS_ARRIVE, CURRENT, BUCKETS_WORK, OBJECTS_READ,
            SETTINGS_WORK);

    public static final Check SAME_VERSIONS = Check.of("same-versions", "both sites have the same versions");

    public static final Check NONE_LOST = Check.of("none-lost",
            "no replicated object is known to be lost at either site");
    public static final Claim IN_SYNC = Claim.of("sites-in-sync", "the sites are in sync",
            "the sites are not known to be in sync", ANY_BUCKET, ALL_BUCKETS, BUCKETS_ARRIVE, SAME_VERSIONS, NONE_LOST);

    public static final Claim IN_SYNC_AND_READ = Claim.of("sites-in-sync-and-read",
            "the sites are in sync, and the secondary's data is readable",
            "the sites are not known to be in sync", ANY_BUCKET, ALL_BUCKETS, BUCKETS_ARRIVE, SAME_VERSIONS, NONE_LOST,
            OBJECTS_READ);

    public static final Check PRIMARY = Check.of("primary", "this site is the primary", Kind.ESSENTIAL);
    public static final Check FIRST_COPY = Check.of("first-copy", "the first copy of every bucket is complete",
            Kind.ACCEPTABLE);
    public static final Check NO_LATE_OBJECTS = Check.of("late-objects", "the data of every object has arrived",
            Kind.ACCEPTABLE);
    public static final Check NO_LOST_OBJECTS = Check.of("lost-objects",
            "no replicated object is known to be lost at this site", Kind.ACCEPTABLE);
    public static final Check SAME_SETTINGS = Check.of("settings", "the failover ends no hold, pause or other setting",
            Kind.ACCEPTABLE);

    /** A forced promotion also lacks the writes after the recovery point, which is the loss that it names. */
    public static final Claim PROMOTED = Claim.of("promoted", "promoted", "the promotion is incomplete", PRIMARY,
            ALL_BUCKETS, FIRST_COPY, NO_LATE_OBJECTS, NO_LOST_OBJECTS, SAME_SETTINGS);

    public static final Check NO_SHARED_OBJECTS = Check.of("shared-objects",
            "the other site reads no object from this site's targets", Kind.ACCEPTABLE);
    public static final Claim UNPAIRED = Claim.of("unpaired", "this site is no longer paired",
            "the sites were not unpaired", NO_SHARED_OBJECTS);

    public static final Check ANY_WRITE = Check.of("any-write", "any divergent write matches");
    public static final Check NONE_SKIPPED = Check.of("none-skipped", "no divergent write was skipped");
    public static final Check ALL_REPORTED = Check.of("all-reported",
            "the former primary has reported its divergent writes");

    public static final Claim DIVERGENCE_RESOLVED = Claim.of("divergence-resolved",
            "the selected divergent writes are resolved", "divergent writes may be left", ANY_WRITE, NONE_SKIPPED,
            ALL_REPORTED);

    public static final Check ANY_BACKUP = Check.of("any-backup", "a target has backups of the former primary");
    public static final Check WHOLE_BACKUPS = Check.of("partial-buckets",
            "the data of every later object has reached a target", Kind.ACCEPTABLE);
    public static final Check FREED_FILES = Check.of("freed-files",
            "every freed file has its copy and its ledger entry here",
            Kind.ACCEPTABLE);
    public static final Check SAME_PERMISSIONS = Check.of("bucket-permissions",
            "every bucket has the permissions that it has in its backup", Kind.ACCEPTABLE);
    public static final Check NO_CHANGED_KEYS = Check.of("changed-keys",
            "no later object has a key that was changed here since the failover", Kind.ACCEPTABLE);

    public static final Claim CAUGHT_UP = Claim.of("caught-up",
            "this site has the current objects of the former primary's backups",
            "this site may lack objects of the former primary's backups", JobClaims.ENDED, ANY_BACKUP, WHOLE_BACKUPS,
            FREED_FILES,
            SAME_PERMISSIONS, NO_CHANGED_KEYS, JobClaims.COMPLETE);

    public static final Check PEER_APPLIED = Check.of("peer-applied", "the secondary has applied the change");

    public static final Claim SETTING_CHANGED = Claim.of("site-setting-changed", "changed at both sites",
            "not known to be changed at both sites", PEER_APPLIED);

    public static final Check KEY_GONE_HERE = Check.of("key-here", "this site has destroyed the key", Kind.ESSENTIAL);
    public static final Check KEY_GONE_FROM_TARGETS = Check.of("key-in-targets", "no target has a copy of the key");
    public static final Check KEY_GONE_FROM_PEER = Check.of("key-at-other-site",
            "no other site has a key of the account");

    public static final Claim ERASED = Claim.of("erased", "what the key encrypted is unreadable everywhere",
            "the erasure is incomplete; repeat the command once the causes are gone", KEY_GONE_HERE,
            KEY_GONE_FROM_TARGETS, KEY_GONE_FROM_PEER);

    private SiteClaims() {}

    public static Claim ofVerification(Depth depth) {
        return depth == Depth.LISTING ? IN_SYNC : IN_SYNC_AND_READ;
    }
}
