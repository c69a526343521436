package io.spillway.tier.encryption;

import java.util.Arrays;

import io.spillway.cloud.api.CloudReader.ReadRange;

/**
 * The block layout of an encrypted object. Each pack entry, and each gap between entries, is a section. No block spans
 * sections, so a reader fetches nothing of neighbouring objects.
 */
final class Sections {
    /** Blocks are small because readers fetch them whole. The tag adds a thousandth. */
    static final int BLOCK_BYTES = 16 << 10;
    static final int TAG_BYTES = 16;

    /** The section boundaries in the plaintext and in the stored object. */
    private final long[] plaintextBoundaries;
    private final long[] storedBoundaries;

    /**
     * Lays out consecutive sections.
     *
     * @param begin the stored offset of the first
     * @param lengths the plaintext lengths
     */
    Sections(long begin, int... lengths) {
        plaintextBoundaries = new long[lengths.length + 1];
        storedBoundaries = new long[lengths.length + 1];
        storedBoundaries[0] = begin;
        for (int i = 0; i < lengths.length; i++) {
            plaintextBoundaries[i + 1] = plaintextBoundaries[i] + lengths[i];
            storedBoundaries[i + 1] = storedBoundaries[i] + lengths[i]
                    + (long) TAG_BYTES * Math.ceilDiv(lengths[i], BLOCK_BYTES);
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
            return section + (long) number * (BLOCK_BYTES + TAG_BYTES);
        }

        int storedLength() {
            return length + TAG_BYTES;
        }

        long end() {
            return offset() + storedLength();
        }
    }

    /** Returns the total plaintext length. */
    long length() {
        return plaintextBoundaries[plaintextBoundaries.length - 1];
    }

    long storedOffsetOf(int section) {
        return storedBoundaries[section];
    }

    long end() {
        return storedBoundaries[storedBoundaries.length - 1];
    }

    byte[] newPlaintextBuffer() {
        return new byte[(int) Math.min(BLOCK_BYTES, length())];
    }

    byte[] newCiphertextBuffer() {
        return new byte[(int) Math.min(BLOCK_BYTES, length()) + TAG_BYTES];
    }

    Block blockAtPlaintextOffset(long offset) {
        int section = sectionIndexOf(plaintextBoundaries, offset);
        return block(section, (int) ((offset - plaintextBoundaries[section]) / BLOCK_BYTES));
    }

    Block blockAtStoredOffset(long offset) {
        int section = sectionIndexOf(storedBoundaries, offset);
        return block(section, (int) ((offset - storedBoundaries[section]) / (BLOCK_BYTES + TAG_BYTES)));
    }

    /** Returns the stored range that covers a plaintext range. */
    ReadRange.Part storedRangeOf(ReadRange.Part range) {
        long begin = blockAtPlaintextOffset(range.offset()).offset();
        return new ReadRange.Part(begin, blockAtPlaintextOffset(range.end() - 1).end() - begin);
    }

    private Block block(int section, int number) {
        long offset = plaintextBoundaries[section] + (long) number * BLOCK_BYTES;
        return new Block(storedBoundaries[section], number, offset,
                (int) Math.min(BLOCK_BYTES, plaintextBoundaries[section + 1] - offset));
    }

    private static int sectionIndexOf(long[] begins, long offset) {
        if (offset < begins[0] || offset >= begins[begins.length - 1]) {
            throw new IllegalArgumentException("byte " + offset + " is in no section");
        }
        int found = Arrays.binarySearch(begins, offset);
        return found >= 0 ? found : -found - 2;
    }
}
