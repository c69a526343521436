package io.spillway.appliance.configuration;

import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.appliance.configuration.Configuration.ConfigurationException;
import io.spillway.cluster.api.text.DataSize;

/**
 * The page on which users get their freed files back, which is off unless it has an address.
 *
 * @param url by which users reach the page; empty if that is its address
 * @param dailyBytes the most that all users together put back in a day
 * @param minFreeBytes the free space that a user's put-back leaves on the share
 */
public record SelfServiceConfiguration(Optional<HostPort> address, Optional<String> url, Optional<String> helpdesk,
        long dailyBytes, long minFreeBytes) {
    private static final Key<Optional<HostPort>> ADDRESS = new Key<>("self-service.address", Key.Shape.SINGLE,
            ValueType.optional(ValueType.HOST_PORT), "",
            "Where users get freed files back without a login, with the S3 port's certificate. If unset, notes have no links.");
    private static final Key<Optional<String>> URL = new Key<>("self-service.url", Key.Shape.SINGLE,
            ValueType.optional(ValueType.textMatching("URL", "https?://[^\\s?#]+",
                    "write a URL such as https://archive.example.com")),
            "", "The start of the links in notes. If unset, it is the address.");
    private static final Key<Optional<String>> HELPDESK = new Key<>("self-service.helpdesk", Key.Shape.SINGLE,
            ValueType.optional(ValueType.textMatching("text", "\\P{Cntrl}{1,1000}",
                    "write one line of up to 1,000 characters")),
            "", "Your own words for notes and for that page, such as whom to call.");
    private static final Key<DataSize> DAILY_BUDGET = new Key<>("self-service.daily-budget", Key.Shape.SINGLE,
            ValueType.SIZE, "100GiB",
            "The most that all users together put back in a day, which begins at midnight UTC.");
    private static final Key<DataSize> MIN_FREE = new Key<>("self-service.min-free", Key.Shape.SINGLE, ValueType.SIZE,
            "10GiB", "The free space that a user's put-back must leave on the share.");

    static final List<Key<?>> KEYS = List.of(ADDRESS, URL, HELPDESK, DAILY_BUDGET, MIN_FREE);

    public SelfServiceConfiguration {
        if (url.isEmpty() && address.filter(at -> Set.of("0.0.0.0", "::", "[::]").contains(at.host())).isPresent()) {
            throw new IllegalArgumentException(
                    ADDRESS.name() + " names no host that a link could have; set " + URL.name());
        }
    }

    static SelfServiceConfiguration from(Settings settings) throws ConfigurationException {
        return new SelfServiceConfiguration(settings.get(ADDRESS), settings.get(URL), settings.get(HELPDESK),
                settings.get(DAILY_BUDGET).bytes(), settings.get(MIN_FREE).bytes());
    }
}
