package io.spillway.transfer.s3;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import io.spillway.cluster.api.imports.ObjectImports;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.ItemBatch;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Transfer.Item;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.bucket.BucketWriter;

/** Keys that one worker downloads in turn. The new ones among them share their syncs and one log command. */
final class KeyBatch extends ItemBatch {
    private final BucketWriter writer;

    /** What remains of a member's copy once the batch is committed. */
    interface Rest {
        void finish(Tally tally, Set<ObjectKey> stored) throws TransferException, ObjectStoreException;
    }

    KeyBatch(List<Item> members, BucketWriter writer, Throttle throttle) {
        super(members, throttle);
        this.writer = writer;
    }

    @Override
    public int weight() {
        return members().stream().mapToInt(Item::weight).sum();
    }

    @Override
    public void copy(Tally tally) throws TransferException, ObjectStoreException {
        if (members().size() == 1) {
            members().getFirst().copy(tally);
            return;
        }
        List<Rest> rests = new ArrayList<>();
        Set<ObjectKey> stored;
        try (ObjectImports.Batch batch = writer.beginBatch()) {
            try {
                for (Item member : members()) {
                    rests.add(member instanceof ImportedKey key && key.isNew()
                            ? key.addTo(batch)
                            : (counts, _) -> member.copy(counts));
                }
            } catch (TransferException.NoSpace e) {
                // What has fitted is committed, so that a policy can move it.
                var _ = batch.commit();
                throw e;
            }
            stored = batch.commit();
        }
        for (Rest rest : rests) {
            rest.finish(tally, stored);
        }
    }
}
