package io.spillway.appliance.webhook;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.api.change.ChangeFollower;
import io.spillway.cluster.api.change.ChangeLog;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.line.pace.Backoff;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Follows a real change log, by a ticker that the test advances. */
class ChangeFollowerTest implements ChangeFollower.Receiver<String> {
    private final AtomicInteger refused = new AtomicInteger();
    private final Queue<String> accepted = new ConcurrentLinkedQueue<>();
    private volatile String failing = "";
    private long now;
    private TierOnDisk node;
    private ChangeFollower<String> follower;

    @BeforeEach
    void follow(@TempDir Path folder) throws Exception {
        node = TierOnDisk.open(folder);
        node.createBucket("photos");
        ContainerRef bucket = node.engine().findContainer(new ContainerName("photos")).orElseThrow().ref();
        ChangeLog log = node.engine().changeLog();
        log.follow("test", bucket);
        follower = new ChangeFollower<>(log, "test", bucket, this,
                new ChangeFollower.Limits(8, () -> 256, Backoff.STANDARD, Backoff.STANDARD), () -> now);
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Override
    public void refresh() {}

    @Override
    public Optional<String> select(ChangeLog.Change change) {
        return change.slot().map(slot -> slot.key().value());
    }

    @Override
    public ChangeFollower.Verdict attempt(String key, int failures) {
        if (key.matches(failing)) {
            refused.incrementAndGet();
            return ChangeFollower.Verdict.DEFERRED;
        }
        accepted.add(key);
        return ChangeFollower.Verdict.DONE;
    }

    private void pass(int seconds) throws Exception {
        for (int i = 0; i < seconds; i++) {
            now += Duration.ofSeconds(1).toNanos();
            follower.deliverPage(Duration.ofSeconds(1));
        }
    }

    @Test
    void anOutageIsProbedWithOneEventAtATimeAndLosesNone() throws Exception {
        failing = ".*";
        for (int i = 0; i < 30; i++) {
            node.put("photos", "key" + i, new byte[1]);
        }
        pass(600);
        assertThat(refused).hasValueBetween(20, 40);
        assertThat(follower.backlog().changes()).isEqualTo(30);

        failing = "";
        pass(61);
        assertThat(accepted).hasSize(30).doesNotHaveDuplicates();
        assertThat(node.engine().changeLog().containersWithChanges("test", Optional.empty(), 1)).isEmpty();
    }

    @Test
    void oneKeyThatKeepsFailingIsNoOutage() throws Exception {
        failing = "bad";
        node.put("photos", "bad", new byte[1]);
        pass(1200);
        node.put("photos", "good", new byte[1]);
        pass(1);
        assertThat(accepted).containsExactly("good");
    }
}
