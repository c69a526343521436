package io.spillway.tier.move;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.encryption.EncryptedSource;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.fault.Step;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.pace.MoveThrottle;
import io.spillway.tier.pack.NativeName;
import io.spillway.tier.pack.PackContent;
import io.spillway.tier.pack.PackLayout;
import io.spillway.tier.proof.RemoteVerifier;
import io.spillway.tier.targets.Target;

/**
 * The pipeline's write and verify stages for a pack of small objects. Such an upload is never resumed: a garbage note
 * covers its key until the commit, and after any failure its objects travel again under a new key.
 */
public record Uploader(Attempts attempts, IntentJournal journal, MoveThrottle clients, MoveSettings settings,
        Failpoints failpoints, InstantSource time) {
    /**
     * A verified object in a target, to which nothing points yet.
     *
     * @param note the garbage note that the commit withdraws
     */
    record Upload(long note, RemoteObject remote, Evidence evidence) {}

    /** An uploaded pack, with its versions and the position of each. */
    record UploadedPack(Upload upload, List<Generation> versions, List<PackEntry> entries) {}

    /** Uploads a pack, encrypted if the attempt's name carries a key. */
    UploadedPack uploadPack(ContainerRef container, Target target, Attempt attempt, PackWriter writer)
            throws ObjectStoreException, CloudException, IOException {
        CloudKey key = target.cloudKey(attempt.remoteKey());
        PackLayout layout = writer.layout();
        Upload upload = upload(container, target, attempt,
                target.asStored(key, Target.plaintextPack(key, layout, throttle(writer.finish()))));
        target.compression().recordUpload(layout);
        return new UploadedPack(upload, writer.versions(), locateEntries(key, layout));
    }

    /** Uploads the bytes and compares their checksum with the target's answer. The release asks the target again. */
    Upload upload(ContainerRef container, Target target, Attempt attempt, CloudSource bytes)
            throws ObjectStoreException, CloudException, IOException {
        long note = journal.expectUpload(container, target, attempt, now().plus(settings.longestUpload()));
        return upload(note, target, target.cloudKey(attempt.remoteKey()), bytes, new InMemoryUploadJournal());
    }

    /** Uploads to a key that a garbage note covers already, and continues with the parts that have arrived. */
    Upload upload(long note, Target target, CloudKey key, CloudSource bytes, UploadJournal parts)
            throws CloudException, IOException {
        StoredObject stored;
        try {
            stored = put(target, key, bytes, parts);
        } catch (CloudException.OutcomeUnknown | CloudException.PreconditionFailed e) {
            // The object may have arrived all the same, and nobody else writes to its key.
            try {
                stored = target.store().stat(CloudRef.newest(key));
            } catch (CloudException.NotFound _) {
                throw e;
            }
            RemoteVerifier.requireLastByte(target, stored.ref(), stored.length());
        }
        RemoteObject remote = target.toRemoteObject(stored, bytes.length(), bytes.crc32c());
        return new Upload(note, remote, RemoteVerifier.compare(stored, remote, () -> bytes, now()));
    }

    /** Writes an object. A pack never replaces another, where the target can enforce that. */
    StoredObject put(Target target, CloudKey key, CloudSource bytes, UploadJournal parts)
            throws CloudException, IOException {
        boolean ifAbsent = !NativeName.isNative(key) && target.store().capabilities()
                .supports(PutCondition.Kind.IF_ABSENT);
        failpoints.before(Step.PUT);
        StoredObject stored = target.store().put(key, bytes, ifAbsent ? PutCondition.IF_ABSENT : PutCondition.ALWAYS,
                parts);
        failpoints.after(Step.PUT);
        return stored;
    }

    /** Slows the reads while clients use the store, but not for so long that the upload would time out. */
    PackContent throttle(PackContent content) {
        return clients.throttled(content, settings.longestUpload().dividedBy(4));
    }

    /** Returns whole milliseconds, so that a state equals itself after it has been stored. */
    Instant now() {
        return time.instant().truncatedTo(ChronoUnit.MILLIS);
    }

    /** Returns the position of each metachunk in the remote object, as the directory stores it. */
    static List<PackEntry> locateEntries(CloudKey key, PackLayout layout) {
        if (Target.isEncrypted(key)) {
            return EncryptedSource.entries(layout);
        }
        boolean isNative = NativeName.isNative(key);
        return layout.entries().stream().map(entry -> new PackEntry(
                isNative ? entry.contentOffset() : entry.dataOffset(), entry.identity().stored())).toList();
    }
}
