package io.spillway.tier.run;

import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.registry.OffloadedPrefixes;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport.RuleCount;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.CandidateFilter;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.policy.fact.Facts.Rank;
import io.spillway.policy.fact.Folder;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.pace.MoveThrottle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

class PolicyRunTest {
    private static final PolicyChecker CHECKER = new PolicyChecker();
    private static final int OBJECTS = 48;
    private static final List<String> PREFIXES = List.of("raw/", "raw/2026/", "tmp/", "");

    @TempDir
    Path folder;
    private TestNode node;
    private Instant begun;

    @BeforeEach
    void fill() throws Exception {
        node = TestNode.open(folder, TestNode.Setup.plain());
        node.createBucket();
        begun = node.clock().instant();
        for (int i = 0; i < OBJECTS; i++) {
            String key = "%sobject-%d.%s".formatted(PREFIXES.get(i % 4), i, i % 3 == 0 ? "mov" : "txt");
            node.put(key, new byte[512 * (i % 7)]);
            if (i % 5 == 0) {
                node.cluster().store().setTags(node.context(), ObjectRef.current(TestNode.BUCKET, new ObjectKey(key)),
                        new Tags(i % 2 == 0 ? Map.of("stage", "raw") : Map.of("stage", "cut", "keep", "")));
            }
            node.clock().advance(Duration.ofHours(6));
        }
    }

    @AfterEach
    void close() {
        node.close();
    }

    /** The directory that leaves nothing out. */
    private record Unfiltered(Candidates directory) implements Candidates {
        @Override
        public List<ContainerEntry> deletedContainers() {
            return directory.deletedContainers();
        }

        @Override
        public Optional<ObjectStat> stat(ContainerEntry container, Generation version) throws ObjectStoreException {
            return directory.stat(container, version);
        }

        @Override
        public List<Candidate> manifests(ContainerRef container, String prefix, Optional<ObjectKey> after,
                Optional<Instant> changedSince) throws ObjectStoreException {
            return directory.manifests(container, prefix, after, changedSince);
        }

        @Override
        public List<Outlines> outlinesWithMetadata(ContainerRef container) throws ObjectStoreException {
            return directory.outlinesWithMetadata(container);
        }

        @Override
        public List<ContainerEntry> withLifecycle() {
            return directory.withLifecycle();
        }

        @Override
        public OffloadedPrefixes offloadedPrefixes(ContainerRef container) throws ObjectStoreException {
            return directory.offloadedPrefixes(container);
        }

        @Override
        public List<Folder> folders(ContainerRef container, List<String> prefixes, Folder.Query query)
                throws ObjectStoreException {
            return directory.folders(container, prefixes, query);
        }

        @Override
        public List<String> folderPrefixes(ContainerRef container, int depth, Optional<String> after)
                throws ObjectStoreException {
            return directory.folderPrefixes(container, depth, after);
        }

        @Override
        public boolean hasObjectLock(ContainerRef container) throws ObjectStoreException {
            return directory.hasObjectLock(container);
        }

        @Override
        public Versioning versioning(ContainerRef container) throws ObjectStoreException {
            return directory.versioning(container);
        }

        @Override
        public boolean anyLifecycle() {
            return directory.anyLifecycle();
        }

        @Override
        public Optional<StoredLifecycle> lifecycle(ContainerRef container) throws ObjectStoreException {
            return directory.lifecycle(container);
        }

        @Override
        public List<ContainerEntry> containers(Optional<ContainerName> after, int limit) throws ObjectStoreException {
            return directory.containers(after, limit);
        }

        @Override
        public Optional<ContainerEntry> container(ContainerRef ref) throws ObjectStoreException {
            return directory.container(ref);
        }

        @Override
        public List<Candidate> page(ContainerRef container, CandidateFilter filter, Optional<ObjectKey> after,
                int limit) throws ObjectStoreException {
            return directory.page(container, CandidateFilter.ALL, after, limit);
        }

        @Override
        public List<Outlines> outlines(ContainerRef container) throws ObjectStoreException {
            return directory.outlines(container);
        }

        @Override
        public Standing scanState(ContainerRef container) throws ObjectStoreException {
            return directory.scanState(container);
        }

        @Override
        public VersionCursor scanChanged(ContainerRef container, IncrementalScan changed) {
            return directory.scanChanged(container, changed);
        }

        @Override
        public NoncurrentCursor scanNoncurrent(ContainerRef container) {
            return directory.scanNoncurrent(container);
        }

        @Override
        public Optional<Rank> versionPosition(ContainerRef container, ObjectKey key, VersionId version)
                throws ObjectStoreException {
            return directory.versionPosition(container, key, version);
        }

        @Override
        public void saveReview(ContainerRef container, Review review) throws ObjectStoreException {
            directory.saveReview(container, review);
        }

        @Override
        public Optional<Candidate> current(ContainerRef container, ObjectKey key) throws ObjectStoreException {
            return directory.current(container, key);
        }

        @Override
        public Optional<Candidate> findVersion(ContainerRef container, ObjectKey key, VersionId version)
                throws ObjectStoreException {
            return directory.findVersion(container, key, version);
        }

        @Override
        public List<Candidate> noncurrentVersions(ContainerRef container, Optional<VersionId> after, int limit)
                throws ObjectStoreException {
            return directory.noncurrentVersions(container, after, limit);
        }
    }

    private RunReport run(Candidates candidates, PolicyVersion policy, Instant instant) throws ObjectStoreException {
        IntentJournal journal = new IntentJournal(node.directory().transitions(), Failpoints.NONE, new Random(1),
                Clock.systemUTC(), MoveThrottle.UNTHROTTLED);
        return new PolicyRun(candidates, journal, _ -> Optional.empty(),
                new RunRequest(policy, instant, RunRequest.Reach.EVERYTHING), Spending.Allowance.UNLIMITED,
                node.expirer(policy), RunControl.FULL_RUN).run();
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Boolean.getBoolean("spillway.faults") ? 3 : 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aRunCountsTheSameWhateverTheDirectoryLeavesOut(long seed) throws Exception {
        Random random = new Random(seed);
        boolean unknown = false;
        boolean held = false;
        for (int i = 0; i < 25; i++) {
            PolicyVersion policy = policy(random);
            Instant instant = begun.plus(Duration.ofHours(6L * random.nextInt(OBJECTS)));
            RunReport filtered = run(node.directory().candidates(), policy, instant);
            assertThat(filtered).as("seed %d, %s at %s", seed, policy, instant)
                    .isEqualTo(run(new Unfiltered(node.directory().candidates()), policy, instant));
            assertThat(filtered.objects()).isEqualTo(OBJECTS)
                    .isEqualTo(filtered.staying() + filtered.rules().stream().mapToLong(RuleCount::matched).sum());
            unknown |= filtered.rules().stream().anyMatch(rule -> rule.unknown() > 0);
            held |= filtered.rules().stream().anyMatch(rule -> rule.rule().startsWith("hold") && rule.matched() > 0);
        }
        assertThat(unknown).as("some rule is unknown of some object").isTrue();
        assertThat(held).as("some hold keeps some object").isTrue();
    }

    @Test
    void aHoldCountsWhatItKeepsFromAPlacementRuleAndAllElseStays() throws Exception {
        RunReport report = run(node.directory().candidates(), accepted(check("""
                  - { name: held, when: 'object.key.startsWith("raw/")', then: { hold: {} } }
                  - { name: large, when: 'object.size >= 3072', then: { tier: cold } }
                """)), begun);
        long large = OBJECTS / 7;
        assertThat(report.objects()).isEqualTo(OBJECTS);
        assertThat(report.rules()).extracting(RuleCount::matched).satisfies(
                matched -> assertThat(matched.getFirst() + matched.getLast()).isEqualTo(large),
                matched -> assertThat(matched.getFirst()).isBetween(1L, large - 1));
        assertThat(report.staying()).isEqualTo(OBJECTS - large);
    }

    /** The checker refuses what can never match, so some are made in vain. */
    static PolicyVersion policy(Random random) {
        return Stream.generate(() -> check(rules(random))).filter(CheckResult.Accepted.class::isInstance)
                .map(PolicyRunTest::accepted).findFirst().orElseThrow();
    }

    private static String rules(Random random) {
        StringBuilder rules = new StringBuilder();
        int holds = random.nextInt(2);
        for (int i = 0; i < 2 + random.nextInt(3); i++) {
            boolean hold = i < holds;
            rules.append("  - { name: %s-%d, when: '%s', then: { %s } }\n".formatted(hold ? "hold" : "move", i,
                    condition(random, 2), hold ? "hold: {}" : random.nextInt(3) == 0 ? "recall: {}" : "tier: cold"));
        }
        return rules.toString();
    }

    private static String condition(Random random, int depth) {
        if (depth > 0 && random.nextInt(3) > 0) {
            String one = condition(random, depth - 1);
            String other = condition(random, depth - 1);
            return switch (random.nextInt(3)) {
                case 0 -> "!(" + one + ")";
                case 1 -> "(" + one + " && " + other + ")";
                default -> "(" + one + " || " + other + ")";
            };
        }
        return switch (random.nextInt(9)) {
            case 0 -> "object.size > " + 512 * random.nextInt(7);
            case 1 -> "object.age >= duration(\"" + 6 * random.nextInt(OBJECTS) + "h\")";
            case 2 -> "object.idle < duration(\"" + 6 * random.nextInt(OBJECTS) + "h\")";
            case 3 -> "object.key.startsWith(\"" + PREFIXES.get(random.nextInt(4)) + "\")";
            case 4 -> "object.extension == \"mov\"";
            case 6 -> "tag(\"stage\") == \"raw\"";
            case 7 -> "\"keep\" in object.tags";
            // Unknown where it divides by nothing.
            case 5 -> "object.size / (object.size - 1024) > 1";
            default -> "container == \"" + (random.nextBoolean() ? "raw-2026" : "other") + "\"";
        };
    }

    private static CheckResult check(String rules) {
        return CHECKER.check("""
                apiVersion: spillway/v1
                policy: archive
                applies: { account: default, containers: ["raw-*"] }
                rules:
                """ + rules, Set.of("cold"));
    }

    private static PolicyVersion accepted(CheckResult result) {
        return switch (result) {
            case CheckResult.Accepted(var policy) -> new PolicyVersion(policy, 1);
            case CheckResult.Rejected(var problems) -> throw new AssertionError(problems.toString());
        };
    }
}
