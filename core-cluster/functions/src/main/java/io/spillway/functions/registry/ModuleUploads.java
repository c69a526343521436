package io.spillway.functions.registry;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Scheduler;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.functions.api.FunctionException;
import io.spillway.functions.runtime.ModuleCheck;
/** Holds the parts of modules that exceed one API request, until their deployment. */
public final class ModuleUploads {
    private static final int ENTRY_BYTES = 512;
    private final Cache<String, byte[]> parts = Caffeine.newBuilder().maximumWeight(ModuleCheck.MAX_BYTES * 3L / 2)
            .<String, byte[]>weigher((_, part) -> part.length + ENTRY_BYTES).expireAfterWrite(Duration.ofMinutes(5))
            .scheduler(Scheduler.systemScheduler()).softValues().build();

    /** Returns the part's ID. */
    public String add(AccountName account, byte[] part) {
        String id = UUID.randomUUID().toString();
        parts.put(account + "/" + id, part);
        return id;
    }

    /** Joins the parts and the rest of the module. Each part can be used once. */
    public byte[] assemble(AccountName account, List<String> ids, byte[] rest) throws FunctionException {
        List<byte[]> taken = new ArrayList<>();
        for (String id : ids) {
            taken.add(Optional.ofNullable(parts.asMap().remove(account + "/" + id))
                    .orElseThrow(() -> new FunctionException(
                            "a part of the module has expired, or too many uploads are in progress; deploy it again")));
        }
        taken.add(rest);
        ByteBuffer wasm = ByteBuffer.wrap(new byte[taken.stream().mapToInt(part -> part.length).sum()]);
        taken.forEach(wasm::put);
        return wasm.array();
    }
}
