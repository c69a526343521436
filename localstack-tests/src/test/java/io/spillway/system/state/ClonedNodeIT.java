package io.spillway.system.state;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.spillway.cluster.api.LiveFolder;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Snapshots;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.function.CommandLine;
import io.spillway.system.python.PythonTool;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** A node's machine is cloned or reverted, and the operator takes each of the alarm's choices. */
class ClonedNodeIT {
    @TempDir
    Path folder;

    private final class Node implements AutoCloseable {
        final EmbeddedAppliance appliance;
        final CommandLine spillway;
        final Bucket bucket;

        Node(String name) throws IOException {
            Path data = folder.resolve(name);
            appliance = EmbeddedAppliance.start(ApplianceProcess.Launch.on(data).with("tier.release-grace=0s",
                    "tier.garbage-grace=1s", "tier.interval=200ms"));
            spillway = CommandLine.of(data);
            bucket = new Bucket(appliance.s3(), ApplianceCredentials.of(data), "docs");
        }

        void tier(String key) {
            bucket.put(key, body(key));
            spillway.done("policy run all --at +1h --wait");
        }

        void assertHolds(String... keys) {
            assertThat(bucket.keys()).containsExactlyInAnyOrder(keys);
            for (String key : keys) {
                assertThat(bucket.read(key)).contains(body(key));
            }
        }

        String assertFenced() {
            assertThat(spillway.run("backup create --to cold").code()).isNotZero();
            assertThat(alarms()).contains("timeline of target cold");
            return spillway.run("status").out().replaceAll("\\s+", " ");
        }

        String alarms() {
            return spillway.run("status --json").out();
        }

        @Override
        public void close() {
            bucket.close();
            appliance.close();
        }
    }

    private static byte[] body(String key) {
        return key.repeat(5_000).getBytes(StandardCharsets.UTF_8);
    }

    @BeforeEach
    void tierAnObjectAndTakeASnapshot() throws Exception {
        try (Node production = new Node("production")) {
            production.spillway.done("target add cold --encryption off --type directory --path",
                    folder.resolve("cold"));
            production.spillway.done("target add spare --encryption off --type directory --path",
                    folder.resolve("spare"));
            production.spillway.done("policy apply --yes", Files.writeString(folder.resolve("all.yaml"), """
                    apiVersion: spillway/v1
                    policy: all
                    applies: { containers: ["*"] }
                    rules: [{ name: all, when: 'object.size > 0', then: { tier: cold } }]
                    """));
            production.bucket.create();
            production.tier("early");
        }
        Snapshots.copy(folder.resolve("production"), folder.resolve("copy"));
    }

    private List<Path> stored(String part) throws IOException {
        try (Stream<Path> files = LiveFolder.walk(folder.resolve("cold"))) {
            return files.filter(Files::isRegularFile).filter(file -> file.toString().contains(part)).sorted().toList();
        }
    }

    private CommandProcess restore(String into, Object... options) {
        return CommandLine.of(folder.resolve(into)).run("backup restore --yes --from cold --type directory",
                Stream.concat(Stream.of(options), Stream.of("--path", folder.resolve("cold"), "--master-key",
                        folder.resolve("production/master.key"))).toArray());
    }

    private String listWithReader(int exitCode, String... options) throws Exception {
        var command = Stream.of("../appliance/reader/spillway-reader.py", "list", "docs", "--target",
                folder.resolve("cold").toString());
        PythonTool.Run listing = PythonTool.installed("reader", "/reader/requirements.lock")
                .run(Stream.concat(command, Stream.of(options)).toList(), Map.of());
        assertThat(listing.code()).as(listing.output()).isEqualTo(exitCode);
        return listing.output();
    }

    @Test
    void aCloneLeavesTheTargetAloneAndCanBecomeASeparateAppliance() throws Exception {
        try (Node production = new Node("production")) {
            production.tier("later");
        }
        List<Path> before = stored("");
        try (Node clone = new Node("copy")) {
            clone.bucket.put("own", body("own"));
            assertThat(clone.assertFenced()).contains("backup restore", "target take-over cold", "target detach");
            assertThat(clone.spillway.run("backup create --to spare").code()).isNotZero();
            assertThat(clone.spillway.run("target audit cold").code()).isNotZero();
            clone.assertHolds("early", "own");

            clone.spillway.done("target detach --yes");
            clone.spillway.done("object recall docs/early --yes --wait --timeout 2m");
            clone.spillway.done("target add own --encryption off --type directory --path", folder.resolve("own"));
            clone.spillway.done("backup create --to own");
            clone.bucket.delete("early");
            assertThat(clone.alarms()).doesNotContain("timeline of");
        }
        CommandProcess separate = CommandLine.of(folder.resolve("separate")).run(
                "backup restore --yes --from own --type directory --path", folder.resolve("own"), "--master-key",
                folder.resolve("copy/master.key"));
        assertThat(separate.out()).as(separate.err()).contains("taken over: own\n");
        assertThat(stored("")).isEqualTo(before);
        try (Node production = new Node("production")) {
            assertThat(production.spillway.refused("target detach --yes")).contains("on the clone");
            production.spillway.done("target audit cold");
            production.assertHolds("early", "later");
            assertThat(production.spillway.done("status")).contains("no alarms");
        }
    }

    @Test
    void aRevertedNodeTakesOverAndEitherBranchCanBeRestored() throws Exception {
        try (Node production = new Node("production")) {
            production.tier("later");
            production.spillway.done("backup create --to spare");
        }
        List<Path> backups = stored("/backups/");
        try (Node reverted = new Node("copy")) {
            reverted.assertFenced();
            assertThat(reverted.spillway.done("target take-over cold --yes")).contains("epoch-1", "spare");
            reverted.tier("own");
            reverted.spillway.done("backup create --to cold");
            reverted.spillway.done("backup create --to spare");
            assertThat(reverted.alarms()).doesNotContain("timeline of");
        }
        assertThat(stored("/backups/")).containsAll(backups);

        CommandProcess undecided = restore("undecided");
        assertThat(undecided.code()).isOne();
        assertThat(undecided.err()).contains("--branch", "epoch-1:", "current:");
        assertThat(listWithReader(1)).contains("--branch", "epoch-1", "current");
        assertThat(listWithReader(0, "--branch=epoch-1")).contains("\tlater").doesNotContain("\town");
        assertThat(listWithReader(0, "--branch=current")).contains("\town").doesNotContain("\tlater");
        assertThat(restore("view", "--read-only", "--branch", "current").out()).contains("leaves out branch epoch-1");
        try (Node view = new Node("view")) {
            view.assertHolds("early", "own");
        }
        assertThat(restore("restored", "--branch", "epoch-1").code()).isZero();
        try (Node restored = new Node("restored")) {
            restored.assertHolds("early", "later");
            restored.spillway.done("backup create --to cold");
            assertThat(restored.spillway.json("backup branch list cold").findValuesAsText("name"))
                    .containsExactly("epoch-1", "epoch-2", "current");
            assertThat(restored.spillway.refused("backup branch delete cold current --yes")).contains("no abandoned");
            assertThat(restored.spillway.json("backup branch delete cold epoch-1 --yes").get("deleted").asText())
                    .isEqualTo("epoch-1");
        }
        assertThat(stored("/backups/")).isNotEmpty().doesNotContainAnyElementsOf(backups);
    }

    @Test
    void aCloneThatWritesBeforeTheOriginalDeletesNothing() throws Exception {
        List<Path> backups = stored("/backups/");
        try (Node clone = new Node("copy")) {
            clone.bucket.delete("early");
            clone.spillway.done("backup create --to cold");
            try (Node production = new Node("production")) {
                production.assertFenced();
                clone.spillway.done("backup create --to cold");
                assertThat(clone.alarms()).contains("second writer in target cold");
                assertThat(restore("undecided").err()).contains("fenced-", "current:");
                assertThat(listWithReader(1)).contains("fenced-", "current");

                production.spillway.done("target take-over cold --yes");
                clone.assertFenced();
                production.tier("later");
                production.assertHolds("early", "later");
            }
        }
        assertThat(stored("/backups/")).containsAll(backups);
    }
}
