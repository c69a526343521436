package io.spillway.system.services;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;

import io.spillway.cluster.api.FreePorts;
import io.spillway.cluster.link.SelfSignedCertificate;
import io.spillway.system.appliance.Poll;
import io.spillway.system.server.DebianPackages;

/** Debian's nginx as one process, with TLS on a loopback port and a certificate for the given hosts. */
record Nginx(Process server, int port, Path certificate) implements AutoCloseable {
    /** @param site a file of {@code conf.d}, whose port 443 and folder {@code /etc/nginx} are replaced */
    static Nginx start(Path home, String site, List<String> hosts)
            throws IOException, InterruptedException, GeneralSecurityException {
        DebianPackages.install("/usr/sbin/nginx", "nginx curl", "nginx");
        int port = FreePorts.reserve();
        SelfSignedCertificate identity = SelfSignedCertificate.create(hosts);
        Files.writeString(home.resolve("spillway.key"), identity.key().reveal());
        Path certificate = Files.writeString(home.resolve("spillway.crt"), identity.certificate());
        Path configuration = Files.writeString(home.resolve("nginx.conf"), """
                daemon off;
                master_process off;
                pid nginx.pid;
                events {}
                http {
                    access_log off;
                    client_body_temp_path body;
                    proxy_temp_path proxy;
                    fastcgi_temp_path fastcgi;
                    uwsgi_temp_path uwsgi;
                    scgi_temp_path scgi;
                    %s
                }
                """
                .formatted(site.replace("listen 443", "listen 127.0.0.1:" + port).replace("/etc/nginx/", home + "/")));
        Path log = home.resolve("nginx.log");
        // The server must not outlive a test process that is killed.
        Process server = new ProcessBuilder("timeout", "1500", "/usr/sbin/nginx", "-p", home.toString(), "-e", "stderr",
                "-c", configuration.toString()).redirectErrorStream(true).redirectOutput(log.toFile()).start();
        Poll.awaitThat("the port of nginx", Duration.ofMinutes(1), () -> !server.isAlive() || isListening(port));
        if (!server.isAlive()) {
            throw new AssertionError("nginx has exited: " + Files.readString(log));
        }
        return new Nginx(server, port, certificate);
    }

    private static boolean isListening(int port) {
        try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void close() {
        server.destroy();
        server.onExit().join();
    }
}
