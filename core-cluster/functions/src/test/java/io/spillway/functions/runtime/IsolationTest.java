package io.spillway.functions.runtime;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.Deployment.Limits;
import io.spillway.functions.api.Invocation;
import io.spillway.functions.api.Outcome;
import io.spillway.functions.api.Outcome.Status;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.spillway.functions.runtime.RuntimeFixture.event;
import static org.assertj.core.api.Assertions.assertThat;

/** A faulty function fails alone. */
class IsolationTest {
    /** The first byte of the input selects the behaviour. At address 0 is an iovec of one byte, at 8 of 32 KiB, at 16 of 2 GiB. */
    private static final byte[] FAULTY = RuntimeFixture
            .wat("""
                    (module
                      (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
                      (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
                      (import "wasi_snapshot_preview1" "poll_oneoff" (func $poll (param i32 i32 i32 i32) (result i32)))
                      (memory 1) (table 1 funcref) (global $calls (mut i32) (i32.const 0))
                      (data (i32.const 0) "\\40\\00\\00\\00\\01\\00\\00\\00\\00\\10\\00\\00\\00\\80\\00\\00\\40\\00\\00\\00\\f0\\ff\\ff\\7f")
                      (func $is (param i32) (result i32) (i32.eq (i32.load8_u (i32.const 64)) (local.get 0)))
                      (func $in (param i32) (drop (call $read (i32.const 0) (local.get 0) (i32.const 1) (i32.const 68))))
                      (func $out (param i32 i32) (drop (call $write (local.get 0) (local.get 1) (i32.const 1) (i32.const 68))))
                      (func $recurse (call $recurse))
                      (func $recurseWithCalls (call $in (i32.const 0)) (call $recurseWithCalls))
                      (func (export "handle") (result i32)
                        (global.set $calls (i32.add (global.get $calls) (i32.const 1)))
                        (call $in (i32.const 0))
                        (if (call $is (i32.const 1)) (then (loop (br_if 0 (i32.const 1)))))
                        (if (call $is (i32.const 2)) (then (loop (br_table 0 0 (i32.const 1)))))
                        (if (call $is (i32.const 3)) (then (call $recurse)))
                        (if (call $is (i32.const 4)) (then (call $recurseWithCalls)))
                        (if (call $is (i32.const 5)) (then (loop (br_if 0 (i32.gt_s (memory.grow (i32.const 16)) (i32.const 0)))) unreachable))
                        (if (call $is (i32.const 6)) (then (return (table.grow 0 (ref.null func) (i32.const 9000000)))))
                        (if (call $is (i32.const 7)) (then (i64.store (i32.const 152) (i64.const -1))
                          (drop (call $poll (i32.const 128) (i32.const 256) (i32.const 1) (i32.const 68)))))
                        (if (call $is (i32.const 8)) (then (loop (call $out (i32.const 1) (i32.const 8)) (br 0))))
                        (if (call $is (i32.const 9)) (then (i32.store (i32.const 4100) (i32.const 10))
                          (loop (call $out (i32.const 2) (i32.const 8)) (br 0))))
                        (if (call $is (i32.const 10)) (then (call $in (i32.const 16))))
                        (if (call $is (i32.const 11)) (then (drop (i32.load (i32.const 70000)))))
                        (if (call $is (i32.const 12)) (then (drop (memory.grow (i32.const 64)))))
                        (i32.store8 (i32.const 64) (global.get $calls))
                        (call $out (i32.const 1) (i32.const 0))
                        (i32.const 0)))
                    """);
    private static final byte HEALTHY = 0;
    private static final byte LOOP = 1;
    private static final byte GROW_FOREVER = 5;
    private static final byte GROW_4_MIB = 12;
    private static final Invocation GET = event("Get", "a");

    @AutoClose
    private final RuntimeFixture node = new RuntimeFixture(8 << 20);

    private Deployment deploy(String account) {
        return node.deploy(account, FAULTY, RuntimeFixture.LIMITS, Map.of());
    }

    @ParameterizedTest
    @ValueSource(bytes = {1, 2, 7, 9})
    void loopsAndSleepsTimeOut(byte behaviour) {
        Outcome outcome = node.invoke(
                node.deploy("a", FAULTY, new Limits(1 << 20, Duration.ofMillis(100), 1), Map.of()), GET, behaviour);

        assertThat(outcome.reason()).contains("timeout of 100 ms");
        assertThat(String.join("", outcome.log())).hasSizeLessThan(20_000);
    }

    @ParameterizedTest
    @CsvSource({"3, call stack", "4, call stack", "5, memory limit", "6, code -1", "8, output limit",
            "10, outside its memory", "11, out of bounds"})
    void aFaultDiscardsTheWarmInstance(byte behaviour, String reason) {
        Deployment function = node.deploy("a", FAULTY, new Limits(2 << 20, Duration.ofMinutes(1), 1 << 20), Map.of());
        node.invoke(function, GET, HEALTHY);
        node.invoke(function, GET, HEALTHY);
        assertThat(node.output.toByteArray()).containsExactly(2);

        Outcome outcome = node.invoke(function, GET, behaviour);

        assertThat(outcome.status()).isEqualTo(Status.FAILED);
        assertThat(outcome.reason()).contains(reason);
        node.invoke(function, GET, HEALTHY);
        assertThat(node.output.toByteArray()).containsExactly(1);
    }

    @Test
    void theBudgetEvictsIdleInstancesAndDefersBesideBusyOnes() {
        assertThat(node.invoke(deploy("a"), GET, GROW_FOREVER).reason()).contains("6 MiB of memory that this node has");
        for (String account : List.of("a", "b", "c")) {
            assertThat(node.invoke(deploy(account), GET, GROW_4_MIB).reason()).isEmpty();
        }
        List<Status> meanwhile = new ArrayList<>();

        node.runtime.invoke(deploy("a"), GET, new ByteArrayInputStream(new byte[]{GROW_4_MIB}), new OutputStream() {
            @Override
            public void write(int ignored) {
                meanwhile.add(node.invoke(deploy("b"), GET, GROW_4_MIB).status());
                meanwhile.add(node.invoke(deploy("b"), GET, HEALTHY).status());
            }
        });

        assertThat(meanwhile).containsExactly(Status.DEFERRED, Status.SUCCEEDED);
    }

    @Test
    void aLoopingAccountLeavesSlotsAndCarriersToOthersAndEndsAtShutdown() throws Exception {
        Deployment looping = deploy("a");
        Semaphore started = new Semaphore(0);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Outcome>> loops = Stream.generate(() -> threads.submit(() -> node.runtime.invoke(looping, GET,
                    new ByteArrayInputStream(new byte[]{LOOP}) {
                        @Override
                        public int read(byte[] target) throws IOException {
                            started.release();
                            return super.read(target);
                        }
                    }, OutputStream.nullOutputStream()))).limit(8).toList();
            assertThat(started.tryAcquire(2, 1, TimeUnit.MINUTES)).isTrue();

            assertThat(threads.submit(() -> node.invoke(deploy("b"), GET, HEALTHY)).get().reason()).isEmpty();
            assertThat(started.availablePermits()).isZero();
            node.close();
            for (Future<Outcome> loop : loops) {
                assertThat(loop.get().status()).isEqualTo(Status.DEFERRED);
            }
        }
    }
}
