package io.spillway.cluster.directory.engine.adapter;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.container.policy.FolderScan;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;
import io.spillway.policy.fact.Folder;

/**
 * Drives {@link FolderScan}. Each commit of a move asks for its folder again, so the sums of large folders are cached
 * briefly.
 */
final class DirectoryFolders {
    /** A smaller folder is added up faster than a commit syncs. */
    private static final int MIN_OBJECTS_TO_CACHE = 1_000;
    /** Fifty times what it takes to add an object up, which keeps the scans of one folder at 2% of a core. */
    private static final Duration TTL_PER_OBJECT = Duration.ofNanos(20_000);
    /** Access times reach the directory with the same delay. */
    private static final Duration MAX_TTL = Duration.ofMinutes(1);
    /** This exceeds the number of folders that move concurrently. */
    private static final int MAX_CACHE_ENTRIES = 256;

    private final DirectoryRouter router;
    private final Map<CacheKey, CachedFolder> cache = new ConcurrentHashMap<>();

    private record CacheKey(ContainerRef container, String prefix, Folder.Query query) {}

    private record CachedFolder(Folder folder, long until) {
        boolean isExpired() {
            return System.nanoTime() - until > 0;
        }
    }

    DirectoryFolders(DirectoryRouter router) {
        this.router = router;
    }

    List<Folder> sumFolders(ContainerRef container, List<String> prefixes, Folder.Query query)
            throws ObjectStoreException {
        cache.values().removeIf(CachedFolder::isExpired);
        List<Folder> folders = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        for (String prefix : prefixes) {
            Optional.ofNullable(cache.get(new CacheKey(container, prefix, query)))
                    .ifPresentOrElse(cached -> folders.add(cached.folder()), () -> missing.add(prefix));
        }
        for (FolderScan.Sum sum : scan(container, missing, query)) {
            folders.add(sum.folder());
            if (sum.objects() >= MIN_OBJECTS_TO_CACHE && cache.size() < MAX_CACHE_ENTRIES) {
                cache.put(new CacheKey(container, sum.folder().prefix(), query), new CachedFolder(sum.folder(),
                        System.nanoTime() + Math.min(MAX_TTL.toNanos(), TTL_PER_OBJECT.toNanos() * sum.objects())));
            }
        }
        return folders;
    }

    private Collection<FolderScan.Sum> scan(ContainerRef container, List<String> prefixes, Folder.Query query)
            throws ObjectStoreException {
        Map<String, FolderScan.Sum> sums = new HashMap<>();
        Optional<String> resume = Optional.empty();
        for (int done = 0; done < prefixes.size();) {
            List<String> left = prefixes.subList(done, prefixes.size());
            String from = resume.orElse(left.getFirst());
            FolderScan.Sums step = router.read(container, reads -> reads.folders(left, query, from));
            step.parts().forEach(part -> sums.merge(part.folder().prefix(), part, FolderScan.Sum::plus));
            done += step.finished();
            resume = step.resume();
        }
        return sums.values();
    }

    List<String> listPrefixes(ContainerRef container, int depth, Optional<String> after) throws ObjectStoreException {
        var step = new FolderScan.Prefixes(List.of(), Optional.of(after.map(FolderScan::upperBound).orElse("")));
        while (step.found().isEmpty() && step.resume().isPresent()) {
            String from = step.resume().get();
            step = router.read(container, reads -> reads.folderPrefixes(depth, from));
        }
        return step.found();
    }
}
