package io.spillway.transfer.job;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Hardware;
import io.spillway.line.pace.Throttle;
import io.spillway.line.pace.Ticker;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.Finding;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.bucket.Bucket;
import io.spillway.transfer.bucket.ReadBack;
import io.spillway.transfer.export.FolderExport;
import io.spillway.transfer.folder.AllowedFolders;
import io.spillway.transfer.job.TransferJob.Phase;
import io.spillway.transfer.job.TransferJob.Progress;
import io.spillway.transfer.job.TransferJob.Survey;

/**
 * Runs an export on the caller's thread, for a command that has no appliance. It makes no plan and stores no job, and
 * reports an object that cannot be read now instead of waiting for it. A repeated run copies only what is missing.
 */
public final class ForegroundExport {
    private static final int THREADS = 32;
    private static final Duration POLL = Duration.ofMillis(200);

    private final TransferRequest request;
    private final FolderExport export;
    private final Throttle throttle = new Throttle(Ticker.SYSTEM);
    private final InstantSource clock;
    private final Excludes excludes;
    private final List<Finding> findings = new ArrayList<>();

    /** @param findings the first {@link JobStore#MAX_LISTED} of each kind and phase */
    public record Result(TransferJob job, List<Finding> findings) {}

    /** If the request's prefix names an object and no folder, that one file is exported. */
    public ForegroundExport(TransferRequest request, TransferRequest.Folder folder, AllowedFolders allowed,
            ObjectStore store, BatchReads reads, InstantSource clock) throws ObjectStoreException {
        this.request = request;
        this.clock = clock;
        excludes = request.newExcludes();
        String key = request.prefix().replaceFirst("/$", "");
        String name = key.substring(key.lastIndexOf('/') + 1);
        TransferRequest parent = request.withPrefix(key.substring(0, key.length() - name.length()));
        Bucket above = openBucket(parent, store, reads);
        Optional<ObjectKey> file = name.isEmpty() || above.hasFolder(name) ? Optional.empty() : above.key(name);
        export = file.isPresent() && above.current(file.get()).isPresent()
                ? new FolderExport(parent, name, folder, allowed, above, throttle)
                : new FolderExport(request, "", folder, allowed, openBucket(request, store, reads), throttle);
    }

    /** Whatever cannot be read counts as lost, because nothing would repair it while the command waits. */
    private Bucket openBucket(TransferRequest of, ObjectStore store, BatchReads reads) {
        return new Bucket(store, reads, of,
                (_, objects) -> objects.stream().map(ObjectStat::version).collect(Collectors.toSet()),
                new ReadBack(store, reads, of, "", 0, throttle));
    }

    /** @param copied is told the amount that is done so far */
    public Result run(Consumer<Tally.Amount> copied)
            throws TransferException, ObjectStoreException, InterruptedException {
        Instant begun = clock.instant();
        var survey = new Survey(export.check(), export.freeBytes(), 0);
        export.prepare();
        Tally copy = runPhase(Transfer.Item::copy, copied);
        Tally compared = runPhase(Transfer.Item::compare, _ -> {});
        var progress = new Progress(Phase.COMPARE, "", survey.withNotices(excludes.unmatched()),
                Map.of(Phase.COPY, copy, Phase.COMPARE, compared), Duration.ZERO, 0);
        return new Result(new TransferJob("", request, begun, JobState.DONE, 0, progress, Optional.empty(),
                Optional.of(clock.instant())), findings);
    }

    private Tally runPhase(OrderedPool.Step step, Consumer<Tally.Amount> done)
            throws TransferException, ObjectStoreException, InterruptedException {
        Transfer.Items items = export.items("", excludes);
        Tally sum = new Tally();
        Map<Finding.Kind, Integer> listed = new EnumMap<>(Finding.Kind.class);
        try (OrderedPool pool = new OrderedPool(THREADS, Optional.of(new PoolSizer(Hardware.detect().cores(), THREADS)),
                step)) {
            try {
                pool.processAll(items, POLL, result -> {
                    sum.addAll(result.tally());
                    result.tally().findings().stream()
                            .filter(finding -> listed.merge(finding.kind(), 1, Integer::sum) <= JobStore.MAX_LISTED)
                            .forEach(findings::add);
                }, () -> done.accept(sum.get(Tally.Count.TOTAL)));
            } catch (InterruptedException e) {
                // Closing the pool waits for the files in flight.
                throttle.stop();
                throw e;
            }
        }
        return sum;
    }
}
