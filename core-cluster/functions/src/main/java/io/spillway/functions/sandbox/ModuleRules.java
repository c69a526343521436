package io.spillway.functions.sandbox;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

import com.dylibso.chicory.wasm.WasmModule;
import com.dylibso.chicory.wasm.types.Export;
import com.dylibso.chicory.wasm.types.ExternalType;
import com.dylibso.chicory.wasm.types.FunctionBody;
import com.dylibso.chicory.wasm.types.FunctionImport;
import com.dylibso.chicory.wasm.types.FunctionType;
import com.dylibso.chicory.wasm.types.Import;
import com.dylibso.chicory.wasm.types.Instruction;
import com.dylibso.chicory.wasm.types.OpCode;
import com.dylibso.chicory.wasm.types.ValType;
import io.spillway.functions.api.FunctionException;
/** What a valid module must also satisfy to be a function. Runs in the compiler's process. */
final class ModuleRules {
    static final String HANDLE = "handle";
    static final String START = "_start";
    static final String INITIALIZE = "_initialize";

    private ModuleRules() {}

    static void check(WasmModule module) throws FunctionException {
        requireAtMost(module.typeSection().subTypeCount(), 2000, "types");
        requireAtMost(module.importSection().importCount(), 128, "imports");
        requireAtMost(module.tableSection().tableCount(), 4, "tables");
        for (int table = 0; table < module.tableSection().tableCount(); table++) {
            requireAtMost(module.tableSection().getTable(table).limits().min(), 100_000, "table entries");
        }
        checkFeatures(module);
        checkImports(module);
        checkExports(module);
        if (module.memorySection().filter(all -> all.memoryCount() == 1 && !all.getMemory(0).limits().shared())
                .isEmpty()) {
            throw new FunctionException(
                    "the module must define exactly one unshared memory; build it for wasm32-wasip1");
        }
    }

    /** Exceptions and garbage-collected types allocate on the node's heap, outside any limit. */
    private static void checkFeatures(WasmModule module) throws FunctionException {
        for (FunctionType type : module.typeSection().types()) {
            if (type == null || signature(type).contains("?")) {
                throw unsupported("vector, reference or garbage-collected types");
            }
            requireAtMost(type.params().size() + (long) type.returns().size(), 100,
                    "parameters and results in a function");
        }
        for (FunctionBody body : module.codeSection().functionBodies()) {
            requireAtMost(body.localTypes().size(), 2000, "locals in a function");
            for (Instruction instruction : body.instructions()) {
                OpCode code = instruction.opcode();
                int prefix = code.opcode() >> 8;
                if ((prefix != 0 && prefix != 0xfc) || code == OpCode.THROW || code == OpCode.THROW_REF
                        || code == OpCode.TRY_TABLE) {
                    throw unsupported("the instruction " + code.name().toLowerCase(Locale.ROOT));
                }
            }
        }
    }

    private static void checkImports(WasmModule module) throws FunctionException {
        for (Import wanted : module.importSection().stream().toList()) {
            Optional<HostCall> call = HostCall.find(wanted.module(), wanted.name());
            String name = wanted.module() + "." + wanted.name();
            if (call.isEmpty() || !(wanted instanceof FunctionImport function)) {
                throw new FunctionException("the module has the unknown import " + name
                        + "; import only WASI preview 1 and the host calls of docs/internals/formats/function-abi.md");
            }
            if (!call.get().accepts(signature(module.typeSection().getType(function.typeIndex())))) {
                throw new FunctionException("the module imports " + name
                        + " with the wrong type; declare it as in docs/internals/formats/function-abi.md");
            }
        }
    }

    private static void checkExports(WasmModule module) throws FunctionException {
        if (findExportIndex(module, HANDLE).isEmpty() && findExportIndex(module, START).isEmpty()) {
            throw new FunctionException("the module exports neither handle nor _start; use the SDK's handler! macro,"
                    + " or build a WASI command with a main function");
        }
        for (String name : List.of(HANDLE, START, INITIALIZE)) {
            OptionalInt function = findExportIndex(module, name);
            if (function.isPresent()) {
                int own = function.getAsInt() - module.importSection().importCount();
                if (own < 0 || !signature(module.functionSection().getFunctionType(own, module.typeSection()))
                        .equals(name.equals(HANDLE) ? ":i" : ":")) {
                    throw new FunctionException(
                            "the export " + name + " has the wrong type; it must take no parameters and return "
                                    + (name.equals(HANDLE) ? "an i32" : "nothing"));
                }
            }
        }
    }

    static OptionalInt findExportIndex(WasmModule module, String name) {
        return IntStream.range(0, module.exportSection().exportCount()).mapToObj(module.exportSection()::getExport)
                .filter(export -> export.exportType() == ExternalType.FUNCTION && export.name().equals(name))
                .mapToInt(Export::index).findFirst();
    }

    private static String signature(FunctionType type) {
        return letters(type.params()) + ":" + letters(type.returns());
    }

    private static String letters(List<ValType> types) {
        StringBuilder letters = new StringBuilder();
        for (ValType type : types) {
            letters.append(
                    "?iIfF".charAt(1 + List.of(ValType.I32, ValType.I64, ValType.F32, ValType.F64).indexOf(type)));
        }
        return letters.toString();
    }

    private static void requireAtMost(long count, int limit, String what) throws FunctionException {
        if (count > limit) {
            throw new FunctionException("the module has " + count + " " + what + ", and the limit is " + limit
                    + "; build it in release mode, or split it");
        }
    }

    private static FunctionException unsupported(String what) {
        return new FunctionException(
                "the module uses " + what + "; build it without SIMD, threads, exceptions and WasmGC");
    }
}
