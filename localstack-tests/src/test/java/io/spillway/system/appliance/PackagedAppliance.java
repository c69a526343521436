package io.spillway.system.appliance;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The appliance as it was packaged, run as the launcher runs it. */
public final class PackagedAppliance {
    private PackagedAppliance() {}

    /** What the JVM knows before it starts, as the launcher chooses it. */
    public enum Cache {
        STARTUP, COMMANDS;

        private String file() {
            return name().toLowerCase(Locale.ROOT) + ".aot";
        }
    }

    /** Java with these options and the appliance's main class; its arguments are to follow. */
    public static List<String> command(Cache cache, List<String> jvmOptions) {
        return command(lib(), cache, jvmOptions);
    }

    /** The jars of this build. */
    public static Path lib() {
        return Path.of(System.getProperty("spillway.lib", "../appliance/target/spillway/lib")).toAbsolutePath();
    }

    /** @param lib the jars of any build */
    public static List<String> command(Path lib, Cache cache, List<String> jvmOptions) {
        if (!Files.isDirectory(lib)) {
            throw new IllegalStateException(
                    "the packaged appliance is missing at " + lib + "; run ./mvnw package first");
        }
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        // Servers of most tests are over before the second compiler has begun to pay.
        command.add("-XX:TieredStopAtLevel=1");
        // With the default sizes, loading and compiling classes sets off full collections.
        command.addAll(List.of("-XX:ReservedCodeCacheSize=240m", "-XX:MetaspaceSize=128m"));
        // Cheaper starts. DemoIT and the package tests go through the launcher, which verifies bytecode.
        command.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote",
                "-XX:ArchiveRelocationMode=0", "-XX:-AOTReplayTraining", "-XX:+UseTransparentHugePages"));
        command.addAll(jvmOptions);
        if (cache == Cache.STARTUP) {
            // The JVM ignores a cache that was trained with other module options.
            command.add("--add-exports=java.base/jdk.internal.module=ALL-UNNAMED");
        }
        // Naming a cache that was not trained would also turn off the JDK's own class archive.
        if (Files.exists(lib.resolveSibling(cache.file()))) {
            command.add("-XX:AOTCache=" + lib.resolveSibling(cache.file()));
        }
        command.addAll(List.of("-Xlog:disable",
                "-Xlog:all=warning:stderr", "-Xlog:aot=off:stderr", "-Xlog:cds=off:stderr", "-Xlog:pagesize=off:stderr",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow", "-cp", lib.resolve("*").toString(),
                "io.spillway.appliance.Main"));
        return command;
    }
}
