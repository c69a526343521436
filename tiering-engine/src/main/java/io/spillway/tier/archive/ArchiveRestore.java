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
 * @param asked the days requested from the target; fewer if a client extended the restore while it was running
 * @param end when the restored copy expires; empty while the restore is running
 */
record ArchiveRestore(Subject subject, Instant begun, int days, int asked, Speed speed, Optional<Instant> end) {
    private static final String NOTHING = "-";
    static final RowCodec<ArchiveRestore> ROWS = RowLayout.ARCHIVE_RESTORE.ofFields(
            (id, row) -> new ArchiveRestore(Subject.named(id), row.time("begun"), row.integer("days"),
                    row.integer("asked"), Speed.valueOf(row.text("speed")), maybe(row.text("end")).map(Instant::parse)),
            restore -> List.of(restore.begun, restore.days, restore.asked, restore.speed.name(),
                    restore.end.map(Instant::toString).orElse(NOTHING)));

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
            return String.join(" ", word(target), fingerprint, word(key),
                    version.map(ArchiveRestore::word).orElse(NOTHING), etag.map(ArchiveRestore::word).orElse(NOTHING));
        }

        static Subject named(String name) {
            String[] words = name.split(" ", -1);
            return new Subject(ArchiveRestore.text(words[0]), words[1], ArchiveRestore.text(words[2]), maybe(words[3]),
                    maybe(words[4]));
        }
    }

    ArchiveRestore wanted(int moreDays, Speed faster) {
        return new ArchiveRestore(subject, begun, Math.max(days, moreDays), asked, faster, end);
    }

    ArchiveRestore done(Instant until) {
        return new ArchiveRestore(subject, begun, days, asked, speed, Optional.of(until));
    }

    boolean isOver(Instant now) {
        return end.isPresent() && !end.get().isAfter(now);
    }

    private static Optional<String> maybe(String word) {
        return word.equals(NOTHING) ? Optional.empty() : Optional.of(text(word));
    }

    /** Escapes dashes too, because a lone dash marks an absent value. */
    private static String word(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("-", "%2D");
    }

    private static String text(String word) {
        return URLDecoder.decode(word, StandardCharsets.UTF_8);
    }
}
