package io.spillway.policy.price;

import java.util.Optional;

/** A storage class of a provider in one of its regions, as people write it: {@code aws:us-east-1:GLACIER_IR}. */
public record TariffId(String provider, String region, String storageClass) {
    public static final String REMEDY = "write PROVIDER:REGION:CLASS, as in aws:us-east-1:GLACIER_IR or"
            + " b2:us-west:standard";

    public static Optional<TariffId> parse(String text) {
        String[] parts = text.split(":", -1);
        return parts.length == 3 && !parts[0].isBlank() && !parts[1].isBlank() && !parts[2].isBlank()
                ? Optional.of(new TariffId(parts[0].strip(), parts[1].strip(), parts[2].strip()))
                : Optional.empty();
    }

    @Override
    public String toString() {
        // For a pair of targets, the provider field holds both members.
        return region.isEmpty() ? provider : provider + ":" + region + ":" + storageClass;
    }
}
