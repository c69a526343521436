package io.spillway.cluster.directory.namespace;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.directory.sqlite.Database;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class NamespaceExtractTest {
    private static final Map<String, String> OF_LAB = Map.of("recall/1", "bucket=lab%7Ea\nprefix=", "recall/2",
            "namespace=lab\nprefix=",
            "transfer/3", "job x\nbucket lab%7Edefault lab%7Ea \nroute", "transfer-findings/3/COPY/0", "x",
            "transfer-credentials/3", "x",
            "restore/lab%7Ecold print key - -", "x", "backup/last/lab~cold", "x", "deployment/lab~default/module/ab/0",
            "x",
            "namespace-site/lab", "x", "iam/document/lab~default/ID", "x");
    private static final Map<String, String> OF_OTHERS = Map.of("recall/4", "prefix=lab%7E", "recall/5",
            "bucket=lab2%7Ea",
            "transfer/6", "job x\nbucket default a lab%7E", "transfer-credentials/6", "x",
            "restore/cold print lab%7Ekey - -", "x",
            "s3-inventory/photos/lab~daily", "x", "alert-channel/lab", "x", "admin-key/lab", "x", "namespace-site/lab2",
            "x",
            "usage/2026-11/00000", "default\tlocal");

    @Test
    void aNamespacesBackupHasAllOfItsRowsAndNoneOfAnother(@TempDir Path folder) {
        Path copy = folder.resolve("directory.db");
        Map<String, String> mixed = Map.of("usage/2026-12/00000", "default\tlab~x\nlab~default\tlocal", "used/node",
                "cold 1\nlab~cold 2");
        Database.create(copy, NamespaceSchema.FORMAT, file -> List.of(OF_LAB, OF_OTHERS, mixed)
                .forEach(rows -> rows
                        .forEach((name, value) -> RegistryCommands.putSetting(file, name, Optional.of(value)))));

        NamespaceExtract.keepOnlyNamespace(copy, new NamespaceName("lab"));

        Map<String, String> expected = new TreeMap<>(OF_LAB);
        expected.putAll(Map.of("usage/2026-12/00000", "lab~default\tlocal", "used/node", "lab~cold 2"));
        try (Database file = Database.open(copy, NamespaceSchema.FORMAT)) {
            assertThat(RegistryRows.settings(file, "")).isEqualTo(expected);
        }
    }
}
