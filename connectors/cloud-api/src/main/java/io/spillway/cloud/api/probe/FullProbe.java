package io.spillway.cloud.api.probe;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.ChecksumCalculation;
import io.spillway.cloud.api.CloudArchive;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudLabel;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudReader.UploadListing;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudRetention.ObjectLockSupport;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.TargetCapabilities;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.cloud.api.probe.ProbeStep.Action;

/**
 * The steps of a full probe that follow the basic ones. All its objects stand in one folder, which it empties at the
 * end.
 */
final class FullProbe {
    static final String PACK_CLASS_KEY = "in-class-of-packs";
    /** Contains the characters that services and proxies mishandle in keys. */
    private static final String SPECIAL_CHARACTER_KEY = "odd name+%20&=ü日";
    private static final int SMALL_OBJECT_BYTES = 100_000;
    private static final int LIST_LIMIT = 100;
    /**
     * The test lock lasts this long by the target's clock: enough for a slow round trip, and short enough to wait for.
     */
    private static final Duration LOCK_DURATION = Duration.ofSeconds(8);
    private static final Duration UNLOCK_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final CloudStore store;
    private final CloudKey folder;
    private final ProbeRun run;
    private final InMemoryUploadJournal journal = new InMemoryUploadJournal();

    FullProbe(CloudStore store, CloudKey folder, ProbeRun run) {
        this.store = store;
        this.folder = folder;
        this.run = run;
    }

    ProbeReport runAfter(ProbeReport basic) {
        Optional<String> left = basic.left();
        if (basic.steps().stream().noneMatch(step -> step.outcome() instanceof ProbeStep.Failed)) {
            runSteps(basic.capabilities().orElseThrow());
            left = Stream.of(left, cleanUp()).flatMap(Optional::stream).reduce((one, other) -> one + "; " + other);
        }
        for (Action action : Action.of(TargetProbe.Depth.FULL)) {
            if (run.steps().stream().noneMatch(step -> step.action() == action)) {
                run.skip(action, "a step before it failed");
            }
        }
        return new ProbeReport(basic.target(), basic.capabilities(), basic.findings(),
                run.steps().stream().sorted(Comparator.comparing(ProbeStep::action)).toList(), left);
    }

    private void runSteps(TargetCapabilities can) {
        Optional<StoredObject> small = run.step(Action.LABEL, () -> putLabelled(can), _ -> "stored as they were sent");
        if (small.isEmpty()) {
            return;
        }
        step(Action.EDGES, () -> readEdges(small.get()));
        step(Action.MISSING, this::checkNotFound);
        step(Action.PAGES, this::listInPages);
        if (can.supports(PutCondition.Kind.IF_VERSION)) {
            step(Action.REPLACE, this::checkConditionalReplace);
        } else {
            run.skip(Action.REPLACE, "the target does not support conditional writes");
        }
        checkMultipart(can.parts());
        if (can.archives() == TargetCapabilities.Archives.NONE) {
            run.skip(Action.RESTORE, "the target has no archive classes");
        } else {
            step(Action.RESTORE, this::checkRestore);
        }
        whyNoLock().ifPresentOrElse(why -> run.skip(Action.LOCK, why), () -> step(Action.LOCK, this::checkObjectLock));
        step(Action.DELETE_MANY, this::deleteAll);
    }

    private void step(Action action, ProbeRun.Attempt<String> attempt) {
        Optional<String> _ = run.step(action, attempt, shown -> shown);
    }

    private StoredObject putLabelled(TargetCapabilities can) throws CloudException {
        StoredObject _ = put("empty", ProbeSource.of(0), PutCondition.ALWAYS);
        CloudLabel label = new CloudLabel(Optional.of("probe"),
                Map.of(CloudLabel.CONTENT_TYPE, "text/csv", "cache-control", "no-cache"),
                Map.of("colour", "dark blue"));
        long size = Math.min(SMALL_OBJECT_BYTES, can.parts().resumableFrom() - 1);
        StoredObject stored = put(SPECIAL_CHARACTER_KEY, new ProbeSource(size, label, false, size),
                PutCondition.ALWAYS);
        require(can.versions() == TargetCapabilities.Versions.NONE
                || store.stat(stored.ref().ref()).mark().equals(label.mark()), "the object has lost its metadata");
        return stored;
    }

    private String readEdges(StoredObject stored) throws CloudException {
        read(CloudRef.newest(folder.child("empty")), ReadRange.WHOLE, 0, 0);
        read(CloudRef.newest(stored.key()), ReadRange.WHOLE, 0, stored.length());
        read(stored.ref().ref(), ReadRange.of(0, stored.length()), 0, stored.length());
        read(stored.ref().ref(), ReadRange.of(stored.length() - 1, 1), stored.length() - 1, 1);
        return "by name and by exact name, as one range, and the last byte";
    }

    private String checkNotFound() throws CloudException {
        CloudRef missing = CloudRef.newest(folder.child("missing"));
        require(fails(CloudException.NotFound.class, () -> store.stat(missing))
                && fails(CloudException.NotFound.class, () -> read(missing, ReadRange.WHOLE, 0, 0)),
                "the target returns an object that was never written");
        return "not found";
    }

    private String listInPages() throws CloudException {
        List<CloudKey> keys = listObjects(1).stream().map(ExactRef::key).distinct().toList();
        require(keys.equals(List.of(folder.child("empty"), folder.child(SPECIAL_CHARACTER_KEY))),
                "pages of one item gave " + keys);
        return "each object once, in order";
    }

    private String checkConditionalReplace() throws CloudException {
        PutCondition unchanged = new PutCondition.IfVersion(put("replaced", ProbeSource.of(1), PutCondition.IF_ABSENT));
        StoredObject _ = put("replaced", ProbeSource.of(2), unchanged);
        require(fails(CloudException.PreconditionFailed.class, () -> put("replaced", ProbeSource.of(3), unchanged)),
                "the target replaced an object that had changed");
        return "replaced once, and refused the second time";
    }

    private void checkMultipart(TargetCapabilities.Parts parts) {
        boolean listed = parts.unfinished() == TargetCapabilities.Unfinished.LISTED;
        ProbeSource large = ProbeSource.of(Math.max(parts.resumableFrom(), parts.bytes() + 1) + SMALL_OBJECT_BYTES);
        if (run.step(Action.INTERRUPT, () -> interruptUpload("large", large.breakingAt(parts.bytes() + 1)),
                _ -> "interrupted after its first part" + (listed ? ", and listed" : "")).isPresent()) {
            run.step(Action.RESUME, () -> put("large", large, PutCondition.ALWAYS),
                    stored -> stored.length() + " bytes, with their digest")
                    .ifPresent(stored -> step(Action.READ_BACK,
                            () -> read(stored.ref().ref(), ReadRange.WHOLE, 0, large.length())
                                    + " bytes, as they were put"));
        }
        step(Action.CANCEL, () -> {
            UploadId upload = interruptUpload("cancelled", large.breakingAt(1));
            store.cancel(upload);
            require(!uploads().contains(upload), "the cancelled upload is still listed");
            return listed ? "no longer listed" : "not needed: the target deletes unfinished parts by itself";
        });
    }

    private UploadId interruptUpload(String name, ProbeSource breaking) throws CloudException {
        try {
            StoredObject _ = store.put(folder.child(name), breaking, PutCondition.ALWAYS, journal);
            throw new CloudException.Corrupt("the target stored an object of which it got only a part");
        } catch (ProbeSource.BrokenException _) {
            Optional<UploadId> upload = journal.find();
            require(upload.isPresent()
                    && (store.capabilities().parts().unfinished() == TargetCapabilities.Unfinished.EXPIRING
                            || uploads().contains(upload.get())),
                    "the unfinished upload is not listed, so that those of a lost node would never be removed");
            return upload.orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException("the probe's bytes can be read", e);
        }
    }

    private String checkRestore() throws CloudException {
        ExactRef ref = put(PACK_CLASS_KEY, ProbeSource.of(1), PutCondition.ALWAYS).ref();
        if (store.readable(ref) instanceof CloudArchive.Readable.Always) {
            return "not needed: the target's class is read at once";
        }
        store.restore(ref, 1, CloudArchive.Speed.BULK);
        require(!(store.readable(ref) instanceof CloudArchive.Readable.Archived), "the restore has not begun");
        return "the restore has begun; the probe does not wait for its end";
    }

    private Optional<String> whyNoLock() {
        try {
            return switch (store.objectLock()) {
                case AVAILABLE -> Optional.empty();
                case NOT_ENABLED -> Optional.of("the target has no object lock");
                case NOT_PERMITTED -> Optional.of("the credentials may not use object lock");
            };
        } catch (CloudException _) {
            // The step asks again, and reports the failure.
            return Optional.empty();
        }
    }

    private String checkObjectLock() throws CloudException {
        ObjectLockSupport _ = store.objectLock();
        StoredObject stored = put("locked/" + PACK_CLASS_KEY, ProbeSource.of(1), PutCondition.ALWAYS);
        store.retain(stored.ref(), store.recorded(stored.ref().ref()).modified().plus(LOCK_DURATION));
        require(!tryDelete(stored.ref()), "the target removed an object under compliance retention");
        long deadline = System.nanoTime() + UNLOCK_TIMEOUT.toNanos();
        while (!tryDelete(stored.ref()) && System.nanoTime() - deadline < 0
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        return "its removal was refused during the " + LOCK_DURATION.toSeconds() + " seconds of its lock";
    }

    private boolean tryDelete(ExactRef ref) throws CloudException {
        return store.delete(List.of(ref)).getFirst() instanceof Removal.Gone;
    }

    private String deleteAll() throws CloudException {
        List<ExactRef> all = listObjects(LIST_LIMIT);
        for (Removal removal : store.delete(all)) {
            if (removal instanceof Removal.Failed failed) {
                throw failed.reason();
            }
        }
        require(listObjects(LIST_LIMIT).isEmpty(), "removed objects are still listed");
        return all.size() + " removed";
    }

    /** Deletes the probe's objects and uploads. Returns a warning if some may remain. */
    Optional<String> cleanUp() {
        try {
            Set<UploadId> open = new HashSet<>(uploads());
            journal.find().ifPresent(open::add);
            for (UploadId upload : open) {
                store.cancel(upload);
            }
            String _ = deleteAll();
            return Optional.empty();
        } catch (CloudException e) {
            return Optional
                    .of("objects under \"" + folder + "/\" may still exist; remove them by hand: " + e.getMessage());
        }
    }

    private StoredObject put(String name, ProbeSource source, PutCondition condition) throws CloudException {
        try {
            StoredObject stored = store.put(folder.child(name), source, condition, journal);
            Optional<Checksum> evidence = stored.evidence();
            require(evidence.isPresent() && evidence.get().equals(ChecksumCalculation.like(evidence.get(), source))
                    && store.stat(stored.ref().ref()).provesSameAs(stored),
                    "the target reports a wrong checksum for \"" + stored.key() + "\"");
            return stored;
        } catch (IOException e) {
            throw new UncheckedIOException("the probe's bytes can be read", e);
        }
    }

    private long read(CloudRef ref, ReadRange range, long from, long length) throws CloudException {
        ByteBuffer buffer = ByteBuffer.allocate(SMALL_OBJECT_BYTES);
        long at = from;
        boolean same = true;
        try (CloudContent content = store.open(ref, range)) {
            for (int read = content.read(buffer); read >= 0 && same; read = content.read(buffer.clear())) {
                for (int i = 0; i < read; i++) {
                    same &= buffer.get(i) == ProbeSource.byteAt(at++);
                }
            }
        }
        require(same && at == from + length, "the data read from \"" + ref.key() + "\" differs from what was written");
        return length;
    }

    /** Lists the probe's objects. Fails after {@link #LIST_LIMIT} pages, in case the target's cursor loops. */
    private List<ExactRef> listObjects(int pageSize) throws CloudException {
        List<ExactRef> standing = new ArrayList<>();
        Optional<ListCursor> at = Optional.of(ListCursor.START);
        for (int pages = 0; at.isPresent(); pages++) {
            require(pages < LIST_LIMIT, "the listing does not end");
            Listing page = store.list(folder + "/", at.get(), pageSize);
            page.items().stream().filter(Listing.Stored.class::isInstance)
                    .forEach(item -> standing.add(((Listing.Stored) item).ref()));
            at = page.next();
        }
        return standing;
    }

    private List<UploadId> uploads() throws CloudException {
        return store.uploads(folder + "/", ListCursor.START, LIST_LIMIT).uploads().stream()
                .map(UploadListing.Open::upload)
                .toList();
    }

    private static boolean fails(Class<? extends CloudException> expected, ProbeRun.Attempt<?> attempt)
            throws CloudException {
        try {
            Object _ = attempt.call();
            return false;
        } catch (CloudException e) {
            if (expected.isInstance(e)) {
                return true;
            }
            throw e;
        }
    }

    private static void require(boolean holds, String otherwise) throws CloudException {
        if (!holds) {
            throw new CloudException.Corrupt(otherwise);
        }
    }
}
