package io.spillway.appliance.metrics;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.spillway.appliance.job.JobCounts;
import io.spillway.appliance.protect.ProtectionReport;
import io.spillway.cloud.api.MeteredCloudStore.CloudOperation;
import io.spillway.cloud.api.MeteredCloudStore.CloudUsage;
import io.spillway.cluster.api.account.AccountUsage;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmNotice;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.format.FormatLevels;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.Namespaces;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Garbage;
import io.spillway.cluster.api.transition.RemoteObjects.Cause;
import io.spillway.cluster.api.view.ClusterView;
import io.spillway.cluster.api.view.ClusterView.ClusterStatus;
import io.spillway.cluster.api.view.FaultTolerance;
import io.spillway.cluster.directory.sqlite.DirectoryCounters;
import io.spillway.cluster.upkeep.Job;
import io.spillway.keys.AccountKeys;
import io.spillway.notifications.Webhooks;
import io.spillway.notifications.alert.Alerts;
import io.spillway.replication.status.ReplicationLag;
import io.spillway.share.free.FreeJobs;
import io.spillway.tier.audit.AuditReport;
import io.spillway.tier.audit.AuditReport.FaultSummary;
import io.spillway.tier.audit.AuditReport.Figure;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tiering.alarm.ActiveAlarms;
import io.spillway.tiering.backup.BackupScheduler;
import io.spillway.tiering.cost.promise.Promises;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.status.MeteredTransitions;
import io.spillway.tiering.status.MeteredTransitions.Moves;
import io.spillway.tiering.status.TierStatistics;
import io.spillway.tiering.targets.OpenTargets;
import io.spillway.tiering.targets.admin.TargetAdministration;
import io.spillway.transfer.job.OffloadedShare;
import io.spillway.transfer.job.TransferJob;
import io.spillway.transfer.job.TransferJobs;

/** Collects the appliance's state metrics on each scrape. */
public final class StateMetrics {
    /** Counting stops here, because a higher count would be no more informative. */
    private static final int MAX_GARBAGE_BUCKETS = 1000;
    /** What alarms are about. Anything else is counted as other, so that no label grows with the data. */
    private static final Set<String> ALARM_KINDS = Set.of("target", "object", "volume", "bucket", "policy", "backup",
            "certificate", "directory", "webhook", "site", "transfer", "function");
    private static final String TARGET_LABEL = "target";

    private final MeterRegistry registry;
    private final Sources sources;
    private final Map<String, MultiGauge> gauges = new LinkedHashMap<>();
    /** The latest value of each function counter, shared by all scrapers. */
    private final Map<String, Double> counterValues = new ConcurrentHashMap<>();
    /** The subjects of the cluster's damage and capacity alarms. */
    private List<String> clusterAlarmSubjects = List.of();
    private Supplier<Map<String, Boolean>> recoveryTests = Map::of;

    /**
     * The services that supply metric values.
     *
     * @param certificates by port
     * @param jobs the progress of each job on this node
     * @param directory the folder with the Raft log and metadata
     * @param droppedLines by log
     * @param site the replication lag, if there is a secondary
     */
    public record Sources(ClusterView view, Garbage garbage, TargetAdministration targets, PolicyRegistry policies,
            TieringEngine engine, MeteredTransitions moves, TierStatistics census, BackupScheduler backups,
            Webhooks webhooks, Alerts alerts, AccountKeys keys,
            TransferJobs transfers, FreeJobs freeJobs, Supplier<Map<String, Job.Progress>> jobs,
            Supplier<Map<List<String>, Integer>> jobCounts, Map<String, Path> certificates,
            Path directory,
            Supplier<Map<String, Long>> droppedLines, LongSupplier uncountedReads,
            Function<NamespaceName, Optional<ReplicationLag>> site,
            Supplier<List<ProtectionReport.Row>> protection, Namespaces namespaces, FormatLevels levels,
            Promises promises, Clock clock) {}

    StateMetrics(MeterRegistry registry, Sources sources) {
        this.registry = registry;
        this.sources = sources;
    }

    /** Updates all metrics. Those of an unavailable component are omitted, which alert rules can detect. */
    synchronized void setRecoveryTests(Supplier<Map<String, Boolean>> passedByTarget) {
        recoveryTests = passedByTarget;
    }

    synchronized void refresh() {
        Optional<TierStatistics.Count> census = sources.census().latest();
        refreshCluster(census);
        refreshTiering(census);
        webhooks();
        transfers();
        FreeMetrics.refresh(this::setGauge, sources.freeJobs(), sources.clock());
        LineMetrics.refresh(this, sources.targets().lines());
        ProtectionMetrics.refresh(this::setGauge, sources.protection().get(), sources.clock().instant());
        Map<Tags, Number> tested = new LinkedHashMap<>();
        recoveryTests.get().forEach((target, passed) -> tested.put(Tags.of("target", target), passed ? 1 : 0));
        setGauge("recovery.test.passed", "1 if a target's last recovery test has passed, else 0. On the leader.",
                tested);
        PromiseMetrics.refresh(this, sources.promises().compareAll());
        alerts();
        site();
        certificates();
        Map<Tags, Number> jobs = new LinkedHashMap<>();
        sources.jobs().get().forEach((job, run) -> run.counts().entrySet().stream()
                .filter(count -> !count.getKey().contains("-"))
                .forEach(count -> jobs.put(Tags.of("job", job, "what", count.getKey()), count.getValue())));
        setGauge("job.objects",
                "A job's counts on this node: parts of objects that were examined or rebuilt, or are pending,"
                        + " damaged or lost.",
                jobs);
        Map<Tags, Number> states = new LinkedHashMap<>();
        Map<Tags, Number> withErrors = new LinkedHashMap<>();
        sources.jobCounts().get().forEach((labels, count) -> {
            if (labels.getLast().equals(JobCounts.WITH_ERRORS)) {
                withErrors.put(Tags.of("kind", labels.getFirst()), count);
            } else {
                states.put(Tags.of("kind", labels.getFirst(), "state", labels.getLast()), count);
            }
        });
        setGauge("jobs.incomplete", "Remembered jobs that are done, but whose verdict does not hold.", withErrors);
        setGauge("jobs", "Open and remembered jobs, without policy runs. Only the leader reports them.",
                states);
        setGauge("alarms", "Active alarms, by kind of subject.", alarms());
        setGauge("tier.rate.limit.bytes",
                "Rate limit for moving small objects while clients use this node, in bytes per second; +Inf"
                        + " if unlimited.",
                Map.of(Tags.empty(), sources.engine().moveThrottle().rate()));
        setGauge("format.level", "The format level that the appliance writes.",
                Map.of(Tags.empty(), sources.levels().current().number()));
        setGauge("format.level.supported",
                "The highest format level of this node's release. While it is above the active level, an upgrade is"
                        + " unfinished.",
                Map.of(Tags.empty(), FormatLevel.NEWEST.number()));
        setGauge("policies", "Active policies.", Map.of(Tags.empty(), sources.policies().count()));
        setGauge("policies.paused", "Policies that are paused; S3 lifecycles that were paused together count as one.",
                Map.of(Tags.empty(), sources.policies().paused().size()));
        setCounter("directory.commands", "Commands of the Raft log that this node has applied.", Tags.empty(),
                DirectoryCounters.commands());
        setCounter("directory.statements", "SQL statements that this node has run on metadata.", Tags.empty(),
                DirectoryCounters.statements());
        setCounter("reads.uncounted",
                "Reads that object.reads misses, because too many different objects were read within a minute.",
                Tags.empty(), sources.uncountedReads().getAsLong());
        sources.droppedLines().get().forEach((log, lines) -> setCounter("log.dropped.lines",
                "Log lines that were dropped because the log could not be written fast enough.", Tags.of("log", log),
                lines));
    }

    private void refreshCluster(Optional<TierStatistics.Count> count) {
        Map<Tags, Number> up = new LinkedHashMap<>();
        try {
            ClusterStatus status = sources.view().status();
            setAlarmSeverityGauges(
                    new ActiveAlarms(sources.engine(), sources.targets(), sources.keys(), sources.clock())
                            .list(status, count));
            clusterAlarmSubjects = status.damages().stream().map(Alarm::subject).toList();
            setGauge("buckets.lost",
                    "Buckets known to have lost their metadata on every node, until they are discarded.",
                    untagged(status.damages().stream().filter(damage -> damage.kind() == AlarmKind.BUCKET_SALVAGE
                            || damage.message().contains(ObjectStoreException.Damaged.LOST_BUCKET))
                            .map(damage -> damage.about().names()).distinct().count()));
            Map<Tags, Number> score = new LinkedHashMap<>();
            Map<Tags, Number> capacity = new LinkedHashMap<>();
            Map<Tags, Number> free = new LinkedHashMap<>();
            status.volumes().forEach(volume -> {
                Tags tags = Tags.of("volume", volume.volume().toString());
                score.put(tags, volume.score());
                capacity.put(tags, volume.capacityBytes());
                free.put(tags, volume.freeBytes());
            });
            setGauge("volume.score", "Score of a volume: 100 is best, at 0 nothing new is placed there.", score);
            Map<Tags, Number> nodes = new LinkedHashMap<>();
            status.nodes().forEach(node -> {
                nodes.put(Tags.of("node", node.node().toString(), "for", "writing"), node.writing());
                nodes.put(Tags.of("node", node.node().toString(), "for", "reading"), node.reading());
            });
            setGauge("node.score", "Score of a node: 100 is best, and an unreachable node has 0.", nodes);
            setGauge("volume.capacity.bytes", "Size of the file system of a volume.", capacity);
            setGauge("volume.free.bytes", "Free space on a volume for new objects.", free);
            setFaultToleranceGauges(status.tolerance());
            List<AccountUsage> accounts = status.accounts();
            NamespaceMetrics.setUsageGauges(this::setGauge, sources.namespaces(), accounts);
            setGauge("accounts", "Accounts that own buckets.", untagged(accounts.size()));
            setGauge("buckets", "Buckets of all accounts.",
                    untagged(accounts.stream().mapToLong(AccountUsage::containers).sum()));
            setGauge("objects", "Objects of all accounts.", untagged(accounts.stream().mapToLong(AccountUsage::objects)
                    .sum()));
            setGauge("object.bytes", "Bytes of all objects, wherever they are.",
                    untagged(accounts.stream().mapToLong(AccountUsage::bytes).sum()));
            setGauge("garbage.buckets", "Buckets with garbage that is due, counted up to " + MAX_GARBAGE_BUCKETS + ".",
                    untagged(sources.garbage()
                            .containersWithGarbage(sources.clock().instant(), Optional.empty(), MAX_GARBAGE_BUCKETS)
                            .size()));
            setGauge("directory.free.bytes", "Free space on the disk that holds the Raft log and metadata.",
                    untagged(Files.getFileStore(Files.exists(sources.directory())
                            ? sources.directory()
                            : sources.directory().resolveSibling(".")).getUsableSpace()));
            long silent = status.nodes().stream().filter(ClusterView.NodeReport::isSilent).count();
            up.put(Tags.empty(),
                    (silent == 0 || 2 * silent < status.nodes().size()) && !status.lacksQuorum() ? 1 : 0);
        } catch (ObjectStoreException | IOException _) {
            up.put(Tags.empty(), 0);
        }
        setGauge("directory.up", "1 while the metadata store is available, which needs a quorum; otherwise 0.",
                up);
    }

    private void setFaultToleranceGauges(Optional<FaultTolerance> known) {
        setGauge("tolerated.failures",
                "How many more volumes, or nodes, the least protected object survives; NaN if unknown or on"
                        + " one volume.",
                Map.of(Tags.of("of", "volumes"), known.<Number>map(FaultTolerance::volumes).orElse(Double.NaN),
                        Tags.of("of", "nodes"), known.<Number>map(FaultTolerance::nodes).orElse(Double.NaN)));
        setGauge("storage.overhead",
                "Bytes of copies and fragments per byte of object; NaN if unknown or on one volume.",
                Map.of(Tags.empty(),
                        known.map(now -> (double) now.storedBytes() / now.objectBytes()).orElse(Double.NaN)));
    }

    private void transfers() {
        List.of("import", "export", "offload", "put-back").forEach(kind -> {
            var copied = sources.transfers().copied(kind);
            setCounter("transfer.copied.objects", "Objects that imports and exports have copied on this node.",
                    Tags.of("kind", kind), copied.objects());
            setCounter("transfer.copied.bytes", "Bytes that imports and exports have copied on this node.",
                    Tags.of("kind", kind), copied.bytes());
        });
        List<TransferJob> jobs = sources.transfers().list();
        Map<Tags, Number> states = new LinkedHashMap<>();
        for (JobState state : EnumSet.complementOf(EnumSet.of(JobState.CANCELLING, JobState.IDLE))) {
            states.put(Tags.of("state", state.name().toLowerCase(Locale.ROOT)),
                    jobs.stream().filter(job -> job.state() == state).count());
        }
        setGauge("transfers", "Imports and exports that are open, and the last 20 finished ones.", states);
        List<OffloadedShare> shares = sources.transfers().shares().list();
        setGauge("offload.shares.failed", "Offloaded shares whose last offload failed or is incomplete.",
                untagged(shares.stream().filter(share -> share.failure().isPresent()).count()));
        setGauge("offload.shares", "Offloaded shares.", untagged(shares.size()));
        setGauge("transfer.problems", "Findings of imports and exports that indicate an incomplete copy.",
                untagged(jobs.stream().mapToLong(TransferJob::problems).sum()));
    }

    private void refreshTiering(Optional<TierStatistics.Count> counted) {
        sources.moves().sinceStart().forEach((target, moves) -> {
            if (target.equals(MeteredTransitions.RECALLS_KEY)) {
                setCounter("tier.recalled.objects", "Objects recalled from a target.",
                        Tags.empty(),
                        moves.recalled());
            } else {
                setMoveCounters(Tags.of(TARGET_LABEL, target), moves);
            }
        });
        Map<Tags, Number> objects = new LinkedHashMap<>();
        Map<Tags, Number> bytes = new LinkedHashMap<>();
        Map<Tags, Number> dead = new LinkedHashMap<>();
        Map<Tags, Number> costs = new LinkedHashMap<>();
        Map<Tags, Number> waiting = new LinkedHashMap<>();
        counted.ifPresent(count -> {
            waiting.put(Tags.of(TARGET_LABEL, "here"), count.of(MeteredTransitions.RECALLS_KEY).moving());
            for (TargetAdministration.TargetDescription target : sources.targets().list()) {
                TierStatistics.TargetTotals in = count.of(target.record().name());
                Tags tags = Tags.of(TARGET_LABEL, target.record().name());
                waiting.put(tags, in.moving());
                objects.put(tags, in.objects());
                bytes.put(tags, in.bytes());
                dead.put(tags, in.deadBytes());
                sources.policies().price(target.record().name()).ifPresent(price -> costs.put(
                        tags.and("currency", price.currency()), price.existingStorageCost(in.objects(), in.bytes())
                                .amount()));
            }
        });
        Map<Tags, Number> checks = new LinkedHashMap<>();
        sources.targets().list().stream().filter(target -> !target.readOnly()).map(target -> target.record().name())
                .forEach(target -> checks.put(Tags.of(TARGET_LABEL, target),
                        sources.backups().checkAge(target).toSeconds()));
        Map<Tags, Number> backups = new LinkedHashMap<>();
        sources.targets().list().stream().map(target -> target.record().name()).forEach(
                target -> backups.put(Tags.of(TARGET_LABEL, target), sources.backups().age(target).toSeconds()));
        Map<Tags, Number> budgets = new LinkedHashMap<>();
        sources.targets().list().forEach(target -> target.budget().forEach(limit -> budgets.put(
                Tags.of(TARGET_LABEL, target.record().name(), "limit", limit.limit()), limit.part())));
        setGauge("target.dead.bytes",
                "Bytes in a target that were deleted, moved or repacked. They are charged until garbage"
                        + " collection removes them.",
                dead);
        setGauge("target.budget.used",
                "Used fraction of a target's daily or monthly budget; at 1 or above, no new move to it starts.",
                budgets);
        setGauge("backup.age.seconds",
                "Age of the last full metadata backup in a target, or of the target itself if it has none.",
                backups);
        setGauge("restore.check.age.seconds",
                "Time since a target last held all that a restore needs, or the target's age if it never did.", checks);
        setGauge("tier.waiting.objects", "Objects waiting for a move or recall.", waiting);
        setGauge("tier.restoring.objects",
                "Objects in archive classes of targets that are being restored; a pack counts as one object.",
                untagged(sources.engine().restores().runningCount()));
        setGauge("target.month.cost", "Monthly cost of the objects in a target, if its prices are known.", costs);
        setGauge("target.objects", "Objects in a target.", objects);
        setGauge("target.stored.bytes", "Bytes of the objects in a target.", bytes);
        refreshAudits();
        sources.targets().list().forEach(target -> target.use().ifPresent(
                use -> countTargetRequests(target.record().name(), use)));
    }

    /**
     * Reports on two invariants: versions refer only to verified objects, and every object in a target has an owner.
     */
    private void refreshAudits() {
        Map<Tags, Number> unproven = new LinkedHashMap<>();
        Map<Tags, Number> unowned = new LinkedHashMap<>();
        Map<Tags, Number> foreign = new LinkedHashMap<>();
        Map<Tags, Number> locked = new LinkedHashMap<>();
        Map<Tags, Number> ages = new LinkedHashMap<>();
        Map<Tags, Number> passed = new LinkedHashMap<>();
        try {
            for (AuditReport report : sources.engine().auditor().reports()) {
                Tags tags = Tags.of(TARGET_LABEL, report.target());
                for (Cause cause : Cause.values()) {
                    unproven.put(tags.and("cause", cause.name().toLowerCase(Locale.ROOT)), report.troubles().stream()
                            .filter(trouble -> trouble.cause() == cause).mapToLong(FaultSummary::objects).sum());
                }
                passed.put(tags, sources.engine().auditor().assess(report).holds() ? 1 : 0);
                unowned.put(tags, report.count(Figure.UNOWNED));
                locked.put(tags, report.count(Figure.LOCKED));
                foreign.put(tags, report.count(Figure.FOREIGN));
                report.ended().ifPresent(ended -> ages.put(tags,
                        Duration.between(ended, sources.clock().instant()).toSeconds()));
            }
        } catch (ObjectStoreException _) {
            // Unavailable audit metrics are omitted.
        }
        setGauge("target.unproven.objects",
                "Referenced objects in a target whose last verification failed; a pack counts as one. Must be 0.",
                unproven);
        setGauge("target.unowned.objects",
                "Orphaned objects in a target at the last listing: written by Spillway, but unreferenced. Must be 0.",
                unowned);
        setGauge("target.foreign.objects", "Objects in a target that Spillway did not write, at the last listing.",
                foreign);
        setGauge("target.locked.objects",
                "Objects that a target keeps locked for longer than tier.erase-within, by the last audit.",
                locked);
        setGauge("target.audited", "1 if a target has passed its last audit; 0 if not, or while one is under way.",
                passed);
        setGauge("target.audit.age.seconds", "Time since the last complete audit of a target, if there was one.", ages);
    }

    private void site() {
        Map<Tags, Number> behind = new LinkedHashMap<>();
        Map<Tags, Number> late = new LinkedHashMap<>();
        Map<Tags, Number> settings = new LinkedHashMap<>();
        Map<Tags, Number> left = new LinkedHashMap<>();
        Map<Tags, Number> ready = new LinkedHashMap<>();
        NamespaceMetrics.setReplicationGauges(this::setGauge, sources.namespaces(), sources.site());
        sources.site().apply(NamespaceName.DEFAULT).ifPresent(lag -> {
            behind.put(Tags.empty(), lag.behind().toMillis() / 1000.0);
            late.put(Tags.empty(), lag.late());
            settings.put(Tags.empty(), lag.settings());
            left.put(Tags.empty(), lag.left());
            lag.ready().ifPresent(holds -> ready.put(Tags.empty(), holds ? 1 : 0));
        });
        setGauge("site.behind.seconds", "Replication lag of the secondary site, if there is one.", behind);
        setGauge("site.failover.ready", "1 if the last drill on this node found the secondary ready for failover.",
                ready);
        setGauge("site.missing.settings", "Settings that a failover would lose or undo, up to 100.", settings);
        setGauge("site.late.objects", "Objects whose data has not reached the secondary site.", late);
        setGauge("site.left.behind.objects",
                "Unresolved divergent writes: objects and metadata changes that only the former primary had at"
                        + " a failover.",
                left);
    }

    private void alerts() {
        Map<Tags, Number> failing = new LinkedHashMap<>();
        sources.alerts().list().forEach(
                channel -> failing.put(Tags.of("channel", channel.name()), channel.problem().isEmpty() ? 0 : 1));
        setGauge("alert.channel.failing", "1 if the last delivery to an alert channel failed.", failing);
    }

    private void webhooks() {
        Map<Tags, Number> waiting = new LinkedHashMap<>();
        for (Webhooks.WebhookStatus standing : sources.webhooks().list()) {
            Tags tags = Tags.of("webhook", standing.webhook().name());
            waiting.put(tags, standing.waitingSeconds());
            setCounter("webhook.events", "Events delivered to a webhook.", tags, standing.delivered());
        }
        setGauge("webhook.waiting.seconds", "Age of a webhook's oldest undelivered event; 0 if there is none.",
                waiting);
    }

    private void certificates() {
        Map<Tags, Number> left = new LinkedHashMap<>();
        sources.certificates().forEach((port, file) -> {
            try (InputStream in = Files.newInputStream(file)) {
                X509Certificate certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
                        .generateCertificate(in);
                left.put(Tags.of("port", port),
                        Duration.between(sources.clock().instant(), certificate.getNotAfter().toInstant()).toSeconds());
            } catch (IOException | CertificateException _) {
                // An unreadable certificate counts as expired, because a restart could not load it.
                left.put(Tags.of("port", port), 0);
            }
        });
        setGauge("certificate.left.seconds", "Time until the TLS certificate of a port expires.", left);
    }

    private void setMoveCounters(Tags tags, Moves moves) {
        setCounter("tier.moved.objects", "Objects that were copied to a target.", tags, moves.moved());
        setCounter("tier.moved.bytes", "Bytes that were copied to a target.", tags, moves.bytes());
        setCounter("tier.released.objects", "Objects whose local bytes were deleted after their move.", tags,
                moves.released());
        setCounter("tier.failed.objects", "Abandoned moves to a target.", tags, moves.givenUp());
    }

    private void countTargetRequests(String target, OpenTargets.Use use) {
        CloudUsage usage = use.calls();
        setCounter("target.held.seconds", "Total time that requests to a target have waited for its rate limit.",
                Tags.of(TARGET_LABEL, target), use.held().toSeconds());
        for (CloudOperation operation : CloudOperation.values()) {
            CloudUsage.Calls calls = usage.of(operation);
            Tags tags = Tags.of(TARGET_LABEL, target, "operation", operation.name().toLowerCase(Locale.ROOT));
            setCounter("target.calls", "Requests to a target, which its provider may charge for.", tags, calls.made());
            setCounter("target.failed.calls", "Failed requests to a target.", tags, calls.failed());
        }
        setCounter("target.read.bytes", "Bytes read from a target, which its provider may charge for.",
                Tags.of(TARGET_LABEL, target), usage.of(CloudOperation.OPEN).bytes());
        setCounter("target.original.bytes",
                "Bytes of the objects that were moved to a target, before they were compressed.",
                Tags.of(TARGET_LABEL, target), use.sent().before());
        setCounter("target.compressed.bytes",
                "Stored bytes of the objects that were moved to a target, after any compression.",
                Tags.of(TARGET_LABEL, target),
                use.sent().after());
    }

    private void setAlarmSeverityGauges(List<AlarmNotice> notices) {
        Map<Tags, Number> active = new LinkedHashMap<>();
        for (AlarmNotice.Severity severity : AlarmNotice.Severity.values()) {
            active.put(Tags.of("severity", severity.toString()),
                    notices.stream().filter(notice -> notice.severity() == severity).count());
        }
        setGauge("alarms.by.severity", "Active alarms that are critical, or warnings.", active);
    }

    private Map<Tags, Number> alarms() {
        Map<Tags, Number> kinds = new LinkedHashMap<>();
        ALARM_KINDS.stream().sorted().forEach(kind -> kinds.put(Tags.of("about", kind), 0L));
        kinds.put(Tags.of("about", "other"), 0L);
        for (String subject : Stream
                .concat(sources.engine().alarms().stream().map(Alarm::subject), clusterAlarmSubjects.stream())
                .toList()) {
            String word = subject.replaceFirst("^the ", "").split("s? ", 2)[0];
            kinds.merge(Tags.of("about", ALARM_KINDS.contains(word) ? word : "other"), 1L,
                    (a, b) -> a.longValue() + b.longValue());
        }
        return kinds;
    }

    private static Map<Tags, Number> untagged(long value) {
        return Map.of(Tags.empty(), value);
    }

    void setGauge(String name, String description, Map<Tags, Number> values) {
        List<MultiGauge.Row<?>> rows = new ArrayList<>();
        values.forEach((tags, value) -> rows.add(MultiGauge.Row.of(tags, value)));
        gauges.computeIfAbsent(name, _ -> MultiGauge.builder("spillway." + name).description(description)
                .register(registry)).register(rows, true);
    }

    void setCounter(String name, String description, Tags tags, long value) {
        String key = name + tags;
        if (counterValues.put(key, (double) value) == null) {
            FunctionCounter.builder("spillway." + name, counterValues, all -> all.getOrDefault(key, 0.0))
                    .description(description).tags(tags).register(registry);
        }
    }
}
