package io.spillway.cluster.registry;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.account.SealedStateStore;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.state.StateLocation;
import io.spillway.cluster.api.state.StateTable;

/**
 * Replicates any kind that is stored as rows. Where a row mixes namespaces, an entry is one namespace's lines of it.
 */
public record RowTable(StateKind kind, SealedStateStore rows) implements StateTable {
    @Override
    public Map<String, String> read(NamespaceName namespace) {
        Map<String, String> entries = new HashMap<>();
        for (String row : rows.names(kind.prefix())) {
            kind.rows().partOf(namespace, row, rows.find(row).orElse(DAMAGED), rows::find)
                    .ifPresent(part -> entries
                            .put((isMixed() ? namespace.prefix() : "") + row.substring(kind.prefix().length()), part));
        }
        return entries;
    }

    @Override
    public void write(NamespaceName namespace, String id, Optional<String> value) throws ObjectStoreException {
        String row = kind.prefix() + (isMixed() ? NamespaceName.local(id) : id);
        Optional<String> part = kind.rows().partOf(namespace, row, value.orElse(""), rows::find);
        if (isMixed()) {
            rows.save(row,
                    Stream.concat(rows.find(row).orElse("").lines()
                            .filter(line -> !StateLocation.Rows.isLineOf(namespace, line)), part.stream())
                            .collect(Collectors.joining("\n")));
        } else if (part.isPresent()) {
            rows.put(row, value);
        }
    }

    private boolean isMixed() {
        return kind.rows().owner() == StateLocation.Owner.LINE;
    }
}
