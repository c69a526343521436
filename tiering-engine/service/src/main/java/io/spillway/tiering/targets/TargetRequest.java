package io.spillway.tiering.targets;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cloud.api.provider.NetworkSettings;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cloud.api.provider.TargetProvider;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.transition.Transitions.SharedPack;
import io.spillway.tier.targets.Target.Layout;
import io.spillway.tier.targets.Target.PackSize;
import io.spillway.tiering.TierException;
import io.spillway.tiering.keys.TargetKeys.Encryption;
import io.spillway.tiering.keys.TargetKeys.Location;

/**
 * A target as an operator describes it.
 *
 * @param type which provider opens it
 * @param settings under the names of the options of {@code target add}: path, bucket, prefix, endpoint, region,
 *        class, off-site, encryption, compression, layout, pack-size, pack-objects, accounts, read-only, proxy, ca (PEM text),
 *        aws-profile, aws-chain, detect
 * @param credentials under their names in the file that {@code --credentials} gave
 */
public record TargetRequest(String name, String type, Map<String, String> settings, Map<String, Secret> credentials) {
    public static final String ENCRYPTION = "encryption";
    public static final String COMPRESSION = "compression";
    static final String PACK_SIZE = "pack-size";
    static final String PACK_OBJECTS = "pack-objects";
    public static final String ACCOUNTS = "accounts";
    /** The operator's declaration. Without it, a bucket counts as off-site and a folder does not. */
    public static final String OFF_SITE = "off-site";
    /** Marks a folder that was on a disk of the node when it was added. */
    public static final String NODE_DISK = "node-disk";
    /** Marks a target that came from the other site. No pointers into it are replicated. */
    public static final String REPLICA = "replica";
    /** Marks a read-only target that stays with another copy of this cluster, whatever its marker says. */
    public static final String DETACHED = "detached";
    private static final String ALL_ACCOUNTS = "*";
    /** The options that every type of target accepts. */
    private static final Set<String> COMMON_OPTIONS = Set.of(ENCRYPTION, COMPRESSION, TargetOptions.LAYOUT, PACK_SIZE,
            PACK_OBJECTS,
            ACCOUNTS, OFF_SITE, TargetOptions.READ_ONLY);

    /** At this size, an S3 request costs less than a month of storage, except in Deep Archive. */
    public static final PackSize DEFAULT_PACK_SIZE = new PackSize(16 << 20, SharedPack.MAX_INTENTS);
    public static final PackSize NO_PACKING = new PackSize(0, 1);
    private static final DataSize MIN_PACK_SIZE = new DataSize(1 << 20);
    /** Packs are put together in memory. */
    private static final DataSize MAX_PACK_SIZE = new DataSize(64 << 20);

    public TargetRequest {
        settings = Map.copyOf(settings);
        credentials = Map.copyOf(credentials);
    }

    /** Fills in the options that were not given from the stored target. */
    public TargetRequest withDefaultsFrom(TargetRecord known, TargetProvider provider) {
        Map<String, String> all = new HashMap<>(known.settings());
        all.keySet().removeIf(key -> !COMMON_OPTIONS.contains(key) && !provider.options().contains(key));
        Map<String, Secret> secrets = new HashMap<>(known.credentials());
        // A new source of credentials replaces the old one. The proxy's login stays until a new one is given.
        if (provider.credentialOptions().stream().anyMatch(key -> setting(key).isPresent())
                || !NetworkSettings.LOGIN.containsAll(credentials.keySet())) {
            all.keySet().removeAll(provider.credentialOptions());
            secrets.keySet().retainAll(NetworkSettings.LOGIN);
        }
        secrets.putAll(credentials);
        settings.forEach((key, value) -> {
            if (!value.isBlank()) {
                all.put(key, value);
            }
        });
        return new TargetRequest(name, type, all, secrets);
    }

    /** Fills in the encryption and the location that the other site has set for the same place. */
    public TargetRequest withNatureOf(TargetRecord known) {
        Map<String, String> all = new HashMap<>(settings);
        all.putIfAbsent(ENCRYPTION, encryption(known.settings()).toString());
        Optional.ofNullable(known.settings().get(OFF_SITE)).ifPresent(declared -> all.putIfAbsent(OFF_SITE, declared));
        return new TargetRequest(name, type, all, credentials);
    }

    /** Whether a target came from the other site and was never taken over, so that nothing here points to it. */
    public static boolean isIdle(TargetRecord target) {
        return target.settings().containsKey(REPLICA) && target.ownerEpoch() == 0;
    }

    /** Removes the rate limit settings, which providers do not handle. */
    public TargetRequest withoutRateLimit() {
        Map<String, String> rest = new HashMap<>(settings);
        rest.keySet().removeAll(TargetRateLimit.extractSettings(settings).keySet());
        return new TargetRequest(name, type, rest, credentials);
    }

    public static boolean isOffSite(String type, Map<String, String> settings) {
        return "on".equals(settings.getOrDefault(OFF_SITE, TargetProviders.isFolder(type) ? "off" : "on"));
    }

    public static Location location(TargetRecord target) {
        if (isOffSite(target.kind(), target.settings())) {
            return Location.OFF_SITE;
        }
        return target.settings().containsKey(NODE_DISK) ? Location.NODE_DISK : Location.AT_SITE;
    }

    /** Returns whether a target, or each of a pair, exists and would be lost with this site. */
    public static boolean isAtSite(TargetRecords records, String name) {
        return TargetRecords.members(name).stream().allMatch(
                member -> records.find(member).filter(target -> location(target) != Location.OFF_SITE).isPresent());
    }

    /** Validates the declaration of the target's location, if there is one. */
    public Optional<String> offSite() throws TierException {
        if (setting(OFF_SITE).filter(value -> !List.of("on", "off").contains(value)).isPresent()) {
            throw new TierException("--off-site is either on or off").forOption(OFF_SITE);
        }
        return setting(OFF_SITE);
    }

    /** Reads a stored encryption setting. Targets of the first release have none, and are not encrypted. */
    public static Encryption encryption(Map<String, String> settings) {
        return "on".equals(settings.get(ENCRYPTION)) ? Encryption.ON : Encryption.OFF;
    }

    /** Reads the layout setting, which defaults to packs. */
    public static Layout layout(Map<String, String> settings) {
        return "native".equals(settings.get(TargetOptions.LAYOUT)) ? Layout.NATIVE : Layout.PACKS;
    }

    /** Reads the pack limits from a target's settings. */
    public static PackSize packSize(Map<String, String> settings) {
        return new PackSize(
                Optional.ofNullable(settings.get(PACK_SIZE)).map(Long::parseLong).orElse(DEFAULT_PACK_SIZE.bytes()),
                Optional.ofNullable(settings.get(PACK_OBJECTS)).map(Integer::parseInt)
                        .orElse(DEFAULT_PACK_SIZE.objects()));
    }

    /** Validates the requested pack limits, and returns them as settings. */
    public Map<String, String> packSettings() throws TierException {
        PackSize usual = DEFAULT_PACK_SIZE;
        long bytes = usual.bytes();
        int objects = usual.objects();
        Optional<String> size = setting(PACK_SIZE);
        if (size.isPresent()) {
            try {
                bytes = DataSize.parse(size.get()).bytes();
            } catch (IllegalArgumentException e) {
                throw new TierException("--pack-size " + size.get() + ": " + e.getMessage(), e).forOption(PACK_SIZE);
            }
            if (bytes < MIN_PACK_SIZE.bytes() || bytes > MAX_PACK_SIZE.bytes()) {
                throw new TierException(
                        "--pack-size is %s; choose %s to %s, or --pack-objects 1 for no packs".formatted(
                                new DataSize(bytes), MIN_PACK_SIZE, MAX_PACK_SIZE))
                        .forOption(PACK_SIZE);
            }
        }
        Optional<String> most = setting(PACK_OBJECTS);
        if (most.isPresent()) {
            objects = most.get().matches("[0-9]{1,4}") ? Integer.parseInt(most.get()) : 0;
            if (objects < 1 || objects > SharedPack.MAX_INTENTS) {
                throw new TierException(
                        "--pack-objects " + most.get() + " is not a valid number of objects; write one from 1 to "
                                + SharedPack.MAX_INTENTS)
                        .forOption(PACK_OBJECTS);
            }
        }
        return Map.of(PACK_SIZE, Long.toString(bytes), PACK_OBJECTS, Integer.toString(objects));
    }

    /**
     * Returns the accounts whose lifecycle rules may use the target. Moves cost the operator money, so the default is
     * only the operator's own account.
     */
    public static SortedSet<String> accounts(Map<String, String> settings) {
        return Stream.of(settings.getOrDefault(ACCOUNTS, AccountName.DEFAULT.value()).split(",", -1))
                .map(String::strip).filter(name -> !name.isEmpty()).collect(Collectors.toCollection(TreeSet::new));
    }

    public static boolean isOpenTo(String account, Map<String, String> settings) {
        Set<String> accounts = accounts(settings);
        return accounts.contains(ALL_ACCOUNTS) || accounts.contains(NamespaceName.local(account));
    }

    /** Validates the account names, and returns them in their stored form. */
    public static String checkedAccounts(Map<String, String> settings) throws TierException {
        SortedSet<String> accounts = accounts(settings);
        for (String account : accounts) {
            try {
                AccountName _ = new AccountName(account.equals(ALL_ACCOUNTS) ? "all" : account);
            } catch (IllegalArgumentException e) {
                throw new TierException(e.getMessage() + ", with commas between several, or '*' for all accounts", e);
            }
        }
        return String.join(",", accounts);
    }

    /** Whether the target is another site's, and is only read from here. */
    public static boolean isReadOnly(Map<String, String> settings) {
        return "on".equals(settings.get(TargetOptions.READ_ONLY));
    }

    public static String text(Layout layout) {
        return layout.toString().toLowerCase(Locale.ROOT);
    }

    public Layout layout() throws TierException {
        String layout = setting(TargetOptions.LAYOUT).orElse("packs");
        if (!List.of("packs", "native").contains(layout)) {
            throw new TierException(
                    "--layout " + layout + " is not valid; write --layout packs or --layout native")
                    .forOption("layout");
        }
        return layout(settings);
    }

    /**
     * Returns the requested encryption, or else the usual one. The native layout is never encrypted, because other
     * programs read it.
     */
    public Encryption encryption(Encryption usual) throws TierException {
        if (layout() == Layout.NATIVE) {
            if (setting(ENCRYPTION).filter("on"::equals).isPresent()) {
                throw new TierException("target " + name
                        + " cannot have --layout native and --encryption on: other programs could not read what is"
                        + " there. Add --encryption off, and names and data are stored as plaintext, or"
                        + " --layout packs").forOption("layout");
            }
            return Encryption.OFF;
        }
        return switch (setting(ENCRYPTION).orElse("")) {
            case "on" -> Encryption.ON;
            case "off" -> Encryption.OFF;
            case "" -> usual;
            case String other -> throw new TierException(
                    "--encryption " + other + " is not valid; write --encryption on or --encryption off")
                    .forOption("encryption");
        };
    }

    /** Returns the compression setting. It defaults to {@code on}, because incompressible data is stored unchanged. */
    public String compression() throws TierException {
        String wanted = setting(COMPRESSION).orElse("on");
        if (!wanted.equals("on") && !wanted.equals("off")) {
            throw new TierException(
                    "--compression " + wanted + " is not valid; write --compression on or --compression off")
                    .forOption("compression");
        }
        return wanted;
    }

    public Optional<String> setting(String key) {
        return Optional.ofNullable(settings.get(key)).filter(value -> !value.isBlank());
    }

    /** Refuses what this type of target would ignore. */
    public void allowOnly(Set<String> keys) throws TierException {
        for (String given : settings.keySet()) {
            if (setting(given).isPresent() && !COMMON_OPTIONS.contains(given) && !keys.contains(given)) {
                throw new TierException(
                        "--" + given + " means nothing to a target of type " + type + "; leave it out")
                        .forOption(given);
            }
        }
    }
}
