package io.spillway.cli.common;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.datadirectory.AdminToken;
import io.spillway.cluster.datadirectory.DataDirectory;
import io.spillway.cluster.datadirectory.DataDirectory.DataDirectoryException;
import io.spillway.cluster.datadirectory.RunFile;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that locate an appliance and authenticate to it. */
public final class ApplianceOptions {
    private static final String TOKEN_VARIABLE = "SPILLWAY_ADMIN_TOKEN";

    @Option(names = "--data", paramLabel = "DIR", defaultValue = "${env:SPILLWAY_DATA:-spillway-data}",
            description = "The appliance's data directory (default: ${DEFAULT-VALUE}); it holds the admin"
                    + " address and token.")
    private Path data = Path.of("");

    @Option(names = "--admin", paramLabel = "URL",
            description = "The URL of the admin API, instead of --data, such as http://127.0.0.1:9321.")
    private Optional<URI> admin = Optional.empty();

    @Option(names = "--token", paramLabel = "TOKEN", description = "The admin token. Prefer the environment variable "
            + TOKEN_VARIABLE + ".")
    private Optional<String> token = Optional.empty();

    @Option(names = "--certificate", paramLabel = "FILE",
            description = "PEM file with the appliance's TLS certificate, if this machine does not trust it already.")
    private Optional<Path> certificate = Optional.empty();

    @Option(names = "--namespace", paramLabel = "NAME", defaultValue = "${env:SPILLWAY_NAMESPACE:-default}",
            converter = NamespaceConverter.class,
            description = "The namespace (default: SPILLWAY_NAMESPACE, or default).")
    private NamespaceName namespace = NamespaceName.DEFAULT;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    static final class NamespaceConverter implements CommandLine.ITypeConverter<NamespaceName> {
        @Override
        public NamespaceName convert(String name) {
            try {
                return new NamespaceName(name);
            } catch (IllegalArgumentException e) {
                throw new CommandLine.TypeConversionException(e.getMessage());
            }
        }
    }

    public AdminClient connect() throws UnreachableException, DataDirectoryException, CredentialsException {
        URI address = address();
        Optional<Path> trusted = certificate.isPresent() || admin.isPresent()
                ? certificate
                : RunFile.read(data).flatMap(RunFile::certificate);
        AdminClient client = AdminClient.at(address, token(), trusted).in(namespace);
        if (!namespace.isDefault() && !spec.commandLine().getParseResult().hasMatchedOption("--json")) {
            // Pasted without the option, a suggested command would act on the default namespace.
            spec.commandLine().getErr()
                    .format("In namespace %1$s; any suggested command also needs --namespace %1$s.%n", namespace)
                    .flush();
        }
        return client;
    }

    /** The data directory through which the appliance is found; empty if it is named by its address. */
    public Optional<Path> localData() {
        return admin.isPresent() ? Optional.empty() : Optional.of(data);
    }

    private URI address() throws UnreachableException, DataDirectoryException {
        if (admin.isPresent()) {
            URI address = admin.get();
            if (address.getHost() == null
                    || !("http".equals(address.getScheme()) || "https".equals(address.getScheme()))) {
                throw new UnreachableException(
                        "--admin " + address + " is not an address; write it like http://127.0.0.1:9321");
            }
            return address;
        }
        return RunFile.read(data).map(RunFile::admin).orElseThrow(() -> new UnreachableException(
                DataDirectory.lockHolder(data)
                        .map(process -> "the node on " + data + " (process " + process
                                + ") is starting or waiting for its peers; its log shows why. If most nodes are"
                                + " permanently lost, stop it and run: spillway cluster recover")
                        .orElseGet(() -> "no appliance runs on the data directory " + data
                                + "; start it with: spillway serve --data "
                                + Shell.quote(data))));
    }

    private Secret token() throws CredentialsException {
        Optional<String> given = token.or(() -> Optional.ofNullable(System.getenv(TOKEN_VARIABLE)))
                .filter(text -> !text.isBlank());
        if (given.isEmpty() && admin.isPresent()) {
            // The token of the data directory belongs to its own appliance and is sent to no other.
            throw new CredentialsException("--admin needs the token of that appliance: give it in the variable "
                    + TOKEN_VARIABLE + " or with --token");
        }
        return given.isPresent() ? new Secret(given.get()) : AdminToken.read(data);
    }
}
