package io.spillway.membership;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;

import io.spillway.keys.MasterKeySource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class SecretReplicationTest {
    private static final String KEY = "encryption/6f1f.key";
    private static final String MARK = "encryption/6f1f.destroyed";

    @TempDir
    private Path here;
    @TempDir
    private Path there;
    private SecretReplication own;
    private SecretReplication others;

    @BeforeEach
    void makeFolders() throws IOException {
        own = new SecretReplication(here, MasterKeySource.LOCAL);
        others = new SecretReplication(there, MasterKeySource.LOCAL);
        for (Path data : new Path[]{here, there}) {
            Files.createDirectories(data.resolve("encryption"));
            write(data, "credentials", "first", 1);
        }
    }

    private static void write(Path data, String name, String text, int minute) throws IOException {
        Files.writeString(data.resolve(name), text);
        Files.setLastModifiedTime(data.resolve(name),
                FileTime.from(Instant.parse("2026-12-22T00:00:00Z").plusSeconds(60L * minute)));
    }

    @Test
    void aKeyOutlivesANodeThatWasAwayWhenItWasMade() throws IOException {
        write(here, KEY, "secret", 2);

        assertThat(own.merge(others.encodeFiles())).as("nothing is newer there").isFalse();
        assertThat(others.merge(own.encodeFiles())).isTrue();

        assertThat(here.resolve(KEY)).hasContent("secret");
        assertThat(there.resolve(KEY)).hasContent("secret");
    }

    @Test
    void aDestroyedKeyDoesNotComeBack() throws IOException {
        write(here, KEY, "secret", 2);
        write(there, MARK, "", 3);

        assertThat(others.merge(own.encodeFiles())).isFalse();
        assertThat(own.merge(others.encodeFiles())).isTrue();

        assertThat(here.resolve(KEY)).doesNotExist();
        assertThat(there.resolve(KEY)).doesNotExist();
        assertThat(here.resolve(MARK)).exists();
    }

    @Test
    void theNewerOneOfTwoFilesStays() throws IOException {
        write(here, "credentials", "second", 2);

        assertThat(own.merge(others.encodeFiles())).isFalse();
        assertThat(others.merge(own.encodeFiles())).isTrue();

        assertThat(here.resolve("credentials")).hasContent("second");
        assertThat(there.resolve("credentials")).hasContent("second");
        assertThat(own.encodeFiles()).as("both are the same to the byte").isEqualTo(others.encodeFiles());
    }

    /** Each letter stands for a key. */
    private static void writeKeys(Path data, String keys, int minute) throws IOException {
        write(data, "master.key", keys.replaceAll(".", "$0".repeat(32)), minute);
    }

    @Test
    void anOldCopyOfTheMasterKeyDoesNotSpread() throws IOException {
        writeKeys(here, "NF", 2);
        writeKeys(there, "F", 3);

        assertThat(own.merge(others.encodeFiles())).as("N may seal something already").isFalse();
        writeKeys(here, "FN", 2);
        writeKeys(there, "NF", 3);
        assertThat(own.merge(others.encodeFiles())).isTrue();
        writeKeys(there, "N", 4);
        assertThat(own.merge(others.encodeFiles())).isTrue();
        assertThat(own.isSame(others.encodeFiles())).isTrue();

        writeKeys(here, "F", 2);
        assertThat(own.merge(others.encodeFiles())).isFalse();
        assertThat(own.isSame(others.encodeFiles())).isFalse();
        assertThat(own.catchUp(others.encodeFiles())).as("for a node that has missed the renewal").isTrue();
        assertThat(own.isSame(others.encodeFiles())).isTrue();
    }
}
