package io.spillway.policy.price;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

import io.spillway.policy.language.Suggestion;
import io.spillway.policy.yaml.Problem;
import io.spillway.policy.yaml.Yaml.Position;

/**
 * Something in a valid price book that its author may not have meant.
 *
 * @param meant the known place that the notice is about, if there is one
 * @param misspelt whether the book's place is that one for certain, so that its prices would never be used
 */
public record PriceNotice(Problem problem, TariffId place, Optional<TariffId> meant, boolean misspelt) {

    private static final Map<String, String> PROVIDERS = Map.of("amazon", "aws", "s3", "aws", "awss3", "aws",
            "amazons3",
            "aws", "backblaze", "b2", "backblazeb2", "b2");
    private static final Pattern AWS_REGION = Pattern
            .compile("[a-z]{2,4}(-gov|-iso[a-z]?|-de)?-(north|south|east|west|central){1,2}-[0-9]+");

    private static final Set<String> AWS_CLASSES = Set.of("STANDARD", "INTELLIGENT_TIERING", "STANDARD_IA",
            "ONEZONE_IA",
            "GLACIER_IR", "GLACIER", "DEEP_ARCHIVE", "REDUCED_REDUNDANCY", "EXPRESS_ONEZONE", "OUTPOSTS");

    /** Currencies in which cheap storage costs about {@link #USUAL_PRICE} a GB and month. */
    private static final Set<String> LIKE_USD = Set.of("USD", "EUR", "GBP", "CHF", "CAD", "AUD");
    private static final double USUAL_PRICE = 0.005;

    /** Warns of a storage price so high that it is probably per TB. */
    static Optional<PriceNotice> ofStorage(Tariff tariff, Position at, PriceBooks known) {
        String currency = tariff.book().currency();
        return known.find(tariff.place()).filter(former -> former.book().currency().equals(currency))
                .map(PriceNotice::highestPrice).filter(usual -> usual > 0)
                .or(() -> Optional.of(USUAL_PRICE).filter(_ -> LIKE_USD.contains(currency)))
                .filter(usual -> highestPrice(tariff) > 100 * usual)
                .map(_ -> new PriceNotice(new Problem(at.line(), at.column(),
                        "the storage price of " + tariff.place() + " is over 100 times the usual one",
                        "give the price of a GB and month, not that of a TB"), tariff.place(),
                        Optional.of(tariff.place()), false));
    }

    private static double highestPrice(Tariff tariff) {
        return tariff.storage().stream().mapToDouble(step -> step.price().amount()).max().orElse(0) * 1e9
                / tariff.book().gigabyte();
    }

    /** Warns if a new tariff ID looks like a misspelling. */
    static Optional<PriceNotice> ofNew(TariffId place, Position provider, Position region, Position storageClass,
            PriceBooks known) {
        List<TariffId> places = known.all().stream().map(Tariff::place).toList();
        Optional<TariffId> same = places.stream().filter(other -> normalise(other).equals(normalise(place)))
                .findFirst();
        boolean misspelt = same.isPresent() || place.provider().equalsIgnoreCase("aws")
                && !(AWS_REGION.matcher(place.region().toLowerCase(Locale.ROOT)).matches()
                        && AWS_CLASSES.contains(place.storageClass().toUpperCase(Locale.ROOT)));
        Optional<TariffId> meant = same.or(() -> Suggestion.nearest(place.toString(), places.stream()
                .filter(other -> misspelt
                        || isNear(place.provider(), other.provider()) && isNear(place.region(), other.region())
                                && isNear(place.storageClass(), other.storageClass()))
                .map(TariffId::toString).toList()).flatMap(TariffId::parse));
        if (meant.isEmpty() && !misspelt) {
            return Optional.empty();
        }
        String remedy = meant.map(near -> "did you mean " + near + "?")
                .orElse("write region and class as AWS does, such as us-east-1 and GLACIER_IR");
        boolean wrongRegion = misspelt && same.isEmpty()
                ? !AWS_REGION.matcher(place.region().toLowerCase(Locale.ROOT)).matches()
                : !meant.orElse(place).region().equalsIgnoreCase(place.region());
        Position at = !meant.orElse(place).provider().equalsIgnoreCase(place.provider())
                ? provider
                : wrongRegion ? region : storageClass;
        return Optional.of(new PriceNotice(new Problem(at.line(), at.column(),
                place + (misspelt ? " is misspelt, so it" : " is a new place, so it") + " changes no known price",
                remedy),
                place, meant, misspelt));
    }

    private static boolean isNear(String written, String known) {
        return Suggestion.nearest(written, List.of(known)).isPresent();
    }

    private static String normalise(TariffId place) {
        String provider = normalise(place.provider());
        return PROVIDERS.getOrDefault(provider, provider) + ":" + normalise(place.region()) + ":"
                + normalise(place.storageClass());
    }

    private static String normalise(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    }

    /** Whether it matters to a bill that takes its prices from these places. */
    public boolean concerns(Collection<TariffId> used) {
        return misspelt
                || meant.filter(used::contains).isPresent() && (meant.get().equals(place) || !used.contains(place));
    }

    /** Formats the notice as one sentence. */
    public String text() {
        return "in the price book, " + problem.message() + "; " + problem.remedy();
    }
}
