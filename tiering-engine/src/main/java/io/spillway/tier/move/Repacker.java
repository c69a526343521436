package io.spillway.tier.move;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.api.transition.Transitions.Rewritten;
import io.spillway.tier.encryption.DecryptingReader.ClearPack;
import io.spillway.tier.pack.MalformedPackException;
import io.spillway.tier.pack.PackBytes;
import io.spillway.tier.pack.PackContentException;
import io.spillway.tier.pack.PackIdentity;
import io.spillway.tier.pack.PackLayout;
import io.spillway.tier.pack.PackName;
import io.spillway.tier.pack.PackReader;
import io.spillway.tier.target.Target;

/**
 * Moves what is alive in a pack into a new one, within its target. The old pack says itself what is in it, and is read
 * once, whole. If it is damaged, each object is read alone, as its readers do.
 */
final class Repacker {

    private final MoveContext context;
    private final Target target;

    Repacker(MoveContext context, Target target) {
        this.context = context;
        this.target = target;
    }

    /**
     * What became of a pack.
     *
     * @param left whether anything that is alive is still in the old one
     * @param damaged what nobody can read any more
     */
    record Repacked(boolean left, List<Generation> damaged) {}

    /** A version that needs the pack, and how to read it. */
    record Living(PackIdentity identity, Generation version, Bytes bytes) {}

    interface Bytes {
        /** @throws MalformedPackException or {@link PackContentException}, if it is damaged */
        byte[] read() throws IOException;
    }

    Repacked repack(ContainerRef container, RemoteObject old) throws ObjectStoreException, CloudException, IOException {
        if (!target.canRead(old)) {
            throw new IOException(
                    "its encryption key was destroyed, so its deleted data is unreadable; it is removed with its last object");
        }
        return rewrite(container, List.of(old), living(container, old));
    }

    /**
     * Moves what is alive in small packs of one encryption key into a common one. A pack is downloaded only if one of its versions has no
     * local copy.
     *
     * @param packs each with all its versions
     * @param capacity of the new pack; compressed packs may hold far more than their own length
     * @param download the length of the largest pack that is worth downloading
     */
    void merge(ContainerEntry container, Map<RemoteObject, List<Candidate>> packs, long capacity, long download)
            throws ObjectStoreException, CloudException, IOException {
        List<RemoteObject> merged = new ArrayList<>();
        List<Living> alive = new ArrayList<>();
        long room = capacity;
        for (Map.Entry<RemoteObject, List<Candidate>> pack : packs.entrySet()) {
            List<Generation> versions = pack.getValue().stream().map(Candidate::generation).toList();
            long length = versions.stream().mapToLong(Generation::length).sum();
            boolean local = pack.getValue().stream().allMatch(Candidate::local);
            if (length <= room && (local || pack.getKey().length() <= download)
                    && context.packer().areSingle(container.ref(), versions)) {
                alive.addAll(local
                        ? context.packer().local(container, versions, pack.getKey())
                        : living(container.ref(), pack.getKey()));
                merged.add(pack.getKey());
                room -= length;
            }
        }
        if (merged.size() > 1) {
            // What is damaged stays in its pack, where the audit finds it.
            Repacked _ = rewrite(container.ref(), merged, alive);
        }
    }

    private Repacked rewrite(ContainerRef container, List<RemoteObject> old, List<Living> alive)
            throws ObjectStoreException, CloudException, IOException {
        boolean all = true;
        List<Generation> damaged = new ArrayList<>();
        long bytes = alive.stream().mapToLong(object -> object.identity().length()).sum();
        Iterator<Living> living = alive.iterator();
        while (living.hasNext()) {
            try (PackSender sender = new PackSender(context, target, PackBuffer.inMemory(bytes))) {
                List<Generation> versions = fill(sender, living, damaged);
                all &= versions.isEmpty() || commit(container, old, sender, versions);
            }
        }
        return new Repacked(!all || !damaged.isEmpty(), damaged);
    }

    /** Takes in as many objects as one commit does. */
    private static List<Generation> fill(PackSender sender, Iterator<Living> living, List<Generation> damaged)
            throws IOException {
        List<Generation> versions = new ArrayList<>();
        int keys = 0;
        while (living.hasNext() && keys <= Rewritten.KEYS - ObjectKey.MAX_BYTES - Rewritten.BESIDE) {
            Living object = living.next();
            try {
                sender.add(object.identity(), object.bytes().read());
                versions.add(object.version());
                keys += object.version().key().utf8().length + Rewritten.BESIDE;
            } catch (MalformedPackException e) {
                // The others need not stay with it.
                damaged.add(object.version());
            } catch (PackContentException e) {
                if (!(e.getCause() instanceof ObjectStoreException.Damaged)) {
                    throw e;
                }
                damaged.add(object.version());
            }
        }
        return versions;
    }

    private List<Living> living(ContainerRef container, RemoteObject old)
            throws ObjectStoreException, CloudException, IOException {
        try {
            PackReader reader = PackReader.open(new Whole(read(old)));
            List<Living> living = new ArrayList<>();
            for (PackLayout.Entry entry : reader.entries()) {
                context.packer().alive(container, entry.identity(), old).ifPresent(
                        version -> living.add(new Living(entry.identity(), version, () -> copy(reader, entry))));
            }
            return living;
        } catch (CloudException.Corrupt | MalformedPackException e) {
            // One damaged block is enough for that. The directory knows too where each object lies.
            return context.packer().living(container, old);
        }
    }

    private static byte[] copy(PackReader reader, PackLayout.Entry entry) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream((int) entry.identity().length());
        reader.copy(entry, bytes);
        return bytes.toByteArray();
    }

    private boolean commit(ContainerRef container, List<RemoteObject> old, PackSender sender, List<Generation> versions)
            throws ObjectStoreException, CloudException, IOException {
        // A pack is named after an object that was in it from the beginning.
        PackName name = PackName.of(target.cloudKey(old.getFirst().key())).orElseThrow();
        PackSender.Sent sent = sender.send(container, new IntentId(name.intent()), name.keyId());
        return context.journal()
                .repack(new Rewritten(container, target.storageClass(), sent.expected(), old, sent.remote(),
                        sent.evidence(),
                        context.deadUntil(), versions, sent.places())) == versions.size();
    }

    private byte[] read(RemoteObject old) throws CloudException {
        ClearPack pack = target.reader().pack(target.exact(old).ref(), old.length());
        ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(pack.length()));
        try (CloudContent content = pack.ranges().open(new ReadRange.Part(0, pack.length()))) {
            boolean _ = content.fill(bytes);
            return bytes.array();
        }
    }

    private static final class Whole implements PackBytes {
        private final byte[] bytes;

        Whole(byte[] bytes) {
            this.bytes = bytes;
        }

        @Override
        public long length() {
            return bytes.length;
        }

        @Override
        public InputStream open(long offset, long length) {
            return new ByteArrayInputStream(bytes, (int) offset, (int) length);
        }
    }
}
