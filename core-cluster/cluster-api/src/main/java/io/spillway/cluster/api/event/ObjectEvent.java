package io.spillway.cluster.api.event;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.Origin.Way;

/** What can happen to an object, by the names of S3's event notifications. */
public enum ObjectEvent {
    PUT("ObjectCreated:Put"), COPY("ObjectCreated:Copy"), COMPLETE("ObjectCreated:CompleteMultipartUpload"),
    /** A version or a marker was deleted for good. */
    DELETE("ObjectRemoved:Delete"), MARKER("ObjectRemoved:DeleteMarkerCreated"), TAGS("ObjectTagging:Put"), UNTAGGED(
            "ObjectTagging:Delete"),
    /** The bytes are on the volumes again. */
    BACK("ObjectRestore:Completed"),
    /** A rule deleted it. */
    EXPIRED("LifecycleExpiration:Delete"), EXPIRED_MARKER("LifecycleExpiration:DeleteMarkerCreated"),
    /** The bytes are in a target. */
    MOVED("LifecycleTransition");

    private static final String PREFIX = "s3:";
    private static final String ALL = ":*";

    private final String title;

    ObjectEvent(String title) {
        this.title = title;
    }

    /** As it stands in a message, such as {@code ObjectCreated:Put}. */
    public String title() {
        return title;
    }

    /** The events that a name in a rule stands for, such as {@code s3:ObjectCreated:*}; none if S3 or Spillway knows it not. */
    public static List<ObjectEvent> named(String name) {
        if (!name.startsWith(PREFIX)) {
            return List.of();
        }
        String wanted = name.substring(PREFIX.length());
        return Arrays.stream(values())
                .filter(event -> event.title.equals(wanted) || (wanted.endsWith(ALL)
                        && event.title.startsWith(wanted.substring(0, wanted.length() - 1))))
                .toList();
    }

    /** The event that a change is; empty if S3 knows none of this kind. */
    public static Optional<ObjectEvent> of(Change change) {
        Way way = change.origin().way();
        return switch (change.kind()) {
            case PUT -> Optional.of(switch (way) {
                case DIRECT, RULE -> PUT;
                case COPY -> COPY;
                case UPLOAD -> COMPLETE;
            });
            case MARKER -> Optional.of(way == Way.RULE ? EXPIRED_MARKER : MARKER);
            case DELETE -> Optional.of(way == Way.RULE ? EXPIRED : DELETE);
            case TAGS -> Optional.of(TAGS);
            case UNTAGGED -> Optional.of(UNTAGGED);
            case TIERED -> Optional.of(MOVED);
            case RECALLED -> Optional.of(BACK);
            // The same object copied onto itself.
            case ATTRIBUTES -> Optional.of(COPY);
            case ACL, LOCK, RELEASED, STORED, SETTINGS, MISSED -> Optional.empty();
        };
    }
}
