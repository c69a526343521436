package io.spillway.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A repository of restic in MinIO. restic runs at its defaults, but with 12 connections. */
record Restic(Path program, TlsMinio cloud, String endpoint, Path folder) {
    static final String BUCKET = "restic";

    /** @param folder takes the cache */
    static Restic init(Path program, TlsMinio cloud, String endpoint, Path folder)
            throws IOException, InterruptedException {
        var restic = new Restic(program, cloud, endpoint, folder);
        cloud.createBucket(BUCKET);
        if (Programs.start(restic.command("init")).waitFor() != 0) {
            throw new IOException("restic could not create its repository; its messages are above");
        }
        return restic;
    }

    ProcessBuilder command(String... words) {
        ProcessBuilder command = Programs.command(program, "--quiet", "--repo", "s3:" + endpoint + "/" + BUCKET,
                "--cacert", cloud.certificate(), "--cache-dir", folder.resolve("restic-cache"), "--option",
                "s3.connections=12");
        command.command().addAll(List.of(words));
        Credentials key = cloud.server().servers().credentials();
        command.environment().keySet().removeIf(name -> name.startsWith("AWS_") || name.startsWith("RESTIC_"));
        command.environment().putAll(Map.of("AWS_ACCESS_KEY_ID", key.accessKey(), "AWS_SECRET_ACCESS_KEY",
                key.secretKey(), "RESTIC_PASSWORD", key.secretKey()));
        return command.inheritIO().redirectOutput(ProcessBuilder.Redirect.DISCARD);
    }
}
