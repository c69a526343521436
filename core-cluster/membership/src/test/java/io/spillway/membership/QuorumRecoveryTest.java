package io.spillway.membership;

import java.nio.file.Path;
import java.time.Clock;

import io.spillway.cluster.datadirectory.NodeIdentity;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class QuorumRecoveryTest {
    @ParameterizedTest
    @ValueSource(ints = {23, 24, 25})
    void unmigratedDataIsRefusedBeforeAnyFileIsOpened(int format, @TempDir Path data) {
        NodeIdentity old = NodeIdentity.fresh(Clock.systemUTC()).withFormat(format);

        assertThatThrownBy(() -> new QuorumRecovery(data, data.resolve("directory"), old, Clock.systemUTC()))
                .hasMessageContainingAll("has format " + format, "nothing was changed", "the release that wrote it");
        assertThat(data).isEmptyDirectory();
    }
}
