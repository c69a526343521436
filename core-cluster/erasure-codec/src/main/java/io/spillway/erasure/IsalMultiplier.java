package io.spillway.erasure;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.lang.ref.Reference;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

/** Calls the system's ISA-L, which picks the widest instructions of the processor. */
@SuppressWarnings("restricted") // the launcher enables native access
final class IsalMultiplier implements Multiplier {
    /** ISA-L's ec_init_tables writes this many bytes for each coefficient. */
    private static final long TABLE_BYTES = 32;
    private static final SymbolLookup ISAL_SYMBOL_LOOKUP = SymbolLookup.libraryLookup("libisal.so.2", Arena.global());
    private static final MethodHandle INIT_TABLES = Linker.nativeLinker().downcallHandle(
            ISAL_SYMBOL_LOOKUP.findOrThrow("ec_init_tables"),
            FunctionDescriptor.ofVoid(JAVA_INT, JAVA_INT, ADDRESS, ADDRESS));
    private static final MethodHandle ENCODE = Linker.nativeLinker().downcallHandle(
            ISAL_SYMBOL_LOOKUP.findOrThrow("ec_encode_data"),
            FunctionDescriptor.ofVoid(JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, ADDRESS, ADDRESS));

    private final MemorySegment tables;

    IsalMultiplier(int[][] matrix) {
        int columns = matrix[0].length;
        byte[] coefficients = new byte[matrix.length * columns];
        for (int i = 0; i < coefficients.length; i++) {
            coefficients[i] = (byte) matrix[i / columns][i % columns];
        }
        tables = Arena.ofAuto().allocate(TABLE_BYTES * coefficients.length, TABLE_BYTES);
        try (Arena arena = Arena.ofConfined()) {
            INIT_TABLES.invokeExact(columns, matrix.length, arena.allocateFrom(JAVA_BYTE, coefficients), tables);
        } catch (Throwable e) {
            throw new IllegalStateException("The call of ISA-L's ec_init_tables failed", e);
        }
    }

    @Override
    public void multiply(MemorySegment[] inputs, MemorySegment[] outputs) {
        try (Arena arena = Arena.ofConfined()) {
            ENCODE.invokeExact((int) inputs[0].byteSize(), inputs.length, outputs.length, tables,
                    pointers(arena, inputs), pointers(arena, outputs));
        } catch (Throwable e) {
            throw new IllegalStateException("The call of ISA-L's ec_encode_data failed", e);
        } finally {
            // Raw pointers do not keep the buffers alive.
            Reference.reachabilityFence(inputs);
            Reference.reachabilityFence(outputs);
        }
    }

    private static MemorySegment pointers(Arena arena, MemorySegment[] cells) {
        MemorySegment pointers = arena.allocate(ADDRESS, cells.length);
        for (int i = 0; i < cells.length; i++) {
            pointers.setAtIndex(ADDRESS, i, cells[i]);
        }
        return pointers;
    }
}
