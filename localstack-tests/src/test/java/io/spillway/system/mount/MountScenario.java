package io.spillway.system.mount;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;

import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

import static org.assertj.core.api.Assertions.assertThat;

/** An appliance with a mounted bucket, shared by the tests of a class. */
@ResourceLock("MountScenario.folder") // The subclasses share the static fields.
abstract class MountScenario {
    static final String BUCKET = "share";
    static final int MIB = 1 << 20;

    @TempDir
    static Path folder;
    static ApplianceProcess appliance;
    static Bucket bucket;
    static MountProcess mount;

    @BeforeAll
    static void start() throws Exception {
        MountProcess.assumeFuse();
        // With this heap, a function takes bodies larger than one part.
        appliance = ApplianceProcess
                .start(ApplianceProcess.Launch.on(data()).withJvmOptions("-XX:+UseSerialGC", "-Xmx640m"));
        bucket = new Bucket(appliance.s3(), ApplianceCredentials.of(data()), BUCKET);
        bucket.create();
        mount = mount(BUCKET, "mount");
    }

    @AfterAll
    static void stop() throws IOException {
        try (var _ = appliance; var _ = bucket; var last = mount) {
            assertThat(last == null ? "" : last.log()).doesNotContain("internal error");
        }
    }

    static Path data() {
        return folder.resolve("data");
    }

    static MountProcess mount(String source, String name) throws IOException {
        return new MountProcess(source, folder.resolve(name), data(), appliance.s3());
    }

    static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    static void compareWithLocal(MountProcess mounted, int seed, int steps, int span) throws IOException {
        String name = "seed" + seed;
        try (var expected = new RandomOperations(folder.resolve(name), seed, span);
                var actual = new RandomOperations(mounted.path(name), seed, span)) {
            for (int step = 0; step < steps; step++) {
                assertThat(actual.next()).as("seed %d, step %d: %s", seed, step, mounted.log())
                        .isEqualTo(expected.next());
            }
        }
        String describe = "; find . ! -name '.fuse_hidden*' -printf '%p %y %m\\n' -type f -exec cksum {} + | sort";
        assertThat(mounted.sh("cd " + name + describe)).isEqualTo(mounted.sh("cd " + folder.resolve(name) + describe));
    }

    /** Writes through tee, because a child process of this JVM would inherit the open file and sync it on closing it. */
    static void loseConflict(int length) throws IOException {
        String name = "contested" + length;
        Path file = mount.path(name);
        Process loser = new ProcessBuilder("env", "LC_ALL=C", "tee", file.toString())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        try (OutputStream input = loser.getOutputStream()) {
            input.write(bytes(length));
            input.flush();
            Poll.awaitThat("the whole file", Duration.ofMinutes(2), () -> file.toFile().length() == length);
            bucket.put(name, bytes(7));
        }

        assertThat(loser.errorReader().readAllAsString()).contains("Stale file handle");
        assertThat(Files.readAllBytes(mount.path(name))).isEqualTo(bytes(7));
        String copy = mount.sh("ls " + name + ".conflict-*");
        assertThat(bucket.read(copy).orElseThrow()).isEqualTo(bytes(length));
        assertThat(mount.log()).contains(copy);
    }
}
