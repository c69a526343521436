/**
 * Reed-Solomon arithmetic on buffers. {@code ReedSolomon} encodes and reconstructs stripes, {@code Backend} selects
 * ISA-L, the Vector API or plain Java, and {@code GaloisField} solves the decoding equations. Fragments, checksums and
 * placement belong elsewhere.
 */
@NullMarked
package io.spillway.erasure;

import org.jspecify.annotations.NullMarked;
