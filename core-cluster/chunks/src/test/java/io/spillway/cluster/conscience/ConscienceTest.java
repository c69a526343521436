package io.spillway.cluster.conscience;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.chunk.ChunkVolume.VolumeStatus;
import io.spillway.cluster.conscience.Conscience.VolumeFault;
import io.spillway.cluster.conscience.Scoring.Score;
import io.spillway.cluster.conscience.Scoring.Statistics;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ConscienceTest {
    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
    private final StatusOnlyVolume volume = new StatusOnlyVolume(1000, 800);
    private final Conscience conscience = new Conscience(List.of(volume), NodeFacts.UNKNOWN, Scoring.DEFAULT, Set.of(),
            now::get);

    @Test
    void freeSpaceIsTheScore() {
        assertThat(score()).isEqualTo(80);
    }

    @Test
    void theFileSystemIsAskedOnceASecond() {
        score();
        volume.leaveFree(100);
        assertThat(score()).isEqualTo(80);
        pass(Duration.ofSeconds(1));
        assertThat(score()).isEqualTo(10);
    }

    @Test
    void aVolumeThatTakesNoWritesScoresNothing() {
        for (VolumeStatus.State state : List.of(new VolumeStatus.State.Fenced("test"),
                new VolumeStatus.State.ReadOnly("test"))) {
            volume.become(state);
            pass(Duration.ofSeconds(1));
            assertThat(score()).isZero();
        }
        volume.become(new VolumeStatus.State.Serving());
        volume.leaveFree(0);
        pass(Duration.ofSeconds(1));
        assertThat(score()).isZero();
    }

    @Test
    void faultsLowerTheScoreForAWhile() {
        conscience.reportFault(volume.id(), VolumeFault.DAMAGED_CHUNK);
        conscience.reportFault(volume.id(), VolumeFault.FAILED_ACCESS);
        assertThat(score()).isEqualTo(40);
        pass(Duration.ofMinutes(11));
        assertThat(score()).isEqualTo(80);
        assertThat(conscience.scores().getFirst().faults()).containsEntry(VolumeFault.DAMAGED_CHUNK, 1L)
                .containsEntry(VolumeFault.FAILED_ACCESS, 1L);
    }

    @Test
    void requestsThatFailTogetherAreOneFault() {
        for (int burst = 0; burst < 2; burst++) {
            for (int i = 0; i < 64; i++) {
                conscience.reportFault(volume.id(), VolumeFault.FAILED_ACCESS);
            }
            pass(Duration.ofSeconds(1));
        }
        assertThat(score()).isEqualTo(40);
    }

    @Test
    void aPoorVolumeIsStillBetterThanNone() {
        for (int i = 0; i < 100; i++) {
            conscience.reportFault(volume.id(), VolumeFault.DAMAGED_CHUNK);
        }
        assertThat(score()).isEqualTo(1);
    }

    @Test
    void aScoreFallsAtOnceAndRisesSlowly() {
        volume.become(new VolumeStatus.State.Fenced("test"));
        assertThat(score()).isZero();
        volume.become(new VolumeStatus.State.Serving());
        conscience.setMarks(Map.of("other", new Mark.Lost()));
        assertThat(score()).as("at once").isEqualTo(1);
        pass(Duration.ofSeconds(2));
        assertThat(score()).isEqualTo(11);
        assertThat(conscience.scores().getFirst().reason()).isEqualTo("80 % free, rising to 80");
        pass(Duration.ofSeconds(14));
        assertThat(score()).isEqualTo(80);
    }

    @Test
    void anOperatorsWordCounts() {
        conscience.setMarks(Map.of(volume.id().toString(), new Mark.Locked(30)));
        assertThat(score()).isEqualTo(30);
        ChunkReplica copy = new ChunkReplica(new ChunkId("0".repeat(32)), volume.node(), volume.id());
        conscience.setMarks(Map.of(volume.id().toString(), new Mark.Draining(false)));
        assertThat(score()).isZero();
        assertThat(conscience.isGood(copy)).isTrue();
        assertThat(conscience.isDraining(copy)).isTrue();
        conscience.setMarks(Map.of(volume.id().toString(), new Mark.Lost()));
        assertThat(conscience.isGood(copy)).isFalse();
        assertThat(List.of(new Mark.Locked(30), new Mark.Draining(true), new Mark.Draining(false), new Mark.Lost()))
                .allSatisfy(mark -> assertThat(Mark.parse(mark.text())).isEqualTo(mark));
    }

    @Test
    void theUsualFormulasAreWhatTheDocumentationSays() {
        Scoring written = new Scoring(
                Map.of(Score.VOLUME_WRITE, Score.VOLUME_WRITE.defaultFormula() + " ", Score.VOLUME_READ,
                        Score.VOLUME_READ.defaultFormula() + " "));
        for (int free = 0; free <= 100; free += 7) {
            for (int faults = 0; faults <= 5; faults++) {
                Statistics statistics = new Statistics(free, faults, 0, NodeFacts.UNKNOWN, Set.of());
                for (Score score : List.of(Score.VOLUME_WRITE, Score.VOLUME_READ)) {
                    assertThat(Scoring.DEFAULT.evaluate(score, statistics)).as("%s free, %s faults", free, faults)
                            .isEqualTo(written.evaluate(score, statistics));
                }
            }
        }
    }

    @Test
    void aFormulaMayAskForWhatAnOperatorHasNamed() {
        Scoring scoring = new Scoring(Map.of(Score.VOLUME_WRITE,
                "\"flash\" in slots && tags[\"model\"] == \"x1\" && location.startsWith(\"paris.\") ? 90 : 10"));
        NodeFacts node = new NodeFacts(5, "paris.room1", Map.of("model", "x1"), Map.of(), Map.of(), Map.of());
        assertThat(scoring.evaluate(Score.VOLUME_WRITE, new Statistics(1, 0, 0, node, Set.of("flash")))).isEqualTo(90);
        assertThat(scoring.evaluate(Score.VOLUME_WRITE, new Statistics(1, 0, 0, node, Set.of()))).isEqualTo(10);
        assertThatThrownBy(() -> new Scoring(Map.of(Score.NODE_READ, "free")))
                .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("behind, cpu, location, tags");
    }

    @Test
    void whatANodeTellsArrives() {
        NodeFacts facts = new NodeFacts(7, "paris.room1", Map.of("model", "x1", "age", "2"),
                Map.of(volume.id(), Set.of("flash", "fast")), Map.of(volume.id(), "/mnt/a disk"),
                Map.of(volume.id(),
                        new VolumeStatus(volume.id(), new VolumeStatus.State.Fenced("a sync failed"), 10, 5)));
        assertThat(NodeFacts.decode(facts.encode())).isEqualTo(facts);
        NodeFacts plain = new NodeFacts(0, "", Map.of(), Map.of(volume.id(), Set.of()), Map.of(volume.id(), ""),
                Map.of(volume.id(), volume.status()));
        assertThat(NodeFacts.decode(plain.encode())).isEqualTo(plain);
    }

    @Test
    void aVolumeIsConfiguredOnce() {
        assertThatThrownBy(
                () -> new Conscience(List.of(volume, volume), NodeFacts.UNKNOWN, Scoring.DEFAULT, Set.of(), now::get))
                .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("twice");
    }

    private int score() {
        return conscience.scores().getFirst().score();
    }

    private void pass(Duration time) {
        now.updateAndGet(instant -> instant.plus(time));
    }
}
