package io.spillway.share.free;

import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.state.TypedTable;
import io.spillway.transfer.Tally.Amount;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The files that were deleted from each share and not put back. The totals outlast the history of the jobs. */
public final class FreedSpace {
    /** A job that repeats its last step after a crash is among this many, and is not counted twice. */
    private static final int REMEMBERED_JOBS = 40;

    private final TypedTable<Row> rows;

    public record Row(ContainerName bucket, String folder, Amount freed, List<String> countedJobs) {}

    public FreedSpace(StateStore state) {
        rows = RowLayout.FREED_SPACE.<Row>ofFields(
                (id, row) -> new Row(new ContainerName(id.substring(0, id.indexOf('/'))), row.text("folder"),
                        new Amount(row.number("files"), row.number("bytes")), List.of(row.text("jobs").split(","))),
                row -> List.of(row.folder, row.freed.objects(), row.freed.bytes(), String.join(",", row.countedJobs)))
                .in(state);
    }

    public Collection<Row> list() {
        return rows.all().values();
    }

    /** Records that a job has copied files from the bucket back to their share. */
    public void subtract(String job, ContainerName bucket, String folder, Amount amount) throws ObjectStoreException {
        add(job, bucket, folder, new Amount(-amount.objects(), -amount.bytes()));
    }

    /** Records files whose entries in the ledger were just closed, which happens once. */
    public synchronized void subtractClosed(ContainerName bucket, String folder, Amount amount)
            throws ObjectStoreException {
        Row before = amount.objects() == 0 ? null : rows.find(idOf(bucket, folder)).orElse(null);
        if (before != null) {
            rows.put(idOf(bucket, folder), new Row(bucket, folder,
                    new Amount(Math.max(0, before.freed.objects() - amount.objects()),
                            Math.max(0, before.freed.bytes() - amount.bytes())),
                    before.countedJobs));
        }
    }

    /** Records a share before its first file moves, so that a restored appliance knows where files may be waiting. */
    synchronized void register(ContainerName bucket, String folder) throws ObjectStoreException {
        if (!rows.contains(idOf(bucket, folder))) {
            rows.put(idOf(bucket, folder), new Row(bucket, folder, Amount.NONE, List.of()));
        }
    }

    /** Adds a share's totals to those of its new address. */
    synchronized void move(Row from, String address) throws ObjectStoreException {
        register(from.bucket, address);
        add(idOf(from.bucket, from.folder), from.bucket, address, from.freed);
        rows.delete(idOf(from.bucket, from.folder));
    }

    private static String idOf(ContainerName bucket, String folder) {
        return bucket + "/" + UUID.nameUUIDFromBytes(folder.getBytes(UTF_8));
    }

    synchronized void add(String job, ContainerName bucket, String folder, Amount amount) throws ObjectStoreException {
        String id = idOf(bucket, folder);
        Row before = rows.find(id).orElse(new Row(bucket, folder, Amount.NONE, List.of()));
        Amount sum = before.freed.plus(amount);
        var freed = new Amount(Math.max(0, sum.objects()), Math.max(0, sum.bytes()));
        if (!before.countedJobs.contains(job) && !freed.equals(before.freed)) {
            rows.put(id, new Row(bucket, folder, freed,
                    Stream.concat(Stream.of(job), before.countedJobs.stream()).limit(REMEMBERED_JOBS).toList()));
        }
    }
}
