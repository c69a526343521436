package io.spillway.appliance.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

import io.spillway.admin.AuditAnswer.Change;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class AuditReplicaTest {
    private static final int LIMIT = 1000;

    @TempDir
    private Path folder;

    private AuditReplica open(String name) {
        return new AuditReplica(folder.resolve(name), LIMIT);
    }

    private static String line(int number) {
        return AuditReplica
                .formatEntry(new Change(Instant.ofEpochMilli(500L * number).toString(), "anna", "change " + number,
                        "x".repeat(number * 37 % 200), "done", "::1", null), "node");
    }

    @Test
    void copiesConvergeOnTheNewestEntriesWithinTheirLimit() throws IOException {
        AuditReplica even = open("even");
        AuditReplica odd = open("odd");
        for (int i = 0; i < 60; i++) {
            (i % 2 == 0 ? even : odd).merge(line(i));
        }
        assertThat(even.fingerprint()).isNotEqualTo(odd.fingerprint());
        even.merge(odd.text());
        odd.merge(even.text());
        odd.merge(line(0));

        assertThat(open("odd").fingerprint()).isEqualTo(even.fingerprint());
        assertThat(open("odd").newestFirst().map(Change::what)).startsWith("change 59", "change 58", "change 57")
                .hasSizeLessThan(10);
        assertThat(Files.size(folder.resolve("even"))).isLessThan(2 * LIMIT + 300);
    }

    @Test
    void aDamagedOrTornLineCostsNoOther() throws IOException {
        Files.writeString(folder.resolve("copy"), line(1).replace("anna", "anne") + line(2) + line(3).substring(0, 40));
        open("copy").merge(line(4));
        assertThat(open("copy").text()).isEqualTo(line(2) + line(4));
    }

    @Test
    void anEntryThatCouldNotBeWrittenIsStoredLater() throws IOException {
        AuditReplica replica = open("missing/copy");
        assertThatThrownBy(() -> replica.merge(line(1))).isInstanceOf(IOException.class);
        Files.createDirectory(folder.resolve("missing"));
        replica.merge("");
        assertThat(open("missing/copy").text()).isEqualTo(line(1));
    }
}
