package io.spillway.appliance.credentials;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.stream.Stream;

import io.spillway.appliance.configuration.HostPort;
import io.spillway.cluster.datadirectory.PrivateFile;
import io.spillway.cluster.link.SelfSignedCertificate;
import io.spillway.gateway.s3.S3GatewayConfiguration.Tls;

/** The admin port's certificate if the operator supplies none. It is stored, because clients keep copies of it. */
public final class GeneratedCertificate {
    private GeneratedCertificate() {}

    /** The certificate is written last, so a crash never leaves it beside another key. */
    public static void createIfMissing(Tls files, HostPort address) throws GeneralSecurityException, IOException {
        if (Files.exists(files.certificate()) && Files.exists(files.key())) {
            return;
        }
        SelfSignedCertificate generated = SelfSignedCertificate.create(hostsOfThisNode(address));
        Files.deleteIfExists(files.certificate());
        PrivateFile.write(files.key(), generated.key().reveal());
        PrivateFile.write(files.certificate(), generated.certificate());
    }

    private static List<String> hostsOfThisNode(HostPort address) throws IOException {
        Stream<String> addresses = NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses)
                .filter(each -> !each.isLinkLocalAddress()).map(InetAddress::getHostAddress);
        return Stream.concat(Stream.of("localhost", hostName(), address.host()), addresses)
                .map(host -> host.replaceFirst("%.*", "")).distinct().toList();
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException _) {
            return System.getenv().getOrDefault("HOSTNAME", "localhost");
        }
    }
}
