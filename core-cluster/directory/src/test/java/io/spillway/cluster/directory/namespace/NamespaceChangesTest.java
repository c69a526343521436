package io.spillway.cluster.directory.namespace;

import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.directory.NamespaceCommand;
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
}
