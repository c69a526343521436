package io.spillway.tier.backup;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cluster.api.name.ClusterId;

/** Every cluster that has owned a target keeps its packs, keys and backups there under its own ID. */
public final class ClusterFolders {
    private static final Pattern FOLDER_PATTERN = Pattern.compile("([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})/.+");
    /** Only the first key of a folder is needed; the rest of a page passes over foreign objects. */
    private static final int PAGE_SIZE = 100;

    private ClusterFolders() {}

    public static Optional<ClusterId> of(CloudKey key) {
        Matcher matcher = FOLDER_PATTERN.matcher(key.value());
        return matcher.matches() ? Optional.of(new ClusterId(UUID.fromString(matcher.group(1)))) : Optional.empty();
    }

    /** Lists the other clusters in a target, with about one request per top-level folder. */
    public static List<ClusterId> listOtherClusters(ClusterId own, CloudReader target) throws CloudException {
        Set<ClusterId> found = new LinkedHashSet<>();
        Optional<ListCursor> at = Optional.of(ListCursor.START);
        while (at.isPresent()) {
            Listing page = target.list("", at.get(), PAGE_SIZE);
            page.items().forEach(item -> of(item.key()).ifPresent(found::add));
            at = page.next().flatMap(
                    next -> page.items().isEmpty()
                            ? Optional.of(next)
                            : skipFolder(page.items().getLast().key(),
                                    next));
        }
        found.remove(own);
        return List.copyOf(found);
    }

    private static Optional<ListCursor> skipFolder(CloudKey last, ListCursor next) {
        int slash = last.value().indexOf('/');
        if (last.value().charAt(0) > 'f') {
            return Optional.empty();
        }
        if (slash < 0) {
            return Optional.of(next);
        }
        CloudKey end = new CloudKey(last.value().substring(0, slash) + "/~");
        return Optional.of(end.compareTo(last) > 0 ? new ListCursor.AfterKey(end) : next);
    }
}
