package io.spillway.functions.runtime;

import java.awt.image.BufferedImage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import javax.imageio.ImageIO;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.Invocation;
import io.spillway.functions.api.Outcome.Status;
import io.spillway.functions.api.UsageSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.spillway.functions.runtime.RuntimeFixture.event;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** The committed modules. */
@Tag("slow")
class ExamplesTest {
    @AutoClose
    final RuntimeFixture node = new RuntimeFixture(128 << 20);

    Path modules() {
        return Path.of("examples/wasm");
    }

    Deployment deploy(String name, String account, Map<String, String> environment) throws IOException {
        return node.deploy(account, Files.readAllBytes(modules().resolve(name + ".wasm")), RuntimeFixture.LIMITS,
                environment);
    }

    @Test
    void theTaggerKeepsOtherTagsAndSkipsAnOverwrittenVersion() throws Exception {
        Deployment tagger = deploy("tagger", "default", Map.of());
        String key = "a&b=ü +%.bin";
        ObjectRef overwritten = node.put(key, new byte[0]).ref();
        node.put(key, "%PDF-1.7".getBytes(UTF_8));

        assertThat(node
                .invoke(tagger, new Invocation("Batch", Instant.EPOCH, Optional.of(overwritten), 0, Map.of(), 0, false))
                .reason()).isEmpty();
        assertThat(node.stat(key).tags().pairs()).containsOnlyKeys("owner");
        assertThat(node.invoke(tagger, event("Batch", key)).reason()).isEmpty();
        assertThat(node.stat(key).tags().pairs())
                .isEqualTo(Map.of("owner", "ada", "kind", "document", "format", "pdf"));
    }

    @Test
    void redactMasksTextAndRejectsOtherBodies() throws Exception {
        Deployment redact = deploy("redact", "default", Map.of());

        assertThat(node.invoke(redact, event("Put", "a"), (byte) 0xff).status()).isEqualTo(Status.REJECTED);
        assertThat(node.invoke(redact, event("Get", "a"), "to ada@example.com.\n@home".getBytes(UTF_8)).reason())
                .isEmpty();
        assertThat(node.text()).isEqualTo("to [redacted].\n@home");
    }

    @ParameterizedTest
    @ValueSource(strings = {"png", "jpeg"})
    void aThumbnailKeepsShapeAndColours(String format) throws Exception {
        var picture = new BufferedImage(320, 160, BufferedImage.TYPE_INT_RGB);
        for (int pixel = 0; pixel < 320 * 80; pixel++) {
            picture.setRGB(pixel % 320, pixel / 320, 0xff0000);
        }
        var file = new ByteArrayOutputStream();
        ImageIO.write(picture, format, file);
        node.put("cat", file.toByteArray());
        Deployment thumbnail = deploy("thumbnail", "default", Map.of("SIZE", "32"));

        assertThat(node.invoke(thumbnail, event("ObjectCreated:Put", "cat")).reason()).isEmpty();
        assertThat(node.invoke(thumbnail, event("ObjectCreated:Put", "thumbnails/cat")).writtenBytes()).isZero();
        assertThat(node.invoke(thumbnail, event("Get", "cat"), file.toByteArray()).contentType()).contains("image/png");
        assertThat(node.stat("thumbnails/cat").size()).isEqualTo(node.output.size());
        BufferedImage small = ImageIO.read(new ByteArrayInputStream(node.output.toByteArray()));
        assertThat(List.of(small.getWidth(), small.getHeight())).containsExactly(32, 16);
        assertThat(List.of(small.getRGB(5, 2) & 0xf0f0f0, small.getRGB(5, 13) & 0xf0f0f0)).containsExactly(0xf00000, 0);
    }

    @Test
    void chargebackShowsATenantOnlyItsOwnAccount() throws Exception {
        for (String account : List.of("sales", "lab")) {
            node.usage.add(new UsageSource.UsageEntry(new AccountName(account), "cold", "=a,b", 10, 5, 1, 2, 3, 4,
                    OptionalDouble.of(0.5), OptionalDouble.of(1), "USD"));
        }

        node.invoke(deploy("chargeback", "sales", Map.of()), event("Schedule", "a"));
        assertThat(node.text().lines().skip(1))
                .containsExactly("2026-12,sales,cold,\"'=a,b\",10,5,1,2,3,4,0.500000,1.000000,USD");
        node.invoke(deploy("chargeback", "default", Map.of()), event("Schedule", "a"));
        String report = node.text();
        assertThat(report).contains("sales", "lab");
        node.invoke(deploy("chargeback", "default", Map.of("BUCKET", "photos")), event("Schedule", "a"));
        assertThat(node.stat("chargeback/2026-12.csv").size()).isEqualTo(report.length());
    }

    @Test
    void anUploadOnTheFirstAsksForTheCurrentMonthsChargeback() throws Exception {
        node.invoke(deploy("chargeback", "default", Map.of("BUCKET", "photos")), event("ObjectCreated:Put", "a"));

        assertThat(node.stat("chargeback/2027-01.csv").size()).isPositive();
    }
}
