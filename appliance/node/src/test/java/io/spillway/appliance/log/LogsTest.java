package io.spillway.appliance.log;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.OutputStreamAppender;
import io.spillway.admin.AuditAnswer;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.gateway.s3.http.RequestObserver;
import io.spillway.gateway.s3.operation.S3Operation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

@Isolated("all tests write to the same logs")
class LogsTest {
    private static final Logger LOG = LoggerFactory.getLogger("io.spillway.test.Speaker");

    @TempDir
    private Path folder;

    @Test
    void requestsAndChangesGetALineEachInPrivateFiles() throws Exception {
        try (Logs _ = open()) {
            new RequestLog(Map.of()).onRequestFinished(request(200, Optional.empty()));
            new RequestLog(Map.of())
                    .onRequestFinished(request(501, Optional.of(new RequestObserver.Failure("NotImplemented",
                            "a header\nof two lines", Optional.of("x-amz-acl")))));
            AuditLog.write("alice", "POST /v1/targets", new TreeMap<>(Map.of("name", "cold", "type", "s3")), 200,
                    "10.0.0.7");
        }

        List<String> requests = Files.readAllLines(folder.resolve("data/logs/requests.log"));
        assertThat(requests).hasSize(2);
        assertThat(requests.getFirst()).matches("[0-9T:.-]+Z id=4f2a account=research operation=PutObject "
                + "bucket=raw-1 status=200 received=5000 sent=0 ms=12.35 client=10.0.0.7 accessKeyId=KEY")
                .doesNotContain("secret-plan");
        assertThat(requests.getLast()).endsWith("error=NotImplemented refused=x-amz-acl accessKeyId=KEY");
        assertThat(Files.readString(folder.resolve("data/logs/audit.log"))).endsWith(
                " who=alice what=\"POST /v1/targets\" on.name=cold on.type=s3 result=done status=200 client=10.0.0.7\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve("data/logs"))))
                .isEqualTo("rwx------");
    }

    @Test
    void jsonLinesAreFlatAndMessagesCannotForgeALine() throws Exception {
        try (Logs _ = open("log.format=json", "log.messages=file")) {
            new RequestLog(Map.of()).onRequestFinished(request(200, Optional.empty()));
            LOG.warn("a name \"with\nanother line\"");
            LOG.debug("nobody wants to know");
        }

        assertThat(Files.readString(folder.resolve("data/logs/requests.log"))).startsWith("{\"time\":\"")
                .contains("\"id\":\"4f2a\",\"account\":\"research\"", "\"status\":200,").endsWith("}\n");
        assertThat(Files.readAllLines(folder.resolve("data/logs/spillway.log"))).singleElement().asString()
                .contains("\"level\":\"WARN\"", "a name \\\"with\\nanother line\\\"");
    }

    @Test
    @Tag("slow")
    void theFilesOfALogStayWithinTheirSize() throws Exception {
        try (Logs logs = open("log.max-size=1MiB")) {
            for (int burst = 0; burst < 6; burst++) {
                for (int i = 0; i < 3000; i++) {
                    new RequestLog(Map.of()).onRequestFinished(request(200, Optional.empty()));
                }
                // The size is looked at once a second.
                Thread.sleep(1100);
            }
            assertThat(logs.dropped().values()).containsOnly(0L);
        }

        try (Stream<Path> files = Files.list(folder.resolve("data/logs"))) {
            List<Path> requests = files.filter(file -> file.getFileName().toString().startsWith("requests")).toList();
            assertThat(requests).hasSize(4);
            long bytes = 0;
            for (Path file : requests) {
                bytes += Files.size(file);
            }
            assertThat(bytes).isLessThan(3L << 20);
        }
    }

    @Test
    void aLogThatStandsStillHoldsNobodyBackAndLinesAreCounted() throws Exception {
        CountDownLatch stuck = new CountDownLatch(1);
        LoggerContext context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        LineEncoder encoder = new LineEncoder(false);
        encoder.start();
        OutputStreamAppender<ILoggingEvent> slow = new OutputStreamAppender<>();
        slow.setName("slow");
        slow.setContext(context);
        slow.setEncoder(encoder);
        slow.setOutputStream(new OutputStream() {
            private final OutputStream written = new ByteArrayOutputStream();

            @Override
            public void write(int b) throws IOException {
                // As a hung disk, it heeds no interrupt.
                while (stuck.getCount() > 0) {
                    LockSupport.parkNanos(1_000_000);
                    boolean _ = Thread.interrupted();
                }
                written.write(b);
            }
        });
        slow.start();
        QueuedAppender appender = new QueuedAppender(slow);
        appender.setContext(context);
        appender.start();
        ch.qos.logback.classic.Logger logger = context.getLogger("x");
        logger.addAppender(appender);

        for (int i = 0; i < 40_000; i++) {
            logger.info("line {}", i);
        }
        assertThat(appender.dropped()).isBetween(20_000L, 39_999L);
        Thread stop = Thread.ofPlatform().daemon().start(appender::stop);
        assertThat(stop.join(Duration.ofMinutes(2))).as("stopping waits for no disk that hangs").isTrue();
        stuck.countDown();
    }

    private Logs open(String... settings) throws Exception {
        Configuration.Builder builder = new Configuration.Builder().dataDirectory(folder.resolve("data").toString());
        for (String setting : settings) {
            builder.set(setting);
        }
        return Logs.open(builder.build().log());
    }

    private static RequestObserver.Request request(int status, Optional<RequestObserver.Failure> failure)
            throws IOException {
        return new RequestObserver.Request("4f2a",
                Optional.of(new Principal.AccountPrincipal(new AccountName("research"), "KEY", KeyRights.ALL)),
                Optional.of(S3Operation.PUT_OBJECT), Optional.of(new ContainerName("raw-1")),
                Optional.of(new ObjectKey("secret-plan.txt")), status, failure, 5000, 0, Duration.ofNanos(12_345_678),
                InetAddress.ofLiteral("10.0.0.7"), Optional.empty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"text", "json"})
    void anAuditEntryIsReadBackAsItWasReplicated(String form) throws Exception {
        List<AuditAnswer.Change> written = new ArrayList<>();
        Path logs = folder.resolve("audit-" + form);
        try (Logs _ = open("log.format=" + form, "log.folder=" + logs)) {
            for (int i = 0; i < 20; i++) {
                written.addFirst(AuditLog.write("anna", "POST /v1/x",
                        new TreeMap<>(Map.of("key", "a,who:boss", "prefix", "\t\n\"", "sha256", "00")), 200, "::1"));
            }
        }
        assertThat(AuditLog.readLatest(logs, 100)).isEqualTo(written).doesNotHaveDuplicates();
        assertThat(written.getFirst().who()).isEqualTo("anna");
        assertThat(written.getFirst().on()).isEqualTo("key a,who:boss, prefix \\t\\n\", sha256 00");
    }
}
