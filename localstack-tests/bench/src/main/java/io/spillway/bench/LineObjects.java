package io.spillway.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.OptionalLong;

import io.spillway.bench.LineOptions.Workload;

/** The objects of one load of the part {@code line}, in a bucket or as files. Every read compares every byte. */
record LineObjects(Workload kind, long count, Body body) {
    private static final int PART = 8 << 20;
    private static final int CLIENTS = 8;
    private static final Duration UNLIMITED = Duration.ofDays(1);
    /** A mixed load has one large object among this many, as a backup program writes a pack and then its small files. */
    private static final int MIX = 32;
    private static final Body PACK = new Body(16 << 20);

    /** What one client has read, and how long each request waited for its first byte. */
    record Read(long bytes, Latencies firstBytes) {}

    static LineObjects of(Workload kind, Size size) {
        long total = kind == Workload.SMALL || kind.isB2() || kind.isAzure() ? size.bytes() / 4 : size.bytes();
        long each = switch (kind) {
            case LARGE, PARTS, B2_LARGE, AZURE_LARGE -> total;
            case ENCRYPTED, COMPRESSIBLE -> Math.min(total, 64 << 20);
            case MEDIUM, B2_MEDIUM, AZURE_MEDIUM -> Math.min(total, 4 << 20);
            case SMALL, MIXED -> 100 << 10;
        };
        if (kind == Workload.MIXED) {
            return new LineObjects(kind, MIX * Math.max(1, total / (PACK.size() + (MIX - 1) * each)), new Body(each));
        }
        return new LineObjects(kind, total / each, kind == Workload.COMPRESSIBLE ? Body.text(each) : new Body(each));
    }

    long bytes() {
        return count * body.size() + (kind == Workload.MIXED ? count / MIX * (PACK.size() - body.size()) : 0);
    }

    private Body bodyOf(long number) {
        return kind == Workload.MIXED && number % MIX == 0 ? PACK : body;
    }

    String title() {
        if (kind == Workload.MIXED) {
            return "mixed (%d x %s, %d x %s)".formatted(count / MIX, new Size(PACK.size()), count - count / MIX,
                    new Size(body.size()));
        }
        return "%s (%d x %s)".formatted(kind.name().toLowerCase(Locale.ROOT), count, new Size(body.size()));
    }

    /** Creates the bucket and fills it. */
    void put(S3Load bucket) throws IOException, InterruptedException {
        bucket.createBucket();
        fill(bucket);
    }

    void fill(S3Load bucket) throws IOException, InterruptedException {
        forAll("PUT", () -> kind == Workload.PARTS ? bucket.putsInParts(body, PART) : bucket.putsOf(this::bodyOf));
    }

    void verify(S3Load bucket) throws IOException, InterruptedException {
        forAll("verification", () -> bucket.getsOf(this::bodyOf));
    }

    private void forAll(String what, Load.Clients clients) throws IOException, InterruptedException {
        if (new Load(what, CLIENTS, count, UNLIMITED, OptionalLong.empty()).run(clients).operations() != count) {
            throw new IOException(what + " of " + title() + " failed; the errors are above");
        }
    }

    /** Reads in order with one request at a time, each for at most {@code range} bytes, up to either limit. */
    Read get(S3Load bucket, long range, long maxBytes, Duration time) throws IOException {
        long begun = System.nanoTime();
        Latencies firstBytes = new Latencies();
        long done = 0;
        try (S3Connection connection = new S3Connection(bucket.endpoint(), bucket.credentials())) {
            while (done < Math.min(bytes(), maxBytes) && System.nanoTime() - begun < time.toNanos()) {
                long offset = done % body.size();
                long length = Math.min(range, body.size() - offset);
                bucket.get(connection, body, done / body.size(), offset, length, firstBytes);
                done += length;
            }
        }
        return new Read(done, firstBytes);
    }

    void write(Path folder) throws IOException {
        for (long number = 0; number < count; number++) {
            body.write(number, folder.resolve(S3Load.key(number)));
        }
    }

    void verify(Path folder) throws IOException {
        Read _ = read(folder, UNLIMITED);
    }

    /** Reads the files in order, as {@code cat} does, until the time is over. */
    Read read(Path folder, Duration time) throws IOException {
        long begun = System.nanoTime();
        Latencies firstBytes = new Latencies();
        ByteBuffer buffer = ByteBuffer.allocateDirect(128 << 10);
        for (long number = 0; number < count; number++) {
            Path path = folder.resolve(S3Load.key(number));
            long opened = System.nanoTime();
            long offset = 0;
            try (FileChannel file = FileChannel.open(path)) {
                while (file.read(buffer.clear()) > 0) {
                    if (offset == 0) {
                        firstBytes.record(System.nanoTime() - opened);
                    }
                    if (!body.matches(number, offset, buffer.flip())) {
                        throw new IOException(path + " has other bytes near offset " + offset);
                    }
                    offset += buffer.remaining();
                    if (System.nanoTime() - begun > time.toNanos()) {
                        return new Read(number * body.size() + offset, firstBytes);
                    }
                }
            }
            if (offset != body.size()) {
                throw new IOException(path + " has " + offset + " bytes instead of " + body.size());
            }
        }
        return new Read(bytes(), firstBytes);
    }
}
