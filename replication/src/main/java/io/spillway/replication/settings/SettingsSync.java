package io.spillway.replication.settings;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.SettingDifference;

/**
 * Runs on the primary, and keeps the secondary's settings equal to its own. After a change of roles it first takes what
 * the former primary had not sent, and hands the base over.
 */
public final class SettingsSync {
    /** A periodic comparison sends the counters, and detects the secondary's local changes. */
    private static final Duration COMPARE_INTERVAL = Duration.ofSeconds(30);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    private final SiteContext site;
    private final SettingsReplica local;
    private final Link link;
    private volatile long comparedEpoch;
    private volatile Optional<SettingsExchange> unfinished = Optional.empty();
    private Object sentStamp = new Object();
    private Instant nextCompareAt = Instant.EPOCH;

    /** Whose entry an operator keeps. */
    public enum Side {
        PRIMARY, SECONDARY
    }

    public SettingsSync(SiteContext site, SettingsReplica local, Link link) {
        this.site = site;
        this.local = local;
        this.link = link;
    }

    /** Whether the secondary has objects from before format level 25, which lack their exemptions and last reads. */
    public boolean owesExemptions() {
        return local.record().has(SettingsExchange.EXEMPTIONS);
    }

    public void markExemptionsSent() throws ObjectStoreException {
        local.record().setFlag(SettingsExchange.EXEMPTIONS, false);
    }

    public boolean isSending() {
        return unfinished.isPresent();
    }

    /** Returns the settings that differ between the sites, blocking ones first. */
    public List<SettingDifference> differences() {
        return local.differences().orElse(List.of());
    }

    /** Names the first stored setting that a failover would lose or undo. */
    public Optional<String> problem() {
        List<SettingDifference> blocking = differences().stream()
                .filter(difference -> difference.blocking()
                        && !difference.setting().startsWith(SettingsExchange.CONFIGURATION))
                .toList();
        return blocking.stream().findFirst()
                .map(first -> "setting " + first
                        + (blocking.size() == 1
                                ? ""
                                : "; and " + (blocking.size() - 1) + " more, see: spillway site settings list"));
    }

    /** Sends what has changed, or the next part of a large function. */
    public synchronized void step(Site peer) throws IOException, ObjectStoreException {
        if (!sentStamp.equals(site.directory().settingsStamp()) || nextCompareAt.isBefore(site.clock().instant())) {
            compare(peer);
        } else if (unfinished.isPresent()) {
            // A failure leads to a new comparison, since the ticket may be void.
            Object stamp = sentStamp;
            sentStamp = new Object();
            send(unfinished.get());
            sentStamp = stamp;
        }
    }

    /**
     * Compares all settings. When this returns the secondary has them, except for large functions, which must not delay
     * objects.
     */
    public synchronized void compare(Site peer) throws IOException, ObjectStoreException {
        Object stamp = site.directory().settingsStamp();
        sentStamp = new Object();
        nextCompareAt = site.clock().instant().plus(COMPARE_INTERVAL);
        var exchange = new SettingsExchange(site, local, link, peer);
        exchange.plan();
        send(exchange);
        sentStamp = stamp;
        comparedEpoch = peer.epoch();
    }

    private void send(SettingsExchange exchange) throws IOException, ObjectStoreException {
        unfinished = exchange.step() ? Optional.empty() : Optional.of(exchange);
        if (exchange.wasRefused()) {
            nextCompareAt = site.clock().instant().plus(RETRY_DELAY);
        }
    }

    public boolean hasCompared(Site peer) {
        return comparedEpoch == peer.epoch();
    }

    /** Lets target credentials travel, or removes those that the secondary has received. */
    public synchronized void setConsent(Site peer, boolean given) throws IOException, ObjectStoreException {
        local.record().setFlag(SettingsReplica.CONSENT, given);
        compare(peer);
    }

    public boolean hasConsent() {
        return local.hasConsent();
    }

    /** Gives both sites one site's entry, or its absence. */
    public synchronized void resolve(Site peer, String name, Side keep) throws IOException, ObjectStoreException {
        List<SettingDifference> refused = new SettingsExchange(site, local, link, peer).resolve(name, keep);
        compare(peer);
        if (!refused.isEmpty()) {
            throw new IOException(refused.getFirst().toString());
        }
    }
}
