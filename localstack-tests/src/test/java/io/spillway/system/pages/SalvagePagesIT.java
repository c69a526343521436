package io.spillway.system.pages;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/** An operator salvages and discards a lost bucket in the browser. The node is killed during the salvage. */
@Tag("faults")
class SalvagePagesIT {
    private static final int OBJECTS = 600;

    private static byte[] body(int number) {
        return "%5d".formatted(number).repeat(8000).getBytes(StandardCharsets.US_ASCII);
    }

    private static void salvage(Console console, ApplianceProcess node) throws IOException {
        console.logIn(node);
        console.go("/nodes");
        console.press("Salvage a lost bucket");
        console.page().click("[data-dialog=start]");
        console.page().fill("#start [name=bucket]", " photos ");
        console.screenshot("salvage-dialog");
        console.press("Start or resume");
    }

    @Test
    void aSalvageResumesAfterAKill(@TempDir Path data) throws Exception {
        try (var node = ApplianceProcess.start(Launch.on(data));
                Bucket lost = new Bucket(node.s3(), ApplianceCredentials.of(data), "photos")) {
            lost.create();
            IntStream.range(0, OBJECTS).forEach(i -> lost.put("key-" + i, body(i)));
            node.stop();
        }
        try (Stream<Path> files = Files.walk(data.resolve("directory/containers"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.delete(file);
            }
        }
        try (Console console = Console.open()) {
            try (var node = ApplianceProcess.start(Launch.on(data));
                    Bucket salvaged = new Bucket(node.s3(), ApplianceCredentials.of(data), "photos-salvaged")) {
                salvage(console, node);
                console.page().navigate("about:blank");
                Poll.awaitThat("the new bucket", Duration.ofMinutes(1), () -> catchThrowable(salvaged::keys) == null);
                Poll.awaitThat("the first object", Duration.ofMinutes(1), () -> !salvaged.keys().isEmpty());
                node.kill();
            }
            try (var node = ApplianceProcess.start(Launch.on(data));
                    Bucket salvaged = new Bucket(node.s3(), ApplianceCredentials.of(data), "photos-salvaged")) {
                salvage(console, node);
                console.page().waitForSelector(".badge:text('Done')");
                assertThat(console.page().innerText("#now")).containsIgnoringWhitespaces("Rebuilt " + OBJECTS);
                console.readable(Map.of("salvage", "/nodes/salvage", "salvage-link", "/nodes"));

                console.go("/nodes/salvage");
                console.page().click("[data-dialog=discard]");
                console.page().fill("#discard [name=bucket]", "photos-salvaged");
                console.page().check("#discard [name=force]");
                console.page().getByText("Delete permanently").click();
                console.page().waitForSelector("#discard .answer :text('photos-salvaged')");
                console.screenshot("salvage-refused");
                console.page().uncheck("#discard [name=force]");
                console.page().fill("#discard [name=bucket]", "photos");
                console.press("Delete permanently");
                console.page().waitForSelector(".badge:text('Discarded')");
                IntStream.range(0, OBJECTS).forEach(i -> assertThat(salvaged.read("key-" + i)).hasValue(body(i)));
            }
        }
    }
}
