package io.spillway.replication.provision;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.util.HexFormat;
import java.util.stream.Stream;

import io.spillway.cluster.api.digest.Digests;

/** The release archive that a new instance installs. */
final class SitePackage {
    private SitePackage() {}

    /** The package that this command runs from, or the newest that this checkout has made. */
    static Path thisBuild(Path made) throws IOException, InterruptedException, ProvisioningException {
        Path home = Path.of(System.getProperty("spillway.home", "."));
        if (!Files.isDirectory(home.resolve("runtime"))) {
            Path target = home.resolve("appliance/target");
            try (Stream<Path> files = Files.isDirectory(target) ? Files.list(target) : Stream.empty()) {
                return files.filter(file -> file.getFileName().toString().matches("spillway-.*-linux-.*\\.tar\\.gz"))
                        .max(Path::compareTo)
                        .orElseThrow(() -> new ProvisioningException("this checkout has no package; make"
                                + " one with: ./mvnw package -Ppackages -DskipTests"));
            }
        }
        Path folder = home.toRealPath();
        Process tar = new ProcessBuilder("tar", "--sort=name", "--owner=0", "--group=0", "--numeric-owner", "-czf",
                made.toString(), "-C", String.valueOf(folder.getParent()), String.valueOf(folder.getFileName()))
                .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        if (tar.waitFor() != 0) {
            throw new ProvisioningException("tar could not pack " + folder + "; give a package with --package");
        }
        return made;
    }

    /** Returns the CPU architecture from the package's name; a package made on this machine has this machine's. */
    static String processor(Path archive) {
        String name = String.valueOf(archive.getFileName());
        String processor = name.contains("-linux-")
                ? name.substring(name.indexOf("-linux-") + "-linux-".length()).replace(".tar.gz", "")
                : System.getProperty("os.arch");
        return processor.equals("aarch64") ? "arm64" : "x86_64";
    }

    static String sha256(Path file) throws IOException, ProvisioningException {
        if (!Files.isRegularFile(file)) {
            throw new ProvisioningException("there is no package " + file);
        }
        try (InputStream bytes = new DigestInputStream(Files.newInputStream(file), Digests.sha256())) {
            bytes.transferTo(OutputStream.nullOutputStream());
            return HexFormat.of().formatHex(((DigestInputStream) bytes).getMessageDigest().digest());
        }
    }
}
