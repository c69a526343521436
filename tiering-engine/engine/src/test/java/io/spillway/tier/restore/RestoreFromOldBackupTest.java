package io.spillway.tier.restore;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cluster.api.location.Location;
import io.spillway.tier.audit.AuditReport;
import io.spillway.tier.audit.AuditReport.Figure;
import io.spillway.tier.evidence.LostVersions;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.FaultyCloud;
import io.spillway.tier.node.FolderTarget;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.pack.PackName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/** A pack was rewritten, and the only backup that knows of that is damaged. So the restored node points to the old pack. */
class RestoreFromOldBackupTest extends RestoreScenario {
    private static final List<String> LIVING = List.of("a", "c", "d");

    private final FaultyCloud.Faults faults = new FaultyCloud.Faults();
    private String oldPack = "";
    private String newPack = "";

    /** When the newest backup was made that can still be read. */
    enum Older {
        BEFORE_THE_REWRITE,
        /** It knows the new pack only as what is garbage unless it is committed. */
        DURING_THE_REWRITE
    }

    @Override
    TestNode open() throws Exception {
        return TestNode.open(folder, new TestNode.Setup(new FolderTarget(), clock, Failpoints.NONE, faults)
                .withPacks(new PackLimits(256 << 10, 100, TestNode.DEAD)));
    }

    @Test
    void whileTheOldPackIsThereEverythingReadsAndNothingNeededGoes() throws Exception {
        try (TestNode node = open()) {
            rewrite(node, Older.BEFORE_THE_REWRITE);
            clock.advance(Duration.ofDays(1));
            backUp(node);
        }
        damage(newestFile());

        assertThat(LostNode.of(folder, clock).restore().unusable()).hasSize(1);

        try (TestNode node = open()) {
            assertThat(pack(node)).isEqualTo(oldPack);
            everythingReads(node);
            node.engine().collector().run();
            clock.advance(TestNode.DEAD.plusHours(1));
            node.engine().collector().run();
            collectPastTheGrace(node);
            AuditReport audit = audit(node);

            everythingReads(node);
            assertThat(audit.troubles()).isEmpty();
            assertThat(packs(node)).as("the old pack was rewritten once more")
                    .containsExactlyInAnyOrder(pack(node), newPack).doesNotContain(oldPack);
            assertThat(audit.examples()).containsEntry(Figure.UNOWNED, newPack);
        }
    }

    @ParameterizedTest
    @EnumSource
    void whenTheOldPackIsGoneItsObjectsAreNamedAndTheNewOneStays(Older older) throws Exception {
        List<Path> readable;
        try (TestNode node = open()) {
            rewrite(node, older);
            readable = backupFiles();
            collectPastTheGrace(node);
            assertThat(packs(node)).containsExactly(newPack);
        }
        for (Path backup : backupFiles()) {
            if (!readable.contains(backup)) {
                damage(backup);
            }
        }

        assertThat(LostNode.isComplete(LostNode.of(folder, clock).restore())).isFalse();

        try (TestNode node = open()) {
            node.engine().collector().run();
            collectPastTheGrace(node);
            AuditReport audit = audit(node);

            assertThat(packs(node)).as("it has the only copies").containsExactly(newPack);
            assertThat(audit.examples()).containsEntry(Figure.UNOWNED, newPack);
            assertThat(new LostVersions(node.engine().readability()).page(Optional.empty()).versions())
                    .extracting(lost -> lost.version().key().value()).isEqualTo(LIVING);
            assertThat(node.list()).isEqualTo(LIVING);
        }
    }

    /** Four objects share a pack. One is deleted, and the others move into a new pack. */
    private void rewrite(TestNode node, Older older) throws Exception {
        node.createBucket();
        for (String key : List.of("a", "b", "c", "d")) {
            node.put(key, content(key));
        }
        tier(node);
        assertThat(node.settle(monthAhead())).isTrue();
        oldPack = pack(node);
        node.delete("b");
        collectPastTheGrace(node);
        clock.advance(TestNode.DEAD);
        // A bucket that has not changed gets no new backup.
        node.put("e", content("e"));
        node.delete("e");
        faults.onPut((store, key, source, condition, journal) -> {
            if (older == Older.DURING_THE_REWRITE && PackName.of(key).isPresent()) {
                backUp(node);
            }
            return store.put(key, source, condition, journal);
        });
        node.engine().collector().run();
        faults.none();
        newPack = pack(node);
        assertThat(packs(node)).containsExactlyInAnyOrder(oldPack, newPack);
    }

    private static void backUp(TestNode node) {
        assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().isComplete()).isTrue();
    }

    private void collectPastTheGrace(TestNode node) throws Exception {
        clock.advance(TestNode.GARBAGE_GRACE.plus(TestNode.LONGEST_UPLOAD).plusHours(1));
        node.engine().collector().run();
        clock.advance(TestNode.LONGEST_UPLOAD.plusHours(1));
        node.engine().collector().run();
    }

    private static AuditReport audit(TestNode node) throws Exception {
        node.engine().auditor().requestAudit("cold").orElseThrow();
        node.engine().auditor().runDueAudits();
        return node.engine().auditor().reports().getFirst();
    }

    private static void everythingReads(TestNode node) throws Exception {
        assertThat(node.list()).isEqualTo(LIVING);
        for (String key : LIVING) {
            assertThat(node.read(key)).as(key).isEqualTo(content(key));
        }
    }

    private static byte[] content(String key) {
        return bytes(key.hashCode(), 5_000);
    }

    /** The one that the living objects point to. */
    private static String pack(TestNode node) throws Exception {
        return ((Location.Remote) location(node, "a")).copy().key().substring(TestNode.PREFIX.length());
    }

    private static List<String> packs(TestNode node) throws Exception {
        return node.cloud().list("", ListCursor.START, 100).items().stream().map(item -> item.key().value())
                .filter(key -> key.endsWith(".pack")).toList();
    }

    /** The files of the bucket's backups. */
    private List<Path> backupFiles() throws Exception {
        try (var files = Files.walk(folder.resolve("target"))) {
            return files.filter(Files::isRegularFile).filter(file -> file.toString().contains("/backups/")
                    && !file.toString().contains("namespace")).toList();
        }
    }
}
