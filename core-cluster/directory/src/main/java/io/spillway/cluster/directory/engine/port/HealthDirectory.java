package io.spillway.cluster.directory.engine.port;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.account.AccountUsage;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.directory.VersionRows;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.directory.engine.placement.Groups;

/** The directory for status and alarms: reports damage and blocked writes. */
public interface HealthDirectory extends RegistryDirectory, VersionRows {
    /** Returns the containers in which a damaged file or row has been found since startup. */
    Map<ContainerRef, ContainerFiles.Damage> damages();

    /** Returns why the directory rejects writes, or empty if it accepts them. */
    Optional<ContainerFiles.Damage> writeBlocker();

    /** Returns why any node rejects writes, as last reported to the root's leader. */
    Optional<ContainerFiles.Damage> writeBlockerOnAnyNode();

    /** The time of the directory's operations, by which things become due; it never goes back. */
    Instant time();

    /** Returns a warning while the directory's time and the wall clock are far apart. */
    Optional<ContainerFiles.Damage> clockSkewWarning();

    /** Returns the damaged namespace rows found since startup. */
    List<ContainerFiles.Damage> namespaceDamages();

    /** Returns an account's usage, or empty if it has never held data or had a key. */
    Optional<AccountUsage> usage(AccountName account);

    Groups groups();
}
