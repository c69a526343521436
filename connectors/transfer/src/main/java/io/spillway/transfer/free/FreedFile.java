package io.spillway.transfer.free;

import java.time.Instant;

/** A file as the note of its folder lists it. */
public record FreedFile(String name, Instant modified) {
    /** The note has whole seconds. */
    public boolean wasModifiedAt(Instant time) {
        return modified.getEpochSecond() == time.getEpochSecond();
    }
}
