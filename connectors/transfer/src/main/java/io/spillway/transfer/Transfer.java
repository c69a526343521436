package io.spillway.transfer;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.cluster.api.object.ObjectStoreException;

/**
 * One kind of copy between a bucket and something outside the appliance. A job lists the items to plan, to copy, and to
 * compare. No method changes the source.
 *
 * <p>A problem with one item is a {@link Finding} in its tally. An exception means that the job cannot continue; it
 * retries from its last checkpoint, so every step must be idempotent.
 */
public interface Transfer extends AutoCloseable {
    /**
     * Checks that the transfer can run, and changes nothing. Returns what the operator should know before it starts.
     */
    List<Notice> check() throws TransferException, ObjectStoreException;

    /** Returns the free space of a destination outside the appliance. */
    default OptionalLong readExternalFreeBytes() throws TransferException {
        return OptionalLong.empty();
    }

    /** Creates or configures the destination. Called each time copying starts or resumes. */
    void prepare() throws TransferException, ObjectStoreException;

    /**
     * Lists the source in a stable order, with bounded memory.
     *
     * @param after the {@link Item#cursor} or name to continue behind, which need not exist any more; empty for the
     *     beginning
     */
    Items items(String after, Excludes excludes) throws TransferException, ObjectStoreException;

    default Items itemsToPlan(String after, Excludes excludes) throws TransferException, ObjectStoreException {
        return items(after, excludes);
    }

    /** Lists the source for the copy, which may use what the plan has found. */
    default Items itemsToCopy(String after, Excludes excludes, Tally plan)
            throws TransferException, ObjectStoreException {
        return items(after, excludes);
    }

    /** Lists the source for the comparison, which may use what the plan has found if all was unchanged. */
    default Items itemsToCompare(String after, Excludes excludes, Tally copy)
            throws TransferException, ObjectStoreException {
        return items(after, excludes);
    }

    /** Tells the operator how the copy will carry out a plan. */
    default List<Notice> describePlan(Tally plan) {
        return List.of();
    }

    /** Returns notices for the operator about the items that this instance has planned. */
    default List<Notice> planNotices() {
        return List.of();
    }

    /** Whether {@link #planNotices} may announce locks or deletions, so that an interrupted plan has to start again. */
    default boolean plansInOnePass() {
        return false;
    }

    /** Adds results that belong to no item, such as extra objects, to a finished comparison. */
    void finishComparison(Tally compared) throws TransferException, ObjectStoreException;

    /** Records what a job has copied, just before it ends. A crash may repeat the call. */
    default void complete(Tally copied) throws TransferException, ObjectStoreException {}

    @Override
    default void close() {}

    /**
     * A sentence of the plan.
     *
     * @param warning whether the operator has to confirm it
     * @param locks whether it announces locks
     */
    record Notice(String text, boolean warning, boolean locks) {
        public Notice(String text, boolean warning) {
            this(text, warning, false);
        }
    }

    /** An iterator over the source's items, used by one thread. */
    interface Items {
        Optional<Item> next() throws TransferException, ObjectStoreException;
    }

    /** A file, or a key with all its versions. Different items are handled concurrently. */
    interface Item {
        /** Relative to the root of the transfer. */
        String name();

        /** Returns the position from which a listing resumes after this item. */
        default String cursor() {
            return name();
        }

        /** How many entries it holds in memory. */
        default int weight() {
            return 1;
        }

        /** The bytes that copying it may take, by which {@link ItemBatch batches} are cut. */
        default long bytes() {
            return 0;
        }

        void plan(Tally tally) throws TransferException, ObjectStoreException;

        /** Copies what the destination lacks. The copy is durable when this returns. */
        void copy(Tally tally) throws TransferException, ObjectStoreException;

        void compare(Tally tally) throws TransferException, ObjectStoreException;
    }

    /** An item that cannot be copied. The plan and the copy list it, and the comparison leaves it out. */
    record Skipped(String name, Finding.Kind kind, String detail, String cursor) implements Item {
        public Skipped(String name, Finding.Kind kind, String detail) {
            this(name, kind, detail, name);
        }

        @Override
        public void plan(Tally tally) {
            tally.report(kind, name, detail);
        }

        @Override
        public void copy(Tally tally) {
            tally.report(kind, name, detail);
        }

        @Override
        public void compare(Tally tally) {}
    }
}
