package io.spillway.line.checksum;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.zip.Checksum;

/**
 * CRC-64/NVME, the checksum that S3 calls CRC64NVME: polynomial 0xad93d23594c93659, reflected, all ones before and
 * after (NVM Express NVM Command Set Specification, section 5.2.1.3.4). Eight bytes a step by eight tables ("slicing
 * by 8", Kounavis and Berry 2005).
 */
public final class Crc64Nvme implements Checksum {
    /** The polynomial with its bits reversed, since the lowest bit of each byte comes first. */
    public static final long REFLECTED_POLYNOMIAL = 0x9a6c9329ac4bc9b5L;

    private static final int SLICES = 8;
    private static final long[] TABLES = buildTables();
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private long state = -1;

    private static long[] buildTables() {
        long[] tables = new long[SLICES << 8];
        for (int value = 0; value < 256; value++) {
            long crc = value;
            for (int bit = 0; bit < 8; bit++) {
                crc = (crc & 1) == 0 ? crc >>> 1 : (crc >>> 1) ^ REFLECTED_POLYNOMIAL;
            }
            tables[value] = crc;
        }
        for (int i = 256; i < tables.length; i++) {
            long before = tables[i - 256];
            tables[i] = tables[(int) (before & 0xff)] ^ (before >>> 8);
        }
        return tables;
    }

    @Override
    public void update(int b) {
        state = TABLES[(int) ((state ^ b) & 0xff)] ^ (state >>> 8);
    }

    @Override
    public void update(byte[] bytes, int offset, int length) {
        int at = offset;
        int end = offset + length;
        long crc = state;
        for (; at <= end - SLICES; at += SLICES) {
            crc = crcOfEightBytes(crc ^ (long) WORDS.get(bytes, at));
        }
        for (; at < end; at++) {
            crc = TABLES[(int) ((crc ^ bytes[at]) & 0xff)] ^ (crc >>> 8);
        }
        state = crc;
    }

    private static long crcOfEightBytes(long word) {
        return TABLES[0x700 | (int) (word & 0xff)] ^ TABLES[0x600 | (int) (word >>> 8 & 0xff)]
                ^ TABLES[0x500 | (int) (word >>> 16 & 0xff)] ^ TABLES[0x400 | (int) (word >>> 24 & 0xff)]
                ^ TABLES[0x300 | (int) (word >>> 32 & 0xff)] ^ TABLES[0x200 | (int) (word >>> 40 & 0xff)]
                ^ TABLES[0x100 | (int) (word >>> 48 & 0xff)] ^ TABLES[(int) (word >>> 56)];
    }

    @Override
    public long getValue() {
        return ~state;
    }

    @Override
    public void reset() {
        state = -1;
    }
}
