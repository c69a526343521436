package io.spillway.appliance.configuration;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.appliance.configuration.Configuration.ConfigurationException;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.link.NodeAddress;

/**
 * What a node sets up without an operator.
 *
 * @param peers empty unless the cluster forms by itself
 * @param secretFile present exactly if there are peers
 */
public record BootstrapConfiguration(List<NodeAddress> peers, Optional<Path> secretFile, List<ContainerName> buckets) {
    public BootstrapConfiguration {
        peers = List.copyOf(peers);
        buckets = List.copyOf(buckets);
        if (peers.isEmpty() != secretFile.isEmpty()) {
            throw new IllegalArgumentException("set both cluster.peers and cluster.secret-file, or neither");
        }
        if (peers.size() == 1 || Set.copyOf(peers).size() < peers.size()) {
            throw new IllegalArgumentException(
                    "cluster.peers is " + peers + "; list every node of the cluster once, this one included");
        }
        for (NodeAddress peer : peers) {
            if (peers.stream().anyMatch(other -> other.host().equals(peer.host()) && other.port() == peer.port() + 1)) {
                throw new IllegalArgumentException(
                        "cluster.peers: " + peer + " also uses the next port; keep the ports on one host two apart");
            }
        }
    }

    static BootstrapConfiguration from(Settings settings) throws ConfigurationException {
        List<NodeAddress> peers = settings.list(Keys.CLUSTER_PEERS);
        Optional<HostPort> self = settings.get(Keys.CLUSTER_ADDRESS);
        if (!peers.isEmpty() && self.isPresent()
                && !peers.contains(new NodeAddress(self.get().host(), self.get().port()))) {
            throw new IllegalArgumentException(
                    "cluster.address " + self.get() + " is not in cluster.peers; write it the same way in both");
        }
        return new BootstrapConfiguration(peers, settings.get(Keys.CLUSTER_SECRET_FILE), settings.list(Keys.BUCKETS));
    }
}
