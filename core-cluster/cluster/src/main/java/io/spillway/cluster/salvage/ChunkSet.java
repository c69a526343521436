package io.spillway.cluster.salvage;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.cluster.api.location.ErasureCode;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.ChunkReader;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.directory.BlockCrcs;
import io.spillway.erasure.ReedSolomon;

/**
 * The copies of one metachunk, or its fragments in one erasure code. Each file is verified against its own checksums:
 * without the directory, those of a missing data fragment are unknown.
 */
record ChunkSet(Conscience conscience, List<FoundChunk> files) implements SalvagedBytes.Source {
    private static final int CELL = ErasureCode.CELL_BYTES;

    /** A conversion that was under way leaves files of two codes. */
    static List<ChunkSet> of(Conscience conscience, List<FoundChunk> files) {
        return files.stream()
                .collect(Collectors.groupingBy(file -> file.write() + file.code() + file.metachunkLength())).values()
                .stream()
                .map(same -> new ChunkSet(conscience,
                        same.stream().sorted(Comparator.comparingInt(FoundChunk::fragment)).toList()))
                .toList();
    }

    private int minFilesToRead() {
        return files.getFirst().code().map(ErasureCode::data).orElse(1);
    }

    /** Returns the digest that identifies the metachunk in a pack; empty if a data fragment is missing. */
    Optional<String> digest() {
        int blocks = Math.ceilDiv(files.getFirst().metachunkLength(), CELL);
        ByteBuffer checksums = ByteBuffer.allocate(blocks * Integer.BYTES);
        IntStream.range(0, blocks).forEach(block -> files.stream()
                .filter(file -> file.fragment() == block % minFilesToRead())
                .findFirst()
                .ifPresent(
                        file -> checksums.put(file.blocks().bytes(), block / minFilesToRead() * Integer.BYTES,
                                Integer.BYTES)));
        return checksums.hasRemaining() ? Optional.empty() : Optional.of(new BlockCrcs(checksums.array()).digest());
    }

    @Override
    public void writeTo(OutputStream out) throws ObjectStoreException, IOException {
        int length = files.getFirst().metachunkLength();
        int data = minFilesToRead();
        ByteBuffer[] cells = new ByteBuffer[files.getFirst().code().map(ErasureCode::fragments).orElse(1)];
        Arrays.setAll(cells, _ -> ByteBuffer.allocate(Math.min(length, CELL)));
        for (int stripe = 0, left = length; left > 0; stripe++) {
            int width = Math.min(left, CELL);
            BitSet present = readStripe(stripe, cells);
            for (int cell = 0; cell < data && left > 0; cell++, left -= CELL) {
                if (!present.get(cell)) {
                    decode(cells, present, cell, width);
                }
                out.write(cells[cell].array(), 0, Math.min(left, CELL));
            }
        }
    }

    /** The codec works outside the heap. */
    private void decode(ByteBuffer[] cells, BitSet present, int wanted, int width) {
        try (Arena arena = Arena.ofConfined()) {
            ByteBuffer[] direct = Stream.of(cells)
                    .map(cell -> arena.allocate(width).asByteBuffer().put(0, cell.array(), cell.arrayOffset(), width))
                    .toArray(ByteBuffer[]::new);
            ReedSolomon.of(minFilesToRead(), cells.length - minFilesToRead()).reconstruct(direct, present, wanted,
                    width);
            direct[wanted].get(0, cells[wanted].array(), 0, width);
        }
    }

    private BitSet readStripe(int stripe, ByteBuffer[] cells) throws ObjectStoreException {
        BitSet present = new BitSet();
        Optional<ChunkException> temporary = Optional.empty();
        int from = stripe * CELL;
        for (FoundChunk file : files) {
            if (present.get(file.fragment()) || present.cardinality() == minFilesToRead()) {
                continue;
            }
            Arrays.fill(cells[file.fragment()].array(), (byte) 0);
            ByteBuffer cell = cells[file.fragment()].slice(0, Math.clamp((long) file.length() - from, 0, CELL));
            try (ChunkReader reader = conscience.volumeOf(file.file()).open(file.file().chunk(), file.digest())) {
                while (cell.hasRemaining()) {
                    int _ = reader.read((long) from + cell.position(), cell.remaining(), cell);
                }
                present.set(file.fragment());
            } catch (ChunkException e) {
                temporary = e.isPermanent() ? temporary : Optional.of(e);
            }
        }
        if (present.cardinality() < minFilesToRead()) {
            throw temporary.isPresent()
                    ? new ObjectStoreException.Unavailable(String.valueOf(temporary.get().getMessage()),
                            Duration.ofMinutes(1))
                    : new ObjectStoreException.Damaged("too few of its chunk files are intact");
        }
        return present;
    }
}
