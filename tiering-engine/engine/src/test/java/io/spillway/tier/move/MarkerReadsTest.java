package io.spillway.tier.move;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.tier.encryption.EncryptionKeys;
import io.spillway.tier.node.FolderTarget;
import io.spillway.tier.targets.Compression;
import io.spillway.tier.targets.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class MarkerReadsTest {
    @Test
    void theMarkerIsReadOnceAPassAndARefusalIsNeverRemembered(@TempDir Path folder) throws Exception {
        var reads = new AtomicInteger();
        var isTakenOver = new AtomicBoolean();
        var markers = new OwnershipCache();
        try (CloudStore store = new FolderTarget().open(folder)) {
            var target = new Target("cold", "COLD", store, () -> {
                reads.incrementAndGet();
                if (isTakenOver.get()) {
                    throw new CloudException.Refused("using the target", "it is another cluster's");
                }
            }, EncryptionKeys.NONE, Compression.off());

            markers.verify(target);
            markers.verify(target);
            assertThat(reads).hasValue(1);
            markers.invalidate(target);
            markers.verify(target);
            assertThat(reads).hasValue(2);

            isTakenOver.set(true);
            markers.beginScan();
            assertThatExceptionOfType(CloudException.Refused.class).isThrownBy(() -> markers.verify(target));
            assertThatExceptionOfType(CloudException.Refused.class).isThrownBy(() -> markers.verify(target));
        }
    }
}
