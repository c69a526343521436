package io.spillway.bench;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The operations of the load on one bucket of an S3 endpoint. Objects are named by number, in order. */
record S3Load(URI endpoint, Credentials credentials, String bucket) {
    private static final Pattern NEXT = Pattern.compile("<NextContinuationToken>([^<]*)</NextContinuationToken>");
    /** The interval is short relative to the measured times, but adds no noticeable load. */
    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration ARRIVAL = Duration.ofMinutes(2);
    private static final Pattern KEY = Pattern.compile("<Key>");

    private S3Connection connect() {
        return new S3Connection(endpoint, credentials);
    }

    private String path(long number) {
        return "/" + bucket + "/" + key(number);
    }

    static String key(long number) {
        return "object-%010d".formatted(number);
    }

    void createBucket() throws IOException {
        createBucket("");
    }

    /** @param headers as {@link RequestSigner#head} takes them */
    private void createBucket(String headers) throws IOException {
        try (S3Connection connection = connect()) {
            expect(200, connection.put("/" + bucket, "", headers, 0, _ -> ByteBuffer.allocate(0)));
        }
    }

    /** Makes the bucket, whose objects are then kept by this storage policy. */
    void createBucketAs(String storagePolicy) throws IOException {
        createBucket("x-spillway-storage-policy:" + storagePolicy + "\r\n");
    }

    Load.Client puts(Body body) {
        return puts(body, Long.MAX_VALUE);
    }

    /** Returns a PUT client whose objects differ in size. */
    Load.Client putsOf(LongFunction<Body> bodies) {
        S3Connection connection = connect();
        return client(connection, number -> {
            Body body = bodies.apply(number);
            expect(200, connection.put(path(number), body.size(), offset -> body.piece(number, offset)));
            return body.size();
        });
    }

    /** Returns a client that reads and compares what {@link #putsOf} has written. */
    Load.Client getsOf(LongFunction<Body> bodies) {
        S3Connection connection = connect();
        return client(connection, number -> {
            Body body = bodies.apply(number);
            expect(200, body.size(), connection.get(path(number), "", verifyingSink(body, number)));
            return body.size();
        });
    }

    /** Returns a PUT client that cycles through {@code keys} keys. */
    Load.Client puts(Body body, long keys) {
        return puts(connect(), 200, body, keys);
    }

    Load.Client puts(S3Connection connection, int status, Body body, long keys) {
        return client(connection, number -> {
            expect(status, connection.put(path(number % keys), body.size(), offset -> body.piece(number, offset)));
            return body.size();
        });
    }

    /** @param part a multiple of 1 MiB */
    Load.Client putsInParts(Body body, long part) {
        S3Connection connection = connect();
        return client(connection, number -> {
            StringBuilder answer = new StringBuilder();
            S3Connection.Sink text = (_, piece) -> answer.append(StandardCharsets.UTF_8.decode(piece));
            expect(200, connection.post(path(number), "uploads=", "", text));
            String upload = "&uploadId=" + URLEncoder.encode(last("UploadId", answer), StandardCharsets.UTF_8);
            StringBuilder parts = new StringBuilder("<CompleteMultipartUpload>");
            for (int done = 0; done * part < body.size(); done++) {
                long start = done * part;
                expect(200, connection.put(path(number), "partNumber=" + (done + 1) + upload,
                        Math.min(part, body.size() - start), offset -> body.piece(number, start + offset)));
                expect(200, connection.get(path(number), "part-number-marker=" + done + upload, text));
                parts.append("<Part><PartNumber>%d</PartNumber><ETag>%s</ETag></Part>".formatted(done + 1,
                        last("ETag", answer)));
            }
            expect(200, connection.post(path(number), upload.substring(1), parts + "</CompleteMultipartUpload>", text));
            return body.size();
        });
    }

    private static String last(String element, StringBuilder xml) {
        return xml.substring(xml.lastIndexOf("<" + element + ">") + element.length() + 2,
                xml.lastIndexOf("</" + element + ">"));
    }

    /** Reads an object or a range of it, compares every byte, and records the time to the first. */
    void get(S3Connection connection, Body body, long object, long offset, long length, Latencies firstBytes)
            throws IOException {
        long asked = System.nanoTime();
        S3Connection.Sink sink = (at, piece) -> {
            if (at == 0) {
                firstBytes.record(System.nanoTime() - asked);
            }
            verifyingSink(body, object).accept(offset + at, piece);
        };
        if (length == body.size()) {
            expect(200, length, connection.get(path(object), "", sink));
        } else {
            expect(206, length, connection.getRange(path(object), offset, length, sink));
        }
    }

    /** Reads object {@code number % stored} and compares every byte. */
    Load.Client gets(Body body, long stored) {
        return gets(connect(), body, stored);
    }

    Load.Client gets(S3Connection connection, Body body, long stored) {
        return client(connection, number -> {
            long object = number % stored;
            expect(200, body.size(), connection.get(path(object), "", verifyingSink(body, object)));
            return body.size();
        });
    }

    private S3Connection.Sink verifyingSink(Body body, long object) {
        return (offset, piece) -> {
            if (!body.matches(object, offset, piece)) {
                throw new IOException(path(object) + " was answered with other bytes near offset " + offset);
            }
        };
    }

    /** Each operation lists the whole bucket, page by page, and fails unless it sees this many keys. */
    Load.Client listings(long keys) {
        S3Connection connection = connect();
        return client(connection, _ -> {
            long seen = listAll(connection);
            if (seen != keys) {
                throw new IOException("the listing has " + seen + " keys instead of " + keys);
            }
            return 0;
        });
    }

    /** Each operation lists 1,000 keys from a random starting key. */
    Load.Client pages(long keys) {
        S3Connection connection = connect();
        return client(connection, _ -> {
            expect(200, connection.get("/" + bucket, "list-type=2&max-keys=1000&start-after=object-%010d"
                    .formatted(ThreadLocalRandom.current().nextLong(keys - 1000)), (_, _) -> {}));
            return 0;
        });
    }

    /**
     * Each operation puts the body at the path that its number gives; a bucket's own path and an empty body create the
     * bucket.
     */
    Load.Client puts(Body body, LongFunction<String> afterBucket) {
        S3Connection connection = connect();
        return client(connection, number -> {
            expect(200, connection.put("/" + bucket + afterBucket.apply(number), body.size(),
                    offset -> body.piece(number, offset)));
            return body.size();
        });
    }

    /** Each operation deletes the object that its number maps to. */
    Load.Client deletes(LongUnaryOperator object) {
        S3Connection connection = connect();
        return client(connection, number -> {
            expect(204, connection.delete(path(object.applyAsLong(number))));
            return 0;
        });
    }

    private long listAll(S3Connection connection) throws IOException {
        long keys = 0;
        Optional<String> token = Optional.of("");
        while (token.isPresent()) {
            String page = page(connection, token.get());
            keys += KEY.matcher(page).results().count();
            Matcher next = NEXT.matcher(page);
            token = next.find() ? Optional.of(next.group(1).replace("&amp;", "&")) : Optional.empty();
        }
        return keys;
    }

    private String page(S3Connection connection, String token) throws IOException {
        String continuation = token.isEmpty()
                ? ""
                : "continuation-token=" + URLEncoder.encode(token, StandardCharsets.UTF_8).replace("+", "%20") + "&";
        ByteArrayOutputStream page = new ByteArrayOutputStream();
        expect(200, connection.get("/" + bucket, continuation + "list-type=2&max-keys=1000",
                (_, piece) -> Channels.newChannel(page).write(piece)));
        return page.toString(StandardCharsets.UTF_8);
    }

    private static void expect(int status, long length, S3Connection.Answer answer) throws IOException {
        expect(status, answer);
        if (answer.length() != length) {
            throw new IOException("answered with " + answer.length() + " bytes instead of " + length);
        }
    }

    private static void expect(int status, S3Connection.Answer answer) throws IOException {
        if (answer.status() != status) {
            throw new IOException("answered " + answer.status() + " instead of " + status + ": " + answer.error());
        }
    }

    /** Returns this bucket at another endpoint with the same credentials. */
    S3Load at(URI other) {
        return new S3Load(other, credentials, bucket);
    }

    /** Each operation puts an object, and polls another site until it arrives. */
    Load.Client arrivals(S3Load there, Body body) {
        S3Connection here = connect();
        S3Connection other = there.connect();
        return client(here, number -> {
            expect(200, here.put(path(number), body.size(), offset -> body.piece(number, offset)));
            long end = System.nanoTime() + ARRIVAL.toNanos();
            while (other.get(path(number), "", (_, _) -> {}).status() != 200) {
                if (System.nanoTime() - end > 0) {
                    throw new IOException(path(number) + " has not arrived within " + ARRIVAL.toSeconds() + " s");
                }
                LockSupport.parkNanos(POLL.toNanos());
            }
            return body.size();
        });
    }

    /**
     * Returns when the bucket has so many objects. Objects come in the order of their names, so the last one is asked
     * for first.
     */
    void awaitAll(long objects) throws IOException {
        awaitObject(objects - 1);
        try (S3Connection connection = connect()) {
            while (listAll(connection) < objects) {
                LockSupport.parkNanos(POLL.toNanos());
            }
        }
    }

    /** Returns when a GET of the object has succeeded. */
    void awaitObject(long number) throws IOException {
        try (S3Connection connection = connect()) {
            while (connection.getBeginning(path(number), 1, (_, _) -> {}).status() != 206) {
                LockSupport.parkNanos(POLL.toNanos());
            }
        }
    }

    /** Returns an object's bytes, as soon as the server no longer answers 503. */
    byte[] awaitBytes(String key) throws IOException {
        var bytes = new ByteArrayOutputStream();
        repeatWhileUnavailable(connection -> connection.get("/" + bucket + "/" + key, "",
                (_, piece) -> Channels.newChannel(bytes).write(piece)));
        return bytes.toByteArray();
    }

    /** Returns when the bucket has taken an empty object. */
    void awaitWritable() throws IOException {
        repeatWhileUnavailable(connection -> connection.put("/" + bucket + "/written", 0, _ -> ByteBuffer.allocate(0)));
    }

    private interface Request {
        S3Connection.Answer send(S3Connection connection) throws IOException;
    }

    private void repeatWhileUnavailable(Request request) throws IOException {
        while (true) {
            try (S3Connection connection = connect()) {
                S3Connection.Answer answer = request.send(connection);
                if (answer.status() != 503) {
                    expect(200, answer);
                    return;
                }
            }
            LockSupport.parkNanos(5 * POLL.toNanos());
        }
    }

    private interface Operation {
        long run(long number) throws IOException;
    }

    private static Load.Client client(S3Connection connection, Operation operation) {
        return new Load.Client() {
            @Override
            public long run(long number) throws IOException {
                try {
                    return operation.run(number);
                } catch (IOException e) {
                    connection.close();
                    throw e;
                }
            }

            @Override
            public void close() throws IOException {
                connection.close();
            }
        };
    }
}
