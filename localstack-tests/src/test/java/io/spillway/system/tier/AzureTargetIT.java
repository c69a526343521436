package io.spillway.system.tier;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudStore;
import io.spillway.system.appliance.Poll;
import io.spillway.system.azure.Azurite;
import io.spillway.system.azure.WithAzurite;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.services.ModelledService;
import io.spillway.system.services.ServiceModel;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** One appliance with the Azure targets {@code cold} and {@code deep}, and the S3 target {@code other}. */
@ExtendWith(WithAzurite.class)
class AzureTargetIT extends TierScenario {
    private static final String PROTECTED = "papers";
    /** In the profile "faults" it is large enough to go in blocks. */
    private static final int FILM = (Boolean.getBoolean("spillway.faults") ? 33 : 2) * MIB;

    private final String cold = UUID.randomUUID() + "/";
    private final String deep = UUID.randomUUID() + "/";
    private final Map<String, byte[]> objects = Map.of("film.mov", random(FILM, 1), "one", random(20_000, 2), "two",
            random(100, 3));
    private final byte[] paper = random(50_000, 4);
    private final Azurite azurite;
    @AutoClose
    private final ModelledService s3 = new ModelledService(ServiceModel.R2);

    AzureTargetIT(Azurite azurite) throws IOException {
        this.azurite = azurite;
    }

    /** An upload may take Azurite more than a second, and every read is to reach it. */
    @Override
    List<String> haste() {
        return List.of("tier.release-grace=1s", "tier.garbage-grace=1s", "tier.interval=200ms", "tier.cache-size=0B");
    }

    @Override
    List<String> place() throws Exception {
        return azurite.place(cold, folder.resolve("cloud-credentials"));
    }

    @Override
    List<String> inTarget() throws Exception {
        return azurite.names(cold);
    }

    @Test
    void objectsAreMirroredRepairedRestoredArchivedAndRecalled() throws Exception {
        objects.forEach(this::put);
        addTarget("--class", "Cool");
        mirror();
        repairByAnAudit();
        protect();
        restoreALostNode();
        evacuateToArchive();
        rehydrate();
    }

    private void everythingReads() {
        objects.forEach((key, body) -> assertThat(Arrays.mismatch(get(key), body)).as(key).isEqualTo(-1));
    }

    private void mirror() throws Exception {
        Path key = Files.writeString(folder.resolve("s3-credentials"),
                "aws_access_key_id = id\naws_secret_access_key = secret\n");
        done(spillway("target", "add", "other", "--type", "s3", "--bucket", ModelledService.BUCKET, "--endpoint",
                s3.endpoint(), "--credentials", key));
        done(spillway("policy", "apply", policy("{ tier: [cold, other] }"), "--yes"));
        done(spillway("policy", "run", "archive", "--at", inAMonth(), "--wait"));
        Poll.awaitThat("removal of the local chunks", PATIENCE, () -> quietly(this::localChunks) == 0);
        assertThat(packs()).hasSize(2);
        assertThat(s3.keys()).filteredOn(name -> name.endsWith(".pack")).hasSize(2);
    }

    private void repairByAnAudit() throws Exception {
        try (CloudStore container = azurite.open("")) {
            for (String pack : packs()) {
                container.delete(List.of(container.stat(CloudRef.newest(new CloudKey(pack))).ref()));
            }
        }
        assertThat(packs()).isEmpty();
        done(spillway("target", "audit", "cold"));
        assertThat(packs()).hasSize(2);
    }

    private void protect() throws Exception {
        client.createBucket(create -> create.bucket(PROTECTED));
        client.putObject(put -> put.bucket(PROTECTED).key("paper"), RequestBody.fromBytes(paper));
        done(spillway("policy", "apply", Files.writeString(folder.resolve("safe.yaml"), """
                apiVersion: spillway/v1
                policy: safe
                applies: { containers: [papers] }
                protect: { target: cold, every: 10s }
                """), "--yes"));
        Poll.awaitThat("a recovery point", PATIENCE,
                () -> quietly(() -> spillway("bucket", "protection", PROTECTED, "--json").out()
                        .indexOf("\"recoveryPoint\":\"")) >= 0);
    }

    /** The master key is lost too, and with it the credentials for S3. So every byte comes from Azure. */
    private void restoreALostNode() throws Exception {
        process().kill();
        stop();
        Files.move(data, folder.resolve("lost"));
        CommandProcess restored = restore();
        assertThat(restored.code()).as(restored.err() + restored.out()).isEqualTo(4);
        assertThat(restored.out().replaceAll("\\s+", " ")).contains("target other, which holds bytes of 3 objects");
        serveEmbedded();
        everythingReads();
        assertThat(client.getObjectAsBytes(get -> get.bucket(PROTECTED).key("paper")).asByteArray()).isEqualTo(paper);
    }

    private void evacuateToArchive() throws Exception {
        done(spillway(Stream.concat(Stream.of("target", "add", "deep", "--class", "Archive"),
                azurite.place(deep, folder.resolve("cloud-credentials")).stream()).toArray()));
        done(spillway("target", "add", "other", "--type", "s3", "--bucket", ModelledService.BUCKET, "--endpoint",
                s3.endpoint(), "--credentials", folder.resolve("s3-credentials")));
        done(spillway("policy", "delete", "archive", "--yes"));
        done(spillway("policy", "delete", "safe", "--yes"));
        done(spillway("target", "evacuate", "cold", "--to", "deep", "--yes", "--wait"));
        assertThat(azurite.names(deep)).filteredOn(name -> name.endsWith(".pack")).hasSizeGreaterThanOrEqualTo(2);
        // Drops the copies in S3.
        done(spillway("policy", "apply", policy("{ tier: deep }"), "--yes"));
        done(spillway("policy", "run", "archive", "--at", inAMonth(), "--wait"));
        done(spillway("target", "audit", "deep"));
        assertThatThrownBy(() -> get("film.mov")).isInstanceOf(InvalidObjectStateException.class);
    }

    private void rehydrate() throws Exception {
        client.restoreObject(
                restore -> restore.bucket(BUCKET).key("film.mov").restoreRequest(request -> request.days(2)));
        Poll.awaitThat("the rehydration", PATIENCE,
                () -> String.valueOf(head("film.mov").restore()).contains("expiry-date"));
        range("film.mov", objects.get("film.mov"), FILM / 2, FILM / 2 + 100);
        assertThat(azurite.names(deep + ".rehydrated/")).hasSize(1);

        done(spillway("object", "recall", BUCKET, "--prefix", "", "--yes", "--wait"));
        objects.keySet().forEach(key -> assertThat(head(key).storageClass()).isNull());
        everythingReads();
    }

    @Test
    @Tag("faults")
    void anOffloadStreamsAFileInParts() throws Exception {
        offloadALargeFile();
    }
}
