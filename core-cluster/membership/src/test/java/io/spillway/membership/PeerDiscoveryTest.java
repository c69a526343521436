package io.spillway.membership;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeCertificates;
import io.spillway.cluster.link.NodeServer;
import io.spillway.cluster.link.RefusedCall;
import io.spillway.membership.PeerDiscovery.DiskContents;
import io.spillway.membership.PeerProtocol.Reply;
import io.spillway.membership.PeerProtocol.Request;
import io.spillway.membership.PeerProtocol.State;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Timeout(120)
class PeerDiscoveryTest {
    private static final String TEXT = "0123456789abcdef0123456789abcdef";
    private static final ClusterSecret SECRET = new ClusterSecret(TEXT);
    private static final PeerProtocol PROTOCOL = new PeerProtocol(SECRET);
    private static NodeCertificates certificates;

    private NodeAddress first;
    private NodeAddress second;
    private PeerDiscovery discovery;

    @BeforeAll
    static void sign(@TempDir Path folder) throws IOException {
        certificates = NodeCertificates.createForNewCluster(folder.resolve("node.p12"),
                new ClusterId(UUID.randomUUID()),
                new NodeId(UUID.randomUUID()), "127.0.0.1");
    }

    @BeforeEach
    void chooseAddresses() throws IOException {
        // Other tests take their ports on 127.0.0.1.
        try (ServerSocket free = new ServerSocket(0)) {
            first = new NodeAddress("127.0.93.1", free.getLocalPort());
            second = new NodeAddress("127.0.93.2", free.getLocalPort());
        }
        discovery = new PeerDiscovery(List.of(first, second), SECRET);
    }

    @Test
    void aMessageHidesItsTextAndOpensOnlyInItsContext() {
        byte[] context = {1};
        byte[] message = SECRET.encrypt("invitation", context);
        assertThat(new String(message, UTF_8)).doesNotContain("invitation", TEXT);
        assertThat(new ClusterSecret(TEXT + "\r\n").decrypt(message, context)).contains("invitation");
        assertThat(SECRET.decrypt(message, new byte[]{2})).isEmpty();
        assertThat(SECRET.decrypt(new byte[3], context)).isEmpty();
    }

    @Test
    void aShortSecretIsRejected() {
        assertThatThrownBy(() -> new ClusterSecret(TEXT.substring(1) + "\n")).hasMessageContaining("has 31 characters");
    }

    @Test
    void theFirstPeerDoesNotFoundWhileAnotherIsUnavailableOrAMember() throws Exception {
        AtomicInteger polls = new AtomicInteger();
        try (NodeServer _ = secondPeer(_ -> switch (polls.incrementAndGet()) {
            case 1 -> throw new RefusedCall(RefusedCall.BUSY, "starting");
            case 2 -> new Reply(State.MEMBER, "not the leader");
            default -> new Reply(State.INVITED, "token");
        })) {
            assertThat(discovery.discover(first, DiskContents.EMPTY)).contains("token");
        }
    }

    @Test
    void aNewPeerAgreesOnlyToItsOwnListAndSecret() throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<?> waiting = threads
                    .submit(() -> new PeerDiscovery(List.of(first, second), SECRET).discover(second,
                            DiskContents.EMPTY));
            try {
                assertThat(discovery.discover(first, DiskContents.EMPTY)).isEmpty();
                Request reordered = new Request(first, second, List.of(second, first));
                assertThatThrownBy(() -> PROTOCOL.ask(reordered)).hasMessageContaining("same list");
                assertThatThrownBy(() -> new PeerProtocol(new ClusterSecret(TEXT + "x")).ask(reordered))
                        .hasMessageContaining("different cluster secret");
                assertThatThrownBy(() -> discovery.discover(first, DiskContents.VOLUMES_ONLY))
                        .hasMessageContaining("earlier node");
                assertThat(waiting).isNotDone();
            } finally {
                waiting.cancel(true);
            }
        }
    }

    @Test
    void aStandaloneNodeNeverJoins() throws Exception {
        assertThatThrownBy(() -> discovery.discover(second, DiskContents.STANDALONE))
                .hasMessageContaining("first in cluster.peers");
        try (NodeServer _ = secondPeer(_ -> new Reply(State.INVITED, "token"))) {
            assertThatThrownBy(() -> discovery.discover(first, DiskContents.STANDALONE))
                    .hasMessageContaining("already have a cluster");
        }
    }

    @Test
    void aNodeFindsItselfInTheListUnlessThatIsAmbiguous() throws Exception {
        // An address for documentation (RFC 5737); it is only tried as a local one.
        assertThat(new PeerDiscovery(List.of(new NodeAddress("203.0.113.77", 9322), second), SECRET)
                .awaitOwnAddress(Optional.empty())).isEqualTo(second);
        assertThatThrownBy(() -> discovery.awaitOwnAddress(Optional.empty()))
                .hasMessageContaining("set cluster.address");
    }

    private NodeServer secondPeer(PeerProtocol.Responder responder) throws IOException {
        return new NodeServer(second, certificates,
                call -> PROTOCOL.serve(call, PeerProtocol.REJECTED_BY_MEMBER, responder));
    }
}
