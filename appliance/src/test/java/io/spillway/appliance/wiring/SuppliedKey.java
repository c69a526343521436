package io.spillway.appliance.wiring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The recovery key that tests supply, so that their encrypted targets may take the only copy of an object. */
public final class SuppliedKey {
    public static final String TEXT = "UHLA-6KBF-YBTU-6HTP-WDBS-5KRN-2EUS-WN7U-FQXI-V3HO-SBCH-QXBB-7YUI-FVAS";
    /** The argument of {@code --recovery-key}, for {@code target add} and for a restore. */
    public static final String FILE = write();

    private SuppliedKey() {}

    private static String write() {
        try {
            Path file = Files.writeString(Files.createTempFile("recovery-key-", ""), TEXT);
            file.toFile().deleteOnExit();
            return file.toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
