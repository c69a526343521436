package io.spillway.functions.sandbox;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.InflaterInputStream;

import com.dylibso.chicory.compiler.InterpreterFallback;
import com.dylibso.chicory.runtime.Instance;
import com.dylibso.chicory.runtime.Memory;
import com.dylibso.chicory.wasm.Parser;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.text.PrintableWriter;
import io.spillway.functions.api.FunctionException;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.commons.InstructionAdapter;

/** A module that a child process has checked and compiled to JVM classes. It is compressed, and not yet loaded. */
public final class Bytecode {
    private static final long HEAP = Runtime.getRuntime().maxMemory();
    /** Lets the first call reuse the check at deployment. Soft, because it is outside the memory budget. */
    private static final Cache<String, Bytecode> RECENT = Caffeine.newBuilder().softValues().maximumSize(32)
            .executor(Runnable::run).build();

    private final byte[] packed;
    private final long weight;
    private final long initialMemory;

    private Bytecode(byte[] packed) throws IOException {
        this.packed = packed;
        try (DataInputStream in = open()) {
            weight = in.readLong();
            initialMemory = (long) in.readInt() * Memory.PAGE_SIZE;
        }
    }

    /** @throws IOException if the compiler failed for a reason other than the module */
    public static Bytecode compile(byte[] wasm) throws FunctionException, IOException, InterruptedException {
        String digest = digest(wasm);
        Bytecode known = RECENT.getIfPresent(digest);
        if (known != null) {
            return known;
        }
        Process process = compiler().start();
        try {
            Bytecode compiled = onPlatformThread(() -> exchange(process, wasm));
            RECENT.put(digest, compiled);
            return compiled;
        } finally {
            process.destroyForcibly();
        }
    }

    public static Optional<Bytecode> cached(String sha256) {
        return Optional.ofNullable(RECENT.getIfPresent(sha256));
    }

    private static Bytecode exchange(Process process, byte[] wasm)
            throws FunctionException, IOException, InterruptedException {
        try (OutputStream out = process.getOutputStream()) {
            out.write(wasm);
        }
        byte[] result = process.getInputStream().readAllBytes();
        return switch (process.waitFor()) {
            case 0 -> new Bytecode(result);
            case CompilerMain.REFUSED ->
                throw new FunctionException(PrintableWriter.line(new String(result, StandardCharsets.UTF_8)));
            case CompilerMain.OUT_OF_MEMORY -> throw new FunctionException(
                    "the module is damaged, or needs too much memory to compile; build it again, optimised for size");
            case CompilerMain.TIMED_OUT -> throw new FunctionException("the module takes more than "
                    + CompilerMain.TIMEOUT_SECONDS + " seconds to compile; build it for size, or split it");
            default -> throw new IOException("the compiler exited with status " + process.exitValue());
        };
    }

    private static ProcessBuilder compiler() {
        String classPath = Stream.of(Parser.class, InterpreterFallback.class, Instance.class, ClassReader.class,
                InstructionAdapter.class, CompilerMain.class)
                .map(type -> Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()))
                        .toString())
                .collect(Collectors.joining(File.pathSeparator));
        ProcessBuilder compiler = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms32m", "-Xmx" + Math.clamp(HEAP >> 20, 128, 1024) + "m", "-XX:+ExitOnOutOfMemoryError",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Xlog:disable",
                "-Dcom.dylibso.chicory.wasm.Parser.DIGEST_ALGORITHM=none", "-cp", classPath,
                CompilerMain.class.getName(), Long.toString(HEAP / 6)).redirectError(ProcessBuilder.Redirect.DISCARD);
        // The locale decides how the class path is decoded. Nothing else is inherited.
        compiler.environment().keySet().retainAll(Set.of("LANG", "LC_ALL", "LC_CTYPE"));
        return compiler;
    }

    /** Estimated bytes of the loaded module, on the heap and in metaspace. */
    public long weight() {
        return weight;
    }

    public long initialMemory() {
        return initialMemory;
    }

    public Program load() throws FunctionException, IOException, InterruptedException {
        return onPlatformThread(() -> {
            try (DataInputStream in = open()) {
                in.skipNBytes(Long.BYTES + Integer.BYTES);
                return new Program(in);
            }
        });
    }

    private DataInputStream open() {
        return new DataInputStream(new InflaterInputStream(new ByteArrayInputStream(packed)));
    }

    /** Pipes and class verification would occupy a carrier of virtual threads. */
    private static <T> T onPlatformThread(Callable<T> work)
            throws FunctionException, IOException, InterruptedException {
        FutureTask<T> task = new FutureTask<>(work);
        Thread.ofPlatform().daemon().name("function-compiler").start(task);
        try {
            return task.get();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case FunctionException refused -> throw refused;
                case IOException failed -> throw failed;
                case null, default -> throw new FunctionException("the module cannot be loaded ("
                        + String.valueOf(e.getCause()).lines().findFirst().orElse("")
                        + "); build it again for wasm32-wasip1");
            }
        }
    }

    private static String digest(byte[] wasm) {
        return HexFormat.of().formatHex(Digests.sha256().digest(wasm));
    }
}
