package io.spillway.cluster.link;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

import org.jspecify.annotations.Nullable;

/** HTTP/1.1 of the calling side, as far as nodes speak it with each other. */
final class Connection {
    static final int CONTINUE = 100;
    /** One record of TLS. */
    private static final int BUFFER = 16 << 10;
    private static final int LONGEST_LINE = 16 << 10;
    /** No node starts again in this time. */
    private static final long MOMENT = Duration.ofMillis(500).toNanos();

    private final Socket socket;
    private final Wire wire;
    private final Runnable whenClosed;
    private final InputStream in;
    private final OutputStream out;
    private long idleSince;
    private boolean isWhole;
    private boolean hasHeard;
    private boolean hasUploaded;

    /**
     * @param socket with TLS, over the wire
     * @param whenClosed run at least once
     */
    Connection(Socket socket, Wire wire, Runnable whenClosed) throws IOException {
        this.wire = wire;
        this.whenClosed = whenClosed;
        this.socket = socket;
        this.in = new BufferedInputStream(socket.getInputStream(), BUFFER);
        this.out = new BufferedOutputStream(socket.getOutputStream(), BUFFER);
    }

    /**
     * The socket below TLS, which sends each record of 16 KiB by itself. That would be a system call here and two threads that wake up on
     * the other node, so the records of an upload are gathered.
     */
    static final class Wire extends Socket {
        /** Four records. There may be a thousand connections. */
        private static final int GATHERED = 66 << 10;

        private volatile boolean gathers;
        private @Nullable OutputStream out;

        @Override
        public OutputStream getOutputStream() throws IOException {
            if (out == null) {
                out = new BufferedOutputStream(super.getOutputStream(), GATHERED) {
                    @Override
                    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // the superclass takes its lock
                    public void flush() throws IOException {
                        if (!gathers) {
                            super.flush();
                        }
                    }
                };
            }
            return out;
        }
    }

    /** @param length of the body, or -1 if it comes in chunks */
    record Head(int status, long length) {}

    void send(String method, String path, byte[] body, Duration patience) throws IOException {
        begin(patience);
        line(method + " " + path + " HTTP/1.1");
        line("Host: spillway");
        line("Content-Length: " + body.length);
        line("");
        out.write(body);
        out.flush();
    }

    /** Of a body that comes in parts, when it is wanted. */
    void ask(String path, Duration patience) throws IOException {
        beginUpload(path, patience);
        line("Expect: 100-continue");
        line("");
        out.flush();
    }

    /** Of a body that follows at once. It leaves with the body's first bytes. */
    void announce(String path, Duration patience) throws IOException {
        beginUpload(path, patience);
        line("");
    }

    private void beginUpload(String path, Duration patience) throws IOException {
        begin(patience);
        line("PUT " + path + " HTTP/1.1");
        line("Host: spillway");
        line("Transfer-Encoding: chunked");
    }

    private void begin(Duration patience) throws IOException {
        isWhole = false;
        hasHeard = false;
        hasUploaded = false;
        socket.setSoTimeout(Math.toIntExact(patience.toMillis()));
    }

    void sendPart(byte[] bytes, int from, int length) throws IOException {
        if (length > 0) {
            wire.gathers = true;
            line(Integer.toHexString(length));
            out.write(bytes, from, length);
            line("");
        }
    }

    void sendEnd(String trailer, String value) throws IOException {
        wire.gathers = false;
        line("0");
        line(trailer + ": " + value);
        line("");
        out.flush();
    }

    private void line(String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.ISO_8859_1));
        out.write('\r');
        out.write('\n');
    }

    Head head() throws IOException {
        String status = readLine();
        String[] words = status.split(" ", 3);
        if (words.length < 2 || !words[0].startsWith("HTTP/1.")) {
            throw new IOException("no answer of a node: " + status);
        }
        hasHeard = true;
        long length = 0;
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            int colon = line.indexOf(':');
            String name = line.substring(0, Math.max(colon, 0));
            String value = line.substring(colon + 1).strip();
            if (name.equalsIgnoreCase("content-length")) {
                length = Long.parseLong(value);
            } else if (name.equalsIgnoreCase("transfer-encoding")) {
                length = -1;
            }
        }
        return new Head(Integer.parseInt(words[1]), length);
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0 || line.length() > LONGEST_LINE) {
                throw new EOFException("the other node has hung up");
            }
            if (next != '\r') {
                line.append((char) next);
            }
        }
        return line.toString();
    }

    InputStream body(Head head) {
        isWhole = head.length == 0;
        return new Body(head.length);
    }

    /** Whether anything has come since the last request. */
    boolean hasHeard() {
        return hasHeard;
    }

    void uploaded() {
        hasUploaded = true;
    }

    /** Whether its last call was an upload that the other node took a moment ago. */
    boolean hasJustUploaded() {
        return hasUploaded && System.nanoTime() - idleSince < MOMENT;
    }

    /** Whether the last answer was read to its end. */
    boolean isReusable() {
        idleSince = System.nanoTime();
        return isWhole && !socket.isClosed();
    }

    long idleSince() {
        return idleSince;
    }

    void close() {
        whenClosed.run();
        try {
            socket.close();
        } catch (IOException _) {
            // It is given up, whatever it says to that.
        }
    }

    private final class Body extends InputStream {
        private final boolean isChunked;
        /** Of the body, or of the chunk that is being read. */
        private long left;

        Body(long length) {
            this.isChunked = length < 0;
            this.left = Math.max(length, 0);
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            if (isWhole) {
                return -1;
            }
            if (isChunked && left == 0 && !nextChunk()) {
                return -1;
            }
            int read = in.read(into, from, (int) Math.min(length, left));
            if (read < 0) {
                throw new EOFException("the other node broke its answer off");
            }
            left -= read;
            if (left == 0) {
                if (isChunked) {
                    String _ = readLine();
                } else {
                    isWhole = true;
                }
            }
            return read;
        }

        private boolean nextChunk() throws IOException {
            left = Long.parseLong(readLine(), 16);
            if (left == 0) {
                String _ = readLine();
                isWhole = true;
            }
            return left > 0;
        }
    }
}
