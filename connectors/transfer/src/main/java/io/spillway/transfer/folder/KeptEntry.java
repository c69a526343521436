package io.spillway.transfer.folder;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.ItemBatch;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Transfer.Item;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.folder.FolderWalk.Entry;

/** An entry that needed work when the plan's walk found it. Its {@link Batch} examines it again for the comparison. */
record KeptEntry(FolderImport job, Entry.Found entry, Optional<Tally.Effect> offloadMove) implements Item {
    @Override
    public String name() {
        return entry.name();
    }

    @Override
    public void plan(Tally tally) {}

    @Override
    public void copy(Tally tally) {}

    @Override
    public void compare(Tally tally) throws TransferException, ObjectStoreException {
        new Batch(job, List.of(this)).compare(tally);
    }

    /** Returns nothing for an entry that is gone, as a new walk would. */
    private Optional<Item> examine(Tally tally) throws TransferException {
        try {
            FileStatus now = job.stat(name());
            if (now.type() == entry.status().type()) {
                return Optional.of(job.itemOf(new Entry.Found(name(), now, entry.emptyFolder()), offloadMove));
            }
            tally.report(Kind.DIFFERENT, name(), "it has become another kind of file");
        } catch (IOException e) {
            job.requireMounted();
            if (!(e instanceof NoSuchFileException)) {
                tally.report(Kind.DIFFERENT, name(), "it cannot be examined: " + FileErrors.reason(e));
            }
        }
        return Optional.empty();
    }

    /** Examines its entries on a worker, since each takes a round trip to the share. */
    static final class Batch extends ItemBatch {
        private final FolderImport job;

        Batch(FolderImport job, List<Item> members) {
            super(members, job.throttle);
            this.job = job;
        }

        @Override
        public void compare(Tally tally) throws TransferException, ObjectStoreException {
            List<Item> current = new ArrayList<>();
            for (Item member : members()) {
                (member instanceof KeptEntry kept ? kept.examine(tally) : Optional.of(member)).ifPresent(current::add);
            }
            new FileBatch(job, current, Optional.empty()).compare(tally);
        }
    }
}
