package io.spillway.share.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

import io.spillway.transfer.folder.FileStatus;

/** The effective capabilities of this process, which decide what a put-back can restore. */
public record Privileges(int uid, long capabilities) {
    private static final String STATUS_FIELD = "CapEff:";
    private static final long CAP_CHOWN = 1L;
    private static final long CAP_SYS_ADMIN = 1L << 21;
    private static final long CAP_SETFCAP = 1L << 31;

    static Privileges ofThisProcess() throws IOException {
        return new Privileges(FileStatus.read(Path.of("/proc/self")).uid(),
                Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1).stream()
                        .filter(line -> line.startsWith(STATUS_FIELD))
                        .mapToLong(line -> Long.parseUnsignedLong(line.substring(STATUS_FIELD.length()).strip(), 16))
                        .findFirst().orElse(0));
    }

    /** Linux hides the namespace {@code trusted} from other processes, so no check can find what they lose. */
    public boolean seesAllAttributes() {
        return (capabilities & CAP_SYS_ADMIN) != 0;
    }

    /** Names what this process could not give back to a file of a local file system. */
    public Optional<String> findUnrestorable(int owner, Set<String> xattrs) {
        if (owner != uid && (capabilities & CAP_CHOWN) == 0) {
            return Optional.of("the service needs CAP_CHOWN to put its owner back");
        }
        return xattrs.stream().filter(name -> name.startsWith("security.")
                && (capabilities & (name.equals("security.capability") ? CAP_SETFCAP : CAP_SYS_ADMIN)) == 0).findFirst()
                .map(name -> "the service needs CAP_SYS_ADMIN and CAP_SETFCAP to put " + name + " back");
    }
}
