package io.spillway.tier.proof;

import java.io.IOException;
import java.time.Instant;
import java.util.Locale;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.ChecksumCalculation;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.LastByte;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.targets.Target;

/** Verifies remote objects by the length and checksum that their target reports, or by reading them. */
public final class RemoteVerifier {
    private RemoteVerifier() {}

    /** Supplies the expected bytes. It is called only if the target's kind of checksum must be computed locally. */
    @FunctionalInterface
    public interface ExpectedContent {
        CloudSource source() throws CloudException, IOException;
    }

    /**
     * Compares an exact object version's length and checksum with the source's.
     *
     * @throws CloudException.Corrupt if they differ, or the target reports no checksum
     */
    public static Evidence verify(Target target, RemoteObject remote, ExpectedContent expected, Instant now)
            throws CloudException, IOException {
        return compare(target.store().stat(target.exactRef(remote).ref()), remote, expected, now);
    }

    /** Verifies metadata that the target has already returned. */
    public static Evidence compare(StoredObject stored, RemoteObject remote, ExpectedContent expected, Instant now)
            throws CloudException, IOException {
        Checksum reported = evidenceOf(stored);
        requireLength(stored, remote);
        Checksum ours = reported.equals(Checksum.crc32c(remote.crc32c()))
                ? reported
                : ChecksumCalculation.like(reported, expected.source());
        if (!ours.equals(reported)) {
            throw checksumMismatch(remote, reported);
        }
        return toEvidence(reported, now);
    }

    /** Verifies downloaded bytes, whose checksum was computed like the target's. */
    public static void requireMatch(StoredObject stored, RemoteObject remote, Checksum ours) throws CloudException {
        requireLength(stored, remote);
        if (!ours.equals(evidenceOf(stored))) {
            throw checksumMismatch(remote, evidenceOf(stored));
        }
    }

    private static void requireLength(StoredObject stored, RemoteObject remote) throws CloudException {
        if (stored.length() != remote.length()) {
            throw new CloudException.Corrupt("object " + remote.key() + " in target " + remote.target() + " has "
                    + stored.length() + " bytes, not " + remote.length());
        }
    }

    /**
     * Compares an object with its first verification, without reading local bytes.
     *
     * @throws CloudException.Corrupt if it differs, or its encryption key was destroyed
     */
    public static Evidence reverify(Target target, RemoteObject remote, Evidence first, Instant now)
            throws CloudException {
        return reverify(target, target.store()::stat, remote, first, now);
    }

    /**
     * Reads every stored byte of an object, and compares them with the checksum that the target recorded at the upload.
     *
     * @param bytes authenticates encrypted bytes on the way, if it has their key
     * @throws CloudException.Corrupt if they differ, or the target has no checksum
     */
    public static void verifyAllBytes(StoredObject recorded, CloudSource bytes) throws CloudException {
        Checksum expected = evidenceOf(recorded);
        try {
            if (!ChecksumCalculation.like(expected, bytes).equals(expected)) {
                throw new CloudException.Corrupt("the bytes of " + recorded.key() + " do not match their digest");
            }
        } catch (IOException e) {
            throw e.getCause() instanceof CloudException cause
                    ? cause
                    : new CloudException.Corrupt(recorded.key() + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** Applies {@link LastByte} to each copy of an object. */
    public static void requireLastByte(Target target, ExactRef object, long length) throws CloudException {
        // A pair's reader would hide one bad copy, and its members do not know the pair's version.
        CloudRef ref = target.members().size() == 1 ? object.ref() : CloudRef.newest(object.key());
        for (Target member : target.members()) {
            if (!ObjectStat.isArchive(member.storageClass())) {
                LastByte.require(member.store()::open, ref, length);
            }
        }
    }

    /** Fetches an object's metadata from a target. */
    @FunctionalInterface
    public interface StatRequest {
        StoredObject stat(CloudRef ref) throws CloudException;
    }

    /** Verifies again with a custom metadata request, for callers that read the bytes themselves. */
    public static Evidence reverify(Target target, StatRequest request, RemoteObject remote, Evidence first,
            Instant now)
            throws CloudException {
        if (!target.canDecrypt(remote)) {
            throw new CloudException.Corrupt("object " + remote.key() + " in target " + remote.target()
                    + " cannot be decrypted any more: its account's key was destroyed");
        }
        StoredObject stored = request.stat(target.exactRef(remote).ref());
        Checksum reported = evidenceOf(stored);
        if (stored.length() != remote.length() || !reported.hex().equals(first.value())
                || !describeChecksumKind(reported).equals(first.kind())) {
            throw checksumMismatch(remote, reported);
        }
        return new Evidence(first.kind(), first.value(), now);
    }

    /** @throws CloudException.Corrupt if the target reports no checksum */
    public static Checksum evidenceOf(StoredObject stored) throws CloudException {
        return stored.evidence().orElseThrow(() -> new CloudException.Corrupt(
                "the target reports no checksum for " + stored.key() + "; it was not written by Spillway"));
    }

    private static CloudException checksumMismatch(RemoteObject remote, Checksum reported) {
        return new CloudException.Corrupt("object " + remote.key() + " in target " + remote.target() + " has the "
                + describeChecksumKind(reported) + " " + reported.hex()
                + ", which is not that of the bytes that were sent");
    }

    /** Converts a target's checksum to its stored form. */
    public static Evidence toEvidence(Checksum reported, Instant now) {
        return new Evidence(describeChecksumKind(reported), reported.hex(), now);
    }

    private static String describeChecksumKind(Checksum checksum) {
        String name = checksum.algorithm().name().toLowerCase(Locale.ROOT);
        return switch (checksum.coverage()) {
            case Checksum.Coverage.Whole _ -> name;
            case Checksum.Coverage.Parts(long bytes) -> name + " of parts of " + bytes;
        };
    }
}
