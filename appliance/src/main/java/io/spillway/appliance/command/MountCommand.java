package io.spillway.appliance.command;

import java.io.IOException;
import java.net.SocketException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLContext;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cloud.api.network.Network;
import io.spillway.cloud.api.network.Route;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.account.CredentialsFile;
import io.spillway.cluster.api.text.SmallFile;
import io.spillway.mount.Mount;
import io.spillway.mount.file.BlockCache;
import io.spillway.mount.s3.Endpoints;
import io.spillway.mount.s3.Signer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(name = "mount", description = {"Mounts a bucket as a file system, on any Linux machine with fuse3.",
        "It stays in the foreground until the folder is unmounted, or until SIGTERM or Ctrl-C unmounts it."},
        footer = {
                "%nExample:",
                "  spillway bucket mount archive/share /mnt/share --endpoint http://node1:9320 --credentials keys"})
final class MountCommand extends ConsoleCommand implements Callable<Integer> {
    /** The cache must hold two upload parts. */
    private static final int MIN_CACHE_MIB = 16;

    @Parameters(index = "0", paramLabel = "BUCKET[/PREFIX]",
            description = "The objects to show. The bucket must exist.")
    private String source = "";

    @Parameters(index = "1", paramLabel = "DIR", description = "The mount point.")
    private Path folder = Path.of("");

    @Option(names = "--endpoint", required = true, split = ",", paramLabel = "URL",
            description = "The S3 address of a node. Name several for failover.")
    private List<URI> endpoints = new ArrayList<>();

    @Option(names = "--credentials", required = true, paramLabel = "FILE",
            description = "A file with an access key: INI, CSV or JSON. FILE#NAME selects a profile.")
    private Path credentials = Path.of("");

    @Option(names = "--certificate", paramLabel = "FILE",
            description = "PEM file with the nodes' TLS certificates or their CA, if this machine does not trust"
                    + " them already.")
    private Optional<Path> certificate = Optional.empty();

    @Option(names = "--cache", paramLabel = "DIR",
            description = "Where written data waits for its upload (default: /var/tmp).")
    private Path cache = Path.of("/var/tmp");

    @Option(names = "--cache-size", paramLabel = "MIB",
            description = "The limit of the cache (default: 1024). Files may be larger.")
    private int cacheMib = 1024;

    @Option(names = "--timeout", paramLabel = "SECONDS",
            description = "How long a request is retried before the program gets EIO (default: 60).")
    private int timeoutSeconds = 60;

    @Option(names = "-o", split = ",", paramLabel = "OPTION",
            description = "FUSE mount options, such as ro and allow_other.")
    private List<String> options = new ArrayList<>();

    @Override
    public Integer call() throws Exception {
        require(!source.isEmpty() && !source.startsWith("/") && !source.contains("//"),
                "write the source as BUCKET or BUCKET/PREFIX");
        require(endpoints.stream()
                .allMatch(url -> url.getHost() != null && url.getPort() <= 65_535
                        && url.toString().matches("https?://[^/@?]+/?")),
                "write each --endpoint as http://HOST:PORT or https://HOST:PORT");
        require(cacheMib >= MIN_CACHE_MIB, "--cache-size must be at least " + MIN_CACHE_MIB);
        require(timeoutSeconds >= 0, "--timeout must not be negative");
        require(!options.contains("hard_remove"), "the option hard_remove is not supported");
        Mount mount;
        try {
            mount = new Mount(new Endpoints(endpoints, signer(), tls(), Duration.ofSeconds(timeoutSeconds)), source,
                    folder,
                    new BlockCache(cache, (long) cacheMib << 20), options);
        } catch (IOException e) {
            if (e.getCause() instanceof SocketException) {
                throw new UnreachableException(e.getMessage() + "; check --endpoint", e);
            }
            throw new RefusedException("cannot mount " + source + ": " + e.getMessage());
        }
        Runtime.getRuntime().addShutdownHook(
                new Thread(() -> Runtime.getRuntime().halt(mount.stop() ? ExitCode.DONE : ExitCode.FAILED)));
        out().println("Mounted " + source + " on " + folder);
        mount.awaitUnmount();
        return ExitCode.DONE;
    }

    private Signer signer() throws CredentialsException, GeneralSecurityException {
        Map<String, String> values = CredentialsFile.readS3(credentials);
        return new Signer(values.getOrDefault("aws_access_key_id", ""),
                values.getOrDefault("aws_secret_access_key", ""),
                values.getOrDefault("region", "us-east-1"), Optional.ofNullable(values.get("aws_session_token")));
    }

    private Optional<SSLContext> tls() throws RefusedException {
        if (certificate.isEmpty()) {
            return Optional.empty();
        }
        try {
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, new Network(Route.SDK_DEFAULT, Network.certificates(SmallFile.readPem(certificate.get())))
                    .trustManagers(), null);
            return Optional.of(tls);
        } catch (IOException _) {
            throw new RefusedException(
                    "cannot read " + certificate.get() + "; --certificate must name a readable PEM file");
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new RefusedException("--certificate must name a PEM file with certificates: " + e.getMessage());
        }
    }

    private void require(boolean condition, String remedy) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), remedy);
        }
    }
}
