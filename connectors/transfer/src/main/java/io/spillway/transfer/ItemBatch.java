package io.spillway.transfer;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.Transfer.Item;
import io.spillway.transfer.Transfer.Items;

/**
 * Consecutive items that one worker handles together. The batch first does the work that is cheaper in bulk. Each
 * member then counts its result and does any remaining work individually, so errors have one path.
 */
public abstract class ItemBatch implements Item {
    /** A larger item is a batch of its own. */
    public static final int MAX_BYTES = 4 << 20;
    /** About this many batches share a rate limit, and each should still end within a second. */
    private static final int CONCURRENT_BATCHES = 32;

    private final List<Item> members;
    private final Throttle throttle;

    protected ItemBatch(List<Item> members, Throttle throttle) {
        this.members = members;
        this.throttle = throttle;
    }

    /** Cuts a listing into batches of at most {@code maxItems}. */
    public static Items group(Items items, int maxItems, Throttle throttle, Function<List<Item>, ItemBatch> batch) {
        return group(items, maxItems, () -> (long) Math.min(MAX_BYTES, throttle.bytesPerSecond() / CONCURRENT_BATCHES),
                batch);
    }

    /** Cuts a listing for a phase that reads no contents, so that the sizes do not matter. */
    public static Items group(Items items, int maxItems, Function<List<Item>, ItemBatch> batch) {
        return group(items, maxItems, () -> Long.MAX_VALUE, batch);
    }

    private static Items group(Items items, int maxItems, LongSupplier maxBytes,
            Function<List<Item>, ItemBatch> batch) {
        return new Items() {
            private Optional<Item> carried = Optional.empty();

            @Override
            public Optional<Item> next() throws TransferException, ObjectStoreException {
                List<Item> members = new ArrayList<>();
                long bytesLeft = maxBytes.getAsLong();
                while (members.size() < maxItems && bytesLeft >= 0) {
                    carried = carried.isPresent() ? carried : items.next();
                    if (carried.isEmpty() || (carried.get().bytes() > bytesLeft && !members.isEmpty())) {
                        break;
                    }
                    bytesLeft -= carried.get().bytes();
                    members.add(carried.get());
                    carried = Optional.empty();
                }
                return members.isEmpty() ? Optional.empty() : Optional.of(batch.apply(members));
            }
        };
    }

    protected final List<Item> members() {
        return members;
    }

    protected final <T extends Item> List<T> members(Class<T> type) {
        return members.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Looks up the members at the destination. It is called first in every phase. */
    protected void lookUp() throws ObjectStoreException {}

    /** Copies the members that need no special treatment. It is not called for a batch of one. */
    protected void copyTogether() throws TransferException, ObjectStoreException {}

    /** Makes the checks that all members share, before each compares itself. */
    protected void compareTogether(Tally tally) throws TransferException, ObjectStoreException {}

    @Override
    public String cursor() {
        return members.getLast().cursor();
    }

    @Override
    public String name() {
        return members.getLast().name();
    }

    @Override
    public int weight() {
        return members.size();
    }

    @Override
    public void plan(Tally tally) throws TransferException, ObjectStoreException {
        lookUp();
        for (Item member : members) {
            throttle.throwIfStopped();
            member.plan(tally);
        }
    }

    @Override
    public void copy(Tally tally) throws TransferException, ObjectStoreException {
        lookUp();
        if (members.size() > 1) {
            copyTogether();
        }
        // A job that is being stopped still counts what the batch has stored. The throttle ends any further copy.
        for (Item member : members) {
            member.copy(tally);
        }
    }

    @Override
    public void compare(Tally tally) throws TransferException, ObjectStoreException {
        lookUp();
        compareTogether(tally);
        for (Item member : members) {
            throttle.throwIfStopped();
            member.compare(tally);
        }
    }
}
