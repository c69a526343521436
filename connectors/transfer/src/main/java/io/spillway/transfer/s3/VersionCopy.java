package io.spillway.transfer.s3;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.SourceHistory;
import io.spillway.cluster.api.object.Tags;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.Tally;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.bucket.BucketWriter;
import io.spillway.transfer.s3.S3Failures.ObjectFailure;

/** Downloads one version of a key, verifies it, and writes it with its headers, tags and lock. */
record VersionCopy(ImportedKey key, SourceVersion version) {
    /** Commits the version at once, or adds it to a batch. */
    interface Store {
        void write(BucketWriter.Write write, PutRequest put, SourceHistory history, SourceBody body)
                throws ObjectStoreException, IOException;
    }

    void run(WriteCondition condition, Tally tally, Store store)
            throws TransferException, ObjectStoreException, ObjectFailure {
        S3Source source = key.source();
        List<Long> parts = source.partSizes(version);
        SourceHistory history = new SourceHistory(version.modified(), Optional.of(version.storedEtag()), parts);
        try (BucketWriter.Write write = key.writer().begin(version.size())) {
            Optional<SourceRequestLimiter.Request<Tags>> asked = source.countsTags()
                    ? Optional.empty()
                    : Optional.of(source.limiter().sendInBackground(() -> source.tags(version).orElse(Tags.NONE)));
            try (SourceBody body = new SourceBody(source, version, parts, key.request().options())) {
                SourceHeaders headers = body.headers();
                Tags tags = asked.isPresent() ? asked.get().send() : source.tags(version, headers);
                PutRequest put = new PutRequest(key.writer().name(), key.key(), headers.attributes(), tags,
                        body.algorithms(), Optional.empty(), condition,
                        key.forecast().locks().of(headers.lock(), version.modified()));
                if (headers.encryption().isPresent()) {
                    write.encrypt();
                    key.fresh().recheckUnencrypted();
                }
                if (!tags.equals(Tags.NONE) || source.refusesTags() || !headers.isPlain()) {
                    key.fresh().recheck(key.key());
                }
                store.write(write, put, history.withLastRead(ImportedKey.lastRead(version, headers)), body);
                if (!body.isVerified()) {
                    tally.report(Kind.UNVERIFIED, key.name(), version + ": " + body.evidence());
                }
            }
        } catch (SourceBody.Failed e) {
            throw e.unwrap();
        } catch (ObjectStoreException.ChecksumMismatch e) {
            throw new ObjectFailure(Kind.UNREADABLE,
                    e.algorithm() == ChecksumAlgorithm.MD5
                            ? SourceBody.MISMATCH
                            : "its bytes do not match its checksum: " + e.getMessage());
        } catch (IOException | ObjectStoreException.WrongLength | IllegalArgumentException e) {
            throw new ObjectFailure(Kind.UNREADABLE, String.valueOf(e.getMessage()));
        } catch (ObjectStoreException.RetentionTooLong | ObjectStoreException.NotLocking e) {
            throw new ObjectFailure(Kind.UNWRITABLE, String.valueOf(e.getMessage()));
        } catch (ObjectStoreException.PreconditionFailed | ObjectStoreException.NoSuchKey _) {
            throw ImportedKey.changedByClient();
        }
    }
}
