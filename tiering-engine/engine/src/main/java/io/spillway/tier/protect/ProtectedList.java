package io.spillway.tier.protect;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.policy.Protection;

/**
 * The buckets whose file may say that they are protected, so that no other file has to be read to turn protection off.
 */
record ProtectedList(StateStore stateStore) {
    private static final RowCodec<Entry> ROWS = RowLayout.PROTECTED_BUCKET.ofFields(
            (_, row) -> new Entry(!row.text("protection").equals("off"), row.text("protection").equals("target"),
                    row.optional("copies-since").map(Instant::parse)),
            entry -> List.of(entry.copying ? "target" : entry.on ? "history" : "off", entry.copiesSince));

    /**
     * A bucket's row.
     *
     * @param copying whether it has a target now
     * @param copiesSince when it ceased to have one, or to have a history, until its copies have been given up
     */
    record Entry(boolean on, boolean copying, Optional<Instant> copiesSince) {
        static final Entry NONE = new Entry(false, false, Optional.empty());

        Entry changedTo(Protection wanted, Instant now) {
            return new Entry(wanted.isOn(), wanted.target().isPresent(),
                    wanted.target().isPresent()
                            ? Optional.empty()
                            : copying || (on && !wanted.isOn()) ? Optional.of(now) : copiesSince);
        }
    }

    Map<ContainerRef, Entry> all() {
        Map<ContainerRef, Entry> all = new HashMap<>();
        ROWS.in(stateStore).all().forEach((id, entry) -> all.put(new ContainerRef(id), entry));
        return all;
    }

    void put(ContainerRef bucket, Entry entry) throws ObjectStoreException {
        if (entry.equals(Entry.NONE)) {
            ROWS.in(stateStore).delete(bucket.value());
        } else {
            ROWS.in(stateStore).put(bucket.value(), entry);
        }
    }
}
