package io.spillway.replication.protocol;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.DivergentChange;
/** A page of divergent metadata changes. It may be empty and not the last. */
public record DivergentChangePage(List<Entry> entries, Optional<Cursor> next) {
    /** @param here whether the site that lists the change keeps it, and not its peer */
    public record Entry(boolean here, ContainerEntry container, DivergentChange change) {}

    /** A listing continues after this change. The peer's changes follow the local ones. */
    public record Cursor(boolean here, String bucket, long id) {
        public static final Cursor START = new Cursor(true, "", 0);
    }
}
