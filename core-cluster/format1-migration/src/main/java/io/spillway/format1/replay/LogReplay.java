package io.spillway.format1.replay;

import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.directory.raft.LogEntries;
import io.spillway.cluster.directory.sqlite.ConstraintViolationException;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.FileFormat;

import static io.spillway.format1.replay.CborTrees.bytes;
import static io.spillway.format1.replay.CborTrees.decode;
import static io.spillway.format1.replay.CborTrees.kind;
import static io.spillway.format1.replay.CborTrees.millis;

/**
 * The operations after a log's durable position, spooled to disk so that one database at a time can be brought up to
 * date.
 */
public final class LogReplay implements AutoCloseable {
    private static final FileFormat SPOOL = new FileFormat("log spool", 0, 1,
            List.of("CREATE TABLE spool (file TEXT, entry INTEGER, operation BLOB)",
                    "CREATE INDEX spool_file ON spool (file)"),
            List.of());
    private static final String NAMESPACE = "namespace";

    private final Database spool;

    private final long lastIndex;

    private LogReplay(Database spool, long lastIndex) {
        this.lastIndex = lastIndex;
        this.spool = spool;
    }

    /**
     * Reads a log without changing it.
     *
     * @param scratch an empty folder, which the caller deletes
     */
    public static LogReplay read(Path log, Path scratch) throws IOException {
        Path copy = scratch.resolve("raft");
        if (Files.exists(log)) {
            try (Stream<Path> files = Files.walk(log, FileVisitOption.FOLLOW_LINKS)) {
                for (Path file : files.toList()) {
                    Files.copy(file, copy.resolve(log.relativize(file)));
                }
            }
        }
        Path path = scratch.resolve("spool.db");
        Database.create(path, SPOOL, _ -> {});
        long lastIndex;
        try (Database spool = Database.open(path, SPOOL)) {
            spool.update("BEGIN");
            lastIndex = LogEntries.recover(copy, (framed, index) -> {
                byte[] operation = Arrays.copyOfRange(framed, 1, framed.length);
                spool.update("INSERT INTO spool VALUES (?,?,?)", fileOf(decode(operation).required("command")), index,
                        operation);
            });
            spool.update("COMMIT");
        } catch (IOException e) {
            // Name the original log in the error, since that is what the operator must repair.
            throw new IOException(String.valueOf(e.getMessage()).replace(copy.toString(), log.toString()), e);
        }
        return new LogReplay(Database.openToRead(path, SPOOL), lastIndex);
    }

    private static String fileOf(JsonNode command) {
        return NamespaceReplay.COMMANDS.contains(kind(command))
                ? NAMESPACE
                : HexFormat.of().formatHex(bytes(command, "container"));
    }

    /**
    * Checks that the log has not lost its end, as far as a file can tell.
    *
    * @param header the table whose one row says how far the file has applied the log
    */
    public void requireCovers(Database file, String header) throws IOException {
        long applied = file.queryFirst("SELECT applied_index FROM " + header, row -> row.number(1)).orElse(0L);
        if (applied > lastIndex) {
            throw new IOException("the Raft log ends at entry " + lastIndex + ", but entry " + applied
                    + " was applied, so acknowledged writes may be missing; put the complete raft folder back, or"
                    + " restore from a backup");
        }
    }

    public void applyToNamespace(Database copy) {
        apply(copy, NAMESPACE, NAMESPACE, step -> new NamespaceReplay(step).apply());
    }

    public void applyToContainer(ContainerRef container, Database copy) {
        apply(copy, container.value(), "container", step -> new ContainerReplay(step).apply());
    }

    /** @param header the table whose one row says how far the file has applied the log */
    private void apply(Database file, String name, String header, Consumer<ReplayStep> rules) {
        long applied = file.queryFirst("SELECT applied_index FROM " + header, row -> row.number(1))
                .orElseThrow(() -> new DamagedFileException(file.file() + " has lost its header row"));
        file.update("BEGIN");
        spool.forEachRow("SELECT operation FROM spool WHERE file=? AND entry>? ORDER BY rowid", row -> {
            JsonNode operation = decode(row.bytes(1));
            file.update("UPDATE " + header + " SET log_time=max(log_time,?)", millis(operation, "time"));
            long now = file.queryFirst("SELECT log_time FROM " + header, time -> time.number(1)).orElseThrow();
            // A retried proposal is in the log twice, and applied once.
            if (file.update("INSERT OR IGNORE INTO operation (id, time, outcome) VALUES (?,?,x'')",
                    bytes(operation, "id"), now) > 0) {
                applyAtomically(new ReplayStep(file, operation.required("command"), now), rules);
            }
            return true;
        }, name, applied);
        file.update("COMMIT");
    }

    private static void applyAtomically(ReplayStep step, Consumer<ReplayStep> rules) {
        step.update("SAVEPOINT step");
        try {
            rules.accept(step);
        } catch (ReplayStep.Refused | ConstraintViolationException _) {
            step.update("ROLLBACK TO step");
        }
        step.update("RELEASE step");
    }

    @Override
    public void close() {
        spool.close();
    }
}
