package io.spillway.tier.move;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudLabel;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.tier.pack.MalformedPackException;
import io.spillway.tier.pack.NativeName;
import io.spillway.tier.pack.NativeObject;
import io.spillway.tier.pack.Pack;
import io.spillway.tier.pack.PackContent;
import io.spillway.tier.pack.PackContentException;
import io.spillway.tier.pack.PackLayout;
import io.spillway.tier.targets.Target;
import org.jspecify.annotations.Nullable;

/**
 * The read and encode stages for an object that is uploaded singly. An attempt always yields the same bytes, so that
 * its parts can be resumed and its result verified after a crash. Not thread-safe.
 */
final class UploadSource implements AutoCloseable {
    /** The stored length of each compressed metachunk must fit one log entry. This allows 1.25 TiB by default. */
    private static final int MAX_COMPRESSED_METACHUNKS = 20_000;

    private final VersionStore versions;
    private final Uploader uploader;
    private final Path scratchPath;
    private final Target target;
    private final ContainerEntry container;
    private final Intent intent;
    private final PackLayout uncompressed;
    private @Nullable Encoded latestEncoding;
    /** Holds the object after a download or compression, neither of which should be repeated for each read. */
    private @Nullable Spool spool;

    /** The bytes of an attempt, before encryption and as the target stores them. */
    record Encoded(Attempt attempt, CloudSource clear, PackLayout layout, CloudSource stored) {}

    UploadSource(VersionStore versions, Uploader uploader, Path scratchPath, Target target, ContainerEntry container,
            Intent intent, PackLayout uncompressed) {
        this.versions = versions;
        this.uploader = uploader;
        this.scratchPath = scratchPath;
        this.target = target;
        this.container = container;
        this.intent = intent;
        this.uncompressed = uncompressed;
    }

    /** Names an attempt. Ciphertext never gets its native name, since other programs would take it for the object. */
    Attempt nameAttempt(Target.Layout wanted, int number) throws ObjectStoreException, CloudException, IOException {
        boolean isNative = wanted == Target.Layout.NATIVE && !wouldHideCurrentVersion()
                && !Envelope.isIn(readAttributes());
        return uploader.attempts().forSingleObject(intent, container, target, isNative ? wanted : Target.Layout.PACKS,
                number);
    }

    /** Whether this is a noncurrent version, and the current one has or may get the same name in the target. */
    boolean wouldHideCurrentVersion() throws ObjectStoreException {
        return versions.candidates().current(container.ref(), intent.generation().key())
                .filter(current -> !current.generation().equals(intent.generation()))
                .filter(current -> current.intended() || current.target().equals(Optional.of(target.name())))
                .isPresent();
    }

    private ObjectAttributes readAttributes() throws IOException {
        try {
            return versions.candidates().stat(container, intent.generation())
                    .orElseThrow(() -> new ObjectStoreException.NoSuchVersion(ObjectRef
                            .current(container.name(), intent.generation().key()).atVersion(intent.generation()
                                    .version())))
                    .attributes();
        } catch (ObjectStoreException e) {
            throw new PackContentException(String.valueOf(e.getMessage()), e);
        }
    }

    Encoded encode(Attempt attempt) throws CloudException, IOException {
        Encoded previous = latestEncoding;
        if (previous != null && previous.attempt().equals(attempt)) {
            return previous;
        }
        CloudKey key = target.cloudKey(attempt.remoteKey());
        // The target's layout or encryption may have changed between two attempts.
        if (previous != null && previous.clear() instanceof NativeObject == NativeName.isNative(key)
                && Target.isEncrypted(target.cloudKey(previous.attempt().remoteKey())) == Target.isEncrypted(key)) {
            return encodeForTarget(attempt, previous.clear());
        }
        try {
            return encodeForTarget(attempt, readFromStore(key));
        } catch (PackContentException e) {
            return encodeForTarget(attempt, salvageFromTarget(attempt, e));
        }
    }

    /** Encodes an attempt that may have arrived, and reads all its bytes unless their checksum is known. */
    Encoded encodeWithChecksum(Attempt attempt) throws CloudException, IOException {
        Encoded encoded = encode(attempt);
        try {
            String _ = encoded.stored().crc32c();
            return encoded;
        } catch (PackContentException e) {
            return encodeForTarget(attempt, salvageFromTarget(attempt, e));
        }
    }

    /** Encrypts a pack or labels a native object, and keeps the result for the next call. */
    private Encoded encodeForTarget(Attempt attempt, CloudSource clear) throws CloudException, IOException {
        if (clear instanceof Pack pack) {
            latestEncoding = new Encoded(attempt, pack, pack.layout(),
                    target.asStored(target.cloudKey(attempt.remoteKey()), pack));
        } else {
            ObjectAttributes attributes = readAttributes();
            latestEncoding = new Encoded(attempt, clear, uncompressed, ((NativeObject) clear).withLabel(new CloudLabel(
                    Optional.of(attempt.mark(intent.id())), attributes.visible().headers(), attributes.metadata())));
        }
        return latestEncoding;
    }

    private CloudSource readFromStore(CloudKey key) throws IOException {
        Generation version = intent.generation();
        Optional<Spool> downloaded = ((Movement.Tier) intent.movement()).from().isPresent()
                ? Spool.of(scratchPath, uploader.throttle(versions.content(container, version)), version.length())
                : Optional.empty();
        PackContent content = uploader.throttle(downloaded.isPresent()
                ? replaceSpool(downloaded.get())
                : versions.contentWithoutReadAhead(container, version));
        if (NativeName.isNative(key)) {
            return NativeObject.of(uncompressed, content);
        }
        Optional<CompressedVersion> compressed = target.compression().isOn()
                && uncompressed.entries().size() <= MAX_COMPRESSED_METACHUNKS
                        ? CompressedVersion.of(scratchPath, uncompressed, content)
                        : Optional.empty();
        return compressed.isEmpty()
                ? Target.plaintextPack(key, uncompressed, content)
                : Target.plaintextPack(key, compressed.get().layout(),
                        uploader.throttle(replaceSpool(compressed.get().bytes())));
    }

    /**
     * Reads a version whose local data is damaged from what the attempt has uploaded. That may be the only good copy
     * now, and abandoning the attempt would delete it.
     */
    private CloudSource salvageFromTarget(Attempt attempt, PackContentException failure) throws IOException {
        if (!(failure.getCause() instanceof ObjectStoreException.Damaged)) {
            throw failure;
        }
        try {
            StoredObject found = findUploaded(attempt);
            boolean isNative = NativeName.isNative(found.key());
            PackLayout layout = isNative ? uncompressed : RemoteContent.readLayout(target, found.ref(), found.length());
            if (layout.hasSameMetachunks(uncompressed)) {
                var content = new RemoteContent(target, found.ref(), Uploader.locateEntries(found.key(), layout));
                // Both read all of it, and compare its block checksums with the directory's.
                return isNative ? NativeObject.of(layout, content) : Pack.of(layout, content);
            }
        } catch (PackContentException | MalformedPackException | CloudException.NotFound | CloudException.Corrupt e) {
            failure.addSuppressed(e);
        } catch (CloudException e) {
            throw new IOException(e.getMessage(), e);
        }
        throw failure;
    }

    /** Finds the attempt's object. Under a native name, the attempt's mark tells which version is its own. */
    StoredObject findUploaded(Attempt attempt) throws CloudException {
        CloudKey key = target.cloudKey(attempt.remoteKey());
        return target.store().stat(NativeName.isNative(key)
                ? target.markedVersions(key, attempt.mark(intent.id())).stream().findFirst()
                        .orElseThrow(() -> new CloudException.NotFound("this attempt left no version of " + key))
                        .ref().ref()
                : CloudRef.newest(key));
    }

    private Spool replaceSpool(Spool next) throws IOException {
        close();
        spool = next;
        return next;
    }

    @Override
    public void close() throws IOException {
        if (spool != null) {
            spool.close();
        }
    }
}
