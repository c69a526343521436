package io.spillway.tiering.cost.price;

import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.state.Notation;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.policy.price.EnteredPrice;
import io.spillway.policy.price.Tariff;
import io.spillway.tiering.TierException;

/**
 * Stores the prices that operators enter. A row holds the day of entry, then a line {@code KEY=VALUE} for each setting.
 */
public record EnteredPrices(StateStore stateStore, TargetRecords targets, InstantSource clock) {
    private static final RowCodec<Dated> ROWS = RowLayout.PRICE.of((_, text) -> parse(text),
            row -> Notation.LINES.join(Stream
                    .concat(Stream.of(row.day), row.price.settings().entrySet().stream().map(Object::toString))
                    .toList()));

    private record Dated(String day, EnteredPrice price) {}

    public Optional<EnteredPrice> find(String target) {
        return ROWS.in(stateStore).find(target).map(Dated::price);
    }

    Optional<Tariff> tariff(String target, Optional<Tariff> listed) {
        return ROWS.in(stateStore).find(target).map(row -> row.price.toTariff(listed, target, row.day));
    }

    /** Returns a value that changes whenever a price does. */
    public String revision() {
        return stateStore.list(ROWS.prefix()).toString();
    }

    public void set(String target, EnteredPrice price) throws TierException, ObjectStoreException {
        if (targets.find(target).isEmpty()) {
            throw new TierException("there is no target " + target + "; see: spillway target list");
        }
        ROWS.in(stateStore).put(target, new Dated(LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC).toString(),
                price));
    }

    /** Deletes a target's entered prices, and returns whether it had any. */
    public boolean delete(String target) throws ObjectStoreException {
        boolean exists = ROWS.in(stateStore).contains(target);
        if (exists) {
            ROWS.in(stateStore).delete(target);
        }
        return exists;
    }

    private static Dated parse(String row) {
        List<String> lines = row.lines().toList();
        return new Dated(lines.getFirst(), new EnteredPrice(lines.stream().skip(1).map(line -> line.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]))));
    }
}
