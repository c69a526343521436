package io.spillway.system.tier;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;

import io.spillway.system.command.CommandProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;

import static org.assertj.core.api.Assertions.assertThat;

/** Rules delete objects through the real appliance, a person lets go what the brake holds, and all comes back. */
class ExpiryIT extends TierScenario {
    private static final int EXPORTS = 12;

    @Override
    List<String> place() {
        throw new IllegalStateException("nothing moves here");
    }

    @Override
    List<String> inTarget() {
        return List.of();
    }

    private void apply(String rule) throws Exception {
        done(spillway("policy", "apply", Files.writeString(folder.resolve("expire.yaml"), """
                apiVersion: spillway/v1
                policy: tidy
                applies: { containers: ["raw-*"] }
                rules: [%s]
                """.formatted(rule)), "--yes"));
    }

    private List<String> keys() {
        return client.listObjectsV2(list -> list.bucket(BUCKET)).contents().stream().map(object -> object.key())
                .toList();
    }

    private static byte[] export(int number) {
        return ("export " + number).repeat(5_000).getBytes(StandardCharsets.UTF_8);
    }

    @Test
    @Tag("faults")
    void whatExpiredSurvivesAKillAndComesBack() throws Exception {
        put("keep/a", export(0));
        for (int i = 0; i < EXPORTS; i++) {
            put("exports/%02d".formatted(i), export(i));
        }
        apply("{ name: exports, when: 'object.key.startsWith(\"exports/\")', then: { expire: {} } }");

        CommandProcess braked = spillway("policy", "run", "tidy");
        assertThat(braked.out()).contains("2 more objects are due").contains("10 expired");
        assertThat(keys()).hasSize(EXPORTS - 10 + 1);
        assertThat(spillway("status").out().replaceAll("\\s+", " "))
                .contains("spillway object expired allow " + BUCKET);
        CommandProcess allowed = spillway("object", "expired", "allow", BUCKET);
        done(allowed);
        assertThat(allowed.out()).contains("allowed until");
        done(spillway("policy", "run", "tidy"));
        assertThat(keys()).containsExactly("keep/a");

        killAndServe();
        assertThat(spillway("object", "expired", "list", BUCKET).out()).contains("restorable: 12", "exports/03 (");
        put("exports/03", export(99));
        CommandProcess back = spillway("object", "expired", "restore", BUCKET, "--all");
        assertThat(back.code()).isEqualTo(4);
        assertThat(back.out()).contains("restored: 11", "a newer object has the key: exports/03");

        assertThat(keys()).hasSize(EXPORTS + 1);
        assertThat(get("exports/03")).isEqualTo(export(99));
        assertThat(get("exports/11")).isEqualTo(export(11));
        assertThat(spillway("object", "expired", "restore", BUCKET).err()).contains("select the objects");
    }

    @Test
    @Embedded
    void oldVersionsGoAndAnExplanationTellsOfEach() throws Exception {
        client.putBucketVersioning(put -> put.bucket(BUCKET).versioningConfiguration(
                versioning -> versioning.status(BucketVersioningStatus.ENABLED)));
        for (int i = 0; i < 5; i++) {
            put("book.md", export(i));
        }
        var versions = client.listObjectVersions(list -> list.bucket(BUCKET)).versions();
        apply("{ name: old books, when: 'object.versions > 2', then: { expire: {} } }");

        assertThat(
                spillway("object", "explain", BUCKET + "/book.md", "--version-id", versions.get(2).versionId()).out())
                .contains("object.versions > 2 (it is 3)", "expire by rule \"old books\"");
        done(spillway("policy", "run", "tidy"));

        assertThat(client.listObjectVersions(list -> list.bucket(BUCKET)).versions()).hasSize(2);
        assertThat(get("book.md")).isEqualTo(export(4));
        done(spillway("object", "expired", "restore", BUCKET, "book.md"));
        assertThat(client.listObjectVersions(list -> list.bucket(BUCKET)).versions()).isEqualTo(versions);
    }
}
