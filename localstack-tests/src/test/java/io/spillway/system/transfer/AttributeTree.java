package io.spillway.system.transfer;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import io.spillway.system.server.NotInstalled;
import org.junit.jupiter.api.Assumptions;

import static io.spillway.system.transfer.Operator.sh;
import static org.assertj.core.api.Assertions.assertThat;

/** A tree with ACLs, extended attributes, hard links and holes, and rsync as the judge of its copies. */
public final class AttributeTree {
    /** The function {@code acl} closes a file to its group and opens it to one user, as setfacl would. */
    private static final String PRELUDE = """
            import os, struct
            def acl(path, user, kind="access"):
                entries = [(1, 7, -1), (2, 7, user), (4, 0, -1), (16, 7, -1), (32, 0, -1)]
                value = struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *entry) for entry in entries)
                os.setxattr(path, "system.posix_acl_" + kind, value)
            """;

    private AttributeTree() {}

    /** Installs rsync if it is missing and this user can. */
    private static synchronized void assumeRsync() throws IOException, InterruptedException {
        Process install = new ProcessBuilder("timeout", "300", "bash", "-c", """
                apt="apt-get -qq -o DPkg::Lock::Timeout=120"
                command -v rsync || $apt install rsync || { $apt update; $apt install rsync; }
                """).redirectErrorStream(true).start();
        String output = new String(install.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Assumptions.assumeTrue(install.waitFor() == 0, () -> new NotInstalled("rsync", output).skipReason());
    }

    public static Path create(Path root) throws IOException, InterruptedException {
        assumeRsync();
        sh(Files.createDirectories(root), """
                mkdir -p team/plain z; seq 9 | tee salaries tool tagged team/plain/note team/first
                ln team/first z/second; ln team/first third; cp -p third unrelated
                ln -s tool link; ln -P link z/link
                truncate -s 2M sparse; echo middle >> sparse; truncate -s 5M sparse
                """);
        python(root, """
                acl("salaries", 4321); acl("team", 4321); acl("team", 4322, "default"); acl("third", 4323)
                os.setxattr("tagged", b"user.caf\\xe9 =", bytes(range(256)) * 10); os.setxattr("z", "user.empty", b"")
                if os.getuid() == 0:
                    os.chown("tool", 1234, 5678); os.chown("salaries", 1234, 5678)
                    os.setxattr("tool", "security.capability", struct.pack("<5I", 0x2000000, 1 << 13, 0, 0, 0))
                    os.setxattr("link", "trusted.mark", b"1", follow_symlinks=False)
                os.chmod("tool", 0o6755); os.chmod("tagged", 0o444)
                """);
        sh(root, "find . -exec touch -h -d 2015-01-01 {} +");
        return root;
    }

    static String python(Path folder, String script) throws IOException, InterruptedException {
        return sh(folder, "python3 - <<'END'\n" + PRELUDE + script + "\nEND").strip();
    }

    /** The top folder has no object, so it keeps the attributes that the operator gave it. */
    public static void assertSame(Path source, Path copy) throws IOException, InterruptedException {
        assertThat(sh(source, "rsync -aHAXnci --delete ./ '%1$s'; rsync -aHAXnci '%1$s/' .".formatted(copy)).lines())
                .filteredOn(line -> !line.endsWith(" ./")).isEmpty();
        assertThat(Long.parseLong(sh(copy, "stat -c %b sparse").strip())).as("blocks of the sparse file")
                .isLessThan(300);
    }
}
