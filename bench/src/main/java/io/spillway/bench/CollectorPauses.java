package io.spillway.bench;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;

import io.spillway.bench.Measurement.Figure;

/** The longest pause of a node under load that holds {@link Ballast} in a heap of 8 GiB, under the launcher's choice of collector. */
record CollectorPauses(Bed bed) implements Scenario {
    private static final Duration TIME = Duration.ofSeconds(75);
    private static final Pattern SAFEPOINT = Pattern.compile("Total: (\\d+) ns");
    private static final Pattern OLD_COLLECTION = Pattern.compile("Pause Full|Pause Young \\(Mixed");

    @Override
    public void round(Report report) throws IOException, InterruptedException {
        bed.withFolder("pauses", folder -> {
            Path log = folder.resolve("gc.log");
            Launcher launcher = bed.launcher()
                    .with("-Xmx8g -javaagent:%s -Xlog:gc,safepoint:file=%s::filecount=0".formatted(agent(folder), log));
            try (Appliance node = Appliance.start(launcher, folder.resolve("data"), List.of())) {
                int ready = Files.readString(log).length();
                S3Load s3 = node.load("pauses");
                s3.createBucket();
                Body body = new Body(4 << 10);
                report.add(new Load("PUT 4KiB with 4 GiB of live heap", 16, Long.MAX_VALUE, TIME,
                        OptionalLong.of(node.pid())).run(() -> s3.puts(body)));
                String events = Files.readString(log).substring(ready);
                report.add(new Figure("longest pause with 4 GiB of live heap", "ms", SAFEPOINT.matcher(events).results()
                        .mapToLong(pause -> Long.parseLong(pause.group(1))).max().orElseThrow() / 1e6));
                report.add(new Figure("collections of the old generation meanwhile", "pauses",
                        (double) OLD_COLLECTION.matcher(events).results().count()));
            }
        });
    }

    private static Path agent(Path folder) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", Ballast.class.getName());
        String name = Ballast.class.getName().replace('.', '/') + ".class";
        Path path = folder.resolve("ballast.jar");
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(path), manifest);
                InputStream code = Objects.requireNonNull(ClassLoader.getSystemResourceAsStream(name))) {
            jar.putNextEntry(new JarEntry(name));
            code.transferTo(jar);
        }
        return path;
    }
}
