package io.spillway.bench;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** One kept-alive connection to an S3 endpoint, used by one thread. Speaks just what the generator needs. */
final class S3Connection implements AutoCloseable {
    /** A piece of a large body that stays in a nearby cache until it is compared: memory is shared with the server. */
    private static final int BUFFER = 128 << 10;
    /** Request bytes are gathered up to this size for one system call. */
    private static final int WRITE_BATCH_BYTES = 256 << 10;
    /** Enough for the code and the message. */
    private static final int MAX_ERROR_BYTES = 500;

    private final InetSocketAddress address;
    private final Heads signer;
    private final ByteBuffer in = ByteBuffer.allocateDirect(BUFFER).limit(0);
    private Optional<SocketChannel> channel = Optional.empty();

    /**
     * A response whose body has been consumed.
     *
     * @param error the start of an error response's body, which is not passed to the sink
     */
    record Answer(int status, long length, String error) {}

    /** Takes the pieces of a body as they come; the buffer is good until it returns. */
    interface Sink {
        void accept(long offset, ByteBuffer piece) throws IOException;
    }

    /** Gives the pieces of a body. */
    interface Pieces {
        ByteBuffer at(long offset);
    }

    /** Writes the authenticated head of a request. */
    interface Heads {
        byte[] head(String method, String path, String query, long contentLength, String more);
    }

    S3Connection(URI endpoint, Credentials credentials) {
        this(endpoint, new RequestSigner(credentials, endpoint.getAuthority(), Clock.systemUTC())::head);
    }

    S3Connection(URI endpoint, Heads signer) {
        address = new InetSocketAddress(endpoint.getHost(), endpoint.getPort());
        this.signer = signer;
    }

    Answer put(String path, long length, Pieces body) throws IOException {
        return put(path, "", length, body);
    }

    Answer put(String path, String query, long length, Pieces body) throws IOException {
        return put(path, query, "", length, body);
    }

    /** @param headers each with its line end */
    Answer put(String path, String query, String headers, long length, Pieces body) throws IOException {
        SocketChannel socket = open();
        List<ByteBuffer> pieces = new ArrayList<>();
        pieces.add(ByteBuffer.wrap(signer.head("PUT", path, query, length, headers)));
        long sent = 0;
        do {
            long gathered = 0;
            while (sent < length && gathered < WRITE_BATCH_BYTES) {
                ByteBuffer piece = body.at(sent);
                pieces.add(piece);
                gathered += piece.remaining();
                sent += piece.remaining();
            }
            send(socket, pieces);
            pieces.clear();
        } while (sent < length);
        return readResponse(socket, (_, _) -> {});
    }

    Answer post(String path, String query, String document, Sink sink) throws IOException {
        SocketChannel socket = open();
        byte[] body = document.getBytes(StandardCharsets.UTF_8);
        byte[] head = signer.head("POST", path, query, body.length, "");
        send(socket, List.of(ByteBuffer.allocate(head.length + body.length).put(head).put(body).flip()));
        return readResponse(socket, sink);
    }

    private static void send(SocketChannel socket, List<ByteBuffer> pieces) throws IOException {
        ByteBuffer[] all = pieces.toArray(ByteBuffer[]::new);
        while (all[all.length - 1].hasRemaining()) {
            socket.write(all);
        }
    }

    Answer get(String path, String query, Sink sink) throws IOException {
        return send("GET", path, query, "", sink);
    }

    Answer delete(String path) throws IOException {
        return send("DELETE", path, "", "", (_, _) -> {});
    }

    /** Reads the first {@code length} bytes of an object. */
    Answer getBeginning(String path, long length, Sink sink) throws IOException {
        return getRange(path, 0, length, sink);
    }

    Answer getRange(String path, long offset, long length, Sink sink) throws IOException {
        return send("GET", path, "", "Range: bytes=" + offset + "-" + (offset + length - 1) + "\r\n", sink);
    }

    private Answer send(String method, String path, String query, String headers, Sink sink) throws IOException {
        SocketChannel socket = open();
        ByteBuffer head = ByteBuffer.wrap(signer.head(method, path, query, 0, headers));
        while (head.hasRemaining()) {
            socket.write(head);
        }
        return readResponse(socket, sink);
    }

    private SocketChannel open() throws IOException {
        if (channel.isPresent()) {
            return channel.get();
        }
        SocketChannel socket = SocketChannel.open(address);
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
        in.limit(0);
        channel = Optional.of(socket);
        return socket;
    }

    private Answer readResponse(SocketChannel socket, Sink sink) throws IOException {
        String[] head = head(socket).split("\r\n", -1);
        int status = Integer.parseInt(head[0].split(" ", 3)[1]);
        if (status == 100) {
            return readResponse(socket, sink);
        }
        boolean success = status / 100 == 2;
        StringBuilder error = new StringBuilder();
        Sink taker = success ? sink : (_, piece) -> error.append(beginning(piece));
        long length;
        if (header(head, "transfer-encoding").equals(Optional.of("chunked"))) {
            length = chunkedBody(socket, taker);
        } else {
            length = header(head, "content-length").map(Long::parseLong).orElse(0L);
            body(socket, 0, length, taker);
        }
        if (header(head, "connection").filter("close"::equalsIgnoreCase).isPresent()) {
            close();
        }
        return new Answer(status, length, error.toString());
    }

    private static String beginning(ByteBuffer piece) {
        return StandardCharsets.UTF_8.decode(piece.slice(0, Math.min(piece.limit(), MAX_ERROR_BYTES))).toString();
    }

    /** Status line and headers, without the empty line; on return the buffer stands at the body. */
    private String head(SocketChannel socket) throws IOException {
        StringBuilder head = new StringBuilder(512);
        for (String line = readLine(socket); !line.isEmpty(); line = readLine(socket)) {
            head.append(line).append("\r\n");
        }
        return head.toString();
    }

    private static Optional<String> header(String[] head, String name) {
        for (String line : head) {
            int colon = line.indexOf(':');
            if (colon == name.length() && line.substring(0, colon).toLowerCase(Locale.ROOT).equals(name)) {
                return Optional.of(line.substring(colon + 1).strip());
            }
        }
        return Optional.empty();
    }

    private void body(SocketChannel socket, long offset, long length, Sink sink) throws IOException {
        long done = 0;
        while (done < length) {
            if (!in.hasRemaining()) {
                fill(socket);
            }
            int count = (int) Math.min(in.remaining(), length - done);
            sink.accept(offset + done, in.slice(in.position(), count));
            in.position(in.position() + count);
            done += count;
        }
    }

    private long chunkedBody(SocketChannel socket, Sink sink) throws IOException {
        long offset = 0;
        while (true) {
            long size = Long.parseLong(readLine(socket), 16);
            body(socket, offset, size, sink);
            offset += size;
            readLine(socket);
            if (size == 0) {
                return offset;
            }
        }
    }

    private String readLine(SocketChannel socket) throws IOException {
        StringBuilder line = new StringBuilder();
        for (byte next = next(socket); next != '\n'; next = next(socket)) {
            if (next != '\r') {
                line.append((char) next);
            }
        }
        return line.toString();
    }

    private byte next(SocketChannel socket) throws IOException {
        if (!in.hasRemaining()) {
            fill(socket);
        }
        return in.get();
    }

    private void fill(SocketChannel socket) throws IOException {
        in.clear();
        int count = socket.read(in);
        in.flip();
        if (count < 0) {
            throw new EOFException("the server closed the connection in the middle of an answer");
        }
    }

    @Override
    public void close() throws IOException {
        Optional<SocketChannel> open = channel;
        channel = Optional.empty();
        if (open.isPresent()) {
            open.get().close();
        }
    }
}
