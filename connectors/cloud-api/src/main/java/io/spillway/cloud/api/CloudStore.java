package io.spillway.cloud.api;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudSource.CorruptSourceException;

/**
 * One target: a bucket (or a folder) under one prefix. Callers ask for the narrowest of the roles that it is made of.
 * <p>
 * Every method blocks, is called on a virtual thread, ends in bounded time, and may be used by many threads at once.
 * Keys are relative to the target's prefix; nothing outside it is read, listed or removed. After a success every later
 * call sees the change.
 * <p>
 * Retry lives in the adapter's SDK alone, bounded: a caller that gets {@link CloudException.Unavailable} waits as it
 * says and reschedules the work, it does not loop on the call.
 */
public interface CloudStore extends CloudReader, CloudRemover, CloudArchive, CloudRetention, AutoCloseable {
    /** The size from which uploads go in parts by default. Cost estimates assume it for every vendor. */
    long MULTIPART_THRESHOLD = 32L << 20;
    /** The default size of a part. */
    long PART_SIZE = 16L << 20;

    /** Returns the target's identity. Two stores with the same fingerprint hold the same objects. */
    TargetIdentity identity();

    /**
     * What the target can do. An adapter may have to ask the target once, and keeps the answer.
     *
     * @throws CloudException if the target was asked and did not answer
     */
    TargetCapabilities capabilities() throws CloudException;

    /** Checks the target for missing settings, and for settings that would delete or change our objects. */
    List<TargetFinding> inspect() throws CloudException;

    /**
     * Stores the source's bytes under the key, all or nothing: a reader sees the whole object or what was there before.
     * On success the object is durable by the target's word, the target's evidence agrees with the bytes that were
     * sent, and those agree with the source's length and checksum. The answer names the exact generation and that
     * evidence; {@link CloudReader#stat} later answers an equal one.
     *
     * <p> A source of {@link TargetCapabilities.Parts#resumableFrom} bytes or more is sent in parts: the upload is
     * recorded in the journal before its first part, and cleared once the object stands. A call that finds an upload in
     * the journal resumes it: parts that the target holds with the right digest are not sent again. A put that
     * fails may leave its upload, for {@code put} to go on with or for {@link CloudRemover#cancel}. A recorded upload
     * that the target no longer has is replaced by a new one.
     *
     * @param journal of this key and source alone
     * @throws CloudException.PreconditionFailed if the condition did not hold; nothing was changed
     * @throws CloudException.Refused if the target cannot keep the condition ({@link TargetCapabilities#conditions}),
     *     the key or the size; nothing was changed
     * @throws CloudException.OutcomeUnknown if no answer came: the object may stand or may still come. Ask by
     *     {@link CloudReader#stat}; never write other bytes to the key
     * @throws CorruptSourceException if the source's bytes are not of its length and digest; nothing was changed
     * @throws IOException of the source or the journal, unchanged; nothing was changed
     */
    StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
            throws CloudException, IOException;

    /** Returns the target's capacity; empty if it is unlimited. */
    default Optional<Room> room() throws CloudException {
        return Optional.empty();
    }

    /** Free and total capacity in bytes. */
    record Room(long free, long total) {}

    /** Frees connections. Calls in flight end with an error; contents that are open may do so too. */
    @Override
    void close();

    /**
     * Something about a target's own settings that its operator should know.
     *
     * @param what in a sentence, naming the setting
     * @param remedy what to do about it
     */
    record TargetFinding(Severity severity, String what, String remedy) {
        public enum Severity {
            /** The finding is informational. */
            NOTE,
            /** Data may be lost or unreadable: the target should not be used like this. */
            DANGER
        }
    }

    /** A precondition that the target checks atomically when it commits a put. */
    sealed interface PutCondition {
        PutCondition ALWAYS = new Always();
        PutCondition IF_ABSENT = new IfAbsent();

        /** Every kind, as {@link TargetCapabilities#conditions} names it. */
        enum Kind {
            ALWAYS, IF_ABSENT, IF_VERSION
        }

        Kind kind();

        record Always() implements PutCondition {
            @Override
            public Kind kind() {
                return Kind.ALWAYS;
            }
        }

        /** The key holds nothing. */
        record IfAbsent() implements PutCondition {
            @Override
            public Kind kind() {
                return Kind.IF_ABSENT;
            }
        }

        /** The key's newest object is this one (S3 compares the entity tag, so content must tell writes apart). */
        record IfVersion(StoredObject expected) implements PutCondition {
            @Override
            public Kind kind() {
                return Kind.IF_VERSION;
            }
        }
    }
}
