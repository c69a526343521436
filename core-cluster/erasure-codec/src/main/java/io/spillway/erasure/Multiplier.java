package io.spillway.erasure;

import java.lang.foreign.MemorySegment;

/** Multiplies cells by a fixed matrix over GF(256) that has at most four rows. Thread-safe. */
interface Multiplier {
    /**
     * Overwrites the outputs. All segments are native and equally long.
     *
     * @param inputs one for each column
     * @param outputs one for each row
     */
    void multiply(MemorySegment[] inputs, MemorySegment[] outputs);
}
