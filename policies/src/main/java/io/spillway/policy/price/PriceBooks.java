package io.spillway.policy.price;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.spillway.policy.language.Suggestion;
import io.spillway.policy.yaml.Problem;

/** The built-in prices, overlaid with the user's own price books. */
public final class PriceBooks {
    private static final List<String> BUILT_IN_BOOKS = List.of("aws.yaml", "b2.yaml");
    /** Where a connector has its own book. */
    private static final String CONNECTOR_BOOK_RESOURCE = "META-INF/spillway/prices.yaml";

    /** The tariffs by lower-case ID, so that lookups ignore letter case. */
    private final Map<String, Tariff> tariffs;

    private final List<PriceNotice> notices;

    private PriceBooks(Map<String, Tariff> tariffs, List<PriceNotice> notices) {
        this.notices = List.copyOf(notices);
        this.tariffs = Map.copyOf(tariffs);
    }

    public static PriceBooks builtIn() {
        PriceBooks books = new PriceBooks(Map.of(), List.of());
        for (URL name : Stream.concat(BUILT_IN_BOOKS.stream().map(PriceBooks.class::getResource),
                PriceBooks.class.getClassLoader().resources(CONNECTOR_BOOK_RESOURCE)).toList()) {
            books = switch (books.with(text(name))) {
                case ParseResult.Accepted(PriceBooks more, _) -> more;
                case ParseResult.Rejected(List<Problem> problems) -> throw new IllegalStateException(name + ": "
                        + problems);
            };
        }
        return new PriceBooks(books.tariffs, List.of());
    }

    private static String text(URL book) {
        try (InputStream file = book.openStream()) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * These prices, and over them those of a text. A class that is known already keeps the prices that the text leaves
     * out: a contract need only say what it changes.
     */
    public ParseResult with(String text) {
        return new PriceBookReader(this).read(text);
    }

    /** The result of parsing a price book. */
    public sealed interface ParseResult {
        /**
         * The books with those of the text.
         *
         * @param classes that the text describes
         */
        record Accepted(PriceBooks books, List<Tariff> classes) implements ParseResult {}

        /** The price book is invalid. It has at least one problem, and they are in text order. */
        record Rejected(List<Problem> problems) implements ParseResult {
            public Rejected {
                problems = List.copyOf(problems);
            }
        }
    }

    public PriceBooks with(List<Tariff> more, List<PriceNotice> newNotices) {
        Map<String, Tariff> all = new TreeMap<>(tariffs);
        more.forEach(tariff -> all.put(key(tariff.place()), tariff));
        return new PriceBooks(all, Stream.concat(notices.stream(), newNotices.stream()).toList());
    }

    /** Returns the likely mistakes in the user's price books. */
    public List<PriceNotice> notices() {
        return notices;
    }

    public Optional<Tariff> find(TariffId place) {
        return Optional.ofNullable(tariffs.get(key(place)));
    }

    /** Returns advice for the user when a location has no prices. */
    public String remedy(TariffId place) {
        List<String> known = new ArrayList<>(all().stream().map(tariff -> tariff.place().toString()).toList());
        return Suggestion.nearest(place.toString(), known).map(near -> "did you mean " + near + "? ").orElse("")
                + "\"spillway target prices list\" shows the known ones; give others with --prices FILE";
    }

    public List<Tariff> all() {
        return tariffs.values().stream().sorted(Comparator.comparing(tariff -> tariff.place().toString())).toList();
    }

    private static String key(TariffId place) {
        return place.toString().toLowerCase(Locale.ROOT);
    }
}
