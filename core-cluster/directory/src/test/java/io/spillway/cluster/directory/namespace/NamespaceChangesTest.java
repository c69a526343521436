package io.spillway.cluster.directory.namespace;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.SealedSite;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class NamespaceChangesTest {
    @Test
    void freedSpaceAndReceiptsAreBackedUpAsSoonAsSettingsButCheckpointsAreNot() {
        assertThat(Stream.of("freed/archive/1", "rehearsal/cold", "free-job/1"))
                .filteredOn(row -> NamespaceChanges
                        .changesSettings(new NamespaceCommand.KeepSetting(row, Optional.of("value"))))
                .containsExactly("freed/archive/1", "rehearsal/cold");
    }

    @Test
    void theStartAndTheEndOfAPairingAreBackedUpAtOnce() {
        assertThat(Stream.of(Instant.EPOCH, Instant.ofEpochSecond(1)))
                .filteredOn(complete -> NamespaceChanges.changesSettings(new NamespaceCommand.PutSite(
                        new SealedSite("b", null, Optional.empty(), null, null, 1, List.of(), complete, List.of()))))
                .containsExactly(Instant.EPOCH);
        assertThat(NamespaceChanges.changesSettings(new NamespaceCommand.RemoveSite())).isTrue();
    }
}
