package io.spillway.system.transfer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.spillway.cluster.api.FreePorts;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.system.appliance.Poll;
import io.spillway.system.server.DebianPackages;
import io.spillway.system.server.NotInstalled;
import org.junit.jupiter.api.Assumptions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Debian's Samba on a loopback port, with one share. Its users exist only for this server, through nss_wrapper:
 * {@code spillway} administers the share, and {@code alice} and {@code bob} are ordinary members of one group.
 */
public final class Samba implements AutoCloseable {
    public static final String PASSWORD = "Open sesame=7#%x";
    static final int ALICE = 61001;

    private final Path home;
    private final int port;
    private Process server;

    /** Each kind also demands another protection of the connection, so that the tests cover both. */
    public enum Kind {
        UNIX("server smb encrypt = off", ""),
        WINDOWS("", "vfs objects = acl_xattr streams_xattr\nserver smb encrypt = required"),
        /** It has a recycle bin, and hides the files that a user may not read. */
        RECYCLING("",
                "hide unreadable = yes\nvfs objects = recycle\nrecycle:repository = .recycle/%U\nrecycle:keeptree = yes"),
        /** New files belong to the owner of their folder, and the recycle bin leaves out the quarantine. */
        INHERITING("", "inherit owner = yes\nvfs objects = recycle\nrecycle:exclude_dir = .spillway-quarantine"),
        /** Its streams may be larger than extended attributes. It speaks SMB 3.0, which has another cipher. */
        DEPOT("server max protocol = SMB3_00",
                "vfs objects = streams_depot\nstreams_depot:directory = HOME/state/streams");

        private final String globalLines;
        private final String shareLines;

        Kind(String globalLines, String shareLines) {
            this.globalLines = globalLines;
            this.shareLines = shareLines;
        }
    }

    public Samba(Kind kind) throws IOException, InterruptedException {
        install();
        // The users must be able to reach the share, and the server's sockets need short paths.
        home = Files.createTempDirectory(Path.of("/tmp"), "samba");
        port = FreePorts.reserve();
        Files.writeString(home.resolve("smb.conf"), """
                [global]
                server role = standalone
                interfaces = 127.0.0.1
                bind interfaces only = yes
                smb ports = %d
                server signing = mandatory
                load printers = no
                log file = HOME/log
                private dir = HOME/state
                lock directory = HOME/state
                state directory = HOME/state
                cache directory = HOME/state
                pid directory = HOME/state
                ncalrpc dir = HOME/state/rpc
                binddns dir = HOME/state
                %s
                [files]
                path = HOME/files
                read only = no
                admin users = spillway
                %s
                """.formatted(port, kind.globalLines, kind.shareLines).replace("HOME", home.toString()));
        Operator.sh(home,
                """
                        chmod 755 .; mkdir state files
                        printf '%%s:x:%%s::/:/bin/false\\n' root 0:0 nobody 65534:65534 spillway 61000:61001 alice 61001:61001 \\
                            bob 61002:61001 > passwd
                        printf '%%s:x:%%s:\\n' root 0 nogroup 65534 staff 61001 > group
                        for user in spillway alice bob; do printf 'username = %%s\\npassword = %%s\\n' $user '%s' > $user; done
                        """
                        .formatted(PASSWORD));
        for (String user : List.of("spillway", "alice", "bob")) {
            setPassword(user, PASSWORD);
        }
        server = launch();
    }

    private static void install() throws IOException, InterruptedException {
        Assumptions.assumeTrue(Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0),
                () -> new NotInstalled("Samba", "its server must run as root").skipReason());
        DebianPackages.install("/usr/sbin/smbd", "samba samba-vfs-modules smbclient libnss-wrapper",
                "smbd nmbd samba-ad-dc");
    }

    private ProcessBuilder withUsers(String... command) {
        var builder = new ProcessBuilder(command).directory(home.toFile()).redirectErrorStream(true);
        builder.environment().putAll(Map.of("LD_PRELOAD", "libnss_wrapper.so", "NSS_WRAPPER_PASSWD", home + "/passwd",
                "NSS_WRAPPER_GROUP", home + "/group", "TZ", "UTC", "LC_ALL", "C.UTF-8"));
        return builder;
    }

    void setPassword(String user, String password) throws IOException, InterruptedException {
        Process change = withUsers("smbpasswd", "-c", "smb.conf", "-s", "-a", user).start();
        try (var input = change.getOutputStream()) {
            input.write((password + "\n").repeat(2).getBytes(UTF_8));
        }
        String output = new String(change.getInputStream().readAllBytes(), UTF_8);
        assertThat(change.waitFor()).as(output).isZero();
    }

    /** The server ends when its standard input closes, so it cannot outlive the test. */
    private Process launch() throws IOException {
        Process started = withUsers("/usr/sbin/smbd", "--foreground", "-s", home + "/smb.conf")
                .redirectOutput(home.resolve("output").toFile()).start();
        Poll.awaitThat("the port of Samba", Duration.ofMinutes(1), () -> {
            try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return true;
            } catch (IOException _) {
                return false;
            }
        });
        return started;
    }

    private void requireRunning() throws IOException, InterruptedException {
        if (!server.isAlive()) {
            throw new AssertionError(
                    "Samba has exited with " + server.exitValue() + ": " + Operator.sh(home, "tail -n 30 output log"));
        }
    }

    /** Returns the share's folder on the server. */
    public Path files() {
        return home.resolve("files");
    }

    public String address(String folder) {
        return "smb://127.0.0.1:" + port + "/files/" + folder;
    }

    /** Returns a credentials file in smbclient's format. */
    Path credentials(String user) {
        return home.resolve(user);
    }

    private Process startClient(String program, String user, String... arguments) throws IOException {
        return withUsers(Stream
                .concat(Stream.of("stdbuf", "-oL", program, "//127.0.0.1/files", "-s", "smb.conf", "-A", user, "-p",
                        Integer.toString(port)), Stream.of(arguments))
                .toArray(String[]::new)).start();
    }

    /** Runs commands of smbclient, and returns what it prints, including its errors. */
    String client(String user, String commands) throws IOException, InterruptedException {
        requireRunning();
        Process client = startClient("smbclient", user, "-c", commands);
        String output = new String(client.getInputStream().readAllBytes(), UTF_8);
        client.waitFor();
        return output;
    }

    /** Stores a file's Windows ACL as Samba does, from SDDL. The program smbcacls cannot reach another port. */
    static void setAcl(Path file, String sddl) throws IOException, InterruptedException {
        Operator.sh(file.getParent(), """
                /usr/bin/python3 - <<'END'
                import os
                from samba import ndr
                from samba.dcerpc import security, xattr
                acl = xattr.NTACL()
                acl.version = 1
                acl.info = security.descriptor.from_sddl("%s", security.dom_sid("S-1-5-21-1-2-3"))
                os.setxattr("%s", "security.NTACL", ndr.ndr_pack(acl))
                END""".formatted(sddl, file.getFileName()));
    }

    /** Keeps a file open for writing, as an editor does, until the result is closed. */
    AutoCloseable holdOpen(String user, String file) throws IOException {
        Process client = startClient("smbclient", user);
        client.getOutputStream().write(("open " + file + "\n").getBytes(UTF_8));
        client.getOutputStream().flush();
        assertThat(client.inputReader(UTF_8).lines().filter(line -> !line.startsWith("Try")).findFirst().orElseThrow())
                .contains("for read/write");
        return () -> {
            client.getOutputStream().close();
            client.waitFor();
        };
    }

    /** Kills the server with all its connections. */
    void stop() {
        List<ProcessHandle> all = Stream.concat(Stream.of(server.toHandle()), server.descendants()).toList();
        all.forEach(ProcessHandle::destroyForcibly);
        server.onExit().join();
    }

    void start() throws IOException {
        server = launch();
    }

    @Override
    public void close() throws IOException {
        stop();
        FileTrees.delete(home);
    }
}
