package io.spillway.bench.cloud;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * A TCP relay on loopback that simulates one WAN link, shared by all routes. One thread moves all bytes through direct
 * buffers, because it competes for CPU with the measured servers.
 */
public final class LongLine implements AutoCloseable {
    private static final int BUFFER = 128 << 10;
    private static final int MIN_READ_BYTES = 4 << 10;
    /** Fixed, so that the kernel does not hide megabytes in each connection. */
    private static final int SOCKET_BUFFER = 256 << 10;
    /** Bytes are read this long before their turn, so that the line stays full while the thread waits for a core. */
    private static final long LEAD = Duration.ofMillis(15).toNanos();
    private static final List<ByteBuffer> METHODS = Stream.of("GET /", "PUT /", "HEAD /", "POST /", "DELETE /")
            .map(StandardCharsets.US_ASCII::encode).toList();

    private static final Pattern LISTING = Pattern.compile("GET /[^/? ]+/?\\?");

    /** The rates are bytes per second in each direction. */
    public record Shape(Duration roundTrip, double connectionRate, double totalRate) {
        public static final Shape NONE = new Shape(Duration.ZERO, Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY);

        /** What one connection must have in flight to reach its rate. */
        private long window() {
            double rate = Math.min(connectionRate, totalRate);
            return 2L * BUFFER + (Double.isInfinite(rate) ? 0 : (long) (rate * (oneWay() + 2 * LEAD) / 1e9));
        }

        private long oneWay() {
            return roundTrip.toNanos() / 2;
        }
    }

    /** HTTP requests, new connections, and the bytes to and from the servers. */
    public record Traffic(long requests, long connections, long up, long down) {
        public Traffic since(Traffic before) {
            return new Traffic(requests - before.requests, connections - before.connections, up - before.up,
                    down - before.down);
        }
    }

    private static final class Direction {
        final AtomicLong bytes = new AtomicLong();
        long busyUntil;
    }

    private record Route(ServerSocketChannel listener, Supplier<URI> server) {}

    /** @param used a buffer that is free once these bytes are delivered */
    private record Segment(ByteBuffer bytes, long due, @Nullable ByteBuffer used) {}

    private final Selector selector = Selector.open();
    private final List<Connection> open = new ArrayList<>();
    private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();
    private final Direction up = new Direction();
    private final Direction down = new Direction();
    private final AtomicLong requests = new AtomicLong();
    private final Map<String, Long> kinds = new ConcurrentHashMap<>();
    private final AtomicLong connections = new AtomicLong();
    private final long origin = System.nanoTime();
    private volatile Shape shape = Shape.NONE;
    private volatile long shapedAt;
    private volatile boolean printsRequests;
    private volatile boolean closed;

    /** Starts without delay or limit. */
    public LongLine() throws IOException {
        Thread.ofPlatform().daemon().name("long line").start(this::run);
    }

    /** Applies to open connections too. */
    public void shape(Shape next) {
        shapedAt = now();
        shape = next;
    }

    /** Returns the address at which the server is reached across the line. */
    public URI to(Supplier<URI> server) throws IOException {
        return to(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), server);
    }

    /** Makes the server reachable across the line at a given address. */
    public URI to(InetSocketAddress address, Supplier<URI> server) throws IOException {
        ServerSocketChannel listener = ServerSocketChannel.open()
                .setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BUFFER)
                .bind(address, 1024);
        listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT, new Route(listener, server));
        selector.wakeup();
        return URI.create("http://" + address.getAddress().getHostAddress() + ":" + listener.socket().getLocalPort());
    }

    public Traffic traffic() {
        return new Traffic(requests.get(), connections.get(), up.bytes.get(), down.bytes.get());
    }

    /** The requests so far by method. A GET of a bucket, which is a listing, counts as {@code LIST}. */
    public Map<String, Long> requestsByKind() {
        return Map.copyOf(kinds);
    }

    /** Prints each request that crosses the long line, with the seconds since the line became long. */
    public void printRequests() {
        printsRequests = true;
    }

    private static String firstLine(ByteBuffer request) {
        return StandardCharsets.US_ASCII.decode(request.slice(0, Math.min(request.limit(), 200))).toString().lines()
                .findFirst().orElseThrow();
    }

    private static String kindOf(ByteBuffer request) {
        String start = firstLine(request);
        return LISTING.matcher(start).lookingAt() ? "LIST" : start.substring(0, start.indexOf(' '));
    }

    private long now() {
        return System.nanoTime() - origin;
    }

    private void run() {
        try (selector) {
            while (!closed) {
                long next = Long.MAX_VALUE;
                for (Connection connection : open) {
                    next = Math.min(next, connection.advance(now()));
                }
                open.removeIf(connection -> !connection.out.key.isValid());
                selector.select(this::ready, Math.clamp(Math.ceilDiv(next - now(), 1_000_000), 1, 1000));
            }
            for (SelectionKey key : selector.keys()) {
                key.channel().close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void ready(SelectionKey key) {
        if (key.attachment() instanceof Pipe pipe) {
            pipe.readable |= key.isReadable();
        } else if (key.attachment() instanceof Route route) {
            try {
                accept(route);
            } catch (IOException e) {
                System.err.println("the line cannot connect to " + route.server().get() + ": " + e);
            }
        }
    }

    private void accept(Route route) throws IOException {
        SocketChannel client = route.listener().accept();
        if (client != null) {
            URI server = route.server().get();
            try {
                open.add(new Connection(client,
                        SocketChannel.open(new InetSocketAddress(server.getHost(), server.getPort()))));
                connections.incrementAndGet();
            } catch (IOException e) {
                client.close();
                throw e;
            }
        }
    }

    private final class Connection {
        final Pipe out;
        final Pipe back;

        Connection(SocketChannel client, SocketChannel server) throws IOException {
            // The handshake takes a round trip before the first byte can leave.
            out = new Pipe(client, server, up, now() + shape.roundTrip().toNanos());
            back = new Pipe(server, client, down, 0);
        }

        /** Moves what is due, and returns when more will be. */
        long advance(long now) throws IOException {
            out.advance(now);
            back.advance(now);
            if (back.broken || back.finished) {
                out.close();
                back.close();
                return Long.MAX_VALUE;
            }
            return Math.min(out.await(now, back), back.await(now, out));
        }
    }

    /** One direction of a connection. */
    private final class Pipe {
        final SelectionKey key;
        boolean readable;
        /** The receiver is gone. */
        boolean broken;
        /** The receiver has had the end of the stream. */
        boolean finished;
        private final SocketChannel from;
        private final SocketChannel to;
        private final Direction direction;
        private final Queue<Segment> inFlight = new ArrayDeque<>();
        private ByteBuffer buffer = buffer();
        private long queued;
        private long busyUntil;
        private boolean ended;

        Pipe(SocketChannel from, SocketChannel to, Direction direction, long notBefore) throws IOException {
            this.from = from;
            this.to = to;
            this.direction = direction;
            busyUntil = notBefore;
            key = from.setOption(StandardSocketOptions.TCP_NODELAY, true)
                    .setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BUFFER)
                    .setOption(StandardSocketOptions.SO_SNDBUF, SOCKET_BUFFER).configureBlocking(false)
                    .register(selector, 0, this);
        }

        void advance(long now) {
            while (readable && hasRoom() && busyUntil - LEAD <= now) {
                read(now);
            }
            try {
                deliver(now);
            } catch (IOException _) {
                broken = true;
            }
        }

        private boolean hasRoom() {
            return !ended && !broken && queued < shape.window();
        }

        private void read(long now) {
            // A turn is a millisecond of the line, so that connections share it evenly.
            int turn = Math.clamp((long) (shape.totalRate() / 1000), MIN_READ_BYTES, buffer.remaining());
            ByteBuffer bytes = buffer.slice(buffer.position(), turn);
            try {
                ended = from.read(bytes) < 0;
            } catch (IOException _) {
                ended = true;
            }
            readable = !bytes.hasRemaining();
            int count = bytes.flip().remaining();
            if (count == 0) {
                return;
            }
            if (direction.equals(up) && METHODS.stream().anyMatch(method -> method.mismatch(bytes) == method.limit())) {
                requests.incrementAndGet();
                kinds.merge(kindOf(bytes), 1L, Long::sum);
                if (printsRequests && !shape.equals(Shape.NONE)) {
                    System.err.printf("%7.3f %s%n", (now - shapedAt) / 1e9, firstLine(bytes));
                }
            }
            direction.bytes.addAndGet(count);
            direction.busyUntil = Math.max(direction.busyUntil, now) + (long) (count * 1e9 / shape.totalRate());
            busyUntil = Math.max(direction.busyUntil,
                    Math.max(busyUntil, now) + (long) (count * 1e9 / shape.connectionRate()));
            boolean full = buffer.position(buffer.position() + count).remaining() < MIN_READ_BYTES;
            inFlight.add(new Segment(bytes, busyUntil + shape.oneWay(), full ? buffer : null));
            queued += count;
            if (full) {
                buffer = buffer();
            }
        }

        private boolean isDue(long now) {
            return !broken && !inFlight.isEmpty() && inFlight.element().due() <= now;
        }

        private void deliver(long now) throws IOException {
            while (isDue(now)) {
                ByteBuffer bytes = inFlight.element().bytes();
                queued -= to.write(bytes);
                if (bytes.hasRemaining()) {
                    return;
                }
                recycle(inFlight.remove());
            }
            if (ended && !finished && inFlight.isEmpty()) {
                finished = true;
                to.shutdownOutput();
            }
        }

        /** Selects the events of the sender's socket, and returns when this pipe has work without one. */
        long await(long now, Pipe opposite) {
            boolean early = busyUntil - LEAD > now;
            key.interestOps((hasRoom() && !early ? SelectionKey.OP_READ : 0)
                    | (opposite.isDue(now) ? SelectionKey.OP_WRITE : 0));
            return Math.min(hasRoom() && early ? busyUntil - LEAD : Long.MAX_VALUE,
                    broken || inFlight.isEmpty() || isDue(now) ? Long.MAX_VALUE : inFlight.element().due());
        }

        void close() throws IOException {
            from.close();
            inFlight.forEach(LongLine.this::recycle);
            free.push(buffer);
        }
    }

    private ByteBuffer buffer() {
        return free.isEmpty() ? ByteBuffer.allocateDirect(BUFFER) : free.pop().clear();
    }

    private void recycle(Segment segment) {
        if (segment.used() != null) {
            free.push(segment.used());
        }
    }

    @Override
    public void close() {
        closed = true;
        selector.wakeup();
    }
}
