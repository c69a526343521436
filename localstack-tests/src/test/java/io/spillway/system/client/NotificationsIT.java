package io.spillway.system.client;

import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import com.sun.net.httpserver.HttpServer;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.python.PythonTool;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** An operator adds a webhook, boto3 has a bucket tell it of events, and they arrive. */
@ExtendWith(SharedAppliance.Provider.class)
class NotificationsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    @Test
    void aBucketTellsAWebhookOfEvents(SharedAppliance appliance) throws Exception {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        HttpServer receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/", exchange -> {
            try (exchange) {
                events.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                exchange.sendResponseHeaders(204, -1);
            }
        });
        receiver.start();
        try {
            String url = "http://localhost:" + receiver.getAddress().getPort() + "/";
            Path data = appliance.credentialsFile().getParent();
            CommandProcess refused = CommandProcess.within("webhook", "add", "hook", url, "--data", data);
            assertThat(refused.code()).isEqualTo(1);
            assertThat(refused.err()).contains("inside the network", "--allow-private");
            CommandProcess added = CommandProcess.within("webhook", "add", "hook", url, "--allow-private", "--data",
                    data);
            assertThat(added.out()).as(added.err()).contains("arn:spillway:sqs:::hook");
            assertThat(CommandProcess.within("webhook", "test", "hook", "--data", data).code()).isZero();
            assertThat(events.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS)).contains("s3:TestEvent");

            assertThat(boto3(appliance).output()).isEqualToIgnoringNewLines("refused InvalidArgument\ndone");

            List<String> names = List.of("ObjectCreated:Put", "ObjectCreated:Copy", "ObjectRemoved:Delete",
                    "ObjectCreated:Post");
            List<String> told = List.of(next(events), next(events), next(events), next(events));
            for (String name : names) {
                assertThat(told).filteredOn(event -> event.contains("\"eventName\":\"" + name + "\"")).hasSize(1);
            }
            assertThat(told)
                    .allMatch(event -> event.contains("\"requestParameters\":{\"sourceIPAddress\":\"127.0.0.1\"}"))
                    .allMatch(event -> event.matches(".*\"x-amz-request-id\":\"[0-9A-F]{16}\".*"));
            assertThat(told).allMatch(event -> event.contains(".jpg"));
            assertThat(CommandProcess.within("webhook", "list", "--data", data).out()).contains("hook", "up to date");
            assertThat(CommandProcess.within("bucket", "usage", "--recount", "--data", data).out())
                    .contains("are correct");
            assertThat(CommandProcess.within("bucket", "usage", "--data", data).out()).contains("events");
        } finally {
            receiver.stop(0);
        }
    }

    private static String next(BlockingQueue<String> events) throws InterruptedException {
        return String.valueOf(events.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS));
    }

    private PythonTool.Run boto3(SharedAppliance appliance) throws Exception {
        PythonTool boto3 = PythonTool.installed("boto3", "/boto3/requirements.lock");
        Path script = folder.resolve("notify.py");
        try (InputStream resource = NotificationsIT.class.getResourceAsStream("/boto3/notify.py")) {
            Files.copy(resource, script);
        }
        PythonTool.Run run = boto3.run(List.of(script.toString(), appliance.s3().toString(), "hook"),
                Map.of("AWS_SHARED_CREDENTIALS_FILE", appliance.credentialsFile().toString(), "AWS_CONFIG_FILE",
                        folder.resolve("no-config").toString(), "PYTHONWARNINGS", "ignore"));
        assertThat(run.code()).as(run.output()).isZero();
        return run;
    }
}
