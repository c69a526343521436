package io.spillway.replication.settings;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.cluster.registry.SyncRecord;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.protocol.SettingsMessage;
import io.spillway.replication.protocol.SettingsMessage.Outline;
import io.spillway.replication.protocol.SettingsMessage.Value;
import io.spillway.replication.protocol.SettingsMessage.Values;
import io.spillway.replication.protocol.SettingsMessage.Written;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.SettingDifference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static io.spillway.replication.settings.SettingsMerge.ABSENT;

/** One comparison of both sites' settings, and the transfer of the differences. */
final class SettingsExchange {
    /** This many differences fit in a log entry. */
    private static final int MAX_REPORTED = 100;
    static final String CONFIGURATION = "configuration/";
    static final String EXEMPTIONS = "exemptions-due";
    /** Each entry takes the receiver up to four commits, and a call has 30 seconds. */
    private static final int BATCH_SIZE = 50;
    private static final Logger LOG = LoggerFactory.getLogger(SettingsExchange.class);

    private final SiteContext site;
    private final SettingsReplica local;
    private final Link link;
    private final SettingsMerge merge;
    private final Outline peerOutline;
    private final Map<String, String> base;
    private final List<String> queue = new ArrayList<>();
    private final List<SettingDifference> differences = new ArrayList<>();
    private Outline localOutline;
    private boolean refusedAny;

    SettingsExchange(SiteContext site, SettingsReplica local, Link link, Site peer)
            throws IOException, ObjectStoreException {
        this.site = site;
        this.local = local;
        this.link = link;
        long epoch = peer.epoch();
        merge = new SettingsMerge(site.self(), peer.id());
        local.record().setFlag(SettingsReplica.WAS_PRIMARY, true);
        peerOutline = callPeer(new SettingsMessage.Read(epoch, peer.name(), local.hasConsent()), Outline.class);
        site.targets().completeShreds(peerOutline.shredded());
        // A secondary's other changes of keys are overwritten, but its root key changes with its environment.
        peerOutline.replacedRootKeys().filter(_ -> site.namespace().isDefault())
                .ifPresent(site.keys().roots()::removeReplacedByPeer);
        localOutline = local.outline();
        base = new HashMap<>(localOutline.baseEpoch() > peerOutline.baseEpoch()
                ? localOutline.base()
                : peerOutline.base());
        if (peerOutline.led()) {
            pull();
        } else if (peerOutline.baseEpoch() == 0 && followsAnyBucket()) {
            migrateFromLevel24(epoch);
        }
        if (peerOutline.led() || peerOutline.baseEpoch() != epoch) {
            Map<String, String> changes = new HashMap<>(base);
            peerOutline.base().keySet().forEach(name -> changes.putIfAbsent(name, ABSENT));
            if (peerOutline.baseEpoch() > 0) {
                changes.entrySet().removeAll(peerOutline.base().entrySet());
            }
            rebase(changes);
            var _ = callPeer(new SettingsMessage.Rebase(peerOutline.ticket(), Map.of(), /* complete= */ true),
                    Written.class);
        }
    }

    private String localDigest(String name) {
        return localOutline.digests().getOrDefault(name, ABSENT);
    }

    private String peerDigest(String name) {
        return peerOutline.digests().getOrDefault(name, ABSENT);
    }

    private String base(String name) {
        return base.getOrDefault(name, ABSENT);
    }

    private List<String> names() {
        return Stream.of(localOutline.digests(), peerOutline.digests(), base).flatMap(map -> map.keySet().stream())
                .distinct()
                .filter(name -> isCompared(SettingsReplica.kindOf(name)) && !peerOutline.pinned().contains(name))
                .sorted()
                .toList();
    }

    private boolean isCompared(String kind) {
        return localOutline.kinds().contains(kind) && peerOutline.kinds().contains(kind);
    }

    private void pull() throws IOException, ObjectStoreException {
        List<String> unsent = new ArrayList<>();
        for (String name : names()) {
            StateKind kind = local.table(name).kind();
            var verdict = localOutline.pinned().contains(name) || isOfRemovedAccount(name)
                    ? SettingsMerge.Verdict.keep(peerDigest(name))
                    : peerOutline.diverged().isPresent()
                            ? merge.pullFromDiverged(kind, localDigest(name), peerDigest(name), base(name))
                            : merge.pull(kind, localDigest(name), peerDigest(name), base(name));
            if (verdict.copy()) {
                unsent.add(name);
            } else {
                base.put(name, verdict.base());
            }
        }
        // A renamed policy overlaps its predecessor, so that goes first.
        unsent.sort(Comparator
                .comparingInt(name -> local.table(name).kind() == StateKind.POLICIES && peerDigest(name).equals(ABSENT)
                        ? 0
                        : rank(name, peerDigest(name), localDigest(name))));
        List<String> taken = new ArrayList<>(unsent);
        while (!unsent.isEmpty()) {
            for (SettingDifference refused : fetchBatch(unsent)) {
                taken.remove(refused.setting());
                if (!refused.reason().isEmpty()) {
                    base.put(refused.setting(), SettingsMerge.CONFLICT);
                }
            }
        }
        for (String name : taken) {
            base.put(name, peerDigest(name));
            LOG.info("Merged a change that the former primary had not replicated: {}", name);
        }
        localOutline = local.outline();
    }

    /**
     * Migrates a pair that has replicated buckets but never settings, as at format levels 23 and 24. Stored state
     * triggers this, so the sites may be upgraded in any order and at any interval.
     */
    private void migrateFromLevel24(long epoch) throws IOException, ObjectStoreException {
        local.record().setFlag(EXEMPTIONS, true);
        if (epoch > 1) {
            migrateCounters();
        }
    }

    /** The secondary was the primary at some time below format level 25, when each site counted for itself. */
    private void migrateCounters() throws IOException, ObjectStoreException {
        for (String name : names()) {
            if (local.table(name).kind().site() == StateKind.Site.COUNTERS) {
                Optional<String> counted = callPeer(new SettingsMessage.Fetch(List.of(name)), Values.class).values()
                        .getFirst().text();
                if (counted.isPresent()) {
                    local.table(name).mergeLegacyCounters(site.namespace(), SettingsReplica.idOf(name), counted.get());
                }
            }
        }
        localOutline = local.outline();
    }

    private boolean isOfRemovedAccount(String name) {
        String account = SyncRecord.entryName(StateKind.ACCOUNTS, SettingsReplica.ownerOf(name));
        return local.table(name).kind().site() == StateKind.Site.MIRRORED && localDigest(account).equals(ABSENT)
                && !base(account).equals(ABSENT);
    }

    /** Decides what {@link #step} sends. */
    void plan() throws IOException, ObjectStoreException {
        Map<String, String> changes = new HashMap<>();
        for (String name : names()) {
            StateKind kind = local.table(name).kind();
            var verdict = merge.push(kind, localDigest(name), peerDigest(name), base(name));
            if (verdict.copy()) {
                queue.add(name);
                continue;
            }
            if (!verdict.base().equals(base(name))) {
                changes.put(name, verdict.base());
            }
            if (kind.site().isSetting() && !localDigest(name).equals(peerDigest(name))) {
                difference(name, verdict.base()).ifPresent(differences::add);
            }
        }
        local.kinds().stream().filter(kind -> !isCompared(kind))
                .forEach(kind -> differences.add(new SettingDifference(kind + "*",
                        "one site cannot read them; see spillway status at both, and check that they run the"
                                + " same release",
                        true)));
        peerOutline.retained().forEach(name -> differences.add(new SettingDifference(name,
                "the secondary keeps what it has received, because it has used this target; to lock it out, replace"
                        + " the credentials at the provider",
                false)));
        localOutline.features().stream().filter(feature -> !peerOutline.features().contains(feature)).sorted()
                .forEach(feature -> differences
                        .add(new SettingDifference(CONFIGURATION + feature,
                                "set it in the secondary's configuration too", true)));
        rebase(changes);
        queue.sort(Comparator.comparingInt(name -> rank(name, localDigest(name), peerDigest(name))));
    }

    private Optional<SettingDifference> difference(String name, String settled) {
        if (localDigest(name).equals(SettingsMerge.UNREADABLE)) {
            return Optional.of(SettingsReplica.damaged(name));
        }
        if (settled.equals(SettingsMerge.CONFLICT)) {
            String id = SettingsReplica.idOf(name);
            String what = Optional.ofNullable(local.table(name).read(site.namespace(), Set.of(id)).get(id))
                    .flatMap(local.table(name)::describe).orElse("it");
            return Optional.of(new SettingDifference(name,
                    "both sites changed " + what + " while they were apart, so the former primary's change"
                            + " is not in force; choose with: spillway site settings resolve",
                    true));
        }
        return Optional.of(overridden(name,
                peerDigest(name).equals(ABSENT) ? "the secondary has removed it" : "the secondary has its own"))
                .filter(_ -> !localDigest(name).equals(ABSENT));
    }

    private SettingDifference overridden(String name, String reason) {
        return local.protects(name)
                ? new SettingDifference(name, reason + ", so a failover would end the primary's holds or pause",
                        true)
                : new SettingDifference(name, reason, false);
    }

    /** Sends all that precedes the next pages of a module, and one batch of those. Returns whether that was all. */
    boolean step() throws IOException, ObjectStoreException {
        boolean large = false;
        while (!queue.isEmpty()) {
            boolean module = local.table(queue.getFirst()).kind() == StateKind.FUNCTION_MODULES;
            if (large && module) {
                return false;
            }
            large |= module;
            for (SettingDifference refused : sendBatch(queue)) {
                if (refused.blocking()) {
                    refusedAny = true;
                    differences.add(refused);
                } else if (!refused.reason().isEmpty()) {
                    differences.add(overridden(refused.setting(), refused.reason()));
                }
            }
        }
        var report = new SettingsMessage.Report(peerOutline.ticket(), differences.stream()
                .sorted(Comparator.comparing(difference -> !difference.blocking())).limit(MAX_REPORTED).toList());
        var _ = callPeer(report, Written.class);
        local.saveReport(report);
        return true;
    }

    boolean wasRefused() {
        return refusedAny;
    }

    /** Gives both sites one site's entry, and returns the refusals. */
    List<SettingDifference> resolve(String name, SettingsSync.Side keep) throws IOException, ObjectStoreException {
        if (!names().contains(name) || localDigest(name).equals(peerDigest(name))
                || !local.table(name).kind().site().isSetting()) {
            throw new IOException(
                    "no setting \"" + name + "\" differs between the sites; see: spillway site settings list");
        }
        List<String> one = new ArrayList<>(List.of(name));
        return keep == SettingsSync.Side.PRIMARY ? sendBatch(one) : fetchBatch(one);
    }

    /**
     * Orders changes so that an interrupted exchange fails closed. Revocations come first, and other removals after
     * what replaces them. A new function precedes its module, and so refuses requests meanwhile; a new version follows
     * it, and so causes no outage.
     */
    private int rank(String name, String from, String to) {
        StateKind kind = local.table(name).kind();
        int step = 2 * StateKind.values().length;
        if (from.equals(ABSENT)) {
            int phase = kind == StateKind.ACCESS_KEYS || kind == StateKind.ADMIN_KEYS
                    ? 0
                    : kind == StateKind.FUNCTION_MODULES ? 4 : 2;
            return phase * step - kind.ordinal();
        }
        return (kind == StateKind.FUNCTION_MODULES || kind == StateKind.FUNCTIONS && !to.equals(ABSENT) ? 3 : 1)
                * step + kind.ordinal();
    }

    /** Sends the first of these entries, removes them from the list, and returns the refusals. */
    private List<SettingDifference> sendBatch(List<String> names) throws IOException {
        List<Value> values = local.fetch(batch(names)).values();
        Written written = callPeer(new SettingsMessage.Write(peerOutline.ticket(), values, expected(values,
                this::peerDigest)),
                Written.class);
        names.subList(0, values.size()).clear();
        return written.refused();
    }

    /** Fetches the first of these entries from the secondary, removes them from the list, and returns the refusals. */
    private List<SettingDifference> fetchBatch(List<String> names) throws IOException, ObjectStoreException {
        List<Value> values = callPeer(new SettingsMessage.Fetch(batch(names)), Values.class).values();
        names.subList(0, values.size()).clear();
        return local.write(values, expected(values, this::localDigest)).refused();
    }

    private static List<String> batch(List<String> names) {
        return names.stream().takeWhile(name -> name.startsWith(SettingsReplica.kindOf(names.getFirst())))
                .limit(BATCH_SIZE).toList();
    }

    private static Map<String, String> expected(List<Value> values, UnaryOperator<String> digest) {
        return values.stream().map(Value::name).collect(Collectors.toMap(name -> name, digest));
    }

    private void rebase(Map<String, String> changes) throws IOException {
        for (var batch : changes.entrySet().stream().gather(Gatherers.windowFixed(BATCH_SIZE)).toList()) {
            var _ = callPeer(new SettingsMessage.Rebase(peerOutline.ticket(),
                    batch.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)),
                    /* complete= */ false), Written.class);
        }
    }

    private boolean followsAnyBucket() {
        SiteDirectory directory = site.directory();
        return site.accounts().stream().flatMap(account -> directory.containersOf(account).stream())
                .anyMatch(bucket -> {
                    try {
                        return directory.stream().isFollowed(bucket.ref(), Section.SITE_FOLLOWER);
                    } catch (ObjectStoreException _) {
                        return true;
                    }
                });
    }

    private <T extends SettingsMessage> T callPeer(SettingsMessage request, Class<T> type) throws IOException {
        Message.Response answer = link.send(new Message.Settings(request));
        if (answer instanceof Message.Settings(SettingsMessage body) && type.isInstance(body)) {
            return type.cast(body);
        }
        throw new IOException("settings are not replicated: "
                + (answer instanceof Message.Failed(String reason) ? reason : "the other site answered " + answer));
    }
}
