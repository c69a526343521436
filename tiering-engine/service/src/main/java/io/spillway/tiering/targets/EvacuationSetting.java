package io.spillway.tiering.targets;

import java.util.Map;
import java.util.Optional;

import io.spillway.tier.targets.Targets.Evacuation;

/** The stored setting that marks a target for evacuation into another. */
public final class EvacuationSetting {
    private static final String INTO = "emptied-into";
    private static final String PAUSED = "emptying-paused";

    private EvacuationSetting() {}

    public static Optional<Evacuation> of(Map<String, String> settings) {
        return Optional.ofNullable(settings.get(INTO))
                .map(to -> new Evacuation(to, Boolean.parseBoolean(settings.get(PAUSED))));
    }

    /** Sets or clears the evacuation in a target's settings. */
    public static void put(Map<String, String> settings, Optional<Evacuation> evacuation) {
        settings.remove(INTO);
        settings.remove(PAUSED);
        evacuation.ifPresent(wanted -> {
            settings.put(INTO, wanted.to());
            settings.put(PAUSED, String.valueOf(wanted.paused()));
        });
    }
}
