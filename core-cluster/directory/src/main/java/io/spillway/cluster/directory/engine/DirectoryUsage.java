package io.spillway.cluster.directory.engine;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Predicate;

import io.spillway.cluster.api.account.AccountUsage;
import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.OpenUploads;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.UpkeepCommand;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.engine.replica.DirectoryGroup;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;
import io.spillway.cluster.directory.namespace.NamespaceFile;
import io.spillway.cluster.link.RefusedCall;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies what buckets hold into directory.db, where quotas read it. Both steps are
 * conditional, so late commands of a deposed leader do no harm: a count is refused if another has arrived since it was
 * read, and a bucket stays uncounted if its file has changed since.
 */
final class DirectoryUsage {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryUsage.class);

    /** Fits the smallest log entry. */
    private static final int RECENT_BATCH_SIZE = 512;

    private final DirectoryRouter router;
    /** Buckets take turns, so that busy ones starve no others. */
    private Optional<ContainerRef> cursor = Optional.empty();
    private boolean uploadsCounted;
    private List<ContainerRef> bucketsWithUploads = List.of();

    DirectoryUsage(DirectoryRouter router) {
        this.router = router;
    }

    /**
     * Counts the next page of buckets, and returns less than the limit at the end of a pass. It is synchronized so that
     * the newest count is recorded last.
     */
    synchronized int countNext(int limit) throws ObjectStoreException {
        Set<Integer> led = router.hosted().ledTerms().keySet();
        if (!uploadsCounted) {
            // An upgrade and a restore leave open uploads that were never counted.
            for (var page = router.index().withOpenUploads(Optional.empty(), limit); !page.isEmpty(); page = router
                    .index()
                    .withOpenUploads(Optional.of(page.getLast()), limit)) {
                int _ = countBuckets(page, led);
            }
            uploadsCounted = true;
        }
        List<ContainerRef> page = router.index().uncounted(cursor, limit);
        if (page.size() == limit) {
            publishRecent();
        }
        cursor = page.size() < limit ? Optional.empty() : Optional.of(page.getLast());
        int counted = countBuckets(page, led);
        return cursor.isPresent() ? limit : counted;
    }

    /**
     * Makes one pass over the changed buckets whose counts a quota needs: those with open uploads, and those of limited
     * accounts.
     */
    synchronized void countForQuotas(int limit, Function<AccountName, Map<Limit, Long>> limits)
            throws ObjectStoreException {
        Map<AccountName, Boolean> limited = new HashMap<>();
        Predicate<AccountName> isLimited = account -> limited.computeIfAbsent(account, _ -> {
            Map<Limit, Long> most = limits.apply(account);
            return most.containsKey(Limit.BYTES) || most.containsKey(Limit.OBJECTS);
        });
        List<ContainerRef> page = router.index().uncounted(Optional.empty(), limit);
        // The end of a bucket's last upload must be counted too.
        Set<ContainerRef> urgent = new HashSet<>(bucketsWithUploads);
        bucketsWithUploads = router.index().withOpenUploads(Optional.empty(), limit);
        urgent.addAll(bucketsWithUploads);
        while (!page.isEmpty()) {
            Set<Integer> led = router.hosted().ledTerms().keySet();
            List<ContainerRef> needed = page.stream().filter(bucket -> urgent.size() >= limit || urgent.contains(bucket)
                    || router.namespace().byRef(bucket).map(ContainerEntry::account).filter(isLimited).isPresent())
                    .toList();
            if (!needed.isEmpty() && page.size() == limit) {
                publishRecent();
            }
            int _ = countBuckets(needed, led);
            page = page.size() < limit ? List.of() : router.index().uncounted(Optional.of(page.getLast()), limit);
        }
    }

    /**
     * Keeps quotas current during a backlog. The buckets stay uncounted until their turn, because a note reopens the
     * file.
     */
    private void publishRecent() throws ObjectStoreException {
        for (var group : router.hosted().all().entrySet()) {
            long seen = guardIndex();
            if (group.getValue().leads() && isCurrent(group.getValue())) {
                List<NamespaceCommand.Count> counts = group.getValue().applier().usage().removeOldest(RECENT_BATCH_SIZE)
                        .entrySet()
                        .stream()
                        .filter(bucket -> router.root().bucketHomeOf(bucket.getKey()).group() == group.getKey())
                        .map(bucket -> countOf(bucket.getKey(), bucket.getValue())).toList();
                if (!counts.isEmpty()) {
                    boolean _ = publishCounts(counts, seen);
                }
            }
        }
    }

    private static boolean isCurrent(DirectoryGroup group) {
        try {
            group.confirmLeadership();
            return true;
        } catch (RefusedCall _) {
            return false;
        }
    }

    /** Returns the namespace index that guards a count. Read it before the buckets. */
    private long guardIndex() {
        return router.namespace().appliedIndex();
    }

    /** Returns false if another count came first. */
    private boolean publishCounts(List<NamespaceCommand.Count> counts, long seen)
            throws ObjectStoreException {

        Outcome outcome = router.propose(new NamespaceCommand.CountUsage(counts, Optional.of(seen)));
        if (outcome instanceof Outcome.Refused(Refusal.ConditionFailed _)) {
            boolean _ = router.root().catchUp();
            return false;
        }
        Outcome.Applied _ = outcome.applied();
        return true;
    }

    /** Proposes the commands in parallel, so that they share log entries. */
    private void proposeAll(List<? extends ContainerCommand> commands) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            commands.forEach(command -> threads.execute(() -> router.propose(command)));
        }
    }

    private static NamespaceCommand.Count countOf(ContainerRef bucket, ContainerReads.Counted now) {
        return new NamespaceCommand.Count(bucket, now.account(), now.usage(),
                Optional.of(now.uploads()));
    }

    /** Skips the buckets of groups that this node does not lead: its counts could overwrite their leader's. */
    private int countBuckets(List<ContainerRef> buckets, Set<Integer> led) throws ObjectStoreException {
        if (buckets.isEmpty()) {
            return 0;
        }
        long seen = guardIndex();
        List<NamespaceCommand.Count> counts = new ArrayList<>();
        List<UpkeepCommand.NoteCount> notes = new ArrayList<>();
        for (ContainerRef bucket : buckets) {
            if (!led.contains(router.root().bucketHomeOf(bucket).group())) {
                continue;
            }
            try {
                ContainerReads.Counted now = router.read(bucket, ContainerReads::counted);
                counts.add(countOf(bucket, now));
                notes.add(new UpkeepCommand.NoteCount(bucket, now.position(), counts.getLast().uploads(),
                        Optional.of(new UpkeepCommand.NoteCount.Read(now.applied(), now.usage()))));
            } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
                LOG.debug("Bucket {} is counted in a later pass", bucket, e);
            }
        }
        if (!counts.isEmpty() && publishCounts(counts, seen)) {
            // A bucket whose count or note fails is counted again.
            proposeAll(notes);
        }
        return counts.size();
    }

    Map<Limit, Long> usageByLimit(AccountName account) {
        NamespaceFile namespace = router.namespace();
        AccountUsage usage = namespace.usage(account).orElse(new AccountUsage(account, 0, Usage.NONE));
        OpenUploads uploads = namespace.openUploads(account);
        return Map.of(Limit.BUCKETS, usage.containers(), Limit.OBJECTS, usage.objects(), Limit.BYTES,
                usage.bytes() + uploads.bytes(), Limit.UPLOADS, uploads.count());
    }
}
