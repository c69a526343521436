package io.spillway.cluster.directory.container;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.StringEntry;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.transition.Cohort;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.group.WorkIndex;
import io.spillway.cluster.directory.group.WorkQueries;
import io.spillway.cluster.directory.namespace.NamespaceFile;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.LoggedFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.ProgressHandler;

import static io.spillway.cluster.directory.container.BatchedBucket.NOW;
import static org.assertj.core.api.Assertions.assertThat;

/** The cost of the directory's statements follows the work, not the size of the archive. */
class QueryPlanTest {
    /** These tables have a few rows, whatever the bucket holds. */
    private static final Set<String> SMALL = Set.of("container", "tag", "lifecycle", "brake", "review", "epoch",
            "stream",
            "follower", "carried", "notification", "handoff", "fill", "holding", "protection",
            "sqlite_schema", "CONSTANT", "pack_total", "aside_total", "namespace", "clock", "site");
    /** A step of a plan that reads a table or an index, from its start or from some key, without an end. */
    private static final Pattern WALK = Pattern
            .compile("SCAN ([a-zA-Z]\\w*)(?!\\w| VIRTUAL).*|SEARCH (\\w+) [^=<>]*[<>][^<>]*");

    @TempDir
    Path folder;

    /** A new walk must be reviewed: it needs a bound, or a caller that is meant to read the whole bucket. */
    @Test
    void onlyReviewedStatementsWalkATable() throws Exception {
        try (var bucket = new BatchedBucket(folder.resolve("bucket.db"), FormatLevel.V27);
                Database file = bucket.file.logged().connect()) {
            moveAndRecall(bucket);
            assertReviewed(file, statements(ContainerFile.class, bucket.file.logged()), 200, "table-walks.txt");
        }
    }

    @Test
    void onlyReviewedStatementsWalkATableOfTheNamespace() throws Exception {
        try (var namespace = NamespaceFile.open(folder.resolve("directory.db"), true, InstantSource.fixed(NOW));
                Database file = namespace.logged().connect()) {
            assertReviewed(file, statements(NamespaceFile.class, namespace.logged()), 50, "namespace-walks.txt");
        }
    }

    @Test
    void onlyReviewedStatementsWalkTheWorkIndex() throws Exception {
        try (var index = WorkIndex.open(folder.resolve("group.db"), true); Database file = index.logged().connect()) {
            // These queries build their statements at run time.
            for (Method query : WorkQueries.class.getMethods()) {
                if (query.getParameterCount() == 2) {
                    query.invoke(index, Optional.empty(), 1);
                }
            }
            assertReviewed(file, statements(WorkIndex.class, index.logged()), 5, "group-walks.txt");
        }
    }

    private static void assertReviewed(Database file, Set<String> statements, int minExplained, String reviewed)
            throws Exception {
        Set<String> walks = new TreeSet<>();
        int explained = 0;
        for (String sql : statements) {
            List<String> plan = plan(file, sql);
            explained += plan.isEmpty() ? 0 : 1;
            for (String step : plan) {
                Matcher walk = WALK.matcher(step);
                if (walk.matches() && !SMALL.contains(Objects.requireNonNullElse(walk.group(1), walk.group(2)))) {
                    walks.add(sql.strip().replaceAll("\\s+", " ").replaceFirst("^SELECT [\\w., *]+? FROM ", "")
                            + " -- " + step);
                }
            }
        }
        Path found = Files.write(Path.of("target", reviewed), walks);

        assertThat(explained).isGreaterThan(minExplained);
        assertThat(found).hasSameTextualContentAs(Path.of("src", "test", "resources", reviewed));
    }

    @Test
    void aMoveAndARecallTakeNoMoreStepsBesideAnArchive() throws Exception {
        assertThat(steps(40)).isLessThan(steps(0) * 102 / 100);
    }

    /** Counts instructions of SQLite's virtual machine. Any walk over the archive takes several for each row. */
    private long steps(int archivedPacks) throws Exception {
        try (var bucket = new BatchedBucket(folder.resolve(archivedPacks + ".db"), FormatLevel.V26)) {
            for (int pack = 0; pack < archivedPacks; pack++) {
                bucket.tiered((pack % 2 == 0 ? "a" : "z") + pack + "/", 32);
            }
            // A journal that outgrows its bucket stops once, which must not fall into the measured move.
            bucket.file.logged().write(file -> {
                file.execute("DELETE FROM journal WHERE id<(SELECT max(id) FROM journal)");
                return true;
            });
            var steps = new AtomicLong();
            for (Database used : connections(bucket.file.logged())) {
                ProgressHandler.setHandler((Connection) field(used, "connection"), 1, new ProgressHandler() {
                    @Override
                    protected int progress() {
                        steps.incrementAndGet();
                        return 0;
                    }
                });
            }
            moveAndRecall(bucket);
            return steps.get();
        }
    }

    private static void moveAndRecall(BatchedBucket bucket) {
        List<CommitObject> objects = bucket.tiered("m", 10);
        var fetched = bucket.fetch(objects);
        bucket.file.read(reads -> {
            assertThat(reads.openIntents(Optional.empty(), 100)).hasSize(10);
            assertThat(reads.dueIntents(Optional.empty(), 100, NOW).intents()).hasSize(10);
            assertThat(reads.tierTotals()).isPresent();
            assertThat(reads.openCohorts(0, 100)).map(Cohort::intents).containsExactly(10L);
            assertThat(reads.candidates(objects.stream().map(object -> object.head().key()).toList()))
                    .allMatch(Optional::isPresent);
            return reads.only(objects.stream().map(CommitObject::version).toList());
        });
        assertThat(bucket.recall(fetched)).hasSize(10);
        bucket.apply(new ObjectCommand.AbandonWrite(BatchedBucket.REF, WriteId.of(bucket.writes.version())));
    }

    /** One thread always gets the same reader. */
    private static List<Database> connections(LoggedFile file) {
        return List.of(file.write(writer -> writer), file.read(reader -> reader));
    }

    /** Returns the constant statements of a package, and those that the file has executed. */
    private static Set<String> statements(Class<?> inPackage, LoggedFile file) throws Exception {
        Set<String> statements = constantStatements(inPackage);
        for (Database used : connections(file)) {
            ((Map<?, ?>) field(used, "statementCache")).keySet().forEach(sql -> statements.add((String) sql));
        }
        return statements;
    }

    private static Object field(Database database, String name) throws ReflectiveOperationException {
        Field field = Database.class.getDeclaredField(name);
        field.setAccessible(true);
        return field.get(database);
    }

    /** Finds the statements among the string constants of a package and its subpackages. */
    private static Set<String> constantStatements(Class<?> inPackage) throws IOException, URISyntaxException {
        Set<String> statements = new TreeSet<>();
        Path module = Path.of(inPackage.getProtectionDomain().getCodeSource().getLocation().toURI());
        // The classes of another module come as a jar once it has been packaged.
        try (FileSystem jar = Files.isDirectory(module) ? null : FileSystems.newFileSystem(module);
                var classes = Files.walk((jar == null ? module : jar.getPath("/"))
                        .resolve(inPackage.getPackageName().replace('.', '/')))) {
            for (Path type : classes.filter(Files::isRegularFile).toList()) {
                for (var entry : ClassFile.of().parse(type).constantPool()) {
                    // A constant that ends with a space is the beginning of several statements.
                    if (entry instanceof StringEntry text
                            && text.stringValue().matches("(?s)(SELECT|UPDATE|DELETE|INSERT|REPLACE|WITH) .*\\S")) {
                        statements.add(text.stringValue().replaceFirst(" IN$", " IN (?,?)"));
                    }
                }
            }
        }
        return statements;
    }

    /** Returns nothing for a fragment, or for a statement about the temporary tables of a backup. */
    private static List<String> plan(Database file, String sql) throws ReflectiveOperationException {
        List<String> steps = new ArrayList<>();
        try (Statement statement = ((Connection) field(file, "connection")).createStatement();
                ResultSet rows = statement.executeQuery("EXPLAIN QUERY PLAN " + sql)) {
            while (rows.next()) {
                steps.add(rows.getString("detail"));
            }
            return List.copyOf(steps);
        } catch (SQLException _) {
            return List.of();
        }
    }
}
