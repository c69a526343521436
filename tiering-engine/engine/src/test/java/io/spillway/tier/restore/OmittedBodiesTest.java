package io.spillway.tier.restore;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudStore;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.TransitionState.Committed;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.FolderTarget;
import io.spillway.tier.node.TestKeys;
import io.spillway.tier.node.TestNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Follows an inline object whose body the backup in its own target has omitted, because it awaited its release. */
@Tag("slow")
class OmittedBodiesTest extends ProtectedScenario {
    private static final String KEY = "inline";
    private static final byte[] BODY = bytes(1, 4000);

    private final TestKeys keys = new TestKeys();
    private Instant beforeMove;
    private Section.Item sentInline;

    @Override
    TestNode open() throws Exception {
        return TestNode.open(folder, new TestNode.Setup(new FolderTarget(), clock, Failpoints.NONE, cloud -> cloud)
                .withPacks(new PackLimits(128 << 10, 100, TestNode.DEAD)).withKeys(keys));
    }

    @BeforeEach
    void commitAndBackUp() throws Exception {
        node.put(KEY, BODY);
        node.put("chunk", bytes(2, SMALL));
        backUp("cold");
        sentInline = node.cluster().directory().stream().readSlot(bucket, new ObjectKey(KEY), VersionId.NULL)
                .orElseThrow();
        beforeMove = moment();
        clock.advance(Duration.ofDays(1));
        tier(node);
        // Only the backups of a large bucket omit bodies.
        for (int i = 0; i < 130; i++) {
            node.put("filler" + i, bytes(i + 3, 8000));
        }
        backUp("cold");
    }

    private void backUp(String target) {
        assertThat(node.engine().backups().backUp(target, _ -> {}).orElseThrow().problem()).isEmpty();
        clock.advance(Duration.ofMinutes(1));
    }

    private void recall() throws Exception {
        // Only a batch is recalled inline.
        for (String key : List.of(KEY, "chunk")) {
            var _ = node.engine().requestedRecalls().recall(bucket, new ObjectKey(key), "test");
        }
        node.workUntil(() -> !node.candidate(KEY).intended());
    }

    private void deletePacks(String under) throws Exception {
        List<Path> packs = files(under, ".pack.object");
        assertThat(packs).isNotEmpty();
        for (Path pack : packs) {
            Files.delete(pack);
        }
    }

    private void restore() throws Exception {
        node.close();
        assertThat(LostNode.of(folder, clock).restore().unusable()).isEmpty();
        node = open();
    }

    @Test
    void theBodyReturnsIfTheMoveIsRevokedAndGoesToAnotherTarget() throws Exception {
        for (Intent move : openIntents(node)) {
            var _ = node.directory().transitions().advance(move, ((Committed) move.state()).revoke("test"));
        }
        node.engine().requestedMoves().plan(node.bucket(), new ObjectKey(KEY), node.stat(KEY).version(), "deep");
        node.workUntil(() -> location(node, KEY) instanceof Location.Both);
        backUp("cold");
        deletePacks("deep");

        restore();

        assertThat(node.read(KEY)).isEqualTo(BODY);
    }

    @Test
    void theBodyReturnsIfTheBucketBecomesProtectedBeforeARecall() throws Exception {
        history().configure(bucket, Duration.ofDays(7), Optional.of("cold"));
        clock.advance(Duration.ofMinutes(1));
        node.put("later", BODY);
        backUp("cold");
        recall();
        backUp("cold");
        deletePacks("target");

        restore();

        assertThat(node.read(KEY)).isEqualTo(BODY);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theBodyReturnsWithARecallAfterTheRelease(boolean keyRotated) throws Exception {
        assertThat(node.settle(monthAhead())).isTrue();
        backUp("cold");
        if (keyRotated) {
            keys.rotate();
        }
        recall();
        backUp("cold");
        deletePacks("target");

        restore();

        assertThat(node.read(KEY)).isEqualTo(BODY);
    }

    /** After the release, the test plays the promoted site, which sends the object that it has recalled. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theBodyReturnsAfterAFailoverAndAFailback(boolean released) throws Exception {
        if (released) {
            assertThat(node.settle(monthAhead())).isTrue();
            backUp("cold");
        }
        DirectoryStream stream = node.cluster().directory().stream();
        Section.Standing at = stream.stopWriting(bucket);
        if (released) {
            stream.applySection(bucket,
                    new Section(at.epochs(), at.position(), at.position() + 1, now(), Optional.empty(),
                            Optional.empty(), List.of(sentInline), Optional.empty(), Optional.empty(),
                            Optional.empty(), Optional.empty()),
                    List.of());
        }
        stream.startWriting(bucket, 3, Optional.of(Section.SITE_FOLLOWER));
        assertThat(location(node, KEY)).isInstanceOf(Location.Inline.class);
        backUp("cold");
        deletePacks("target");

        restore();

        assertThat(node.read(KEY)).isEqualTo(BODY);
    }

    @Test
    void theBackupInAnotherTargetKeepsTheBody() throws Exception {
        backUp("deep");
        deletePacks("target");
        node.close();

        try (CloudStore deep = new FolderTarget().openDeep(folder.resolve("deep"))) {
            assertThat(LostNode.of(folder, clock).restore(deep, "deep").unusable()).isEmpty();
        }

        node = open();
        assertThat(node.read(KEY)).isEqualTo(BODY);
    }

    @Test
    void withoutNodeAndPackItIsReportedLikeAChunkFileAndAnEarlierBackupHasIt() throws Exception {
        deletePacks("target");
        restore();

        var _ = node.engine().auditor().requestAudit("cold");
        node.engine().auditor().runDueAudits();

        assertThat(node.engine().alarms()).anyMatch(alarm -> alarm.subject().equals("objects missing in target cold"));
        for (String key : List.of(KEY, "chunk")) {
            assertThat(node.engine().readability().findLost(node.bucket(), List.of(node.stat(key)))).hasSize(1);
            assertThatThrownBy(() -> node.read(key)).isInstanceOf(ObjectStoreException.Damaged.class);
        }
        node.close();
        var _ = LostNode.of(folder, clock).restoreAsOf(beforeMove);
        node = open();
        assertThat(node.read(KEY)).isEqualTo(BODY);
    }

    @Test
    @Tag("faults")
    void scratchSpaceIsEstimatedByTheFileAndNotByTheLastUpload() throws Exception {
        for (int i = 0; i < 2100; i++) {
            node.put("zeros" + i, new byte[8192]);
        }
        backUp("cold");

        assertThat(node.directory().backups().estimateBackupBytes(bucket)).isGreaterThan(2230L * 8192);
    }
}
