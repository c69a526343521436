package io.spillway.cloud.api.owner;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.line.pace.Backoff;

/**
 * A marker on a target with neither conditions nor versions, written under mutual exclusion. Each rival puts a claim
 * under a key of its own, and then lists all claims. Only one that sees no other claim writes the marker; the others
 * withdraw and try again. Of two that overlap, the later listing shows both claims, since the target's listings show
 * every finished put.
 */
record ExclusiveMarker(CloudStore store) implements OwnerMarker {
    private static final CloudKey CLAIMS = new CloudKey(TargetOwnership.MARKER + "-claims");
    /** A claim that is older by the target's own clock was left by a process that died. */
    private static final Duration CLAIM_EXPIRY = Duration.ofMinutes(10);
    /** A claimant gives up well before others consider its claim abandoned. */
    private static final Duration MAX_CLAIM_HOLD = Duration.ofMinutes(2);
    /** The jittered backoffs between these attempts add up to a few seconds. */
    private static final int MAX_ATTEMPTS = 8;
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(10), 1);
    private static final int PAGE_SIZE = 1000;

    @Override
    public Optional<Owner> read() throws CloudException {
        return new ConditionalMarker(store).read();
    }

    @Override
    public Owner write(Owner wanted, Optional<Owner> found) throws CloudException, IOException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Optional<Owner> owner = tryWriteExclusively(wanted, found);
            if (owner.isPresent()) {
                return owner.get();
            }
            LockSupport.parkNanos(BACKOFF.after(attempt + 1).toNanos());
        }
        throw new CloudException.Unavailable("another appliance is claiming " + store.identity()
                + ", or died while it did; try again in " + CLAIM_EXPIRY.toMinutes() + " minutes", CLAIM_EXPIRY);
    }

    /** Returns the resulting owner; empty if another claim was present or ours took too long. */
    private Optional<Owner> tryWriteExclusively(Owner wanted, Optional<Owner> found) throws CloudException,
            IOException {
        long begun = System.nanoTime();
        StoredObject claim = put(CLAIMS.child(UUID.randomUUID().toString()), wanted);
        List<ExactRef> toDelete = new ArrayList<>(List.of(claim.ref()));
        try {
            boolean alone = isOnlyClaim(claim, toDelete);
            Optional<Owner> now = read();
            if (now.isPresent() && !now.equals(found)) {
                return now;
            }
            if (!alone || System.nanoTime() - begun > MAX_CLAIM_HOLD.toNanos()) {
                return Optional.empty();
            }
            try {
                StoredObject _ = put(TargetOwnership.MARKER, wanted);
                return Optional.of(wanted);
            } catch (CloudException.OutcomeUnknown e) {
                if (read().filter(wanted::equals).isPresent()) {
                    return Optional.of(wanted);
                }
                // The write may still arrive, so the claim stays and keeps rivals out.
                toDelete.remove(claim.ref());
                throw e;
            }
        } finally {
            List<CloudRemover.Removal> _ = store.delete(toDelete);
        }
    }

    /** @param abandoned receives the expired claims, which the caller deletes */
    private boolean isOnlyClaim(StoredObject claim, List<ExactRef> abandoned) throws CloudException {
        List<Listing.Stored> claims = store.list(CLAIMS + "/", ListCursor.START, PAGE_SIZE - 1).items().stream()
                .filter(Listing.Stored.class::isInstance).map(Listing.Stored.class::cast).toList();
        Instant now = claims.stream().filter(one -> one.key().equals(claim.key())).findFirst()
                .orElseThrow(() -> new CloudException.Refused("claiming " + store.identity(),
                        "it has neither conditional"
                                + " writes nor versions, and its listings lag behind its writes; enable versioning"
                                + " on the bucket"))
                .modified();
        List<ExactRef> old = claims.stream().filter(one -> one.modified().isBefore(now.minus(CLAIM_EXPIRY)))
                .map(Listing.Stored::ref).toList();
        abandoned.addAll(old);
        return claims.size() - old.size() == 1;
    }

    private StoredObject put(CloudKey key, Owner owner) throws CloudException, IOException {
        return store.put(key, new BytesSource(owner.encode()), PutCondition.ALWAYS, new InMemoryUploadJournal());
    }
}
