package io.spillway.tier.run;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.OffloadedPrefixes;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.policy.Policy;
import io.spillway.policy.Rule;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Folder;
import io.spillway.policy.fact.Truth;
import io.spillway.policy.predicate.MemoryEvaluation;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Pushdown;

/**
 * Looks up the folders that policies ask for in one bucket; free if they ask for none. It remembers the folders of the
 * last page, so a walk in key order adds each folder up once, and judges all its objects by the same sums. For one
 * thread.
 */
public final class FolderFacts {
    /** This many prefixes fit one query. A rule that matches more folders reads every object. */
    private static final int MAX_QUERY_PREFIXES = 500;
    /** A full cache takes about 3 MB of heap. */
    private static final int MAX_CACHED_FOLDERS = 20_000;

    private final Candidates candidates;
    private final ContainerEntry container;
    private final List<Integer> depths;
    private final Folder.Query query;
    private final Map<String, Optional<Folder>> cachedFolders = new HashMap<>();
    /** Caches the folder totals that {@link #candidateFilter} computed, so that the walk need not recompute them. */
    private final Map<String, Folder> precomputedFolderTotals = new HashMap<>();
    private OffloadedPrefixes offloaded = new OffloadedPrefixes(List.of());

    public FolderFacts(Candidates candidates, ContainerEntry container, Policy... policies) {
        this(candidates, container, Instant.MAX, policies);
    }

    private FolderFacts(Candidates candidates, ContainerEntry container, Instant recent, Policy... policies) {
        this.candidates = candidates;
        this.container = container;
        this.depths = Stream.of(policies).flatMap(policy -> policy.folderDepths().stream()).distinct().toList();
        this.query = new Folder.Query(Stream.of(policies).flatMap(Policy::folderFigures).collect(Collectors.toSet()),
                recent);
    }

    /**
     * Creates folder facts for verdicts at one instant, for which all times within the policy's shortest period are
     * equivalent. Locks are set as of another instant.
     */
    static FolderFacts forInstant(Instant now, Candidates candidates, ContainerEntry container, Policy policy) {
        Optional<Instant> recent = policy.rules().stream().flatMap(rule -> rule.when().leaves())
                .flatMap(leaf -> leaf instanceof Predicate.NowIs is
                        ? Stream.of(now.minus(is.date().minOffset()))
                        : Stream.empty())
                .max(Comparator.naturalOrder());
        return new FolderFacts(candidates, container, recent.filter(_ -> !policy.retains()).orElse(Instant.MAX),
                policy);
    }

    /** Looks up the folders of a page at once, which is faster than one by one. */
    public void prefetch(List<Candidate> page) throws ObjectStoreException {
        prefetch(page.stream().map(candidate -> candidate.generation().key().value()));
    }

    public void prefetch(Stream<String> keys) throws ObjectStoreException {
        if (depths.isEmpty()) {
            return;
        }
        Set<String> wanted = keys.flatMap(this::prefixes).collect(Collectors.toCollection(LinkedHashSet::new));
        if (!cachedFolders.keySet().containsAll(wanted)) {
            cachedFolders.keySet().retainAll(wanted);
            wanted.forEach(prefix -> Optional.ofNullable(precomputedFolderTotals.remove(prefix))
                    .ifPresent(folder -> cachedFolders.put(prefix, Optional.of(folder))));
            wanted.removeAll(cachedFolders.keySet());
            candidates.folders(container.ref(), List.copyOf(wanted), query)
                    .forEach(folder -> cachedFolders.put(folder.prefix(), Optional.of(folder)));
            wanted.forEach(prefix -> cachedFolders.putIfAbsent(prefix, Optional.empty()));
            // An offload marks its prefix before its first object, so this is read after the totals.
            offloaded = candidates.offloadedPrefixes(container.ref());
        }
    }

    public Facts of(Candidate candidate) throws ObjectStoreException {
        return addTo(ObjectFacts.of(container, candidate));
    }

    public Facts addTo(Facts facts) throws ObjectStoreException {
        String key = facts.key();
        if (depths.isEmpty() || key == null) {
            return facts;
        }
        Map<Integer, Folder> folders = new HashMap<>();
        for (int depth : depths) {
            Optional<String> prefix = Folder.prefixOf(key, depth);
            if (prefix.isPresent() && !cachedFolders.containsKey(prefix.get())) {
                prefetch(Stream.of(key));
            }
            prefix.flatMap(name -> cachedFolders.getOrDefault(name, Optional.empty()))
                    .ifPresent(folder -> folders.put(depth, folder));
        }
        return prefixes(key).anyMatch(offloaded::overlaps)
                ? facts.withPartialFolders(folders)
                : facts.withFolders(folders);
    }

    private Stream<String> prefixes(String key) {
        return depths.stream().flatMap(depth -> Folder.prefixOf(key, depth).stream());
    }

    /**
     * What a run has to read of the bucket. A folder's size or recent use says nothing about one object's columns, so a
     * rule that has no other bound is confined to the folders that it matches.
     */
    Predicate candidateFilter(Policy policy, Instant now) throws ObjectStoreException {
        String account = container.account().value();
        String bucket = container.name().value();
        Map<String, Predicate> bounds = new HashMap<>();
        for (Rule rule : policy.rules()) {
            Predicate when = rule.when().inContainer(account, bucket);
            Optional<Integer> depth = when.folderDepths().min(Comparator.naturalOrder());
            if (depth.isPresent() && !rule.isHold()
                    && Pushdown.of(when).candidates().leaves().allMatch(Predicate.KeyStartsWith.class::isInstance)) {
                bounds.put(rule.name(), matchingFolders(folderOnlyCondition(depth.get(), when), depth.get(), now));
            }
        }
        // A move is judged again at its commit. A deletion or a lock is not, and needs fresh sums.
        if (policy.retains() || policy.rules().stream().anyMatch(rule -> rule.then() instanceof Rule.Action.Expire)) {
            precomputedFolderTotals.clear();
        }
        return policy.narrowed(bounds).candidates(account, bucket).candidates();
    }

    /** The necessary parts of a condition that ask for nothing but the folder at one depth. */
    private static Predicate folderOnlyCondition(int depth, Predicate when) {
        return Predicate.and((when instanceof Predicate.And(List<Predicate> parts) ? parts : List.of(when)).stream()
                .filter(part -> part.leaves().allMatch(leaf -> leaf.folderDepths().anyMatch(asked -> asked == depth)))
                .toList());
    }

    private Predicate matchingFolders(Predicate condition, int depth, Instant now) throws ObjectStoreException {
        if (condition instanceof Predicate.Constant) {
            return condition;
        }
        Facts any = Facts.of(container.account().value(), container.name().value(), "");
        List<Predicate> matches = new ArrayList<>();
        List<String> page = candidates.folderPrefixes(container.ref(), depth, Optional.empty());
        while (!page.isEmpty() && matches.size() <= MAX_QUERY_PREFIXES) {
            for (Folder folder : candidates.folders(container.ref(), page, query)) {
                if (precomputedFolderTotals.size() < MAX_CACHED_FOLDERS) {
                    precomputedFolderTotals.put(folder.prefix(), folder);
                }
                if (condition.accept(new MemoryEvaluation(any.withFolders(Map.of(depth, folder)), now)) == Truth.TRUE) {
                    matches.add(new Predicate.KeyStartsWith(folder.prefix()));
                }
            }
            page = candidates.folderPrefixes(container.ref(), depth, Optional.of(page.getLast()));
        }
        return matches.size() <= MAX_QUERY_PREFIXES ? Predicate.or(matches) : Predicate.always();
    }
}
