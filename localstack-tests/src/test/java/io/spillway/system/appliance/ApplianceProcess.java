package io.spillway.system.appliance;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** One run of the appliance as a child process on a data directory. */
public final class ApplianceProcess implements RunningAppliance {
    private static final Duration START = Duration.ofMinutes(5);
    private static final Duration STOP = Duration.ofMinutes(2);

    private final Process process;
    private final ReadyLine ready;
    private final Path output;

    private ApplianceProcess(Process process, ReadyLine ready, Path output) {
        this.process = process;
        this.ready = ready;
        this.output = output;
    }

    /**
     * How to start it.
     *
     * @param data its data directory
     * @param jvmOptions flags of its virtual machine
     * @param settings {@code key=value} each, as after {@code --set}
     * @param s3 where its S3 port listens; port 0 takes any that is free
     * @param invitation of a cluster that it joins; empty for none
     * @param starter a command that starts it, with arguments
     * @param lib the jars of the build that runs
     */
    public record Launch(Path data, List<String> jvmOptions, List<String> settings, String s3, String invitation,
            List<String> starter, Path lib) {
        public Launch {
            starter = List.copyOf(starter);
            jvmOptions = List.copyOf(jvmOptions);
            settings = List.copyOf(settings);
        }

        public static Launch on(Path data) {
            return new Launch(data, List.of("-XX:+UseSerialGC", "-Xmx256m"), List.of(), "127.0.0.1:0", "", List.of(),
                    PackagedAppliance.lib());
        }

        public Launch withJvmOptions(String... options) {
            return new Launch(data, List.of(options), settings, s3, invitation, starter, lib);
        }

        public Launch with(String... more) {
            List<String> all = new ArrayList<>(settings);
            all.addAll(List.of(more));
            return new Launch(data, jvmOptions, all, s3, invitation, starter, lib);
        }

        /** At a port that stays the same after a restart. */
        public Launch atPort(int port) {
            return new Launch(data, jvmOptions, settings, "127.0.0.1:" + port, invitation, starter, lib);
        }

        public Launch at(String hostAndPort) {
            return new Launch(data, jvmOptions, settings, hostAndPort, invitation, starter, lib);
        }

        /** For the first start of a node that joins others. */
        public Launch joining(String token) {
            return new Launch(data, jvmOptions, settings, s3, token, starter, lib);
        }

        /** By a command that starts another one in its own place, such as {@code setpriv}. */
        public Launch startedBy(String... command) {
            return new Launch(data, jvmOptions, settings, s3, invitation, List.of(command), lib);
        }

        /** Run by another build. */
        public Launch of(Path jars) {
            return new Launch(data, jvmOptions, settings, s3, invitation, starter, jars);
        }

        boolean needsProcess() {
            Launch plain = on(data);
            return !jvmOptions.equals(plain.jvmOptions) || !starter.isEmpty() || !lib.equals(plain.lib);
        }

        private List<String> command() {
            List<String> command = new ArrayList<>(starter);
            command.addAll(PackagedAppliance.command(lib, PackagedAppliance.Cache.STARTUP, jvmOptions));
            command.addAll(List.of("serve", "--data", data.toString(), "--s3", s3));
            if (settings.stream().noneMatch(setting -> setting.startsWith("admin.address="))) {
                command.addAll(List.of("--admin", "127.0.0.1:0"));
            }
            if (!invitation.isEmpty()) {
                command.addAll(List.of("--join", invitation));
            }
            settings.forEach(setting -> command.addAll(List.of("--set", setting)));
            return command;
        }
    }

    /** Starts it and returns when it has said that it is ready. */
    public static ApplianceProcess start(Launch launch) throws IOException, InterruptedException {
        Path output = Files.createTempFile("appliance-", ".log");
        Process process = new ProcessBuilder(launch.command()).redirectErrorStream(true)
                .redirectOutput(output.toFile()).start();
        Optional<ReadyLine> ready = Poll.until(START,
                () -> process.isAlive() ? ReadyLine.find(output) : Optional.empty(), process::isAlive);
        if (ready.isEmpty()) {
            process.destroyForcibly();
            throw new IOException("the appliance did not become ready; it said:\n" + Files.readString(output));
        }
        return new ApplianceProcess(process, ready.get(), output);
    }

    @Override
    public URI s3() {
        return ready.s3();
    }

    @Override
    public URI admin() {
        return ready.admin();
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Everything that it has printed so far, on both streams. */
    public String output() throws IOException {
        return Files.readString(output);
    }

    @Override
    public String logForFailure() throws IOException {
        return output();
    }

    /** SIGKILL; returns when it is gone. */
    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** SIGSTOP: it keeps its memory and connections, and does nothing until {@link #wake}. */
    public void freeze() throws IOException, InterruptedException {
        signal("STOP");
    }

    public void wake() throws IOException, InterruptedException {
        signal("CONT");
    }

    private void signal(String name) throws IOException, InterruptedException {
        int code = new ProcessBuilder("kill", "-" + name, String.valueOf(pid())).inheritIO().start().waitFor();
        if (code != 0) {
            throw new IOException("SIG" + name + " could not be sent to process " + pid());
        }
    }

    /** SIGTERM, as an operator would; answers its exit code. */
    public int stop() throws IOException, InterruptedException {
        process.destroy();
        if (!process.waitFor(STOP.toSeconds(), TimeUnit.SECONDS)) {
            throw new IOException("the appliance did not end within " + STOP + " of SIGTERM; it said:\n" + output());
        }
        return process.exitValue();
    }

    /** Leaves no process behind, however the test ended. */
    @Override
    public void close() throws IOException {
        process.destroyForcibly();
        try {
            process.waitFor();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        Files.deleteIfExists(output);
    }
}
