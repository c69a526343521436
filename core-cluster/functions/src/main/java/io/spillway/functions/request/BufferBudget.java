package io.spillway.functions.request;

import java.util.HashMap;
import java.util.Map;

import io.spillway.cluster.api.name.AccountName;
/**
 * Bounds the heap that bodies take on their way through functions. They are not spooled, as that would put plain text
 * on disk.
 */
final class BufferBudget {
    private static final long MAX_BODY_BYTES = 64 << 20;

    private final long capacity;
    private final Map<AccountName, Long> byAccount = new HashMap<>();
    private long used;

    BufferBudget(long capacity) {
        this.capacity = capacity;
    }

    /** An input and an output of this size fill an account's half. */
    long maxBodyBytes() {
        return Math.min(MAX_BODY_BYTES, Long.highestOneBit(capacity / 4));
    }

    synchronized boolean tryAcquire(AccountName account, long bytes) {
        if (used + bytes > capacity || byAccount.getOrDefault(account, 0L) + bytes > capacity / 2) {
            return false;
        }
        used += bytes;
        byAccount.merge(account, bytes, Long::sum);
        return true;
    }

    synchronized void release(AccountName account, long bytes) {
        used -= bytes;
        byAccount.computeIfPresent(account, (_, held) -> held == bytes ? null : held - bytes);
    }
}
