package io.spillway.functions.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;

import io.spillway.cluster.api.text.DataSize;
import io.spillway.functions.api.Deployment.Limits;
import io.spillway.functions.api.FunctionException;
import io.spillway.functions.sandbox.Bytecode;
/** Refuses at deployment a module that could never run. None of its code is run. */
public final class ModuleCheck {
    public static final int MAX_BYTES = 16 << 20;
    private static final int MAGIC = 0x0061736d;
    private static final int CORE_VERSION = 0x01000000;
    /** One compiler process at a time. */
    private static final Semaphore COMPILER = new Semaphore(1, true);

    private ModuleCheck() {}

    public static void checkSize(long bytes) throws FunctionException {
        if (bytes > MAX_BYTES) {
            throw new FunctionException("the module is larger than " + new DataSize(MAX_BYTES)
                    + "; build it in release mode, without debug information");
        }
    }

    public static void check(byte[] wasm, Limits limits) throws FunctionException {
        checkSize(wasm.length);
        ByteBuffer header = ByteBuffer.wrap(wasm);
        if (wasm.length < Long.BYTES || header.getInt() != MAGIC) {
            throw new FunctionException(
                    "the file is not a WebAssembly module; give the .wasm file of a build for wasm32-wasip1");
        }
        if (header.getInt() != CORE_VERSION) {
            throw new FunctionException(
                    "the file is a WebAssembly component or of an unknown version; build it for wasm32-wasip1");
        }
        try {
            COMPILER.acquire();
            try {
                checkMemory(Bytecode.compile(wasm).initialMemory(), limits);
            } finally {
                COMPILER.release();
            }
        } catch (IOException e) {
            throw new FunctionException(compilerFailed(e));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new FunctionException("the node is stopping; try again");
        }
    }

    static void checkMemory(long initial, Limits limits) throws FunctionException {
        if (initial > limits.memoryBytes()) {
            throw new FunctionException(
                    "the module starts with " + new DataSize(initial) + " of memory, and its limit is "
                            + new DataSize(limits.memoryBytes()) + "; raise --memory, or link it with less");
        }
    }

    static String compilerFailed(IOException cause) {
        return "the node could not compile the module (" + cause.getMessage()
                + "); check its free memory and try again";
    }
}
