package io.spillway.mount.tree;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

import io.spillway.mount.s3.Errno;
import io.spillway.mount.s3.ErrnoException;
import io.spillway.mount.s3.StoredObject;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class InodeTest {
    private static final Inode FILE = Inode.fresh(0100644, new Inode.Owner(1000, 100),
            Instant.parse("1969-07-20T20:17:40.123456789Z"));

    private static Inode withAttribute(Inode inode, String name, byte... value) throws ErrnoException {
        return ExtendedAttributes.set(inode, name, ByteBuffer.wrap(value), 0).applyTo(inode);
    }

    @Test
    void anImportedFileThatLostItsModeIsPrivate() {
        var object = new StoredObject("f", 1, "e", Instant.EPOCH, Map.of("reviewed", "yes"), Map.of(), "", true);
        assertThat(Inode.of(object, new Inode.Owner(0, 0)).status().mode()).isEqualTo(0100600);
    }

    @Test
    void attributesSurviveAsUserMetadata() throws Exception {
        Inode written = withAttribute(FILE, "user.Größe", (byte) 0, (byte) -1);
        Inode read = Inode.of(new StoredObject("f", 0, "e", Instant.EPOCH, written.metadata(), Map.of(), "", false),
                new Inode.Owner(0, 0));

        assertThat(read.status()).isEqualTo(written.status());
        assertThat(ExtendedAttributes.get(read, "user.Größe")).containsExactly(0, -1);
        assertThatThrownBy(() -> withAttribute(read, "user.large", new byte[2000]))
                .isInstanceOfSatisfying(ErrnoException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ENOSPC));
    }

    @Test
    void aMergeKeepsTheChangesOfBothClients() throws Exception {
        Inode base = withAttribute(FILE, "user.old");
        Inode ours = withAttribute(FILE, "user.a").withAccess(0100644, 7, 100);
        Inode theirs = withAttribute(base, "user.b").withAccess(0100600, 1000, 100);

        Inode merged = ours.merge(base, theirs);

        assertThat(merged.status().mode()).isEqualTo(0100600);
        assertThat(merged.status().uid()).isEqualTo(7);
        assertThat(ExtendedAttributes.list(merged)).asString(UTF_8).isEqualTo("user.a\0user.b\0");
    }

    @Test
    void aSlowListingDoesNotReviveADeletedFile() {
        var cache = new InodeCache();
        long listed = System.nanoTime();
        cache.put("deleted", Optional.empty(), listed + 1, Duration.ofDays(1));
        cache.put("deleted", Optional.of(FILE), listed, Duration.ofDays(1));
        cache.put("kept", Optional.of(FILE), listed, Duration.ofDays(1));

        assertThat(cache.get("deleted")).isEmpty();
        assertThat(cache.get("kept")).contains(FILE);
    }
}
