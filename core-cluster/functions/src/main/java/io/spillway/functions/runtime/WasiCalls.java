package io.spillway.functions.runtime;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import io.spillway.functions.api.Outcome.Status;
import io.spillway.functions.sandbox.Abort;
import io.spillway.functions.sandbox.Guest;
import io.spillway.functions.sandbox.HostCall;
/**
 * WASI preview 1 without files and sockets: standard streams, environment, clocks and random bytes. Chicory's
 * implementation is not used, because it allocates buffers of whatever size a guest names.
 */
final class WasiCalls {
    private static final int BADF = 8;
    private static final int INVAL = 28;
    private static final int NOTSUP = 58;
    private static final int SPIPE = 70;
    private static final long RIGHT_READ = 1 << 1;
    private static final long RIGHT_WRITE = 1 << 6;
    private static final int MAX_VECTORS = 1024;
    private static final int SUBSCRIPTION = 48;
    private static final int EVENT = 32;
    /** Clocks are coarse, which hinders timing attacks on the node. */
    private static final long RESOLUTION = 100_000;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Run run;
    private final Guest guest;
    private final InputStream input;
    private final OutputStream output;
    private final ByteArrayOutputStream errorLine = new ByteArrayOutputStream();

    WasiCalls(Run run, Guest guest, InputStream input, OutputStream output) {
        this.run = run;
        this.guest = guest;
        this.input = input;
        this.output = output;
    }

    /** Returns an errno. */
    int serve(HostCall call, long[] args) throws IOException, InterruptedException {
        return switch (call) {
            case ARGS_SIZES_GET -> sizes(List.of(run.function.id().name()), args[0], args[1]);
            case ARGS_GET -> strings(List.of(run.function.id().name()), args[0], args[1]);
            case ENVIRON_SIZES_GET -> sizes(environment(), args[0], args[1]);
            case ENVIRON_GET -> strings(environment(), args[0], args[1]);
            case CLOCK_RES_GET -> put(args[1], struct(8).putLong(RESOLUTION));
            case CLOCK_TIME_GET -> put(args[2], struct(8).putLong(now(args[0])));
            case RANDOM_GET -> random(guest.span(args[0], args[1]));
            case POLL_ONEOFF -> poll(args[0], args[1], (int) args[2], args[3]);
            case FD_READ -> args[0] == 0 ? putInt(args[3], read(vectors(args[1], args[2]))) : BADF;
            case FD_WRITE ->
                args[0] == 1 || args[0] == 2 ? putInt(args[3], write(args[0], vectors(args[1], args[2]))) : BADF;
            case FD_FDSTAT_GET ->
                isOpen(args[0]) ? put(args[1], struct(24).putLong(8, args[0] == 0 ? RIGHT_READ : RIGHT_WRITE)) : BADF;
            case FD_FILESTAT_GET -> isOpen(args[0]) ? put(args[1], struct(64)) : BADF;
            case FD_CLOSE -> isOpen(args[0]) ? 0 : BADF;
            case FD_SEEK -> isOpen(args[0]) ? SPIPE : BADF;
            case FD_PRESTAT_GET -> BADF;
            case SCHED_YIELD -> 0;
            case PROC_EXIT -> throw exit((int) args[0]);
            default -> NOTSUP;
        };
    }

    Abort exit(int code) {
        flush();
        return code == 0
                ? new Abort(Status.SUCCEEDED, "")
                : Abort.failed("the function exited with code " + code
                        + (run.log.last().isEmpty() ? "" : ": " + run.log.last()));
    }

    /** Logs an unfinished line of standard error. */
    void flush() {
        if (errorLine.size() > 0) {
            run.log.add(errorLine.toString(StandardCharsets.UTF_8));
            errorLine.reset();
        }
    }

    private static boolean isOpen(long descriptor) {
        return descriptor >= 0 && descriptor <= 2;
    }

    private List<String> environment() {
        Map<String, String> variables = new TreeMap<>(run.function.environment());
        // A reactor reads its environment once, so it would see a stale event.
        if (!guest.isReusable()) {
            variables.put("SPILLWAY_EVENT", run.invocation.event());
            run.invocation.object().ifPresent(object -> {
                variables.put("SPILLWAY_BUCKET", object.container().localName());
                variables.put("SPILLWAY_KEY", object.key().value());
            });
        }
        return variables.entrySet().stream().map(Object::toString).toList();
    }

    private int sizes(List<String> strings, long count, long bytes) {
        putInt(count, strings.size());
        return putInt(bytes, strings.stream().mapToInt(text -> text.getBytes(StandardCharsets.UTF_8).length + 1).sum());
    }

    private int strings(List<String> strings, long pointers, long buffer) {
        long next = buffer;
        for (int index = 0; index < strings.size(); index++) {
            byte[] bytes = (strings.get(index) + '\0').getBytes(StandardCharsets.UTF_8);
            putInt(pointers + 4L * index, (int) next);
            put(next, ByteBuffer.wrap(bytes));
            next += bytes.length;
        }
        return 0;
    }

    private static long now(long clock) {
        return clock == 0
                ? TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis())
                : System.nanoTime() / RESOLUTION * RESOLUTION;
    }

    private int random(Guest.Span target) {
        if (target.length() > Run.CHUNK) {
            return INVAL;
        }
        byte[] bytes = new byte[target.length()];
        RANDOM.nextBytes(bytes);
        target.put(0, bytes, bytes.length);
        return 0;
    }

    /** Reports the subscription that is due first. Streams are always ready. */
    private int poll(long subscriptions, long events, int count, long reported) throws InterruptedException {
        if (count <= 0 || count > MAX_VECTORS) {
            return INVAL;
        }
        ByteBuffer event = struct(EVENT);
        long shortest = Long.MAX_VALUE;
        for (long index = 0; index < count; index++) {
            ByteBuffer subscription = get(subscriptions + index * SUBSCRIPTION, SUBSCRIPTION);
            byte type = subscription.get(8);
            long timeout = subscription.getLong(24) < 0 ? Long.MAX_VALUE : subscription.getLong(24);
            boolean absolute = (subscription.get(40) & 1) != 0;
            long wait = type != 0 ? 0 : absolute ? timeout - now(subscription.getInt(16)) : timeout;
            if (wait <= shortest) {
                shortest = wait;
                event.putLong(0, subscription.getLong(0)).put(10, type);
            }
        }
        if (shortest >= run.remaining().toNanos()) {
            throw run.timedOut();
        }
        TimeUnit.NANOSECONDS.sleep(shortest);
        put(events, event);
        return putInt(reported, 1);
    }

    private List<Guest.Span> vectors(long address, long count) {
        List<Guest.Span> spans = new ArrayList<>();
        for (long index = 0; index < Math.min(count, MAX_VECTORS); index++) {
            ByteBuffer vector = get(address + 8 * index, 8);
            if (vector.getInt(4) != 0) {
                spans.add(guest.span(vector.getInt(0), vector.getInt(4)));
            }
        }
        return spans;
    }

    private int read(List<Guest.Span> targets) throws IOException {
        if (targets.isEmpty()) {
            return 0;
        }
        byte[] bytes = new byte[Math.min(targets.getFirst().length(), Run.CHUNK)];
        int count = Math.max(0, input.read(bytes));
        targets.getFirst().put(0, bytes, count);
        run.readBytes += count;
        return count;
    }

    /** A short write, as to a pipe, bounds the work of one call. */
    private int write(long descriptor, List<Guest.Span> sources) throws IOException {
        int written = 0;
        for (Guest.Span source : sources) {
            byte[] bytes = source.get(0, Run.CHUNK - written);
            written += bytes.length;
            if (descriptor == 1) {
                run.chargeOutput(bytes.length);
                output.write(bytes);
            } else {
                log(bytes);
            }
        }
        return written;
    }

    private void log(byte[] bytes) {
        for (byte one : bytes) {
            if (one == '\n') {
                flush();
            } else if (errorLine.size() < Run.MAX_LINE) {
                errorLine.write(one);
            }
        }
    }

    private static ByteBuffer struct(int size) {
        return ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    }

    private ByteBuffer get(long address, int size) {
        return struct(size).put(guest.span(address, size).get(0, size));
    }

    private int putInt(long address, int value) {
        return put(address, struct(4).putInt(value));
    }

    private int put(long address, ByteBuffer struct) {
        byte[] bytes = new byte[struct.capacity()];
        struct.get(0, bytes);
        guest.span(address, bytes.length).put(0, bytes, bytes.length);
        return 0;
    }
}
