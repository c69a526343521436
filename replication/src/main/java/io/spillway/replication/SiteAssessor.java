package io.spillway.replication;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.Check;
import io.spillway.cluster.api.verdict.Depth;
import io.spillway.cluster.api.verdict.Result;
import io.spillway.cluster.api.verdict.SiteClaims;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.failover.SiteRoles;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.site.Intervals;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.BucketDrill;
import io.spillway.replication.status.Coverage;
import io.spillway.replication.status.DrillReport;
import io.spillway.replication.status.SettingDifference;
import io.spillway.replication.status.VerificationReport;
import io.spillway.replication.stream.AnnouncedCoverage;
import io.spillway.replication.stream.BlockedBuckets;
import io.spillway.replication.stream.BucketAnnouncer;
import io.spillway.replication.stream.BucketStreams;
import io.spillway.replication.stream.ChangeSender;
import io.spillway.replication.stream.ReplicatedBuckets;
import io.spillway.replication.stream.Replicator;

/** Judges drills, verifications and promotions, by the same checks at both sites. */
final class SiteAssessor {
    private static final String REFUSAL = "the roles were not changed: ";
    private static final String NOT_ANNOUNCED = "the primary has not told this site yet which buckets it has";

    private final SiteContext context;
    private final DirectoryStream stream;
    private final SiteRoles roles;
    private final ReplicatedBuckets selection;
    private final BucketStreams streams;
    private final BucketAnnouncer announcer;
    private final AnnouncedCoverage announced;

    SiteAssessor(SiteContext context, SiteRoles roles, ReplicatedBuckets selection, BucketStreams streams,
            BucketAnnouncer announcer, AnnouncedCoverage announced) {
        this.context = context;
        this.stream = context.directory().stream();
        this.roles = roles;
        this.selection = selection;
        this.streams = streams;
        this.announcer = announcer;
        this.announced = announced;
    }

    /** Returns what the primary has last announced, whichever site that is. */
    Optional<Coverage> coverage(Site site) {
        return site.role() == Role.FOLLOWS ? announced.since(site.epoch()) : announcer.coverage();
    }

    /** Like {@link #coverage}, but waits for the announcement that follows a pairing or a change of roles. */
    Optional<Coverage> awaitCoverage(Site site) {
        awaitBriefly(() -> coverage(site).isPresent());
        return coverage(site);
    }

    private void awaitBriefly(BooleanSupplier condition) {
        long end = System.nanoTime() + SiteRoles.PEER_PROBE_TIMEOUT.toNanos();
        boolean waiting = true;
        while (waiting && !condition.getAsBoolean() && System.nanoTime() - end < 0) {
            waiting = Waits.sleep(Intervals.POLL);
        }
    }

    /** Adds to the secondary's report what only a comparison of the sites shows. */
    DrillReport complete(DrillReport drill, List<SettingDifference> differences) throws IOException {
        Set<String> governed = Set.copyOf(awaitCoverage(roles.site()).map(Coverage::governed).orElse(List.of()));
        return drill.withProblems(blocking(differences).stream())
                .withProblems(drill.ungoverned().orElse(List.of()).stream().filter(governed::contains).map(
                        name -> "bucket " + name
                                + " has no policy at the secondary; see: spillway site settings list"));
    }

    /** @param drill a report that {@link #complete} has returned */
    Assessment assessDrill(DrillReport drill, Depth depth) throws IOException {
        Site site = roles.site();
        List<String> replicated = replicatedBuckets(site);
        Set<String> tried = drill.buckets().stream().filter(BucketDrill::tried).map(BucketDrill::name)
                .collect(Collectors.toSet());
        Assessment assessment = assessScope(SiteClaims.FAILOVER_READY.assess(drill.at()), site, replicated.size())
                .examined(SiteClaims.SETTINGS_WORK, 1, drill.problems().orElse(List.of()))
                .examined(SiteClaims.BUCKETS_WORK, replicated.size(), drill.buckets().stream()
                        .flatMap(bucket -> bucket.problems().stream().map(problem -> bucket.name() + ": " + problem))
                        .toList())
                .with(SiteClaims.OBJECTS_READ, describeSample(drill, depth));
        List<String> untried = replicated.stream().filter(name -> !tried.contains(name)).toList();
        if (!untried.isEmpty()) {
            assessment = assessment.unknown(SiteClaims.BUCKETS_WORK,
                    "the secondary has not tried " + describeBuckets(untried) + "; run the drill again");
        }
        // The recovery point reaches the secondary a heartbeat after the last object.
        awaitBriefly(this::isCurrent);
        return assessment.examined(SiteClaims.CURRENT, 1, Stream.concat(roles.divergence().stream(),
                Stream.of(BlockedBuckets.join(roles.blockedBuckets())).filter(text -> !text.isEmpty())).toList())
                .require(
                        SiteClaims.CURRENT, isCurrent(),
                        "the secondary is further behind than site.rpo allows; spillway site status shows why");
    }

    /** An object that could not be read is a problem of its bucket. Clients may have written during the drill. */
    private static Result describeSample(DrillReport drill, Depth depth) {
        if (depth == Depth.FULL && drill.buckets().stream().anyMatch(bucket -> bucket.objects().isEmpty())) {
            return new Result.Unknown("the secondary's release reads only a sample; upgrade it first");
        }
        List<BucketDrill> sampled = drill.buckets().stream().filter(bucket -> bucket.read() > 0).toList();
        return new Result.Passed(drill.at(), sampled.stream().mapToLong(BucketDrill::read).sum(),
                sampled.stream().mapToLong(bucket -> Math.max(bucket.read(), bucket.objects().orElse(0L))).sum());
    }

    private boolean isCurrent() {
        return roles.recoveryPoint().plus(context.rpo()).isAfter(context.clock().instant());
    }

    /** @param atSecondary the secondary's report of the objects that it knows to be lost */
    Assessment assessVerification(VerificationReport report, DrillReport atSecondary, Depth depth) throws IOException {
        Site site = roles.site();
        Set<String> compared = report.buckets().stream().map(VerificationReport.OfBucket::name)
                .collect(Collectors.toSet());
        List<String> lost = Stream.concat(findLostObjects(site).stream(),
                atSecondary.buckets().stream().filter(bucket -> compared.contains(bucket.name()))
                        .flatMap(bucket -> bucket.problems().stream()
                                .map(problem -> describeLost(bucket.name(), "site " + site.name(), problem,
                                        /* atSecondary= */ true))))
                .toList();
        List<String> refused = coverage(site).map(Coverage::refused).orElse(List.of());
        Assessment start = SiteClaims.ofVerification(depth).assess(report.at());
        if (depth != Depth.LISTING) {
            start = start.with(SiteClaims.OBJECTS_READ, describeSample(atSecondary, depth));
        }
        return assessScope(start, site, report.buckets().size()).examined(
                SiteClaims.SAME_VERSIONS, report.buckets().size(),
                Stream.concat(
                        report.buckets().stream().filter(bucket -> bucket.late() > 0)
                                .map(bucket -> describeLate(bucket.name(), bucket.late())),
                        report.others().stream().filter(name -> !refused.contains(name))
                                .map(name -> "only the secondary has bucket " + name
                                        + "; spillway site status shows why"))
                        .toList())
                .examined(SiteClaims.NONE_LOST, compared.size(), lost);
    }

    /** Names a lost object of each replicated bucket that has one here. It may read all metadata of a bucket. */
    List<String> findLostObjects(Site site) {
        Set<String> replicated = Set.copyOf(replicatedBuckets(site));
        return context.containers().stream()
                .filter(bucket -> replicated.contains(bucket.name().value()))
                .flatMap(bucket -> context.findLost(bucket)
                        .map(problem -> describeLost(bucket.name().value(), "this site", problem,
                                /* atSecondary= */ site.role() == Role.FOLLOWS))
                        .stream())
                .toList();
    }

    /** The primary's copy of what the secondary has lost may be the only one, so nobody is told to delete it. */
    private static String describeLost(String bucket, String where, String problem, boolean atSecondary) {
        return "in bucket " + bucket + " at " + where + ", " + problem + " (spillway object lost at " + where
                + " lists all; " + (atSecondary
                        ? "upload them again at the primary)"
                        : "upload them again, or delete them)");
    }

    private Assessment assessScope(Assessment start, Site site, int replicated) {
        Assessment assessment = start.require(SiteClaims.ANY_BUCKET, replicated > 0,
                "no bucket is replicated; select some at the primary with: spillway site replicate --buckets PATTERN");
        return coverage(site)
                .map(known -> assessment.examined(SiteClaims.BUCKETS_ARRIVE, replicated, known.problems().toList())
                        .require(SiteClaims.ALL_BUCKETS, known.unselected().isEmpty(),
                                "replication leaves out " + describeBuckets(known.unselected())
                                        + "; at the primary, select each with spillway site replicate --buckets, or"
                                        + " exclude it with --end"))
                .orElseGet(() -> assessment.unknown(SiteClaims.ALL_BUCKETS, NOT_ANNOUNCED)
                        .unknown(SiteClaims.BUCKETS_ARRIVE, NOT_ANNOUNCED));
    }

    private List<String> replicatedBuckets(Site site) {
        List<String> names = new ArrayList<>();
        for (ContainerEntry bucket : context.containers()) {
            try {
                if (site.role() == Role.FOLLOWS
                        ? !stream.isWriting(bucket.ref()) && !selection.isReplicaRetained(bucket)
                        : stream.isFollowed(bucket.ref(), ChangeSender.FOLLOWER)) {
                    names.add(bucket.name().value());
                }
            } catch (ObjectStoreException _) {
                // The drill names a damaged bucket of the secondary, and the coverage one of the primary.
            }
        }
        return names;
    }

    /**
     * Assesses what this site lacks as the primary, before or after its promotion.
     *
     * @param before the pairing before the promotion
     * @param differences of the settings before the promotion
     * @param lost the result of {@link #findLostObjects}
     */
    Assessment assessPromotion(Site before, List<SettingDifference> differences, List<String> lost) {
        // A primary that only renews its epoch leaves nothing at the other site.
        boolean takesOver = before.role() == Role.FOLLOWS;
        Optional<Coverage> known = takesOver ? announced.since(before.epoch()) : Optional.of(Coverage.EMPTY);
        Coverage coverage = known.orElseGet(() -> Coverage.EMPTY.withRefused(announced.refused()));
        List<ContainerEntry> buckets = context.containers();
        List<String> incomplete = new ArrayList<>();
        List<String> late = new ArrayList<>();
        if (known.isEmpty() && roles.recoveryPoint().equals(Instant.EPOCH)) {
            incomplete.add("site " + before.name() + " has never finished sending its buckets");
        }
        for (ContainerEntry bucket : buckets) {
            try {
                if (!selection.isReplicaRetained(bucket)) {
                    var state = stream.replicationState(bucket.ref());
                    if (!state.whole() && !stream.isWriting(bucket.ref())) {
                        incomplete.add("the first copy of bucket " + bucket.name() + " is incomplete, so it lacks"
                                + " objects, and is read-only until site " + before.name() + " completes it");
                    }
                    if (state.late() > 0) {
                        late.add(describeLate(bucket.name().value(), state.late())
                                + stream.lateSlots(bucket.ref(), Optional.empty(), 1).stream()
                                        .map(first -> ", first of all " + first.key() + ": " + first.reason())
                                        .collect(Collectors.joining()));
                    }
                }
            } catch (ObjectStoreException e) {
                incomplete.add("bucket " + bucket.name() + " cannot be read here: " + e.getMessage());
            }
        }
        return SiteClaims.PROMOTED.assess(context.clock().instant())
                .examined(SiteClaims.ALL_BUCKETS, buckets.size(), describeLeftBehind(coverage))
                .examined(SiteClaims.FIRST_COPY, buckets.size(), incomplete)
                .examined(SiteClaims.NO_LATE_OBJECTS, buckets.size(), late)
                .examined(SiteClaims.NO_LOST_OBJECTS, buckets.size(), lost)
                .examined(SiteClaims.SAME_SETTINGS, 1, takesOver ? blocking(differences) : List.of());
    }

    private static List<String> describeLeftBehind(Coverage coverage) {
        List<String> problems = new ArrayList<>();
        if (!coverage.unselected().isEmpty()) {
            problems.add("the other site does not replicate " + describeBuckets(coverage.unselected()));
        }
        coverage.refused().forEach(name -> problems.add("this site does not accept bucket " + name
                + ", so its objects are missing here, and clients may find another bucket of that name"));
        coverage.damaged().forEach(name -> problems.add("bucket " + name + " is damaged at the other site"));
        return problems;
    }

    /** Returns, at the primary, why it does not step down. */
    Optional<String> findRefusal(Message.SwitchoverRequest request) {
        List<String> problems = describeLeftBehind(announcer.coverage().orElseThrow());
        return problems.isEmpty() || request.accepts(SiteClaims.ALL_BUCKETS.id())
                ? Optional.empty()
                : Optional.of(REFUSAL + describeLoss(SiteClaims.ALL_BUCKETS, String.join("; ", problems)));
    }

    static String describeLoss(Check check, String reason) {
        return reason + ".\nTo accept this loss, add: --accept " + check.id();
    }

    /** Returns what the secondary would lack after a forced promotion now, apart from the latest writes. */
    List<String> describeLosses(Site site, List<SettingDifference> differences) {
        // The status is asked for too often to look for lost objects.
        Assessment assessment = assessPromotion(site, differences, List.of());
        return assessment.unmet().stream().flatMap(check -> failure(assessment, check).stream()).toList();
    }

    /** Refuses a planned failover that would end with a loss that was not accepted. */
    void requireNoLoss(Site site, List<SettingDifference> differences, List<String> lost, List<String> accepted)
            throws IOException {
        var _ = awaitCoverage(site);
        // The operator may have removed the cause at the primary a moment ago.
        awaitBriefly(() -> findLosses(site, differences, lost, accepted).isEmpty());
        List<String> losses = findLosses(site, differences, lost, accepted);
        if (!losses.isEmpty()) {
            throw new IOException(REFUSAL + String.join("\n", losses));
        }
    }

    /** Fails with the names of the late objects that have kept a planned failover from finishing. */
    void requireNoStuckObjects(Site site, List<String> accepted) throws IOException {
        if (hasStuckObjects()) {
            requireNoLoss(site, List.of(), List.of(), accepted);
        }
    }

    private List<String> findLosses(Site site, List<SettingDifference> differences, List<String> lost,
            List<String> accepted) {
        Assessment assessment = assessPromotion(site, differences, lost).accepting(accepted);
        // The failover itself waits for first copies, and for objects that are on their way.
        return assessment.unmet().stream()
                .filter(check -> !check.equals(SiteClaims.FIRST_COPY)
                        && (!check.equals(SiteClaims.NO_LATE_OBJECTS) || hasStuckObjects()))
                .flatMap(check -> failure(assessment, check).map(reason -> describeLoss(check, reason)).stream())
                .toList();
    }

    private boolean hasStuckObjects() {
        Instant lately = context.clock().instant().minus(Replicator.LATE_OBJECT_GRACE);
        return context.containers().stream().anyMatch(bucket -> {
            try {
                return streams.progress(bucket.ref()).stream().flatMap(progress -> progress.lateObjects().stream())
                        .anyMatch(object -> object.since().isBefore(lately));
            } catch (ObjectStoreException _) {
                return false;
            }
        });
    }

    private static Optional<String> failure(Assessment assessment, Check check) {
        return assessment.result(check) instanceof Result.Failed(String reason)
                ? Optional.of(reason)
                : Optional.empty();
    }

    private static List<String> blocking(List<SettingDifference> differences) {
        return differences.stream().filter(SettingDifference::blocking).map(SettingDifference::toString).toList();
    }

    private static String describeLate(String bucket, long count) {
        return "the data of " + count + (count == 1 ? " object" : " objects") + " of bucket " + bucket
                + " has not arrived (see spillway site status)";
    }

    private static String describeBuckets(List<String> names) {
        return (names.size() == 1 ? "bucket " : "buckets ") + String.join(", ", names);
    }
}
