package io.spillway.tier.crash;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.fault.Failpoints.Side;
import io.spillway.tier.fault.Step;
import io.spillway.tier.node.FolderTarget;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * What a process leaves in a node's folder if it ends at a step of a story, for every step. The story is told once: at each
 * step the process stands still, every thread of it, and the folder is copied.
 */
final class Endings {
    /** What a process is given in the place of a step, so that it waits at each. */
    static final String EACH = "each";
    /** Held while a copy is made, and by a story while it changes an object and notes it: no copy comes between the two. */
    static final Object STANDSTILL = new Object();
    private static final String HERE = "stopped at ";

    private final Map<String, Path> copies = new HashMap<>();
    private final StringBuilder output = new StringBuilder();

    /**
     * Has the story told.
     *
     * @param folder of the node; the story goes on from what is there
     * @param room where the copies are made, on the same disk as the folders that they are brought to
     */
    Endings(Class<?> story, Path folder, Path room, String... more) throws Exception {
        Process process = new ProcessBuilder(
                HaltingProcess.command(story, folder, new FolderTarget(), EACH, EACH, more)).redirectErrorStream(true)
                .start();
        // One that hangs ends then, and so does the reading of what it says.
        CompletableFuture.delayedExecutor(HaltingProcess.SECONDS, TimeUnit.SECONDS).execute(process::destroyForcibly);
        try (BufferedReader said = process.inputReader(); Writer answer = process.outputWriter()) {
            for (String line = said.readLine(); line != null; line = said.readLine()) {
                if (line.startsWith(HERE)) {
                    String at = line.substring(HERE.length());
                    signal(process, "STOP");
                    awaitStandstill(process);
                    copy(folder, room.resolve(at));
                    copies.put(at, room.resolve(at));
                    signal(process, "CONT");
                    answer.write('\n');
                    answer.flush();
                } else {
                    output.append(line).append('\n');
                }
            }
            assertThat(process.waitFor()).as(output.toString()).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    /** Brings what was left at a step into a folder, once. Fails if the story does not lead there. */
    synchronized void bring(Step step, Side side, Path folder) throws IOException {
        Path copy = copies.remove(name(step, side));
        assertThat(copy).as("the story comes to %s %s\n%s", side, step, output).isNotNull();
        Files.move(copy, folder, StandardCopyOption.REPLACE_EXISTING);
    }

    private static String name(Step step, Side side) {
        return side + "-" + step;
    }

    /** Waits at each step, when it comes there first, until whoever has started this process has made the copy. */
    static Failpoints atEach() {
        Set<String> met = new HashSet<>();
        return (step, side) -> {
            synchronized (STANDSTILL) {
                if (met.add(name(step, side))) {
                    System.out.println(HERE + name(step, side));
                    try {
                        if (System.in.read() < 0) {
                            throw new IOException("nobody makes copies any more");
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            }
        };
    }

    private static void signal(Process process, String signal) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("kill", "-" + signal, Long.toString(process.pid())).inheritIO().start().waitFor())
                .isZero();
    }

    /** A signal stops one thread after the other. */
    private static void awaitStandstill(Process process) throws IOException, InterruptedException {
        Path threads = Path.of("/proc", Long.toString(process.pid()), "task");
        while (!allStand(threads)) {
            TimeUnit.MILLISECONDS.sleep(1);
        }
    }

    private static boolean allStand(Path threads) throws IOException {
        try (Stream<Path> each = Files.list(threads)) {
            for (Path thread : (Iterable<Path>) each::iterator) {
                String state = Files.readString(thread.resolve("stat"));
                // Behind the name, which stands in brackets and may have any characters.
                if (state.charAt(state.lastIndexOf(')') + 2) != 'T') {
                    return false;
                }
            }
            return true;
        } catch (NoSuchFileException _) {
            return false; // It has ended since it was listed.
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }
}
