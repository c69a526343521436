package io.spillway.transfer.folder;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.Stream;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ImportedAttributes;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.text.Plural;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.ItemBatch;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.TransferRequest.Option;
import io.spillway.transfer.bucket.Bucket;
import io.spillway.transfer.bucket.BucketWriter;
import io.spillway.transfer.bucket.DirectImport;
import io.spillway.transfer.bucket.DirectTargets;
import io.spillway.transfer.bucket.Forecast;
import io.spillway.transfer.bucket.PacksAhead;
import io.spillway.transfer.folder.FolderWalk.Entry;

/** Copies a folder into a bucket. Each object gets its file's modification time as its last-modified time. */
public final class FolderImport implements Transfer {
    /** A worker reads a batch's files sequentially, so larger batches would not hide a share's latency. */
    private static final int BATCH_FILES = 128;
    /** Clashes are held in memory. The next import reports further ones. */
    private static final int MAX_CLASHES = 1000;
    /** A file system makes fewer entries than this by itself. */
    private static final int ENTRIES_SEEN = 16;

    final TransferRequest request;
    final Bucket bucket;
    final BucketWriter writer;
    final Forecast forecast;
    final Throttle throttle;
    final boolean rulesReadMetadata;
    final FileTree tree;
    final DirectImport direct;
    final ReadEvidence reads;
    /** The planned files that differ from their objects only in their change times. */
    final LongAdder touched = new LongAdder();
    private final KeptWalk kept;
    /** Each walk reads it again. */
    private volatile TopFolder topFolder = TopFolder.UNKNOWN;
    /** The system attribute of a file that has nothing beyond its user metadata. */
    private volatile Optional<String> plainAttribute = Optional.empty();
    private volatile boolean hasChangeTimes;

    /** @param tree is closed with this import */
    public FolderImport(TransferRequest request, FileTree tree, Bucket bucket,
            BucketWriter writer, Forecast forecast, Throttle throttle, DirectTargets targets, KeptWalk kept) {
        this.kept = kept;
        this.direct = new DirectImport(request, forecast, writer, targets);
        this.request = request;
        this.tree = tree;
        this.bucket = bucket;
        this.writer = writer;
        this.forecast = forecast;
        this.reads = new ReadEvidence(this.forecast.clock().instant());
        this.throttle = throttle;
        rulesReadMetadata = !forecast.needsOnlyListing();
    }

    @Override
    public List<Notice> check() throws TransferException {
        List<Notice> notices = new ArrayList<>();
        try {
            List<String> first = listFirstNames();
            if (first.isEmpty()) {
                notices.add(new Notice(request.source() + " is empty. Is the share mounted?", true));
            } else if (first.stream().allMatch(ShareNames::isMadeByTheSystem)) {
                throw new TransferException.Refused(request.source() + " holds only " + String.join(" and ", first)
                        + "; mount the share, or name the folder in it that you want to import");
            } else if (!request.has(Option.ALL_FOLDERS)) {
                notices.add(
                        new Notice("To keep the owners, modes and times of all folders, add --all-folders.", false));
            }
        } catch (IOException e) {
            throw new TransferException.Refused(unreadable(e));
        }
        notices.addAll(checkTopFolder());
        return notices;
    }

    /** Returns enough of the top folder's names to tell a share from its bare mount point. */
    public List<String> listFirstNames() throws IOException, TransferException {
        tree.requireReachable();
        List<String> first = new ArrayList<>();
        tree.list("", name -> first.add(name) && first.size() < ENTRIES_SEEN);
        return first;
    }

    public FileStatus stat(String name) throws IOException {
        return tree.stat(name);
    }

    @Override
    public void close() {
        tree.close();
    }

    public List<Notice> checkTopFolder() throws TransferException {
        return omitsTopFolderAcl()
                ? List.of(new Notice("The ACL of " + request.source() + " itself is too large to be copied. An export"
                        + " gives its folder a mode that grants no more; set the ACL there yourself.", false))
                : List.of();
    }

    private boolean omitsTopFolderAcl() throws TransferException {
        try {
            return readTopFolder().hasOversizedAcls();
        } catch (IOException e) {
            throw new TransferException.Refused(unreadable(e));
        }
    }

    private TopFolder readTopFolder() throws IOException, TransferException {
        tree.requireReachable();
        return tree.readTopFolder(TopFolder.depthOf(request.prefix()));
    }

    boolean isPlain(ObjectStat object) {
        return object.attributes().system(ImportedAttributes.NAME).equals(plainAttribute)
                && object.attributes().system(ObjectFilters.MANIFEST).isEmpty();
    }

    boolean hasChangeTimes() {
        return hasChangeTimes;
    }

    TopFolder topFolder() {
        return topFolder;
    }

    private String unreadable(IOException e) {
        return "the appliance cannot read the folder " + request.source() + " (" + FileErrors.reason(e)
                + "); give the user of the service read access to it";
    }

    @Override
    public void prepare() throws ObjectStoreException {
        writer.createIfAbsent();
    }

    @Override
    public Items items(String after, Excludes excludes) throws TransferException {
        return inBatches(entries(after, excludes));
    }

    @Override
    public Items itemsToPlan(String after, Excludes excludes) throws TransferException {
        return keepingWalk(entries(after, excludes), after);
    }

    @Override
    public Items itemsToCopy(String after, Excludes excludes, Tally plan) throws TransferException {
        return withPackUploadsAhead(mayReplayWalk(after) ? replayForCopy((_, _) -> {}) : items(after, excludes), after,
                plan);
    }

    @Override
    public Items itemsToCompare(String after, Excludes excludes, Tally copy) throws TransferException {
        return mayReplayForComparison(after, copy)
                ? replayForComparison()
                : inBatchesToCompare(entries(after, excludes));
    }

    private Items entries(String after, Excludes excludes) throws TransferException {
        FolderWalk walk = walk(after, excludes);
        return () -> {
            Optional<Entry> entry = walk.next();
            if (entry.isPresent()) {
                throttle.throwIfStopped();
                return Optional.of(item(entry.get()));
            }
            requireMounted();
            return Optional.empty();
        };
    }

    public FolderWalk walk(String after, Excludes excludes) throws TransferException {
        loadTopFolder();
        try {
            return new FolderWalk(tree, after, excludes, FolderWalk.NAME_BYTES);
        } catch (IOException e) {
            throw new TransferException.Unreachable(unreadable(e));
        }
    }

    private void loadTopFolder() throws TransferException {
        try {
            topFolder = readTopFolder().withoutOversizedAcls();
            plainAttribute = Optional.of(FileAttributes.PLAIN.encode(request.prefix(), topFolder, /* sparse= */ false));
            hasChangeTimes = tree.hasChangeTimes();
        } catch (IOException e) {
            throw new TransferException.Unreachable(unreadable(e));
        }
    }

    public Items inBatches(Items entries) {
        return ItemBatch.group(entries, BATCH_FILES, throttle,
                members -> new FileBatch(this, members, Optional.empty()));
    }

    public Items inBatchesToCompare(Items entries) {
        return request.has(Option.CHECKSUM)
                ? inBatches(entries)
                : ItemBatch.group(entries, BATCH_FILES, members -> new FileBatch(this, members, Optional.empty()));
    }

    /** Returns the batches of a plan, which leave their results in the job's {@link KeptWalk}. */
    public Items keepingWalk(Items entries, String after) {
        kept.begin(/* isWanted= */ after.isEmpty() && !request.has(Option.CHECKSUM));
        Items batches = ItemBatch.group(entries, BATCH_FILES,
                members -> new FileBatch(this, members, Optional.of(kept.nextPart())));
        return () -> batches.next().or(() -> {
            kept.end();
            return Optional.empty();
        });
    }

    public boolean mayReplayWalk(String after) {
        return after.isEmpty() && kept.isUsable();
    }

    public boolean mayReplayForComparison(String after, Tally copy) {
        return after.isEmpty() && kept.isUsableAfter(copy);
    }

    /** @param listed gets the name and the status of each file that is examined again */
    public Items replayForCopy(BiConsumer<String, FileStatus> listed) throws TransferException {
        return replay(/* readsBack= */ true, (found, move) -> {
            listed.accept(found.name(), found.status());
            return itemOf(found, move);
        });
    }

    /** The entries that needed work are compared as they are now, which reveals a change during their copy. */
    public Items replayForComparison() throws TransferException {
        return replay(/* readsBack= */ false, (found, move) -> new KeptEntry(this, found, move));
    }

    private Items replay(boolean readsBack, BiFunction<Entry.Found, Optional<Tally.Effect>, Item> itemOf)
            throws TransferException {
        requireMounted();
        loadTopFolder();
        return kept.replay(readsBack, itemOf, readsBack ? this::inBatches : this::inBatchesToExamine);
    }

    private Items inBatchesToExamine(Items entries) {
        return ItemBatch.group(entries, BATCH_FILES, members -> new KeptEntry.Batch(this, members));
    }

    public Items withPackUploadsAhead(Items batches, String after, Tally plan) {
        return direct.findMoves(plan).isEmpty() ? batches : new PacksAhead(batches, after, direct, plan);
    }

    @Override
    public List<Notice> describePlan(Tally plan) {
        return Stream.concat(direct.describePlan(plan).stream(), describeComparison(plan).stream()).toList();
    }

    /** Says what the plan cannot know about the files that seem unchanged. */
    public List<Notice> describeComparison(Tally plan) {
        List<Notice> notices = new ArrayList<>();
        if (touched.sum() > 0) {
            notices.add(new Notice(Plural.count(touched.sum(), "unchanged file", "has", "have")
                    + " a new change time. The job reads each, and copies it if its contents differ.", false));
        }
        if (plan.get(Tally.Count.UNCHANGED).objects() > 0 && !request.has(Option.CHECKSUM) && !hasChangeTimes) {
            notices.add(new Notice("SMB gives no reliable change times, so a rewrite that keeps a file's size and"
                    + " modification time goes unnoticed. Add --checksum to compare contents.", false));
        }
        return notices;
    }

    /** Fails the attempt if the share is unmounted, instead of reporting each file as a failure. */
    public void requireMounted() throws TransferException {
        tree.requireReachable();
        Mounts.require(request.offload().map(TransferRequest.Offload::mounts).orElse(List.of()));
    }

    private Item item(Entry entry) throws TransferException {
        return switch (entry) {
            case Entry.LeftOut(String name, Kind kind, String detail) -> {
                requireMounted();
                yield new Skipped(name, kind, detail);
            }
            case Entry.Found found when found.status().type() == FileStatus.FOLDER && !found.emptyFolder()
                    && bucket.key(found.name()).isPresent()
                    && !request.has(Option.ALL_FOLDERS) && !guardsMoreThanTopFolder(found.status()) ->
                new OptionalFolder(new ImportedFile(this, found, bucket.key(found.name()).orElseThrow(),
                        Optional.empty()));
            case Entry.Found found -> itemOf(found, Optional.empty());
        };
    }

    /** An export would open such a folder to more users, unless it has an object. */
    private boolean guardsMoreThanTopFolder(FileStatus subfolder) {
        TopFolder top = topFolder;
        boolean restricted = (subfolder.mode() & TopFolder.READ_AND_SEARCH) != TopFolder.READ_AND_SEARCH;
        return (top.mode() & ~subfolder.mode() & TopFolder.READ_AND_SEARCH) != 0
                || (restricted && (subfolder.uid() != top.uid() || subfolder.gid() != top.gid()
                        || !top.acls().isEmpty()));
    }

    /** Returns the item that stores an entry as an object: locally, or by the move for which an offload selected it. */
    public Item itemOf(Entry.Found found, Optional<Tally.Effect> offloadMove) {
        return bucket.key(found.name())
                .<Item>map(key -> writer.tooLargeReason(found.status().length())
                        .<Item>map(why -> new Skipped(found.name(), Kind.TOO_LARGE, why))
                        .orElseGet(() -> new ImportedFile(this, found, key, offloadMove)))
                .orElseGet(() -> new Skipped(found.name(), Kind.BAD_NAME,
                        "a key has at most " + ObjectKey.MAX_BYTES + " bytes"));
    }

    @Override
    public List<Notice> planNotices() {
        List<Notice> notices = new ArrayList<>(forecast.notices());
        reads.findDoubt().ifPresent(
                doubt -> notices.add(new Notice("The share's access times may mislead object.idle: " + doubt, false)));
        return notices;
    }

    @Override
    public boolean plansInOnePass() {
        return forecast.plansInOnePass();
    }

    @Override
    public void finishComparison(Tally compared) throws TransferException, ObjectStoreException {
        if (omitsTopFolderAcl()) {
            compared.report(Kind.ACL, ".", "the top folder's ACL exceeds about 1,500 bytes");
        }
        bucket.countExtra(compared, name -> {
            // A clash among the objects of other clients is no fault of this import.
            if (compared.findings().size() < MAX_CLASHES && name.indexOf('\0') < 0
                    && !("/" + name + "/").contains("/../")
                    && tree.exists(name)) {
                compared.report(Kind.DIFFERENT, name, "the bucket has a file and a folder of this name, and an export"
                        + " cannot write both; rename or delete the older one in the bucket");
            }
        });
    }
}
