package io.spillway.cloud.directory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.CRC32C;

import io.spillway.cloud.api.Checksum;

/**
 * The last {@value #BYTES} bytes of an object's file, behind the object's own: how long it is, its checksum, and the id
 * of the write that made it, which is the entity tag and so differs for equal bytes. It tells a whole file from one
 * that was cut, and goes with the file wherever it is copied. The first release wrote 72 bytes under the same magic,
 * with a SHA-256.
 */
record Trailer(long length, String writeId, Checksum checksum) {
    static final int BYTES = 40;
    private static final long MAGIC = 0x53504C574F424A31L; // "SPLWOBJ1"
    private static final int ID_BYTES = 16;
    private static final int FIRST_FORMAT_BYTES = 72;

    ByteBuffer encode() {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES).putLong(MAGIC).putLong(length)
                .put(HexFormat.of().parseHex(writeId)).put(checksum.bytes());
        return bytes.putInt(crc(bytes)).flip();
    }

    /** Returns the CRC-32C of the bytes before the buffer's position. */
    private static int crc(ByteBuffer trailer) {
        CRC32C crc = new CRC32C();
        crc.update(trailer.duplicate().flip());
        return (int) crc.getValue();
    }

    /** Reads the trailer; empty if the file is truncated or not an object file. */
    static Optional<Trailer> read(FileChannel file) throws IOException {
        Optional<Trailer> trailer = read(file, BYTES, Checksum.Algorithm.CRC32C);
        return trailer.isPresent() ? trailer : read(file, FIRST_FORMAT_BYTES, Checksum.Algorithm.SHA256);
    }

    private static Optional<Trailer> read(FileChannel file, int size, Checksum.Algorithm algorithm) throws IOException {
        long length = file.size() - size;
        ByteBuffer bytes = ByteBuffer.allocate(size);
        int read = length < 0 ? -1 : 0;
        while (bytes.hasRemaining() && read >= 0) {
            read = file.read(bytes, length + bytes.position());
        }
        if (bytes.hasRemaining() || bytes.flip().getLong() != MAGIC || bytes.getLong() != length) {
            return Optional.empty();
        }
        byte[] id = new byte[ID_BYTES];
        byte[] digest = new byte[algorithm.length()];
        bytes.get(id).get(digest);
        return crc(bytes) == bytes.getInt()
                ? Optional.of(new Trailer(length, HexFormat.of().formatHex(id),
                        new Checksum(algorithm, Checksum.Coverage.WHOLE, HexFormat.of().formatHex(digest))))
                : Optional.empty();
    }
}
