package io.spillway.functions.runtime;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.YearMonth;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.functions.api.Invocation;
import io.spillway.functions.api.Outcome.Status;
import io.spillway.functions.api.UsageSource;
import io.spillway.functions.sandbox.Abort;
import io.spillway.functions.sandbox.Guest;
import io.spillway.functions.sandbox.HostCall;
import io.spillway.functions.sandbox.Scheduler;
import org.jspecify.annotations.Nullable;

/** Serves the host calls of one invocation, as docs/internals/formats/function-abi.md defines them. */
final class HostCalls implements Scheduler.Host {
    private static final int NOT_FOUND = -1;
    private static final int DENIED = -2;
    private static final int INVALID = -3;
    private static final int FAILED = -4;
    private static final int MAX_ARGUMENTS = 32 * 1024;
    private static final byte[] NOTHING = {};

    private final Run run;
    private final InstancePool.Lease lease;
    private final WasiCalls wasi;
    private final ObjectCalls objects;
    private final UsageSource usage;
    private final List<String> allowedHosts;
    private final byte[] event;
    private byte[] result = NOTHING;
    private boolean outOfMemory;

    HostCalls(Run run, InstancePool.Lease lease, WasiCalls wasi, ObjectCalls objects, UsageSource usage,
            List<String> allowedHosts) {
        this.run = run;
        this.lease = lease;
        this.wasi = wasi;
        this.objects = objects;
        this.usage = usage;
        this.allowedHosts = allowedHosts;
        Invocation invocation = run.invocation;
        Form form = new Form().with("event", invocation.event()).with("time", invocation.time())
                .with("account", run.function.id().account()).withGroup("param.", invocation.parameters())
                .withGroup("env.", run.function.environment());
        invocation.object()
                .ifPresent(object -> form.with("bucket", object.container()).with("key", object.key().value())
                        .with("size", invocation.size()));
        event = form.bytes();
    }

    @Override
    public byte[] event() {
        return event;
    }

    @Override
    public byte[] result() {
        return result;
    }

    @Override
    public void throttled(long nanos) {
        run.throttled(nanos);
    }

    /** Whether memory.grow was refused, which explains a later trap. */
    boolean ranOutOfMemory() {
        return outOfMemory;
    }

    @Override
    public int serve(HostCall call, long[] arguments) throws InterruptedException {
        run.checkTime();
        if (call == HostCall.GROW) {
            return grow((int) arguments[0]);
        }
        if (call.isWasi()) {
            try {
                return wasi.serve(call, arguments);
            } catch (IOException e) {
                throw Abort.failed("the function's input or output failed: " + e.getMessage());
            }
        }
        result = NOTHING;
        Form args = new Form();
        try {
            Guest.Span form = lease.guest.span(arguments[0], arguments[1]);
            if (form.length() > MAX_ARGUMENTS) {
                throw new IllegalArgumentException("the arguments are longer than " + new DataSize(MAX_ARGUMENTS));
            }
            args = Form.parse(form.text(MAX_ARGUMENTS));
            return dispatch(call, args, lease.guest.span(arguments[2], arguments[3]));
        } catch (ObjectStoreException e) {
            return error(call, args, e);
        } catch (IllegalArgumentException | DateTimeException e) {
            return error(INVALID, e.getMessage());
        } catch (IOException e) {
            return error(e instanceof HttpCall.Forbidden ? DENIED : FAILED, e.getMessage());
        }
    }

    private int dispatch(HostCall call, Form args, Guest.Span buffer) throws ObjectStoreException, IOException {
        switch (call) {
            case READ_OBJECT -> {
                return objects.read(args, buffer);
            }
            case HTTP_REQUEST -> {
                // The request, the response and a copy of it.
                lease.ensureReserved(3L * HttpCall.MAX_BODY);
                return new HttpCall(run, allowedHosts, args).send(buffer, body -> result = body);
            }
            case STAT_OBJECT -> result = objects.stat(args).bytes();
            case LIST_OBJECTS -> result = lines(objects.list(args));
            case GET_USAGE -> result = lines(usage(YearMonth.parse(args.require("month"))));
            case WRITE_OBJECT -> objects.write(args, buffer);
            case TAG_OBJECT -> objects.tag(args);
            case LOG_LINE -> run.log.add(buffer.text(Run.MAX_LINE));
            case SET_CONTENT_TYPE ->
                run.contentType = Optional.of(Form.header("content-type", buffer.text(Run.MAX_LINE)));
            case REJECT -> throw new Abort(Status.REJECTED, buffer.text(Run.MAX_LINE));
            default -> throw new IllegalStateException(call.name());
        }
        return 0;
    }

    private int grow(int pages) {
        if (!lease.guest.canGrow(pages)) {
            outOfMemory = true;
            return -1;
        }
        lease.ensureReserved((long) pages * Guest.PAGE + result.length);
        return lease.guest.grow(pages);
    }

    /** The default account is the operator's, and sees all accounts. */
    private Stream<Form> usage(YearMonth month) throws ObjectStoreException {
        AccountName viewer = run.function.id().account();
        return usage.of(month).stream()
                .filter(line -> viewer.equals(line.account().namespace().account(AccountName.DEFAULT.value()))
                        || viewer.equals(line.account()))
                .map(line -> new Form().with("account", line.account()).with("place", line.place())
                        .with("policy", line.policy())
                        .with("bytes", line.bytes()).with("byte-months", Math.round(line.byteMonths()))
                        .with("reads", line.reads()).with("writes", line.writes())
                        .with("received-bytes", line.receivedBytes())
                        .with("sent-bytes", line.sentBytes()).with("currency", line.currency())
                        .with("cost", money(line.cost())).with("monthly-cost", money(line.monthlyCost())));
    }

    private static String money(OptionalDouble amount) {
        return amount.isEmpty() ? "" : String.format(Locale.ROOT, "%.6f", amount.getAsDouble());
    }

    private byte[] lines(Stream<Form> records) {
        var text = new ByteArrayOutputStream();
        records.forEach(form -> {
            text.writeBytes(form.bytes());
            text.write('\n');
            lease.ensureReserved(3L * text.size());
        });
        return text.toByteArray();
    }

    /** An outage is not the function's failure, so the guest never sees it. */
    static boolean isOutage(ObjectStoreException e) {
        return (e instanceof ObjectStoreException.Unavailable && !(e instanceof ObjectStoreException.Shredded))
                || e instanceof ObjectStoreException.OutcomeUnknown
                || e instanceof ObjectStoreException.InsufficientStorage;
    }

    private int error(HostCall call, Form args, ObjectStoreException e) {
        if (isOutage(e)) {
            throw Abort.deferred(e.clientMessage());
        }
        if (e instanceof ObjectStoreException.AccessDenied || e instanceof ObjectStoreException.BeyondKeyRights) {
            return error(DENIED,
                    "access denied to " + call.name().toLowerCase(Locale.ROOT) + " on " + args.get("bucket", "") + "/"
                            + args.get("key", args.get("prefix", ""))
                            + "; deploy the function with a --role that allows it, and check the bucket policy");
        }
        boolean missing = e instanceof ObjectStoreException.NoSuchKey || e instanceof ObjectStoreException.NoSuchVersion
                || e instanceof ObjectStoreException.IsDeleteMarker;
        return error(missing ? NOT_FOUND : FAILED, e.clientMessage());
    }

    private int error(int code, @Nullable String message) {
        run.checkTime();
        result = String.valueOf(message).getBytes(StandardCharsets.UTF_8);
        return code;
    }
}
