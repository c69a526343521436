package io.spillway.tier.encryption;

/** What is known about the operator's copy of the recovery key, as far as one target is concerned. Weakest first. */
public enum KeyCustody {
    /** No copy is known that would outlast the node. */
    UNCONFIRMED,
    /** The key was written to a file that is no more exposed than the target, which is at the site. */
    SAVED,
    /** An operator has shown the stored copy, or has supplied the key. */
    CHECKED;

    /** What an operator types to reach {@link #CHECKED}. */
    public static final String REMEDY = "store the key away from this site, and then run: spillway key recovery check";

    public boolean isAtLeast(KeyCustody needed) {
        return compareTo(needed) >= 0;
    }
}
