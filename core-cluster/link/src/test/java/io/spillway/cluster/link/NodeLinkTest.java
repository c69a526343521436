package io.spillway.cluster.link;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.spillway.cluster.api.FreePorts;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NodeId;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class NodeLinkTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final NodeId FIRST = new NodeId(UUID.randomUUID());
    private static final NodeId SECOND = new NodeId(UUID.randomUUID());
    private static final ClusterId CLUSTER = new ClusterId(UUID.randomUUID());

    @TempDir
    static Path folder;
    private static NodeCertificates first;
    private static NodeCertificates second;
    private static NodeAddress address;
    private static NodeServer server;

    @BeforeAll
    static void listen() throws IOException {
        first = NodeCertificates.createForNewCluster(folder.resolve("first.p12"), CLUSTER, FIRST, "127.0.0.1");
        second = NodeCertificates.install(folder.resolve("second.p12"), first.issueFor(SECOND, "127.0.0.1"));
        address = freeAddress();
        server = new NodeServer(address, first, NodeLinkTest::serve);
    }

    private static NodeAddress freeAddress() throws IOException {
        return new NodeAddress("127.0.0.1", FreePorts.reserve());
    }

    @AfterAll
    static void end() {
        server.close();
    }

    private static void serve(NodeCall call) throws IOException {
        switch (call.path()) {
            case "/who" -> call.respond(200, call.caller().map(NodeId::toString).orElse("nobody")
                    .getBytes(StandardCharsets.UTF_8));
            case "/no" -> throw new RefusedCall(RefusedCall.CONFLICT, "not now");
            case "/full" -> {
                int _ = call.body().read();
                throw new RefusedCall(RefusedCall.CONFLICT, "the disk is full");
            }
            case "/broken" -> {
                OutputStream out = call.respond();
                out.write(new byte[100_000]);
                throw new IOException("the disk has failed");
            }
            case "/many" -> {
                byte[] part = new byte[100_000];
                OutputStream out = call.respond();
                for (int i = 0; i < 100; i++) {
                    out.write(part);
                }
                out.close();
            }
            case "/sum" -> {
                CRC32C sum = new CRC32C();
                byte[] part = new byte[10_000];
                try (var body = call.body()) {
                    for (int read = body.read(part); read >= 0; read = body.read(part)) {
                        sum.update(part, 0, read);
                    }
                }
                if (!call.trailer("sum").equals(Optional.of(Long.toHexString(sum.getValue())))) {
                    throw new RefusedCall(RefusedCall.BAD_REQUEST, "other bytes came");
                }
            }
            default -> throw new RefusedCall(RefusedCall.NOT_FOUND, "there is no " + call.path());
        }
    }

    /** A node that has just started on a busy machine may need more than Netty's ten seconds. */
    @Test
    void aSlowHandshakeIsAwaited() throws IOException {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        SslHandler tls = Transport.addTlsHandler(channel,
                Transport.tls(SslContextBuilder.forServer(first.keyManager())));
        channel.pipeline()
                .addLast(new CallHandler(NodeLinkTest::serve, Runnable::run,
                        new CallHandler.UnauthenticatedConnections()))
                .fireChannelActive();

        channel.advanceTimeBy(59, TimeUnit.SECONDS);
        channel.runPendingTasks();

        assertThat(tls.handshakeFuture().isDone()).isFalse();
        assertThat(channel.isOpen()).isTrue();
        channel.finishAndReleaseAll();
    }

    @Test
    void aRefusalWithAnUnreadBodyDoesNotCutOffTheNextCall() throws IOException {
        CompletableFuture<Thread> refusing = new CompletableFuture<>();
        Semaphore nextCallBegan = new Semaphore(0);
        NodeAddress at = freeAddress();
        try (NodeServer _ = new NodeServer(at, first, call -> {
            if (call.path().equals("/no")) {
                refusing.complete(Thread.currentThread());
                call.respond(RefusedCall.CONFLICT, new byte[0]);
                nextCallBegan.acquireUninterruptibly();
            } else {
                // The refused call ends, and closes its connection, in the middle of this response.
                try (OutputStream out = call.respond()) {
                    out.write(1);
                    nextCallBegan.release();
                    refusing.join().join();
                    out.write(2);
                } catch (InterruptedException e) {
                    throw new IOException(e);
                }
            }
        }); NodeClient client = new NodeClient(at, FIRST, second)) {
            assertThatThrownBy(() -> client.call("POST", "/no", new byte[10], PATIENCE))
                    .isInstanceOf(RefusedCall.class);
            assertThat(client.call("GET", "/next", new byte[0], PATIENCE)).containsExactly(1, 2);
        }
    }

    @Test
    void aConnectionThatWillCloseSaysSoAndServesNoFurtherRequest() throws IOException {
        assertThat(exchange(jdkTls(second.keyManager()),
                "POST /no HTTP/1.1\r\nContent-Length: 1\r\n\r\nxGET /who HTTP/1.1\r\n\r\n"))
                .containsOnlyOnce("HTTP/1.1").contains("connection: close").endsWith("not now");
        assertThat(exchange(jdkTls(), "GET /who HTTP/1.1\r\n\r\nGET /who HTTP/1.1\r\n\r\n"))
                .containsOnlyOnce("HTTP/1.1").contains("connection: close").endsWith("nobody");
        assertThat(exchange(jdkTls(second.keyManager()), "GET /%zz HTTP/1.1\r\n\r\nGET /who HTTP/1.1\r\n\r\n"))
                .containsOnlyOnce("HTTP/1.1").startsWith("HTTP/1.1 400").contains("connection: close");
    }

    private static String exchange(SSLContext tls, String requests) throws IOException {
        try (Socket socket = tls.getSocketFactory().createSocket(address.host(), address.port())) {
            return exchange(socket, requests);
        }
    }

    private static String exchange(Socket socket, String requests) throws IOException {
        socket.setSoTimeout((int) PATIENCE.toMillis());
        socket.getOutputStream().write(requests.getBytes(StandardCharsets.US_ASCII));
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    }

    @Test
    void theRestOfARefusedBodyDoesNotResetTheConnection() throws IOException {
        try (Socket socket = jdkTls(second.keyManager()).getSocketFactory().createSocket(address.host(),
                address.port())) {
            assertThat(exchange(socket, "POST /no HTTP/1.1\r\nContent-Length: 1000000\r\n\r\n")).endsWith("not now");
            assertThatCode(() -> socket.getOutputStream().write(new byte[1_000_000])).doesNotThrowAnyException();
        }
    }

    @Test
    void anUploadThatIsRefusedMidwayFailsWithTheReason() throws IOException {
        try (NodeClient client = new NodeClient(address, FIRST, second);
                NodeClient.Upload upload = client.upload("/full", PATIENCE)) {
            assertThatThrownBy(() -> {
                while (true) {
                    upload.write(ByteBuffer.allocate(10_000));
                }
            }).isInstanceOf(RefusedCall.class).hasMessage("the disk is full");
        }
    }

    @ParameterizedTest
    @CsvSource({"200 OK, Connection: close, 2", "409 Conflict, Connection: close, 2",
            "200 OK, Connection: keep-alive, 1", "409 Conflict, Connection: keep-alive, 1"})
    void onlyAConnectionThatStaysOpenIsReused(String status, String header, int connections) throws IOException {
        byte[] response = ("HTTP/1.1 " + status + "\r\n" + header + "\r\nContent-Length: 0\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII);
        try (ServerSocket other = jdkTls(first.keyManager()).getServerSocketFactory().createServerSocket(0, 1,
                InetAddress.getLoopbackAddress());
                NodeClient client = new NodeClient(new NodeAddress("127.0.0.1", other.getLocalPort()), second)) {
            Thread.ofPlatform().daemon().start(() -> answerEachRequest(other, response));
            for (int i = 0; i < 2; i++) {
                try {
                    client.call("POST", "/any", new byte[]{'$'}, PATIENCE);
                } catch (RefusedCall e) {
                    assertThat(status).startsWith(Integer.toString(e.status()));
                }
            }
            assertThat(client.handshakes()).isEqualTo(connections);
        }
    }

    /** Each request ends with a dollar sign. */
    private static void answerEachRequest(ServerSocket listener, byte[] response) {
        while (!listener.isClosed()) {
            try (Socket socket = listener.accept()) {
                for (int next = 0; next >= 0; next = socket.getInputStream().read()) {
                    if (next == '$') {
                        socket.getOutputStream().write(response);
                    }
                }
            } catch (IOException _) {
                // The client has closed its connection, or the test has closed the listener.
            }
        }
    }

    @Test
    void aRefusalOfACompleteRequestKeepsTheConnection() throws IOException {
        try (NodeClient client = new NodeClient(address, FIRST, second)) {
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> client.call("GET", "/no", new byte[0], PATIENCE)).hasMessage("not now");
            }
            assertThat(client.handshakes()).isOne();
        }
    }

    /** Each would hold a file and some memory. */
    @Test
    void ofThoseWithoutACertificateOnlyTheLatestMayStay() throws IOException {
        List<Socket> strangers = new ArrayList<>();
        try {
            for (int i = 0; i < CallHandler.UnauthenticatedConnections.MAX_CONNECTIONS + 50; i++) {
                // Some say nothing at all, and some begin as a node does that joins.
                strangers.add(i % 32 != 0
                        ? new Socket(address.host(), address.port())
                        : jdkTls().getSocketFactory()
                                .createSocket(address.host(), address.port()));
            }
            strangers.get(1).setSoTimeout(30_000);
            assertThat(strangers.get(1).getInputStream().readAllBytes()).as("closed, after a TLS alert at most")
                    .hasSizeLessThan(32);
            try (NodeClient joining = NodeClient.forJoining(address, first.fingerprint())) {
                assertThat(joining.call("GET", "/who", new byte[0], PATIENCE)).asString().isEqualTo("nobody");
            }
            try (NodeClient client = new NodeClient(address, FIRST, second)) {
                assertThat(client.call("GET", "/who", new byte[0], PATIENCE))
                        .asString().isEqualTo(SECOND.toString());
            }
        } finally {
            for (Socket stranger : strangers) {
                stranger.close();
            }
        }
    }

    @Test
    void aNodeIsKnownByItsCertificate() throws IOException {
        try (NodeClient client = new NodeClient(address, FIRST, second)) {
            for (int i = 0; i < 3; i++) {
                assertThat(client.call("GET", "/who", new byte[0], PATIENCE)).asString()
                        .isEqualTo(SECOND.toString());
            }
            assertThatThrownBy(() -> client.call("POST", "/no", new byte[10], PATIENCE)).hasMessage("not now")
                    .isInstanceOf(RefusedCall.class);
            assertThat(client.call("GET", "/many", new byte[0], PATIENCE)).hasSize(10_000_000);
            assertThatThrownBy(() -> client.call("GET", "/broken", new byte[0], PATIENCE))
                    .isInstanceOf(IOException.class).isNotInstanceOf(RefusedCall.class);
            assertThat(client.call("GET", "/who", new byte[0], PATIENCE)).asString().isEqualTo(SECOND.toString());
        }
    }

    @Test
    void anotherNodeOrClusterIsNotTrusted() throws IOException {
        try (NodeClient client = new NodeClient(address, SECOND, second)) {
            assertThatThrownBy(() -> client.call("GET", "/who", new byte[0], PATIENCE))
                    .hasMessageContaining("is not node " + SECOND);
        }
        NodeCertificates other = NodeCertificates.createForNewCluster(folder.resolve("other.p12"), CLUSTER, FIRST,
                "127.0.0.1");
        try (NodeClient client = new NodeClient(address, FIRST, other)) {
            assertThatThrownBy(() -> client.call("GET", "/who", new byte[0], PATIENCE))
                    .hasMessageContaining("cannot be reached");
        }
    }

    @Test
    void aLargeBodyArrivesWhole() throws IOException {
        byte[] bytes = new byte[3_000_000];
        new Random(1).nextBytes(bytes);
        CRC32C sum = new CRC32C();
        sum.update(bytes);
        try (NodeClient client = new NodeClient(address, FIRST, second)) {
            for (int i = 0; i < 2; i++) {
                try (NodeClient.Upload upload = client.uploadNext("/sum", PATIENCE)) {
                    for (int at = 0; at < bytes.length; at += 200_000) {
                        upload.write(ByteBuffer.wrap(bytes, at, 200_000));
                    }
                    upload.end("sum", Long.toHexString(sum.getValue()));
                }
            }
            try (NodeClient.Upload upload = client.upload("/sum", PATIENCE)) {
                upload.write(ByteBuffer.wrap(bytes, 0, 10));
                assertThatThrownBy(() -> upload.end("sum", "0")).hasMessage("other bytes came");
            }
            assertThatThrownBy(() -> client.upload("/nowhere", PATIENCE)).hasMessage("there is no /nowhere");
        }
    }

    @Test
    void uploadsInARowDoNotAskUntilOneIsRefused() throws IOException {
        try (NodeClient client = new NodeClient(address, FIRST, second)) {
            try (NodeClient.Upload unasked = unasked(client, "/nowhere")) {
                assertThatThrownBy(() -> unasked.end("sum", "0")).isInstanceOf(IOException.class);
            }
            assertThatThrownBy(() -> client.uploadNext("/nowhere", PATIENCE)).hasMessage("there is no /nowhere");
        }
    }

    /** Tries again if this machine was too slow between two uploads. */
    private static NodeClient.Upload unasked(NodeClient client, String path) throws IOException {
        for (int tried = 1;; tried++) {
            try (NodeClient.Upload empty = client.upload("/sum", PATIENCE)) {
                empty.end("sum", "0");
            }
            try {
                return client.uploadNext(path, PATIENCE);
            } catch (RefusedCall e) {
                assertThat(tried).as("it asks each time").isLessThan(5);
            }
        }
    }

    @Test
    void aCertificateIsRenewedWithoutARestart() throws IOException {
        NodeCertificates own = NodeCertificates.install(folder.resolve("own.p12"),
                first.issueFor(SECOND, "127.0.0.1"));
        assertThat(own.renewIfDue(Instant.now(), SECOND, "127.0.0.1")).isFalse();
        NodeAddress ownAddress = freeAddress();
        try (NodeClient client = new NodeClient(address, FIRST, own);
                NodeServer _ = new NodeServer(ownAddress, own, NodeLinkTest::serve)) {
            Certificate old = shownAt(ownAddress);
            assertThat(own.renewIfDue(Instant.now().plus(Duration.ofDays(300)), SECOND, "127.0.0.1")).isTrue();
            assertThat(shownAt(ownAddress)).isNotEqualTo(old);
            assertThat(client.call("GET", "/who", new byte[0], PATIENCE)).asString().isEqualTo(SECOND.toString());
        }
        assertThat(NodeCertificates.open(folder.resolve("own.p12")).fingerprint()).isEqualTo(first.fingerprint());
    }

    private static Certificate shownAt(NodeAddress node) throws IOException {
        try (var socket = (SSLSocket) jdkTls(first.keyManager()).getSocketFactory().createSocket(node.host(),
                node.port())) {
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    /** Format 23 created the CA with these arguments. */
    @Test
    @Tag("slow")
    void aCaThatKeytoolCreatedIssuesCertificatesThatTheClusterTrusts() throws Exception {
        Path store = folder.resolve("keytool.p12");
        keytool(store,
                "-alias authority -dname CN=cluster -ext bc:critical=ca:true -ext ku:critical=keyCertSign,cRLSign");
        keytool(store, "-alias node -signer authority -dname CN=" + FIRST
                + " -ext eku=serverAuth,clientAuth -ext san=ip:127.0.0.1");
        NodeCertificates old = NodeCertificates.open(store);
        NodeCertificates issued = NodeCertificates.install(folder.resolve("issued.p12"),
                old.issueFor(SECOND, "127.0.0.1"));
        NodeAddress at = freeAddress();
        try (NodeServer _ = new NodeServer(at, old, NodeLinkTest::serve);
                NodeClient client = new NodeClient(at, FIRST, issued)) {
            assertThat(client.call("GET", "/who", new byte[0], PATIENCE)).asString(StandardCharsets.UTF_8)
                    .isEqualTo(SECOND.toString());
        }
    }

    private static void keytool(Path store, String arguments) throws Exception {
        List<String> command = new ArrayList<>(
                List.of(System.getProperty("java.home") + "/bin/keytool", "-keystore", store.toString()));
        command.addAll(
                List.of(("-genkeypair -storepass spillway -keyalg EC -groupname secp256r1 " + arguments).split(" ")));
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    }

    /** The JDK's TLS client resumes its session on later connections. */
    @Test
    void aJdkClientIsKnownOnEveryConnection() throws IOException {
        SSLContext tls = jdkTls(second.keyManager());
        for (int i = 0; i < 3; i++) {
            try (Socket socket = tls.getSocketFactory().createSocket(address.host(), address.port())) {
                socket.setSoTimeout(120_000);
                // The unread body makes the server close the connection.
                socket.getOutputStream()
                        .write("GET /who HTTP/1.1\r\nContent-Length: 1\r\n\r\nx".getBytes(StandardCharsets.US_ASCII));
                assertThat(socket.getInputStream().readAllBytes()).asString().endsWith(SECOND.toString());
            }
        }
    }

    @Test
    void aWrongFingerprintIsExplained() {
        try (NodeClient joining = NodeClient.forJoining(address, new byte[16])) {
            assertThatThrownBy(() -> joining.call("GET", "/who", new byte[0], PATIENCE))
                    .hasMessageContaining("another cluster than the invitation");
        }
    }

    @Test
    void aCertificateOfAnotherClusterIsRejectedByTheServer() throws IOException {
        NodeCertificates foreign = NodeCertificates.createForNewCluster(folder.resolve("foreign.p12"), CLUSTER, SECOND,
                "127.0.0.1");
        try (Socket socket = jdkTls(foreign.keyManager()).getSocketFactory().createSocket(address.host(),
                address.port())) {
            assertThatThrownBy(() -> {
                socket.getOutputStream().write("GET /who HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                new DataInputStream(socket.getInputStream()).readByte();
            }).isInstanceOf(IOException.class);
        }
    }

    @Test
    void aBurstOfCallsKeepsItsConnections() throws IOException {
        try (NodeClient client = new NodeClient(address, FIRST, second)) {
            for (int burst = 0; burst < 2; burst++) {
                List<NodeClient.Upload> uploads = new ArrayList<>();
                for (int i = 0; i < 24; i++) {
                    uploads.add(client.upload("/sum", PATIENCE));
                }
                for (NodeClient.Upload upload : uploads) {
                    upload.end("sum", "0");
                }
            }
            assertThat(client.handshakes()).isEqualTo(24);
        }
    }

    @Test
    void hangingUpEndsARunningCall() throws IOException {
        try (NodeClient client = new NodeClient(address, FIRST, second);
                NodeClient.StreamedResponse answer = client.open("GET", "/many", new byte[0], PATIENCE)) {
            client.abortCalls();
            assertThatThrownBy(answer.body()::readAllBytes).hasMessageContaining("closed the connection");
        }
    }

    private static SSLContext jdkTls(KeyManager... own) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(own, new TrustManager[]{first.trustManager()}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** A reset drops what the kernel has not delivered yet. */
    @Test
    void aCallThatTimesOutResetsItsConnection() throws Exception {
        SSLContext tls = SSLContext.getInstance("TLSv1.3");
        tls.init(new KeyManager[]{first.keyManager()}, null, null);
        try (ServerSocket silent = tls.getServerSocketFactory().createServerSocket(0, 1,
                InetAddress.getLoopbackAddress());
                NodeClient client = new NodeClient(new NodeAddress("127.0.0.1", silent.getLocalPort()), second)) {
            var received = new FutureTask<>(() -> {
                try (Socket socket = silent.accept()) {
                    socket.getInputStream().read();
                    socket.getOutputStream()
                            .write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                    return socket.getInputStream().readAllBytes();
                }
            });
            Thread.ofPlatform().daemon().start(received);
            client.call("GET", "/answered", new byte[0], PATIENCE);

            assertThatThrownBy(() -> client.call("POST", "/ignored", new byte[1], Duration.ofMillis(100)))
                    .isInstanceOf(SocketTimeoutException.class);
            assertThatThrownBy(received::get).hasRootCauseInstanceOf(SocketException.class);
        }
    }
}
