package io.spillway.transfer.free;

import java.time.Instant;

/** A file as the note of its folder lists it. */
public record FreedFile(String name, Instant modified, long size) {
    /** The note has whole seconds. */
    public boolean matches(Instant otherModified, long otherSize) {
        return size == otherSize && modified.getEpochSecond() == otherModified.getEpochSecond();
    }
}
