package io.spillway.appliance.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.wiring.Appliance;
import io.spillway.appliance.wiring.SuppliedKey;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import static org.assertj.core.api.Assertions.assertThat;

/** A policy author's commands, on imported files. Isolated, because an appliance takes over the process's logging. */
@Isolated
@Tag("slow")
class PolicyAuthorTest {
    /** Every disk is beyond this mark. */
    private static final String FULL = "{ name: room, when: pool.free < 900000*TiB, until: pool.free > 1000000*TiB, then: { tier: cold } }";
    private static final String OLDER = "{ name: old, when: object.age > days(%d), then: { tier: cold } }";
    private static final List<String> KEYS = List.of("1", "100", "200", "400");

    @TempDir
    private Path folder;
    private Appliance appliance;

    /** A file's name is its age in days. */
    @BeforeEach
    void start() throws Exception {
        Path share = Files.createDirectory(folder.resolve("share"));
        for (String key : KEYS) {
            FileTime time = FileTime.from(Instant.now().minus(Duration.ofDays(Integer.parseInt(key))));
            Files.setLastModifiedTime(Files.write(share.resolve(key), new byte[200_000]), time);
            Files.setAttribute(share.resolve(key), "lastAccessTime", time);
        }
        Files.write(share.resolve("tiny"), new byte[10]);
        appliance = Appliance.start(
                new Configuration.Builder().dataDirectory(folder.resolve("data").toString()).s3("127.0.0.1:0")
                        .adminAddress("127.0.0.1:0")
                        .set("import.folders=" + share).set("buckets=raw,other").build(),
                "test", Map.of(), Clock.systemUTC(), Optional.empty());
        done("bucket import " + share + " raw --yes --wait");
        done("target add cold --recovery-key " + SuppliedKey.FILE + " --type directory --path "
                + folder.resolve("cold"));
    }

    @AfterEach
    void stop() {
        appliance.close();
    }

    @Test
    void aCapacityPolicyActsByItselfAndYieldsToTheBucketsPolicies() throws Exception {
        assertThat(run("policy check " + policy("capacity", "*", "*", OLDER.formatted(1))).toString())
                .contains("can only free space");
        done("policy apply --yes "
                + policy("unrelated", "default", "other", "{ name: all, when: 'true', then: { hold: {} } }"));
        done("policy apply --yes " + policy("own", "default", "raw",
                """
                        { name: legal, when: object.key == "400", then: { hold: {} } }, { name: hot, when: object.key == "1", then: { recall: {} } }"""));
        assertThat(done("policy apply --yes " + policy("capacity", "*", "*", FULL))).containsPattern("room 0 3 ")
                .contains("own/legal 1", "cannot reach its low mark").doesNotContain("holds nothing");
        assertThat(run("policy plan " + policy("second", "*", "r*", FULL)).err())
                .containsIgnoringWhitespaces("one capacity policy");

        // Only wakes the scheduler.
        done("policy resume capacity");
        DisasterScenario.await(() -> tiered().equals(List.of("100", "200")));
        assertThat(done("policy history capacity --json")).containsIgnoringWhitespaces("\"by\":\"capacity\"");
        DisasterScenario.await(() -> run("status").out().contains("cannot free enough space"));
        DisasterScenario.await(() -> done("object explain --json raw/100").matches("(?i).*\"released\".*"));
        assertThat(done("object explain raw/400")).contains("own/legal");

        done("policy delete own --yes");
        done("policy run capacity --wait");
        DisasterScenario.await(() -> tiered().equals(KEYS));
        done("policy delete capacity --yes");
        assertThat(run("status").out()).doesNotContain("cannot free enough space");
    }

    @Test
    void aRollbackBringsBackOnlyWhatTheEarlierVersionKeepsLocal() throws Exception {
        done("policy apply --yes " + policy("own", "default", "raw", OLDER.formatted(300)));
        assertThat(run("policy rollback own").err()).contains("no earlier version");
        done("policy apply --yes " + policy("own", "default", "raw",
                "{ name: kept, when: object.key == \"100\", then: { tier: cold, keep: { local: 30d } } }, "
                        + OLDER.formatted(30)));
        assertThat(done("policy run own --at +1d --wait")).contains("2 released");
        assertThat(tiered()).containsExactly("100", "200", "400");
        done("target prices set cold --storage 0.01 --download 1000");

        assertThat(run("policy rollback own --to 2").err()).contains("is active");
        assertThat(done("policy rollback own --plan")).contains("2 objects, 390.6 KiB, come from target cold",
                "takes 1 request ", "It costs $0.19");
        assertThat(done("object recall raw --prefix 100 --plan")).contains("takes 0 requests", "It costs $0. ");
        assertThat(done("policy show own")).contains("days(30)");
        assertThat(done("policy rollback own --yes")).contains("policy rollback own --to 1 --recall");
        assertThat(done("policy show own")).contains("version 3", "days(300)");
        assertThat(tiered()).hasSize(3);

        done(done("policy rollback own --to 1 --recall --yes").replaceFirst(".*with: spillway ", "").strip());
        assertThat(tiered()).containsExactly("400");
    }

    @Test
    void aSuggestionFollowsTheBucketAndCanBeApplied() {
        Path file = folder.resolve("suggested.yaml");
        assertThat(done("policy suggest raw --output " + file)).contains("75% of the bytes",
                "eager object.idle > days(30)",
                "balanced object.idle > days(90) && object.size >= 128*KiB", "cautious 195.3 KiB");
        assertThat(run("policy suggest raw --output " + file).err()).containsIgnoringWhitespaces("exists already");
        assertThat(run("policy suggest other").err()).contains("holds no data");
        assertThat(run("policy suggest raw --target warm").err()).contains("choose one of cold");

        done("policy apply --yes " + file);
        done("policy run tier-raw --wait");
        assertThat(tiered()).containsExactly("100", "200", "400");
        assertThat(done("policy suggest raw")).contains("already has policy tier-raw", "policy: tier-raw-2");
    }

    private List<String> tiered() {
        return KEYS.stream().filter(
                key -> done("object explain --json raw/" + key).matches("(?i).*\"state\": ?\"(committed|released)\".*"))
                .toList();
    }

    private Path policy(String name, String account, String buckets, String rules) throws IOException {
        return Files.writeString(folder.resolve(name + ".yaml"), """
                apiVersion: spillway/v1
                policy: %s
                applies: { account: "%s", containers: ["%s"] }
                rules: [%s]
                """.formatted(name, account, buckets, rules));
    }

    /** The output, on one line. */
    private String done(String command) {
        CommandRun run = run(command);
        assertThat(run.code()).as("%s: %s", command, run).isZero();
        return run.out().replaceAll("\\s+", " ");
    }

    private CommandRun run(String command) {
        return CommandRun.of((Object[]) (command + " --data " + appliance.data()).split(" "));
    }
}
