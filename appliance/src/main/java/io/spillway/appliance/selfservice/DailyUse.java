package io.spillway.appliance.selfservice;

import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;

/** The bytes that users have asked to be put back since midnight UTC. */
public record DailyUse(StateStore state, InstantSource clock) {
    private static final String ID = "today";
    private static final RowCodec<Use> ROWS = RowLayout.SELF_SERVICE_USE.ofFields(
            (_, row) -> new Use(row.text("day"), row.number("bytes")), use -> List.of(use.day, use.bytes));

    private record Use(String day, long bytes) {}

    public long bytes() {
        return ROWS.in(state).find(ID).filter(use -> use.day.equals(today())).map(Use::bytes).orElse(0L);
    }

    void add(long bytes) throws ObjectStoreException {
        ROWS.in(state).put(ID, new Use(today(), bytes() + bytes));
    }

    private String today() {
        return LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC).toString();
    }
}
