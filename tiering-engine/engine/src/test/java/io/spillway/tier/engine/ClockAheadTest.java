package io.spillway.tier.engine;

import java.time.Duration;

import io.spillway.cluster.api.location.Location;
import io.spillway.tier.node.TestNode;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The clock was far ahead for a moment and is right again: what is due comes twice as late at most. */
class ClockAheadTest extends EngineScenario {
    private static final Duration AHEAD = Duration.ofDays(400);

    @Test
    void theBytesOfADeletedObjectLeaveTheTarget() throws Exception {
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        whileAhead(() -> node.delete("k"));
        node.engine().collector().run();
        assertThat(remoteKeys()).as("not before the grace is over").hasSize(1);
        node.clock().advance(TestNode.GARBAGE_GRACE.multipliedBy(2).plusHours(1));
        node.engine().collector().run();
        assertThat(remoteKeys()).isEmpty();
        assertThat(notes()).isEmpty();
    }

    @Test
    void theLocalBytesOfAMovedObjectAreReleased() throws Exception {
        whileAhead(this::tier);
        assertThat(node.settle(now())).isTrue();
        assertThat(location()).as("not before the grace is over").isInstanceOf(Location.Both.class);
        node.clock().advance(TestNode.RELEASE_GRACE.multipliedBy(2).plusMinutes(1));
        assertThat(node.settle(now())).isTrue();
        assertThat(location()).isInstanceOf(Location.Remote.class);
    }

    private void whileAhead(ClientCalls calls) throws Exception {
        node.clock().set(AHEAD);
        calls.run();
        node.clock().set(AHEAD.negated());
    }
}
