package io.spillway.tier.crash;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.fault.Step;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.node.TestTarget;

import static org.assertj.core.api.Assertions.assertThat;

/** Tells the story until it comes to a step, and ends there as a process does that is killed: nothing is closed. */
final class HaltingProcess {
    static final int HALTED = 86;

    /** Long enough for a machine that is very busy, and short enough to find a process that hangs. */
    static final long SECONDS = 300;

    private HaltingProcess() {}

    /** Runs a class like this one in a process of its own, which writes into the folder what it says. Answers its exit code. */
    static int run(Class<?> story, Path folder, TestTarget target, Step step, Failpoints.Side side, String... more)
            throws IOException, InterruptedException {
        Process child = new ProcessBuilder(command(story, folder, target, step.name(), side.name(), more))
                .redirectErrorStream(true).redirectOutput(folder.resolve("output").toFile()).start();
        try {
            assertThat(child.waitFor(SECONDS, TimeUnit.SECONDS)).as("the process ends in time").isTrue();
            return child.exitValue();
        } finally {
            child.destroyForcibly();
        }
    }

    static List<String> command(Class<?> story, Path folder, TestTarget target, String step, String side,
            String... more) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> words = new ArrayList<>(List.of(java, "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow", "-cp", System.getProperty("java.class.path"),
                story.getName(), folder.toString(), target.getClass().getName(), step, side));
        words.addAll(List.of(more));
        return words;
    }

    /** Makes a target of the class with this name. */
    static TestTarget target(String name) throws ReflectiveOperationException {
        return Class.forName(name).asSubclass(TestTarget.class).getConstructor().newInstance();
    }

    /** Ends the process at a step, or stops it at each. */
    static Failpoints at(String step, String side) {
        return step.equals(Endings.EACH) ? Endings.atEach() : (at, on) -> {
            if (at.name().equals(step) && on.name().equals(side)) {
                Runtime.getRuntime().halt(HALTED);
            }
        };
    }

    /** Folder, class of the target, step, side. */
    public static void main(String[] arguments) throws Exception {
        Path folder = Path.of(arguments[0]);
        TestTarget target = target(arguments[1]);
        Failpoints halting = at(arguments[2], arguments[3]);
        try (TestNode node = TestNode.open(folder, TestNode.Setup.on(target).withFailpoints(halting))) {
            new Story(node, new Ledger(folder.resolve("ledger"))).tell();
        }
    }
}
