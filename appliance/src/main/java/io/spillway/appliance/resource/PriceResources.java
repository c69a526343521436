package io.spillway.appliance.resource;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.admin.ResourceType;
import io.spillway.policy.price.EnteredPrice;
import io.spillway.tiering.cost.price.PriceCatalog;
import jakarta.inject.Singleton;

/** Entered prices, named after their targets. */
@Singleton
record PriceResources(PriceCatalog prices) implements ResourceKind {
    private static final Map<String, ResourceKind.Use> ALLOWED_SETTINGS = ResourceKind
            .buildKeyTable(
                    Map.of(ResourceKind.Use.KEPT, "currency storage", ResourceKind.Use.OPTIONAL, "download put get"));

    @Override
    public ResourceType type() {
        return ResourceType.PRICE;
    }

    @Override
    public Map<String, ResourceKind.Use> keys() {
        return ALLOWED_SETTINGS;
    }

    @Override
    public List<String> names() {
        return List.copyOf(prices.places().keySet());
    }

    @Override
    public Optional<Map<String, String>> read(String name) {
        return prices.entered().find(name).map(EnteredPrice::settings);
    }

    @Override
    public ResourceKind.Checked check(String name, Map<String, String> wanted, PendingResources pending)
            throws Exception {
        if (!names().contains(name) && !pending.names(ResourceType.TARGET).contains(name)) {
            throw new InvalidSetting("", "there is no target " + name + "; name the file after its target");
        }
        var price = new EnteredPrice(wanted);
        return new ResourceKind.Checked(price.settings(), List.of(), () -> {
            prices.entered().set(name, price);
            return List.of();
        });
    }
}
