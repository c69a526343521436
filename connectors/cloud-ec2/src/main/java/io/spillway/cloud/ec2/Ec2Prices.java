package io.spillway.cloud.ec2;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;

import io.spillway.cloud.api.machine.RentedMachines.Cost;
import io.spillway.cloud.api.machine.RentedMachines.Size;

import static java.nio.charset.StandardCharsets.UTF_8;

/** EC2 prices from a bundled table, because the pricing API needs a permission that few keys have. */
final class Ec2Prices {
    /** The hourly price in dollars of a public IPv4 address, in every region. */
    private static final double IPV4_HOURLY_PRICE = 0.005;
    /** Within an instance family, each size costs twice the previous one. */
    private static final List<String> SIZES = List.of("nano", "micro", "small", "medium", "large", "xlarge");

    private Ec2Prices() {}

    static Cost of(String region, Size size) {
        Map<String, String> table = table();
        String[] type = size.type().split("\\.", 2);
        OptionalDouble large = price(table, region + "," + type[0]);
        OptionalDouble factor = type.length < 2 ? OptionalDouble.empty() : factor(type[1]);
        OptionalDouble gigabyte = price(table, region + ",gp3");
        return new Cost(region, large.isPresent() && factor.isPresent()
                ? OptionalDouble.of(large.getAsDouble() * factor.getAsDouble())
                : OptionalDouble.empty(), IPV4_HOURLY_PRICE,
                gigabyte.isPresent()
                        ? OptionalDouble.of(gigabyte.getAsDouble() * size.gigabytes())
                        : OptionalDouble.empty(),
                Objects.requireNonNull(table.get("date")));
    }

    /** How much more a size costs than "large"; 4xlarge is four times xlarge. */
    private static OptionalDouble factor(String size) {
        if (size.matches("[1-9][0-9]?xlarge")) {
            return OptionalDouble.of(2.0 * Integer.parseInt(size.substring(0, size.indexOf('x'))));
        }
        int place = SIZES.indexOf(size);
        return place < 0 ? OptionalDouble.empty() : OptionalDouble.of(Math.pow(2, place - SIZES.indexOf("large")));
    }

    private static OptionalDouble price(Map<String, String> table, String of) {
        String price = table.get(of);
        return price == null ? OptionalDouble.empty() : OptionalDouble.of(Double.parseDouble(price));
    }

    private static Map<String, String> table() {
        Map<String, String> table = new HashMap<>();
        resource("prices.csv").lines().filter(line -> !line.startsWith("#"))
                .forEach(line -> table.put(line.substring(0, line.lastIndexOf(',')),
                        line.substring(line.lastIndexOf(',') + 1)));
        return table;
    }

    /** A text file that comes with this module. */
    static String resource(String name) {
        try (InputStream file = Objects.requireNonNull(Ec2Prices.class.getResourceAsStream(name), name)) {
            return new String(file.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
