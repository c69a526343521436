package io.spillway.cluster.api.object;

import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.CopyRequest;

/** The system attribute in which an import keeps a file's ACLs and extended attributes. No client can write it. */
public final class ImportedAttributes {
    public static final String NAME = "file";
    /** A second attribute has the file's change time when its bytes were last read. */
    public static final String CHANGE_TIME = "ctime";

    private ImportedAttributes() {}

    /** Whether the object is an imported file whose mode a client has dropped, by replacing its user metadata. */
    public static boolean hasLostMode(ObjectAttributes attributes) {
        return attributes.system(NAME).isPresent() && !attributes.metadata().containsKey("mode");
    }

    /**
     * Passes the attribute on to a copy in the same bucket, which is also how clients edit metadata and rename objects.
     * A Swift manifest would put other bytes behind it.
     */
    public static ObjectAttributes inherit(ObjectAttributes copy, ObjectAttributes source, CopyRequest request) {
        return copy.withSystem(NAME,
                source.system(NAME).filter(_ -> request.source().container().equals(request.container())
                        && copy.system(ObjectFilters.MANIFEST).isEmpty()
                        && source.system(ObjectFilters.MANIFEST).isEmpty()));
    }
}
