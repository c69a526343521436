package io.spillway.replication;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.CopyRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.SiteReplicaVerifier;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Item;
import io.spillway.cluster.directory.Section.Standing;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.replication.site.Intervals;
import io.spillway.replication.status.VerificationReport;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.pace.MoveThrottle;
import io.spillway.tier.run.Expirer;
import io.spillway.tier.run.PolicyRun;
import io.spillway.tier.run.RunControl;
import io.spillway.tier.run.RunRequest;
import io.spillway.tier.run.Spending;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.spillway.replication.SiteOnDisk.await;
import static io.spillway.replication.SiteOnDisk.awaitEqual;
import static io.spillway.replication.SiteOnDisk.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A rule deletes objects here, and the other site has the copies that it relies on. */
@Tag("slow")
class RetainedCopiesTest extends TwoSites {
    private static final String OTHERS = "others";

    private static PolicyVersion policy(String site, String condition) {
        String text = """
                apiVersion: spillway/v1
                policy: clean
                applies: { account: default, containers: ["*"] }
                brake: 100%%
                rules:
                  - { name: copied, when: '%s', then: { expire: { requires: { site: %s } } } }
                """.formatted(condition, site);
        return switch (new PolicyChecker().check(text, Set.of())) {
            case CheckResult.Accepted(var policy) -> new PolicyVersion(policy, Math.abs((long) text.hashCode()));
            case CheckResult.Rejected(var problems) -> throw new AssertionError(problems.toString());
        };
    }

    private static RunReport run(SiteOnDisk site, SiteReplicaVerifier copies, PolicyVersion policy) throws Exception {
        DirectoryEngine directory = site.node().directory();
        return new PolicyRun(directory.candidates(),
                new IntentJournal(directory.transitions(), Failpoints.NONE, new SecureRandom(), Clock.systemUTC(),
                        MoveThrottle.UNTHROTTLED),
                _ -> Optional.empty(), new RunRequest(policy, Instant.now(), RunRequest.Reach.CHANGED),
                Spending.Allowance.UNLIMITED, new Expirer(directory.expiry(), copies, _ -> Optional.of(policy),
                        directory::time, _ -> {}, policy),
                RunControl.FULL_RUN).run();
    }

    private static RunReport run(SiteOnDisk site) throws Exception {
        return run(site, site.pair().copies(), policy("b", "container == \"photos\""));
    }

    private static List<String> problems(RunReport report) {
        return report.problems().stream().map(RunReport.Problem::text).toList();
    }

    private static String waiting(long versions, String reason) {
        return "bucket " + BUCKET + ": " + versions + (versions == 1 ? " version is" : " versions are")
                + " due by rule \"copied\" and stay: " + reason;
    }

    /** Site b has what stands in the bucket now, and gets no more of it. */
    private void part() throws Exception {
        awaitEqual(a, b, BUCKET);
        a.pair().replicate(List.of(OTHERS), List.of(), List.of());
        await("b has heard of it", () -> b.pair().status().orElseThrow().kept().contains(BUCKET));
    }

    private void begin() throws Exception {
        a.create(BUCKET);
        a.create(OTHERS);
        a.put(BUCKET, "small", bytes(10, 1));
        a.put(BUCKET, "large", bytes(2_500_000, 2));
        a.pairWith(b, "*");
    }

    @Test
    void aMassDeleteIsBrakedBeforeItReachesTheOtherSiteAndUndoneThereToo() throws Exception {
        a.create(BUCKET);
        for (int i = 0; i < 40; i++) {
            a.put(BUCKET, "photo-" + i, bytes(20_000, i));
        }
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        DirectoryEngine directory = a.node().directory();
        ContainerRef bucket = directory.candidates().containers(Optional.empty(), 1).getFirst().ref();
        List<Expiry.Due> all = directory.candidates()
                .page(bucket, Candidates.CandidateFilter.ALL, Optional.empty(), 100).stream()
                .map(object -> new Expiry.Due(object.generation().key(), object.generation().version(), 1,
                        object.touched()))
                .toList();
        var rule = new Expiry.ByRule("clean", 1, "all", 10, Optional.empty());

        assertThat(directory.expiry().expire(bucket, rule, all.subList(0, 5)).expired()).isEqualTo(5);
        assertThat(directory.expiry().expire(bucket, rule, all.subList(5, 40)).waiting()).isGreaterThanOrEqualTo(30);
        awaitEqual(a, b, BUCKET);
        List<Expiry.Expired> expired = directory.expiry().listExpired(bucket, "", Optional.empty(), 100);
        assertThat(directory.expiry().undelete(bucket, expired.stream().map(Expiry.Expired::version).toList(),
                Instant.now().plusSeconds(3600))).hasSizeBetween(5, 10);

        awaitEqual(a, b, BUCKET);
        assertThat(
                b.node().directory().candidates().page(bucket, Candidates.CandidateFilter.ALL, Optional.empty(), 100))
                .hasSize(40);
    }

    @Test
    void onlyWhatTheOtherSiteKeepsExpires() throws Exception {
        begin();
        awaitEqual(a, b, BUCKET);
        assertThat(problems(run(a))).containsExactly(waiting(2, "bucket " + BUCKET + " is still replicated to site b,"
                + " which would delete its copy too; end that with: spillway site replicate --end " + BUCKET));
        part();
        a.put(BUCKET, "later", bytes(10, 3));
        a.put(BUCKET, "small", bytes(10, 4));
        List<String> copy = b.contents(BUCKET);
        Generation large = a.node().directory().candidates().current(bucket(a), new ObjectKey("large")).orElseThrow()
                .generation();

        assertThat(problems(run(a))).containsExactly(waiting(2, "site b does not hold this version"));
        assertThat(holds(a, "large")).isFalse();
        assertThat(a.pair().copies().verifyReplicas("b", bucket(a), List.of(large), large.length()))
                .as("whoever looks for a deleted object hears where it is")
                .isEqualTo(new SiteReplicaVerifier.Answer.Checked("site", List.of(SiteReplicaVerifier.Copy.WHOLE), 0));
        assertThat(a.read(BUCKET, "small")).isEqualTo(bytes(10, 4));
        assertThat(holds(a, "later")).isTrue();
        assertThat(b.contents(BUCKET)).isEqualTo(copy);
        assertThat(problems(run(a, a.pair().copies(), policy("c", "true")))).containsExactly(
                waiting(2, "there is no site c"));

        // No pattern means the bucket again, and no policy.
        assertThat(a.pair().status().orElseThrow().kept()).containsExactly(BUCKET);
        a.pair().replicate(List.of("*"), List.of(), List.of());
        a.choose((_, _, _) -> true);
        a.create("new");
        a.put("new", "k", bytes(10, 5));
        awaitEqual(a, b, "new");
        assertThat(a.pair().verify().buckets()).extracting(VerificationReport.OfBucket::name).doesNotContain(BUCKET);
        assertThat(b.contents(BUCKET)).isEqualTo(copy);
        assertThatThrownBy(() -> a.pair().replicate(List.of("*"), List.of(), List.of("new")))
                .hasMessageContaining("bucket new has no retained site replica");

        // Somebody says so.
        a.pair().replicate(List.of("*"), List.of(), List.of(BUCKET));
        awaitEqual(a, b, BUCKET);
        assertThat(holds(b, "large")).isFalse();
        assertThat(b.pair().status().orElseThrow().kept()).isEmpty();
    }

    @Test
    void oldVersionsExpireTooAndMarkersNeedNoCopy() throws Exception {
        a.create(BUCKET);
        a.create(OTHERS);
        a.store().setVersioning(context(), new ContainerName(BUCKET), Versioning.ENABLED);
        a.put(BUCKET, "k", bytes(10, 1));
        a.put(BUCKET, "k", bytes(10_000, 2));
        a.delete(BUCKET, "gone", Optional.empty());
        a.pairWith(b, "*");
        part();
        a.put(BUCKET, "k", bytes(10, 3));
        List<String> copy = b.contents(BUCKET);

        RunReport report = run(a, a.pair().copies(), policy("b", "!object.isCurrent || object.isDeleteMarker"));
        assertThat(problems(report)).isEmpty();
        assertThat(versions(a)).hasSize(1);
        assertThat(a.read(BUCKET, "k")).isEqualTo(bytes(10, 3));
        assertThat(b.contents(BUCKET)).isEqualTo(copy);
    }

    @Test
    void newMetadataNeedACopyTooAndTagsDoNot() throws Exception {
        begin();
        part();
        ObjectRef large = ObjectRef.current(new ContainerName(BUCKET), new ObjectKey("large"));
        a.store().copy(context(), new CopyRequest(large, large.container(), large.key(),
                Optional.of(new ObjectAttributes(Map.of(), Map.of("state", "final"))), Set.of(), Optional.empty(),
                WriteCondition.ALWAYS));
        a.store().setTags(context(), ObjectRef.current(large.container(), new ObjectKey("small")),
                new Tags(Map.of("project", "closed")));

        assertThat(problems(run(a))).containsExactly(
                waiting(1, "site b holds this version as it was before its metadata were replaced here"));
        assertThat(holds(a, "large")).isTrue();
        assertThat(holds(a, "small")).isFalse();
    }

    @Test
    void aDamagedCopyCountsAsNone() throws Exception {
        begin();
        part();
        Path chunk = chunkOf(b);
        byte[] damaged = Files.readAllBytes(chunk);
        damaged[damaged.length / 2] ^= 1;
        Files.write(chunk, damaged);

        Generation large = a.node().directory().candidates().current(bucket(a), new ObjectKey("large")).orElseThrow()
                .generation();
        assertThat(a.pair().copies().verifyReplicas("b", bucket(a), List.of(large), large.length()))
                .as("whoever only explains has nothing read")
                .isEqualTo(new SiteReplicaVerifier.Answer.Checked("site", List.of(SiteReplicaVerifier.Copy.WHOLE), 0));
        assertThat(problems(run(a))).containsExactly(waiting(1, "site b cannot read its copy of this version whole"));
        assertThat(b.alarms().get("copy of bucket photos")).startsWith("large cannot be read completely here (");
        assertThat(holds(a, "large")).isTrue();
        assertThat(holds(a, "small")).isFalse();
    }

    @Test
    void aLinkThatIsCutMeansWaiting() throws Exception {
        begin();
        part();
        b.cutOff();
        String silent = "site b does not answer";
        assertThat(problems(run(a))).hasSize(1).first().asString().startsWith(waiting(2, silent));
        // It was heard a moment ago, and is cut off in the middle of what it says.
        b.fail(SiteOnDisk.Fault.NONE);
        await("b is heard",
                () -> a.pair().copies().verifyReplicas("b", bucket(a), List.of(),
                        0) instanceof SiteReplicaVerifier.Answer.Checked);
        b.fail((call, _) -> {
            byte[] _ = call.run();
            throw new IOException("cut off");
        });
        assertThat(problems(run(a))).hasSize(1).first().asString().startsWith(waiting(2, silent));
        assertThat(holds(a, "large") && holds(a, "small")).isTrue();
        b.fail(SiteOnDisk.Fault.NONE);
        await("it goes on", () -> run(a).problems().isEmpty());
        assertThat(holds(a, "large") || holds(a, "small")).isFalse();
        assertThat(holds(b, "large") && holds(b, "small")).isTrue();
    }

    @Test
    void theCopyOfADeletedBucketIsNamedAndItsNameStaysTaken() throws Exception {
        begin();
        part();
        assertThat(problems(run(a))).isEmpty();
        List<String> copy = b.contents(BUCKET);
        a.store().deleteContainer(context(), new ContainerName(BUCKET));
        a.pair().replicate(List.of("*"), List.of(), List.of());
        await("b has said that it keeps its copy",
                () -> a.pair().status().orElseThrow().kept().equals(List.of(BUCKET)));
        assertThat(a.pair().status().orElseThrow().problem()).isEmpty();
        assertThatThrownBy(() -> a.pair().replicate(List.of("*"), List.of(), List.of(BUCKET)))
                .hasMessageContaining("bucket photos was deleted here, so its copy at site b stays as it is");

        a.create(BUCKET);
        a.put(BUCKET, "new", bytes(10, 3));
        String remedy = "bucket photos: the other site keeps the copy of a deleted bucket of this name; to replicate this one,"
                + " create it again under another name";
        await("a names the remedy", () -> a.pair().status().orElseThrow().problem().equals(Optional.of(remedy)));
        a.put(BUCKET, "newer", bytes(10, 3));
        Thread.sleep(Intervals.RETRY.plus(Intervals.HEARTBEAT));
        assertThat(a.pair().status().orElseThrow().problem()).as("nothing else hides it").contains(remedy);

        a.create("photos-2");
        a.put("photos-2", "new", bytes(10, 3));
        a.delete(BUCKET, "new", Optional.empty());
        a.delete(BUCKET, "newer", Optional.empty());
        a.store().deleteContainer(context(), new ContainerName(BUCKET));
        awaitEqual(a, b, "photos-2");
        await("all is well", () -> a.pair().status().orElseThrow().problem().isEmpty());
        assertThat(a.pair().status().orElseThrow().kept()).containsExactly(BUCKET);
        assertThat(a.pair().verify().equal()).isTrue();
        b.pair().promote(false, List.of());
        assertThat(b.pair().status().orElseThrow().kept()).containsExactly(BUCKET);
        assertThat(b.contents(BUCKET)).isEqualTo(copy);

        a.pair().unpair(List.of());
        b.pair().unpair(List.of());
        b.delete(BUCKET, "small", Optional.empty());
        b.delete(BUCKET, "large", Optional.empty());
        b.store().deleteContainer(context(), new ContainerName(BUCKET));
    }

    /** The first site gave up waiting for the answer, and the second one carries it out after it has proven its copy. */
    @Test
    void whatComesLateChangesNoCopy() throws Exception {
        begin();
        awaitEqual(a, b, BUCKET);
        DirectoryStream there = b.node().directory().stream();
        Standing standing = there.replicationState(bucket(b));
        Section late = new Section(standing.epochs(), standing.position(), standing.position() + 1, Instant.now(),
                Optional.empty(), Optional.empty(), List.of(new Item.Gone(new ObjectKey("small"), VersionId.NULL)),
                Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
        part();
        List<String> copy = b.contents(BUCKET);

        assertThat(there.applySection(bucket(b), late, List.of())).isEqualTo(standing);
        assertThatThrownBy(() -> there.rollBackTo(bucket(b), 0)).hasMessageContaining("the copy here stays as it is");
        assertThat(b.contents(BUCKET)).isEqualTo(copy);
        assertThat(problems(run(a))).isEmpty();

        there.endReplicaRetention(bucket(b), Section.SITE_FOLLOWER);
        assertThat(there.applySection(bucket(b), late, List.of()).position()).isEqualTo(late.to());
        assertThat(holds(b, "small")).as("it would have fitted").isFalse();
    }

    private static ContainerRef bucket(SiteOnDisk site) {
        return site.node().directory().findContainer(new ContainerName(BUCKET)).orElseThrow().ref();
    }

    @Test
    void whatChangesBehindTheProofStays() throws Exception {
        begin();
        part();
        SiteReplicaVerifier overwritten = (site, container, versions, read) -> {
            SiteReplicaVerifier.Answer answer = a.pair().copies().verifyReplicas(site, container, versions, read);
            assertThat(answer).isEqualTo(new SiteReplicaVerifier.Answer.Checked("site",
                    List.of(SiteReplicaVerifier.Copy.WHOLE, SiteReplicaVerifier.Copy.WHOLE), 0));
            unchecked(() -> a.put(BUCKET, "small", bytes(10, 9)));
            return answer;
        };
        assertThat(problems(run(a, overwritten, policy("b", "true")))).isEmpty();
        assertThat(holds(a, "large")).isFalse();
        assertThat(a.read(BUCKET, "small")).isEqualTo(bytes(10, 9));
    }

    @Test
    void whatIsReplicatedAgainBehindTheProofStays() throws Exception {
        begin();
        part();
        AtomicInteger looks = new AtomicInteger();
        SiteReplicaVerifier rejoined = (site, container, versions, read) -> {
            SiteReplicaVerifier.Answer answer = a.pair().copies().verifyReplicas(site, container, versions, read);
            if (looks.getAndIncrement() == 0) {
                assertThat(answer).isInstanceOf(SiteReplicaVerifier.Answer.Checked.class);
                unchecked(() -> {
                    a.pair().replicate(List.of("*"), List.of(), List.of());
                    await("the bucket is sent", () -> a.pair().status().orElseThrow().buckets().containsKey(BUCKET));
                });
            }
            return answer;
        };
        run(a, rejoined, policy("b", "true"));
        assertThat(holds(a, "large") && holds(a, "small")).isTrue();
        a.put(BUCKET, "later", bytes(10, 3));
        awaitEqual(a, b, BUCKET);
    }

    /** The site that was called asks here, and the one that calls has the copies. */
    @Test
    void theRolesMayChangeAndTheCopyStays() throws Exception {
        begin();
        a.put(OTHERS, "k", bytes(10, 7));
        part();
        assertThat(problems(run(a))).isEmpty();
        a.put(BUCKET, "new", bytes(10, 3));
        List<String> copy = b.contents(BUCKET);
        List<String> here = a.contents(BUCKET);

        b.pair().promote(false, List.of("unreplicated-buckets"));
        await("a follows", () -> a.pair().status().orElseThrow().site().role() == Role.FOLLOWS);
        b.put(OTHERS, "k2", bytes(10, 8));
        awaitEqual(b, a, OTHERS);
        assertThatThrownBy(() -> b.delete(BUCKET, "large", Optional.empty()))
                .isInstanceOf(ObjectStoreException.ReadOnly.class)
                .hasMessageContaining("bucket photos is read-only");
        // Rules of site b, such as the bucket's own lifecycle, which came from here.
        run(b, (_, _, versions, _) -> new SiteReplicaVerifier.Answer.Checked("other",
                versions.stream().map(_ -> SiteReplicaVerifier.Copy.WHOLE).toList(), 0),
                policy("a", "container == \"photos\""));
        assertThat(b.contents(BUCKET)).isEqualTo(copy);
        assertThat(problems(run(a))).containsExactly(
                waiting(1, "site b is the primary now, so its copies may change"));

        // The other way round: site b relies on a copy here.
        b.pair().replicate(List.of("none"), List.of(), List.of());
        await("a has heard of it", () -> a.pair().status().orElseThrow().kept().contains(OTHERS));
        assertThat(problems(run(b, b.pair().copies(), policy("a", "container == \"others\"")))).isEmpty();
        assertThat(b.contents(OTHERS)).hasSize(1);
        assertThat(a.contents(OTHERS)).hasSize(5);

        a.pair().failBack(List.of("unreplicated-buckets"));
        assertThat(b.contents(BUCKET)).isEqualTo(copy);
        assertThat(a.contents(BUCKET)).isEqualTo(here);
        a.put(BUCKET, "newer", bytes(10, 4));

        a.pair().unpair(List.of());
        b.pair().unpair(List.of());
        assertThat(b.contents(BUCKET)).as("nobody loses anything when they part").isEqualTo(copy);
        b.put(BUCKET, "own", bytes(10, 5));
    }

    private interface Work {
        void run() throws Exception;
    }

    private static void unchecked(Work work) {
        try {
            work.run();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void manyCopiesAreReadInFewCalls() throws Exception {
        begin();
        a.putAll(BUCKET, 1_200, number -> "n" + number, number -> bytes(100, number));
        part();
        AtomicInteger calls = new AtomicInteger();
        SiteReplicaVerifier counted = (site, container, versions, read) -> {
            calls.incrementAndGet();
            return a.pair().copies().verifyReplicas(site, container, versions, read);
        };
        RunReport report = run(a, counted, policy("b", "true"));
        assertThat(problems(report)).isEmpty();
        assertThat(report.rules().getFirst().planned()).isEqualTo(1_202);
        assertThat(calls.get()).isLessThan(10);
    }
}
