package io.spillway.tiering.targets;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cluster.api.transition.RemoteObjects;

/** A target's whole listing, as sorted runs of digests. All but the last are mapped files, which bounds the heap. */
final class ListedPacks {
    /** A run takes 8 MiB. */
    static final int RUN_SIZE = 1 << 20;

    private final List<LongBuffer> runs = new ArrayList<>();

    ListedPacks(CloudStore store, Path scratch, int runSize) throws CloudException, IOException {
        long[] digests = new long[runSize];
        int count = 0;
        Optional<ListCursor> at = Optional.of(ListCursor.START);
        while (at.isPresent()) {
            Listing page = store.list("", at.get(), RemoteObjects.PAGE_SIZE);
            for (Listing.Item item : page.items()) {
                if (item instanceof Listing.Stored stored) {
                    digests[count++] = digest(stored.ref(), stored.length());
                }
                if (count == runSize) {
                    runs.add(spill(digests, scratch));
                    count = 0;
                }
            }
            at = page.next();
        }
        Arrays.sort(digests, 0, count);
        runs.add(LongBuffer.wrap(Arrays.copyOf(digests, count)));
    }

    private static LongBuffer spill(long[] digests, Path scratch) throws IOException {
        Arrays.sort(digests);
        ByteBuffer bytes = ByteBuffer.allocate(digests.length * Long.BYTES);
        bytes.asLongBuffer().put(digests);
        Path file = Files.write(Files.createTempFile(scratch, "listing-", ""), bytes.array());
        // The mapping outlives the channel and the file's name.
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.DELETE_ON_CLOSE)) {
            return channel.map(FileChannel.MapMode.READ_ONLY, 0, bytes.capacity()).asLongBuffer();
        }
    }

    boolean contains(ExactRef ref, long length) {
        long wanted = digest(ref, length);
        for (LongBuffer run : runs) {
            int low = 0;
            int high = run.limit();
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (run.get(middle) == wanted) {
                    return true;
                } else if (run.get(middle) < wanted) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
        }
        return false;
    }

    private static long digest(ExactRef ref, long length) {
        return UUID.nameUUIDFromBytes((ref + " " + length).getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
    }
}
