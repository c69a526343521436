package io.spillway.cloud.api.provider;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A target as the operator described it, before its provider has validated it.
 *
 * @param settings by the option names of {@code target add}
 * @param reserved the node's own folders, which no target may overlap
 */
public record TargetOptions(String type, Map<String, String> settings, TargetCredentials credentials,
        List<Path> reserved) {
    public static final String PATH = "path";
    public static final String BUCKET = "bucket";
    public static final String PREFIX = "prefix";
    public static final String ENDPOINT = "endpoint";
    public static final String REGION = "region";
    public static final String CLASS = "class";
    /** Not an option: the class of uploads, where a provider derives it from {@link #CLASS} and stores it. */
    public static final String STORED_CLASS = "stored-class";
    /** The redundancy that the service reports, which selects prices. Targets of format 25 lack it. */
    public static final String REDUNDANCY = "redundancy";
    public static final String LAYOUT = "layout";
    public static final String READ_ONLY = "read-only";
    public static final String PROXY = "proxy";
    public static final String CA = "ca";
    /** Repeats the discovery; not stored. */
    public static final String DETECT = "detect";

    public TargetOptions {
        settings = Map.copyOf(settings);
        reserved = List.copyOf(reserved);
    }

    /** Returns an option; a blank one counts as absent. */
    public Optional<String> setting(String key) {
        return Optional.ofNullable(settings.get(key)).filter(value -> !value.isBlank());
    }

    /** Whether the target belongs to another site and is only read from here. */
    public boolean isReadOnly() {
        return "on".equals(settings.get(READ_ONLY));
    }

    public String required(String key, String example) throws InvalidTargetException {
        return setting(key).orElseThrow(() -> new InvalidTargetException(
                "a target of type " + type + " needs --" + key + ", as in --" + key + " " + example).forOption(key));
    }

    /** Returns the prefix, normalised to be empty or to end with a slash. */
    public String prefix() {
        String prefix = setting(PREFIX).orElse("");
        return prefix.isEmpty() || prefix.endsWith("/") ? prefix : prefix + "/";
    }
}
