package io.spillway.tier.move;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.Generation;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.object.ArchivedObjects.Restoration;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.tier.archive.ArchiveRestores;
import io.spillway.tier.encryption.DecryptingReader;
import io.spillway.tier.pack.BlockStream;
import io.spillway.tier.target.Target;

/**
 * Fetches small objects from the target that holds them. What lies side by side there comes with one request: usually a
 * whole pack.
 */
record Neighbours(Target source, Packer packer, ArchiveRestores restores) {
    /** To fetch so much that nobody asked for takes less time than another request. */
    private static final long GAP = 64 << 10;

    /** Where the bytes of an intent's version are. */
    private record Place(IntentId intent, RemoteCopy copy) {
        boolean isBeside(Place next) {
            return next.copy.key().equals(copy.key()) && next.copy.offset() - copy.offset() - copy.stored() < GAP;
        }
    }

    /**
     * What has come. Whoever misses bytes of another version asks the store for them, which says what is wrong.
     *
     * @param waiting intents whose bytes are being restored from an archive class
     */
    record Fetched(Map<IntentId, byte[]> bytes, Set<IntentId> waiting) {}

    /**
     * Fetches what can be read, and asks for the restore of what needs one.
     *
     * @param least objects that one request has to bring; fewer are left to whoever can ask for several at a time
     * @throws CloudException if the target cannot be asked now
     */
    Fetched fetch(List<Intent> load, int least) throws ObjectStoreException, CloudException {
        List<Place> places = new ArrayList<>();
        for (Intent intent : load) {
            packer.remote(intent).filter(copy -> copy.fingerprint().equals(source.fingerprint()))
                    .ifPresent(copy -> places.add(new Place(intent.id(), copy)));
        }
        places.sort(Comparator.comparing((Place place) -> place.copy().key())
                .thenComparingLong(place -> place.copy().offset()));
        Fetched fetched = new Fetched(new HashMap<>(), new HashSet<>());
        int begin = 0;
        for (int end = 1; end <= places.size(); end++) {
            if (end == places.size() || !places.get(end - 1).isBeside(places.get(end))) {
                if (end - begin >= least) {
                    fetch(places.subList(begin, end), fetched);
                }
                begin = end;
            }
        }
        return fetched;
    }

    private void fetch(List<Place> row, Fetched fetched) throws ObjectStoreException, CloudException {
        RemoteCopy first = row.getFirst().copy();
        if (restores.find(first).filter(Restoration.UnderWay.class::isInstance).isPresent()) {
            row.forEach(place -> fetched.waiting().add(place.intent()));
            return;
        }
        CloudKey key = source.cloudKey(first.key());
        long end = DecryptingReader.place(key, PackEntry.of(row.getLast().copy())).end();
        ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(end - first.offset()));
        CloudRef ref = new CloudRef(key, Generation.Exact.of(first.version(), first.etag().orElse("")));
        try (CloudContent content = source.store().open(ref, ReadRange.of(first.offset(), bytes.capacity()))) {
            if (content.fill(bytes)) {
                DecryptingReader.Entries entries = source.reader().entries(key);
                for (Place place : row) {
                    PackEntry entry = PackEntry.of(place.copy());
                    entries.of(entry, bytes.slice((int) (entry.offset() - first.offset()),
                            (int) DecryptingReader.place(key, entry).length()))
                            .flatMap(stored -> whole(place.copy(), stored))
                            .ifPresent(whole -> fetched.bytes().put(place.intent(), whole));
                }
            }
        } catch (CloudException.Archived _) {
            boolean _ = restores.prepare(first);
            row.forEach(place -> fetched.waiting().add(place.intent()));
        } catch (CloudException.NotFound | CloudException.PreconditionFailed | CloudException.Corrupt
                | CloudException.Refused _) {
            // Each is read alone, and then the store says what is wrong.
        }
    }

    /** Empty if it is damaged. */
    private static Optional<byte[]> whole(RemoteCopy copy, ByteBuffer stored) {
        try {
            return Optional.of(BlockStream.whole(new ByteArrayInputStream(stored.array(),
                    stored.arrayOffset() + stored.position(), stored.remaining()), Math.toIntExact(copy.length()),
                    copy.stored()));
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
