package io.spillway.appliance.command;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.function.Function;

import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads numbers and URLs as picocli does, whose own errors name Java's types. */
final class TypedArguments {
    private TypedArguments() {}

    /** Covers the subcommands that have been added so far. */
    static void register(CommandLine line) {
        register(line, int.class, Integer.class, Integer::valueOf, "a whole number, such as 3");
        register(line, long.class, Long.class, Long::valueOf, "a whole number, such as 3");
        register(line, double.class, Double.class, Double::valueOf, "a number, such as 0.5");
        line.registerConverter(URI.class, TypedArguments::parseUrl);
    }

    private static URI parseUrl(String text) {
        try {
            return new URI(text);
        } catch (URISyntaxException _) {
            throw new TypeConversionException(
                    "\"" + text + "\" is not a URL; write it like http://HOST:PORT or https://HOST:PORT");
        }
    }

    private static <T> void register(CommandLine line, Class<T> primitive, Class<T> boxed, Function<String, T> parser,
            String expected) {
        ITypeConverter<T> converter = text -> {
            try {
                return parser.apply(text);
            } catch (NumberFormatException _) {
                throw new TypeConversionException(
                        "\"" + text + "\" is " + (text.matches("[-+]?\\d+") ? "out of range" : "not " + expected));
            }
        };
        line.registerConverter(primitive, converter).registerConverter(boxed, converter);
    }
}
