package io.spillway.system.command;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.spillway.cluster.api.FreePorts;
import io.spillway.system.appliance.Poll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code ./spillway demo} as its users start it. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Order(1)
class DemoIT {
    private static final Path LAUNCHER = Path.of("..", "spillway").toAbsolutePath().normalize();
    private static final Duration TOUR = Duration.ofMinutes(20);
    /** Of a cloud on this machine, where it is not there yet. */
    private static final Duration INSTALL = Duration.ofMinutes(4);
    private static final Duration START = Duration.ofMinutes(2);
    private static final Duration END = Duration.ofMinutes(2);
    private static final int MOST_NODES = 6;
    private static final long SEED = 20_261_126;

    @TempDir
    private Path folder;

    @BeforeEach
    void writeFiles() throws IOException {
        Random random = new Random(SEED);
        write(random, "README.md", 10_000);
        write(random, "empty", 0);
        write(random, "small/one.txt", 100);
        write(random, "large/three hundred.jpg", 300_000);
        for (int i = 0; i < 12; i++) {
            write(random, "medium/" + i + ".bin", 5_000 + i);
        }
    }

    /** The demo checks each step itself; this test checks that it reports them all, and that its hints work. */
    @Test
    @Tag("journey")
    void theTourEndsWellAndTheApplianceStaysUntilASignal() throws Exception {
        try (Demo demo = Demo.onItsOwnFiles(folder)) {
            Poll.awaitThat("the end of the tour", TOUR,
                    () -> demo.output().contains("stays up until Ctrl-C") || !demo.process().isAlive());
            assertTheWholeStory(demo, "[1-9]\\d+", "[1-9]\\d+");
            assertThat(demo.output()).containsPattern("Dashboard +http://127.0.0.1:\\d+/\\S+");
            ProcessHandle appliance = demo.appliance().orElseThrow();
            assertThat(demo.pasteSuggestions()).isEqualTo(3);

            demo.signal();

            assertThat(demo.end(END)).as("a signal is a good end: " + demo.output()).isZero();
            assertThat(appliance.isAlive()).isFalse();
        }
    }

    /** The first tour is stopped as soon as its node runs, which leaves a used folder for the second. */
    @Test
    @Tag("faults")
    void aSignalEndsTheTourAndTheNextOneReusesItsFolder() throws Exception {
        try (Demo demo = Demo.start(folder, "--exit")) {
            ProcessHandle appliance = demo.awaitAppliance();

            demo.signal();

            assertThat(demo.end(END)).as(demo.output()).isEqualTo(143);
            assertThat(appliance.isAlive()).isFalse();
            assertThat(demo.output()).doesNotContain("Exception");
        }
        tourOfAnOffload();
    }

    @Test
    void aCopyOfTheUsersFilesIsOffloadedToAzure() throws Exception {
        assertThat(tourOfAnOffload("--cloud", "azure")).contains("Start Azurite", "--type azure");
    }

    @Test
    @Tag("faults")
    void picturesGetThumbnailsAndTagsAndAreTieredByTag() throws Exception {
        try (Demo demo = Demo.onItsOwnFiles(folder, "--functions", "--exit")) {
            assertThat(demo.end(TOUR)).as(demo.output()).isZero();
            assertThat(demo.output()).contains("thumbnails/inbox/file-6  128 x 96 pixels",
                    "month,account,place,policy");
        }
    }

    @Test
    void scrambledFilesAreRolledBackAndADestroyedNodeKeepsItsRecoveryPoint() throws Exception {
        try (Demo demo = Demo.start(folder, "--protect", "--exit")) {
            assertThat(demo.end(TOUR)).as(demo.output()).isZero();
            assertThat(demo.output())
                    .containsSubsequence("16 files exported as they were", "6  deleted or renamed since",
                            "10  overwritten since", "16 files read back: 0 lost, 0 changed", "1 of 1 bucket restored",
                            "PROMISED", "kill -9", "16 files read back: 0 lost, 0 changed")
                    .containsPattern("[1-9][\\d,]+ writes were acknowledged before it: 0 lost");
        }
    }

    /** Three files are old and move. The empty one has nothing to move. */
    private String tourOfAnOffload(String... options) throws Exception {
        for (String name : List.of("README.md", "empty", "small/one.txt", "large/three hundred.jpg")) {
            Files.setLastModifiedTime(folder.resolve("files").resolve(name), FileTime.fromMillis(1_400_000_000_000L));
        }
        List<String> originals = describeFiles();
        try (Demo demo = Demo.start(folder,
                Stream.concat(Stream.of("--exit"), Stream.of(options)).toArray(String[]::new))) {
            assertThat(demo.end(INSTALL.plus(TOUR))).as(demo.output()).isZero();
            assertThat(demo.output().replaceAll("\\s+", " ")).containsSubsequence("Survey:", "aws:", "azure:", "b2:",
                    "with encryption on", "named by a backup", "recovery test", "Deleted 3 files", "Put back:",
                    "16 files compared by SHA-256 and modification time: 0 lost, 0 changed");
            assertThat(describeFiles()).isEqualTo(originals);
            assertThat(demo.appliance().filter(ProcessHandle::isAlive)).isEmpty();
            return demo.output();
        }
    }

    private List<String> describeFiles() throws IOException {
        List<String> files = new ArrayList<>();
        try (Stream<Path> paths = Files.walk(folder.resolve("files"))) {
            for (Path file : paths.filter(Files::isRegularFile).sorted().toList()) {
                files.add(file + " " + Files.readAttributes(file, "unix:ino,ctime,lastAccessTime"));
            }
        }
        return files;
    }

    /** The counts are regular expressions. */
    private static void assertTheWholeStory(Demo demo, String files, String tiered) {
        String text = demo.output().replaceAll("\\s+", " ");
        for (String provider : List.of("aws", "azure", "b2")) {
            assertThat(text).containsPattern(
                    "These files: .* %1$s:.* SCALED to 100 TiB .* %1$s:\\S+ \\$\\S+ \\$[1-9]".formatted(provider));
        }
        assertThat(text)
                .containsSubsequence("with encryption on", "kill -9", "The kill interrupted the run", "recovery point",
                        "kill -9", "rm -r", "backup restore", "Every imported file survived")
                .containsPattern("Due, by the estimate (" + tiered + " objects, .*) Tiered, by S3 listing \\1 ")
                .containsPattern(" (" + files + ") objects compared by SHA-256: 0 lost, 0 changed.* \\1 exported files"
                        + " have the contents, times and modes of their originals, and none is missing")
                .doesNotContain("--at ");
    }

    @ParameterizedTest
    @CsvSource({"localstack,Start LocalStack", "b2,Start the Backblaze B2 simulator"})
    @Tag("faults") // a minute each, of a tour that CI gives on a folder
    void theTourIsTheSameOnACloud(String cloud, String start) throws Exception {
        assertThat(tourOfAnOffload("--cloud", cloud)).contains(start, "is bucket spillway-demo at http://127.0.0.1:");
    }

    /** One of them is killed in the middle of a load, and the demo itself looks for all that was acknowledged. */
    @Test
    @Tag("faults") // SecondSiteIT covers most of it
    void ofTwoSitesOneIsLostAndComesBack() throws Exception {
        try (Demo demo = Demo.onItsOwnFiles(folder, "--exit", "--sites", "2")) {
            assertThat(demo.end(TOUR)).as(demo.output()).isZero();
            assertThat(demo.output()).containsPattern("Paris had acknowledged [\\d,]+ of [\\d,]+ uploads")
                    .containsPattern("Lyon accepted its first write [\\d.]+ s after the kill")
                    .containsPattern("[\\d,]+ objects, \\d+ missing, 0 changed")
                    .contains("Both sites hold the same", "Every acknowledged write is intact");
        }
    }

    @Test
    @Tag("faults")
    void aTreeOutlivesBothSitesAndWhatWasNeverTieredIsNamed() throws Exception {
        for (String old : List.of("README.md", "small/one.txt", "large/three hundred.jpg")) {
            Files.setLastModifiedTime(folder.resolve("files").resolve(old),
                    FileTime.from(Instant.parse("2020-01-01T00:00:00Z")));
        }
        write(new Random(SEED), "large/new.jpg", 200_000);
        try (Demo demo = Demo.start(folder, "--exit", "--sites", "2")) {
            assertThat(demo.end(TOUR)).as(demo.output()).isZero();
            assertThat(demo.output()).contains("Tiered at paris: 3 objects", "Tiered at lyon: 3 objects",
                    "Never tiered, and lost with the sites: large/new.jpg", "SHA-256: 1 lost, 0 changed");
        }
    }

    @Test
    @Tag("faults") // ThreeNodesIT covers most of it
    void ofThreeNodesAnyMayFail() throws Exception {
        try (Demo demo = Demo.start(folder, "--exit", "--nodes", "3")) {
            assertThat(demo.end(TOUR)).as(demo.output()).isZero();
            assertThat(demo.output()).containsPattern("All [\\d,]+ uploads succeeded")
                    .containsPattern("Node 4 replaced node 3, and \\d+ copies were rebuilt")
                    .containsPattern("[\\d,]+ objects on three nodes, 0 missing, 0 changed");
        }
    }

    /** No write may fail, so elections must end within seconds. Beside other clusters, six nodes lack the CPU for that. */
    @Test
    @Tag("faults")
    @ResourceLock(Resources.GLOBAL)
    void threeNodesGrowToSixAndLoseOne() throws Exception {
        try (Demo demo = Demo.start(folder, "--exit", "--nodes", "6")) {
            assertThat(demo.end(TOUR)).as(demo.output()).isZero();
            assertThat(demo.output()).containsPattern("0 \\(root\\) +0 ")
                    .containsPattern("[1-9][\\d,]* chunks were rebuilt")
                    .containsPattern("[\\d,]+ objects on five nodes, 0 missing, 0 changed");
        }
    }

    @Test
    void aFolderOfSomethingElseIsRefused() throws Exception {
        Path foreign = Files.createDirectory(folder.resolve("demo"));
        Files.writeString(foreign.resolve("letter"), "dear");

        try (Demo demo = Demo.start(folder, "--exit")) {
            assertThat(demo.end(START)).isEqualTo(1);
            assertThat(demo.output()).contains("was not made by a demo and holds letter").contains("--data");
            assertThat(foreign.resolve("letter")).hasContent("dear");
        }
    }

    private void write(Random random, String name, int size) throws IOException {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        Path file = folder.resolve("files").resolve(name);
        Files.createDirectories(file.getParent());
        Files.write(file, bytes);
    }

    /** A demo on the files, as a process. */
    private record Demo(Process process, Path data, Path log) implements AutoCloseable {
        static Demo start(Path folder, String... options) throws IOException {
            return onItsOwnFiles(folder,
                    Stream.concat(Stream.of("--from", folder.resolve("files").toString()), Stream.of(options))
                            .toArray(String[]::new));
        }

        static Demo onItsOwnFiles(Path folder, String... options) throws IOException {
            Path data = folder.resolve("demo");
            Path log = folder.resolve("output");
            List<String> command = new ArrayList<>(List.of(LAUNCHER.toString(), "demo", "--data", data.toString()));
            command.addAll(List.of(options));
            return new Demo(launch(command, log), data, log);
        }

        private static Process launch(List<String> command, Path log) throws IOException {
            ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true)
                    .redirectOutput(log.toFile());
            builder.environment().keySet().removeIf(name -> name.startsWith("SPILLWAY_"));
            // The launcher would otherwise build inside of this build, when somebody has saved a file meanwhile.
            builder.environment().put("SPILLWAY_BUILD", "never");
            builder.environment().put("SPILLWAY_PROFILE", "small");
            var ports = new StringJoiner(",");
            for (int node = 0; node < MOST_NODES; node++) {
                ports.add(Integer.toString(FreePorts.reserve()));
            }
            // The second compiler does not pay in a minute. Another process could take the usual ports at any time.
            builder.environment().put("SPILLWAY_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Dspillway.demo.ports=" + ports);
            return builder.start();
        }

        /** Runs the text after "things to try" in a shell, and returns the number of commands in it. */
        long pasteSuggestions() throws IOException, InterruptedException {
            String script = output().replaceFirst("(?s).*things to try[^\n]*(.*)The demo stays up.*", "$1");
            Path pasted = log.resolveSibling("pasted");
            Process shell = launch(List.of("bash", "-ec", script), pasted);
            int exitCode = new Demo(shell, data, pasted).end(END);
            assertThat(exitCode).as(Files.readString(pasted)).isZero();
            return script.lines().filter(line -> line.contains("--data")).count();
        }

        /** The process of the appliance that now runs, as far as it has said so. */
        Optional<ProcessHandle> appliance() throws IOException {
            Path run = data.resolve("appliance/run");
            return Files.exists(run)
                    ? Files.readAllLines(run).stream().filter(line -> line.startsWith("process="))
                            .findFirst().flatMap(line -> ProcessHandle.of(Long.parseLong(line.substring(8))))
                    : Optional.empty();
        }

        ProcessHandle awaitAppliance() throws IOException {
            return Poll.until(START, this::appliance, process::isAlive).orElseThrow();
        }

        /** SIGTERM: Java does the same at Ctrl-C, which a process started in the background may not receive. */
        void signal() {
            process.destroy();
        }

        /** Its exit code; it is killed if it does not end, which then is none that a test expects. */
        int end(Duration patience) throws InterruptedException {
            if (!process.waitFor(patience.toSeconds(), TimeUnit.SECONDS)) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
            return process.waitFor();
        }

        /** Leaves no process behind, however the test ended. */
        @Override
        public void close() throws IOException {
            appliance().ifPresent(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }

        String output() {
            try {
                return Files.readString(log);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
