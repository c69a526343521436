package io.spillway.cluster.api.event;

import java.util.Arrays;
import java.util.List;

/** Lists the object event types, named as in S3's event notifications. */
public enum ObjectEvent {
    PUT("ObjectCreated:Put"),
    POST("ObjectCreated:Post"),
    COPY("ObjectCreated:Copy"),
    COMPLETE("ObjectCreated:CompleteMultipartUpload"),
    /** A version or a delete marker was deleted permanently. */
    DELETE("ObjectRemoved:Delete"),
    MARKER("ObjectRemoved:DeleteMarkerCreated"),
    TAGS("ObjectTagging:Put"),
    UNTAGGED("ObjectTagging:Delete"),
    /** The object was recalled to the local volumes. */
    BACK("ObjectRestore:Completed"),
    /** A client asked for an archived object, and it has become readable. */
    RESTORING("ObjectRestore:Post"),
    RESTORED("ObjectRestore:Completed"),
    /** A rule expired the object. */
    EXPIRED("LifecycleExpiration:Delete"),
    EXPIRED_MARKER("LifecycleExpiration:DeleteMarkerCreated"),
    /** The object was moved to a target. */
    MOVED("LifecycleTransition");

    private static final String PREFIX = "s3:";
    private static final String WILDCARD_SUFFIX = ":*";

    private final String title;

    ObjectEvent(String title) {
        this.title = title;
    }

    /** Returns the name that a notification carries, such as {@code ObjectCreated:Put}. */
    public String eventName() {
        return title;
    }

    /** Returns the events that a name such as {@code s3:ObjectCreated:*} matches; none if the name is unknown. */
    public static List<ObjectEvent> matching(String name) {
        if (!name.startsWith(PREFIX)) {
            return List.of();
        }
        String wanted = name.substring(PREFIX.length());
        // Earlier releases reported a form as a Put, so rules that name it keep getting forms.
        return Arrays.stream(values())
                .filter(event -> event.title.equals(wanted) || (event == POST && PUT.title.equals(wanted))
                        || (wanted.endsWith(WILDCARD_SUFFIX)
                                && event.title.startsWith(wanted.substring(0, wanted.length() - 1))))
                .toList();
    }

}
