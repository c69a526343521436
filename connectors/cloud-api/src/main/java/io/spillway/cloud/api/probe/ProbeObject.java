package io.spillway.cloud.api.probe;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.ChecksumCalculation;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.TargetCapabilities.Versions;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;

/** A probe's test object, which tracks the generations that it has written to the target. */
final class ProbeObject {
    /** A probe puts twice at most, each at most as often as an SDK tries. */
    private static final int MAX_VERSIONS = 100;

    private final CloudStore store;
    private final CloudKey key;
    private final Versions versions;
    private final byte[] bytes = new byte[TargetProbe.BYTES];
    private final InMemoryUploadJournal journal = new InMemoryUploadJournal();
    private final Set<ExactRef> storedRefs = new LinkedHashSet<>();
    private boolean outcomeUnknown;

    ProbeObject(CloudStore store, CloudKey key, Versions versions) {
        this.store = store;
        this.key = key;
        this.versions = versions;
        new Random(key.hashCode()).nextBytes(bytes);
    }

    byte[] bytes(int from, int length) {
        return Arrays.copyOfRange(bytes, from, from + length);
    }

    StoredObject put(PutCondition condition) throws CloudException {
        BytesSource source = new BytesSource(bytes);
        try {
            StoredObject stored = store.put(key, source, condition, journal);
            if (versions == Versions.NONE) {
                storedRefs.clear(); // The put replaced any earlier generation.
            }
            storedRefs.add(stored.ref());
            verifyChecksum(stored, source);
            return stored;
        } catch (CloudException.OutcomeUnknown | CloudException.Corrupt e) {
            outcomeUnknown = true;
            throw e;
        } catch (IOException e) {
            throw new UncheckedIOException("bytes in memory can be read, and a journal there written", e);
        }
    }

    private static void verifyChecksum(StoredObject stored, BytesSource source) throws CloudException, IOException {
        Checksum evidence = stored.evidence().orElseThrow(
                () -> new CloudException.Corrupt("the target stored \"" + stored.key() + "\" without a digest of it"));
        Checksum sent = ChecksumCalculation.like(evidence, source);
        if (!evidence.equals(sent)) {
            throw new CloudException.Corrupt(
                    "the target stored " + evidence.hex() + " as \"" + stored.key() + "\", not " + sent.hex());
        }
    }

    /** Deletes all generations that are known to exist. */
    void remove() throws CloudException {
        for (Removal removal : store.delete(List.copyOf(storedRefs))) {
            switch (removal) {
                case Removal.Gone gone -> storedRefs.remove(gone.ref());
                case Removal.Failed failed -> throw failed.reason();
            }
        }
    }

    /** Deletes what a failure left behind. Returns a warning if something may remain. */
    Optional<String> cleanUp() {
        try {
            Optional<UploadId> upload = journal.find();
            if (upload.isPresent()) {
                store.cancel(upload.get());
            }
            if (outcomeUnknown) {
                storedRefs.addAll(listGenerations());
            }
            boolean mayCome = outcomeUnknown && storedRefs.isEmpty();
            remove();
            return mayCome
                    ? Optional.of("\"" + key + "\" may still appear: remove it if it does")
                    : Optional.empty();
        } catch (CloudException e) {
            return Optional.of("\"" + key + "\" may still exist; remove it by hand: " + e.getMessage());
        }
    }

    private List<ExactRef> listGenerations() throws CloudException {
        List<ExactRef> found = new ArrayList<>();
        for (Listing.Item item : store.list(key.value(), ListCursor.START, MAX_VERSIONS).items()) {
            switch (item) {
                case Listing.Stored stored when stored.key().equals(key) -> found.add(stored.ref());
                case Listing.Stored _,Listing.Marker _ -> {
                    // Other keys and delete markers do not belong to the probe.
                }
            }
        }
        return found;
    }
}
