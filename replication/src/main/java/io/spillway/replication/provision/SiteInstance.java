package io.spillway.replication.provision;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.machine.RentedMachines;
import io.spillway.cloud.api.machine.RentedMachines.Contents;
import io.spillway.cloud.api.machine.RentedMachines.Cost;
import io.spillway.cloud.api.machine.RentedMachines.Machine;
import io.spillway.cloud.api.machine.RentedMachines.RestoreOrder;
import io.spillway.cloud.api.machine.RentedMachines.Size;
import io.spillway.cloud.api.machine.RentedMachines.State;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.CommandClaims;

/** The cloud instance of one site. Every step can be repeated after a failure, since the cloud holds all the state. */
public final class SiteInstance implements AutoCloseable {
    private static final int PORT = 9320;
    /** A small instance needs some minutes to boot and install the package. */
    private static final Duration TIMEOUT = Duration.ofMinutes(15);
    private static final long POLL_SECONDS = 2;

    private final String name;
    private final RentedMachines machines;
    private final Consumer<String> progress;

    /** Connects to the cloud. {@code cluster} is the id of the primary site, which tags what is created. */
    public SiteInstance(String name, String provider, Optional<String> region, String cluster,
            Consumer<String> progress) throws CloudException, ProvisioningException {
        this(name, loadConnector(provider).machines(region, cluster), progress);
    }

    SiteInstance(String name, RentedMachines machines, Consumer<String> progress) {
        this.name = name;
        this.machines = machines;
        this.progress = progress;
    }

    /** One attempt to pair the primary site with the instance. */
    @FunctionalInterface
    public interface PairingAttempt<E extends Exception> {
        /** Returns why the pairing was refused, or empty on success. */
        Optional<String> pair(String endpoint, String token) throws E;
    }

    public boolean exists() throws CloudException {
        return machines.find(name).isPresent();
    }

    /** Returns the instance, or fails if this region has none. */
    public Machine require() throws CloudException, ProvisioningException {
        return machines.find(name).orElseThrow(() -> new ProvisioningException("there is no machine of site " + name
                + " here; perhaps it is in another region, which --region names"));
    }

    /** Parses an instance type and a disk size. */
    public static Size size(String type, String volume) throws ProvisioningException {
        try {
            long gigabytes = DataSize.parse(volume).bytes() / 1_000_000_000;
            if (gigabytes >= 10 && gigabytes <= 16_000) {
                return new Size(type, (int) gigabytes);
            }
        } catch (IllegalArgumentException _) {
            // The exception below reports it.
        }
        throw new ProvisioningException(
                "--volume " + volume + " is not a valid disk size; write 10GB to 16TB, such as 200GB");
    }

    /** Describes the monthly cost of an instance. */
    public String quote(Size size) throws CloudException {
        Cost cost = machines.cost(size);
        String what = "A " + size.type() + " with " + size.gigabytes() + " GB in " + cost.region();
        if (cost.machine().isEmpty() || cost.disk().isEmpty()) {
            return "What " + what.substring(0, 1).toLowerCase(Locale.ROOT) + what.substring(1)
                    + " costs is not known here. See https://aws.amazon.com/ec2/pricing/on-demand/";
        }
        double hours = 730;
        double running = (cost.machine().getAsDouble() + cost.address()) * hours;
        double disk = cost.disk().getAsDouble();
        return what + String.format(Locale.ROOT,
                " costs about %.2f dollars a month while it runs, and %.2f while it is stopped.%n", running + disk,
                disk)
                + "That is without tax and traffic, by prices of " + cost.date() + ", which are "
                + ChronoUnit.DAYS.between(LocalDate.parse(cost.date()), LocalDate.now(ZoneOffset.UTC))
                + " days old.";
    }

    /**
     * Creates the instance.
     *
     * @param from the only address that may reach it; by default this machine's public address
     * @param file the package to install; by default the running build
     * @param region the S3 region of a namespace other than the default one
     */
    public void launch(Size size, Optional<String> from, Optional<Path> file, NamespaceName namespace, String region)
            throws CloudException, ProvisioningException, IOException, InterruptedException {
        launch(size, from, file, namespace, region, Optional.empty());
    }

    /** Creates an instance that restores from a target, and then serves. */
    public void launch(Size size, Optional<String> from, Optional<Path> file, RestoreOrder restore)
            throws CloudException, ProvisioningException, IOException, InterruptedException {
        launch(size, from, file, NamespaceName.DEFAULT, "", Optional.of(restore));
    }

    private void launch(Size size, Optional<String> from, Optional<Path> file, NamespaceName namespace, String region,
            Optional<RestoreOrder> restore)
            throws CloudException, ProvisioningException, IOException, InterruptedException {
        String clients = from.isPresent() ? from.get() : machines.clients();
        Path scratch = Files.createTempDirectory("spillway-launch-");
        Path packed = scratch.resolve("spillway.tar.gz");
        try {
            Path archive = file.isPresent() ? file.get() : SitePackage.thisBuild(packed);
            machines.launch(name, size, new Contents(archive, SitePackage.processor(archive),
                    SitePackage.sha256(archive), restore.isPresent() ? "" : newInvitation(), PORT, clients,
                    namespace.value(), region, restore), progress);
        } finally {
            Files.deleteIfExists(packed);
            Files.delete(scratch);
        }
    }

    /** Retries the pairing until the instance has installed the package, reports a failure, or times out. */
    public <E extends Exception> void pair(PairingAttempt<E> attempt)
            throws E, CloudException, ProvisioningException, InterruptedException {
        Machine machine = awaitRunning();
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            Optional<String> refusal = attempt.pair(endpoint(machine), machine.invitation());
            if (refusal.isEmpty()) {
                return;
            }
            String last = lastConsoleLine(machines, machine);
            if (last.startsWith("failed: ") || System.nanoTime() - end > 0) {
                throw new ProvisioningException("site " + name + " could not be paired: " + refusal.get()
                        + (last.isEmpty() ? "" : "\nConsole output: " + last)
                        + "\nRemove it, then launch it again: spillway site terminate " + name);
            }
            progress.accept("the machine is installing the package" + (last.isEmpty() ? "" : ": " + last));
            TimeUnit.SECONDS.sleep(POLL_SECONDS);
        }
    }

    /** Waits until the instance has restored, removes the keys that were sent to it, and returns its endpoint. */
    public Restored awaitRestore() throws CloudException, ProvisioningException, InterruptedException {
        Machine machine = awaitRunning();
        if (!machine.invitation().isEmpty()) {
            throw new ProvisioningException("the machine of site " + name + " was launched as a secondary; promote it,"
                    + " or restore under another name");
        }
        long end = System.nanoTime() + TIMEOUT.toNanos();
        String last = lastConsoleLine(machines, machine);
        while (!last.startsWith("restored")) {
            if (last.startsWith("failed: ")) {
                cleanUp();
                throw new ProvisioningException("the restore " + last + "\nTerminate the instance " + machine.id()
                        + ", then launch it again");
            }
            if (System.nanoTime() - end > 0) {
                if (isListening(machine)) {
                    break;
                }
                throw new ProvisioningException("the instance " + machine.id() + " is not serving yet; run this"
                        + " command again to keep waiting, which also removes the keys that were sent to it");
            }
            progress.accept(isListening(machine)
                    ? "the site serves at " + endpoint(machine)
                            + "; waiting for its console to show the restore's verdict"
                    : "the machine is installing the package and restoring" + (last.isEmpty() ? "" : ": " + last));
            TimeUnit.SECONDS.sleep(POLL_SECONDS);
            last = lastConsoleLine(machines, machine);
        }
        cleanUp();
        return new Restored(endpoint(machine), last.equals("restored"));
    }

    /** @param complete whether the instance has reported that its restore lacks nothing */
    public record Restored(String endpoint, boolean complete) {
        public Assessment assessment() {
            return CommandClaims.change(complete, "the instance has not reported a complete restore; read its log");
        }
    }

    /** The console lags by minutes, and the port opens only after the restore. */
    private static boolean isListening(Machine machine) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(machine.address().orElseThrow(), PORT),
                    (int) TimeUnit.SECONDS.toMillis(POLL_SECONDS));
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** Deletes the temporary cloud resources of a launch. */
    public void cleanUp() throws CloudException {
        machines.clean();
    }

    /** Starts a stopped instance, admits {@code from} at its firewall, and returns its new endpoint. */
    public String start(Optional<String> from) throws CloudException, ProvisioningException, InterruptedException {
        Machine _ = require();
        machines.admit(name, PORT, from.isPresent() ? from.get() : machines.clients());
        return endpoint(awaitRunning());
    }

    public void stop() throws CloudException, ProvisioningException {
        machines.stop(require());
    }

    /** Deletes the instance and its disk. */
    public void terminate() throws CloudException {
        machines.terminate(name);
    }

    @Override
    public void close() {
        machines.close();
    }

    /** Waits until the instance runs and has an address, starting it if it is stopped. */
    private Machine awaitRunning() throws CloudException, ProvisioningException, InterruptedException {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (System.nanoTime() - end < 0) {
            Optional<Machine> found = machines.find(name);
            if (found.isPresent() && found.get().state() == State.STOPPED) {
                machines.start(found.get());
            } else if (found.isPresent() && found.get().state() == State.RUNNING
                    && found.get().address().isPresent()) {
                return found.get();
            }
            progress.accept("the machine is starting");
            TimeUnit.SECONDS.sleep(POLL_SECONDS);
        }
        throw new ProvisioningException(
                "the machine did not start; check it in the provider's console, then run this command again");
    }

    /** Returns the last line of console output, or an empty string, since not all credentials may read it. */
    private static String lastConsoleLine(RentedMachines machines, Machine machine) {
        try {
            String said = machines.said(machine);
            return said.substring(said.lastIndexOf('\n') + 1);
        } catch (CloudException _) {
            return "";
        }
    }

    private static String endpoint(Machine machine) {
        return "http://" + machine.address().orElseThrow() + ":" + PORT;
    }

    /** Generates a pairing token. It is stored in the instance's user data, but is valid only once. */
    private static String newInvitation() {
        byte[] random = new byte[20];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    /** Loads the connector of a cloud, which has a folder of its own beside the appliance's libraries. */
    private static RentedMachines.Cloud loadConnector(String provider) throws ProvisioningException {
        List<URL> jars = new ArrayList<>();
        try {
            Path ours = Path.of(RentedMachines.class.getProtectionDomain().getCodeSource().getLocation().toURI());
            Path folder = ours.resolveSibling("../lib-" + provider).normalize();
            if (provider.matches("[a-z0-9]+") && Files.isDirectory(folder)) {
                try (Stream<Path> files = Files.list(folder)) {
                    for (Path file : files.toList()) {
                        jars.add(file.toUri().toURL());
                    }
                }
            }
        } catch (IOException | URISyntaxException e) {
            throw new ProvisioningException("the libraries for " + provider + " cannot be read: " + e.getMessage());
        }
        // The class loader stays open until the command's process exits.
        @SuppressWarnings("resource")
        ClassLoader loader = new URLClassLoader(jars.toArray(URL[]::new), RentedMachines.class.getClassLoader());
        return ServiceLoader.load(RentedMachines.Cloud.class, loader).stream().map(ServiceLoader.Provider::get)
                .filter(cloud -> cloud.name().equals(provider)).findFirst()
                .orElseThrow(() -> new ProvisioningException("there is no cloud \"" + provider + "\" here; write ec2"));
    }
}
