package io.spillway.appliance.configuration;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.appliance.configuration.NodeConfiguration.Profile;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.conscience.Scoring;
import io.spillway.cluster.conscience.Scoring.Score;
import io.spillway.cluster.placement.StoragePolicy;

/**
 * What the value of a key looks like.
 *
 * @param name for the table of keys
 * @param reader turns the text into the value, or throws {@link IllegalArgumentException} saying what to write
 */
record ValueType<T>(String name, Function<String, T> reader) {
    static final ValueType<HostPort> HOST_PORT = new ValueType<>("host:port", HostPort::parse);
    static final ValueType<DataSize> SIZE = new ValueType<>("size", DataSize::parse);
    static final ValueType<Duration> DURATION = new ValueType<>("duration", ValueType::parseDuration);
    static final ValueType<Path> PATH = new ValueType<>("path", ValueType::parsePath);
    static final ValueType<Optional<Path>> FILE = optional(new ValueType<>("file", ValueType::parsePath));
    static final ValueType<Boolean> YES_OR_NO = new ValueType<>("yes or no",
            text -> switch (text.toLowerCase(Locale.ROOT)) {
                // The spellings of YAML 1.1, which Ansible and Helm write.
                case "yes", "true", "on", "y" -> true;
                case "no", "false", "off", "n" -> false;
                default -> throw new IllegalArgumentException("write yes or no");
            });
    static final ValueType<String> HOST = textMatching("host or host:port",
            "([A-Za-z0-9.-]{1,253}|\\[[0-9a-fA-F:]+])(:\\d{1,5})?",
            "write a host, such as api.example.com or 10.0.0.7:8080");
    static final ValueType<String> REGION = textMatching("name", "[a-z0-9-]{1,32}",
            "write a region's name of a-z 0-9 -, such as us-east-1");
    static final ValueType<Optional<String>> DOMAIN = optional(textMatching("domain name",
            "[a-z0-9]([a-z0-9-]*[a-z0-9])?(\\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)+",
            "write a domain name, such as s3.example.com"));
    static final ValueType<Profile> PROFILE = new ValueType<>("auto, small or normal",
            text -> Profile.fromName(text, Runtime.getRuntime().maxMemory()));
    static final ValueType<StoragePolicy> STORAGE_POLICY = new ValueType<>("copies", StoragePolicy::parse);
    static final ValueType<List<Path>> PATHS = new ValueType<>("paths",
            text -> Stream.of(text.split(",", -1)).map(path -> parsePath(path.strip())).toList());

    private static final Pattern DURATION_PART = Pattern.compile("(\\d{1,9})(ms|d|h|m|s)");
    private static final Map<String, Duration> DURATION_UNITS = Map.of("ms", Duration.ofMillis(1), "s",
            Duration.ofSeconds(1), "m", Duration.ofMinutes(1), "h", Duration.ofHours(1), "d", Duration.ofDays(1));

    static ValueType<String> textMatching(String name, String pattern, String remedy) {
        Pattern legal = Pattern.compile(pattern);
        return new ValueType<>(name, text -> {
            if (!legal.matcher(text).matches()) {
                throw new IllegalArgumentException(remedy);
            }
            return text;
        });
    }

    /** Returns a type that accepts these constants in lower case. */
    static <E extends Enum<E>> ValueType<E> oneOf(List<E> choices) {
        List<String> names = choices.stream().map(choice -> choice.name().toLowerCase(Locale.ROOT)).toList();
        String all = String.join(", ", names.subList(0, names.size() - 1)) + " or " + names.getLast();
        return new ValueType<>(all, text -> {
            if (!names.contains(text)) {
                throw new IllegalArgumentException("write " + all);
            }
            return choices.get(names.indexOf(text));
        });
    }

    static ValueType<Integer> numberInRange(int min, int max) {
        return new ValueType<>("number", text -> {
            long value = text.matches("\\d{1,18}") ? Long.parseLong(text) : -1;
            if (value < min || value > max) {
                throw new IllegalArgumentException("write a number from " + min + " to " + max);
            }
            return (int) value;
        });
    }

    static <T> ValueType<Optional<T>> optional(ValueType<T> type) {
        return new ValueType<>(type.name,
                text -> text.isEmpty() ? Optional.empty() : Optional.of(type.reader.apply(text)));
    }

    private static Duration parseDuration(String text) {
        Matcher matcher = DURATION_PART.matcher(text.toLowerCase(Locale.ROOT));
        Duration sum = Duration.ZERO;
        int at = 0;
        while (matcher.find(at) && matcher.start() == at) {
            sum = sum.plus(DURATION_UNITS.getOrDefault(matcher.group(2), Duration.ZERO)
                    .multipliedBy(Long.parseLong(matcher.group(1))));
            at = matcher.end();
            if (at == text.length()) {
                return sum;
            }
        }
        throw new IllegalArgumentException("write a duration with its units, such as 90s, 1h30m or 7d (d h m s ms)");
    }

    /** A formula by which services get this score. */
    static ValueType<String> formula(Score score) {
        return new ValueType<>("CEL", text -> {
            Scoring _ = new Scoring(Map.of(score, text));
            return text;
        });
    }

    private static Path parsePath(String text) {
        if (text.isEmpty()) {
            throw new IllegalArgumentException("write the path of a folder");
        }
        try {
            return Path.of(text).toAbsolutePath().normalize();
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException("write a valid folder path: " + e.getReason(), e);
        }
    }
}
