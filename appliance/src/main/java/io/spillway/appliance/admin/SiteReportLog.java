package io.spillway.appliance.admin;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;

import io.micronaut.serde.ObjectMapper;
import io.spillway.cluster.api.registry.ReplicatedFile;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.datadirectory.PrivateFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last site reports of one kind, newest first, a line of JSON each. They are kept in the directory, and copied to
 * a file on the node that wrote the latest.
 */
final class SiteReportLog<T> {
    private static final Logger LOG = LoggerFactory.getLogger(SiteReportLog.class);
    private static final int MAX_REPORTS = 50;
    /** A report has one row for each bucket. */
    private static final int MAX_TOTAL_ROWS = 10_000;

    private final Path file;
    private final Class<T> type;
    private final ToIntFunction<T> rowCounter;
    private final ReplicatedFile replicatedFile;

    /** @param rowCounter how many a certificate has */
    SiteReportLog(StateStore stateStore, Path file, Class<T> type, ToIntFunction<T> rowCounter) {
        this.file = file;
        this.replicatedFile = new ReplicatedFile(stateStore, "site/" + file.getFileName());
        this.type = type;
        this.rowCounter = rowCounter;
    }

    synchronized void add(T certificate) {
        List<T> kept = new ArrayList<>(List.of(certificate));
        int sum = rowCounter.applyAsInt(certificate);
        for (T earlier : list()) {
            sum += rowCounter.applyAsInt(earlier);
            if (kept.size() == MAX_REPORTS || sum > MAX_TOTAL_ROWS) {
                break;
            }
            kept.add(earlier);
        }
        try {
            StringBuilder text = new StringBuilder();
            for (T each : kept) {
                text.append(ObjectMapper.getDefault().writeValueAsString(each)).append('\n');
            }
            replicatedFile.write(text.toString());
            PrivateFile.write(file, text.toString());
        } catch (IOException e) {
            LOG.warn("the site report cannot be saved in the history: {}", e.toString());
        }
    }

    synchronized List<T> list() {
        List<T> found = new ArrayList<>();
        try (BufferedReader lines = replicatedFile.readOr(file)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                Optional.ofNullable(ObjectMapper.getDefault().readValue(line, type)).ifPresent(found::add);
            }
        } catch (IOException e) {
            LOG.warn("the site reports cannot be read: {}", e.toString());
        }
        return List.copyOf(found);
    }
}
