package io.spillway.appliance.configuration;

import java.nio.file.Path;
import java.util.List;

import io.spillway.appliance.configuration.Configuration.ConfigurationException;

/**
 * The folders that imports may read and exports may write to, when the request does not come from a local command line.
 */
public record TransferConfiguration(List<Path> importFolders, List<Path> exportFolders) {
    public static final String IMPORT_FOLDERS = "import.folders";
    public static final String EXPORT_FOLDERS = "export.folders";
    /** This list is only a file of the data directory, so that a copied configuration allows no deletion. */
    public static final String FREE_FOLDERS = "free.folders";

    public TransferConfiguration {
        importFolders = List.copyOf(importFolders);
        exportFolders = List.copyOf(exportFolders);
    }

    static TransferConfiguration from(Settings settings) throws ConfigurationException {
        return new TransferConfiguration(settings.list(Keys.IMPORT_FOLDERS), settings.list(Keys.EXPORT_FOLDERS));
    }
}
