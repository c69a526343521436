package io.spillway.functions.sandbox;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import com.dylibso.chicory.runtime.ConstantEvaluators;
import com.dylibso.chicory.runtime.HostFunction;
import com.dylibso.chicory.runtime.ImportFunction;
import com.dylibso.chicory.runtime.ImportValues;
import com.dylibso.chicory.runtime.Instance;
import com.dylibso.chicory.runtime.Machine;
import com.dylibso.chicory.runtime.Memory;
import com.dylibso.chicory.runtime.OpcodeImpl;
import com.dylibso.chicory.runtime.TableInstance;
import com.dylibso.chicory.wasm.Parser;
import com.dylibso.chicory.wasm.WasmModule;
import com.dylibso.chicory.wasm.types.FunctionImport;
import com.dylibso.chicory.wasm.types.MemoryLimits;
import com.dylibso.chicory.wasm.types.PassiveDataSegment;
import com.dylibso.chicory.wasm.types.Table;
import com.dylibso.chicory.wasm.types.TableLimits;
import com.dylibso.chicory.wasm.types.TypeSection;
import com.dylibso.chicory.wasm.types.Value;
/** A loaded module, shared by its instances. Its classes are unloaded with it. */
public final class Program {
    /** Entries that table.grow may add to a table. They are budgeted in advance. */
    private static final int TABLE_GROWTH = 1024;

    private final WasmModule module;
    private final Constructor<? extends Machine> machine;
    private final ImportValues imports;
    private final boolean reactor;

    Program(DataInputStream in) throws IOException, ReflectiveOperationException {
        byte[] declarations = in.readNBytes(in.readInt());
        module = Parser.builder().withValidation(false).build().parse(() -> new ByteArrayInputStream(declarations));
        Loader loader = new Loader();
        // A class that a guest initialised at the end of its stack would stay broken for all guests.
        List<Class<?>> classes = new ArrayList<>(List.of(OpcodeImpl.class, ConstantEvaluators.class, Value.class,
                PassiveDataSegment.class, StrictMath.class));
        for (int left = in.readInt(); left > 0; left--) {
            classes.add(loader.define(in.readNBytes(in.readInt())));
        }
        for (Class<?> type : classes) {
            Class.forName(type.getName(), true, loader);
        }
        machine = loader.loadClass(CompilerMain.MACHINE).asSubclass(Machine.class).getConstructor(Instance.class);
        imports = ImportValues.builder().withFunctions(module.importSection().stream()
                .map(wanted -> link((FunctionImport) wanted, module.typeSection())).toList()).build();
        reactor = ModuleRules.findExportIndex(module, ModuleRules.HANDLE).isPresent();
    }

    private static ImportFunction link(FunctionImport wanted, TypeSection types) {
        HostCall call = HostCall.find(wanted.module(), wanted.name()).orElseThrow();
        return new HostFunction(wanted.module(), wanted.name(), types.getType(wanted.typeIndex()),
                (_, arguments) -> new long[]{GuestThread.call(call, arguments)});
    }

    /** Whether an instance serves many invocations. A WASI command runs once. */
    public boolean isReactor() {
        return reactor;
    }

    /** Estimated heap of an instance, apart from its linear memory. */
    public long instanceOverhead() {
        long entries = (long) module.functionSection().functionCount() + module.dataSection().dataSegmentCount()
                + module.elementSection().elementCount()
                + 4L * (module.globalSection().globalCount() + module.exportSection().exportCount());
        for (int table = 0; table < module.tableSection().tableCount(); table++) {
            entries += module.tableSection().getTable(table).limits().min() + TABLE_GROWTH;
        }
        // memory.init copies its whole segment.
        return 16 * entries
                + Stream.of(module.dataSection().dataSegments()).filter(PassiveDataSegment.class::isInstance)
                        .mapToLong(segment -> segment.data().length).max().orElse(0);
    }

    MemoryLimits memory() {
        return module.memorySection().orElseThrow().getMemory(0).limits();
    }

    /** Runs guest code, so it needs a {@link GuestThread}. */
    Instance instantiate(Memory memory) {
        Instance instance = Instance.builder(module).withImportValues(imports).withMemoryFactory(_ -> memory)
                .withTableFactory(Program::table).withMachineFactory(this::machine).withStart(false).build();
        if (reactor && ModuleRules.findExportIndex(module, ModuleRules.INITIALIZE).isPresent()) {
            instance.export(ModuleRules.INITIALIZE).apply();
        }
        return instance;
    }

    /** Each table gets its own limits, because Chicory changes them when the table grows. */
    private static TableInstance table(Table declared, int value) {
        long size = declared.limits().min();
        return new TableInstance(new Table(declared.elementType(),
                new TableLimits(size, Math.min(declared.limits().max(), size + TABLE_GROWTH))), value);
    }

    private Machine machine(Instance instance) {
        try {
            return machine.newInstance(instance);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static final class Loader extends ClassLoader {
        Loader() {
            super(Program.class.getClassLoader());
        }

        Class<?> define(byte[] bytes) {
            return defineClass(null, bytes, 0, bytes.length);
        }
    }
}
