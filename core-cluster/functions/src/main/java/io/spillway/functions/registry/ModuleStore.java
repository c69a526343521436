package io.spillway.functions.registry;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.FunctionRows;
import io.spillway.functions.api.FunctionId;

/** Stores modules by their SHA-256, in pages that each fit a log entry. */
record ModuleStore(FunctionRows rows) {
    private static final int PAGE_BYTES = 72 << 10;

    /** Skips intact pages, and so repairs the others. */
    void write(AccountName account, String sha256, byte[] wasm) throws ObjectStoreException {
        for (int offset = 0; offset < wasm.length; offset += PAGE_BYTES) {
            String id = page(sha256, offset / PAGE_BYTES);
            if (find(account, id).isEmpty()) {
                rows.write(account, Map.of(id, Base64.getEncoder()
                        .encodeToString(Arrays.copyOfRange(wasm, offset, Math.min(wasm.length, offset + PAGE_BYTES)))));
            }
        }
    }

    byte[] read(FunctionId function, String sha256) throws ObjectStoreException.Damaged {
        int pages = rows.names(function.account() + "/" + FunctionRows.MODULE + sha256 + "/").size();
        var joined = new ByteArrayOutputStream(pages * PAGE_BYTES);
        for (int index = 0; index < pages; index++) {
            find(function.account(), page(sha256, index)).map(Base64.getDecoder()::decode)
                    .ifPresent(joined::writeBytes);
        }
        byte[] wasm = joined.toByteArray();
        if (!sha256(wasm).equals(sha256)) {
            throw new ObjectStoreException.Damaged(
                    "function " + function + " is damaged on this node; deploy it again");
        }
        return wasm;
    }

    /** Removes all other modules of the account, including those of interrupted deployments. */
    void retain(AccountName account, Set<String> digests) throws ObjectStoreException {
        String prefix = account + "/";
        Map<String, Map<String, String>> unused = rows.names(prefix + FunctionRows.MODULE).stream()
                .map(name -> name.substring(prefix.length()))
                .collect(Collectors.groupingBy(id -> id.split("/", -1)[1], HashMap::new,
                        Collectors.toMap(id -> id, _ -> "")));
        unused.keySet().removeAll(digests);
        for (Map<String, String> pages : unused.values()) {
            rows.write(account, pages);
        }
    }

    private Optional<String> find(AccountName account, String id) {
        try {
            return rows.find(account + "/" + id);
        } catch (ObjectStoreException.Damaged _) {
            return Optional.empty();
        }
    }

    private static String page(String sha256, int index) {
        return FunctionRows.MODULE + sha256 + "/" + index;
    }

    static String sha256(byte[] bytes) {
        return HexFormat.of().formatHex(Digests.sha256().digest(bytes));
    }
}
