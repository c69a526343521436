package io.spillway.system.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.S3Exception;

import static org.assertj.core.api.Assertions.assertThat;

/** What S3 clients did to a few contended keys, and when. */
final class History {
    private static final String ABSENT = "-";
    /** Keys change, so that the last write of every period must survive to the end. */
    private static final long PERIOD = Duration.ofSeconds(2).toNanos();

    private final long begun = System.nanoTime();
    private final AtomicLong values = new AtomicLong();
    private final Queue<Access> accesses = new ConcurrentLinkedQueue<>();
    private final Queue<String> wrongAnswers = new ConcurrentLinkedQueue<>();

    /** A failed write never returns, since it may take effect at any later time. */
    private record Access(String bucket, String key, String kind, String value, long called, long returned) {
        boolean answered() {
            return returned != Long.MAX_VALUE;
        }
    }

    long now() {
        return System.nanoTime() - begun;
    }

    /** Every other value is too large to be inline. */
    private static byte[] body(String value) {
        return (value + " ").repeat(Long.parseLong(value) % 2 == 0 ? 1 : 5000).getBytes(StandardCharsets.US_ASCII);
    }

    /** Makes one request, and returns whether it was answered. */
    boolean act(Bucket client, String bucket, Random random) {
        String key = now() / PERIOD + "-" + random.nextInt(2);
        int choice = random.nextInt(10);
        if (choice < 5) {
            return read(client, bucket, key);
        }
        String value = choice == 5 ? ABSENT : Long.toString(values.incrementAndGet());
        long called = now();
        try {
            if (value.equals(ABSENT)) {
                client.delete(key);
            } else {
                client.put(key, body(value));
            }
            return accesses.add(new Access(bucket, key, "write", value, called, now()));
        } catch (SdkException e) {
            accesses.add(new Access(bucket, key, "write", value, called, Long.MAX_VALUE));
            return failed(e);
        }
    }

    private boolean read(Bucket client, String bucket, String key) {
        long called = now();
        try {
            Optional<byte[]> body = client.read(key);
            String value = body.map(bytes -> new String(bytes, StandardCharsets.US_ASCII).split(" ", 2)[0])
                    .orElse(ABSENT);
            if (body.isPresent() && !(value.matches("\\d+") && Arrays.equals(body.get(), body(value)))) {
                wrongAnswers.add(bucket + "/" + key + " has wrong bytes");
            }
            return accesses.add(new Access(bucket, key, "read", value, called, now()));
        } catch (SdkException e) {
            return failed(e);
        }
    }

    private boolean failed(SdkException failure) {
        if (failure instanceof S3Exception refused && refused.statusCode() < 500) {
            wrongAnswers.add(refused.toString());
        }
        return false;
    }

    long bucketsWrittenSince(long time) {
        return accesses.stream()
                .filter(access -> access.called > time && access.answered() && access.kind.equals("write"))
                .map(Access::bucket).distinct().count();
    }

    void readAll(Bucket client, String bucket) throws IOException {
        for (String key : accesses.stream().filter(access -> access.bucket.equals(bucket)).map(Access::key).distinct()
                .toList()) {
            Poll.awaitThat("a read of " + bucket + "/" + key, Duration.ofMinutes(1), () -> read(client, bucket, key));
        }
    }

    /** Leaves out the failed PUTs that nobody saw: they explain no read, and would only widen the search. */
    void write(Path file) throws IOException {
        assertThat(wrongAnswers).isEmpty();
        Set<String> seen = accesses.stream().filter(Access::answered).map(Access::value).collect(Collectors.toSet());
        Files.write(file,
                accesses.stream().filter(access -> seen.contains(access.value)).map(access -> "%s/%s %s %s %d %d"
                        .formatted(access.bucket, access.key, access.kind, access.value, access.called,
                                access.returned))
                        .toList());
        System.out.println(accesses.stream().filter(Access::answered).count() + " requests were answered");
    }
}
