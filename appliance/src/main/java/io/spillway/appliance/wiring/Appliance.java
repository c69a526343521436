package io.spillway.appliance.wiring;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.micronaut.context.ApplicationContext;
import io.micronaut.context.exceptions.BeanContextException;
import io.micronaut.web.router.Router;
import io.spillway.appliance.admin.AdminServer;
import io.spillway.appliance.admin.SiteHistory;
import io.spillway.appliance.configuration.AdminConfiguration;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.credentials.AdminKeys;
import io.spillway.appliance.job.JobAlarms;
import io.spillway.appliance.log.Logs;
import io.spillway.appliance.metrics.Metrics;
import io.spillway.appliance.node.Bootstrap;
import io.spillway.appliance.node.NativeLibraries;
import io.spillway.appliance.node.OutgoingConnections;
import io.spillway.appliance.node.ReadOnlyView;
import io.spillway.appliance.node.RestoreJobs;
import io.spillway.appliance.node.StartException;
import io.spillway.appliance.recovery.CatchUpJobs;
import io.spillway.appliance.recovery.RecoveryPointLog;
import io.spillway.appliance.recovery.RecoveryReport;
import io.spillway.appliance.recovery.RecoveryTestJobs;
import io.spillway.appliance.survey.SurveyJobs;
import io.spillway.appliance.transfer.TransferRequests;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.account.SealedAccessKeys;
import io.spillway.cluster.account.UsageCounter;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.restore.RemoteRemains;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.datadirectory.DataDirectory;
import io.spillway.cluster.datadirectory.DataDirectory.DataDirectoryException;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.datadirectory.RunFile;
import io.spillway.cluster.tiered.ReadCache;
import io.spillway.functions.api.Invoker;
import io.spillway.functions.trigger.FunctionTriggers;
import io.spillway.gateway.s3.S3Gateway;
import io.spillway.keys.MasterKeyRotation;
import io.spillway.membership.ClusterMembership;
import io.spillway.notifications.Webhooks;
import io.spillway.notifications.alert.Alerts;
import io.spillway.share.LedgerUpgrade;
import io.spillway.share.free.FreeJob;
import io.spillway.share.free.FreeJobs;
import io.spillway.share.free.QuarantineWatch;
import io.spillway.share.smb.SmbShares;
import io.spillway.statistics.Statistics;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.protect.RollbackJobs;
import io.spillway.tiering.activity.TransferActivity;
import io.spillway.tiering.backup.BackupScheduler;
import io.spillway.tiering.cost.CostEstimates;
import io.spillway.tiering.cost.promise.Promises;
import io.spillway.tiering.insights.Insights;
import io.spillway.tiering.policy.PolicyPlans;
import io.spillway.tiering.policy.PolicyScheduler;
import io.spillway.tiering.status.ServiceAlarms;
import io.spillway.tiering.targets.MountMonitor;
import io.spillway.tiering.targets.admin.EvacuationJobs;
import io.spillway.transfer.job.OffloadedShares;
import io.spillway.transfer.job.TransferJobs;
import org.slf4j.LoggerFactory;

/** A running node: a Micronaut context with the beans of this package's factories. */
public final class Appliance implements AutoCloseable {
    /**
     * The beans that are created at start, each after its dependencies. The data directory is locked first and the
     * ports open last; {@link ShutdownStack} stops them in reverse. Beans without state or background work are created
     * on first use.
     */
    private static final List<Class<?>> START_ORDER = List.of(DataDirectory.class, Logs.class, NodeIdentity.class,
            NodeFactory.RootAccess.class,
            ClusterNode.class, UsageCounter.class, SealedAccessKeys.class, AdminKeys.class, MasterKeyRotation.class,
            ReadCache.class, ServiceAlarms.class, MountMonitor.class,
            PolicyScheduler.class, PolicyPlans.class, CostEstimates.class, Insights.class, BackupScheduler.class,
            EvacuationJobs.class, RollbackJobs.class, Webhooks.class, Alerts.class,
            TransferRequests.class, TransferActivity.class,
            SiteHistory.class, Statistics.class, Invoker.class);
    private static final List<Class<?>> LISTENER_BEANS = List.of(S3Gateway.class, SwiftFactory.SwiftPort.class,
            SelfServiceFactory.Listener.class, AdminServer.ConnectionRules.class,
            AdminServer.class);

    private final ShutdownStack shutdown;
    private final RunFile runFile;
    private final ApplicationContext context;
    private final Optional<URI> swiftUri;
    private final Path data;
    private final Optional<URI> loginUri;

    private Appliance(ApplicationContext context) throws StartException {
        START_ORDER.forEach(context::getBean);
        this.data = context.getBean(DataDirectory.class).path();
        Optional<ReadOnlyView> view = ReadOnlyView.readFrom(data);
        context.getBean(BackReferences.class).resolve();
        context.getBean(Metrics.class).observeFunctions(context.getBean(FunctionTriggers.class));
        if (view.isEmpty()) {
            context.getBean(Bootstrap.class).createBuckets(context.getBean(ClusterNode.class));
        }
        if (context.getBean(RestoreJobs.class).countRemaining() > 0) {
            // Clients are waiting for this node, and their first reads come from compressed packs.
            context.getBean(ShutdownStack.class).add("native libraries", NativeLibraries.preload());
        }
        LISTENER_BEANS.forEach(context::getBean);
        this.context = context;
        if (context.getBean(Configuration.class).bootstrap().secretFile().isPresent()) {
            // Peers copy this node's files, so they join only after a restore has finished those.
            RestoreJobs restores = context.getBean(ShutdownStack.class).add("restore before peers",
                    context.getBean(RestoreJobs.class));
            restores.start();
            restores.writable().join();
        }
        context.getBean(Bootstrap.class).finish(context.getBean(ClusterMembership.class));
        // Data moves only once nothing can fail the start.
        if (view.isPresent()) {
            context.getBean(AlarmBook.class).raise(AlarmKind.READ_ONLY_VIEW.of(), view.get().notice());
        } else {
            watchJobs(context);
            afterRestore(context, () -> startBackgroundWork(context));
        }
        context.getBean(TransferRequests.class).jobs().start();
        context.getBean(FreeJobs.class).start();
        this.shutdown = context.getBean(ShutdownStack.class);
        this.loginUri = context.getBean(AdminConfiguration.class).address().isRemote()
                ? Optional.empty()
                : Optional.of(context.getBean(AdminServer.class)
                        .loginLink(context.getBean(NodeFactory.RootAccess.class).adminToken()));
        this.runFile = context.getBean(RunFile.class);
        this.swiftUri = context.getBean(SwiftFactory.SwiftPort.class).login();
    }

    /**
     * Starts all services or none: on failure, those already running are stopped.
     *
     * @param invitation the token with which a new node joins a cluster
     */
    public static Appliance start(Configuration configuration, String release, Map<String, String> environment,
            Clock clock, Optional<String> invitation)
            throws StartException, DataDirectoryException, CredentialsException {
        OutgoingConnections.configure(configuration);
        ShutdownStack shutdown = new ShutdownStack();
        boolean started = false;
        try {
            ApplicationContext context = shutdown.add("context", AdminServer.newContextBuilder(configuration.admin())
                    .singletons(configuration, new Launch(release, environment, invitation), clock, new SecureRandom(),
                            shutdown)
                    .build());
            Appliance appliance = new Appliance(context.start());
            started = true;
            return appliance;
        } catch (BeanContextException wrapped) {
            switch (thrownByFactory(wrapped)) {
                case StartException e -> throw e;
                case DataDirectoryException e -> throw e;
                case CredentialsException e -> throw e;
                case IOException e -> throw new StartException(
                        "the data directory " + configuration.node().data() + " cannot be used: "
                                + FileErrors.describe(e),
                        e);
                case RuntimeException e -> throw e;
                default -> throw wrapped;
            }
        } finally {
            if (!started) {
                shutdown.close();
            }
        }
    }

    private static Throwable thrownByFactory(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof BeanContextException && cause != null ? thrownByFactory(cause) : failure;
    }

    public URI s3() {
        return runFile.s3();
    }

    /** Where Swift clients log in; empty while Swift is off. */
    public Optional<URI> swift() {
        return swiftUri;
    }

    public URI admin() {
        return runFile.admin();
    }

    /** Returns a one-time login link to the dashboard, if the admin port listens on loopback only. */
    public Optional<URI> login() {
        return loginUri;
    }

    public Path data() {
        return data;
    }

    Router router() {
        return bean(Router.class);
    }

    /** Lets tests store what only an earlier release would have accepted. */
    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    List<String> stopOrder() {
        return shutdown.names();
    }

    /** Stops all services. Running S3 requests get the gateway's grace period. */
    @Override
    public void close() {
        shutdown.close();
    }

    /** Runs the work at once, or as soon as all buckets of an unfinished restore take writes. */
    private static void afterRestore(ApplicationContext context, Runnable work) {
        RestoreJobs restores = context.getBean(ShutdownStack.class).add("restore", context.getBean(RestoreJobs.class));
        if (restores.writable().isDone()) {
            work.run();
        } else {
            var _ = restores.writable().thenRun(work).exceptionally(failure -> {
                LoggerFactory.getLogger(Appliance.class).error("background work did not start; restart the node",
                        failure);
                return null;
            });
        }
        restores.start();
    }

    private static void startBackgroundWork(ApplicationContext context) {
        context.getBean(TieringEngine.class).loop().start();
        context.getBean(PolicyScheduler.class).start();
        context.getBean(Promises.class).start();
        context.getBean(BackupScheduler.class).start();
        context.getBean(EvacuationJobs.class).start();
        context.getBean(RollbackJobs.class).start();
        context.getBean(SurveyJobs.class).start();
        context.getBean(CatchUpJobs.class).start();
        RecoveryTestJobs tests = context.getBean(RecoveryTestJobs.class);
        tests.start();
        context.getBean(ShutdownStack.class).add("recovery test schedule",
                PeriodicTask.of("recovery test schedule", RecoveryTestJobs.CHECK_INTERVAL, tests::startDue).startNow());
        context.getBean(ShutdownStack.class).add("recovery points", PeriodicTask
                .of("recovery points", RecoveryPointLog.SAMPLE_INTERVAL, context.getBean(RecoveryReport.class)::sample)
                .start());
        context.getBean(ClusterNode.class).salvages().start(context.getBean(RemoteRemains.Finder.class));
        context.getBean(FunctionTriggers.class).start();
        context.getBean(ShutdownStack.class).add("offload schedules", PeriodicTask.of("offload schedules",
                OffloadedShares.CHECK_INTERVAL, context.getBean(TransferRequests.class).jobs().shares()::startDue)
                .start());
        watchQuarantines(context);
        migrateLedgers(context);
        expireShareCredentials(context);
        context.getBean(ShutdownStack.class).add("access alarms", PeriodicTask.diskBound("access-alarms",
                AccessAlarms.INTERVAL, () -> context.getBean(AccessAlarms.class).check()).startNow());
    }

    private static void expireShareCredentials(ApplicationContext context) {
        TransferJobs transfers = context.getBean(TransferRequests.class).jobs();
        SurveyJobs surveys = context.getBean(SurveyJobs.class);
        FreeJobs freeJobs = context.getBean(FreeJobs.class);
        SmbShares smb = context.getBean(SmbShares.class);
        ClusterNode cluster = context.getBean(ClusterNode.class);
        Supplier<Stream<SmbShares.Use>> uses = () -> Stream.of(
                transfers.listRequestsInUse().map(request -> new SmbShares.Use(request.bucket().namespace(),
                        request.isExport() ? request.destination() : request.source())),
                freeJobs.list().stream().filter(job -> !job.state().isOver()).map(FreeJob::request)
                        .map(request -> new SmbShares.Use(request.bucket().namespace(), request.folder().path())),
                surveys.list().stream().filter(job -> !job.state().isOver())
                        .map(job -> new SmbShares.Use(new NamespaceName(job.namespace()), job.folder())))
                .flatMap(Function.identity());
        context.getBean(ShutdownStack.class).add("share credentials",
                PeriodicTask.of("share credentials", OffloadedShares.CHECK_INTERVAL, () -> {
                    if (cluster.directory().isLeader()) {
                        smb.deleteUnused(uses);
                    }
                }).start());
    }

    private static void watchQuarantines(ApplicationContext context) {
        var watch = new QuarantineWatch(context.getBean(FreeJobs.class), context.getBean(AlarmBook.class));
        OffloadedShares shares = context.getBean(TransferRequests.class).jobs().shares();
        context.getBean(ShutdownStack.class).add("quarantine alarms",
                PeriodicTask.of("quarantine alarms", QuarantineWatch.INTERVAL,
                        () -> watch.check(shares.list().stream().map(each -> each.last().request().source()).toList()))
                        .startNow());
    }

    private static void migrateLedgers(ApplicationContext context) {
        var directory = context.getBean(ClusterNode.class).directory();
        var upgrade = new LedgerUpgrade(context.getBean(TransferRequests.class).jobs(), context.getBean(FreeJobs.class),
                directory, directory::isLeader, context.getBean(AlarmBook.class));
        context.getBean(ShutdownStack.class).add("ledger upgrade",
                PeriodicTask.diskBound("ledger-upgrade", LedgerUpgrade.INTERVAL, upgrade::migrateShares).startNow());
    }

    /** The sources of jobs are created at the first check, so that they cost the start nothing. */
    private static void watchJobs(ApplicationContext context) {
        var directory = context.getBean(ClusterNode.class).directory();
        context.getBean(ShutdownStack.class).add("job alarms",
                PeriodicTask.diskBound("job-alarms", JobAlarms.INTERVAL, () -> context.getBean(JobAlarms.class)
                        .check(directory.isLeader() ? directory.namespaces().names() : List.of())).start());
    }
}
