package io.spillway.cloud.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.contract.CloudStoreContract;
import io.spillway.cloud.api.pair.PairedCloudStore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class PairOfFoldersContractTest implements CloudStoreContract {
    private CloudStore store;

    @BeforeEach
    void markTheFolders(@TempDir Path root) throws IOException {
        store = new PairedCloudStore(folder(root.resolve("one"), "some/prefix/"), folder(root.resolve("other"), ""));
    }

    private static CloudStore folder(Path folder, String prefix) throws IOException {
        Files.createDirectory(folder);
        return new DirectoryCloudStore(
                new DirectoryTarget(folder, DirectoryCloudStore.initializeTarget(folder), prefix), 1 << 20);
    }

    @Override
    public CloudStore store() {
        return store;
    }
}
