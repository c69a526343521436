package io.spillway.cloud.azure.fake;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import javax.net.ServerSocketFactory;
import javax.net.ssl.SSLServerSocket;

import static io.spillway.cloud.azure.fake.Refusal.require;

/** An account with one container on loopback. It speaks HTTP itself, because the JDK's server overwrites the Date header. */
public final class FakeAzure implements AutoCloseable {
    public static final String CONTAINER = "archive";

    private final Container container = new Container();
    private final Map<Operation, Queue<Fault>> faults = new EnumMap<>(Operation.class);
    private final List<Operation> requests = new ArrayList<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final InstantSource clock;
    private final ServerSocket listener;

    /** How the account is set up, and which of its freedoms the service uses. */
    public enum Setting {
        VERSIONING,
        /** Includes versioning. */
        VERSION_IMMUTABILITY,
        /** Reported, not enforced. */
        HIERARCHICAL_NAMESPACE,
        /** Reported, not enforced. */
        CONTAINER_POLICY,
        /** Reported, not enforced. */
        CONTAINER_LEGAL_HOLD,
        /** Every request finds no container. */
        CONTAINER_DELETED,
        /** A listing begins with an empty page, and goes on with short ones. */
        SHORT_PAGES,
        /** A copy from Archive is pending until it is online. Otherwise it succeeds at once, and only its tier shows the wait. */
        PENDING_COPIES,
        /** Get Account Information is denied, as it is to the data roles. */
        ACCOUNT_INFORMATION_DENIED,
        /** Set Blob Immutability Policy fails in Archive. The reference leaves that open. */
        NO_LOCKS_IN_ARCHIVE,
        /** Locks are reported, but deletes succeed. */
        UNENFORCED_LOCKS
    }

    public enum Fault {
        /** 503, and nothing is done. */
        SERVER_BUSY,
        /** The request is carried out, and the connection closed. */
        LOST_ANSWER,
        /** The request is carried out, and answered with 500 OperationTimedOut. */
        TIMED_OUT,
        /** The connection ends after half of the answer's body. */
        CUT_BODY,
        /** One bit of the request's body changes on its way. */
        DAMAGED_REQUEST
    }

    /** A blob or a previous version that the account pays for. */
    public record Billed(String name, String tier) {}

    public FakeAzure(InstantSource clock, ServerSocketFactory sockets) throws IOException {
        this.clock = clock;
        listener = sockets.createServerSocket(0, 256, InetAddress.getLoopbackAddress());
        var _ = threads.submit(() -> {
            while (true) {
                Socket client = listener.accept();
                threads.execute(() -> serve(client));
            }
        });
    }

    public URI endpoint() {
        return URI.create((listener instanceof SSLServerSocket ? "https" : "http") + "://127.0.0.1:"
                + listener.getLocalPort() + "/account");
    }

    public synchronized void enable(Setting... settings) {
        container.settings.addAll(List.of(settings));
    }

    /** The next requests of this operation meet the fault. */
    public synchronized void fail(Operation operation, int times, Fault fault) {
        faults.computeIfAbsent(operation, _ -> new ArrayDeque<>()).addAll(Collections.nCopies(times, fault));
    }

    public synchronized void heal() {
        faults.clear();
    }

    public synchronized int count(Operation operation) {
        return Collections.frequency(requests, operation);
    }

    public synchronized List<Billed> billed() {
        return container.blobs.stream().map(blob -> new Billed(blob.name, blob.tier)).toList();
    }

    /** Leaves the blob without a current version. */
    public synchronized void hide(String name) {
        container.current(name).ifPresent(container::retire);
    }

    public synchronized void setSku(String sku) {
        container.sku = sku;
    }

    /** Deletes the blob and its versions as an account with soft delete does. */
    public synchronized void softDelete(String name, int remainingDays) {
        container.blobs.stream().filter(blob -> blob.name.equals(name)).forEach(blob -> {
            blob.remainingDays = remainingDays;
            blob.current = blob.version == null;
        });
    }

    /** Undeletes all soft-deleted blobs. None of their versions becomes the current one. */
    public synchronized void undelete() {
        container.blobs.forEach(blob -> blob.remainingDays = null);
    }

    /** Puts foreign bytes over the blob. */
    public synchronized void overwrite(String name) {
        container.commit(new Blob(name, List.of(new Blob.Block("", ByteBuffer.allocate(7))), Map.of(), null, "Hot"));
    }

    /** Deletes every version without a locked policy. */
    public synchronized void deleteUnlocked() {
        container.blobs.removeIf(blob -> !"locked".equals(blob.policyMode));
    }

    /** The ends of the locked policies, by the names of their blobs. */
    public synchronized Map<String, Instant> locks() {
        return container.blobs.stream().filter(blob -> "locked".equals(blob.policyMode))
                .collect(Collectors.toMap(blob -> blob.name, blob -> blob.immutableUntil, (_, newer) -> newer));
    }

    public synchronized void setLegalHold(String name) {
        container.current(name).orElseThrow().legalHold = true;
    }

    /** As inherited from a container's default policy, which an administrator can still delete. */
    public synchronized void setUnlockedPolicy(String name, Instant until) {
        Blob blob = container.current(name).orElseThrow();
        blob.immutableUntil = until;
        blob.policyMode = "unlocked";
    }

    /** As a lifecycle rule does. */
    public synchronized void archive(String name) {
        container.current(name).orElseThrow().tier = Blob.ARCHIVE;
    }

    public synchronized void failPendingCopies() {
        container.failCopies();
    }

    private void serve(Socket client) {
        try (client; InputStream in = new BufferedInputStream(client.getInputStream())) {
            client.setTcpNoDelay(true);
            while (true) {
                Request request = Request.read(in);
                Fault fault = arrived(request.operation());
                Answer answer = answer(request, fault);
                if (fault == Fault.LOST_ANSWER) {
                    return;
                }
                if (fault == Fault.CUT_BODY) {
                    answer.send(client.getOutputStream(), answer.length() / 2);
                    return;
                }
                answer.send(client.getOutputStream(), request.method().equals("HEAD") ? 0 : answer.length());
            }
        } catch (IOException _) {
            // The client has gone.
        }
    }

    private synchronized Fault arrived(Operation operation) {
        requests.add(operation);
        return faults.containsKey(operation) ? faults.get(operation).poll() : null;
    }

    private synchronized Answer answer(Request request, Fault fault) {
        Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        Answer answer;
        try {
            require(fault != Fault.SERVER_BUSY, 503, "ServerBusy");
            require(!request.header("x-ms-version").isEmpty(), 400, "MissingRequiredHeader");
            require(!request.method().equals("PUT") || !request.header("content-length").isEmpty(), 411,
                    "MissingContentLengthHeader");
            authorize(request);
            if (fault == Fault.DAMAGED_REQUEST) {
                request.bytes()[0] ^= 1;
            }
            answer = container.answer(request, now);
            require(fault != Fault.TIMED_OUT, 500, "OperationTimedOut");
        } catch (Refusal refusal) {
            answer = refusal.answer();
        }
        return answer.with("Date", now).with("x-ms-version", request.header("x-ms-version"))
                .with("x-ms-client-request-id", request.headers().get("x-ms-client-request-id"));
    }

    /** A SAS counts as one for the container. It does not cover the source of a copy, which needs its own. */
    private static void authorize(Request request) {
        if (request.address().get("sig").isEmpty()) {
            require(!request.header("authorization").isEmpty(), 401, "NoAuthenticationInformation");
            return;
        }
        Operation operation = request.operation();
        require(operation != Operation.GET_CONTAINER_PROPERTIES, 403, "AuthorizationFailure");
        require(request.address().get("sp").contains(operation.permission), 403, "AuthorizationPermissionMismatch");
        require(operation != Operation.COPY_BLOB
                || Request.Address.parse(request.header("x-ms-copy-source")).get("sp").contains("r"), 401,
                "CannotVerifyCopySource");
    }

    @Override
    public synchronized void close() throws IOException {
        listener.close();
        threads.shutdownNow();
        container.blobs.clear();
    }
}
