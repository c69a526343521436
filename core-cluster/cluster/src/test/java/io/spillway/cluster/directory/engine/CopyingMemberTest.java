package io.spillway.cluster.directory.engine;

import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Lock;

import io.spillway.cluster.account.ClientActivity;
import io.spillway.cluster.chunk.BlockBuffers;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.conscience.NodeFacts;
import io.spillway.cluster.conscience.Scoring;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.engine.NodesTogether.Node;
import io.spillway.cluster.directory.engine.placement.Groups;
import io.spillway.cluster.link.RefusedCall;
import io.spillway.cluster.upkeep.PeerMonitor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** What the other nodes know of a member that answers, but is copying the metadata or is stalled. */
@Timeout(120)
@Tag("slow")
class CopyingMemberTest {
    private static Conscience withoutVolumes() {
        return new Conscience(List.of(), NodeFacts.UNKNOWN, Scoring.DEFAULT, Set.of(), Clock.systemUTC());
    }

    private static int awaitTolerance(Groups groups, int wanted) throws InterruptedException {
        for (int i = 0; i < 600 && groups.tolerableNodeFailures(_ -> true) != wanted; i++) {
            Thread.sleep(50);
        }
        return groups.tolerableNodeFailures(_ -> true);
    }

    @Test
    @Tag("faults")
    void aStalledMemberIsNoSpareUntilItGoesOn(@TempDir Path folder) throws Exception {
        try (NodesTogether nodes = new NodesTogether(folder, 0)) {
            Node a = nodes.found("a").namedAfterId();
            nodes.found(a);
            Node b = nodes.new Node("b");
            b.join(b.id().toString(), "");
            Node c = nodes.new Node("c");
            c.join(c.id().toString(), "");
            Conscience ofC = withoutVolumes();
            c.serveWith(call -> PeerMonitor.serveStatus(call, ofC, c.engine()));
            Groups groups = a.engine().groups();
            Object applier = c.engine().group().applier();
            Field field = applier.getClass().getDeclaredField("applyLock");
            field.setAccessible(true);
            Lock applyLock = (Lock) field.get(applier);
            try (var _ = new PeerMonitor(a.member(), a.engine(), withoutVolumes(),
                    new BlockBuffers(1, Duration.ofSeconds(1)), new ClientActivity((_, _, _, _) -> {}))) {
                assertThat(awaitTolerance(groups, 1)).isOne();
                applyLock.lock();
                try {
                    var _ = a.engine().propose(new NamespaceCommand.KeepSetting("probe", Optional.of("1"))).applied();
                    assertThat(awaitTolerance(groups, 0)).isZero();
                    assertThat(groups.stalledReplicas()).isEqualTo(Map.of(c.id(), Set.of(0)));
                } finally {
                    applyLock.unlock();
                }
                assertThat(awaitTolerance(groups, 1)).isOne();
            }
        }
    }

    @Test
    void aMemberCountsAsAVoterOnlyOnceItsCopyIsComplete(@TempDir Path folder) throws Exception {
        try (NodesTogether nodes = new NodesTogether(folder, 0)) {
            Node a = nodes.found("a").namedAfterId();
            nodes.found(a);
            Node b = nodes.new Node("b");
            b.join(b.id().toString(), "");
            Conscience ofB = withoutVolumes();
            b.serveWith(call -> PeerMonitor.serveStatus(call, ofB, b.engine()));
            a.serveWith(_ -> {
                throw new RefusedCall(RefusedCall.BUSY, "the copy is stuck");
            });
            Groups groups = a.engine().groups();

            b.engine().group().catchUp().onFallenBehind();

            try (var _ = new PeerMonitor(a.member(), a.engine(), withoutVolumes(),
                    new BlockBuffers(1, Duration.ofSeconds(1)), new ClientActivity((_, _, _, _) -> {}))) {
                assertThat(awaitTolerance(groups, -1)).isEqualTo(-1);
                assertThat(groups.copiesBlockingQuorum(_ -> true)).containsExactly(b.id());
                assertThat(b.engine().groups().isCopyingRoot(b.id())).isTrue();

                a.serveWith(a.engine().service());

                assertThat(awaitTolerance(groups, 0)).isZero();
                assertThat(groups.copiesBlockingQuorum(_ -> true)).isEmpty();
            }
        }
    }
}
