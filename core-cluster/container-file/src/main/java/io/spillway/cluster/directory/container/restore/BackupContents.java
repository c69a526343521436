package io.spillway.cluster.directory.container.restore;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.ContainerRows.WriteState;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.container.ContainerFile;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.container.location.PackTable;
import io.spillway.cluster.directory.container.location.WriteTable;
import io.spillway.cluster.directory.container.object.UploadTable;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.version.ExpiredTable;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;

/** Reads a bucket's metadata backup for salvage. Thread-safe. */
public final class BackupContents implements AutoCloseable {
    private static final int PAGE_SIZE = 500;
    private static final byte[] LOWEST_KEY = new byte[0];

    private final ContainerFile openFile;
    private final Database file;

    public BackupContents(Path backup, ContainerRef bucket) {
        openFile = ContainerFile.open(backup, bucket);
        file = Database.openToRead(backup, ContainerSchema.FORMAT);
    }

    /** @param stamp orders the versions of a key */
    public record ListedVersion(ObjectKey key, VersionId version, long stamp, boolean expired) {}

    /** Reports all versions and delete markers. */
    public synchronized void list(Consumer<ListedVersion> found) {
        Function<VersionRow, ListedVersion> live = row -> new ListedVersion(row.key(), row.version(),
                row.isCurrent() ? Long.MAX_VALUE - 1 : row.value().stamp(), false);
        streamVersionRows((key, id) -> VersionTable.listAfter(file, key, id, PAGE_SIZE)).map(live).forEach(found);
        streamVersionRows((_, id) -> NoncurrentTable.listAfter(file, id, PAGE_SIZE)).map(live).forEach(found);
        streamVersionRows((_, id) -> ExpiredTable.listAfter(file, id, PAGE_SIZE))
                .map(row -> new ListedVersion(row.key(),
                        row.version(), 0, true))
                .forEach(found);
    }

    private static Stream<VersionRow> streamVersionRows(BiFunction<byte[], byte[], List<VersionRow>> after) {
        return Stream.iterate(after.apply(LOWEST_KEY, LOWEST_KEY), page -> !page.isEmpty(),
                page -> after.apply(page.getLast().keyBytes(), page.getLast().rawId())).flatMap(List::stream);
    }

    public synchronized <T> T read(Function<ContainerReads, T> reads) {
        return openFile.read(reads);
    }

    /** Returns the write ID of each metachunk of a version, in order. */
    public synchronized List<String> writeIds(VersionId version) {
        return file.queryAll("SELECT lower(hex(write)) FROM metachunk WHERE owner=? ORDER BY idx", row -> row.text(1),
                Ids.toBytes(version));
    }

    public synchronized Optional<ObjectLock.Settings> locking() {
        return openFile.locking();
    }

    /**
     * Whether the backup knows what became of a write: it is in a version, deleted or abandoned. Parts of open uploads
     * are undecided.
     */
    public synchronized boolean isWriteResolved(WriteId write, Optional<UploadId> upload) {
        WriteState state = WriteTable.state(file, write);
        return (state == WriteState.COMMITTED || state == WriteState.ABANDONED)
                && upload.flatMap(id -> UploadTable.find(file, id)).filter(found -> found.completed().isEmpty())
                        .isEmpty();
    }

    /** The remote objects that the bucket owned, by pages. */
    public Iterable<List<RemoteObject>> remoteObjects() {
        return () -> Stream
                .iterate(listPacksAfter(0), page -> !page.isEmpty(), page -> listPacksAfter(page.getLast().id()))
                .map(page -> page.stream().map(PackTable.PackRow::object).toList()).iterator();
    }

    private synchronized List<PackTable.PackRow> listPacksAfter(long after) {
        return PackTable.listAfter(file, after, PAGE_SIZE);
    }

    @Override
    public synchronized void close() {
        file.close();
        openFile.close();
    }
}
