package io.spillway.system.thrasher;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** The folder that the operator keeps with {@code spillway config}, through every fault and recovery. */
final class ConfigFolder {
    private final Deployment on;
    private final Path root;

    ConfigFolder(Deployment on) {
        this.on = on;
        root = on.folder.resolve("config");
    }

    /** @param kept files of an earlier export that must not have changed */
    void check(Map<Path, String> kept) throws Exception {
        Map<Path, String> exported = export();
        assertThat(exported.entrySet()).as("the export after a fault").containsAll(kept.entrySet());
        awaitDiff(0);
        on.primary.run(Site.DEFAULT, "config apply --prune --yes", root);
        assertThat(export()).as("the export after it was applied").isEqualTo(exported);
    }

    /** Edits one setting of an account, which must show as drift until it is applied. */
    void apply(Tenant tenant, String key, String value) throws Exception {
        export();
        Path file = (tenant.namespace.equals(Site.DEFAULT) ? root : root.resolve("namespaces", tenant.namespace))
                .resolve("accounts", tenant.account + ".yaml");
        Files.writeString(file, Files.readString(file).replaceAll("(?m)^" + key + ":.*\n", "") + key + ": " + value
                + "\n");
        awaitDiff(4);
        on.primary.run(Site.DEFAULT, "config apply --yes", root);
        awaitDiff(0);
    }

    private void awaitDiff(int code) throws Exception {
        Unavailable.await("exit code %d of config diff".formatted(code),
                () -> on.primary.attempt(Site.DEFAULT, "config diff --prune", root), diff -> diff.code() == code);
    }

    Map<Path, String> export() throws Exception {
        on.primary.run(Site.DEFAULT, "config export --overwrite", root);
        Map<Path, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(root)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(root.relativize(file), Files.readString(file));
            }
        }
        assertThat(files).as("the export").containsKey(Path.of("accounts", on.tenants.getFirst().account + ".yaml"));
        return files;
    }
}
