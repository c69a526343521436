package io.spillway.replication.failover;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.verdict.Depth;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Section.Standing;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.settings.SettingsReplica;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.BucketDrill;
import io.spillway.replication.status.DrillReport;
import io.spillway.replication.stream.ChangeSender;

/**
 * Verifies that the secondary could become primary, without interrupting replication. It writes to copies of the bucket
 * files, and checks objects in turn against the primary's checksums.
 */
public final class FailoverDrill {

    /** The buckets share this time for their reads, which may come from a distant target. */
    private static final Duration READING_TIME = Duration.ofMinutes(2);

    private final SiteContext siteContext;
    private final SiteDirectory directory;
    private final SettingsReplica settings;
    private final Executor threads;
    /** The drills that the primary is waiting for, by number. It polls each several times a second. */
    private final Cache<Long, CompletableFuture<DrillReport>> requested = Caffeine.newBuilder()
            .expireAfterAccess(Duration.ofMinutes(5)).build();

    public FailoverDrill(SiteContext siteContext, SettingsReplica settings, Executor threads) {
        this.settings = settings;
        this.siteContext = siteContext;
        this.directory = siteContext.directory();
        this.threads = threads;
    }

    /**
     * Starts the requested drill if its number is new. Returns its report, or empty while it runs.
     *
     * @throws CompletionException if it has failed
     */
    public Optional<DrillReport> startOrPoll(Message.BeginDrill request, Instant recoveryPoint) {
        CompletableFuture<DrillReport> report = requested.get(request.number(), _ -> CompletableFuture.supplyAsync(
                () -> request.knownLosses().orElse(false)
                        ? reportLosses(recoveryPoint, request.depth().orElse(Depth.LISTING))
                        : run(recoveryPoint, request.depth().orElse(Depth.SAMPLE)),
                threads));
        return report.isDone() ? Optional.of(report.join()) : Optional.empty();
    }

    private DrillReport reportLosses(Instant recoveryPoint, Depth depth) {
        Instant begun = siteContext.clock().instant();
        List<ContainerEntry> containers = siteContext.containers();
        List<BucketDrill> buckets = containers.stream().map(bucket -> readBucket(bucket, depth, containers.size(),
                /* tried= */ false, siteContext.findLost(bucket).stream().toList())).toList();
        return new DrillReport(begun, recoveryPoint, Duration.between(begun, siteContext.clock().instant()), 0, buckets,
                Optional.empty(), Optional.empty());
    }

    public DrillReport run(Instant recoveryPoint, Depth depth) {
        Instant begun = siteContext.clock().instant();
        List<ContainerEntry> containers = siteContext.containers();
        List<BucketDrill> buckets = containers.stream()
                .map(bucket -> drillBucket(bucket, depth, containers.size()))
                .sorted(Comparator.comparing(BucketDrill::name)).toList();
        try {
            DrillTurn.retainCursorsOf(siteContext, containers);
        } catch (ObjectStoreException _) {
            // The next drill removes them.
        }
        List<String> problems = Stream
                .concat(settings.drill().stream(), new WithheldShreds(siteContext).problem().stream()).toList();
        return new DrillReport(begun, recoveryPoint, Duration.between(begun, siteContext.clock().instant()),
                (int) siteContext.keys().list().stream().filter(key -> siteContext.namespace().contains(key.account()))
                        .count(),
                buckets, Optional.of(problems),
                Optional.of(containers.stream()
                        .filter(bucket -> !siteContext.selector().isGoverned(bucket.account(), bucket.name()))
                        .map(bucket -> bucket.name().value()).toList()));
    }

    private BucketDrill drillBucket(ContainerEntry container, Depth depth, int buckets) {
        DirectoryStream stream = directory.stream();
        List<String> problems = new ArrayList<>();
        boolean takesWrites = false;
        try {
            Standing standing = stream.replicationState(container.ref());
            if (!standing.whole() && !stream.isWriting(container.ref())) {
                problems.add("it is not fully replicated, and would be read-only");
            }
            if (standing.late() > 0) {
                problems.add(standing.late() + " objects have not arrived; spillway site status names them");
            }
            if (!stream.isReplicaRetained(container.ref(), ChangeSender.FOLLOWER)) {
                siteContext.node().arriving().refusalOfWrites(container)
                        .ifPresent(why -> problems.add("it would refuse writes: " + why));
            }

            takesWrites = !stream.isReplicaRetained(container.ref(), ChangeSender.FOLLOWER);
            if (takesWrites) {
                stream.rehearseFailover(container.ref());
            }
            if (problems.isEmpty()) {
                siteContext.targets().findUnreadable(
                        new Candidates.ContainerEntry(container.ref(), container.account(), container.name()))
                        .ifPresent(problems::add);
            }
        } catch (ObjectStoreException | IOException e) {
            problems.add(String.valueOf(e.getMessage()));
        }
        return readBucket(container, depth, buckets, takesWrites, problems);
    }

    /** @param found the problems that other checks of the bucket have found */
    private BucketDrill readBucket(ContainerEntry bucket, Depth depth, int buckets, boolean tried, List<String> found) {
        String name = bucket.name().value();
        if (depth == Depth.LISTING) {
            return new BucketDrill(name, tried, 0, 0, found, Optional.empty());
        }
        List<String> problems = new ArrayList<>(found);
        try {
            var turn = new DrillTurn(siteContext, bucket, depth,
                    siteContext.clock().instant().plus(READING_TIME.dividedBy(buckets))).read();
            problems.addAll(turn.problems());
            return new BucketDrill(name, tried, turn.read(), turn.bytes(), problems, Optional.of(
                    Math.max(directory.usage(bucket.ref()).objects(), turn.splitsObject() ? turn.read() + 1 : 0)));
        } catch (ObjectStoreException e) {
            problems.add(String.valueOf(e.getMessage()));
            return new BucketDrill(name, tried, 0, 0, problems.stream().distinct().toList(), Optional.of(0L));
        }
    }
}
