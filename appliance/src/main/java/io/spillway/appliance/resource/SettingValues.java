package io.spillway.appliance.resource;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.text.DataSize;

/** Parses and prints the values of settings. */
final class SettingValues {
    private static final String UNLIMITED = "unlimited";

    private SettingValues() {}

    /** Blames the key if the parser refuses its value. */
    static <T> Optional<T> parse(Map<String, String> settings, String key, Function<String, T> parser)
            throws InvalidSetting {
        try {
            return Optional.ofNullable(settings.get(key)).map(parser);
        } catch (IllegalArgumentException e) {
            throw new InvalidSetting(key, String.valueOf(e.getMessage()));
        }
    }

    static String requireValue(Map<String, String> settings, String key) throws InvalidSetting {
        return Optional.ofNullable(settings.get(key))
                .orElseThrow(() -> new InvalidSetting(key, "it is missing; add it"));
    }

    static boolean parseBoolean(Map<String, String> settings, String key) throws InvalidSetting {
        String text = settings.getOrDefault(key, "false");
        if (!text.matches("(?i)true|false|on|off|yes|no")) {
            throw new InvalidSetting(key, "write true or false");
        }
        return text.matches("(?i)true|on|yes");
    }

    static List<String> list(Map<String, String> settings, String key) {
        return Stream.of(settings.getOrDefault(key, "").split(",")).map(String::strip).filter(item -> !item.isEmpty())
                .toList();
    }

    /** Settings from alternating keys and values, without the empty values. */
    static Map<String, String> of(String... pairs) {
        Map<String, String> settings = new TreeMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            if (!pairs[i + 1].isEmpty()) {
                settings.put(pairs[i], pairs[i + 1]);
            }
        }
        return settings;
    }

    /** Formats a size in the largest unit that keeps it exact. */
    static String formatSize(long bytes) {
        for (String unit : List.of("TiB", "TB", "GiB", "GB", "MiB", "MB", "KiB", "KB")) {
            long one = DataSize.parse("1" + unit).bytes();
            if (bytes > 0 && bytes % one == 0) {
                return bytes / one + unit;
            }
        }
        return bytes + "B";
    }

    static Map<Limit, Optional<Long>> parseQuotas(Map<String, String> settings, Limit... limits) throws InvalidSetting {
        Map<Limit, Optional<Long>> quotas = new EnumMap<>(Limit.class);
        for (Limit limit : limits) {
            quotas.put(limit, parse(settings, quotaSettingKey(limit), text -> {
                if (text.equals(UNLIMITED)) {
                    return Long.MAX_VALUE;
                }
                if (limit != Limit.BYTES && !text.matches("[0-9]{1,18}")) {
                    throw new IllegalArgumentException("write a whole number, such as 1000");
                }
                if (text.matches("[0-9]+[.,][0-9].*")) {
                    throw new IllegalArgumentException("write a whole number with a smaller unit, such as 1500GB");
                }
                return DataSize.parse(text).bytes();
            }));
        }
        return quotas;
    }

    static Map<String, String> ofQuotas(Map<Limit, Optional<Long>> quotas) {
        Map<String, String> settings = new TreeMap<>();
        quotas.forEach((limit, quota) -> quota.ifPresent(most -> settings.put(quotaSettingKey(limit),
                most == Long.MAX_VALUE ? UNLIMITED : limit == Limit.BYTES ? formatSize(most) : most.toString())));
        return settings;
    }

    private static String quotaSettingKey(Limit limit) {
        return "max-" + limit.name().toLowerCase(Locale.ROOT);
    }
}
