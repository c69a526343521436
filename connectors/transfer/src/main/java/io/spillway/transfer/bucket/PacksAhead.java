package io.spillway.transfer.bucket;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.TransferException;
import org.jspecify.annotations.Nullable;

/**
 * Lists the items of a copy with the uploads of their packs ahead of them. An upload does not advance the
 * checkpoint, and counts its files only as ahead of it. The batches behind it count them as copied, so a restart neither
 * skips a file nor counts it twice.
 */
public final class PacksAhead implements Transfer.Items {
    /** The files of a window are grouped by age. Up to three windows are in memory. */
    private static final int WINDOW_FILES = 8192;
    private static final long WINDOW_BYTES = 1L << 30;

    private final Transfer.Items batches;
    private final DirectImport direct;
    private final Tally plan;
    private final Deque<Transfer.Item> ready = new ArrayDeque<>();
    /** The last window's batches. They follow the next window's uploads, so that they rarely wait for their own. */
    private List<Transfer.Item> delayed = List.of();
    private String cursor;
    private boolean ended;

    /** A batch of files, some of which may travel in packs. */
    public interface Packable {
        /** Returns the files whose keys the bucket lacks, or whose objects are probably outdated. */
        List<? extends DirectImport.Source> findFilesToPack() throws ObjectStoreException;
    }

    public PacksAhead(Transfer.Items batches, String after, DirectImport direct, Tally plan) {
        this.batches = batches;
        this.cursor = after;
        this.direct = direct;
        this.plan = plan;
    }

    @Override
    public Optional<Transfer.Item> next() throws TransferException, ObjectStoreException {
        while (ready.isEmpty() && !(ended && delayed.isEmpty())) {
            List<Transfer.Item> window = readWindow();
            ready.addAll(delayed);
            cursor = delayed.isEmpty() ? cursor : delayed.getLast().cursor();
            delayed = window;
        }
        return Optional.ofNullable(ready.poll());
    }

    /** Queues the uploads of the next window, and returns its batches. */
    private List<Transfer.Item> readWindow() throws TransferException, ObjectStoreException {
        List<Transfer.Item> window = new ArrayList<>();
        List<DirectImport.Source> files = new ArrayList<>();
        long bytes = 0;
        for (int listed = 0; !ended && listed < WINDOW_FILES && bytes < WINDOW_BYTES;) {
            Transfer.Item batch = batches.next().orElse(null);
            ended = batch == null;
            if (batch != null) {
                window.add(batch);
                listed += batch.weight();
            }
            if (batch instanceof Packable packable) {
                List<? extends DirectImport.Source> found = packable.findFilesToPack();
                files.addAll(found);
                bytes += found.stream().mapToLong(DirectImport.Source::bytes).sum();
            }
        }
        for (DirectImport.Group group : direct.group(files, direct.findMoves(plan))) {
            Upload upload = new Upload(group, cursor);
            group.files().forEach(file -> file.assignTo(upload));
            ready.add(upload);
        }
        return window;
    }

    /** The upload of one pack, by the first worker that needs it. */
    public final class Upload implements Transfer.Item {
        private final DirectImport.Group group;
        private final String checkpoint;
        private @Nullable Set<ObjectKey> stored;

        private Upload(DirectImport.Group group, String checkpoint) {
            this.group = group;
            this.checkpoint = checkpoint;
        }

        /** Waits for the upload, and returns the move if the key is committed. */
        public Optional<Tally.Effect> awaitCommit(ObjectKey key) throws TransferException, ObjectStoreException {
            return sendOnce().contains(key) ? Optional.of(group.move()) : Optional.empty();
        }

        private synchronized Set<ObjectKey> sendOnce() throws TransferException, ObjectStoreException {
            if (stored == null) {
                // A failure ends the job's attempt. Until then, the batches must not send the pack again.
                stored = Set.of();
                stored = direct.uploadPack(group);
            }
            return stored;
        }

        @Override
        public String name() {
            return checkpoint;
        }

        /** The pool then holds two windows of the smallest files. */
        @Override
        public int weight() {
            return Math.ceilDiv(group.files().size(), 4);
        }

        @Override
        public void copy(Tally tally) throws TransferException, ObjectStoreException {
            Set<ObjectKey> committed = sendOnce();
            group.files().stream().filter(file -> committed.contains(file.key()))
                    .forEach(file -> tally.add(Tally.Count.AHEAD, file.bytes()));
        }

        @Override
        public void plan(Tally tally) {}

        @Override
        public void compare(Tally tally) {}
    }
}
