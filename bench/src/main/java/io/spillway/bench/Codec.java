package io.spillway.bench;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

import io.spillway.bench.Measurement.Figure;
import io.spillway.erasure.Backend;
import io.spillway.erasure.ReedSolomon;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

/** The erasure codec's back ends on one thread, beside bare calls of ISA-L on the same buffers. */
final class Codec implements Scenario {
    private static final int CELL = 256 << 10;
    /** The contenders take short turns, so that all meet the same noise. */
    private static final Duration TURN = Duration.ofMillis(20);
    private static final int TURNS = 15;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    @Override
    public void round(Report report) {
        measure(report, 2, 1);
        measure(report, 4, 2);
        measure(report, 6, 3);
    }

    private static void measure(Report report, int data, int parity) {
        try (Arena arena = Arena.ofConfined()) {
            ByteBuffer[] cells = new ByteBuffer[data + parity];
            byte[] bytes = new byte[CELL];
            for (int i = 0; i < cells.length; i++) {
                new Random(i).nextBytes(bytes);
                cells[i] = ByteBuffer.allocateDirect(CELL).put(0, bytes);
            }
            BitSet present = new BitSet();
            present.set(1, cells.length);
            Map<String, Runnable> contenders = new LinkedHashMap<>();
            if (Backend.ISAL.isAvailable()) {
                contenders.put("encode, ISA-L alone", bareIsal(arena, cells, data, parity));
            }
            Stream.of(Backend.values()).filter(Backend::isAvailable).forEach(backend -> {
                var code = new ReedSolomon(data, parity, backend);
                contenders.put("encode, " + backend, () -> code.encode(cells, CELL));
                contenders.put("decode one cell, " + backend, () -> code.reconstruct(cells, present, 0, CELL));
            });
            Map<String, List<Double>> rates = new LinkedHashMap<>();
            for (int turn = 0; turn < TURNS; turn++) {
                contenders.forEach((name, stripe) -> rates.computeIfAbsent(name, _ -> new ArrayList<>())
                        .add(stripesPerNanosecond(stripe)));
            }
            rates.forEach((name, turns) -> report.add(new Figure(data + "+" + parity + " " + name, "GB per CPU second",
                    turns.stream().sorted().toList().get(TURNS / 2) * data * CELL)));
        }
    }

    private static double stripesPerNanosecond(Runnable stripe) {
        long cpu = THREADS.getCurrentThreadCpuTime();
        long end = System.nanoTime() + TURN.toNanos();
        double stripes = 0;
        do {
            stripe.run();
            stripes++;
        } while (System.nanoTime() - end < 0);
        return stripes / (THREADS.getCurrentThreadCpuTime() - cpu);
    }

    /** Prepares the tables and pointers once, as a C program would. */
    private static Runnable bareIsal(Arena arena, ByteBuffer[] cells, int data, int parity) {
        MemorySegment matrix = arena.allocate((long) cells.length * data);
        MemorySegment tables = arena.allocate(32L * data * parity, 32);
        MemorySegment pointers = arena.allocate(ADDRESS, cells.length);
        for (int i = 0; i < cells.length; i++) {
            pointers.setAtIndex(ADDRESS, i, MemorySegment.ofBuffer(cells[i]));
        }
        bind("gf_gen_cauchy1_matrix", matrix, cells.length, data).run();
        bind("ec_init_tables", data, parity, matrix.asSlice((long) data * data), tables).run();
        return bind("ec_encode_data", CELL, data, parity, tables, pointers,
                pointers.asSlice(data * ADDRESS.byteSize()));
    }

    @SuppressWarnings("restricted") // run.sh enables native access
    private static Runnable bind(String function, Object... arguments) {
        MethodHandle handle = Linker.nativeLinker().downcallHandle(
                SymbolLookup.libraryLookup("libisal.so.2", Arena.global()).findOrThrow(function),
                FunctionDescriptor
                        .ofVoid(Stream.of(arguments).map(argument -> argument instanceof Integer ? JAVA_INT : ADDRESS)
                                .toArray(MemoryLayout[]::new)));
        return MethodHandleProxies.asInterfaceInstance(Runnable.class,
                MethodHandles.insertArguments(handle, 0, arguments));
    }
}
