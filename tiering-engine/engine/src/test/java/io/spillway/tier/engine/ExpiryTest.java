package io.spillway.tier.engine;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.Expiry.Expired;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.run.RunRequest;
import io.spillway.tier.run.RunRequest.Reach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What rules expire, with and without versions, and how it comes back or goes. */
class ExpiryTest extends EngineScenario {
    private static final Duration MONTH = Duration.ofDays(31);

    private RunReport expire(String when) throws Exception {
        return run(1, "- { name: old, when: '" + when + "', then: { expire: {} } }", Reach.CHANGED);
    }

    private RunReport run(long number, String rules, Reach reach) throws Exception {
        return run(number, rules, now(), reach);
    }

    private RunReport run(long number, String rules, Instant instant, Reach reach) throws Exception {
        return node.engine().runs().run(new RunRequest(node.inForce(version(number, rules)), instant, reach));
    }

    private static PolicyVersion version(long number, String rules) {
        return Policies.version(number, """
                apiVersion: spillway/v1
                policy: archive
                applies: { account: default, containers: ["raw-*"] }
                rules:
                """ + rules.indent(2));
    }

    private Expiry expiry() {
        return node.directory().expiry();
    }

    private List<Expired> expired() throws Exception {
        return expiry().listExpired(node.bucket().ref(), "", Optional.empty(), 100);
    }

    private List<VersionId> bringBack() throws Exception {
        return expiry().undelete(node.bucket().ref(), expired().stream().map(Expired::version).toList(),
                now().plus(MONTH));
    }

    private void keepVersions() throws Exception {
        node.cluster().store().setVersioning(node.context(), TestNode.BUCKET, Versioning.ENABLED);
    }

    private List<VersionListing.Entry> versions() throws Exception {
        return node.cluster().store().listVersions(node.context(), TestNode.BUCKET,
                new VersionListRequest("", "", "", Optional.empty(), 1000)).entries();
    }

    private byte[] read(Generation version) throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectContent content = node.cluster().store().get(node.context(), ObjectRef.current(TestNode.BUCKET,
                version.key()).atVersion(version.version()))) {
            ByteBuffer buffer = ByteBuffer.allocate(ObjectContent.PREFERRED_BUFFER);
            while (content.read(buffer.clear()) >= 0) {
                bytes.write(buffer.array(), 0, buffer.position());
            }
        }
        return bytes.toByteArray();
    }

    private void upkeep() throws Exception {
        node.cluster().collector().run();
    }

    @Test
    void withoutVersionsAnObjectIsGoneAndComesBackAsItWas() throws Exception {
        var before = node.stat("k");
        node.clock().advance(MONTH);

        RunReport report = expire("object.age > days(30)");

        assertThat(report.rules().getFirst().planned()).isEqualTo(1);
        assertThat(node.list()).isEmpty();
        assertThatThrownBy(() -> node.read("k")).isInstanceOf(ObjectStoreException.NoSuchKey.class);
        assertThat(expired()).singleElement().satisfies(gone -> {
            assertThat(gone.key()).isEqualTo(new ObjectKey("k"));
            assertThat(gone.bytes()).isEqualTo(BYTES.length);
            assertThat(gone.rule()).isEqualTo("old");
            assertThat(gone.until()).isEqualTo(gone.at().plus(Expiry.UNDELETE_PERIOD));
        });
        assertThat(bringBack()).hasSize(1);
        assertThat(node.stat("k")).isEqualTo(before);
        assertThat(node.read("k")).isEqualTo(BYTES);
        assertThat(expired()).isEmpty();
        assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().isComplete())
                .as("every row has its checksum")
                .isTrue();
        // The rule that took it still matches, and leaves it alone now.
        assertThat(expire("object.age > days(30)").rules().getFirst().planned()).isZero();
        assertThat(node.list()).containsExactly("k");
    }

    @Test
    void afterSevenDaysItIsGoneForGoodWithItsBytes() throws Exception {
        node.clock().advance(MONTH);
        expire("object.age > days(30)");
        node.clock().advance(Expiry.UNDELETE_PERIOD.minusHours(1));
        upkeep();
        assertThat(expired()).hasSize(1);

        node.clock().advance(Duration.ofHours(2));
        upkeep();
        upkeep();

        assertThat(expired()).isEmpty();
        try (var chunks = java.nio.file.Files.walk(folder.resolve("volume/chunks"))) {
            assertThat(chunks.filter(java.nio.file.Files::isRegularFile)).isEmpty();
        }
    }

    @Test
    void aNewerObjectIsNeverReplaced() throws Exception {
        node.clock().advance(MONTH);
        expire("object.age > days(30)");
        node.put("k", OTHER);

        assertThat(bringBack()).isEmpty();
        assertThat(node.read("k")).isEqualTo(OTHER);
        assertThat(expired()).hasSize(1);
        node.delete("k");
        assertThat(bringBack()).hasSize(1);
        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    @Test
    void withVersionsADeleteMarkerHidesTheObjectAndGoesAgain() throws Exception {
        keepVersions();
        node.put("k", OTHER);
        node.clock().advance(MONTH);

        expire("object.age > days(30)");

        assertThat(node.list()).isEmpty();
        assertThat(versions()).hasSize(3);
        assertThat(versions().getFirst()).isInstanceOf(VersionListing.Marker.class);
        assertThat(expired()).singleElement().satisfies(gone -> assertThat(gone.marked()).isTrue());
        assertThat(bringBack()).hasSize(1);
        assertThat(node.read("k")).isEqualTo(OTHER);
        assertThat(versions()).hasSize(2);
        assertThat(expired()).isEmpty();
    }

    @Test
    void withSuspendedVersionsTheNullVersionComesBackToo() throws Exception {
        keepVersions();
        node.cluster().store().setVersioning(node.context(), TestNode.BUCKET, Versioning.SUSPENDED);
        node.put("k", OTHER);
        node.clock().advance(MONTH);

        expire("object.age > days(30)");

        assertThat(versions()).singleElement().isInstanceOf(VersionListing.Marker.class);
        assertThat(expired()).hasSize(2);
        assertThat(bringBack()).hasSize(2);
        assertThat(node.read("k")).isEqualTo(OTHER);
        assertThat(versions()).hasSize(1);
    }

    @Test
    void whoNeedsTheRoomDropsWhatExpiredAndNoMoreExpiresForIt() throws Exception {
        for (int i = 0; i < 100; i++) {
            node.put("x%03d".formatted(i), bytes(i, 10_000));
        }
        node.clock().advance(MONTH);
        assertThat(run(1, "- { name: a, when: 'object.size == 10000', then: { expire: {} } }", Reach.CHANGED).rules()
                .getFirst().planned()).isEqualTo(10);
        assertThat(expiry().softDeletedUsage(node.bucket().ref())).isEqualTo(new Expiry.Aside(10, 100_000));

        expiry().purge(node.bucket().ref(), expired().stream().map(Expired::version).toList());

        assertThat(expired()).isEmpty();
        assertThat(expiry().softDeletedUsage(node.bucket().ref())).isEqualTo(new Expiry.Aside(0, 0));
        assertThat(run(2, "- { name: b, when: 'object.size == 10000', then: { expire: {} } }", Reach.CHANGED).rules()
                .getFirst().planned()).as("the brake still counts them").isZero();
        node.clock().advance(Expiry.UNDELETE_PERIOD.plusDays(1));
        upkeep();
        assertThat(node.list()).hasSize(91);
    }

    /** There, an object and the marker that replaced it are two rows of one deletion. */
    @Test
    void whatCameBackIntoSuspendedVersionsLoosensNoBrake() throws Exception {
        keepVersions();
        node.cluster().store().setVersioning(node.context(), TestNode.BUCKET, Versioning.SUSPENDED);
        node.delete("k");
        for (int i = 0; i < 200; i++) {
            node.put("x%03d".formatted(i), bytes(i, 10));
        }
        node.clock().advance(MONTH);
        assertThat(run(1, "- { name: a, when: 'object.key > \"x\" && object.key < \"x020\"', then: { expire: {} } }",
                Reach.CHANGED).rules()
                .getFirst().planned()).isEqualTo(20);
        assertThat(bringBack()).hasSize(40);

        assertThat(run(2, "- { name: b, when: 'object.key > \"x\"', then: { expire: {} } }", Reach.CHANGED).rules()
                .getFirst().planned()).as("10 % of 200").isEqualTo(20);
    }

    @Test
    void oldVersionsGoByTheirPlaceAndByTheTimeSinceTheyWereReplaced() throws Exception {
        keepVersions();
        for (int i = 0; i < 5; i++) {
            node.clock().advance(Duration.ofDays(1));
            node.put("k", bytes(i, 100));
        }
        Generation second = node.candidate("k").generation();

        expire("object.versions > 3");
        assertThat(versions()).hasSize(3);
        assertThat(node.read("k")).isEqualTo(bytes(4, 100));
        assertThat(expired()).hasSize(3);

        node.put("k", OTHER);
        node.clock().advance(Duration.ofHours(25));
        expire("object.noncurrentAge > days(2)");
        assertThat(versions()).hasSize(3);
        expire("object.noncurrentAge > days(1)");
        assertThat(versions()).hasSize(1);
        assertThat(node.read("k")).isEqualTo(OTHER);

        assertThat(bringBack()).hasSize(6);
        assertThat(versions()).hasSize(7);
        assertThat(node.read("k")).isEqualTo(OTHER);
        assertThat(read(second)).isEqualTo(bytes(4, 100));
    }

    @Test
    void aDeleteMarkerGoesWhenItStandsAlone() throws Exception {
        keepVersions();
        node.put("other", OTHER);
        node.delete("other");
        node.delete("k");
        String markers = "object.isDeleteMarker && object.isCurrent";

        expire(markers);
        assertThat(versions()).hasSize(4);

        VersionListing.Entry only = versions().stream().filter(entry -> entry instanceof VersionListing.Version
                && entry.key().value().equals("other")).findFirst().orElseThrow();
        node.cluster().store().delete(node.context(), ObjectRef.current(TestNode.BUCKET, only.key()).atVersion(
                ((VersionListing.Version) only).id()), WriteCondition.ALWAYS);
        expire(markers);

        assertThat(versions()).hasSize(2).allMatch(entry -> entry.key().value().equals("k"));
        assertThat(bringBack()).hasSize(1);
        assertThat(versions()).hasSize(3);
    }

    @Test
    void nothingExpiresBeforeItsTimeWhateverInstantARunHas() throws Exception {
        String rule = "- { name: old, when: 'object.age > days(30)', then: { expire: {} } }";

        RunReport report = run(1, rule, now().plus(Duration.ofDays(400)), Reach.EVERYTHING);

        assertThat(report.rules().getFirst().due()).isEqualTo(1);
        assertThat(report.rules().getFirst().planned()).isZero();
        assertThat(report.problems()).singleElement().asString().contains("never deletes early");
        assertThat(node.list()).containsExactly("k");
        node.clock().advance(Duration.ofDays(29));
        assertThat(run(1, rule, Reach.CHANGED).rules().getFirst().planned()).isZero();
        node.clock().advance(Duration.ofDays(2));
        assertThat(run(1, rule, Reach.CHANGED).rules().getFirst().planned()).isEqualTo(1);
    }

    /** As S3's usual lifecycle of a bucket with versions. */
    @Test
    void objectsTheirOldVersionsAndTheirMarkersExpireDayByDay() throws Exception {
        keepVersions();
        String rules = """
                - { name: objects, when: 'object.isCurrent && object.age >= days(1)', then: { expire: {} } }
                - { name: old, when: 'object.noncurrentAge >= days(1)', then: { expire: {} } }
                - { name: markers, when: 'object.isDeleteMarker', then: { expire: {} } }
                """;
        for (int day = 0; day < 8; day++) {
            node.put("daily-" + day, BYTES);
            node.clock().advance(Duration.ofDays(1).plusMinutes(1));
            assertThat(run(1, rules, Reach.CHANGED).problems()).as("day " + day).isEmpty();
            upkeep();
        }
        assertThat(versions()).as("one day's object behind its marker, and the marker of the day before").hasSize(3);
        assertThat(expired()).isNotEmpty();
    }

    @Test
    void aHoldKeepsCurrentAndOldVersions() throws Exception {
        keepVersions();
        node.cluster().store().setTags(node.context(), ObjectRef.current(TestNode.BUCKET, new ObjectKey("k")),
                new Tags(java.util.Map.of("matter", "x")));
        node.put("k", OTHER);
        node.clock().advance(MONTH);

        run(1, """
                - { name: old, when: 'object.versions > 2 || object.age > days(30)', then: { expire: {} } }
                - { name: legal, when: 'tag("matter") != ""', then: { hold: {} } }
                """, Reach.CHANGED);

        assertThat(versions()).hasSize(3);
        assertThat(versions().getFirst()).isInstanceOf(VersionListing.Marker.class);
        assertThat(expired()).singleElement().satisfies(gone -> assertThat(gone.marked()).isTrue());
    }

    @Test
    void twoRunsCannotPassTheBrakeTogetherAndAPersonLetsTheRestGo() throws Exception {
        for (int i = 0; i < 199; i++) {
            node.put("x%03d".formatted(i), bytes(i, 10));
        }
        node.delete("k");
        node.put("k", bytes(7, 10));
        node.clock().advance(MONTH);

        RunReport first = run(1, "- { name: a, when: 'object.key < \"x010\"', then: { expire: {} } }", Reach.CHANGED);
        assertThat(first.rules().getFirst().planned()).isEqualTo(11);
        assertThat(first.problems()).isEmpty();
        String rest = "- { name: b, when: 'object.key < \"x150\"', then: { expire: {} } }";
        RunReport second = run(2, rest, Reach.CHANGED);
        assertThat(second.rules().getFirst().planned()).isEqualTo(9);
        assertThat(second.problems()).singleElement().asString().contains("131 more objects are due",
                "spillway object expired allow");
        assertThat(node.engine().alarms()).hasSize(1);

        // Another day alone does not let them go: a person has to.
        node.clock().advance(Duration.ofDays(2));
        assertThat(run(2, rest, Reach.CHANGED).rules().getFirst().planned()).isZero();
        assertThat(expiry().brakedPolicies(node.bucket().ref())).hasSize(1);
        assertThat(expiry().releaseBrake(node.bucket().ref(), Duration.ofHours(1))).hasSize(1);
        assertThat(run(2, rest, Reach.CHANGED).rules().getFirst().planned()).isEqualTo(131);
        assertThat(node.engine().alarms()).isEmpty();
        assertThat(node.list()).hasSize(49);
    }

    /** Alarms are kept in memory, and what the brake holds in the bucket's file. */
    @Test
    void theAlarmOfTheBrakeIsThereAfterARestartAndGoesWithThePolicy() throws Exception {
        PolicyVersion held = holdByTheBrake();
        node.close();
        node = TestNode.open(folder, setup());
        node.inForce(held);
        assertThat(node.engine().alarms()).isEmpty();

        node.engine().brakes().refresh();
        node.engine().brakes().refresh();
        assertThat(node.engine().alarms()).singleElement().satisfies(alarm -> assertThat(alarm.subject())
                .isEqualTo("expiry in bucket raw-2026 by policy archive"));
        node.removePolicy();
        node.engine().brakes().refresh();
        assertThat(node.engine().alarms()).isEmpty();
    }

    @Test
    void theAlarmOfTheBrakeGoesWithTheBucket() throws Exception {
        var _ = holdByTheBrake();
        for (String key : node.list()) {
            node.delete(key);
        }
        node.engine().brakes().refresh();
        assertThat(node.engine().alarms()).as("the brake holds the policy nevertheless").hasSize(1);

        node.cluster().store().deleteContainer(node.context(), TestNode.BUCKET);
        node.engine().brakes().refresh();
        assertThat(node.engine().alarms()).isEmpty();
    }

    private PolicyVersion holdByTheBrake() throws Exception {
        for (int i = 0; i < 20; i++) {
            node.put("x%03d".formatted(i), bytes(i, 10));
        }
        node.clock().advance(MONTH);
        String rule = "- { name: old, when: 'object.age > days(30)', then: { expire: {} } }";
        run(1, rule, Reach.CHANGED);
        assertThat(node.engine().alarms()).hasSize(1);
        return version(1, rule);
    }

    @Test
    void aMoveThatIsOnItsWayGoesOnAndTheObjectComesBackFromTheTarget() throws Exception {
        run(monthAhead(), Reach.EVERYTHING);
        duringUpload(() -> {
            node.clock().advance(MONTH);
            expire("object.age > days(30)");
        });
        assertThat(node.settle(now())).isTrue();
        assertThat(node.list()).isEmpty();
        assertThat(remoteKeys()).hasSize(1);
        node.clock().advance(TestNode.RELEASE_GRACE.plusHours(1));
        assertThat(node.settle(now())).isTrue();

        assertThat(bringBack()).hasSize(1);

        assertThat(location()).isInstanceOf(Location.Remote.class);
        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    @Test
    void whatExpiresIsNotUploadedBefore() throws Exception {
        run(monthAhead(), Reach.EVERYTHING);
        node.clock().advance(MONTH);
        run(2, """
                - { name: cold, when: 'object.age > days(30)', then: { tier: cold } }
                - { name: old, when: 'object.age > days(30)', then: { expire: {} } }
                """, Reach.CHANGED);

        assertThat(node.settle(now())).isTrue();
        assertThat(node.list()).isEmpty();
        assertThat(remoteKeys()).isEmpty();
    }

    @Test
    void oldVersionsMoveWhereARuleAsksForThem() throws Exception {
        keepVersions();
        Generation first = node.candidate("k").generation();
        node.put("k", OTHER);

        run(1, "- { name: old, when: '!object.isCurrent', then: { tier: cold } }", Reach.CHANGED);
        assertThat(node.settle(now())).isTrue();

        assertThat(remoteKeys()).hasSize(1);
        assertThat(location()).isNotInstanceOf(Location.Both.class);
        assertThat(node.directory().metachunks().of(node.bucket().ref(), first).orElseThrow().getFirst().location())
                .isInstanceOf(Location.Both.class);
    }
}
