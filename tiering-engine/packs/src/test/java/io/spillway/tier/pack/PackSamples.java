package io.spillway.tier.pack;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.zip.CRC32C;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;

/** Versions of chosen sizes, and their packs. */
public final class PackSamples {
    static final ClusterId CLUSTER = new ClusterId(new UUID(1, 2));

    private PackSamples() {}

    static byte[] content(long seed, int length) {
        var bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    static List<PackIdentity> identities(byte[] content, int metachunk) {
        int count = (content.length + metachunk - 1) / metachunk;
        var identities = new ArrayList<PackIdentity>();
        for (int i = 0; i < count; i++) {
            int from = i * metachunk;
            int length = Math.min(metachunk, content.length - from);
            identities.add(new PackIdentity(CLUSTER, new AccountName("media"), new ContainerName("raw-2026"),
                    new ObjectKey("shoot/ä.mov"), new VersionId("0192f0a1b2c3d4e5f60718293a4b5c6d"), i, count, length,
                    digest(Arrays.copyOfRange(content, from, from + length))));
        }
        return identities;
    }

    /** What the directory has of a metachunk: the SHA-256 of its block checksums. */
    public static String digest(byte[] metachunk) {
        var checksums = ByteBuffer.allocate(4 * PackFormat.blockCount(metachunk.length));
        for (int from = 0; from < metachunk.length; from += PackFormat.BLOCK_BYTES) {
            var crc = new CRC32C();
            crc.update(metachunk, from, Math.min(PackFormat.BLOCK_BYTES, metachunk.length - from));
            checksums.putInt((int) crc.getValue());
        }
        return HexFormat.of().formatHex(Digests.sha256().digest(checksums.array()));
    }

    static Pack pack(byte[] content, int metachunk) throws IOException {
        return Pack.of(PackLayout.of(identities(content, metachunk)), at(content));
    }

    static PackContent at(byte[] content) {
        return offset -> new ByteArrayInputStream(content, Math.toIntExact(offset),
                Math.toIntExact(content.length - offset));
    }

    static byte[] bytes(Pack pack) throws IOException {
        try (InputStream in = pack.open(0)) {
            return in.readAllBytes();
        }
    }

    static PackBytes stored(byte[] pack) {
        return new PackBytes() {
            @Override
            public long length() {
                return pack.length;
            }

            @Override
            public InputStream open(long offset, long length) {
                return new ByteArrayInputStream(pack, Math.toIntExact(offset), Math.toIntExact(length));
            }
        };
    }

    /** Reads the whole pack and checks every block. */
    static void verify(PackReader reader) throws IOException {
        for (PackLayout.Entry entry : reader.entries()) {
            reader.copy(entry, OutputStream.nullOutputStream());
        }
    }
}
