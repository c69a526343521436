package io.spillway.cloud.api.machine;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Consumer;

import io.spillway.cloud.api.CloudException;

/**
 * Manages one appliance's virtual machines in one cloud region. Resources are tagged with their site's name, so there
 * is no local state and every call can be retried.
 */
public interface RentedMachines extends AutoCloseable {
    /**
     * A cloud that rents out machines. {@link java.util.ServiceLoader} finds it, and only commands that rent machines
     * load it.
     */
    interface Cloud {
        /** Returns the value of {@code --provider} that selects this cloud. */
        String name();

        /**
         * The machines of an appliance, with the credentials that the cloud's own tools would use.
         *
         * @param region the one that those tools would take if empty
         * @param owner which appliance they belong to
         * @throws CloudException if no region or no credentials are found
         */
        RentedMachines machines(Optional<String> region, String owner) throws CloudException;
    }

    /** How large a machine is to be: the cloud's name of its type, and the gigabytes of its disk. */
    record Size(String type, int gigabytes) {}

    /**
     * What a machine costs in dollars, without tax and traffic.
     *
     * @param machine for an hour; empty if this type's price is not known
     * @param address for an hour; both run while the machine does
     * @param disk for a month, also while the machine is stopped; empty if the region's price is not known
     * @param date when the prices were read
     */
    record Cost(String region, OptionalDouble machine, double address, OptionalDouble disk, String date) {}

    /**
     * What a new machine is to run.
     *
     * @param archive the appliance's package
     * @param processor that the package is for: x86_64 or arm64
     * @param sha256 of the package, in hexadecimal digits
     * @param invitation by which the appliance there will know its first site; empty if it restores
     * @param namespace that the sites pair for; the instance creates it with this S3 {@code region}, unless it is
     *     {@code default}
     * @param port of S3 there
     * @param clients from where that port can be reached: an address and its prefix, such as 203.0.113.7/32
     * @param restore present if the machine restores from a target instead of following a site
     */
    record Contents(Path archive, String processor, String sha256, String invitation, int port, String clients,
            String namespace, String region, Optional<RestoreOrder> restore) {
        @Override
        public String toString() {
            return "package " + sha256;
        }
    }

    /**
     * The arguments of {@code spillway backup restore} on a new machine. They are secret, and reach it by an address
     * that expires.
     *
     * @param files the options that name a file, with its contents
     */
    record RestoreOrder(List<String> arguments, List<FileOption> files) {
        public record FileOption(String option, String base64) {}

        @Override
        public String toString() {
            return "a restore";
        }
    }

    enum State {
        STARTING, RUNNING, STOPPING, STOPPED
    }

    /**
     * A machine that exists.
     *
     * @param address at which it can be reached; none while it is stopped
     * @param invitation that it was started with
     */
    record Machine(String id, State state, Optional<String> address, String invitation) {
        @Override
        public String toString() {
            return id + " (" + state + ")";
        }
    }

    Cost cost(Size size);

    /** Returns this host's address as the cloud sees it, in the CIDR form that {@link Contents} needs. */
    String clients() throws CloudException;

    /** The machine of a site, if there is one. */
    Optional<Machine> find(String site) throws CloudException;

    /**
     * Starts a machine that installs the package by itself, and returns before it has.
     *
     * @param progress receives each step
     * @throws CloudException.Refused if the package is for other processors than this type has
     */
    Machine launch(String site, Size size, Contents contents, Consumer<String> progress) throws CloudException;

    /** Replaces the CIDR range that may reach the machine's S3 port. */
    void admit(String site, int port, String clients) throws CloudException;

    /** Deletes the staged package and restore arguments, which a machine needs only once. */
    void clean() throws CloudException;

    void start(Machine machine) throws CloudException;

    /** Stops the machine. Its disk is kept and still billed. */
    void stop(Machine machine) throws CloudException;

    /**
     * Removes the machine of a site, its disk and all that was made for it. Returns when they are gone; without any, at
     * once.
     */
    void terminate(String site) throws CloudException;

    /** Returns the machine's installation output; empty until the cloud provides it. */
    String said(Machine machine) throws CloudException;

    @Override
    void close();
}
