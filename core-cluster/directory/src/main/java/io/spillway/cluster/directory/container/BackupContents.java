package io.spillway.cluster.directory.container;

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
import io.spillway.cluster.directory.sqlite.Database;

/** Reads a bucket's metadata backup for salvage. Thread-safe. */
public final class BackupContents implements AutoCloseable {
    private static final int PAGE = 500;
    private static final byte[] FIRST = new byte[0];

    private final ContainerFile open;
    private final Database file;

    public BackupContents(Path backup, ContainerRef bucket) {
        open = ContainerFile.open(backup, bucket);
        file = Database.openToRead(backup, ContainerSchema.FORMAT);
    }

    /** @param stamp orders the versions of a key */
    public record Listed(ObjectKey key, VersionId version, long stamp, boolean expired) {}

    /** Reports all versions and delete markers. */
    public synchronized void list(Consumer<Listed> found) {
        Function<VersionRow, Listed> live = row -> new Listed(row.key(), row.version(),
                row.current() ? Long.MAX_VALUE - 1 : row.value().stamp(), false);
        rows((key, id) -> VersionTable.behind(file, key, id, PAGE)).map(live).forEach(found);
        rows((_, id) -> FormerTable.behind(file, id, PAGE)).map(live).forEach(found);
        rows((_, id) -> ExpiredTable.behind(file, id, PAGE)).map(row -> new Listed(row.key(), row.version(), 0, true))
                .forEach(found);
    }

    private static Stream<VersionRow> rows(BiFunction<byte[], byte[], List<VersionRow>> after) {
        return Stream.iterate(after.apply(FIRST, FIRST), page -> !page.isEmpty(),
                page -> after.apply(page.getLast().utf8(), page.getLast().raw())).flatMap(List::stream);
    }

    public synchronized <T> T read(Function<ContainerReads, T> reads) {
        return open.read(reads);
    }

    /** Returns the write ID of each metachunk of a version, in order. */
    public synchronized List<String> writes(VersionId version) {
        return file.all("SELECT lower(hex(write)) FROM metachunk WHERE owner=? ORDER BY idx", row -> row.text(1),
                Ids.raw(version));
    }

    public synchronized Optional<ObjectLock.Settings> locking() {
        return open.locking();
    }

    /** Whether the backup knows what became of a write: it is in a version, deleted or abandoned. Parts of open uploads are undecided. */
    public synchronized boolean hasDecided(WriteId write, Optional<UploadId> upload) {
        WriteState state = WriteTable.state(file, write);
        return (state == WriteState.COMMITTED || state == WriteState.ABANDONED)
                && upload.flatMap(id -> UploadTable.find(file, id)).filter(found -> found.completed().isEmpty())
                        .isEmpty();
    }

    /** The remote objects that the bucket owned, by pages. */
    public Iterable<List<RemoteObject>> remoteObjects() {
        return () -> Stream.iterate(packs(0), page -> !page.isEmpty(), page -> packs(page.getLast().id()))
                .map(page -> page.stream().map(PackTable.Stored::object).toList()).iterator();
    }

    private synchronized List<PackTable.Stored> packs(long after) {
        return PackTable.behind(file, after, PAGE);
    }

    @Override
    public synchronized void close() {
        file.close();
        open.close();
    }
}
