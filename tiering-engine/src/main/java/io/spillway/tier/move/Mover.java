package io.spillway.tier.move;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.UploadListing;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Abandonable;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.cluster.api.transition.TransitionState.Attempted;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.Planned;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.api.transition.TransitionState.Uploaded;
import io.spillway.cluster.api.transition.TransitionState.Uploading;
import io.spillway.cluster.api.transition.TransitionState.Verified;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.tier.fault.Step;
import io.spillway.tier.pack.MalformedPackException;
import io.spillway.tier.pack.NativeName;
import io.spillway.tier.pack.NativeObject;
import io.spillway.tier.pack.Pack;
import io.spillway.tier.pack.PackContent;
import io.spillway.tier.pack.PackContentException;
import io.spillway.tier.pack.PackLayout;
import io.spillway.tier.proof.Proofs;
import io.spillway.tier.target.Target;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries one intent through one target, from the state in which it is found. It is made for one drive and one thread.
 *
 * <p>An intent that is found while uploading has an unknown outcome: a crash, or a call without an answer. The target is
 * asked for exactly that key. If our bytes stand there they are taken; if not, the next attempt gets a key of its own,
 * so that a request which is still on its way can never overwrite what a pointer names. Where objects stand under their own
 * names, each write is a version of its own, and the attempt's mark tells which is ours.
 */
final class Mover {
    private static final Logger LOG = LoggerFactory.getLogger(Mover.class);
    /** The version that S3 gives to what replaces and is replaced, on a bucket whose versioning is suspended. */
    private static final String UNVERSIONED = "null";

    private final MoveContext context;
    private final Target target;
    private Intent intent;
    private @Nullable Sent sent;
    /** What was fetched from another target, or compressed. */
    private @Nullable Spool spool;

    /** What was last made for an attempt, and before that for any: its digests took a look at all bytes, or will have when it was sent. */
    private record Sent(Attempt attempt, CloudSource clear, PackLayout layout, CloudSource source) {}

    /** The intent is over, or somebody else's. */
    private static final class Left extends Exception {
        private final transient Progress progress;

        Left(Progress progress) {
            super(null, null, false, false);
            this.progress = progress;
        }
    }

    Mover(MoveContext context, Target target, Intent intent) {
        this.context = context;
        this.target = target;
        this.intent = intent;
    }

    Progress drive() throws ObjectStoreException, CloudException, IOException {
        try {
            if (intent.state() instanceof Uploading uploading) {
                settle(uploading, uploading.uploadId().isPresent());
            }
            while (true) {
                switch (intent.state()) {
                    case Planned planned -> attempt(planned.upload(next(planned, target.layout(), 1)));
                    case Uploading uploading -> upload(uploading);
                    case Uploaded uploaded -> verify(uploaded);
                    case Verified verified -> commit(verified);
                    case TransitionState.Committed _,TransitionState.Released _,TransitionState.Fetching _,TransitionState.Fetched _,TransitionState.Recalled _,TransitionState.Abandoned _ -> {
                        return new Progress.Arrived(intent);
                    }
                }
            }
        } catch (Left left) {
            return left.progress;
        } finally {
            if (spool != null) {
                spool.close();
            }
        }
    }

    private void attempt(Uploading next) throws ObjectStoreException, Left {
        advance(Step.ATTEMPT, next);
    }

    /** An attempt under a name that tells the key of the account whose bytes they are. */
    private Attempt next(Abandonable state, Target.Layout layout, int number)
            throws ObjectStoreException, CloudException, IOException, Left {
        Optional<ContainerEntry> container = context.packer().container(intent);
        if (container.isEmpty()) {
            throw drop(state, "the version is gone");
        }
        Target.Layout possible = layout == Target.Layout.NATIVE && (context.packer().hidesCurrent(intent, target)
                || context.packer().isEncrypted(intent, container.get()))
                        ? Target.Layout.PACKS
                        : layout;
        return context.attempts().next(intent, container.get(), target, possible, number);
    }

    private void attemptAgain(Attempted failed, String why)
            throws ObjectStoreException, CloudException, IOException, Left {
        int number = failed.attempt().number() + 1;
        if (number > context.settings().maxAttempts()) {
            throw drop(failed, "gave up after " + failed.attempt().number() + " uploads: " + why);
        }
        LOG.warn("an upload to target {} is repeated: {}", target.name(), why);
        // What could not stand there under its own name travels as a pack to the end.
        Target.Layout layout = isNative(failed) ? target.layout() : Target.Layout.PACKS;
        attempt(failed.nextAttempt(next(failed, layout, number)));
    }

    private boolean isNative(Attempted attempted) {
        return NativeName.is(target.cloudKey(attempted.attempt().remoteKey()));
    }

    /**
     * Goes on with a pack if a target refuses an object under its own name, and takes others: then its name, or what stands
     * beside its bytes, is at fault, which its owner has chosen. Nobody else may have to wait for that.
     */
    private void refused(Uploading uploading, CloudException.Refused why)
            throws ObjectStoreException, CloudException, IOException, Left {
        if (!isNative(uploading)) {
            throw why;
        }
        try {
            target.proveWritable();
        } catch (CloudException e) {
            why.addSuppressed(e);
            throw why;
        }
        attempt(uploading.nextAttempt(next(uploading, Target.Layout.PACKS, uploading.attempt().number() + 1)));
    }

    private void upload(Uploading uploading) throws ObjectStoreException, CloudException, IOException, Left {
        PackLayout layout = layout(uploading);
        CloudKey key = target.cloudKey(uploading.attempt().remoteKey());
        var upload = new JournalledUpload(context.journal(), intent, key);
        Sent made;
        StoredObject stored;
        try {
            made = sent(uploading, layout);
            if (Target.isEncrypted(key)) {
                upload.encrypts(made.layout());
            }
            CloudSource bytes = made.source();
            if (bytes.length() > target.store().capabilities().maxObjectBytes()) {
                throw drop(uploading, "what would be sent, " + bytes.length() + " bytes, is more than target "
                        + target.name() + " takes in one object");
            }
            context.failpoints().before(Step.PUT);
            stored = target.store().put(key, bytes,
                    NativeName.is(key) ? PutCondition.ALWAYS : condition(target), upload);
            context.failpoints().after(Step.PUT);
        } catch (JournalledUpload.UploadOvertakenException e) {
            target.store().cancel(e.upload());
            throw new Left(new Progress.Dropped(String.valueOf(e.getMessage())));
        } catch (CloudException.OutcomeUnknown e) {
            intent = upload.intent();
            Uploading now = (Uploading) intent.state();
            settle(now, now.uploadId().isPresent());
            if (now.equals(intent.state())) {
                // Its parts wait in the target: the next drive goes on with them, and the target gets a pause.
                throw e;
            }
            return;
        } catch (CloudException.PreconditionFailed e) {
            intent = upload.intent();
            settle((Uploading) intent.state(), false);
            return;
        } catch (CloudException.Corrupt e) {
            intent = upload.intent();
            attemptAgain((Uploading) intent.state(), String.valueOf(e.getMessage()));
            return;
        } catch (CloudException.Refused e) {
            intent = upload.intent();
            refused((Uploading) intent.state(), e);
            return;
        }
        intent = upload.intent();
        uploaded(stored, made);
    }

    /**
     * Finds out what an upload of unknown outcome has left under its key.
     *
     * @param resumable whether its parts may be waiting in the target; then absence leaves the attempt as it is
     */
    private void settle(Uploading uploading, boolean resumable)
            throws ObjectStoreException, CloudException, IOException, Left {
        CloudKey key = target.cloudKey(uploading.attempt().remoteKey());
        PackLayout layout = layout(uploading);
        try {
            Sent made = known(uploading, layout);
            CloudSource bytes = made.source();
            context.failpoints().before(Step.PROOF);
            StoredObject found = standing(uploading);
            if (!isKept(found)) {
                // What an earlier attempt left before the bucket kept versions again.
                attemptAgain(uploading, "the bucket kept no version of it");
                return;
            }
            Proofs.compare(found, target.remote(found, bytes.length(), bytes.crc32c()), () -> bytes, context.now());
            Proofs.requireLastByte(target, found.ref(), found.length());
            context.failpoints().after(Step.PROOF);
            cancelUploads(uploading, key);
            removeTwins(uploading, found);
            uploaded(found, made);
        } catch (CloudException.NotFound e) {
            if (!resumable) {
                attemptAgain(uploading, "no answer came, and " + e.getMessage());
            }
        } catch (CloudException.Corrupt e) {
            attemptAgain(uploading, String.valueOf(e.getMessage()));
        }
    }

    /**
     * The object stands, and whoever brought it may have ended before its upload was removed. Nobody else asks for that:
     * the attempt succeeds, so that no note is left of it.
     */
    private void cancelUploads(Uploading uploading, CloudKey key) throws CloudException {
        for (UploadListing.Open open : target.openUploads(key.value())) {
            UploadId upload = open.upload();
            // Another attempt, or somebody else, may be bringing a version to an object's own name.
            if (upload.key().equals(key)
                    && (!NativeName.is(key) || uploading.uploadId().equals(Optional.of(upload.id())))) {
                context.failpoints().before(Step.REMOVE);
                target.store().cancel(upload);
                context.failpoints().after(Step.REMOVE);
            }
        }
    }

    /** A request that was repeated may have brought an object twice, where each write is a version. */
    private void removeTwins(Uploading uploading, StoredObject kept) throws CloudException {
        if (NativeName.is(kept.key())) {
            List<ExactRef> twins = target.marked(kept.key(), uploading.attempt().mark(intent.id())).stream()
                    .map(StoredObject::ref).filter(ref -> !ref.equals(kept.ref())).toList();
            // One that stays goes with the object.
            List<Removal> _ = twins.isEmpty() ? List.of() : target.store().delete(twins);
        }
    }

    /** What an attempt has brought. */
    private StoredObject standing(Attempted attempted) throws CloudException {
        CloudKey key = target.cloudKey(attempted.attempt().remoteKey());
        if (!NativeName.is(key)) {
            return target.store().stat(CloudRef.newest(key));
        }
        StoredObject marked = target.marked(key, attempted.attempt().mark(intent.id())).stream().findFirst()
                .orElseThrow(
                        () -> new CloudException.NotFound("no version of \"" + key + "\" is of this attempt"));
        return target.store().stat(marked.ref().ref());
    }

    /** Whether the next write to its name leaves an object where it is. */
    private static boolean isKept(StoredObject stored) {
        return !NativeName.is(stored.key())
                || stored.version().filter(version -> !version.equals(UNVERSIONED)).isPresent();
    }

    private void uploaded(StoredObject stored, Sent made)
            throws ObjectStoreException, CloudException, IOException, Left {
        if (!isKept(stored)) {
            throw new CloudException.Refused("storing \"" + stored.key() + "\" under its own name",
                    "the bucket keeps no versions any more; turn its versioning on");
        }
        RemoteObject remote = target.remote(stored, made.source().length(), made.source().crc32c());
        advance(Step.UPLOADED,
                ((Uploading) intent.state()).uploaded(remote, Packer.entries(stored.key(), made.layout())));
        target.compression().note(made.layout());
    }

    private void verify(Uploaded uploaded) throws ObjectStoreException, CloudException, IOException, Left {
        try {
            PackLayout layout = layout(uploaded);
            context.failpoints().before(Step.PROOF);
            Evidence evidence = Proofs.prove(target, uploaded.remote(), () -> known(uploaded, layout).source(),
                    context.now());
            context.failpoints().after(Step.PROOF);
            advance(Step.VERIFIED, uploaded.verified(evidence));
        } catch (CloudException.NotFound | CloudException.PreconditionFailed | CloudException.Corrupt e) {
            attemptAgain(uploaded, String.valueOf(e.getMessage()));
        }
    }

    private void commit(Verified verified) throws ObjectStoreException, CloudException, IOException, Left {
        if (isNative(verified) && context.packer().hidesCurrent(intent, target)) {
            // A new version has overtaken it. What stands there now goes, and the new one is seen again.
            attempt(verified.nextAttempt(next(verified, Target.Layout.PACKS, verified.attempt().number() + 1)));
            return;
        }
        String objection = context.gate().objections(List.of(intent)).get(intent);
        if (objection != null) {
            throw drop(verified, objection);
        }
        Duration keep = ((Movement.Tier) intent.movement()).keepLocal();
        advance(Step.COMMIT, verified.commit(context.now().plus(keep).plus(context.releaseGrace(intent))));
    }

    private void advance(Step step, TransitionState next) throws ObjectStoreException, Left {
        intent = switch (context.journal().advance(step, intent, next)) {
            case Advance.Advanced(Intent advanced) -> advanced;
            case Advance.Superseded(String reason) -> throw new Left(new Progress.Dropped(reason));
            case Advance.Conflict(Intent stored) -> throw new Left(new Progress.Arrived(stored));
            case Advance.NotBackedUp _ -> throw new IllegalStateException("only a release asks for a backup");
        };
    }

    private Left drop(Abandonable state, String reason) throws ObjectStoreException, Left {
        advance(Step.ABANDON, state.abandon(reason));
        return new Left(new Progress.Dropped(reason));
    }

    /** What the target gets in an attempt. */
    private Sent sent(Attempted attempted, PackLayout layout) throws CloudException, IOException {
        Attempt attempt = attempted.attempt();
        Sent made = sent;
        if (made == null || !made.attempt().equals(attempt)) {
            CloudKey key = target.cloudKey(attempt.remoteKey());
            // An attempt after a change of the target's settings may want another kind of bytes.
            CloudSource clear = made != null && made.clear() instanceof NativeObject == NativeName.is(key)
                    && Target.isEncrypted(target.cloudKey(made.attempt().remoteKey())) == Target.isEncrypted(key)
                            ? made.clear()
                            : made(key, layout);
            made = of(attempt, clear, layout);
            sent = made;
        }
        return made;
    }

    private Sent of(Attempt attempt, CloudSource clear, PackLayout layout) throws CloudException, IOException {
        return clear instanceof Pack pack
                ? new Sent(attempt, pack, pack.layout(), target.asStored(target.cloudKey(attempt.remoteKey()), pack))
                : new Sent(attempt, clear, layout, ((NativeObject) clear).with(context.packer().label(intent,
                        layout.entries().getFirst().identity(), attempt.mark(intent.id()))));
    }

    /** The same for an attempt that has perhaps arrived: here all bytes are looked at, if they were not yet. */
    private Sent known(Attempted attempted, PackLayout layout) throws CloudException, IOException {
        Sent made = sent(attempted, layout);
        try {
            String _ = made.source().crc32c();
        } catch (PackContentException e) {
            made = of(attempted.attempt(), arrived(attempted, layout, e), layout);
            sent = made;
        }
        return made;
    }

    /** From the local bytes, of which those that are to be encrypted are not read yet. */
    private CloudSource made(CloudKey key, PackLayout layout) throws IOException {
        try {
            PackContent content = content(layout);
            Optional<CompressedVersion> smaller = target.compression().isOn() && !NativeName.is(key)
                    ? context.packer().compress(layout, content)
                    : Optional.empty();
            if (smaller.isPresent()) {
                keep(smaller.get().bytes());
                return Target.clear(key, smaller.get().layout(), context.gently(smaller.get().bytes()));
            }
            if (Target.isEncrypted(key)) {
                return Pack.unread(layout, content);
            }
            // Reads the version once for the digests.
            return NativeName.is(key) ? NativeObject.of(layout, content) : Pack.of(layout, content);
        } catch (PackContentException e) {
            if (intent.state() instanceof Attempted attempted) {
                return arrived(attempted, layout, e);
            }
            throw e;
        }
    }

    private void keep(Spool next) throws IOException {
        if (spool != null) {
            spool.close();
        }
        spool = next;
    }

    private PackContent content(PackLayout layout) throws IOException {
        PackContent content = context.gently(context.packer().content(intent, layout.entries().getFirst().identity()));
        Optional<Spool> fetched = ((Movement.Tier) intent.movement()).from().isPresent()
                ? context.packer().fetch(intent, content)
                : Optional.empty();
        if (fetched.isPresent()) {
            keep(fetched.get());
            return context.gently(fetched.get());
        }
        return context.gently(context.packer().streamed(intent, layout.entries().getFirst().identity()));
    }

    /**
     * Where the local bytes are damaged or gone for good: from a pack that an earlier attempt has brought to the target. By now it may
     * hold the only copy, and giving the attempt up would have it removed.
     */
    private CloudSource arrived(Attempted attempted, PackLayout layout, PackContentException why)
            throws IOException {
        if (!(why.getCause() instanceof ObjectStoreException.Damaged)) {
            throw why;
        }
        try {
            CloudKey key = target.cloudKey(attempted.attempt().remoteKey());
            StoredObject found = standing(attempted);
            // A pack may be compressed, and says itself how.
            PackLayout there = NativeName.is(key) ? layout : RemoteContent.layout(target, found.ref(), found.length());
            if (there.hasThoseOf(layout)) {
                PackContent content = new RemoteContent(target, found.ref(), Packer.entries(key, there));
                // Reads all of it and compares the block checksums of every metachunk with the directory's.
                return NativeName.is(key) ? NativeObject.of(there, content) : Target.clear(key, there, content);
            }
        } catch (PackContentException | MalformedPackException | CloudException.NotFound | CloudException.Corrupt e) {
            why.addSuppressed(e);
        } catch (CloudException e) {
            throw new IOException(e.getMessage(), e);
        }
        throw why;
    }

    private PackLayout layout(Abandonable state) throws ObjectStoreException, Left {
        Optional<PackLayout> layout = context.packer().layout(intent);
        if (layout.isEmpty()) {
            throw drop(state, "the version is gone");
        }
        return layout.get();
    }

    /** Nothing is written twice, where the target can see to that. */
    static PutCondition condition(Target target) throws CloudException {
        return target.store().capabilities().supports(PutCondition.Kind.IF_ABSENT)
                ? PutCondition.IF_ABSENT
                : PutCondition.ALWAYS;
    }
}
