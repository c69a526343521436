package io.spillway.functions.sandbox;

import java.nio.charset.StandardCharsets;

import com.dylibso.chicory.runtime.ByteArrayMemory;
import com.dylibso.chicory.runtime.Instance;
import com.dylibso.chicory.runtime.Memory;
import com.dylibso.chicory.wasm.types.MemoryLimits;
import org.jspecify.annotations.Nullable;
/** An instance of a module. Its thread and the host take turns, so nothing here is locked. */
public final class Guest {
    public static final int PAGE = Memory.PAGE_SIZE;

    private final Program program;
    private final Memory memory;
    private @Nullable Instance instance;

    public Guest(Program program, long memoryLimit) {
        this.program = program;
        memory = new ByteArrayMemory(new MemoryLimits(program.memory().initialPages(),
                (int) Math.min(program.memory().maximumPages(), memoryLimit / PAGE)));
    }

    /** Returns the exit code. */
    int run() {
        if (instance == null) {
            instance = program.instantiate(memory);
        }
        if (program.isReactor()) {
            return (int) instance.export(ModuleRules.HANDLE).apply()[0];
        }
        instance.export(ModuleRules.START).apply();
        return 0;
    }

    public boolean isReusable() {
        return program.isReactor();
    }

    public long size() {
        return (long) memory.pages() * PAGE;
    }

    public boolean canGrow(int pages) {
        return pages >= 0 && pages <= memory.maximumPages() - memory.pages();
    }

    public int grow(int pages) {
        return memory.grow(pages);
    }

    /** Checks a range that the guest passed. Chicory's own check overflows. */
    public Span span(long address, long length) {
        if (address < 0 || length < 0 || address + length > size()) {
            throw Abort.failed("the function passed a buffer outside its memory to a host call");
        }
        return new Span(memory, (int) address, (int) length);
    }

    /** A range of linear memory. */
    public static final class Span {
        private final Memory memory;
        private final int address;
        private final int length;

        private Span(Memory memory, int address, int length) {
            this.memory = memory;
            this.address = address;
            this.length = length;
        }

        public int length() {
            return length;
        }

        /** Copies at most {@code limit} bytes, so that the host decides how much is allocated. */
        public byte[] get(int offset, int limit) {
            return memory.readBytes(address + offset, Math.min(limit, length - offset));
        }

        public String text(int limit) {
            return new String(get(0, limit), StandardCharsets.UTF_8);
        }

        /** Writes as many of {@code count} bytes as fit. */
        public void put(int offset, byte[] bytes, int count) {
            memory.write(address + offset, bytes, 0, Math.min(count, length - offset));
        }
    }
}
