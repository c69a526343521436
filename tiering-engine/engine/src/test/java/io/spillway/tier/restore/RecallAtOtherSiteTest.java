package io.spillway.tier.restore;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.StreamCommand.Arrived;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.cluster.store.ArrivingChunks;
import io.spillway.line.TransferMemory;
import io.spillway.tier.node.TestNode;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class RecallAtOtherSiteTest extends RestoreScenario {
    /** The test plays the promoted site, which sends the bytes of the object that it has recalled. */
    @Test
    void anObjectThatWasRecalledBeforeAFailbackIsRestoredFromItsPack() throws Exception {
        byte[] body = bytes(1, 100_000);
        try (TestNode node = open()) {
            node.createBucket();
            ObjectStat stat = node.put("k", body);
            ContainerRef bucket = node.bucket().ref();
            DirectoryStream stream = node.cluster().directory().stream();
            Section.Item recalled = stream.readSlot(bucket, new ObjectKey("k"), VersionId.NULL).orElseThrow();
            tier(node);
            assertThat(node.settle(monthAhead())).isTrue();

            Section.Standing at = stream.stopWriting(bucket);
            var directory = node.cluster().directory();
            ArrivingChunks arriving = node.cluster().arriving();
            arriving.receivePiece(directory.findContainer(bucket).orElseThrow(), stat.version(),
                    new ArrivingChunks.Piece(recalled.key(), body.length, stat.storagePolicy(), 0, 0, body.length,
                            directory.metachunks(bucket, stat.version(), 0, 1).getFirst().blocks(), 0),
                    ByteBuffer.wrap(body), TransferMemory.NODE);
            WriteId write = stream.incomingWrite(bucket, stat.version()).write();
            var arrived = new Arrived(stat.version(), write, arriving.findUncommitted(bucket, write).stream().toList());
            stream.applySection(bucket,
                    new Section(at.epochs(), at.position(), at.position() + 1, now(), Optional.empty(),
                            Optional.empty(), List.of(recalled), Optional.empty(), Optional.empty(), Optional.empty(),
                            Optional.empty()),
                    List.of(arrived));
            stream.startWriting(bucket, 3, Optional.of(Section.SITE_FOLLOWER));
            assertThat(node.candidate("k").tieredTo()).isEmpty();
            var _ = node.engine().backups().backUp("cold", _ -> {});
        }

        assertThat(LostNode.of(folder, clock).restore().rebuilt().totals().lost()).isZero();
        try (TestNode node = open()) {
            assertThat(node.read("k")).isEqualTo(body);
        }
    }
}
