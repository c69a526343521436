package io.spillway.replication;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.protocol.MessageFormat;
import io.spillway.replication.transport.PairKey;
import io.spillway.replication.transport.Pairing;
import io.spillway.replication.transport.PeerCall;
import io.spillway.replication.transport.PeerSiteClient;

/** Speaks as a site below format level 26 does, at which no node of this release can run. */
final class OldSite {
    private final ClusterId id = new ClusterId(UUID.randomUUID());
    private final int level;
    private final List<Message.SiteRequest> received = new CopyOnWriteArrayList<>();
    private volatile PairKey key;
    private volatile Role role = Role.FOLLOWS;
    private volatile long epoch = 1;

    /** @param secret the secret of the pair, or the token of an invitation */
    OldSite(int level, Secret secret) {
        this.level = level;
        this.key = new PairKey(secret, new SecureRandom());
    }

    synchronized void promote() {
        role = Role.WRITES;
        epoch++;
    }

    List<Message.SiteRequest> received() {
        return List.copyOf(received);
    }

    /** Sends the heartbeat of a primary. */
    Message.Response beat(SiteOnDisk other) throws IOException {
        return send(other, new Message.Heartbeat(id, Role.WRITES, epoch, Instant.EPOCH, Optional.empty(),
                Optional.empty(), Optional.empty()));
    }

    Message.Response send(SiteOnDisk other, Message.SiteRequest request) throws IOException {
        try (PeerSiteClient client = new PeerSiteClient(List.of(other.endpoint()), key)) {
            return client.request(NamespaceName.DEFAULT, Duration.ofSeconds(30), request);
        }
    }

    Optional<PeerCall> admit(String path, String authorization) {
        PairKey current = key;
        return current.verifyTicket(path, authorization.substring(PeerCall.SCHEME.length())).map(head -> {
            boolean isNew = current.isNew(head);
            return new PeerCall() {
                @Override
                public boolean isNew() {
                    return isNew;
                }

                @Override
                public byte[] answer(byte[] call) throws IOException {
                    try {
                        return isNew
                                ? current.sealAnswer(head,
                                        PeerSiteClient.successResponse(respond(path, current.openCall(head, call))))
                                : current.sealAnswer(head, PeerSiteClient.resyncResponse(current.nextSequence()));
                    } catch (PairKey.SealException e) {
                        throw new IOException(e);
                    }
                }
            };
        });
    }

    private ByteBuffer[] respond(String path, ByteBuffer message) throws IOException {
        if (path.equals(PeerCall.PAIR)) {
            Pairing pairing = new Pairing();
            key = new PairKey(pairing.secretWith(Cbor.decode(message, Pairing.Greeting.class).key()),
                    new SecureRandom());
            return new ByteBuffer[]{ByteBuffer.wrap(Cbor.encode(new Pairing.Greeting(id, "", pairing.key())))};
        }
        if (!path.equals(PeerCall.REQUEST)) {
            throw new IOException("this site answers no polls");
        }
        received.add(MessageFormat.decode(message, Message.SiteRequest.class));
        return MessageFormat.encode(new Message.SiteState(role, epoch, Optional.empty(), 0, Map.of(),
                level == 23 ? Optional.empty() : Optional.of(level), Optional.empty(), Optional.empty()));
    }
}
