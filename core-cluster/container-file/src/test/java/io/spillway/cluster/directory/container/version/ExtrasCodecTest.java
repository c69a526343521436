package io.spillway.cluster.directory.container.version;

import java.util.List;
import java.util.Map;

import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.directory.command.Cbor;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ExtrasCodecTest {
    @Test
    void attributesReadBackEqualFromBothEncodings() {
        var extras = new Extras(new ObjectAttributes(Map.of("content-type", "text/plain"),
                Map.of("mtime", "", "long", "\0\u00fc\ud83d\ude00".repeat(300), "other", "mtime")),
                List.of(new Checksum(ChecksumAlgorithm.CRC32C, "9a71bb4c", Checksum.Kind.COMPOSITE)),
                List.of(5L << 30, 0L));

        byte[] stored = ExtrasCodec.encode(extras);

        assertThat(ExtrasCodec.decode(stored)).isEqualTo(extras);
        assertThat(ExtrasCodec.toCanonicalEncoding(stored)).isEqualTo(Cbor.encode(extras));
        assertThat(stored).isNotEqualTo(Cbor.encode(extras));
        assertThat(ExtrasCodec.decode(Cbor.encode(extras))).isEqualTo(extras);
    }
}
