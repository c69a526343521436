package io.spillway.tier.encryption;

import java.util.Arrays;

import io.spillway.cloud.api.CloudReader.ReadRange;

/**
 * Where the blocks of an encrypted object stand. Each entry of a pack is a section, and so is what stands between two entries. No block
 * holds bytes of two sections, so a reader fetches nothing of an object's neighbours.
 */
final class Sections {
    /** Small, since a reader fetches whole blocks; the tag of each is a thousandth of it. */
    static final int BLOCK = 16 << 10;
    static final int TAG = 16;

    /** Where each section begins, and the last one ends: before the encryption, and in the target. */
    private final long[] clear;
    private final long[] stored;

    /**
     * Lays sections out, one behind the other.
     *
     * @param begin of the first in the target
     * @param lengths before the encryption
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
     * What is encrypted as one.
     *
     * @param section where its section begins in the target; for an entry, that is what the directory's pointer says
     * @param number in its section, from 0
     * @param clearOffset of its first byte before the encryption
     * @param length before the encryption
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

    /** Of all sections before the encryption. */
    long length() {
        return clear[clear.length - 1];
    }

    long begin(int section) {
        return stored[section];
    }

    long end() {
        return stored[stored.length - 1];
    }

    /** Room for any of the blocks before the encryption. */
    byte[] clearBuffer() {
        return new byte[(int) Math.min(BLOCK, length())];
    }

    /** The same in the target. */
    byte[] storedBuffer() {
        return new byte[(int) Math.min(BLOCK, length()) + TAG];
    }

    /** The block that holds a byte, by its offset before the encryption. */
    Block atClear(long offset) {
        int section = holding(clear, offset);
        return block(section, (int) ((offset - clear[section]) / BLOCK));
    }

    /** The same by its offset in the target. */
    Block atStored(long offset) {
        int section = holding(stored, offset);
        return block(section, (int) ((offset - stored[section]) / (BLOCK + TAG)));
    }

    /** What has to be fetched for some clear bytes. */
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
