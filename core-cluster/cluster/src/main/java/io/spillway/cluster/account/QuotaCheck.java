package io.spillway.cluster.account;

import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Authoriser.Resource;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.directory.engine.port.UsageDirectory;

/**
 * An authoriser decorator that rejects writes to accounts at their quota. Usage is counted about once a second and
 * cached for a second, so a write costs no query. An account can exceed its quota by what it writes in that time, plus
 * running requests.
 */
public final class QuotaCheck implements Authoriser {
    private static final long CACHE_TTL_NANOS = 1_000_000_000;
    /** The cache is cleared when it reaches this size. */
    private static final int MAX_CACHED_ACCOUNTS = 10_000;

    private final Authoriser next;
    private final UsageDirectory directory;
    private final Supplier<Map<ContainerRef, Long>> pinnedBytes;
    private final Map<AccountName, Verdict> verdicts = new ConcurrentHashMap<>();

    /** Why an account may have no more bytes, objects, or open uploads. */
    private record Verdict(long at, Optional<String> bytes, Optional<String> objects, Optional<String> uploads) {
        Optional<String> refusal(Action action) {
            return switch (action) {
                case WRITE_OBJECT -> bytes.or(() -> objects);
                case BEGIN_UPLOAD -> bytes.or(() -> objects).or(() -> uploads);
                // The upload's bytes are already counted.
                case COMPLETE_UPLOAD -> objects;
                case CREATE_CONTAINER, DELETE_CONTAINER, TAG_CONTAINER, SET_VERSIONING, SET_NOTIFICATIONS,
                        SET_LIFECYCLE, CONFIGURE_CONTAINER,
                        LOCK_CONTAINER, STAT_CONTAINER, LIST_CONTAINERS,
                        LIST_OBJECTS,
                        READ_OBJECT, TAG_OBJECT, LOCK_OBJECT, BYPASS_GOVERNANCE, RESTORE_OBJECT, DELETE_OBJECT,
                        ABORT_UPLOAD, LIST_UPLOADS ->
                    Optional.empty();
            };
        }
    }

    /** @param pinnedBytes each container's deleted bytes that are still being read */
    public QuotaCheck(Authoriser next, UsageDirectory directory, Supplier<Map<ContainerRef, Long>> pinnedBytes) {
        this.next = next;
        this.directory = directory;
        this.pinnedBytes = pinnedBytes;
    }

    @Override
    public void authorise(RequestContext context, Action action, Resource resource, ResourceState stored)
            throws ObjectStoreException {
        next.authorise(context, action, resource, stored);
        if (action == Action.WRITE_OBJECT || action == Action.BEGIN_UPLOAD || action == Action.COMPLETE_UPLOAD) {
            Optional<String> refusal = verdict(resource.owner()).refusal(action);
            if (refusal.isPresent()) {
                throw new ObjectStoreException.QuotaExceeded(refusal.get());
            }
        }
    }

    private Verdict verdict(AccountName account) {
        Verdict known = verdicts.get(account);
        long now = System.nanoTime();
        if (known != null && now - known.at < CACHE_TTL_NANOS) {
            return known;
        }
        if (verdicts.size() >= MAX_CACHED_ACCOUNTS) {
            verdicts.clear();
        }
        Map<Limit, Long> limits = directory.limits(account);
        Map<Limit, Long> held = new EnumMap<>(directory.usageByLimit(account));
        long deleted = pinnedBytes(account);
        held.merge(Limit.BYTES, deleted, Long::sum);
        Verdict fresh = new Verdict(now, refusal(account, Limit.BYTES, "bytes", limits, held).map(reason -> deleted == 0
                ? reason
                : reason + "; " + deleted + " of the bytes belong to deleted objects that are still being read"),
                refusal(account, Limit.OBJECTS, "objects", limits, held),
                refusal(account, Limit.UPLOADS, "open multipart uploads", limits, held));
        verdicts.put(account, fresh);
        return fresh;
    }

    private long pinnedBytes(AccountName account) {
        return pinnedBytes.get().entrySet().stream()
                .filter(entry -> directory.findContainer(entry.getKey())
                        .filter(container -> container.account().equals(account)).isPresent())
                .mapToLong(Map.Entry::getValue).sum();
    }

    private static Optional<String> refusal(AccountName account, Limit limit, String what, Map<Limit, Long> limits,
            Map<Limit, Long> held) {
        Long may = limits.get(limit);
        Long has = held.getOrDefault(limit, 0L);
        return may == null || has < may
                ? Optional.empty()
                : Optional.of("account " + account + " may have " + may + " " + what + " and has " + has + "; "
                        + (limit == Limit.UPLOADS ? "complete or abort some" : "delete some objects or abort uploads")
                        + ", or ask the operator to raise the quota");
    }
}
