package io.spillway.share.free;

import java.time.Instant;

import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.transfer.folder.FileMetadata;

/** A file as the note of its folder lists it. */
record FreedFile(String name, Instant modified, long size) {
    /** The note has whole seconds. */
    boolean matches(Instant otherModified, long otherSize) {
        return size == otherSize && modified.getEpochSecond() == otherModified.getEpochSecond();
    }

    boolean hasCopyIn(ObjectStat version) {
        return FileMetadata.time(version.attributes().metadata(), "mtime")
                .filter(stored -> matches(stored, version.size())).isPresent();
    }
}
