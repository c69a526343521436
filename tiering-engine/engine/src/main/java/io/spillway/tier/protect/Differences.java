package io.spillway.tier.protect;

import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;

/**
 * The pages of keys that a rollback changes. The next page is read while the caller applies this one. It may name keys
 * that no longer differ by then, which the command passes over.
 */
final class Differences {
    private final History history;
    private final Rollback.Selection selection;
    private Optional<ObjectKey> cursor;
    private Optional<FutureTask<History.Steps>> prefetch = Optional.empty();

    Differences(History history, Rollback.Selection selection, Optional<ObjectKey> cursor) {
        this.history = history;
        this.selection = selection;
        this.cursor = cursor;
    }

    History.Steps next() throws ObjectStoreException, InterruptedException {
        History.Steps page;
        try {
            page = prefetch.isPresent() ? prefetch.get().get() : read(cursor);
        } catch (ExecutionException _) {
            // Read again in this thread, so that a persistent failure is thrown unwrapped.
            page = read(cursor);
        }
        cursor = page.next();
        prefetch = cursor.filter(_ -> !selection.exact())
                .map(after -> new FutureTask<>(() -> read(Optional.of(after))));
        prefetch.ifPresent(Thread::startVirtualThread);
        return page;
    }

    private History.Steps read(Optional<ObjectKey> after) throws ObjectStoreException {
        return history.differences(selection.container(), selection.moment(), selection.prefix(), after);
    }
}
