package io.spillway.system.transfer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.server.NotInstalled;
import org.junit.jupiter.api.Assumptions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A User-Mode Linux guest with the kernel's NFS server, Samba, and the kernel's clients for both. It sees this checkout and this JDK read-only, so
 * the command {@code spillway} runs there, as the unprivileged user of that name.
 */
final class NfsGuest implements AutoCloseable {
    private static final String SCRIPT = Path.of("servers", "nfs-guest.sh").toAbsolutePath().toString();
    private static final Duration SCRIPT_TIMEOUT = Duration.ofMinutes(10);

    private final Path exchange;
    private final Process guest;
    private final String prelude;
    private int scripts;

    /** @param suite the Debian suite that supplies the kernel and the NFS tools */
    NfsGuest(String suite, Path exchange) throws IOException, InterruptedException {
        install(suite);
        this.exchange = exchange;
        Path checkout = Path.of("..").toRealPath();
        Path jdk = Path.of(System.getProperty("java.home")).toRealPath();
        prelude = """
                as() {
                    setpriv --reuid "$1" --regid "$(id -g "$1")" --init-groups --no-new-privs \\
                        --inh-caps="${capabilities:--all}" --ambient-caps="${capabilities:--all}" "${@:2}"
                }
                spillway() {
                    as spillway env JAVA_HOME='%s' SPILLWAY_BUILD=never SPILLWAY_DATA=/srv/node/data \\
                        SPILLWAY_JAVA_OPTS=-XX:TieredStopAtLevel=1 '%s/spillway' "$@"
                }
                """.formatted(jdk, checkout);
        guest = new ProcessBuilder(SCRIPT, suite, exchange.toString(), jdk.toString(), checkout.toString())
                .redirectErrorStream(true).redirectOutput(exchange.resolve("console").toFile()).start();
    }

    static Stream<String> suites() {
        return Stream.of(System.getProperty("spillway.nfs.suites", "bookworm,trixie").split(","));
    }

    private static void install(String suite) throws IOException, InterruptedException {
        Assumptions.assumeTrue(Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0),
                () -> new NotInstalled("The NFS guest", "it must be built and started by root").skipReason());
        Process build = new ProcessBuilder("timeout", "900", SCRIPT, suite).redirectErrorStream(true).start();
        String output = new String(build.getInputStream().readAllBytes(), UTF_8);
        Assumptions.assumeTrue(build.waitFor() == 0,
                () -> new NotInstalled("The NFS guest of " + suite, output).skipReason());
    }

    /**
     * Runs a Bash script as the guest's root. In it, {@code as USER COMMAND} runs a command as another user, who has
     * only the capabilities in the variable {@code capabilities}.
     */
    CommandProcess run(String script) throws IOException {
        String number = Integer.toString(++scripts);
        Files.move(Files.writeString(exchange.resolve("draft"), prelude + script), exchange.resolve(number + ".sh"));
        Path code = exchange.resolve(number + ".code");
        if (Poll.until(SCRIPT_TIMEOUT, () -> Optional.of(code).filter(Files::exists), guest::isAlive).isEmpty()) {
            throw new IOException("the guest did not finish this script:\n" + script + "\nIts console shows:\n"
                    + read("console"));
        }
        return new CommandProcess(Integer.parseInt(read(number + ".code").strip()), read(number + ".out"),
                read(number + ".err"));
    }

    /** Runs a script that must succeed, and returns its standard output. */
    String sh(String script) throws IOException {
        CommandProcess run = run(script);
        assertThat(run.code()).as("%s\n%s%s", script, run.out(), run.err()).isZero();
        return run.out();
    }

    /** Starts a node that may free every folder in /mnt, and offloads the files that were idle for two years. */
    void startAppliance(String capabilities) throws IOException {
        sh("""
                printf '%s:x:%s::/:/bin/false\\n' spillway 61000:61000 alice 61001:61001 bob 61002:61001 \\
                    carol 61003:61003 >>/etc/passwd
                install -d -m 700 -o spillway /srv/node
                cat >/tmp/policy.yaml <<END
                apiVersion: spillway/v1
                policy: old
                applies: { containers: ["*"] }
                rules: [{ name: old, when: object.idle > days(730), then: { tier: cold } }]
                END
                """);
        restartNode(capabilities);
        sh("""
                spillway target add cold --type directory --path /srv/node/cold --encryption off
                spillway policy apply /tmp/policy.yaml --yes
                spillway node folder add --free /mnt
                """);
    }

    /** @param capabilities the service's {@code AmbientCapabilities}, in the notation of setpriv */
    void restartNode(String capabilities) throws IOException {
        sh("""
                if pkill -u spillway java; then while pgrep -u spillway java; do sleep 0.5; done; fi
                : >/tmp/node.log
                capabilities=%s spillway serve >>/tmp/node.log 2>&1 &
                until grep -q '^ready ' /tmp/node.log; do kill -0 $! || { cat /tmp/node.log; exit 1; }; sleep 1; done
                """.formatted(capabilities));
    }

    private String read(String file) throws IOException {
        return new String(Files.readAllBytes(exchange.resolve(file)), UTF_8);
    }

    /** The guest has a PID namespace of its own, so all its processes end with the first. */
    @Override
    public void close() {
        guest.destroyForcibly().onExit().join();
    }
}
