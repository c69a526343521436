package io.spillway.appliance.webhook;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpServer;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.api.LiveFolder;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.event.MissedEvent;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.registry.SealedWebhooks.Webhook;
import io.spillway.line.pace.Backoff;
import io.spillway.line.pace.Ticker;
import io.spillway.notifications.WebhookClient;
import io.spillway.notifications.WebhookDelivery;
import io.spillway.notifications.Webhooks;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Events of a real store go to a real HTTP server that refuses them, is away, and comes back. */
@Tag("slow")
class WebhooksTest {
    private static final String BUCKET = "photos";
    private static final List<NotificationRule> EVERYTHING = List.of(new NotificationRule("all",
            NotificationRule.Kind.QUEUE, "arn:spillway:sqs:::hook", "hook", List.of("s3:ObjectCreated:*"), "", ""));

    @TempDir
    Path folder;
    private TierOnDisk node;
    private Receiver receiver;

    private final NodeIdentity identity = NodeIdentity.fresh(Clock.systemUTC());

    @BeforeEach
    void start() throws Exception {
        node = open();
        node.createBucket(BUCKET);
        receiver = new Receiver(0);
    }

    private TierOnDisk open() throws Exception {
        return TierOnDisk.open(folder, identity, Clock.systemUTC());
    }

    @AfterEach
    void stop() {
        receiver.close();
        node.close();
    }

    /** Takes events as it is told to. */
    private static final class Receiver implements AutoCloseable {
        private final HttpServer server;
        private final List<String> taken = new CopyOnWriteArrayList<>();
        private final List<String> tokens = new CopyOnWriteArrayList<>();
        private final Set<InetSocketAddress> connections = ConcurrentHashMap.newKeySet();
        private volatile int status = 200;
        private volatile String poison = "no such key";
        /** What it does not know. */
        private volatile String unknown = "no such bucket";
        private volatile boolean endless;
        /** What happens when somebody asks with a test event whether it takes any. */
        private volatile Runnable asked = () -> {};
        /** What happens before it answers to an event. */
        private volatile Consumer<String> told = _ -> {};

        Receiver(int port) throws Exception {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
            server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
            server.createContext("/", exchange -> {
                try (exchange) {
                    String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                    connections.add(exchange.getRemoteAddress());
                    if (body.contains("Records")) {
                        told.accept(field(body, "key"));
                    } else {
                        asked.run();
                    }
                    int answer = body.contains(poison) ? 400 : body.contains(unknown) ? 404 : status;
                    if (answer == 200) {
                        tokens.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
                        taken.add(body);
                    }
                    byte[] reason = "no such field".getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(answer, endless ? 0 : answer == 400 ? reason.length : -1);
                    if (answer == 400) {
                        exchange.getResponseBody().write(reason);
                    }
                    while (endless) {
                        exchange.getResponseBody().write('.');
                        exchange.getResponseBody().flush();
                        pause();
                    }
                }
            });
            server.start();
        }

        URI url() {
            return URI.create("http://localhost:" + server.getAddress().getPort() + "/events?code=s3cret");
        }

        private static void pause() {
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }

        List<String> keys() {
            return taken.stream().filter(event -> event.contains("Records")).map(event -> field(event, "key"))
                    .distinct().toList();
        }

        @Override
        public void close() {
            server.stop(0);
        }
    }

    /** The value of a field whose name comes once. */
    private static String field(String json, String name) {
        Matcher matcher = Pattern.compile("\"" + name + "\":\"?([^\",}]*)").matcher(json);
        assertThat(matcher.find()).as(name + " in " + json).isTrue();
        return matcher.group(1);
    }

    private void put(String key, String body) throws Exception {
        node.put(BUCKET, key, body.getBytes(StandardCharsets.UTF_8));
    }

    private Webhooks webhooks() {
        return node.routes().webhooks();
    }

    private void tell(String... events) throws Exception {
        webhooks().put(webhook(Optional.of(AccountName.DEFAULT)));
        tellOf(BUCKET, events);
    }

    private Webhook webhook(Optional<AccountName> account) {
        return new Webhook("hook", account, receiver.url(), true, Optional.of(new Secret("s3cret")));
    }

    private void tellOf(String bucket, String... events) throws Exception {
        node.tell(bucket, List.of(new NotificationRule("rule 1",
                NotificationRule.Kind.QUEUE, "arn:spillway:sqs:::hook", "hook", List.of(events), "in/", ".jpg")));
    }

    @Test
    void anAddressInsideTheNetworkIsRefusedWithoutPermission() {
        Webhook inside = new Webhook("inner", Optional.empty(), receiver.url(), false, Optional.empty());
        assertThatThrownBy(() -> webhooks().put(inside)).isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("inside the network").hasMessageContaining("--allow-private");
        assertThat(webhooks().list()).isEmpty();
        webhooks().put(new Webhook("unknown", Optional.empty(), URI.create("https://nobody.invalid/"), false,
                Optional.empty()));
    }

    private static void until(Callable<Boolean> condition) throws Exception {
        Instant end = Instant.now().plus(Duration.ofSeconds(60));
        while (!condition.call()) {
            assertThat(Instant.now()).isBefore(end);
            Thread.sleep(20);
        }
    }

    @Test
    void anEventComesInS3sOwnFormatAndOthersDoNotCome() throws Exception {
        put("in/before.jpg", "x");
        tell("s3:ObjectCreated:*", "s3:ObjectRemoved:Delete");
        put("out/a.jpg", "x");
        put("in/a.png", "x");
        put("in/red flower+.jpg", "12345");
        node.delete(BUCKET, "in/red flower+.jpg");
        until(() -> receiver.taken.size() == 2);

        String created = receiver.taken.getFirst();
        assertThat(created).startsWith("{\"EventName\":\"s3:ObjectCreated:Put\",\"Key\":\"photos/in/red flower+.jpg\","
                + "\"Records\":[{\"eventVersion\":\"2.1\",\"eventSource\":\"aws:s3\",\"awsRegion\":\"us-east-1\"")
                .contains("\"eventName\":\"ObjectCreated:Put\",\"userIdentity\":{\"principalId\":\"test\"}",
                        "\"configurationId\":\"rule 1\",\"bucket\":{\"name\":\"photos\"",
                        "\"object\":{\"key\":\"in/red+flower%2B.jpg\",\"size\":5,"
                                + "\"eTag\":\"827ccb0eea8a706c4c34a16891f84e7b\",\"sequencer\":\"")
                .doesNotContain("versionId");
        assertThat(Instant.parse(field(created, "eventTime"))).isAfter(Instant.now().minusSeconds(100));
        String removed = receiver.taken.get(1);
        assertThat(field(removed, "eventName")).isEqualTo("ObjectRemoved:Delete");
        assertThat(field(removed, "sequencer")).isGreaterThan(field(created, "sequencer"));
        assertThat(receiver.tokens).containsOnly("Bearer s3cret");
        assertThat(receiver.connections).as("it stays open").hasSize(1);
    }

    @Test
    void whatHappensWhileAWebhookIsAwayArrivesLaterInOrderOfEachKey() throws Exception {
        tell("s3:ObjectCreated:*");
        int port = receiver.url().getPort();
        receiver.close();
        for (int i = 0; i < 12; i++) {
            put("in/" + i % 4 + ".jpg", "x".repeat(i));
        }
        until(() -> webhooks().list().getFirst().problem().isPresent());
        receiver = new Receiver(port);
        receiver.status = 503;
        until(() -> webhooks().list().getFirst().problem().filter(why -> why.contains("503")).isPresent());
        assertThat(receiver.taken).isEmpty();
        receiver.status = 200;
        until(() -> webhooks().list().getFirst().delivered() >= 12);

        Map<String, Integer> sizes = new HashMap<>();
        for (String event : receiver.taken) {
            int size = Integer.parseInt(field(event, "size"));
            Integer before = sizes.put(field(event, "key"), size);
            assertThat(before == null || before <= size).as(event).isTrue();
        }
        assertThat(sizes).containsValues(8, 9, 10, 11).hasSize(4);
        until(() -> webhooks().list().getFirst().problem().isEmpty());
    }

    @Test
    void aMessageThatIsRefusedStopsNoOtherAndArrivesOnceTheReceiverIsMended() throws Exception {
        tell("s3:ObjectCreated:*");
        receiver.poison = "in/bad.jpg";
        put("in/bad.jpg", "x");
        for (int i = 0; i < 300; i++) {
            put("in/" + i + ".jpg", "x");
        }
        put("in/bad.jpg", "later");
        until(() -> receiver.keys().size() == 300);
        assertThat(receiver.taken).as("nothing comes twice").hasSize(300);
        until(() -> webhooks().list().getFirst().problem()
                .filter("it answered with status 400: no such field"::equals).isPresent());

        receiver.poison = "nothing";
        until(() -> receiver.taken.size() == 302);
        assertThat(receiver.taken.subList(300, 302)).extracting(event -> field(event, "size")).as("in order")
                .containsExactly("1", "5");
        assertThat(webhooks().missed("hook")).isEmpty();
    }

    @Test
    void whoIsAwayForTooLongMissesEventsAndIsToldOfLaterOnes() throws Exception {
        tell("s3:ObjectCreated:*");
        receiver.status = 500;
        for (int i = 0; i < 5; i++) {
            put("in/" + i + ".jpg", "x");
        }
        node.engine().boundChangeLogs(3);
        receiver.status = 200;
        until(() -> !webhooks().missed("hook").isEmpty());
        assertThat(webhooks().missed("hook").getFirst().what()).isEqualTo("the events of 5 changes");
        until(() -> node.routes().engine().alarms().stream()
                .anyMatch(alarm -> alarm.subject().equals("webhook hook, missed events")));
        node.close();
        node = open();
        assertThat(node.routes().engine().alarms()).as("a restart ends no alarm")
                .anyMatch(alarm -> alarm.subject().equals("webhook hook, missed events"));
        webhooks().test("hook");
        assertThat(node.routes().engine().alarms()).noneMatch(alarm -> alarm.subject().startsWith("webhook hook"));
        put("in/later.jpg", "x");
        until(() -> receiver.keys().contains("in/later.jpg"));
    }

    @Test
    void aWebhookThatABucketNamesStaysAndItsTokenAndAddressStandInNoFile() throws Exception {
        tell("s3:ObjectCreated:*");
        try (Stream<Path> files = LiveFolder.walk(folder)) {
            assertThat(files.filter(Files::isRegularFile)).isNotEmpty()
                    .allSatisfy(file -> assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                            .doesNotContain("s3cret", "/events"));
        }
        assertThat(webhooks().list().getFirst().webhook().redactedUrl()).startsWith("http://localhost:").endsWith("/…");
        assertThat(webhooks().list()).asString().doesNotContain("s3cret", "/events");
        assertThatThrownBy(() -> webhooks().remove("hook")).hasMessageContaining("photos")
                .hasMessageContaining("notification configurations first");
        node.tell(BUCKET, List.of());
        put("in/unheard.jpg", "x");
        assertThat(node.engine().changeLog().containersWithChanges("webhook hook", Optional.empty(), 10)).isEmpty();
        webhooks().remove("hook");
        assertThat(webhooks().list()).isEmpty();
        assertThat(receiver.keys()).isEmpty();
        assertThatThrownBy(() -> webhooks().test("hook")).hasMessageContaining("there is no webhook hook");
    }

    @Test
    void bucketsThatTheReceiverDoesNotKnowStopNoOther() throws Exception {
        webhooks().put(webhook(Optional.empty()));
        List<String> buckets = new ArrayList<>(List.of("a-1", "a-2", "a-3", "a-4", "a-5"));
        for (String bucket : buckets) {
            node.createBucket(bucket);
        }
        buckets.add(BUCKET);
        buckets.sort(Comparator.comparing(
                bucket -> node.engine().findContainer(new ContainerName(bucket)).orElseThrow().ref().value()));
        String last = buckets.getLast();
        receiver.unknown = "in/unknown.jpg";
        for (String bucket : buckets) {
            tellOf(bucket, "s3:ObjectCreated:*");
            node.put(bucket, bucket.equals(last) ? "in/known.jpg" : "in/unknown.jpg", new byte[1]);
        }
        until(() -> receiver.keys().contains("in/known.jpg"));
        assertThat(receiver.keys()).containsExactly("in/known.jpg");
        receiver.unknown = "nothing";
        until(() -> webhooks().list().getFirst().delivered() == buckets.size());
    }

    /** Whoever has a bucket must not wait until all buckets of somebody else have had their turn. */
    @Test
    void anAccountWithManyBucketsDelaysNoOther() throws Exception {
        TierOnDisk lab = node.as(new AccountName("lab"));
        lab.createBucket("lab");
        webhooks().put(webhook(Optional.empty()));
        lab.tell("lab", EVERYTHING);
        int buckets = 8;
        for (int i = 0; i < buckets; i++) {
            node.createBucket("many-" + i);
            node.tell("many-" + i, EVERYTHING);
        }
        webhooks().close();
        for (int i = 0; i < buckets; i++) {
            node.put("many-" + i, "many-" + i, new byte[1]);
        }
        // In each turn of the others, something happens in the lab too.
        receiver.told = key -> {
            if (key.startsWith("many")) {
                putUnchecked(lab, "lab", "after " + key);
            }
        };
        assertThat(deliver(_ -> receiver.keys().size() == 2 * buckets)).isEmpty();

        List<String> keys = receiver.keys();
        List<String> many = keys.stream().filter(key -> key.startsWith("many")).toList();
        for (int i = 0; i + 2 < buckets; i++) {
            assertThat(keys).containsSubsequence("after+" + many.get(i), many.get(i + 2));
        }
    }

    private static void putUnchecked(TierOnDisk node, String bucket, String key) {
        try {
            node.put(bucket, key, new byte[1]);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void anEventThatAloneFailsIsGivenUpAndTheOthersOfItsBucketArrive() throws Exception {
        tell("s3:ObjectCreated:*");
        webhooks().close();
        receiver.unknown = "in/unknown.jpg";
        put("in/unknown.jpg", "x");
        for (int i = 0; i < 20; i++) {
            put("in/" + i + ".jpg", "x");
        }
        List<MissedEvent> missed = deliver(found -> !found.isEmpty());
        assertThat(missed).singleElement().satisfies(event -> {
            assertThat(event.what()).isEqualTo("ObjectCreated:Put in/unknown.jpg");
            assertThat(event.reason()).matches(
                    "it answered with status 404; tried [0-9]+ times in [1-9][0-9]* seconds?, while it accepted other events");
        });
        assertThat(receiver.keys()).hasSize(20);
    }

    @Test
    void anEventIsNotGivenUpWhenTheReceiverHasJustComeBack() throws Exception {
        tell("s3:ObjectCreated:*");
        webhooks().close();
        receiver.unknown = "in/1.jpg";
        receiver.asked = () -> receiver.unknown = "nothing any more";
        put("in/1.jpg", "x");

        assertThat(deliver(_ -> receiver.keys().contains("in/1.jpg"))).isEmpty();
    }

    /** Sends what waits, with little timeouts, and answers what was given up. */
    private List<MissedEvent> deliver(Predicate<List<MissedEvent>> enough) throws Exception {
        List<MissedEvent> missed = new CopyOnWriteArrayList<>();
        WebhookDelivery.Listener listener = new WebhookDelivery.Listener() {
            @Override
            public void onMissed(Webhook webhook, MissedEvent event) {
                missed.add(event);
            }

            @Override
            public void onFailing(Webhook webhook, String reason) {}

            @Override
            public void onHealthy(Webhook webhook) {}

            @Override
            public void onBacklog(Webhook webhook, Optional<Instant> since) {}
        };
        var timeouts = new WebhookDelivery.Timeouts(new Backoff(Duration.ofMillis(10), Duration.ofMillis(20)),
                Duration.ofSeconds(1), Duration.ZERO, Ticker.SYSTEM);
        try (WebhookDelivery delivery = new WebhookDelivery(webhook(Optional.empty()), "us-east-1", node.engine(),
                listener,
                timeouts)) {
            until(() -> enough.test(missed) && delivery.waitingSince().isEmpty());
        }
        return missed;
    }

    @Test
    void anAnswerWithoutEndHoldsNothingUp() throws Exception {
        tell("s3:ObjectCreated:*");
        receiver.endless = true;
        put("in/a.jpg", "x");
        until(() -> webhooks().list().getFirst().delivered() == 1);
        put("in/b.jpg", "x");
        until(() -> webhooks().list().getFirst().delivered() == 2);
    }

    @Test
    void aRequestHasAnEndAlsoIfTheAnswersHeaderHasNone() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread trickle = Thread.ofVirtual().start(() -> {
                try (Socket socket = server.accept()) {
                    socket.getOutputStream().write("HTTP/1.1 200 OK\r\nX: ".getBytes(StandardCharsets.US_ASCII));
                    while (true) {
                        socket.getOutputStream().write('x');
                        Receiver.pause();
                    }
                } catch (IOException _) {
                    // The client has gone.
                }
            });
            URI url = URI.create("http://localhost:" + server.getLocalPort() + "/");
            try (WebhookClient client = new WebhookClient(new Webhook("slow", Optional.empty(), url, true,
                    Optional.empty()), 1, Duration.ofSeconds(1))) {
                assertThatThrownBy(() -> client.post(new byte[1])).isInstanceOf(IOException.class)
                        .hasMessage("it did not answer within 1 seconds");
            }
            // On a slow machine, the time is over before the client connects.
            new Socket(server.getInetAddress(), server.getLocalPort()).close();
            assertThat(trickle.join(Duration.ofMinutes(2))).isTrue();
        }
    }

    @Test
    void anotherAccountsWebhookIsAsIfItWereNotThere() throws Exception {
        AccountName research = new AccountName("research");
        assertThatThrownBy(() -> webhooks().put(webhook(Optional.of(research))))
                .hasMessageContaining("there is no account research");
        node.keys().add(new AccessKey("research-key", new Secret("secret"), research, KeyRights.ALL), Optional.empty());
        webhooks().put(webhook(Optional.of(research)));
        assertThatThrownBy(() -> tellOf(BUCKET, "s3:ObjectCreated:*"))
                .isInstanceOf(ObjectStoreException.NoSuchWebhook.class);
        assertThatThrownBy(() -> tell("s3:ObjectCreated:*")).hasMessageContaining("belongs to account research");
        webhooks().remove("hook");
        tell("s3:ObjectCreated:*");
    }

    @Test
    @Tag("faults")
    void aRemovedWebhookReleasesTheEventsOfMoreThanAThousandBuckets() throws Exception {
        String follower = NotificationRule.followerName("hook");
        var log = node.engine().changeLog();
        for (int i = 0; i < 1000; i++) {
            node.createBucket("bucket-" + i);
        }
        webhooks().put(webhook(Optional.empty()));
        // With deliveries stopped, the changes stay unread, like those of deleted buckets whose receiver is down.
        webhooks().close();
        for (var bucket : node.engine().containersOf(AccountName.DEFAULT)) {
            log.follow(follower, bucket.ref());
            node.put(bucket.name().value(), "key", new byte[1]);
        }
        assertThat(log.containersWithChanges(follower, Optional.empty(), 2000)).hasSize(1001);

        webhooks().remove("hook");

        assertThat(log.containersWithChanges(follower, Optional.empty(), 2000)).isEmpty();
    }

    @Test
    void eventsThatWaitForLongAreAnAlarm() throws Exception {
        node.close();
        NodeIdentity identity = NodeIdentity.fresh(Clock.systemUTC());
        Path home = folder.resolve("late");
        node = TierOnDisk.open(home, identity, Clock.systemUTC());
        node.createBucket(BUCKET);
        tell("s3:ObjectCreated:*");
        receiver.status = 500;
        put("in/a.jpg", "x");
        node.close();
        node = TierOnDisk.open(home, identity, Clock.offset(Clock.systemUTC(), Duration.ofMinutes(20)));
        until(this::isLate);
        receiver.status = 200;
        until(() -> !isLate());
        assertThat(receiver.keys()).containsExactly("in/a.jpg");
    }

    private boolean isLate() {
        return node.routes().engine().alarms().stream()
                .anyMatch(alarm -> alarm.subject().equals("webhook hook, late events"));
    }
}
