package io.spillway.tier.encryption;

import java.util.Arrays;

import io.spillway.cloud.api.CloudReader.ReadRange;

/**
 * The block layout of an encrypted object. Each pack entry, and each gap between entries, is a section. No block spans
 * sections, so a reader fetches nothing of neighbouring objects.
 */
final class Sections {
    /** Blocks are small because readers fetch them whole. The tag adds a thousandth. */
    static final int BLOCK = 16 << 10;
    static final int TAG = 16;

    /** The section boundaries in the plaintext and in the stored object. */
    private final long[] clear;
    private final long[] stored;

    /**
     * Lays out consecutive sections.
     *
     * @param begin the stored offset of the first
     * @param lengths the plaintext lengths
     */
    Sections(long begin, int... lengths) {
        clear = new long[lengths.length + 1];
        stored = new long[lengths.length + 1];
        stored[0] = begin;
        for (int i = 0; i < lengths.length; i++) {
            clear[i + 1] = clear[i] + lengths[i];
            stored[i + 1] = stored[i] + lengths[i] + (long) TAG * Math.ceilDiv(lengths[i], BLOCK);
        }
    }

    /**
     * One unit of encryption.
     *
     * @param section the stored offset of its section, as in the directory's pointer to an entry
     * @param number its index in the section
     * @param clearOffset its plaintext offset
     * @param length its plaintext length
     */
    record Block(long section, int number, long clearOffset, int length) {
        long offset() {
            return section + (long) number * (BLOCK + TAG);
        }

        int stored() {
            return length + TAG;
        }

        long end() {
            return offset() + stored();
        }
    }

    /** Returns the total plaintext length. */
    long length() {
        return clear[clear.length - 1];
    }

    long begin(int section) {
        return stored[section];
    }

    long end() {
        return stored[stored.length - 1];
    }

    byte[] clearBuffer() {
        return new byte[(int) Math.min(BLOCK, length())];
    }

    byte[] storedBuffer() {
        return new byte[(int) Math.min(BLOCK, length()) + TAG];
    }

    Block atClear(long offset) {
        int section = holding(clear, offset);
        return block(section, (int) ((offset - clear[section]) / BLOCK));
    }

    Block atStored(long offset) {
        int section = holding(stored, offset);
        return block(section, (int) ((offset - stored[section]) / (BLOCK + TAG)));
    }

    /** Returns the stored range that covers a plaintext range. */
    ReadRange.Part around(ReadRange.Part range) {
        long begin = atClear(range.offset()).offset();
        return new ReadRange.Part(begin, atClear(range.end() - 1).end() - begin);
    }

    private Block block(int section, int number) {
        long offset = clear[section] + (long) number * BLOCK;
        return new Block(stored[section], number, offset, (int) Math.min(BLOCK, clear[section + 1] - offset));
    }

    private static int holding(long[] begins, long offset) {
        if (offset < begins[0] || offset >= begins[begins.length - 1]) {
            throw new IllegalArgumentException("byte " + offset + " is in no section");
        }
        int found = Arrays.binarySearch(begins, offset);
        return found >= 0 ? found : -found - 2;
    }
}
