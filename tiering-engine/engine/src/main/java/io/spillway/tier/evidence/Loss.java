package io.spillway.tier.evidence;

import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.transition.RemoteObjects.Held;

/**
 * Why a version or a pack cannot be read.
 *
 * @param target that should have the bytes
 * @param since when that was found
 */
public record Loss(Kind kind, Optional<String> target, Optional<Instant> since) {
    /** The REST API shows these names in lower case. */
    public enum Kind {
        MISSING, ALTERED, ARCHIVED, GONE, DAMAGED, SHREDDED, UNREACHABLE
    }

    static Loss of(Kind kind) {
        return new Loss(kind, Optional.empty(), Optional.empty());
    }

    static Loss of(Kind kind, Held pack, Instant since) {
        return new Loss(kind, Optional.of(pack.object().target()), Optional.of(since));
    }

    /** False if the bytes were destroyed on purpose, or may be intact in a target that is out of reach. */
    public boolean isDamage() {
        return kind != Kind.SHREDDED && kind != Kind.UNREACHABLE;
    }

    /** A clause for messages, such as "is missing in target cold". */
    public String describe() {
        String place = "target " + target.map(NamespaceName::local).orElse("");
        return switch (kind) {
            case MISSING -> "is missing in " + place;
            case ALTERED -> "is damaged in " + place;
            case ARCHIVED -> "was moved to an archive class in " + place;
            case GONE -> "was lost with a node or volume";
            case DAMAGED -> "is damaged on the volumes";
            case SHREDDED -> "was shredded";
            case UNREACHABLE -> "is in " + place + ", which cannot be read now";
        };
    }
}
