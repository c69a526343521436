package io.spillway.replication.settings;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.state.StateTable;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.sqlite.DamagedRowException;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.cluster.registry.SyncRecord;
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
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * This site's replicated settings as named entries. The secondary answers the primary with it; {@link SettingsSync}
 * decides.
 */
public final class SettingsReplica {
    static final String CONSENT = "consent";
    static final String WAS_PRIMARY = "led";
    private static final String EPOCH = "epoch";
    private static final String REPORT = "report";
    private static final int BATCH_CHARACTERS = 512 << 10;
    private static final Logger LOG = LoggerFactory.getLogger(SettingsReplica.class);

    private final SiteContext site;
    private final NamespaceName namespace;
    private final SyncRecord record;
    private final Supplier<Predicate<AccountName>> sharedBefore;
    /** The tables by {@code KIND/}, in catalogue order. */
    private final Map<String, StateTable> tables = new LinkedHashMap<>();
    /** Digests are keyed, because backups hold them and some secrets can be guessed. */
    private final SecretKeySpec key;
    private volatile long ticket;
    private long ticketEpoch;

    /** @param sharedBefore the accounts that followed the primary below format level 25 */
    public SettingsReplica(SiteContext site, Site peer, Supplier<Predicate<AccountName>> sharedBefore) {
        this.site = site;
        this.namespace = site.namespace();
        this.record = new SyncRecord(site.directory(), namespace);
        this.sharedBefore = sharedBefore;
        this.key = new SecretKeySpec(("settings " + peer.secret().reveal()).getBytes(UTF_8), "HmacSHA256");
        Stream.concat(AccountTables.of(site).stream(), site.settings().tables().stream())
                .sorted(Comparator.comparing(StateTable::kind))
                .forEach(table -> tables.put(SyncRecord.entryName(table.kind(), ""), table));
    }

    SyncRecord record() {
        return record;
    }

    static String kindOf(String name) {
        return name.substring(0, name.indexOf('/') + 1);
    }

    static String idOf(String name) {
        return name.substring(name.indexOf('/') + 1);
    }

    /** Returns the account of a mirrored entry, or the namespace-qualified name of any other. */
    static String ownerOf(String name) {
        return idOf(name).split("/", 2)[0];
    }

    StateTable table(String name) {
        return Objects.requireNonNull(tables.get(kindOf(name)), name);
    }

    boolean protects(String name) {
        return table(name).protects(idOf(name));
    }

    Set<String> ids(StateKind kind) {
        return Optional.ofNullable(tables.get(SyncRecord.entryName(kind, "")))
                .map(table -> table.readComparableValues(namespace).keySet()).orElse(Set.of());
    }

    /** Returns the replicated kinds, each as {@code KIND/}. */
    List<String> kinds() {
        return tables.keySet().stream()
                .filter(kind -> table(kind).kind().site() != StateKind.Site.WITH_CONSENT || hasConsent()).toList();
    }

    public boolean hasConsent() {
        return record.has(CONSENT);
    }

    public synchronized SettingsMessage handle(SettingsMessage request) throws IOException, ObjectStoreException {
        switch (request) {
            case SettingsMessage.Read(long epoch, String name, boolean consent) -> {
                requireEpoch(epoch);
                ticket = site.random().nextLong();
                ticketEpoch = epoch;
                record.put(SyncRecord.OWN_NAME, Optional.of(name));
                if (!consent && hasConsent()) {
                    deleteReceivedCredentials();
                }
                record.setFlag(CONSENT, consent);
                return outline();
            }
            case SettingsMessage.Fetch(List<String> names) -> {
                return fetch(names);
            }
            case SettingsMessage.Write(long given, var values, var expected) -> {
                requireTicket(given);
                return write(values, expected);
            }
            case SettingsMessage.Rebase(long given, var base, boolean complete) -> {
                requireTicket(given);
                for (Map.Entry<String, String> entry : base.entrySet()) {
                    rebase(entry.getKey(), entry.getValue());
                }
                if (complete) {
                    record.put(EPOCH, Optional.of(Long.toString(ticketEpoch)));
                    record.setFlag(WAS_PRIMARY, false);
                    record.setFlag(SyncRecord.DIVERGED_SETTINGS, false);
                }
            }
            case SettingsMessage.Report report -> {
                requireTicket(report.ticket());
                saveReport(report);
            }
            case Outline _,Values _,Written _ -> throw new IOException("the other site sent an answer as a request");
        }
        return new Written(List.of());
    }

    private void requireTicket(long given) throws IOException {
        if (given != ticket) {
            throw new IOException("a later comparison has begun");
        }
        requireEpoch(ticketEpoch);
    }

    private void requireEpoch(long epoch) throws IOException {
        if (site.sites().find().filter(peer -> peer.epoch() == epoch).isEmpty()) {
            throw new IOException("the site roles have changed meanwhile");
        }
    }

    /** Returns the digests of all entries. An unreadable kind is omitted, so that it does not block the others. */
    Outline outline() {
        Set<String> kinds = new HashSet<>();
        Map<String, String> digests = new TreeMap<>();
        for (String kind : kinds()) {
            try {
                digests.putAll(digests(kind));
                kinds.add(kind);
            } catch (DamagedRowException e) {
                LOG.debug("{} cannot be replicated", kind, e);
            }
        }
        long epoch = record.find(EPOCH).map(Long::parseLong).orElse(0L);
        Map<String, String> base = record.list(SyncRecord.BASE_PREFIX);
        if (epoch == 0 && !record.has(WAS_PRIMARY)) {
            migrateBase(digests, base);
        }
        return new Outline(ticket, kinds, digests, base, epoch, record.has(WAS_PRIMARY),
                digests.keySet().stream().filter(name -> table(name).isPinned(idOf(name))).collect(Collectors.toSet()),
                site.settings().features(),
                received().stream()
                        .filter(name -> table(name).kind().site() == StateKind.Site.WITH_CONSENT && !hasConsent())
                        .toList(),
                site.targets().destroyedKeys(),
                Optional.of(true).filter(_ -> record.has(SyncRecord.DIVERGED_SETTINGS)),
                Optional.of(site.keys().roots().listReplaced()).filter(_ -> namespace.isDefault()));
    }

    /**
     * Format levels 23 and 24 stored no base, but the secondary's entries of replicated accounts were the primary's.
     * With them as the base, what the primary has deleted since is deleted here too.
     */
    private void migrateBase(Map<String, String> digests, Map<String, String> base) {
        Predicate<AccountName> shared = sharedBefore.get();
        digests.forEach((name, digest) -> {
            if (table(name).kind().site() == StateKind.Site.MIRRORED && shared.test(new AccountName(ownerOf(name)))) {
                base.put(name, digest);
            }
        });
    }

    private Map<String, String> digests(String kind) {
        Map<String, String> digests = new HashMap<>();
        Mac mac = Digests.hmac(key);
        table(kind).readComparableValues(namespace)
                .forEach((id, value) -> digests.put(kind + id, value.equals(StateTable.DAMAGED)
                        ? SettingsMerge.UNREADABLE
                        : HexFormat.of().formatHex(mac.doFinal(value.getBytes(UTF_8)), 0, 12)));
        return digests;
    }

    private StateTable requireReplicatedTable(String name) throws IOException {
        if (!kinds().contains(kindOf(name))) {
            throw new IOException(name + " is not replicated");
        }
        return table(name);
    }

    Values fetch(List<String> names) throws IOException {
        StateTable table = requireReplicatedTable(names.getFirst());
        Map<String, String> digests;
        Map<String, String> texts;
        Map<String, String> after = digests(kindOf(names.getFirst()));
        int attempts = 0;
        do {
            if (++attempts > 5) {
                throw new IOException(table.kind().title() + " keep changing");
            }
            // A digest that belonged to another value would make the entry look like the receiver's own.
            digests = after;
            texts = table.read(namespace,
                    names.stream().filter(digests::containsKey).map(SettingsReplica::idOf).collect(Collectors.toSet()));
            after = digests(kindOf(names.getFirst()));
        } while (!names.stream().map(digests::get).toList().equals(names.stream().map(after::get).toList()));
        List<Value> values = new ArrayList<>();
        for (int size = 0; values.size() < names.size() && size < BATCH_CHARACTERS;) {
            String name = names.get(values.size());
            values.add(new Value(name, digests.getOrDefault(name, ABSENT), Optional.ofNullable(texts.get(idOf(name)))));
            size += values.getLast().text().orElse("").length();
        }
        return new Values(values);
    }

    synchronized Written write(List<Value> values, Map<String, String> expected)
            throws IOException, ObjectStoreException {
        StateTable table = requireReplicatedTable(values.getFirst().name());
        String kind = SyncRecord.entryName(table.kind(), "");
        boolean counts = table.kind().site() == StateKind.Site.COUNTERS;
        Map<String, String> digests = counts ? Map.of() : digests(kind);
        List<SettingDifference> refused = new ArrayList<>();
        for (Value value : values) {
            String name = value.name();
            String before = digests.getOrDefault(name, ABSENT);
            if (!name.startsWith(kind) || !namespace.contains(ownerOf(name))) {
                throw new IOException("the sites are paired for namespace " + namespace + " only");
            }
            if (!counts && !before.equals(expected.get(name))) {
                refused.add(new SettingDifference(name, "it was changed meanwhile; retrying", true));
            } else if (value.text().equals(Optional.of(StateTable.DAMAGED))) {
                refused.add(damaged(name));
            } else {
                write(table, value, before).ifPresent(refused::add);
            }
        }
        return new Written(refused);
    }

    static SettingDifference damaged(String name) {
        return new SettingDifference(name, "it is damaged at the primary; create or deploy it again", true);
    }

    private Optional<SettingDifference> write(StateTable table, Value value, String before)
            throws ObjectStoreException {
        String name = value.name();
        StateKind.Site rule = table.kind().site();
        boolean canBeIdle = rule == StateKind.Site.COPIED || rule == StateKind.Site.WITH_CONSENT;
        if (rule.isSetting()) {
            // After a crash or a timeout, either state is the other site's and not a change made here.
            rebase(name, before + " " + value.digest());
        }
        if (canBeIdle && before.equals(ABSENT)) {
            record.setFlag(SyncRecord.RECEIVED_PREFIX + name, true);
        }
        try {
            table.write(namespace, idOf(name), value.text());
        } catch (StateTable.Overridden e) {
            rebase(name, before);
            return Optional.of(new SettingDifference(name, String.valueOf(e.getMessage()), false));
        } catch (IOException | ObjectStoreException | IllegalArgumentException | IllegalStateException
                | DamagedRowException e) {
            return Optional.of(new SettingDifference(name, "the change was refused: " + e.getMessage(), true));
        }
        rebase(name, value.digest());
        return Optional.empty();
    }

    private void rebase(String name, String base) throws ObjectStoreException {
        if (base.equals(ABSENT) || base.equals(SettingsMerge.DECLINED) || base.startsWith(SettingsMerge.OWN)) {
            record.setFlag(SyncRecord.RECEIVED_PREFIX + name, false);
        }
        record.put(SyncRecord.BASE_PREFIX + name, Optional.of(base).filter(_ -> !base.equals(ABSENT)));
    }

    /** Deletes the received credentials after the consent has ended. Credentials entered at this site stay. */
    private void deleteReceivedCredentials() throws ObjectStoreException {
        for (String name : received()) {
            if (table(name).kind().site() == StateKind.Site.WITH_CONSENT && SettingsMerge.matches(
                    digests(kindOf(name)).getOrDefault(name, ABSENT),
                    record.find(SyncRecord.BASE_PREFIX + name).orElse(ABSENT))) {
                write(table(name), new Value(name, ABSENT, Optional.empty()),
                        record.find(SyncRecord.BASE_PREFIX + name).orElse(ABSENT))
                        .ifPresent(refused -> LOG
                                .warn("The consent to share credentials has ended, but this site keeps {}", refused));
            }
        }
    }

    private List<String> received() {
        return record.list(SyncRecord.RECEIVED_PREFIX).keySet().stream()
                .filter(name -> tables.containsKey(kindOf(name)))
                .toList();
    }

    void saveReport(SettingsMessage.Report report) throws ObjectStoreException {
        record.put(REPORT, Optional.of(Cbor.encodeBase64(new SettingsMessage.Report(0, report.differences()))));
    }

    /**
     * Returns the differences of the last comparison, if any. They are stored, so they survive the loss of the primary.
     */
    Optional<List<SettingDifference>> differences() {
        return record.find(REPORT).map(text -> Cbor.decodeBase64(text, SettingsMessage.Report.class).differences());
    }

    /** Returns the problems that the settings would cause after a promotion of this site. */
    public List<String> drill() {
        return tables.values().stream().flatMap(table -> table.drill(namespace).stream()).toList();
    }

    /** Call it before the pairing is removed. */
    public void unpair() {
        received().forEach(name -> table(name).unpair(idOf(name)));
    }
}
