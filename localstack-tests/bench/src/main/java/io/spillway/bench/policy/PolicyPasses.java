package io.spillway.bench.policy;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cloud.directory.DirectoryCloudStore;
import io.spillway.cloud.directory.DirectoryTarget;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.SiteReplicaVerifier;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.bill.Bill;
import io.spillway.policy.bill.BillingTerms;
import io.spillway.policy.bill.BillingTerms.Growth;
import io.spillway.policy.bill.RemoteLayout;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.policy.price.PriceBooks;
import io.spillway.policy.price.Tariff;
import io.spillway.policy.price.TariffId;
import io.spillway.tier.encryption.EncryptionKeys;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.pace.MoveThrottle;
import io.spillway.tier.plan.PolicyBill;
import io.spillway.tier.run.Expirer;
import io.spillway.tier.run.PolicyRun;
import io.spillway.tier.run.RunControl;
import io.spillway.tier.run.RunRequest;
import io.spillway.tier.run.Spending;
import io.spillway.tier.targets.Compression;
import io.spillway.tier.targets.Target;

/**
 * Fills a bucket and has a policy look at it, first at everything, then each hour at what has come of age. What is due
 * is planned in the directory's log, as by the appliance, and not moved.
 */
public final class PolicyPasses {
    private static final int PASSES = 6;
    private static final int BILLS = 3;
    private static final String POLICY = """
            apiVersion: spillway/v1
            policy: archive
            applies: { account: %s, containers: [%s] }
            rules:
              - { name: contracts stay, when: 'object.key.startsWith("contracts/")', then: { hold: {} } }
              - { name: old, when: object.age > days(%d), then: { tier: cold } }
            """.formatted(AgingBucket.ACCOUNT, AgingBucket.NAME, AgingBucket.AGE.toDays());

    /** Full passes are compared by turns, so many times. */
    private static final int TURNS = 3;
    /** As many as a node counts in a minute, in batches of its size. */
    private static final int COUNTED = 10_000;
    private static final int BATCH = 100;

    /**
     * A rule that is added to the policy. It matches nothing, so that all passes plan as many moves, but it reads every
     * folder or count.
     */
    enum Extra {
        NO_RULE(""),
        FOLDER_IDLE("folder(2).idle > days(30)"),
        FOLDER_SIZE("folder(2).size > 1*TiB"),
        READS("object.reads(days(30)) >= 3");

        private final String when;

        Extra(String when) {
            this.when = when;
        }

        String rule() {
            return when.isEmpty() ? "" : "  - { name: extra, when: " + when + ", then: { recall: {} } }";
        }
    }

    private PolicyPasses() {}

    /**
     * What a work found and took.
     *
     * @param cpu of the whole process, the log and the garbage collector among it
     * @param heap the most bytes that were in use, garbage among them
     */
    record Pass<T>(T found, Duration time, Duration cpu, long heap) {
        interface Work<T> {
            T run() throws ObjectStoreException;
        }

        static <T> Pass<T> of(Work<T> work) throws ObjectStoreException {
            List<MemoryPoolMXBean> heap = ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getType() == MemoryType.HEAP).toList();
            heap.forEach(MemoryPoolMXBean::resetPeakUsage);
            Duration cpu = processTime();
            long begin = System.nanoTime();
            T found = work.run();
            return new Pass<>(found, Duration.ofNanos(System.nanoTime() - begin), processTime().minus(cpu),
                    heap.stream().mapToLong(pool -> pool.getPeakUsage().getUsed()).sum());
        }
    }

    /**
     * Prints a line for each figure: its number, its unit and what it is of, with tabs between them.
     *
     * @param args {@code passes} over a bucket that is made first, or the {@code bill} of the one that stands; its
     *     folder, and how many objects it has
     */
    public static void main(String[] args) throws IOException, ObjectStoreException {
        DirectorySettings settings = DirectorySettings.defaultsForFolder(Path.of(args[1]));
        AgingBucket bucket = new AgingBucket(Long.parseLong(args[2]), PASSES + TURNS * Extra.values().length,
                Instant.now().truncatedTo(ChronoUnit.SECONDS));
        if (args[0].equals("bill")) {
            try (DirectoryEngine directory = DirectoryEngine.open(settings, Clock.systemUTC(), new SecureRandom())) {
                for (int time = 0; time < BILLS; time++) {
                    print(bill(directory, bucket), "%s bill of a policy over %,d objects"
                            .formatted(time == 0 ? "first" : "later", bucket.objects()));
                }
            }
            return;
        }
        long begin = System.nanoTime();
        bucket.create(settings);
        print((System.nanoTime() - begin) / 1e9, "s", "filling a bucket with %,d objects".formatted(bucket.objects()));
        try (DirectoryEngine directory = DirectoryEngine.open(settings, Clock.systemUTC(), new SecureRandom())) {
            for (int hour = 0; hour < PASSES; hour++) {
                print(pass(directory, bucket, hour), "%s pass of a policy over %,d objects, %,d of them newly due"
                        .formatted(hour == 0 ? "first" : "repeated", bucket.objects(), bucket.due()));
            }
            for (int hour = PASSES; hour < bucket.hours(); hour++) {
                Extra extra = Extra.values()[(hour - PASSES) % Extra.values().length];
                print(pass(directory, bucket, hour, extra, RunRequest.Reach.EVERYTHING),
                        "full pass over %,d objects with %s"
                                .formatted(bucket.objects(),
                                        extra == Extra.NO_RULE ? "the age rule alone" : extra.when));
            }
            for (int turn = 0; turn < TURNS; turn++) {
                print(countReads(directory, bucket),
                        "storing a minute's read counts of up to %,d objects".formatted(COUNTED));
            }
        }
    }

    /** The objects are spread over the whole bucket, so that they share few pages. */
    private static Pass<Integer> countReads(DirectoryEngine directory, AgingBucket bucket) throws ObjectStoreException {
        ContainerRef ref = directory.findContainer(AgingBucket.NAME).orElseThrow().ref();
        List<TieringCommand.ReadCount> reads = new ArrayList<>();
        for (long number = 0; number < bucket.objects(); number += Math.ceilDiv(bucket.objects(), COUNTED)) {
            Generation read = directory.candidates().current(ref, bucket.key(number)).orElseThrow().generation();
            reads.add(new TieringCommand.ReadCount(read.key(), read.version(), bucket.now(), 1));
        }
        return Pass.of(() -> {
            for (int at = 0; at < reads.size(); at += BATCH) {
                var _ = directory.propose(
                        new TieringCommand.CountReads(ref, reads.subList(at, Math.min(reads.size(), at + BATCH))))
                        .applied();
            }
            return reads.size();
        });
    }

    private static void print(Pass<?> pass, String what) {
        print(pass.time.toMillis() / 1e3, "s", what);
        print(pass.cpu.toMillis() / 1e3, "s of CPU", what);
        print(pass.heap / (double) (1 << 20), "MiB of heap", what);
    }

    private static void print(double number, String unit, String what) {
        System.out.println(number + "\t" + unit + "\t" + what);
    }

    /**
     * Runs the policy as of so many hours after the first pass.
     *
     * @throws IllegalStateException if it planned anything but what came of age in the hour before
     */
    static Pass<RunReport> pass(DirectoryEngine directory, AgingBucket bucket, int hour) throws ObjectStoreException {
        return pass(directory, bucket, hour, Extra.NO_RULE, RunRequest.Reach.CHANGED);
    }

    static Pass<RunReport> pass(DirectoryEngine directory, AgingBucket bucket, int hour, Extra extra,
            RunRequest.Reach reach) throws ObjectStoreException {
        var store = new DirectoryCloudStore(new DirectoryTarget(Path.of("unused"), "unused", ""));
        Target cold = new Target("cold", "COLD", store, () -> {}, EncryptionKeys.NONE, Compression.off());
        var journal = new IntentJournal(directory.transitions(), Failpoints.NONE, new SecureRandom(),
                Clock.systemUTC(), MoveThrottle.UNTHROTTLED);
        var request = new RunRequest(policy(extra), bucket.now().plus(Duration.ofHours(hour)), reach);
        var run = new PolicyRun(directory.candidates(), journal, _ -> Optional.of(cold), request,
                Spending.Allowance.UNLIMITED,
                new Expirer(directory.expiry(), SiteReplicaVerifier.NONE, _ -> Optional.of(request.policy()),
                        directory::time, _ -> {}, request.policy()),
                RunControl.FULL_RUN);

        Pass<RunReport> pass = Pass.of(run::run);
        RunReport report = pass.found;
        long planned = report.rules().stream().mapToLong(RunReport.RuleCount::planned).sum();
        boolean passesOver = hour == 0 || reach == RunRequest.Reach.EVERYTHING
                ? report.passed() == 0
                : report.passed() > 0;
        if (report.objects() != bucket.objects() || planned != bucket.due() || !passesOver
                || !report.problems().isEmpty()) {
            throw new IllegalStateException("pass " + hour + " over " + bucket + " answered " + report);
        }
        return pass;
    }

    /** @throws IllegalStateException if it is not the bill of every object */
    static Pass<Bill> bill(DirectoryEngine directory, AgingBucket bucket) throws ObjectStoreException {
        Tariff rare = PriceBooks.builtIn().find(new TariffId("aws", "us-east-1", "STANDARD_IA")).orElseThrow();
        var terms = new BillingTerms(bucket.now(), Map.of("cold", rare), Map.of(), Optional.empty(), Map.of(), 0,
                new Growth.None(), Optional.empty(), RemoteLayout.unpacked(32 << 20, 16 << 20), 0);
        Pass<Bill> pass = Pass.of(() -> PolicyBill.of(directory.candidates(), policy(Extra.NO_RULE), terms)
                .calculate(new PolicyBill.ProgressListener() {
                }));
        Bill.CostSummary total = pass.found.total();
        if (pass.found.objects() != bucket.objects() || total.objects() != bucket.objects()) {
            throw new IllegalStateException("the bill of " + bucket + " is " + total);
        }
        return pass;
    }

    private static Duration processTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }

    private static PolicyVersion policy(Extra extra) {
        return switch (new PolicyChecker().check(POLICY + extra.rule(), Set.of("cold"))) {
            case CheckResult.Accepted(var policy) -> new PolicyVersion(policy, 1);
            case CheckResult.Rejected(var problems) -> throw new IllegalStateException(problems.toString());
        };
    }
}
