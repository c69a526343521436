package io.spillway.cluster.chunk;

import java.util.List;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class SystemDiskTest {
    @ParameterizedTest
    @CsvSource({"0x801,false", "0x810,true", "0x11032c,true"})
    void aContainerSharesSyncsOnlyOnAFileSystemThatItHasWhole(long device, boolean whole) {
        assertThat(SystemDisk.isMountedWhole(device, List.of("90 70 0:52 / / ro - overlay overlay rw",
                "91 90 8:1 /var/lib/docker/volumes/spillway/_data /var/lib/spillway rw - ext4 /dev/sda1 rw",
                "92 90 8:16 / /disk1 rw - xfs /dev/sdb rw", "93 90 259:300 / /disk2 rw - xfs /dev/nvme9n1 rw")))
                .isEqualTo(whole);
    }
}
