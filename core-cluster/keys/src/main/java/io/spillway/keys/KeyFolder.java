package io.spillway.keys;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.Properties;

import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.text.SmallFile;
import io.spillway.cluster.directory.SealedSecret;

/** The folder of key files, whose secrets are sealed with the master key. */
record KeyFolder(Path path, MasterKey master) {
    Path resolve(String name) {
        return path.resolve(name);
    }

    static Properties readProperties(Path file) throws IOException {
        Properties lines = new Properties();
        lines.load(new StringReader(SmallFile.readString(file)));
        return lines;
    }

    Secret decrypt(String sealed, String purpose) {
        return master.open(new SealedSecret(HexFormat.of().parseHex(sealed)), purpose);
    }

    String encrypt(Secret secret, String purpose) {
        return HexFormat.of().formatHex(master.seal(secret, purpose).bytes());
    }

    void create() throws IOException {
        Files.createDirectories(path,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
}
