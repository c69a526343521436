package io.spillway.appliance.command;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.RestorePointsAnswer;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.api.name.ContainerName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class BackupExportTest extends DisasterScenario {
    private int exports;

    private CommandRun run(Object... first) throws Exception {
        Path scratch = Files.createDirectories(folder.resolve("scratch"));
        List<Object> words = new ArrayList<>(List.of("backup"));
        words.addAll(List.of(first));
        words.addAll(List.of("--from", "cold", "--type", "directory", "--path", folder.resolve("cold"),
                "--recovery-key", folder.resolve("recovery"), "--scratch", scratch));
        CommandRun run = CommandRun.of(words.toArray());
        assertThat(scratch).isEmptyDirectory();
        return run;
    }

    private Path out() {
        return folder.resolve("out-" + exports);
    }

    private CommandRun export(int code, String source, Object... more) throws Exception {
        exports++;
        CommandRun run = run(Stream.concat(Stream.of("export", source, out()), Stream.of(more)).toArray());
        assertThat(run.code()).as(run.out() + run.err()).isEqualTo(code);
        return run;
    }

    private Map<Path, FileTime> target() throws Exception {
        Map<Path, FileTime> times = new TreeMap<>();
        for (Path file : files("cold", "")) {
            times.put(file, Files.getLastModifiedTime(file));
        }
        return times;
    }

    /** Returns a moment between two changes, which lie so far apart that the backups of both are kept. */
    private Instant moment() {
        ahead = ahead.plusMinutes(11);
        return Instant.now().plus(ahead).minusSeconds(60);
    }

    @Test
    @Tag("slow")
    void filesComeOutOfATargetAsOfAnyTime() throws Exception {
        ahead = Duration.ofHours(-1);
        TierOnDisk production = start("a");
        addTarget(production, "cold", "encryption", "on");
        Instant tooEarly = moment();
        tier(production, "docs", "plans/a", content("first"), "cold");
        tier(production, "docs", "plans/b", "cold");
        tier(production, "other", "c", "cold");
        backUp(production, "cold");
        Instant beforeHistory = moment();
        production.engine().history().configure(
                production.engine().findContainer(new ContainerName("docs")).orElseThrow().ref(), Duration.ofDays(7),
                Optional.empty());
        tier(production, "docs", "plans/a", content("second"), "cold");
        Instant betweenBackups = moment();
        tier(production, "docs", "plans/a", content("third"), "cold");
        production.delete("docs", "plans/b");
        production.put("docs", "only-local", content("local"));
        backUp(production, "cold");
        String docs = production.engine().findContainer(new ContainerName("docs")).orElseThrow().ref().value();
        production.close();
        Map<Path, FileTime> before = target();

        export(0, "docs/plans");
        assertThat(out().toFile().list()).containsExactly("a");
        assertThat(out().resolve("a")).hasBinaryContent(content("third"));

        assertThat(export(0, "docs/plans", "--as-of", betweenBackups).out())
                .containsIgnoringWhitespaces("from the history");
        assertThat(out().resolve("a")).hasBinaryContent(content("second"));
        assertThat(out().resolve("b")).hasBinaryContent(content("plans/b"));

        assertThat(export(0, "docs/plans/a", "--as-of", beforeHistory).out())
                .containsIgnoringWhitespaces("nearest earlier");
        assertThat(out().toFile().list()).containsExactly("a");
        assertThat(out().resolve("a")).hasBinaryContent(content("first"));

        assertThat(export(4, "docs").out()).contains("only-local");
        assertThat(out().resolve("plans/a")).hasBinaryContent(content("third"));
        export(4, "docs/absent");
        assertThat(export(1, "dcos").err()).contains("docs, other");
        assertThat(run("export", "docs", folder.resolve("cold/inside")).code()).isEqualTo(1);

        RestorePointsAnswer points = AdminClient.read(run("list", "--json").out(), RestorePointsAnswer.class);
        assertThat(points.buckets()).extracting(RestorePointsAnswer.BucketPoints::bucket).containsExactly("docs",
                "other");
        String oldest = points.buckets().getFirst().backups().getFirst().made().toString();
        assertThat(run("list", "docs").out()).contains(oldest);
        assertThat(export(1, "docs", "--as-of", tooEarly).err()).containsIgnoringWhitespaces("name " + oldest);
        export(0, "docs", "--as-of", oldest);
        assertThat(target()).isEqualTo(before);

        Path newest = files("cold", docs).stream().filter(file -> file.toString().contains("/backups/")).toList()
                .getLast();
        byte[] damaged = Files.readAllBytes(newest);
        damaged[damaged.length / 2] ^= 1;
        Files.write(newest, damaged);
        assertThat(export(4, "docs/plans").out()).containsIgnoringWhitespaces("cannot be used");
    }

    @Test
    void aBucketThatWasDeletedSinceComesOutOfTheOlderBackups() throws Exception {
        ahead = Duration.ofHours(-1);
        TierOnDisk production = start("a");
        addTarget(production, "cold", "encryption", "on");
        tier(production, "docs", "k", "cold");
        backUp(production, "cold");
        Instant before = moment();
        production.delete("docs", "k");
        deleteBucket(production, "docs");
        backUp(production, "cold");

        export(0, "docs", "--as-of", before);
        assertThat(out().resolve("k")).hasBinaryContent(content("k"));
        assertThat(run("list").out()).contains("docs (deleted)");
        assertThat(run("list", "docs").out()).contains("Deleted bucket", "backup export", "cold");

        var _ = moment();
        tier(production, "docs", "k", content("other"), "cold");
        backUp(production, "cold");
        export(0, "docs", "--as-of", before);
        assertThat(out().resolve("k")).hasBinaryContent(content("k"));
    }
}
