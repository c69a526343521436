package io.spillway.appliance.admin;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.PriceAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.policy.price.EnteredPrice;
import io.spillway.tiering.TierException;
import io.spillway.tiering.cost.price.PriceCatalog;
import org.jspecify.annotations.Nullable;

/** The prices that operators enter for targets. */
@Controller("/v1/prices")
@ExecuteOn(TaskExecutors.BLOCKING)
public class PriceController {
    private final PriceCatalog prices;

    PriceController(PriceCatalog prices) {
        this.prices = prices;
    }

    /**
     * Decimals: {@code storage} per GB and month, {@code download} per GB, {@code put} and {@code get} per 1,000
     * requests.
     */
    @Serdeable
    public record NewPrice(@Nullable String currency, @Nullable String storage, @Nullable String download,
            @Nullable String put, @Nullable String get) {}

    /** Lists each target's entered prices, and the source of those in use. */
    @Get
    @Needs(Role.VIEWER)
    List<PriceAnswer> listPrices() {
        return prices.places().keySet().stream().filter(RequestNamespace::contains).sorted().map(this::toAnswer)
                .toList();
    }

    /** Replaces a target's entered prices. They override its list prices. */
    @Post("/{target}")
    @Needs(Role.OPERATOR)
    PriceAnswer setPrice(@PathVariable String target, @Body NewPrice price) throws TierException, ObjectStoreException {
        Map<String, String> given = new HashMap<>();
        Map.of("currency", Optional.ofNullable(price.currency()), "storage", Optional.ofNullable(price.storage()),
                "download", Optional.ofNullable(price.download()), "put", Optional.ofNullable(price.put()), "get",
                Optional.ofNullable(price.get()))
                .forEach((key, value) -> value.ifPresent(text -> given.put(key, text)));
        String name = RequestNamespace.qualify(target);
        try {
            prices.entered().set(name, new EnteredPrice(given));
        } catch (IllegalArgumentException e) {
            throw new TierException(String.valueOf(e.getMessage()), e);
        }
        return toAnswer(name);
    }

    /** Deletes a target's entered prices. */
    @Delete("/{target}")
    @Needs(Role.OPERATOR)
    PriceAnswer deletePrice(@PathVariable String target) throws ObjectStoreException {
        String name = RequestNamespace.qualify(target);
        if (!prices.entered().delete(name)) {
            throw new HttpStatusException(HttpStatus.NOT_FOUND,
                    "target " + name + " has no entered prices; see: spillway target prices entered");
        }
        return toAnswer(name);
    }

    private PriceAnswer toAnswer(String target) {
        return new PriceAnswer(target,
                prices.tariffOf(target).map(tariff -> tariff.book().source() + ", " + tariff.book().date())
                        .orElse(null),
                prices.entered().find(target).map(EnteredPrice::settings).orElse(Map.of()));
    }
}
