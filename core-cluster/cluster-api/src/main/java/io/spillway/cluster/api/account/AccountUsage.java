package io.spillway.cluster.api.account;

import io.spillway.cluster.api.name.AccountName;

/** An account's storage usage as of the last count, which is about a second old. */
public record AccountUsage(AccountName account, long containers, Usage usage) {
    /** Returns the number of all versions and delete markers, current or not. */
    public long objects() {
        return usage.objects() + usage.former();
    }

    public long bytes() {
        return usage.bytes() + usage.formerBytes();
    }
}
