package io.spillway.demo;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The processes that the demo started. None outlives it: they end with {@link #close}, and at a signal too. */
final class Children implements AutoCloseable {
    /** A signal from the terminal reaches the children and us in any order. */
    private static final long SIGNAL_MILLIS = 2_000;

    private final Deque<ChildProcess> running = new ArrayDeque<>();
    private final List<String> javaOptions;
    private boolean closed;
    private volatile boolean signalReceived;
    private volatile boolean awaitingUserStop;

    private Children(List<String> javaOptions) {
        this.javaOptions = List.copyOf(javaOptions);
    }

    /** Creates a set of processes that end with this one. Its nodes get the given JVM options. */
    static Children withShutdownHook(List<String> javaOptions) {
        Children children = new Children(javaOptions);
        Runtime.getRuntime().addShutdownHook(new Thread(children::onShutdown, "end-children"));
        return children;
    }

    List<String> javaOptions() {
        return javaOptions;
    }

    /** @throws IOException if it cannot be started, or the demo is ending */
    synchronized ChildProcess start(ProcessBuilder command) throws IOException {
        if (closed) {
            throw new IOException("the demo is ending");
        }
        ChildProcess child = new ChildProcess(command.start());
        running.add(child);
        return child;
    }

    /** Blocks until the user stops the demo, which counts as success, or until the child exits. */
    void awaitExitOrSignal(ChildProcess child) throws InterruptedException {
        awaitingUserStop = true;
        child.process().waitFor();
        TimeUnit.MILLISECONDS.sleep(SIGNAL_MILLIS);
        awaitEndIfSignalled();
        awaitingUserStop = false;
    }

    /** Blocks forever after a signal, so that failures caused by the shutdown are not reported. */
    void awaitEndIfSignalled() throws InterruptedException {
        if (signalReceived) {
            new CountDownLatch(1).await();
        }
    }

    /** Stops all processes in reverse order. */
    @Override
    public synchronized void close() {
        closed = true;
        while (!running.isEmpty()) {
            running.removeLast().stop();
        }
    }

    /** Java would end with 130 or 143 after a signal, and the end of a demo that only stays up is no failure. */
    private void onShutdown() {
        signalReceived = true;
        try {
            close();
        } finally {
            if (awaitingUserStop) {
                Runtime.getRuntime().halt(0);
            }
        }
    }

    /** A process that the demo started. */
    static final class ChildProcess {
        /** The appliance gives its requests and moves some seconds to end. */
        private static final Duration TIMEOUT = Duration.ofSeconds(20);

        private final Process process;

        ChildProcess(Process process) {
            this.process = process;
        }

        Process process() {
            return process;
        }

        /** Sends SIGTERM, then SIGKILL after the timeout, and waits for the exit. */
        void stop() {
            process.destroy();
            try {
                if (!process.waitFor(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                    kill();
                }
            } catch (InterruptedException e) {
                process.destroyForcibly();
                Thread.currentThread().interrupt();
            }
        }

        /** Sends SIGKILL and waits for the exit. */
        void kill() throws InterruptedException {
            process.destroyForcibly().waitFor();
        }
    }
}
