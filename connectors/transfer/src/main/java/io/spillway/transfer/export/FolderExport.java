package io.spillway.transfer.export;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.BucketAsOf;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.ItemBatch;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.Transfer.Item;
import io.spillway.transfer.Transfer.Items;
import io.spillway.transfer.Transfer.Notice;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.TransferRequest.Folder;
import io.spillway.transfer.TransferRequest.Option;
import io.spillway.transfer.bucket.Bucket;
import io.spillway.transfer.folder.AllowedFolders;
import io.spillway.transfer.folder.FileAttributes;
import io.spillway.transfer.folder.FileMetadata;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.TopFolder;

/**
 * Copies the objects of a bucket, as they are or as they were, into a folder, with their times, modes and owners.
 * Deletes nothing there.
 */
public final class FolderExport implements Transfer {
    static final int BATCH_FILES = 256;
    /** The findings at the end of a job are stored in one step. Further ones are only counted. */
    private static final int MAX_NAMED_KEYS = 100;

    final TransferRequest request;
    private final String selectedPath;
    final Folder folder;
    private final AllowedFolders allowed;
    final Bucket bucket;
    final Throttle throttle;
    private final FetchBudget memory = new FetchBudget();

    /** @param selectedPath the only file or folder below the prefix to write; empty for all */
    public FolderExport(TransferRequest request, String selectedPath, Folder folder, AllowedFolders allowed,
            Bucket bucket, Throttle throttle) {
        this.selectedPath = selectedPath;
        this.request = request;
        this.folder = folder;
        this.allowed = allowed;
        this.bucket = bucket;
        this.throttle = throttle;
    }

    @Override
    public List<Notice> check() throws TransferException, ObjectStoreException {
        Destination.requireWritable(allowed.open(folder));
        boolean empty = new ExportListing(bucket, request, selectedPath, "").nextPage().isEmpty();
        List<Notice> notices = new ArrayList<>();
        if (bucket.past().isPresent()) {
            notices.add(describeMoment(bucket.past().get()));
        }
        if (empty) {
            notices.add(new Notice(request.source() + request.asOf().map(moment -> " had no objects at " + moment)
                    .orElse(" has no objects") + ". Check the name; a prefix names a folder, not an object.", true));
        }
        return notices;
    }

    private static Notice describeMoment(BucketAsOf past) throws ObjectStoreException {
        return new Notice("The objects are those of " + past.moment() + (past.requireCovered().logged()
                ? ", from the bucket's history."
                : ", from the bucket's versions."), false);
    }

    @Override
    public OptionalLong readExternalFreeBytes() throws TransferException {
        return OptionalLong.of(freeBytes());
    }

    public long freeBytes() throws TransferException {
        return Destination.readFreeBytes(allowed.open(folder));
    }

    private TransferException unreachable(IOException e) {
        return Destination.failure(FileNames.path(folder.path()), e);
    }

    @Override
    public void prepare() throws TransferException, ObjectStoreException {
        Optional<TopFolder> top = request.has(Option.NEW_FOLDER) && !request.has(Option.KEEP_FOLDER_MODE)
                ? findTopFolder("")
                : Optional.empty();
        try (OpenFolder root = OpenFolder.open(allowed.open(folder))) {
            if (top.isPresent() && FolderGuards.isEmpty(root.path())) {
                ExportedAttributes.applyTopFolder(root.handle(), top.get());
            }
        } catch (IOException e) {
            throw unreachable(e);
        }
    }

    /** Returns the top folder of an import into this relative folder, as the first object in it records it. */
    Optional<TopFolder> findTopFolder(String relative) throws ObjectStoreException {
        String prefix = request.prefix() + relative;
        return bucket.firstBelow(prefix).flatMap(FileAttributes::storedIn).flatMap(FileAttributes::topFolder)
                .filter(top -> top.depth() == TopFolder.depthOf(prefix));
    }

    private FolderGuards createGuards(Path root) throws IOException, ObjectStoreException {
        List<TopFolder> ancestors = new ArrayList<>();
        String prefix = request.prefix();
        for (int slash = prefix.indexOf('/'); slash >= 0; slash = prefix.indexOf('/', slash + 1)) {
            bucket.current(new ObjectKey(prefix.substring(0, slash + 1))).flatMap(FolderExport::permissionsOf)
                    .ifPresent(ancestors::add);
        }
        return new FolderGuards(root, prefix, ancestors,
                request.has(Option.KEEP_FOLDER_MODE) ? FolderGuards.RootPolicy.KEEP : FolderGuards.RootPolicy.of(root));
    }

    /** The mode in the user metadata already grants no more than the folder's ACL. */
    private static Optional<TopFolder> permissionsOf(ObjectStat folder) {
        FileMetadata metadata = FileMetadata.read(folder.attributes().metadata(), /* folder= */ true);
        return metadata.mode()
                .map(mode -> new TopFolder(0, mode & 0777, metadata.uid().orElse(-1), metadata.gid().orElse(-1),
                        Map.of()))
                .or(() -> FileAttributes.storedIn(folder).map(_ -> TopFolder.UNKNOWN));
    }

    @Override
    public Items items(String after, Excludes excludes) throws TransferException, ObjectStoreException {
        Path root = allowed.open(folder);
        Destination destination;
        try {
            destination = new Destination(root, allowed.ownFolders(), request.source(), bucket::find, Optional.empty(),
                    createGuards(root), request.has(Option.NEW_FOLDER) ? 0700 : 0777);
        } catch (IOException e) {
            throw unreachable(e);
        }
        Items objects = new Items() {
            private final Deque<Item> page = new ArrayDeque<>();
            private final ExportListing listing = new ExportListing(bucket, request, selectedPath, after);

            @Override
            public Optional<Item> next() throws TransferException, ObjectStoreException {
                while (page.isEmpty() && listing.hasNext()) {
                    throttle.throwIfStopped();
                    // An unmounted share must not be replaced by files in its mount point.
                    Path _ = allowed.open(folder);
                    itemsOf(listing, destination).filter(item -> !excludes.matches(item.name())).forEach(page::add);
                }
                return Optional.ofNullable(page.poll());
            }
        };
        return ItemBatch.group(objects, BATCH_FILES, throttle, members -> new Batch(members, destination));
    }

    private Stream<Item> itemsOf(ExportListing listing, Destination destination) throws ObjectStoreException {
        return listing.nextPage().entrySet().stream()
                .map(entry -> entry.getValue().map(object -> itemOf(object, destination))
                        .orElseGet(() -> new Skipped(nameOf(entry.getKey()), Kind.GONE, "")));
    }

    private String nameOf(ObjectKey key) {
        return key.value().substring(request.prefix().length());
    }

    private Item itemOf(ObjectStat object, Destination destination) {
        String name = nameOf(object.ref().key());
        return ExportedFile.invalidPathReason(name, object.size())
                .<Item>map(why -> new Skipped(name, Kind.BAD_NAME, why))
                .orElseGet(() -> new ExportItem(this, name, object, destination));
    }

    @Override
    public void finishComparison(Tally compared) throws TransferException, ObjectStoreException {
        if (bucket.past().isPresent() && !bucket.past().get().requireCovered().logged()) {
            reportMaybeDeleted(compared);
        }
    }

    private void reportMaybeDeleted(Tally compared) throws ObjectStoreException {
        Excludes excludes = new Excludes(request.excludes());
        for (Optional<String> after = Optional.of(request.prefix()); after.isPresent();) {
            throttle.throwIfStopped();
            BucketAsOf.Page page = bucket.list(after.get());
            for (ObjectKey key : page.maybeDeleted()) {
                String name = key.value().substring(request.prefix().length());
                if (excludes.matches(name)) {
                    continue;
                }
                if (compared.findings().size() < MAX_NAMED_KEYS) {
                    compared.report(Kind.MAYBE_DELETED, name, "");
                } else {
                    compared.add(Kind.MAYBE_DELETED, 1);
                }
            }
            after = page.next();
        }
    }

    /** Objects that share their requests to a target, and their syncs. */
    private final class Batch extends ItemBatch {
        private final List<ExportItem> objects = members(ExportItem.class);
        private final Destination destination;

        Batch(List<Item> members, Destination destination) {
            super(members, throttle);
            this.destination = destination;
        }

        @Override
        protected void lookUp() {
            Map<Path, Boolean> realFolders = new HashMap<>();
            objects.forEach(object -> object.realFolders = realFolders);
        }

        @Override
        protected void copyTogether() throws ObjectStoreException {
            Map<ExportItem, ExportedFile> wanted = new LinkedHashMap<>();
            for (ExportItem object : objects) {
                object.fileToWrite().ifPresent(file -> wanted.put(object, file));
            }
            if (wanted.isEmpty()) {
                lookUp();
                return;
            }
            try (ExportWriter writer = new ExportWriter(destination, wanted.size())) {
                Map<ExportItem, Boolean> owned = fetchAndWrite(wanted, writer);
                writer.publish(!request.has(Option.OVERWRITE));
                wanted.forEach((object, file) -> object.written = Optional.ofNullable(owned.get(object))
                        .map(hasOwner -> new ExportItem.WriteResult(file, object.bytes(), hasOwner)));
            } catch (IOException _) {
                // A file may be renamed but not durable, so each is rewritten individually.
                wanted.keySet().forEach(object -> object.inDoubt = true);
            } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable _) {
                // The individual reads will identify the object that is damaged or lost, or wait for its target.
            }
            lookUp();
        }

        /** Returns, for each object that was written, whether its owner could be set. */
        private Map<ExportItem, Boolean> fetchAndWrite(Map<ExportItem, ExportedFile> wanted, ExportWriter writer)
                throws ObjectStoreException {
            List<Map.Entry<ExportItem, ExportedFile>> files = List.copyOf(wanted.entrySet());
            Map<ExportItem, Boolean> owned = new HashMap<>();
            memory.fetch(bucket, wanted.keySet().stream().map(object -> object.listed).toList(), throttle,
                    (index, content) -> owned.put(files.get(index).getKey(),
                            writer.write(files.get(index).getValue(), content, throttle)));
            return owned;
        }
    }
}
