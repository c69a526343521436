package io.spillway.replication.site;

import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.account.SealedAccessKeys;
import io.spillway.cluster.account.SealedFunctions;
import io.spillway.cluster.account.SealedIdentities;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.cluster.registry.SealedSites;
import io.spillway.cluster.registry.SealedSites.Site;

/**
 * The local services that replication uses.
 *
 * @param reader reads objects for background work
 * @param selector selects buckets by policy
 * @param rpo the lag above which an alarm is raised
 * @param leader forwards calls while this node is a follower
 */
public record SiteContext(ClusterNode node, ObjectReader reader, SealedSites sites, SealedAccessKeys keys,
        SealedIdentities identities, SealedFunctions functions,
        LocalTargets targets, LocalSettings settings, ClusterId self, BucketSelector selector, AlarmSink alarms,
        LeaderRelay leader, Clock clock,
        SecureRandom random, Duration rpo) {
    /** The namespace of this pairing. Nothing of another is sent, accepted or fenced. */
    public NamespaceName namespace() {
        return sites.namespace();
    }

    public SiteDirectory directory() {
        return node.directory();
    }

    public List<AccountName> accounts() {
        return directory().accounts().stream().filter(namespace()::contains).toList();
    }

    /** Returns all buckets of the namespace, whether they are replicated or not. */
    public List<ContainerEntry> containers() {
        return accounts().stream().flatMap(account -> directory().containersOf(account).stream()).toList();
    }

    /** Whether a container is known to belong to another namespace. */
    public boolean isForeign(ContainerRef container) {
        return directory().findContainer(container).filter(entry -> !namespace().contains(entry.account()))
                .isPresent();
    }

    /** Returns whether a bucket is selected for replication, by an operator's pattern or by its policy. */
    public boolean isSelected(Site site, List<String> patterns, ContainerEntry container) {
        return patterns.stream().anyMatch(pattern -> matches(pattern, container.name().localName()))
                || selector.isSelected(site.name(), container.account(), container.name());
    }

    /** @throws IllegalArgumentException that names the option */
    public static String validPattern(String option, String text) {
        if (!text.matches("[a-z0-9.*-]+")) {
            throw new IllegalArgumentException(option + " \"" + text
                    + "\" is not a bucket pattern; use a-z 0-9 . - and * for any text; for several, give " + option
                    + " several times");
        }
        return text;
    }

    /** Matches a shell-style pattern in which {@code *} is any text. It never backtracks, so no pattern is slow. */
    public static boolean matches(String pattern, String name) {
        String[] parts = pattern.split("\\*", -1);
        String last = parts[parts.length - 1];
        if (parts.length == 1) {
            return name.equals(pattern);
        }
        if (!name.startsWith(parts[0])) {
            return false;
        }
        int end = parts[0].length();
        for (int i = 1; i < parts.length - 1; i++) {
            int begin = name.indexOf(parts[i], end);
            if (begin < 0) {
                return false;
            }
            end = begin + parts[i].length();
        }
        return name.length() - last.length() >= end && name.endsWith(last);
    }

    /** Names an object of a bucket that is known to be lost at this site, or says why that cannot be told. */
    public Optional<String> findLost(ContainerEntry bucket) {
        try {
            return targets.findLost(new Candidates.ContainerEntry(bucket.ref(), bucket.account(), bucket.name()));
        } catch (ObjectStoreException e) {
            return Optional.of("it cannot be read: " + e.getMessage());
        }
    }

    /** Fails unless this site can decrypt an object that it holds. Customer keys are never at hand. */
    public void requireKey(RequestContext context, ObjectStat object) throws ObjectStoreException {
        if (Envelope.of(object.attributes()).filter(envelope -> envelope.holder() != Envelope.KeyHolder.CUSTOMER)
                .isPresent()) {
            node.store().get(context, object.ref()).close();
        }
    }
}
