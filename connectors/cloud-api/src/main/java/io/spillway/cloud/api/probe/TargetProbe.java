package io.spillway.cloud.api.probe;

import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.timeout.TimeLimitedCloudStore;

/**
 * Tries a target: looks at its settings, puts an object of its own, asks for it, reads a range, lists it, sees that a
 * condition is kept, and removes it by its exact name. Nothing else in the target is touched or read. What the probe
 * has put it removes, also after a failure; a process that dies meanwhile leaves one object of {@value #BYTES} bytes
 * under {@code spillway-probe/}. A target that hangs ends the probe after half a minute.
 */
public final class TargetProbe {
    /** Large enough for a range read, and too small to cost anything. */
    static final int BYTES = 4096;
    /** The prefix of probe objects, which lies outside every cluster's own prefix. */
    private static final CloudKey FOLDER = new CloudKey("spillway-probe");

    private final CloudStore store;
    private final LongSupplier nanos;
    private final ProbeTimeout timeout;

    public TargetProbe(CloudStore store) {
        this(store, System::nanoTime, new ProbeTimeout());
    }

    TargetProbe(CloudStore store, LongSupplier nanos, ProbeTimeout timeout) {
        this.store = store;
        this.nanos = nanos;
        this.timeout = timeout;
    }

    /** How much a probe tries. */
    public enum Depth {
        /** Tests with one small object. */
        BASIC,
        /** Also tests every other operation, bounded only by the connector's timeouts. */
        FULL
    }

    /**
     * Runs a probe and reports each step as it ends. Probes use unique keys, so they may run concurrently, even across
     * processes.
     */
    public ProbeReport run(Depth depth, Consumer<ProbeStep> listener) {
        ProbeRun run = newRun(listener);
        ProbeReport basic = run.run();
        return depth == Depth.FULL
                ? new FullProbe(store, FOLDER.child(UUID.randomUUID().toString()), run).runAfter(basic)
                : basic;
    }

    /**
     * Measures the line after a probe without failures, which has shown that the objects can be removed again. It sends
     * and fetches 256 MiB at most.
     *
     * @return the report with one more step
     */
    public ProbeReport measureLine(ProbeReport before, Consumer<ProbeStep> listener, Consumer<LineSpeed> measured) {
        ProbeRun run = newRun(listener);
        Optional<String> left = before.left();
        if (before.steps().stream().anyMatch(step -> step.outcome() instanceof ProbeStep.Failed) || left.isPresent()) {
            run.skip(ProbeStep.Action.LINE, "a step before it failed");
        } else {
            CloudKey folder = FOLDER.child(UUID.randomUUID().toString());
            CloudStore limited = new TimeLimitedCloudStore(store, timeout, timeout);
            LineProbe line = new LineProbe(limited, folder, nanos);
            Optional<LineSpeed> speed = run.step(ProbeStep.Action.LINE, line::measure, _ -> line.traffic());
            left = new FullProbe(limited, folder, run).cleanUp().or(() -> speed.isPresent()
                    ? Optional.empty()
                    : Optional.of("objects under \"" + folder + "/\" may still appear: remove them if they do"));
            speed.ifPresent(measured);
        }
        return new ProbeReport(before.target(), before.capabilities(), before.findings(),
                Stream.concat(before.steps().stream(), run.steps().stream()).toList(), left);
    }

    /**
     * Whether a probe wants this object stored in the class of packs, where a target keeps other objects in another
     * one.
     */
    public static boolean isInClassOfPacks(CloudKey key) {
        return key.value().startsWith(FOLDER + "/") && key.value().endsWith("/" + FullProbe.PACK_CLASS_KEY);
    }

    /** Tests only the operations that a read-only site needs. */
    public ProbeReport runReadOnly(Consumer<ProbeStep> listener) {
        return newRun(listener).runReadOnly();
    }

    private ProbeRun newRun(Consumer<ProbeStep> listener) {
        return new ProbeRun(new TimeLimitedCloudStore(store, timeout, timeout), nanos,
                FOLDER.child(UUID.randomUUID().toString()), listener);
    }
}
