package io.spillway.tier.move;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.fault.Step;
import io.spillway.tier.pack.BlockCompressor;
import io.spillway.tier.pack.BlockTable;
import io.spillway.tier.pack.Pack;
import io.spillway.tier.pack.PackContent;
import io.spillway.tier.pack.PackContentException;
import io.spillway.tier.pack.PackIdentity;
import io.spillway.tier.pack.PackLayout;
import io.spillway.tier.proof.Proofs;
import io.spillway.tier.target.Target;

/** Puts a pack of small objects together, brings it to a target and has it proven. */
final class PackSender implements AutoCloseable {
    /** After so many objects that zstd did not make smaller, the bucket probably holds pictures or archives. */
    private static final int IN_VAIN = 16;
    /** Then it is tried on one in so many, to notice when that changes. */
    private static final int TRIED = 8;

    private final MoveContext context;
    private final Target target;
    private final List<PackIdentity> identities = new ArrayList<>();
    private final PackBuffer objects;
    private long length;
    private final Optional<BlockCompressor> compressor;
    /** Objects one after the other that others would not make smaller. */
    private int inVain;

    /** @param objects closed with this */
    PackSender(MoveContext context, Target target, PackBuffer objects) {
        this.objects = objects;
        this.context = context;
        this.target = target;
        this.compressor = target.compression().isOn() ? Optional.of(new BlockCompressor()) : Optional.empty();
    }

    /** Takes an object in, whose whole bytes these are. */
    void add(PackIdentity identity, byte[] bytes) throws IOException {
        byte[] stored = compressor.isPresent() ? smaller(compressor.get(), bytes) : bytes;
        identities.add(identity.taking(stored.length));
        length += objects.write(ByteBuffer.wrap(stored), length);
    }

    /**
    * Takes in an object of several blocks, one at a time: whole arrays would cause full collections. After a failure the pack is as before.
    *
    * @throws PackContentException also if the bytes are not those of the identity
    */
    void add(PackIdentity identity, PackContent content) throws IOException {
        long stored = copy(identity, content, false);
        identities.add(identity.taking(stored));
        length += stored;
    }

    /** The first block decides on compression. If only later ones pay, the object is copied again. Returns its stored length. */
    private long copy(PackIdentity identity, PackContent content, boolean pays) throws IOException {
        int[] crcs = new int[(int) Math.ceilDiv(identity.length(), Pack.BLOCK_BYTES)];
        ByteBuffer table = ByteBuffer.allocate(BlockTable.bytes(identity.length()));
        byte[] block = new byte[Pack.BLOCK_BYTES];
        boolean compressed = pays;
        long end = table.capacity();
        try (InputStream in = content.open(0)) {
            for (int i = 0; i < crcs.length; i++) {
                long at = (long) i * block.length;
                int size = in.readNBytes(block, 0, (int) Math.min(block.length, identity.length() - at));
                crcs[i] = Digests.crc32c(ByteBuffer.wrap(block, 0, size));
                ByteBuffer plain = ByteBuffer.wrap(block, 0, size);
                ByteBuffer frame = compressor.map(with -> with.compress(block, 0, size)).orElse(plain);
                int frameBytes = frame.remaining();
                compressed |= i == 0 && frameBytes + table.capacity() < size;
                int _ = compressed ? objects.write(frame, length + end) : objects.write(plain, length + at);
                table.putInt(frameBytes);
                end += frameBytes;
            }
        }
        if (!Pack.holds(identity, crcs)) {
            throw new PackContentException("the version does not match the block checksums in its metadata", null);
        }
        if (compressed) {
            objects.write(table.flip(), length);
            return end;
        }
        return BlockCompressor.pays(identity.length(), end) ? copy(identity, content, true) : identity.length();
    }

    /** Neighbours are alike: behind many that were compressed already, only some are tried. */
    @SuppressWarnings("ReferenceEquality") // the compressor returns its input if it saves nothing
    private byte[] smaller(BlockCompressor with, byte[] bytes) {
        if (inVain >= IN_VAIN && identities.size() % TRIED != 0) {
            return bytes;
        }
        byte[] stored = with.compress(bytes);
        inVain = stored == bytes ? inVain + 1 : 0;
        return stored;
    }

    /**
     * A pack that stands in the target.
     *
     * @param expected what its commit has to name; when that is missed, a note has the pack removed
     * @param places of each object's bytes
     */
    record Sent(long expected, RemoteObject remote, Evidence evidence, List<PackEntry> places) {}

    /**
     * Sends what was taken in.
     *
     * @param named an intent that moved one of the objects, or did once
     * @param formerKey of the pack that they are in now, if this one takes its place
     */
    Sent send(ContainerRef container, IntentId named, Optional<String> formerKey)
            throws ObjectStoreException, CloudException, IOException {
        objects.truncate(length);
        Attempt attempt = context.attempts().shared(named, identities.getFirst().account(), target, formerKey);
        CloudKey key = target.cloudKey(attempt.remoteKey());
        Pack pack = Target.clear(key, PackLayout.of(identities), context.gently(objects::open));
        long expected = context.journal().expect(container, target, attempt,
                context.now().plus(context.settings().longestUpload()));
        CloudSource source = target.asStored(key, pack);
        StoredObject stored = put(context, target, source, key);
        RemoteObject remote = target.remote(stored, source.length(), source.crc32c());
        // What the target answers to a put is what it has stored; it is asked again before local bytes go.
        Evidence evidence = Proofs.compare(stored, remote, () -> source, context.now());
        target.compression().note(pack.layout());
        return new Sent(expected, remote, evidence, Packer.entries(key, pack.layout()));
    }

    /** Brings what was made already. It may stand there though no answer came. */
    static StoredObject put(MoveContext context, Target target, CloudSource source, CloudKey key)
            throws CloudException, IOException {
        StoredObject stored;
        context.failpoints().before(Step.PUT);
        try {
            stored = target.store().put(key, source, Mover.condition(target),
                    new InMemoryUploadJournal());
        } catch (CloudException.OutcomeUnknown | CloudException.PreconditionFailed e) {
            stored = found(target, key, e);
            Proofs.requireLastByte(target, stored.ref(), stored.length());
        }
        context.failpoints().after(Step.PUT);
        return stored;
    }

    /** It may stand there all the same; nobody else writes to this key. */
    private static StoredObject found(Target target, CloudKey key, CloudException why) throws CloudException {
        try {
            return target.store().stat(CloudRef.newest(key));
        } catch (CloudException.NotFound _) {
            throw why;
        }
    }

    @Override
    public void close() throws IOException {
        compressor.ifPresent(BlockCompressor::close);
        objects.close();
    }
}
