package io.spillway.tier.protect;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.KeptTexts;
import io.spillway.policy.Protection;

/** The buckets whose file may say that they are protected, so that no other file has to be read to turn protection off. */
record ProtectedList(KeptTexts texts) {
    private static final String ROWS = "protected/";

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
        texts.all(ROWS).forEach((name, row) -> {
            String[] words = row.split(" ");
            all.put(new ContainerRef(name.substring(ROWS.length())), new Entry(!words[0].equals("off"),
                    words[0].equals("target"), Stream.of(words).skip(1).findFirst().map(Instant::parse)));
        });
        return all;
    }

    void put(ContainerRef bucket, Entry entry) throws ObjectStoreException {
        texts.put(ROWS + bucket, Optional.of(entry).filter(row -> !row.equals(Entry.NONE))
                .map(row -> (row.copying ? "target" : row.on ? "history" : "off")
                        + row.copiesSince.map(since -> " " + since).orElse("")));
    }
}
