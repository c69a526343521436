package io.spillway.transfer.s3;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.ItemBatch;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.bucket.Bucket;
import io.spillway.transfer.bucket.BucketWriter;
import io.spillway.transfer.bucket.Forecast;
import io.spillway.transfer.s3.S3Failures.ObjectFailure;

/**
 * Copies a bucket of another S3 service with all its versions. One item is one key, since its versions must arrive in
 * order.
 */
public final class S3Import implements Transfer {
    /** The worker count is only an upper bound, since workers wait for the source's lanes. */
    public static final int WORKERS = SourceRequestLimiter.MAX_REQUESTS;
    /**
     * The versions of a key are listed newest first and copied oldest first, so all are in memory: about 15 MB at this
     * limit.
     */
    static final int MAX_VERSIONS = 50_000;
    private static final int MAX_BATCH_KEYS = 8;

    private final TransferRequest request;
    private final S3Source source;
    private final Bucket bucket;
    private final BucketWriter writer;
    private final Forecast forecast;
    private final Throttle throttle;
    private final SourceProfile profile;
    private final SourceOmissions omissions;
    private final Optional<SourceVersion> sample;
    private final FreshCopies fresh;

    public S3Import(TransferRequest request, S3Source source, Bucket bucket, BucketWriter writer, Forecast forecast,
            Throttle throttle) throws TransferException {
        this.request = request;
        this.source = source;
        this.bucket = bucket;
        this.writer = writer;
        this.forecast = forecast;
        this.throttle = throttle;
        fresh = new FreshCopies(forecast.clock());
        try {
            profile = SourceProfile.of(source);
            sample = SourceProfile.sample(source, profile.versioned());
            probeTags();
        } catch (TransferException | RuntimeException e) {
            source.close();
            throw e;
        }
        omissions = new SourceOmissions(source, profile);
    }

    /** Lets the source find out whether tags are refused, for the phases that do not ask for all. */
    private void probeTags() throws TransferException {
        try {
            if (sample.isPresent()) {
                var _ = source.tags(sample.get());
            }
        } catch (ObjectFailure _) {
            // The failure is reported when that object is processed.
        }
    }

    @Override
    public List<Notice> check() throws TransferException, ObjectStoreException {
        boolean locks = profile.locks();
        boolean versioned = profile.versioned() || locks;
        List<Notice> notices = new ArrayList<>();
        if (sample.isEmpty() && keys("").next().isEmpty()) {
            notices.add(new Notice(
                    request.source() + " has no objects. Check the name; a prefix names a folder, not an object.",
                    true));
        }
        if (sample.isPresent()) {
            requireNotItself(sample.get());
        }
        if (!profile.withheld().isEmpty()) {
            notices.add(new Notice("The import may not read, and so does not copy: "
                    + SourceProfile.Withheld.describe(profile.withheld()) + ".", profile.losesHistory()));
        }
        boolean exists = bucket.exists();
        if (versioned && !(exists && bucket.versioning() == Versioning.ENABLED)) {
            notices.add(new Notice("The source keeps versions, so versioning is enabled on bucket " + request.bucket()
                    + ".", false));
        }
        if (locks && !(exists && bucket.hasObjectLock())) {
            notices.add(new Notice("The source locks objects, so object lock is enabled on bucket " + request.bucket()
                    + ". That cannot be undone.", exists));
        }
        notices.add(new Notice(
                "The source bucket's own settings (lifecycle, default retention, tags, policy, events) are not copied,"
                        + " nor are version IDs and storage classes.",
                false));
        notices.add(new Notice(
                "S3 does not report when an object was last read, so object.idle counts from its last change.", false));
        return notices;
    }

    /** A bucket that is copied into a folder of itself would list its own copies without end. */
    private void requireNotItself(SourceVersion sample) throws TransferException, ObjectStoreException {
        String prefix = source.location().prefix();
        if (source.location().bucket().equals(request.bucket().value()) && request.prefix().startsWith(prefix)
                && !request.prefix().equals(prefix)
                && new VersionMatch(List.of(sample), bucket.versions(new ObjectKey(sample.key()), MAX_VERSIONS),
                        Set.of()).next() > 0) {
            throw new TransferException.Refused(request.destination() + " seems to be inside " + request.source()
                    + "; import into another bucket");
        }
    }

    @Override
    public void prepare() throws TransferException, ObjectStoreException {
        boolean versioned = profile.versioned() || profile.locks();
        writer.createIfAbsent();
        if (versioned && bucket.versioning() != Versioning.ENABLED) {
            writer.enableVersioning();
        }
        if (profile.locks() && !bucket.hasObjectLock()) {
            writer.enableLocks();
        }
    }

    private SourceKeys keys(String cursor) {
        return new SourceKeys(source, profile, cursor, forecast.clock().instant());
    }

    @Override
    public Items items(String after, Excludes excludes) {
        String prefix = source.location().prefix();
        SourceKeys keys = keys(after);
        return () -> {
            for (Optional<SourceKeys.ListedKey> next = keys.next(); next.isPresent(); next = keys.next()) {
                throttle.throwIfStopped();
                String key = next.get().versions().getFirst().key();
                // The key that is the prefix itself only stands for the folder.
                String name = key.startsWith(prefix) ? key.substring(prefix.length()) : "";
                if (!name.isEmpty() && !excludes.matches(name)) {
                    return Optional.of(item(name, next.get()));
                }
            }
            return Optional.empty();
        };
    }

    /** A batch downloads its keys in turn, so it is only as large as still leaves one for every worker. */
    @Override
    public Items itemsToCopy(String after, Excludes excludes, Tally plan) {
        // A job with a rate limit has time to ask again.
        if (after.isEmpty() && !profile.locks() && Double.isInfinite(throttle.bytesPerSecond())) {
            fresh.begin();
        }
        int batchKeys = Math.clamp(plan.get(Tally.Count.NEW).objects() / WORKERS, 1, MAX_BATCH_KEYS);
        return ItemBatch.group(items(after, excludes), batchKeys, throttle,
                members -> new KeyBatch(members, writer, throttle));
    }

    private Item item(String name, SourceKeys.ListedKey listed) {
        List<SourceVersion> versions = listed.versions();
        Optional<ObjectKey> key = bucket.key(name);
        if (key.isEmpty()) {
            return new Skipped(name, Kind.BAD_NAME, "a key has at most " + ObjectKey.MAX_BYTES + " bytes",
                    listed.cursor());
        }
        if (versions.size() > MAX_VERSIONS) {
            return new Skipped(name, Kind.TOO_LARGE, "it has more than " + MAX_VERSIONS + " versions", listed.cursor());
        }
        return versions.stream().flatMap(version -> writer.tooLargeReason(version.size()).stream()).findFirst()
                .<Item>map(why -> new Skipped(name, Kind.TOO_LARGE, why, listed.cursor()))
                .orElseGet(() -> new ImportedKey(name, key.get(), listed, request, source, omissions, fresh, bucket,
                        writer,
                        forecast,
                        throttle));
    }

    @Override
    public List<Notice> planNotices() {
        return Stream.concat(forecast.notices().stream(), omissions.notices().stream()).toList();
    }

    @Override
    public boolean plansInOnePass() {
        return profile.locks() || forecast.plansInOnePass();
    }

    @Override
    public void finishComparison(Tally compared) throws ObjectStoreException {
        bucket.countExtra(compared);
    }

    @Override
    public void close() {
        source.close();
    }
}
