package io.spillway.appliance.admin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;

import io.micronaut.serde.ObjectMapper;
import io.spillway.cluster.datadirectory.PrivateFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last certificates of one kind, newest first. They are kept in a file, a line of JSON for each. */
final class Certificates<T> {
    private static final Logger LOG = LoggerFactory.getLogger(Certificates.class);
    private static final int MOST = 50;
    /** In all together; one has a row for each bucket. */
    private static final int ROWS = 10_000;

    private final Path file;
    private final Class<T> type;
    private final ToIntFunction<T> rows;
    private Optional<List<T>> known = Optional.empty();

    /** @param rows how many a certificate has */
    Certificates(Path file, Class<T> type, ToIntFunction<T> rows) {
        this.file = file;
        this.type = type;
        this.rows = rows;
    }

    synchronized void keep(T certificate) {
        List<T> kept = new ArrayList<>(List.of(certificate));
        int sum = rows.applyAsInt(certificate);
        for (T earlier : all()) {
            sum += rows.applyAsInt(earlier);
            if (kept.size() == MOST || sum > ROWS) {
                break;
            }
            kept.add(earlier);
        }
        known = Optional.of(List.copyOf(kept));
        try {
            StringBuilder text = new StringBuilder();
            for (T each : kept) {
                text.append(ObjectMapper.getDefault().writeValueAsString(each)).append('\n');
            }
            PrivateFile.write(file, text.toString());
        } catch (IOException e) {
            LOG.warn("the site report cannot be saved in {} and will be lost at a restart: {}", file, e.toString());
        }
    }

    synchronized List<T> all() {
        List<T> all = known.orElseGet(this::read);
        known = Optional.of(all);
        return all;
    }

    private List<T> read() {
        List<T> found = new ArrayList<>();
        try {
            for (String line : Files.readAllLines(file)) {
                Optional.ofNullable(ObjectMapper.getDefault().readValue(line, type)).ifPresent(found::add);
            }
        } catch (NoSuchFileException _) {
            // There is none yet.
        } catch (IOException e) {
            LOG.warn("the site reports in {} cannot be read: {}", file, e.toString());
        }
        return List.copyOf(found);
    }
}
