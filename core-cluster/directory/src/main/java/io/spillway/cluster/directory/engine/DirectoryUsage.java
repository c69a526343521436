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
import io.spillway.cluster.api.format.FormatLevel;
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
 * Copies what buckets hold into directory.db, where quotas read it. From format level 25 on, both steps are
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
    /** Buckets whose unconditional counts were proposed since leadership was last checked. */
    private final Set<ContainerRef> publishedBuckets = new HashSet<>();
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
        Map<Integer, Long> terms = router.hosted().ledTerms();
        try {
            return countPage(limit, terms.keySet());
        } finally {
            recountIfDeposed(terms);
        }
    }

    private int countPage(int limit, Set<Integer> led) throws ObjectStoreException {
        if (!uploadsCounted && countsUploads()) {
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
            Map<Integer, Long> terms = router.hosted().ledTerms();
            List<ContainerRef> needed = page.stream().filter(bucket -> urgent.size() >= limit || urgent.contains(bucket)
                    || router.namespace().byRef(bucket).map(ContainerEntry::account).filter(isLimited).isPresent())
                    .toList();
            try {
                if (!needed.isEmpty() && page.size() == limit) {
                    publishRecent();
                }
                int _ = countBuckets(needed, terms.keySet());
            } finally {
                recountIfDeposed(terms);
            }
            page = page.size() < limit ? List.of() : router.index().uncounted(Optional.of(page.getLast()), limit);
        }
    }

    /**
     * Keeps quotas current during a backlog. The buckets stay uncounted until their turn, because a note reopens the
     * file.
     */
    private void publishRecent() throws ObjectStoreException {
        for (var group : router.hosted().all().entrySet()) {
            Optional<Long> seen = guardIndex();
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

    /** Returns the namespace index that guards a count, or empty below format level 25. Read it before the buckets. */
    private Optional<Long> guardIndex() {
        return router.level().isAtLeast(FormatLevel.V25)
                ? Optional.of(router.namespace().appliedIndex())
                : Optional.empty();
    }

    /** Returns false if another count came first. */
    private boolean publishCounts(List<NamespaceCommand.Count> counts, Optional<Long> seen)
            throws ObjectStoreException {
        if (seen.isEmpty()) {
            counts.forEach(count -> publishedBuckets.add(count.container()));
        }
        Outcome outcome = router.propose(new NamespaceCommand.CountUsage(counts, seen));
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

    /**
     * A deposed leader's counts may have overwritten its successor's. An empty correction marks each bucket as
     * uncounted.
     */
    private void recountIfDeposed(Map<Integer, Long> terms) {
        if (!publishedBuckets.isEmpty() && !router.hosted().ledTerms().entrySet().containsAll(terms.entrySet())) {
            proposeAll(
                    publishedBuckets.stream().map(bucket -> new UpkeepCommand.CorrectUsage(bucket, Usage.NONE))
                            .toList());
        }
        publishedBuckets.clear();
    }

    private NamespaceCommand.Count countOf(ContainerRef bucket, ContainerReads.Counted now) {
        return new NamespaceCommand.Count(bucket, now.account(), now.usage(),
                Optional.of(now.uploads()).filter(_ -> countsUploads()));
    }

    private boolean countsUploads() {
        return router.level().isAtLeast(FormatLevel.V24);
    }

    /** Skips the buckets of groups that this node does not lead: its counts could overwrite their leader's. */
    private int countBuckets(List<ContainerRef> buckets, Set<Integer> led) throws ObjectStoreException {
        if (buckets.isEmpty()) {
            return 0;
        }
        Optional<Long> seen = guardIndex();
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
                        seen.map(_ -> new UpkeepCommand.NoteCount.Read(now.applied(), now.usage()))));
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
        // Below level 24 there is one group, and only its work index knows the uploads.
        OpenUploads uploads = countsUploads()
                ? namespace.openUploads(account)
                : router.soleGroup().orElseThrow().files().index()
                        .openUploads(namespace.containersOf(account).stream().map(entry -> entry.ref()).toList());
        return Map.of(Limit.BUCKETS, usage.containers(), Limit.OBJECTS, usage.objects(), Limit.BYTES,
                usage.bytes() + uploads.bytes(), Limit.UPLOADS, uploads.count());
    }
}
