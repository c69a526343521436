package io.spillway.notifications.alert;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpServer;
import io.spillway.cluster.account.SealedStateStore;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmNotice;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.keys.MasterKey;
import io.spillway.keys.MasterKeySource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class AlertsTest implements Alerts.Source {
    private final StateStore texts = new StateStore.InMemoryStateStore();
    private final List<String> received = new CopyOnWriteArrayList<>();
    private final StateStore local = new StateStore.InMemoryStateStore();
    private Optional<AlarmNotice> lostQuorum = Optional.empty();
    private volatile int status = 200;
    private Instant now = Instant.EPOCH;
    private List<AlarmNotice> active = List.of();
    private HttpServer chat;
    private ChannelStore store;
    private Alerts alerts;

    @Override
    public Optional<List<AlarmNotice>> alarms() {
        return Optional.of(active);
    }

    @Override
    public Optional<AlarmNotice> lostQuorum() {
        return lostQuorum;
    }

    @Override
    public String origin() {
        return "store1";
    }

    @Override
    public URI dashboard() {
        return URI.create("https://store1.example.com");
    }

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        chat = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        chat.createContext("/", exchange -> {
            received.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(exchange.getRequestURI().toString().getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        chat.start();
        store = new ChannelStore(
                new SealedStateStore(texts,
                        MasterKey.load(folder.resolve("master.key"), true, MasterKeySource.LOCAL, new SecureRandom())));
        restart();
        alerts.put(channel(true));
    }

    @AfterEach
    void stop() {
        chat.stop(0);
    }

    @Test
    void theWorstAlarmComesFirstWithEffectRemedyLinkAndCause() throws Exception {
        pass(60, AlarmKind.NODE_DOWN.of("a"), AlarmKind.BACKUPS_OUTDATED.of("cold"));
        assertThat(received).singleElement().asString().containsSubsequence("Alarm: backups in target cold",
                "(critical)",
                "ALARM node a is down", "(warning)", "Start the node", "https://store1.example.com/nodes",
                "Cause: node a: has failed", "Sent by store1");
    }

    @Test
    void flappingIsOneIncident() throws Exception {
        for (int i = 0; i < 20; i++) {
            pass(20, AlarmKind.NODE_DOWN.of("a"));
            pass(100);
        }
        assertThat(received).singleElement().asString().contains("ALARM node a");
        pass(3600);
        assertThat(received).hasSize(2).last().asString().contains("RESOLVED node a");
    }

    @Test
    void anAlarmIsSentAgainEachTimeItBecomesCritical() throws Exception {
        AlarmNotice warning = AlarmNotice.of(new Alarm(AlarmKind.TARGET.of("near"), "is away", now, 1));
        AlarmNotice critical = warning.withSeverityAndEffect(AlarmNotice.Severity.CRITICAL, "objects cannot be read");
        pass(40, List.of(warning));
        pass(60, List.of(critical));
        assertThat(received).hasSize(2).last().asString().contains("objects cannot be read (critical)");

        restart();
        pass(600, List.of(critical));
        pass(600, List.of(warning));
        pass(20, List.of(critical));
        pass(60, List.of(warning));
        assertThat(received).as("a restart, an improvement and a brief rise are not sent").hasSize(2);
        restart();
        pass(60, List.of(critical));
        assertThat(received).hasSize(3);
    }

    @Test
    void aFloodOfOneKindHidesNoOtherAlarm() throws Exception {
        List<AlarmSubject> subjects = new ArrayList<>(
                IntStream.range(0, 150).mapToObj(AlarmKind.CHANGE_WAVE::of).toList());
        pass(60, subjects.toArray(AlarmSubject[]::new));
        subjects.add(AlarmKind.NODE_DOWN.of("a"));
        pass(60, subjects.toArray(AlarmSubject[]::new));
        assertThat(received).hasSize(2).last().asString().contains("ALARM node a");
    }

    @Test
    void nothingIsResolvedWhileTheAlarmsOfANodeAreUnknown() throws Exception {
        pass(60, AlarmKind.CHANGE_WAVE.of("photos"));
        pass(1200, AlarmKind.ALARMS_UNKNOWN.of("node a"));
        assertThat(received).noneMatch(message -> message.contains("RESOLVED"));
        pass(600);
        assertThat(received.getLast()).contains("RESOLVED changes in bucket photos");
    }

    @Test
    void aLostQuorumIsResolvedByItsSenderAfterARestart() throws Exception {
        lostQuorum = Optional.of(AlarmNotice.of(new Alarm(AlarmKind.CLUSTER_QUORUM.of(), "is lost", now, 1)));
        pass(60);
        restart();
        lostQuorum = Optional.empty();
        pass(1000);
        assertThat(received).hasSize(2).last().asString().contains("RESOLVED cluster quorum");
    }

    @Test
    void aBriefAlarmIsNotSent() throws Exception {
        pass(20, AlarmKind.NODE_DOWN.of("a"));
        pass(3600);
        assertThat(received).isEmpty();
    }

    @Test
    void consequencesShareAMessageAndARestartRepeatsNothing() throws Exception {
        pass(15, AlarmKind.NODE_DOWN.of("a"));
        pass(600, AlarmKind.NODE_DOWN.of("a"), AlarmKind.OBJECT.of("x"));
        restart();
        pass(600);
        pass(600, AlarmKind.NODE_DOWN.of("a"), AlarmKind.OBJECT.of("y and 7 more"));
        assertThat(received).singleElement().asString().contains("node a", "object x");
        restart();
        pass(1000);
        assertThat(received).hasSize(2).last().asString().contains("RESOLVED node a", "RESOLVED objects");
    }

    @Test
    void aFailureIsRetriedAndShowsNoSecret() throws Exception {
        status = 503;
        pass(120, AlarmKind.NODE_DOWN.of("a"));
        assertThat(alerts.list().getFirst().problem()).contains("503");
        assertThat(alerts.list() + " " + texts.list("")).doesNotContain("secret-path");
        status = 200;
        pass(600, AlarmKind.NODE_DOWN.of("a"));
        assertThat(received).hasSize(3);
        assertThat(alerts.list().getFirst().problem()).isEmpty();
    }

    @Test
    void namesStayText() throws Exception {
        pass(60, AlarmKind.OBJECT.of("```<!channel>\r\nBcc: x"));
        assertThat(received.getFirst()).contains("Alarm: object '''&lt;!channel&gt; Bcc: x").doesNotContain("<");
    }

    @Test
    void privateAddressesAreRefusedWhenAddingAndWhenSending() throws Exception {
        assertThatThrownBy(() -> alerts.put(channel(false))).hasMessageContaining("inside the network");
        store.put(new AlertChannel("mail", "smtp://127.0.0.1:" + chat.getAddress().getPort(), false, "a@example.com",
                "b@example.com", "", ""));
        assertThat(alerts.test("mail").orElseThrow()).contains("inside the network");
    }

    private AlertChannel channel(boolean inside) {
        return new AlertChannel("chat", "http://127.0.0.1:" + chat.getAddress().getPort() + "/secret-path", inside, "",
                "", "", "");
    }

    private void restart() {
        alerts = new Alerts(store, texts, local, this, () -> now);
    }

    private void pass(int seconds, AlarmSubject... subjects) throws Exception {
        pass(seconds, Stream.of(subjects).map(subject -> new Alarm(subject, "has failed", now, 1)).map(AlarmNotice::of)
                .toList());
    }

    private void pass(int seconds, List<AlarmNotice> notices) throws Exception {
        active = notices;
        for (Instant end = now.plusSeconds(seconds); now.isBefore(end); now = now.plus(Alerts.CHECK_INTERVAL)) {
            alerts.check();
        }
    }
}
