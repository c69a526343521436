package io.spillway.demo;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;

import io.spillway.demo.ObjectReader.MissingObjectException;
import io.spillway.demo.ObjectReader.ObjectName;

/** A client that creates and overwrites objects until the node fails, and notes when each write was acknowledged. */
final class JournalLoad implements AutoCloseable {
    /** Too large to be stored inline, so that a metadata backup does not hold the bytes. */
    private static final int SIZE = 12 << 10;
    private static final int WRITES_PER_KEY = 3;
    /** How many writes make the load worth comparing. */
    private static final int WARM_UP = 30;
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final String bucket;
    /** The index is the write's number. Read only after the writer has ended. */
    private final List<Instant> acknowledgementTimes = new ArrayList<>();
    private Optional<Thread> writer = Optional.empty();
    private volatile Optional<DemoException> failure = Optional.empty();
    private volatile boolean stopped;

    JournalLoad(String bucket) {
        this.bucket = bucket;
    }

    /** Returns pseudorandom bytes seeded by the number. */
    static byte[] randomBytes(int number) {
        byte[] bytes = new byte[SIZE];
        new SplittableRandom(number).nextBytes(bytes);
        return bytes;
    }

    /** Returns a moment before which some writes were acknowledged. */
    Instant start(S3Connection s3) throws DemoException {
        while (acknowledgementTimes.size() < WARM_UP) {
            write(s3);
        }
        writer = Optional.of(Thread.ofVirtual().start(() -> {
            try {
                while (!stopped) {
                    write(s3);
                    LockSupport.parkNanos(PAUSE.toNanos());
                }
            } catch (DemoException e) {
                failure = Optional.of(e);
            }
        }));
        return Instant.now();
    }

    private void write(S3Connection s3) throws DemoException {
        s3.put(objectNameOfWrite(acknowledgementTimes.size()), randomBytes(acknowledgementTimes.size()));
        acknowledgementTimes.add(Instant.now());
    }

    private ObjectName objectNameOfWrite(int write) {
        return new ObjectName(bucket, "load/%05d".formatted(write / WRITES_PER_KEY));
    }

    void requireRunning() throws DemoException {
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    /** Each key must hold its last write that was acknowledged before the point, or a later acknowledged one. */
    String verify(ObjectReader reader, Instant point) throws DemoException, IOException {
        int before = (int) acknowledgementTimes.stream().takeWhile(point::isAfter).count();
        for (int first = 0; first < before; first += WRITES_PER_KEY) {
            int end = first + WRITES_PER_KEY;
            List<Fingerprint> allowed = new ArrayList<>();
            for (int write = Math.min(end, before) - 1; write < Math.min(end, acknowledgementTimes.size()); write++) {
                allowed.add(Fingerprint.of(new ByteArrayInputStream(randomBytes(write)), SIZE));
            }
            try {
                if (!allowed.contains(reader.readWhole(objectNameOfWrite(first), SIZE))) {
                    throw new DemoException(
                            objectNameOfWrite(first) + " lacks a write from before the recovery point " + point);
                }
            } catch (MissingObjectException e) {
                throw new DemoException(
                        objectNameOfWrite(first) + " was written before the recovery point " + point
                                + ", and is missing",
                        e);
            }
        }
        return ("Recovery point: %s\n%,d writes were acknowledged before it: 0 lost\n"
                + "%,d writes followed in the next %.1f s; protection does not cover them").formatted(point, before,
                        acknowledgementTimes.size() - before,
                        Math.max(0, Duration.between(point, acknowledgementTimes.getLast()).toMillis()) / 1000.0);
    }

    @Override
    public void close() throws DemoException {
        stopped = true;
        try {
            if (writer.isPresent()) {
                writer.get().join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DemoException("the demo was interrupted", e);
        }
    }
}
