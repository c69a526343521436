package io.spillway.transfer.s3;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.UUID;

import io.spillway.transfer.TransferException;
import io.spillway.transfer.s3.VersionPages.Api;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The keys of a source: the union of two listings that differ in their API and their page boundaries, since real
 * servers skip keys when they page. Neither listing needs to be sorted.
 *
 * <p>Only a listing of versions shows deleted keys. Where that one is unreliable, a walk from folder to folder finds
 * them at the end.
 */
final class SourceKeys {
    /** A prime, so that the pages of the two listings end at different keys. */
    private static final int SECOND_PAGE_SIZE = 997;
    /** About 9 MB. A key that is forgotten may come twice, which only counts it twice. */
    private static final int MAX_REMEMBERED = 100_000;
    private static final int MAX_FOLDERS = 200_000;
    private static final String SEPARATOR = "\0\0";
    private static final List<Api> CURRENT_OBJECT_APIS = List.of(Api.OBJECTS_V2, Api.OBJECTS_V1, Api.VERSIONS);

    private final S3Source source;
    private final boolean versioned;
    private final Instant begun;
    private final VersionPages first;
    private final VersionPages second;
    /** Hashes of the keys that were handed out when only one listing had shown them. */
    private final SequencedSet<UUID> handedOut = new LinkedHashSet<>();
    private final SequencedSet<String> folders = new LinkedHashSet<>();
    private VersionPages folder;
    private String firstAt;
    private String secondAt;
    private boolean unreliable;

    /**
     * Holds the listed versions of one source key.
     *
     * @param versions oldest first; one more than {@link S3Import#MAX_VERSIONS} at most
     * @param omission how the first listing fell short, if it did
     */
    record ListedKey(List<SourceVersion> versions, Optional<Omission> omission, String cursor) {}

    /**
     * Describes how the first listing fell short for a key.
     *
     * @param mayLackVersions whether the copy may lack versions, because no listing has shown the key's whole history
     */
    record Omission(String detail, boolean mayLackVersions) {
        private static final Omission FOUND = new Omission("", false);
        private static final Omission DELETED_KEY = new Omission("a deleted key", false);
        private static final Omission UNKNOWN_HISTORY = new Omission(
                "no listing of versions has its current one, so older ones may be missing", true);
    }

    /** @param cursor of a key of an earlier instance, or a name below the prefix; empty for the beginning */
    SourceKeys(S3Source source, SourceProfile profile, String cursor, Instant now) {
        this.source = source;
        versioned = profile.versioned();
        begun = now;
        String prefix = source.location().prefix();
        String[] fields = cursor.split(SEPARATOR, -1);
        boolean apart = fields.length == 3;
        firstAt = apart ? fields[0] : cursor.isEmpty() ? "" : prefix + cursor;
        secondAt = apart ? fields[1] : firstAt;
        unreliable = profile.skipsVersions() || (apart && Boolean.parseBoolean(fields[2]));
        first = source.list(versioned, firstAt);
        second = new VersionPages(source,
                versioned ? CURRENT_OBJECT_APIS : List.of(Api.OBJECTS_V1, Api.VERSIONS, Api.OBJECTS_V2), prefix,
                secondAt, SECOND_PAGE_SIZE);
        folder = open(prefix);
        // Some services repeat the key after which a listing continues.
        handedOut.addAll(List.of(hash(firstAt), hash(secondAt)));
    }

    Optional<ListedKey> next() throws TransferException {
        while (first.peek().isPresent() || current().isPresent()) {
            int order = first.peek().isEmpty()
                    ? 1
                    : current().isEmpty()
                            ? -1
                            : VersionPages.compare(first.peek().orElseThrow().key(), current().orElseThrow().key());
            List<SourceVersion> versions = order <= 0 ? takeKey(first) : List.of();
            Optional<SourceVersion> current = order >= 0 ? Optional.of(second.take().withoutId()) : Optional.empty();
            String key = current.orElseGet(versions::getLast).key();
            firstAt = order <= 0 ? key : firstAt;
            secondAt = order >= 0 ? key : secondAt;
            if (order == 0 ? !handedOut.contains(hash(key)) : remember(key)) {
                return Optional.of(current.isEmpty() ? complete(versions) : reconcile(versions, current.get()));
            }
        }
        return versioned && unreliable ? nextDeleted() : Optional.empty();
    }

    /** The next current object of the second listing. */
    private Optional<SourceVersion> current() throws TransferException {
        while (second.peek().filter(entry -> entry.marker() || !entry.latest()).isPresent()) {
            second.take();
        }
        return second.peek();
    }

    /** Finds the latest version of a key that the second listing has not shown, or reports it as missing. */
    private ListedKey complete(List<SourceVersion> versions) throws TransferException {
        if (!versioned) {
            return listed(versions, Optional.empty());
        }
        List<SourceVersion> all = relistIfLatestIsMissing(versions);
        Optional<Omission> omission = Optional.of(Omission.FOUND).filter(_ -> all.size() > versions.size());
        unreliable |= omission.isPresent();
        SourceVersion last = all.getLast();
        if (last.latest()) {
            return listed(all, omission);
        }
        Optional<SourceVersion> current = currentOf(last.key());
        return current.isPresent() ? reconcile(all, current.get()) : listed(all, Optional.of(Omission.UNKNOWN_HISTORY));
    }

    private List<SourceVersion> relistIfLatestIsMissing(List<SourceVersion> versions) throws TransferException {
        SourceVersion last = versions.getLast();
        List<SourceVersion> again = last.latest() ? List.of() : versionsOf(last.key());
        return again.size() > versions.size() ? again : versions;
    }

    private ListedKey reconcile(List<SourceVersion> versions, SourceVersion current) throws TransferException {
        if (!versions.isEmpty() && (!versioned || endsWith(versions, current))) {
            return listed(versions, Optional.empty());
        }
        // An object written between the two listings does not make either unreliable.
        boolean old = current.modified().isBefore(begun);
        unreliable |= old;
        List<SourceVersion> again = versioned ? versionsOf(current.key()) : List.of(current);
        List<SourceVersion> all = new ArrayList<>(again.isEmpty() ? versions : again);
        if (all.isEmpty() || (!endsWith(all, current)
                && (!all.getLast().latest() || current.modified().isAfter(all.getLast().modified())))) {
            all.add(current);
            return listed(all, Optional.of(Omission.UNKNOWN_HISTORY));
        }
        return listed(all, Optional.of(Omission.FOUND).filter(_ -> old && !all.equals(versions)));
    }

    private static boolean endsWith(List<SourceVersion> versions, SourceVersion current) {
        SourceVersion last = versions.getLast();
        return !last.marker() && last.size() == current.size() && last.matchesEtag(current.etag())
                && (last.latest() || last.modified().getEpochSecond() == current.modified().getEpochSecond());
    }

    private ListedKey listed(List<SourceVersion> versions, Optional<Omission> omission) {
        return new ListedKey(versions, omission, firstAt + SEPARATOR + secondAt + SEPARATOR + unreliable);
    }

    /** The versions of the next key. One at the end of a page is listed again by itself. */
    private List<SourceVersion> takeKey(VersionPages listing) throws TransferException {
        int pages = listing.pagesRead();
        List<SourceVersion> versions = listing.takeKey();
        List<SourceVersion> again = versioned && listing.pagesRead() > pages
                ? versionsOf(versions.getFirst().key())
                : List.of();
        return again.size() > versions.size() ? again : versions;
    }

    private List<SourceVersion> versionsOf(String key) throws TransferException {
        return find(key, VersionPages.ofFolder(source, key, _ -> {}));
    }

    /** Returns the key's current object, or nothing if it is deleted. */
    private Optional<SourceVersion> currentOf(String key) throws TransferException {
        return find(key, new VersionPages(source, CURRENT_OBJECT_APIS, key, "", SECOND_PAGE_SIZE)).stream()
                .filter(entry -> entry.latest() && !entry.marker()).findFirst().map(SourceVersion::withoutId);
    }

    private static List<SourceVersion> find(String key, VersionPages listing) throws TransferException {
        // In a sorted listing the key comes first.
        while (listing.peek().isPresent() && listing.pagesRead() <= 2) {
            List<SourceVersion> versions = listing.takeKey();
            if (versions.getFirst().key().equals(key)) {
                return versions;
            }
        }
        return List.of();
    }

    private Optional<ListedKey> nextDeleted() throws TransferException {
        while (folder.peek().isPresent() || !folders.isEmpty()) {
            if (folders.size() > MAX_FOLDERS) {
                throw new TransferException.Refused(
                        "the source's listing of versions is unreliable, and it has too many folders"
                                + " to list each; import one prefix at a time");
            }
            if (folder.peek().isEmpty()) {
                folder = open(folders.removeLast());
                continue;
            }
            List<SourceVersion> versions = relistIfLatestIsMissing(takeKey(folder));
            SourceVersion last = versions.getLast();
            if (!handedOut.contains(hash(last.key()))
                    && (last.latest() ? last.marker() : currentOf(last.key()).isEmpty())) {
                return Optional.of(
                        listed(versions, Optional.of(last.latest() ? Omission.DELETED_KEY : Omission.UNKNOWN_HISTORY)));
            }
        }
        return Optional.empty();
    }

    private VersionPages open(String prefix) {
        return VersionPages.ofFolder(source, prefix, below -> {
            if (below.length() > prefix.length() && folders.size() <= MAX_FOLDERS) {
                folders.add(below);
            }
        });
    }

    /** Returns whether the key is new. */
    private boolean remember(String key) {
        if (handedOut.size() > MAX_REMEMBERED) {
            handedOut.removeFirst();
        }
        return handedOut.add(hash(key));
    }

    private static UUID hash(String key) {
        return UUID.nameUUIDFromBytes(key.getBytes(UTF_8));
    }
}
