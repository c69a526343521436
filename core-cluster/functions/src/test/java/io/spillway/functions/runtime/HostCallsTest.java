package io.spillway.functions.runtime;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

import com.sun.net.httpserver.HttpServer;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.Deployment.Limits;
import io.spillway.functions.api.Invocation;
import io.spillway.functions.api.Outcome;
import io.spillway.functions.api.Outcome.Status;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

class HostCallsTest {
    private static final List<String> CALLS = List.of("stat_object", "list_objects", "read_object", "write_object",
            "tag_object", "http_request");
    /** A WASI command. It reads a call's index and arguments, and prints the code, a buffer of four bytes and the result. */
    private static final byte[] RELAY = RuntimeFixture
            .wat("(module (type $call (func (param i32 i32 i32 i32) (result i32)))"
                    + CALLS.stream().map(name -> "(import \"spillway\" \"" + name + "\" (func (type $call)))")
                            .collect(Collectors.joining())
                    + """
                              (import "spillway" "get_result" (func $result (param i32 i32) (result i32)))
                              (import "wasi_snapshot_preview1" "fd_read" (func $read (type $call)))
                              (import "wasi_snapshot_preview1" "fd_write" (func $write (type $call)))
                              (memory 1) (table funcref (elem 0 1 2 3 4 5)) (data (i32.const 2004) "body")
                              (func (export "_start")
                                (i32.store (i32.const 0) (i32.const 100)) (i32.store (i32.const 4) (i32.const 1000))
                                (drop (call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 8)))
                                (i32.store (i32.const 2000) (call_indirect (type $call) (i32.const 101) (i32.sub (i32.load (i32.const 8)) (i32.const 1))
                                  (i32.const 2004) (i32.const 4) (i32.load8_u (i32.const 100))))
                                (i32.store (i32.const 0) (i32.const 2000))
                                (i32.store (i32.const 4) (i32.add (i32.const 8) (call $result (i32.const 2008) (i32.const 9000))))
                                (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 8)))))
                            """);
    private static final String OBJECT = "bucket=photos&key=a";

    private final List<String> received = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private String host;
    private RuntimeFixture node;
    private Deployment function;
    private Invocation invocation = RuntimeFixture.event("Batch", "other");

    @BeforeEach
    void start() throws Exception {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            received.add(exchange.getRequestHeaders().getFirst("x-token") + " "
                    + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.getResponseHeaders().add("Location", "/next");
            exchange.sendResponseHeaders(307, 0);
            exchange.getResponseBody().write(
                    "moved".repeat(exchange.getRequestURI().getPath().equals("/large") ? 300_000 : 1).getBytes(UTF_8));
            exchange.close();
        });
        server.createContext("/silent", _ -> {});
        server.start();
        host = "127.0.0.1:" + server.getAddress().getPort();
        node = new RuntimeFixture(16 << 20, host);
        function = node.deploy("default", RELAY, RuntimeFixture.LIMITS, Map.of(), host);
        node.put("a", "0123456789".getBytes(UTF_8));
    }

    @AfterEach
    void stop() {
        node.close();
        server.stop(0);
    }

    private Outcome invoke(String name, String arguments) {
        return node.invoke(function, invocation, ((char) CALLS.indexOf(name) + arguments).getBytes(UTF_8));
    }

    private String call(String name, String arguments) {
        assertThat(invoke(name, arguments).reason()).isEmpty();
        ByteBuffer printed = ByteBuffer.wrap(node.output.toByteArray()).order(ByteOrder.LITTLE_ENDIAN);
        return printed.getInt() + " " + UTF_8.decode(printed);
    }

    @Test
    void objectsAreReadWrittenTaggedAndListed() {
        assertThat(call("read_object", OBJECT + "&offset=3")).isEqualTo("4 3456");
        assertThat(call("read_object", OBJECT + "&offset=8")).isEqualTo("2 89dy");
        assertThat(call("read_object", OBJECT + "&offset=99")).isEqualTo("0 body");
        assertThat(call("stat_object", OBJECT + "b")).startsWith("-1");
        call("write_object", OBJECT + "b&meta.By=me&tag.x=1&tag.y=2");
        call("tag_object", OBJECT + "b&remove.x&tag.z=3");
        assertThat(call("stat_object", OBJECT + "b")).contains("size=4", "meta.by=me", "tag.y=2&tag.z=3")
                .doesNotContain("tag.x");
        assertThat(call("list_objects", "bucket=photos&after=a")).contains("key=ab&").hasLineCount(1);
        for (String invalid : List.of("&tag.aws:x=1", "&content-type=a%0Db", "&key=", "%zz", "&meta.a+b=1")) {
            assertThat(call("write_object", OBJECT + invalid)).startsWith("-3");
        }
    }

    @Test
    void eachCallNeedsItsPermission() {
        Map.of("stat_object", "s3:GetObject", "read_object", "s3:GetObject", "list_objects", "s3:ListBucket",
                "write_object",
                "s3:PutObject", "tag_object", "s3:PutObjectTagging").forEach((name, permission) -> {
                    node.denied.add(permission);
                    assertThat(call(name, OBJECT + "&tag.x=1")).startsWith("-2").contains("--role");
                    node.denied.clear();
                });
        node.denied.add("s3:GetObjectTagging");
        assertThat(call("stat_object", OBJECT)).contains("size=10").doesNotContain("tag.");
    }

    @Test
    void anOutageDefersTheInvocation() {
        node.unavailable = true;
        assertThat(invoke("stat_object", OBJECT).status()).isEqualTo(Status.DEFERRED);
        assertThat(invoke("stat_object", OBJECT).toString()).contains("target cold").doesNotContain("10.0.0.7");
    }

    @Test
    void aDryRunChangesNothing() throws Exception {
        ObjectStat before = node.stat("a");
        invocation = new Invocation("Batch", Instant.EPOCH, Optional.empty(), 0, Map.of(), 0, true);

        assertThat(invoke("write_object", OBJECT).effects()).containsExactly("write photos/a (4 bytes)");
        assertThat(invoke("tag_object", OBJECT + "&tag.x=1").effects())
                .containsExactly("tag photos/a {owner=ada, x=1}");
        assertThat(invoke("http_request", "url=http://" + host).effects()).containsExactly("http GET " + host);
        assertThat(node.stat("a")).isEqualTo(before);
        assertThat(received).isEmpty();
    }

    @Test
    void httpIsBoundedAndFollowsNoRedirect() {
        assertThat(call("http_request", "method=POST&header.x-token=t&url=http://" + host)).isEqualTo("307 bodymoved");
        assertThat(received).containsExactly("t body");
        assertThat(call("http_request", "header.Host=x&url=http://" + host)).startsWith("-3");
        assertThat(call("http_request", "url=http://" + host + "/large")).startsWith("-4").contains("larger");
        function = node.deploy("default", RELAY, new Limits(1 << 20, Duration.ofMillis(200), 1000), Map.of(), host);
        assertThat(invoke("http_request", "url=http://" + host + "/silent").reason()).contains("timeout");
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, 127.0.0.1:P, 127.0.0.1:P, must list", "127.0.0.1:P, localhost:P, 127.0.0.1:P, must list",
            "localhost:P, localhost:P, localhost:P, internal address"})
    void httpNeedsTheConsentOfOperatorAndDeployment(String operator, String deployment, String called, String reason) {
        String port = Integer.toString(server.getAddress().getPort());
        node.close();
        node = new RuntimeFixture(16 << 20, operator.replace("P", port));
        function = node.deploy("default", RELAY, RuntimeFixture.LIMITS, Map.of(), deployment.replace("P", port));

        assertThat(call("http_request", "url=http://" + called.replace("P", port))).startsWith("-2").contains(reason);
        assertThat(received).isEmpty();
    }
}
