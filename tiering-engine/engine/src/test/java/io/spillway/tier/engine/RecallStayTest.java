package io.spillway.tier.engine;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Rules leave a recalled object here for its time. */
class RecallStayTest extends EngineScenario {
    @Test
    void theNextRunDoesNotUndoARecall() throws Exception {
        node.clock().advance(Duration.ofDays(31));
        tier();
        assertThat(location()).isInstanceOf(Location.Both.class);
        Instant until = now().plus(Duration.ofDays(30));
        stay(until);
        node.engine().requestedRecalls().recall(node.bucket().ref(), node.candidate("k").generation().key(), "test");
        assertThat(location()).isInstanceOf(Location.Local.class);

        assertThat(run(now(), RunRequest.Reach.EVERYTHING).rules().get(1).due()).isZero();
        assertThat(node.settle(now())).isTrue();
        assertThat(location()).isInstanceOf(Location.Local.class);
        assertThat(run(until.minusMillis(1), RunRequest.Reach.EVERYTHING).rules().get(1).due()).isZero();
        assertThat(run(until, RunRequest.Reach.EVERYTHING).rules().get(1).due()).isOne();
    }

    @Test
    void aMoveThatIsUnderWayIsGivenUpForARecall() throws Exception {
        node.clock().advance(Duration.ofDays(31));
        duringUpload(() -> stay(now().plus(Duration.ofDays(90))));
        tier();
        assertThat(location()).isInstanceOf(Location.Local.class);
        assertThat(notes()).as("what was uploaded is garbage").isNotEmpty();
    }

    @Test
    void aNewVersionBeginsAnew() throws Exception {
        stay(now().plus(Duration.ofDays(30)));
        assertThat(node.candidate("k").stays()).isPresent();
        node.put("k", OTHER);
        assertThat(node.candidate("k")).extracting(Candidate::stays).isEqualTo(Optional.empty());
    }

    private void stay(Instant until) throws Exception {
        node.directory().transitions().pinLocal(node.bucket().ref(), List.of(node.candidate("k").generation()), until);
    }
}
