package io.spillway.cluster.directory.namespace;

import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

import io.spillway.cluster.api.name.Namespace;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.Namespaces;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.sqlite.DamagedRowException;
import io.spillway.cluster.directory.sqlite.Database;

/** The settings and site pairings of namespaces, as rows of the table {@code setting}; see ADR 45. */
final class NamespaceTable {
    static final String SETTINGS_PREFIX = "namespace/";
    static final String SITES_PREFIX = "namespace-site/";

    private NamespaceTable() {}

    /** A damaged row is reported and left out, so that it stops no other namespace. */
    static Map<NamespaceName, Namespace> all(Database file, Consumer<DamagedRowException> damage) {
        Map<NamespaceName, Namespace> all = new LinkedHashMap<>();
        for (String row : RegistryRows.settingNames(file, SETTINGS_PREFIX)) {
            try {
                read(file, row, Namespace.class).ifPresent(namespace -> all.put(namespace.name(), namespace));
            } catch (DamagedRowException e) {
                damage.accept(e);
            }
        }
        return Collections.unmodifiableMap(all);
    }

    static Optional<SealedSite> findSitePairing(Database file, NamespaceName namespace) {
        return namespace.isDefault()
                ? RegistryRows.findSitePairing(file)
                : read(file, SITES_PREFIX + namespace, SealedSite.class);
    }

    /** Includes the pairing of the default namespace. */
    static Map<NamespaceName, SealedSite> listSitePairings(Database file) {
        Map<NamespaceName, SealedSite> sites = new LinkedHashMap<>();
        RegistryRows.findSitePairing(file).ifPresent(site -> sites.put(NamespaceName.DEFAULT, site));
        RegistryRows.settings(file, SITES_PREFIX).forEach((row, value) -> sites
                .put(new NamespaceName(row.substring(SITES_PREFIX.length())), decode(value, SealedSite.class)));
        return sites;
    }

    static boolean exists(Database file, NamespaceName namespace) {
        return namespace.isDefault()
                || file.queryFirst("SELECT 1 FROM setting WHERE name=?", _ -> true, SETTINGS_PREFIX + namespace)
                        .isPresent();
    }

    /** Refuses a command that would add something to a namespace that was removed meanwhile. */
    static Optional<Outcome> refuseIfMissing(Database file, NamespaceCommand command) {
        NamespaceName namespace = switch (command) {
            case NamespaceCommand.ReserveName reserve -> reserve.name().namespace();
            case NamespaceCommand.AdoptContainer adopt -> adopt.container().name().namespace();
            case NamespaceCommand.AddAccessKey key -> key.account().namespace();
            case NamespaceCommand.ChangeIdentities change -> change.account().namespace();
            case NamespaceCommand.ChangeFunctions change -> change.account().namespace();
            case NamespaceCommand.PutTarget put -> NamespaceName.of(put.target().name());
            case NamespaceCommand.PutWebhook put -> NamespaceName.of(put.webhook().name());
            case NamespaceCommand.RegisterPolicy register -> NamespaceName.of(register.policy());
            case NamespaceCommand.PairNamespace pair -> pair.namespace();
            case NamespaceCommand.RemoveNamespace remove -> remove.namespace();
            case NamespaceCommand _ -> NamespaceName.DEFAULT;
        };
        return exists(file, namespace)
                ? Optional.empty()
                : Optional.of(conflictRefusal("there is no namespace " + namespace + "; see: spillway namespace list"));
    }

    static Outcome apply(Database file, NamespaceCommand.OfNamespace command) {
        return switch (command) {
            case NamespaceCommand.PutNamespace(Namespace namespace) -> put(file, namespace);
            case NamespaceCommand.RemoveNamespace(NamespaceName namespace) -> remove(file, namespace);
            case NamespaceCommand.PairNamespace(NamespaceName namespace, var site) ->
                storeSitePairing(file, namespace, site);
        };
    }

    static Outcome put(Database file, Namespace namespace) {
        List<Namespace> others = all(file, _ -> {}).values().stream()
                .filter(other -> !other.name().equals(namespace.name())).toList();
        if (others.size() >= Namespaces.MAX_NAMESPACES) {
            return conflictRefusal("a cluster has at most " + Namespaces.MAX_NAMESPACES
                    + " namespaces; remove one, or use accounts");
        }
        for (Namespace other : others) {
            if (other.domain().filter(namespace::overlaps).isPresent()) {
                return conflictRefusal("its domain overlaps that of namespace " + other.name() + "; choose another");
            }
        }
        return write(file, SETTINGS_PREFIX + namespace.name(), Optional.of(namespace));
    }

    private static Outcome storeSitePairing(Database file, NamespaceName namespace, Optional<SealedSite> site) {
        long known = findSitePairing(file, namespace).map(SealedSite::epoch).orElse(0L);
        return site.filter(next -> next.epoch() < known).isPresent()
                ? new Outcome.Refused(new Refusal.OwnerSuperseded(known))
                : write(file, SITES_PREFIX + namespace, site);
    }

    private static Outcome remove(Database file, NamespaceName namespace) {
        if (findSitePairing(file, namespace).isPresent()) {
            return conflictRefusal(
                    "it is paired with a site; first run: spillway site remove --namespace " + namespace);
        }
        String names = namespace.prefix() + "*";
        // An account cannot be removed before its buckets.
        for (String table : List.of("policy_in_force", "account", "webhook", "target")) {
            Optional<String> left = file.queryFirst(
                    "SELECT name FROM " + table + " WHERE name GLOB ? ORDER BY name LIMIT 1",
                    row -> row.text(1), names);
            if (left.isPresent()) {
                return conflictRefusal("it still has the " + table.replace("_in_force", "") + " "
                        + NamespaceName.local(left.get()) + "; remove that first, with --namespace " + namespace);
            }
        }
        file.update("DELETE FROM policy WHERE name GLOB ?", names);
        file.update("DELETE FROM policy_run WHERE name GLOB ?", names);
        file.update("DELETE FROM setting WHERE name GLOB ? OR name GLOB ?", names, "site/" + names);
        return write(file, SETTINGS_PREFIX + namespace, Optional.empty());
    }

    private static Outcome conflictRefusal(String reason) {
        return new Outcome.Refused(new Refusal.NamespaceConflict(reason));
    }

    private static Outcome write(Database file, String row, Optional<?> value) {
        return RegistryCommands.putSetting(file, row, value.map(Cbor::encode).map(Base64.getEncoder()::encodeToString));
    }

    private static <T> Optional<T> read(Database file, String row, Class<T> type) {
        return RegistryRows.findSetting(file, row).map(value -> decode(value, type));
    }

    private static <T> T decode(String value, Class<T> type) {
        return Cbor.decode(Base64.getDecoder().decode(value), type);
    }
}
