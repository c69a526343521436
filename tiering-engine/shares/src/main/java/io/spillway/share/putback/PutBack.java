package io.spillway.share.putback;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.share.free.LedgerMigration;
import io.spillway.share.free.LeftOverFiles;
import io.spillway.share.free.ReplacedFolders;
import io.spillway.share.free.ShareLedger;
import io.spillway.share.server.Share;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.ItemBatch;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.Transfer.Item;
import io.spillway.transfer.Transfer.Items;
import io.spillway.transfer.Transfer.Notice;
import io.spillway.transfer.Transfer.Skipped;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.TransferRequest.Option;
import io.spillway.transfer.bucket.Bucket;
import io.spillway.transfer.export.ExportListing;
import io.spillway.transfer.export.FetchBudget;
import io.spillway.transfer.export.TreeWriter;

/** Returns the files that the ledger lists to their share, and closes the entries of those that are back whole. */
public final class PutBack implements Transfer {
    /** A folder that is forgotten is only examined again. */
    private static final int MAX_REMEMBERED_NOTES = 100_000;

    private final String job;
    private final TransferRequest request;
    private final Share share;
    private final TreeWriter writer;
    private final Bucket bucket;
    private final ShareLedger ledger;
    private final Throttle throttle;
    private final ReturningFile.Context context;
    private final ReplacedFolders replaced;
    private final QuarantineLookup quarantine;
    private final FetchBudget memory = new FetchBudget();
    /** The folders whose notes this job has looked at. */
    private final Set<String> examinedNotes = ConcurrentHashMap.newKeySet();

    /** @param share is closed with this transfer */
    public PutBack(String job, TransferRequest request, Share share, TreeWriter writer, Bucket bucket,
            ShareLedger ledger, Throttle throttle) {
        this.job = job;
        this.request = request;
        this.share = share;
        this.writer = writer;
        this.bucket = bucket;
        this.ledger = ledger;
        this.throttle = throttle;
        replaced = new ReplacedFolders(share, ledger);
        quarantine = new QuarantineLookup(share);
        context = new ReturningFile.Context(share, quarantine, writer, bucket, ledger, throttle,
                new ConcurrentHashMap<>());
    }

    private String path() {
        return request.putBackPath().orElseThrow();
    }

    private FreedListing list(String after) {
        return new FreedListing(ledger, request, after, writer::hasCreated);
    }

    /** Refuses a path from which nothing was freed. */
    @Override
    public List<Notice> check() throws TransferException, ObjectStoreException {
        requireNonEmptyShare();
        prepare();
        for (FreedListing listing = list(""); listing.hasNext();) {
            throttle.throwIfStopped();
            FreedListing.Page page = listing.nextPage();
            Optional<Skipped> foreign = page.skipped().stream().filter(file -> file.kind() == Kind.OTHER_SHARE)
                    .findFirst();
            if (page.versions().isEmpty() && foreign.isPresent()) {
                throw new TransferException.Refused("these files were not freed from " + Shell.quote(ledger.address())
                        + "; the first one was " + Shell.quote(foreign.get().detail()) + ". If the share has moved, or"
                        + " this folder's users are to get these files, add --elsewhere");
            }
            if (!page.versions().isEmpty() || !page.skipped().isEmpty()) {
                return List
                        .of(new Notice("Only missing files are put back; nothing is replaced. Those in the quarantine"
                                + " need neither a download nor free space.", false));
            }
        }
        try {
            Optional<LeftOverFiles> leftOver = findLeftOver();
            if (leftOver.isPresent() && leftOver.get().existBelow(path())) {
                return List.of(
                        new Notice("An earlier job has left files in the quarantine, which will be put back.", false));
            }
        } catch (IOException e) {
            throw failure(e);
        }
        if (new ExportListing(bucket, request, path(), "").nextPage().isEmpty()) {
            throw new TransferException.Refused(request.source() + " is neither a file nor a folder in the bucket;"
                    + " give the path from the root of the share, as it was spelled at the offload,"
                    + " or look among the bucket's deleted objects");
        }
        String place = ledger.address()
                + request.putBackPath().filter(path -> !path.isEmpty()).map("/"::concat).orElse("");
        String remedy = "To get offloaded files that somebody has deleted, add --all";
        if (!ledger.isRecorded() || !share.tree().exists(path())) {
            throw new TransferException.Refused(
                    "the ledger has no freed file for " + Shell.quote(place) + ". " + remedy);
        }
        return List.of(new Notice("No freed file is missing there. " + remedy + ".", false));
    }

    /** The job may have been planned before the upgrade. */
    @Override
    public void prepare() throws TransferException, ObjectStoreException {
        try {
            LedgerMigration.migrate(ledger, LedgerMigration.Prefix.AS_TYPED, throttle);
        } catch (IOException e) {
            throw new TransferException.Refused("the files that an earlier release freed from "
                    + Shell.quote(ledger.address()) + " cannot be entered into the ledger: " + FileErrors.reason(e));
        }
    }

    /** A freed share keeps its folders, so an empty one is a bare mount point, where nobody would find the files. */
    private void requireNonEmptyShare() throws TransferException {
        try {
            if (!share.isOnSmb() && share.tree().isEmpty("")) {
                throw new TransferException.Refused(ledger.address()
                        + " is empty; mount the share, or fill a new one with spillway bucket export");
            }
        } catch (IOException e) {
            throw new TransferException.Refused(ledger.address() + " cannot be read: " + FileErrors.reason(e));
        }
    }

    @Override
    public OptionalLong readExternalFreeBytes() throws TransferException {
        return OptionalLong.of(writer.readFreeBytes());
    }

    /**
     * A missing name of a hard link is joined to one that exists, so those are indexed first. Hard links are never freed,
     * and so only a put-back of all files meets them.
     */
    @Override
    public Items itemsToCopy(String after, Excludes excludes, Tally plan)
            throws TransferException, ObjectStoreException {
        if (request.has(Option.ALL_FILES) || !ledger.isKept()) {
            Items batches = items(after, excludes);
            for (Optional<Item> next = batches.next(); next.isPresent(); next = batches.next()) {
                ((Batch) next.get()).files.forEach(file -> file.entry().offerAsLinkTarget());
            }
        }
        return items(after, excludes);
    }

    @Override
    public Items items(String after, Excludes excludes) {
        FreedListing listing = list(after);
        Deque<Item> page = new ArrayDeque<>();
        return ItemBatch.group(() -> {
            while (page.isEmpty() && listing.hasNext()) {
                throttle.throwIfStopped();
                // An unmounted share must not be replaced by files in its mount point.
                share.tree().requireReachable();
                FreedListing.Page next = listing.nextPage();
                List<Item> items = new ArrayList<>(next.skipped());
                for (ObjectStat version : next.versions()) {
                    items.add(itemOf(version));
                }
                // A job resumes behind a name, so the items are in the order of their keys.
                items.stream().filter(item -> !excludes.matches(item.name()))
                        .sorted(Comparator.comparing(item -> new ObjectKey(item.name()))).forEach(page::add);
            }
            return Optional.ofNullable(page.poll());
        }, writer.batchSize(), throttle, Batch::new);
    }

    private Item itemOf(ObjectStat version) throws TransferException, ObjectStoreException {
        String name = ledger.nameOf(version);
        if (request.has(Option.ONE_FOLDER) && !share.tree().exists(name.substring(0, name.lastIndexOf('/') + 1))) {
            // Its user may have moved the folder, with its note, to a more private place.
            share.tree().requireReachable();
            return new Skipped(name, Kind.UNWRITABLE, "its folder was moved or deleted, and a link creates none");
        }
        try {
            Optional<String> other = request.has(Option.ELSEWHERE) ? Optional.empty() : replaced.findAbove(version);
            return other.isEmpty() || writer.hasCreated(other.get()) || share.tree().exists(name)
                    ? ReturningFile.of(context, version)
                    : new Skipped(name, Kind.OTHER_SHARE,
                            other.get() + " has other permissions than the folder that the file left");
        } catch (IOException e) {
            share.tree().requireReachable();
            return new Skipped(name, Kind.UNWRITABLE, FileErrors.reason(e));
        }
    }

    @Override
    public void finishComparison(Tally compared) throws TransferException, ObjectStoreException {
        try {
            Optional<LeftOverFiles> leftOver = findLeftOver();
            if (leftOver.isPresent()) {
                leftOver.get().returnBelow(path(), new Excludes(request.excludes()), share.tree(), compared);
            }
        } catch (IOException e) {
            throw failure(e);
        }
        if (share.isOnSmb() || !ledger.dependsOnNotes()) {
            return;
        }
        share.tree().requireReachable();
        try {
            LedgerMigration.compareNotes(ledger, path(), new Excludes(request.excludes()), compared, throttle);
        } catch (IOException e) {
            compared.report(Kind.NOTE_UNREAD, ShareNames.NOTE, FileErrors.reason(e));
        }
    }

    /** A link reaches only what the ledger lists. */
    private Optional<LeftOverFiles> findLeftOver() {
        return quarantine.find()
                .filter(_ -> ledger.isKept() && ledger.alias().isEmpty() && !request.has(Option.ONE_FOLDER))
                .map(found -> new LeftOverFiles(found, ledger, throttle));
    }

    private TransferException failure(IOException cause) {
        return new TransferException.Unreachable(share.address() + " fails: " + FileErrors.reason(cause));
    }

    @Override
    public void complete(Tally copied) throws ObjectStoreException {
        // This counts only files below format level 27. With a ledger, each batch subtracts its own.
        ledger.jobs().freed().subtract(job, request.bucket(), share.address(), copied.get(Tally.Count.FETCHED));
    }

    @Override
    public void close() {
        quarantine.close();
        share.close();
    }

    /** Deletes the notes of these folders, if nothing that they list is missing any more. */
    private void removeOutdatedNotes(List<String> folders) throws ObjectStoreException {
        for (String folder : folders) {
            if (examinedNotes.size() >= MAX_REMEMBERED_NOTES) {
                examinedNotes.clear();
            }
            if (examinedNotes.add(folder) && share.tree().exists(folder + ShareNames.NOTE)
                    && quarantine.find().isPresent()) {
                quarantine.find().orElseThrow().removeOutdatedNote(folder, ledger.missingFiles(share.tree()));
            }
        }
    }

    /** Versions that share their requests to a target, their syncs, and their changes of the ledger. */
    private final class Batch extends ItemBatch {
        private final List<ReturningFile> files = members(ReturningFile.class);

        Batch(List<Item> members) {
            super(members, throttle);
        }

        @Override
        protected void lookUp() {}

        @Override
        protected void copyTogether() throws TransferException, ObjectStoreException {
            List<ReturningFile> wanted = new ArrayList<>();
            Map<String, List<String>> prepared = new HashMap<>();
            try {
                for (ReturningFile file : files) {
                    if (file.needsContent(prepared)) {
                        wanted.add(file);
                    }
                }
            } catch (IOException _) {
                // The remaining files are retried individually, which reports the cause.
            }
            List<ReturningFile> written = new ArrayList<>();
            try (TreeWriter.Batch batch = writer.begin(wanted.size())) {
                memory.fetch(bucket, wanted.stream().map(ReturningFile::version).toList(), throttle,
                        (index, content) -> {
                            batch.write(wanted.get(index).entry(), content);
                            written.add(wanted.get(index));
                        });
                batch.publish();
                written.forEach(ReturningFile::recordFetched);
            } catch (IOException | ObjectStoreException.Damaged | ObjectStoreException.Unavailable _) {
                // The individual attempts will identify the file that fails, or wait for its target.
            }
        }

        @Override
        public void copy(Tally tally) throws TransferException, ObjectStoreException {
            try {
                super.copy(tally);
            } finally {
                Map<String, Tally.Amount> taken = new HashMap<>();
                files.forEach(file -> file.takenFrom().ifPresent(
                        from -> taken.merge(from, new Tally.Amount(1, file.version().size()), Tally.Amount::plus)));
                for (Map.Entry<String, Tally.Amount> from : taken.entrySet()) {
                    ledger.jobs().recordPutBack(from.getKey(), from.getValue());
                }
            }
        }

        /** An entry of the ledger is closed only once the name of its file is durable. */
        @Override
        public void compare(Tally tally) throws TransferException, ObjectStoreException {
            super.compare(tally);
            Predicate<ObjectStat> isLeaving = ledger.newLeavingTest();
            List<ReturningFile> back = files.stream()
                    .filter(file -> file.isWhole() && !isLeaving.test(file.version())).toList();
            try {
                for (String folder : foldersOf(back)) {
                    writer.sync(folder);
                }
            } catch (IOException e) {
                share.tree().requireReachable();
                throw failure(e);
            }
            removeOutdatedNotes(foldersOf(files));
            share.tree().requireReachable();
            ledger.close(back.stream().map(ReturningFile::version).toList());
            ledger.jobs().freed().subtractClosed(request.bucket(), ledger.recordedAddress(),
                    back.stream().filter(ReturningFile::wasDeleted)
                            .map(file -> new Tally.Amount(1, file.entry().occupiedBytes()))
                            .reduce(Tally.Amount.NONE, Tally.Amount::plus));
        }

        private static List<String> foldersOf(List<ReturningFile> files) {
            return files.stream().map(ReturningFile::folder).distinct()
                    .toList();
        }
    }
}
