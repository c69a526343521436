package io.spillway.functions.sandbox;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.DeflaterOutputStream;

import com.dylibso.chicory.compiler.InterpreterFallback;
import com.dylibso.chicory.compiler.internal.ByteClassCollector;
import com.dylibso.chicory.compiler.internal.Compiler;
import com.dylibso.chicory.wasm.Parser;
import com.dylibso.chicory.wasm.WasmModule;
import com.dylibso.chicory.wasm.WasmWriter;
import com.dylibso.chicory.wasm.types.ActiveDataSegment;
import com.dylibso.chicory.wasm.types.DataSegment;
import com.dylibso.chicory.wasm.types.OpCode;
import com.dylibso.chicory.wasm.types.RawSection;
import com.dylibso.chicory.wasm.types.SectionId;
import io.spillway.functions.api.FunctionException;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodTooLargeException;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * The compiler's process: reads a module, and writes a {@link Bytecode} or the reason for refusing it. Chicory's parser
 * allocates whatever lengths a file declares, so 20 bytes could exhaust the node's heap.
 */
final class CompilerMain {
    static final String MACHINE = "guest.Machine";
    static final int REFUSED = 2;
    /** Set by -XX:+ExitOnOutOfMemoryError. */
    static final int OUT_OF_MEMORY = 3;
    static final int TIMED_OUT = 4;
    static final int TIMEOUT_SECONDS = 60;
    /** Upper estimate of the heap that a parsed declaration takes. */
    private static final long DECLARATION_BYTES = 160;

    private CompilerMain() {}

    /** @param arguments the most memory that the loaded module may take */
    public static void main(String[] arguments) throws IOException {
        CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS, Runnable::run)
                .execute(() -> Runtime.getRuntime().halt(TIMED_OUT));
        try {
            compile(System.in.readAllBytes(), Long.parseLong(arguments[0]));
        } catch (FunctionException | RuntimeException | StackOverflowError e) {
            String reason = e instanceof FunctionException
                    ? String.valueOf(e.getMessage())
                    : e.getCause() instanceof MethodTooLargeException
                            ? "a function of the module compiles to more than 64 KiB; optimise for size, or split"
                                    + " the function"
                            : "the file is not a valid WebAssembly module (" + e.getMessage()
                                    + "); build it again for wasm32-wasip1";
            System.out.write(reason.substring(0, Math.min(reason.length(), 1000)).getBytes(StandardCharsets.UTF_8));
            System.out.flush();
            System.exit(REFUSED);
        }
    }

    private static void compile(byte[] wasm, long maxWeight) throws FunctionException, IOException {
        WasmModule module = Parser.builder().withCustomParsers(Map.of()).build()
                .parse(() -> new ByteArrayInputStream(wasm));
        ModuleRules.check(module);
        // The interpreter has loops without a checkpoint, so nothing may fall back to it.
        Map<String, byte[]> classes = new HashMap<>(Compiler.builder(module).withClassName(MACHINE)
                .withInterpreterFallback(InterpreterFallback.FAIL).withMaxFunctionsPerClass(1024)
                .withClassCollectorFactory(ByteClassCollector::new).build().compile().classBytes());
        String support = MACHINE.replace('.', '/') + "Shaded";
        classes.put(support, withHooks(Objects.requireNonNull(classes.get(support))));

        long weight = 0;
        for (byte[] bytes : classes.values()) {
            weight += 2L * bytes.length;
        }
        for (DataSegment segment : module.dataSection().dataSegments()) {
            weight += DECLARATION_BYTES
                    * (segment instanceof ActiveDataSegment active ? active.offsetInstructions().size() : 1);
        }
        List<RawSection> sections = new ArrayList<>();
        Parser.parseWithoutDecoding(wasm, section -> sections.add((RawSection) section));
        WasmWriter declarations = new WasmWriter();
        for (RawSection section : sections) {
            if (section.sectionId() == SectionId.CODE) {
                declarations.writeSection(SectionId.CODE, emptyBodies(module.functionSection().functionCount()));
            } else if (section.sectionId() != SectionId.CUSTOM) {
                declarations.writeSection(section);
                // Chicory holds several copies of the data while it parses.
                weight += section.contents().length * (section.sectionId() == SectionId.DATA ? 4 : DECLARATION_BYTES);
            }
        }
        if (weight > maxWeight) {
            throw new FunctionException(
                    "the compiled module takes " + Math.ceilDiv(weight, 1 << 20) + " MiB, and this node allows "
                            + (maxWeight >> 20) + " MiB; build it for size, or raise SPILLWAY_HEAP");
        }
        write(module, weight, declarations.bytes(), classes);
    }

    private static void write(WasmModule module, long weight, byte[] declarations, Map<String, byte[]> classes)
            throws IOException {
        try (var out = new DataOutputStream(new DeflaterOutputStream(new FileOutputStream(FileDescriptor.out)))) {
            out.writeLong(weight);
            out.writeInt(module.memorySection().orElseThrow().getMemory(0).limits().initialPages());
            out.writeInt(declarations.length);
            out.write(declarations);
            out.writeInt(classes.size());
            for (byte[] bytes : classes.values()) {
                out.writeInt(bytes.length);
                out.write(bytes);
            }
        }
    }

    private static byte[] emptyBodies(int count) {
        var code = new ByteArrayOutputStream();
        WasmWriter.writeVarUInt32(code, count);
        for (int body = 0; body < count; body++) {
            code.writeBytes(new byte[]{2, 0, (byte) OpCode.END.opcode()});
        }
        return code.toByteArray();
    }

    /** Makes the support class of the generated code call {@link GuestThread}. */
    private static byte[] withHooks(byte[] support) {
        String hooks = Type.getInternalName(GuestThread.class);
        ClassReader reader = new ClassReader(support);
        ClassWriter writer = new ClassWriter(reader, 0);
        reader.accept(new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public @Nullable MethodVisitor visitMethod(int access, String name, String type, String signature,
                    String[] exceptions) {
                MethodVisitor method = super.visitMethod(access, name, type, signature, exceptions);
                return switch (name) {
                    case "checkInterruption" -> {
                        method.visitMethodInsn(Opcodes.INVOKESTATIC, hooks, "checkpoint", "()V", false);
                        method.visitInsn(Opcodes.RETURN);
                        method.visitMaxs(0, 0);
                        yield null;
                    }
                    case "memoryGrow" -> {
                        method.visitVarInsn(Opcodes.ILOAD, 0);
                        method.visitMethodInsn(Opcodes.INVOKESTATIC, hooks, "grow", "(I)I", false);
                        method.visitInsn(Opcodes.IRETURN);
                        method.visitMaxs(1, 2);
                        yield null;
                    }
                    case "memoryCopy", "memoryFill", "memoryInit", "tableCopy", "tableFill", "tableInit", "tableGrow" ->
                        new MethodVisitor(Opcodes.ASM9, method) {
                            @Override
                            public void visitCode() {
                                super.visitCode();
                                visitMethodInsn(Opcodes.INVOKESTATIC, hooks, "checkpoint", "()V", false);
                            }
                        };
                    default -> method;
                };
            }
        }, 0);
        return writer.toByteArray();
    }
}
