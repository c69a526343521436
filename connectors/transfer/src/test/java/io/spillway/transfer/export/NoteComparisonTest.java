package io.spillway.transfer.export;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.spillway.line.pace.Throttle;
import io.spillway.line.pace.Ticker;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.Tally;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class NoteComparisonTest {
    @Test
    void aFolderThatCannotBeReadIsAProblemUnlessItIsExcluded(@TempDir Path temporary) throws Exception {
        // Permissions do not stop root, but a path beyond PATH_MAX does.
        Path share = temporary.toRealPath();
        while (share.toString().length() < 3900) {
            share = Files.createDirectories(share).resolve("d".repeat(50));
        }
        Path near = temporary.resolve("near");
        Files.createDirectories(near.resolve("a".repeat(250)));
        Files.createDirectories(near.resolve("b".repeat(250)));
        Files.move(near, share);
        Tally tally = new Tally();
        try {
            var comparison = new NoteComparison(null, share, new Excludes(List.of("b*")), tally);
            comparison.compare("", Set.of(), new Throttle(Ticker.SYSTEM));
        } finally {
            Files.move(share, near);
        }

        assertThat(tally.found()).isEqualTo(Map.of(Kind.NOTE_UNREAD, 1L));
        assertThat(tally.findings().getFirst().name()).startsWith("aaa");
    }
}
