package io.spillway.cloud.azure;

import java.util.Locale;
/** The access tier of a target's object data. */
enum AzureTier {
    HOT, COOL, COLD, ARCHIVE;

    /** Returns the tier's name as Azure spells it. */
    @Override
    public String toString() {
        return name().charAt(0) + name().substring(1).toLowerCase(Locale.ROOT);
    }
}
