package io.spillway.cluster.api.event;

import java.util.Arrays;
import java.util.List;

/** What can happen to an object, by the names of S3's event notifications. */
public enum ObjectEvent {
    PUT("ObjectCreated:Put"), POST("ObjectCreated:Post"), COPY("ObjectCreated:Copy"), COMPLETE(
            "ObjectCreated:CompleteMultipartUpload"),
    /** A version or a marker was deleted for good. */
    DELETE("ObjectRemoved:Delete"), MARKER("ObjectRemoved:DeleteMarkerCreated"), TAGS("ObjectTagging:Put"), UNTAGGED(
            "ObjectTagging:Delete"),
    /** The bytes are on the volumes again. */
    BACK("ObjectRestore:Completed"),
    /** A client asked for an archived object, and it has become readable. */
    RESTORING("ObjectRestore:Post"), RESTORED("ObjectRestore:Completed"),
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
        // Earlier releases reported a form as a Put, so rules that name it keep getting forms.
        return Arrays.stream(values())
                .filter(event -> event.title.equals(wanted) || (event == POST && PUT.title.equals(wanted))
                        || (wanted.endsWith(ALL)
                                && event.title.startsWith(wanted.substring(0, wanted.length() - 1))))
                .toList();
    }

}
