package io.spillway.functions.api;

import java.time.YearMonth;
import java.util.List;
import java.util.OptionalDouble;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
/** Metered usage, for chargeback. */
public interface UsageSource {
    /** The usage of all accounts in a month (UTC), so far. */
    List<UsageEntry> of(YearMonth month) throws ObjectStoreException;

    /**
     * @param place {@code local}, a target's name, or empty in the line that counts the account's S3 requests
     * @param policy that moved the bytes there; empty if none did
     * @param bytes stored at the month's last sample
     * @param byteMonths stored bytes, integrated over the month
     * @param cost of those byte-months; empty if the place has no price
     * @param monthlyCost of keeping {@code bytes} for a month
     */
    record UsageEntry(AccountName account, String place, String policy, long bytes, double byteMonths, long reads,
            long writes, long receivedBytes, long sentBytes, OptionalDouble cost, OptionalDouble monthlyCost,
            String currency) {}
}
