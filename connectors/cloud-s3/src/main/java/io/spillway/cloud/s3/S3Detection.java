package io.spillway.cloud.s3;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.RunningChecksum;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.TargetCapabilities.Versions;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cloud.s3.S3Dialect.Deviation;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Finds out where a bucket is and what its service can do. A feature counts only if the service is seen to enforce it:
 * many accept a header and ignore it. An outage is an error and never a missing feature. The trial objects stand under
 * {@code spillway-probe/}, and are removed as far as the bucket allows.
 */
public final class S3Detection {
    private static final int SMALL_BYTES = 4096;
    /**
     * Garage sorts each page by random upload ids. A page of all but one is in order by chance once in 40,320 times.
     */
    private static final int TEST_UPLOAD_COUNT = 9;
    private static final int PAGE_SIZE = 100;
    /** The CRC-32C of empty input, which is wrong for the test's body. */
    private static final String WRONG_CRC = "AAAAAA==";
    private static final S3Dialect MINIMAL_DIALECT = S3Dialect.of(Deviation.NO_TRAILERS, Deviation.NO_CHECKSUMS);
    /**
     * Lists the dialects to try for a service that stores the CRC-32C of a single PUT, strongest and cheapest first.
     */
    private static final List<S3Dialect> WITH_CHECKSUMS = List.of(S3Dialect.AWS, S3Dialect.of(Deviation.NO_TRAILERS),
            S3Dialect.of(Deviation.NO_TRAILERS, Deviation.COMPOSITE_CHECKSUMS));

    private final S3Target target;
    private final S3Client chunked;
    private final S3Client plain;
    private final CloudKey folder = new CloudKey("spillway-probe").child(UUID.randomUUID().toString());
    private final List<InMemoryUploadJournal> journals = new ArrayList<>();
    /** What is known of the service besides its checksums. */
    private S3Dialect known = S3Dialect.AWS;
    private int keys;

    private S3Detection(S3Target target, S3Client chunked, S3Client plain) {
        this.target = target;
        this.chunked = chunked;
        this.plain = plain;
    }

    /** The bucket's region, which is the target's unless the service names another one. Writes nothing. */
    public static String region(S3Target target, S3Access access) throws CloudException {
        try (S3Client client = S3Clients.open(target, S3Settings.DEFAULT, access)) {
            new S3Bucket(client, target, S3Settings.DEFAULT).requireBucketExists();
            return target.region();
        } catch (CloudException.Refused e) {
            return S3Exceptions.rightRegion(e).orElseThrow(() -> e);
        }
    }

    /** The dialect that the target's owner has noted on its marker; that of AWS if there is no note. Writes nothing. */
    public static S3Dialect readRecordedDialect(S3Target target, S3Access access) throws CloudException {
        S3Settings settings = S3Settings.DEFAULT.withDialect(MINIMAL_DIALECT);
        try (S3Client client = S3Clients.open(target, settings, access)) {
            return S3Dialect.parse(S3Metadata.get(new S3Reads(new S3Bucket(client, target, settings))
                    .head(CloudRef.newest(TargetOwnership.MARKER)), S3Metadata.DIALECT).orElse(""));
        } catch (CloudException.NotFound _) {
            return S3Dialect.AWS;
        }
    }

    /** Tries the service out, with some fifty requests and about 5 MiB. */
    public static S3Dialect dialect(S3Target target, S3Access access) throws CloudException {
        try (S3Client chunked = S3Clients.open(target, S3Settings.DEFAULT, access);
                S3Client plain = S3Clients.open(target, S3Settings.DEFAULT.withDialect(MINIMAL_DIALECT), access)) {
            S3Detection detection = new S3Detection(target, chunked, plain);
            try {
                return detection.run();
            } catch (IOException e) {
                throw new UncheckedIOException("bytes in memory can be read", e);
            } finally {
                detection.cleanUp();
            }
        }
    }

    private S3Dialect run() throws CloudException, IOException {
        detectVersionIds();
        S3Dialect checksums = detectChecksums();
        if (!passes(() -> enforcesConditions(bucket(checksums)))) {
            known = known.with(Deviation.NO_CONDITIONS);
        }
        if (!passes(() -> pagesUploads(bucket(checksums)))) {
            known = known.with(Deviation.NO_UPLOAD_PAGING);
        }
        return bucket(checksums).dialect();
    }

    /** The first put uses no optional feature, so its failure is an access problem. */
    private void detectVersionIds() throws CloudException {
        S3Bucket bucket = bucket(MINIMAL_DIALECT);
        Versions versions = new S3Inspection(bucket).versions();
        CloudKey key = nextKey();
        String md5 = S3Bucket.base64(RunningChecksum.md5().digest());
        boolean answersIds = bucket.version(S3Exceptions.call(bucket.describeOperation("storing", key),
                S3Exceptions.Effect.VISIBLE,
                () -> plain.putObject(put -> put.bucket(bucket.name()).key(bucket.key(key)).contentMD5(md5),
                        RequestBody.empty()))
                .versionId()).isPresent();
        if (answersIds && versions == Versions.NONE) {
            known = known.with(Deviation.STRAY_VERSION_IDS);
        } else if (!answersIds && versions == Versions.KEPT) {
            throw new CloudException.Refused("using bucket " + bucket.name(),
                    "it keeps versions, but the service returns no version ids, so nothing could be deleted"
                            + " permanently; use a bucket without versioning");
        }
    }

    private S3Dialect detectChecksums() throws CloudException, IOException {
        S3Dialect floor = MINIMAL_DIALECT;
        S3Bucket single = bucket(S3Dialect.of(Deviation.NO_TRAILERS));
        if (passes(() -> isStoredCorrectly(single, putWhole(single, nextKey(), PutCondition.ALWAYS))
                && refusesWrongChecksum(single))) {
            for (S3Dialect candidate : WITH_CHECKSUMS) {
                S3Bucket bucket = bucket(candidate);
                // One small part tells most. Only two show whether the service combines their checksums rightly.
                if (passes(() -> storesInParts(bucket, SMALL_BYTES) && refusesWrongPart(bucket)
                        && isStoredCorrectly(bucket, putWhole(bucket, nextKey(), PutCondition.ALWAYS))
                        && storesInParts(bucket, (int) S3Settings.Parts.MIN_PART_BYTES * 33 / 32))) {
                    return candidate;
                }
            }
            floor = S3Dialect.of(Deviation.NO_TRAILERS, Deviation.NO_MULTIPART_CHECKSUMS);
        }
        // No weaker dialect exists, so a failure here fails the detection.
        S3Bucket bucket = bucket(floor);
        StoredObject _ = putWhole(bucket, nextKey(), PutCondition.ALWAYS);
        boolean _ = storesInParts(bucket, SMALL_BYTES);
        return floor;
    }

    private interface Trial {
        boolean run() throws CloudException, IOException;
    }

    /** Services refuse what they do not know as a bad request, as not implemented, or as a wrong signature. */
    private static boolean passes(Trial trial) throws CloudException, IOException {
        try {
            return trial.run();
        } catch (CloudException.Refused | CloudException.AccessDenied | CloudException.Corrupt
                | CloudException.PreconditionFailed _) {
            return false;
        }
    }

    private boolean isStoredCorrectly(S3Bucket bucket, StoredObject put) throws CloudException {
        S3Reads reads = new S3Reads(bucket);
        reads.verifyByReadBack(put, Checksum.crc32c(source((int) put.length()).crc32c()));
        return reads.recorded(put.ref().ref()).provesSameAs(put);
    }

    private boolean storesInParts(S3Bucket bucket, int length) throws CloudException, IOException {
        StoredObject put = putInParts(bucket, nextKey(), length, PutCondition.ALWAYS);
        return length > SMALL_BYTES || isStoredCorrectly(bucket, put);
    }

    private boolean refusesWrongChecksum(S3Bucket bucket) throws CloudException {
        CloudKey key = nextKey();
        return isRefused(() -> bucket.client().putObject(
                put -> put.bucket(bucket.name()).key(bucket.key(key)).checksumCRC32C(WRONG_CRC),
                RequestBody.fromString("x")));
    }

    private boolean refusesWrongPart(S3Bucket bucket) throws CloudException, IOException {
        UploadId upload = begin(bucket, nextKey());
        return isRefused(() -> bucket.client().uploadPart(part -> part.bucket(bucket.name())
                .key(bucket.key(upload.key())).uploadId(upload.id()).partNumber(1).checksumCRC32C(WRONG_CRC),
                RequestBody.fromString("x")));
    }

    private static boolean isRefused(S3Exceptions.Call<?> wrong) throws CloudException {
        try {
            Object _ = S3Exceptions.call("sending a wrong checksum on purpose", S3Exceptions.Effect.NONE, wrong);
            return false;
        } catch (CloudException.Corrupt | CloudException.Refused _) {
            return true;
        }
    }

    private boolean enforcesConditions(S3Bucket bucket) throws CloudException, IOException {
        CloudKey key = nextKey();
        StoredObject first = putWhole(bucket, key, PutCondition.IF_ABSENT);
        PutCondition unchanged = new PutCondition.IfVersion(first);
        PutCondition stale = new PutCondition.IfVersion(new StoredObject(key, Optional.empty(), "0".repeat(32), 0,
                Optional.empty(), Instant.EPOCH));
        return failsCondition(() -> putWhole(bucket, key, PutCondition.IF_ABSENT))
                && failsCondition(() -> putWhole(bucket, key, stale))
                && failsCondition(() -> putWhole(bucket, nextKey(), unchanged))
                && failsCondition(() -> putInParts(bucket, key, SMALL_BYTES, PutCondition.IF_ABSENT))
                && putWhole(bucket, key, unchanged).key().equals(key);
    }

    private interface Put {
        StoredObject make() throws CloudException, IOException;
    }

    private static boolean failsCondition(Put put) throws CloudException, IOException {
        try {
            StoredObject _ = put.make();
            return false;
        } catch (CloudException.PreconditionFailed _) {
            return true;
        } catch (CloudException.OutcomeUnknown e) {
            // The SDK had to send it twice, and the second answer was the refusal.
            if (e.getCause() instanceof S3Exception said && said.statusCode() == 412) {
                return true;
            }
            throw e;
        }
    }

    private boolean pagesUploads(S3Bucket bucket) throws CloudException, IOException {
        CloudKey below = nextKey();
        List<CloudKey> begun = new ArrayList<>();
        for (int i = TEST_UPLOAD_COUNT; i > 0; i--) {
            begun.addFirst(begin(bucket, below.child(Integer.toString(i))).key());
        }
        List<CloudKey> listed = new ArrayList<>();
        Optional<ListCursor> at = Optional.of(ListCursor.START);
        for (int page = 0; page < TEST_UPLOAD_COUNT && at.isPresent(); page++) {
            var some = new S3Listings(bucket).uploads(below + "/", at.get(), TEST_UPLOAD_COUNT - 1);
            some.uploads().forEach(open -> listed.add(open.upload().key()));
            at = some.next();
        }
        return listed.equals(begun);
    }

    private StoredObject putWhole(S3Bucket bucket, CloudKey key, PutCondition condition)
            throws CloudException, IOException {
        return new S3Puts(bucket, new S3Reads(bucket)).put(key, source(SMALL_BYTES), condition, journal());
    }

    private StoredObject putInParts(S3Bucket bucket, CloudKey key, int length, PutCondition condition)
            throws CloudException, IOException {
        return new S3LargePuts(bucket, new S3Reads(bucket)).put(key, source(length), condition, journal());
    }

    private UploadId begin(S3Bucket bucket, CloudKey key) throws CloudException, IOException {
        UploadId upload = new S3LargePuts(bucket, new S3Reads(bucket)).createUpload(key, source(SMALL_BYTES));
        journal().record(upload);
        return upload;
    }

    private static BytesSource source(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return new BytesSource(bytes);
    }

    private InMemoryUploadJournal journal() {
        journals.add(new InMemoryUploadJournal());
        return journals.getLast();
    }

    private CloudKey nextKey() {
        return folder.child(Integer.toString(++keys));
    }

    private S3Bucket bucket(S3Dialect checksums) {
        S3Dialect both = checksums;
        for (Deviation deviation : known.deviations()) {
            both = both.with(deviation);
        }
        return new S3Bucket(both.has(Deviation.NO_TRAILERS) ? plain : chunked, target, new S3Settings(
                S3StorageClass.STANDARD, _ -> false, both,
                new S3Settings.Parts(S3Settings.Parts.MIN_PART_BYTES, S3Settings.Parts.MIN_PART_BYTES),
                S3Settings.Limits.DEFAULT));
    }

    /** Leaves the temporary store open, because it shares clients that the caller closes. */
    private void cleanUp() {
        S3CloudStore store = new S3CloudStore(bucket(MINIMAL_DIALECT));
        try {
            for (InMemoryUploadJournal journal : journals) {
                if (journal.find().isPresent()) {
                    store.cancel(journal.find().get());
                }
            }
            List<Removal> _ = store.delete(store.list(folder.value(), ListCursor.START, PAGE_SIZE).items().stream()
                    .flatMap(item -> item instanceof Listing.Stored stored ? Stream.of(stored.ref()) : Stream.empty())
                    .toList());
        } catch (CloudException _) {
            // What stays is a few small objects, which audits know as the probe's. A probe tells why removals fail.
        }
    }
}
