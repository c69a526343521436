package io.spillway.tier.archive;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;

/**
 * A requested restore from an archive storage class.
 *
 * @param days how long the bytes should stay readable
 * @param requestedDays the days requested from the target; fewer if a client extended the restore while it was running
 * @param end when the restored copy expires; empty while the restore is running
 */
record ArchiveRestore(Subject subject, Instant begun, int days, int requestedDays, Speed speed, Optional<Instant> end) {
    private static final String ABSENT_FIELD = "-";
    static final RowCodec<ArchiveRestore> ROWS = RowLayout.ARCHIVE_RESTORE.ofFields(
            (id, row) -> new ArchiveRestore(Subject.parse(id), row.time("begun"), row.integer("days"),
                    row.integer("asked"), Speed.valueOf(row.text("speed")), decodeOptionalField(row.text("end"))
                            .map(Instant::parse)),
            restore -> List.of(restore.begun, restore.days, restore.requestedDays, restore.speed.name(),
                    restore.end.map(Instant::toString).orElse(ABSENT_FIELD)));

    /** Identifies one generation of a remote object. */
    record Subject(String target, String fingerprint, String key, Optional<String> version, Optional<String> etag) {
        static Subject of(RemoteCopy copy) {
            return new Subject(copy.target(), copy.fingerprint(), copy.key(), copy.version(), copy.etag());
        }

        static Subject of(RemoteObject remote) {
            return new Subject(remote.target(), remote.fingerprint(), remote.key(), remote.version(), remote.etag());
        }

        /** Encodes the fields as space-separated words. */
        String name() {
            return String.join(" ", encodeField(target), fingerprint, encodeField(key),
                    version.map(ArchiveRestore::encodeField).orElse(ABSENT_FIELD), etag.map(ArchiveRestore::encodeField)
                            .orElse(ABSENT_FIELD));
        }

        static Subject parse(String name) {
            String[] words = name.split(" ", -1);
            return new Subject(ArchiveRestore.decodeField(words[0]), words[1], ArchiveRestore.decodeField(words[2]),
                    decodeOptionalField(words[3]),
                    decodeOptionalField(words[4]));
        }
    }

    ArchiveRestore withDaysAndSpeed(int moreDays, Speed faster) {
        return new ArchiveRestore(subject, begun, Math.max(days, moreDays), requestedDays, faster, end);
    }

    ArchiveRestore completedUntil(Instant until) {
        return new ArchiveRestore(subject, begun, days, requestedDays, speed, Optional.of(until));
    }

    boolean isExpired(Instant now) {
        return end.isPresent() && !end.get().isAfter(now);
    }

    private static Optional<String> decodeOptionalField(String word) {
        return word.equals(ABSENT_FIELD) ? Optional.empty() : Optional.of(decodeField(word));
    }

    /** Escapes dashes too, because a lone dash marks an absent value. */
    private static String encodeField(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("-", "%2D");
    }

    private static String decodeField(String word) {
        return URLDecoder.decode(word, StandardCharsets.UTF_8);
    }
}
