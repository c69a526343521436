package io.spillway.identity.store;

import java.util.Locale;
/** The kinds of IAM entities, with the default quotas of AWS. */
public enum EntityKind {
    /** Has access keys, and belongs to groups. */
    USER("User", "AIDA", 5000, 64, 2048),
    /** Lends its policies to its users. */
    GROUP("Group", "AGPA", 300, 128, 5120),
    /** Lends its policies to sessions. */
    ROLE("Role", "AROA", 1000, 64, 10_240),
    /** A managed policy. */
    POLICY("Policy", "ANPA", 1500, 128, 6144),
    /** Holds the keys that an account creates for itself. */
    ROOT("Root", "AIDR", 1, 4, 0);

    private final String title;
    private final String idPrefix;
    private final int maxCount;
    private final int maxName;
    private final int maxPolicy;

    EntityKind(String title, String idPrefix, int maxCount, int maxName, int maxPolicy) {
        this.title = title;
        this.idPrefix = idPrefix;
        this.maxCount = maxCount;
        this.maxName = maxName;
        this.maxPolicy = maxPolicy;
    }

    /** Returns the kind as it appears in the names of actions and XML elements. */
    public String title() {
        return title;
    }

    /** Returns the kind as it appears in ARNs and messages. */
    public String noun() {
        return title.toLowerCase(Locale.ROOT);
    }

    public String idPrefix() {
        return idPrefix;
    }

    /** Returns the maximum number of such entities per account. */
    public int maxCount() {
        return maxCount;
    }

    public int maxNameLength() {
        return maxName;
    }

    /** Characters of all inline policies, or of one version of a managed policy, without white space. */
    public int maxPolicyChars() {
        return maxPolicy;
    }

    public String arn(String account, String path, String name) {
        return "arn:aws:iam::" + account + ":" + noun() + (this == ROOT ? "" : path + name);
    }
}
