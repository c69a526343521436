package io.spillway.replication.transport;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

import io.spillway.replication.SitePair;
import io.spillway.replication.site.SiteContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Forwards the peer site's calls from a follower to the leader. */
public final class LeaderForwarder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderForwarder.class);
    private static final byte[] YES = {1};
    private static final byte[] NO = {0};

    private final SiteContext siteContext;
    /** Calls run on their own threads, because a long poll would otherwise delay shutdown. */
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    public LeaderForwarder(SiteContext siteContext) {
        this.siteContext = siteContext;
    }

    /**
     * A call that is forwarded to the leader.
     *
     * @param sealed the encrypted body as received; if empty, the leader only checks the ticket
     */
    @SuppressWarnings("ArrayRecordComponent") // sent once, never compared
    public record Call(String path, String ticket, byte[] sealed) {
        byte[] encode() throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream(
                    sealed.length + path.length() + ticket.length() + 2 * Short.BYTES);
            DataOutputStream out = new DataOutputStream(bytes);
            out.writeUTF(path);
            out.writeUTF(ticket);
            out.write(sealed);
            return bytes.toByteArray();
        }

        public static Call decode(byte[] bytes) throws IOException {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
            return new Call(in.readUTF(), in.readUTF(), in.readAllBytes());
        }

        public boolean isAdmissionCheck() {
            return sealed.length == 0;
        }

        public static byte[] answer(boolean admitted) {
            return admitted ? YES : NO;
        }
    }

    /** Implements {@link SitePair#admit} on a follower. */
    public Optional<PeerCall> admit(String path, String ticket) {
        boolean admitted = PeerCall.operation(path).equals(PeerCall.PAIR)
                ? isInvited(path, ticket)
                : siteContext.sites().find()
                        .flatMap(site -> new PairKey(site.secret(), siteContext.random()).verifyTicket(path, ticket))
                        .isPresent();
        return admitted ? Optional.of(new PeerCall() {
            @Override
            public boolean isNew() {
                // Only the leader can detect a replay.
                return true;
            }

            @Override
            public byte[] answer(byte[] call) throws IOException {
                return forward(new Call(path, ticket, call));
            }
        }) : Optional.empty();
    }

    /**
     * Asks the leader, which holds the invitation, to check the ticket, so that no unauthenticated caller makes this
     * node read a long body.
     */
    private boolean isInvited(String path, String ticket) {
        try {
            byte[] answer = forward(new Call(path, ticket, new byte[0]));
            return answer.length == 1 && answer[0] == YES[0];
        } catch (IOException e) {
            LOG.debug("the invitation cannot be checked with the leader now", e);
            return false;
        }
    }

    private byte[] forward(Call call) throws IOException {
        try {
            return threads.submit(() -> siteContext.leader().forward(call.encode())).get();
        } catch (ExecutionException e) {
            throw new IOException(Optional.ofNullable(e.getCause()).map(Throwable::getMessage)
                    .orElse("the leader did not answer"), e);
        } catch (RejectedExecutionException e) {
            throw new IOException("this node is shutting down", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted because this node is shutting down", e);
        }
    }

    /** Interrupts all forwarded calls. */
    @Override
    public void close() {
        threads.shutdownNow();
    }
}
