package io.spillway.cluster.chunk;

import java.util.OptionalInt;
import java.util.TreeMap;

import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.chunk.ChunkDescription.ChunkDigest;
import io.spillway.cluster.chunk.ChunkDescription.ChunkOwner;
import io.spillway.cluster.chunk.ChunkDescription.ChunkPosition;
import io.spillway.cluster.chunk.ChunkDescription.Provenance;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ChunkAttributesTest {
    private static final ChunkOwner OWNER = TestChunks.description(new byte[1], "k".repeat(1024)).owner();

    /** Vault's wrapped key is the longest: a nonce, 64 bytes and a tag, in base64. */
    private static Provenance encrypted(int nameBytes) {
        return Provenance.NONE.withEncryption(OWNER.key(), Envelope.parse("2 KMS,,,false VAULT " + "n".repeat(nameBytes)
                + ":vault:v1:" + "w".repeat(124) + " " + "p".repeat(12)));
    }

    @Test
    void theLongestNameKeepsItsWrappedKeyWithinTheAttributes() {
        assertThat(encrypted(210).lines()).containsValue(Provenance.KEY_OMITTED);
        var lines = new TreeMap<>(encrypted(209).withSize(Long.MAX_VALUE).lines());
        assertThat(lines).doesNotContainValue(Provenance.KEY_OMITTED);

        lines.put("version", "0".repeat(32));
        lines.put("code", "128+128/" + ChunkVolume.MAX_CHUNK_BYTES);
        String name = "n".repeat(32) + "~" + "b".repeat(63);
        byte[] blocks = new byte[Integer.BYTES * BlockChecksums.blocksOf(ChunkVolume.MAX_CHUNK_BYTES)];
        var largest = new ChunkDescription(
                new ChunkOwner(new AccountName(name + "a"), new ContainerName(name), OWNER.reference(), OWNER.key(),
                        OWNER.write()),
                new ChunkPosition(10_000, Integer.MAX_VALUE, OptionalInt.of(255)),
                new StoragePolicyName("p".repeat(64)),
                new ChunkDigest(ChunkVolume.MAX_CHUNK_BYTES, BlockChecksums.fromBytes(blocks)), new Provenance(lines));
        assertThat(ChunkAttributes.encode(largest).length + blocks.length)
                .isLessThanOrEqualTo(ChunkAttributes.MAX_BYTES);
    }
}
