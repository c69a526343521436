package io.spillway.cluster.salvage;

import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.location.ErasureCode;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.chunk.BlockChecksums;
import io.spillway.cluster.chunk.ChunkDescription;
import io.spillway.cluster.directory.BlockCrcs;

/**
 * A chunk file of the lost bucket, by its own description.
 *
 * @param fragment its index in the erasure code; 0 for a whole copy
 * @param lines its provenance
 */
record FoundChunk(ChunkReplica file, String write, int part, int index, int fragment, int length, BlockCrcs blocks,
        StoragePolicyName policy, Map<String, String> lines) {
    static FoundChunk of(ChunkReplica file, ChunkDescription chunk) {
        return new FoundChunk(file, chunk.owner().write().value(), chunk.position().part(),
                chunk.position().metachunk(),
                chunk.position().fragment().orElse(0), chunk.digest().length(),
                new BlockCrcs(chunk.digest().blocks().toBytes()),
                chunk.policy(), chunk.provenance().lines());
    }

    Optional<String> provenanceField(String name) {
        return Optional.ofNullable(lines.get(name));
    }

    /**
     * The version or upload that it was written for. Format 23 names neither, but a PUT's write has the id of its
     * version.
     */
    String origin() {
        return provenanceField("version").or(() -> provenanceField("upload")).orElse(write);
    }

    Optional<ErasureCode> code() {
        return provenanceField("code").map(code -> code.split("[+/]", -1))
                .map(numbers -> new ErasureCode(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1])));
    }

    int metachunkLength() {
        return provenanceField("code").map(code -> Integer.parseInt(code.substring(code.indexOf('/') + 1)))
                .orElse(length);
    }

    ChunkDescription.ChunkDigest digest() {
        return new ChunkDescription.ChunkDigest(length, BlockChecksums.fromBytes(blocks.bytes()));
    }
}
