package io.spillway.cluster.directory.container.object;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Where a listing of versions resumes within one key, also after the version that marks the place was deleted. Versions
 * are ordered by their stamps. An id tells only when its write began, which gives the same order unless writes
 * overlapped or versions were imported. So a page ends with the plain id, as in S3, where that is enough, and otherwise
 * with the stamp too.
 */
final class VersionCursor {
    /**
     * Checking that an id is enough reads every version of the key; with more of them, the stamp is given unchecked.
     */
    private static final int MAX_VERSIONS_CHECKED = 1_000;

    private VersionCursor() {}

    /** The stamp below which the versions of the request's key follow; empty if the request marks no version. */
    static OptionalLong resolve(Database file, VersionListRequest request) {
        if (request.afterPosition().isPresent() || request.afterVersion().isEmpty()) {
            return request.afterPosition();
        }
        ObjectKey key = new ObjectKey(request.afterKey());
        VersionId marker = request.afterVersion().get();
        return OptionalLong.of(VersionTable.findRow(file, key, marker).map(row -> row.value().stamp())
                .orElseGet(() -> firstOlder(file, key, marker).map(stamp -> stamp + 1).orElse(Long.MIN_VALUE)));
    }

    private static Optional<Long> firstOlder(Database file, ObjectKey key, VersionId deleted) {
        return VersionTable.findRow(file, key, null).filter(current -> looksOlder(current, deleted))
                .map(current -> current.value().stamp())
                .or(() -> file.queryFirst("SELECT stamp FROM former WHERE key=? AND +version<? AND created<=?"
                        + " ORDER BY stamp DESC LIMIT 1", row -> row.number(1), key.utf8(), Ids.toBytes(deleted),
                        deleted.writtenAt().toEpochMilli()));
    }

    private static boolean looksOlder(VersionRow row, VersionId than) {
        return row.version().compareTo(than) < 0 && row.created() <= than.writtenAt().toEpochMilli();
    }

    /** The stamp of a page's last version, if its id would not be enough for {@link #resolve}. */
    static OptionalLong position(Database file, VersionRow last) {
        long stamp = last.value().stamp();
        VersionId id = last.publicId();
        List<VersionRow> others = new ArrayList<>(NoncurrentTable.listOlderThan(file, last.keyBytes(), Long.MAX_VALUE,
                MAX_VERSIONS_CHECKED));
        VersionTable.findRow(file, last.key(), null).ifPresent(others::add);
        others.removeIf(row -> row.value().stamp() == stamp);
        // A write to a suspended bucket gives the id null to another version, in another position.
        boolean enough = id.equals(VersionId.NULL)
                ? others.isEmpty()
                : others.size() < MAX_VERSIONS_CHECKED - 1
                        && others.stream().allMatch(row -> looksOlder(row, id) == row.value().stamp() < stamp);
        return enough ? OptionalLong.empty() : OptionalLong.of(stamp);
    }
}
