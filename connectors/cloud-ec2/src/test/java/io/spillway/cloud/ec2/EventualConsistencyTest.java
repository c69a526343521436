package io.spillway.cloud.ec2;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.spillway.cloud.api.machine.RentedMachines;
import io.spillway.cloud.api.machine.RentedMachines.Contents;
import io.spillway.cloud.api.machine.RentedMachines.Size;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** An EC2 whose servers hear of each change late, which LocalStack does not model. */
final class EventualConsistencyTest {
    private static final Map<String, String> LATE = Map.of("AuthorizeSecurityGroupIngress", "InvalidGroup.NotFound",
            "RunInstances", "InvalidGroup.NotFound", "DescribeInstanceAttribute", "InvalidInstanceID.NotFound");
    private static final String INSTANCE = "<instancesSet><item><instanceId>i-1</instanceId>"
            + "<instanceState><name>pending</name></instanceState></item></instancesSet>";

    private final List<String> actions = new CopyOnWriteArrayList<>();
    private final Map<String, String> bodies = new ConcurrentHashMap<>();

    @Test
    void aLaunchWaitsForWhatItMadeAndMakesItOnce(@TempDir Path folder) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
        // Answers 404 to everything, so the launch fails unless loopback is reached directly.
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.start();
        Map<String, String> properties = Map.of("aws.endpointUrl", "http://127.0.0.1:" + server.getAddress().getPort(),
                "aws.accessKeyId", "test", "aws.secretAccessKey", "test", "aws.disableEc2Metadata", "true",
                "https.proxyHost", "127.0.0.1", "https.proxyPort", Integer.toString(proxy.getAddress().getPort()));
        properties.forEach(System::setProperty);
        try (RentedMachines machines = new Ec2Cloud().machines(Optional.of("eusc-de-east-1"), "owner")) {
            Contents contents = new Contents(Files.writeString(folder.resolve("package"), "x"), "x86_64", "c0ffee",
                    "come", 9320, "198.51.100.7/32", "default", "", Optional.empty());

            assertThat(machines.launch("cloud", new Size("t3.large", 50), contents, _ -> {}).id()).isEqualTo("i-1");

            assertThat(machines.find("cloud").orElseThrow().invitation()).isEqualTo("come");
            assertThat(actions).containsOnlyOnce("CreateSecurityGroup");
            assertThat(bodies.get("RunInstances")).contains("SecurityGroupId.1=sg-1",
                    "CreditSpecification.CpuCredits=standard");
            assertThat(bodies.get("PUT /spillway-42-eusc-de-east-1"))
                    .contains("<LocationConstraint>eusc-de-east-1</LocationConstraint>");
            assertThat(RoutedHttpClient.route(URI.create("https://ec2.example")))
                    .hasToString("http://127.0.0.1:" + proxy.getAddress().getPort());
        } finally {
            proxy.stop(0);
            properties.keySet().forEach(System::clearProperty);
            server.stop(0);
        }
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            if (!body.startsWith("Action=")) {
                bodies.put(exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath(), body);
                exchange.sendResponseHeaders(exchange.getRequestMethod().equals("HEAD") ? 404 : 200, -1);
                return;
            }
            String action = body.substring("Action=".length(), body.indexOf('&'));
            boolean early = LATE.containsKey(action) && !actions.contains(action);
            actions.add(action);
            bodies.put(action, body);
            byte[] xml = ("<Response>" + (early
                    ? "<Errors><Error><Code>" + LATE.get(action) + "</Code><Message>no</Message></Error></Errors>"
                    : result(action, body)) + "</Response>").getBytes(UTF_8);
            exchange.sendResponseHeaders(early ? 400 : 200, xml.length);
            exchange.getResponseBody().write(xml);
        }
    }

    private static String result(String action, String body) {
        return switch (action) {
            case "DescribeInstanceTypes" -> "<instanceTypeSet><item><processorInfo><supportedArchitectures><item>x86_64"
                    + "</item></supportedArchitectures></processorInfo></item></instanceTypeSet>";
            case "DescribeImages" -> "<imagesSet><item><imageId>ami-1</imageId></item></imagesSet>";
            // A search by name never finds the new group.
            case "DescribeSecurityGroups" -> body.contains("Filter")
                    ? ""
                    : "<securityGroupInfo><item><ownerId>42</ownerId></item></securityGroupInfo>";
            case "CreateSecurityGroup" -> "<groupId>sg-1</groupId>";
            case "RunInstances" -> INSTANCE;
            case "DescribeInstances" -> "<reservationSet><item>" + INSTANCE + "</item></reservationSet>";
            case "DescribeInstanceAttribute" -> "<userData><value>"
                    + Base64.getEncoder().encodeToString("invitation='come'".getBytes(UTF_8)) + "</value></userData>";
            default -> "";
        };
    }
}
