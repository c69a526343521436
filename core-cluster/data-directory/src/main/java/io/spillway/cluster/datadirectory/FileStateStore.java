package io.spillway.cluster.datadirectory;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.text.SmallFile;

/** A few rows that one node keeps for itself, in one file. A file that cannot be read counts as empty. */
public final class FileStateStore implements StateStore {
    private final Path file;
    private Properties rows = new Properties();

    public FileStateStore(Path file) {
        this.file = file;
        try {
            if (Files.exists(file)) {
                rows.load(new StringReader(SmallFile.readString(file)));
            }
        } catch (IOException | IllegalArgumentException _) {
            rows.clear();
        }
    }

    @Override
    public synchronized Optional<String> find(String name) {
        return Optional.ofNullable(rows.getProperty(name));
    }

    @Override
    public synchronized Map<String, String> list(String prefix) {
        return rows.stringPropertyNames().stream().filter(name -> name.startsWith(prefix))
                .collect(Collectors.toMap(name -> name, rows::getProperty));
    }

    @Override
    public void save(String name, String text) throws ObjectStoreException {
        put(name, Optional.of(text));
    }

    @Override
    public void delete(String name) throws ObjectStoreException {
        put(name, Optional.empty());
    }

    @Override
    public synchronized void put(String name, Optional<String> text) throws ObjectStoreException {
        if (text.equals(find(name))) {
            return;
        }
        var changed = (Properties) rows.clone();
        changed.compute(name, (_, _) -> text.orElse(null));
        try {
            var content = new StringWriter();
            changed.store(content, null);
            PrivateFile.write(file, content.toString());
        } catch (IOException e) {
            throw new ObjectStoreException.Unavailable(file + " cannot be written: " + FileErrors.reason(e),
                    Duration.ofSeconds(5), e);
        }
        rows = changed;
    }
}
