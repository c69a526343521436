package io.spillway.bench;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

/**
 * The installed Samba on a loopback port, with Windows ACLs and streams. It requires encryption, so that every client
 * does the same work. Its only account is root, with a random password that this server alone knows.
 *
 * @param state holds the server's sockets, which need short paths
 */
record Samba(Process server, int port, Path state, String password) implements AutoCloseable {
    static final String SHARE = "files";
    private static final int START_POLLS = 600;

    static Samba serve(Path files) throws IOException, InterruptedException {
        Path state = Files.createTempDirectory(Path.of("/tmp"), "bench-samba");
        int port;
        try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        Path configuration = Files.writeString(state.resolve("smb.conf"), """
                [global]
                server role = standalone
                interfaces = 127.0.0.1
                bind interfaces only = yes
                smb ports = %1$s
                server smb encrypt = required
                load printers = no
                log file = %2$s/log
                private dir = %2$s
                lock directory = %2$s
                state directory = %2$s
                cache directory = %2$s
                pid directory = %2$s
                ncalrpc dir = %2$s/rpc
                binddns dir = %2$s
                [%3$s]
                path = %4$s
                read only = no
                vfs objects = acl_xattr streams_xattr
                """.formatted(port, state, SHARE, files));
        String password = UUID.randomUUID().toString();
        Process account = Programs.start(Programs.command("smbpasswd", "-c", configuration, "-s", "-a", "root"));
        try (OutputStream input = account.getOutputStream()) {
            input.write((password + "\n").repeat(2).getBytes(StandardCharsets.UTF_8));
        }
        if (account.waitFor() != 0) {
            throw new IOException("smbpasswd could not create the account; Samba needs root");
        }
        // The server ends when its standard input closes, so it cannot outlive the benchmark.
        var samba = new Samba(Programs.start(Programs.command("/usr/sbin/smbd", "--foreground", "-s", configuration)),
                port, state, password);
        samba.awaitPort();
        return samba;
    }

    private void awaitPort() throws IOException, InterruptedException {
        for (int poll = 0; poll < START_POLLS && server.isAlive(); poll++) {
            try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return;
            } catch (IOException _) {
                Thread.sleep(Duration.ofMillis(100));
            }
        }
        throw new IOException("Samba did not start; see " + state.resolve("log"));
    }

    String address(String folder) {
        return "smb://127.0.0.1:" + port + "/" + SHARE + "/" + folder;
    }

    Path writeCredentials() throws IOException {
        return Files.writeString(state.resolve("credentials"), "username = root\npassword = " + password + "\n");
    }

    /** Returns the environment that configures rclone's back end {@code :smb:}. */
    Map<String, String> rcloneRemote(Path rclone) throws IOException {
        byte[] obscured = Programs.start(Programs.command(rclone, "obscure", password)).getInputStream().readAllBytes();
        return Map.of("RCLONE_SMB_HOST", "127.0.0.1", "RCLONE_SMB_PORT", String.valueOf(port), "RCLONE_SMB_USER",
                "root", "RCLONE_SMB_PASS", new String(obscured, StandardCharsets.UTF_8).strip());
    }

    @Override
    public void close() throws IOException {
        server.descendants().forEach(ProcessHandle::destroyForcibly);
        server.destroyForcibly().onExit().join();
        Folders.remove(state);
    }
}
