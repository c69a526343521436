package io.spillway.policy.check;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

import io.spillway.policy.DurationText;
import io.spillway.policy.Protection;
import io.spillway.policy.yaml.Fields;
import io.spillway.policy.yaml.Problems;
import io.spillway.policy.yaml.Yaml;

/** Reads a policy's {@code protect}. */
record ProtectionReader(ActionReader actions, Problems problems) {
    private static final String REMEDY = "write \"protect: { target: NAME, every: 60s, history: 7d }\";"
            + " \"target\" or \"history\" alone is enough";
    private static final Duration MAX_EVERY = Duration.ofDays(1);
    /** A shorter history would end before anyone could use it. */
    private static final Duration MIN_HISTORY = Duration.ofMinutes(10);

    Protection read(Fields policy) {
        return policy.optional("protect").flatMap(node -> Fields.of("\"protect\"", node,
                Set.of("target", "every", "history", "keep", "lock"), Set.of(), problems)).map(this::protection)
                .orElse(Protection.NONE);
    }

    private Protection protection(Fields fields) {
        if (!fields.has("target") && !fields.has("history")) {
            problems.add(fields.at(), "\"protect\" has neither \"target\" nor \"history\"", REMEDY);
        }
        for (String key : List.of("every", "keep", "lock")) {
            if (fields.has(key) && !fields.has("target")) {
                problems.add(fields.at(key), "\"" + key + "\" is used without \"target\"", REMEDY);
            } else if (fields.has(key) && !key.equals("every") && !fields.has("history")) {
                problems.add(fields.at(key), "\"" + key + "\" is used without \"history\"", REMEDY);
            }
        }
        Protection defaults = Protection.NONE;
        return new Protection(fields.optionalText("target", REMEDY).filter(this::isOneTarget).map(Yaml.Scalar::text),
                duration(fields, "every", Protection.MIN_EVERY, MAX_EVERY, "10s to 1d").orElse(defaults.every()),
                duration(fields, "history", MIN_HISTORY, Duration.ofDays(3650), "10m to 10y")
                        .orElse(defaults.history()),
                fields.optional("keep").flatMap(actions::readKeepLocal).orElse(defaults.keepLocal()), lock(fields));
    }

    private boolean isOneTarget(Yaml.Scalar target) {
        if (target.text().contains("+")) {
            problems.add(target.at(), "\"" + target.text() + "\" is not a valid target name", "name one target");
            return false;
        }
        return actions.isKnown(target);
    }

    private Optional<Duration> duration(Fields fields, String key, Duration min, Duration max, String range) {
        Optional<Duration> read = fields.optionalText(key, DurationText.SYNTAX_HINT)
                .flatMap(written -> TimesReader.duration(written, problems));
        read.filter(time -> time.compareTo(min) < 0 || time.compareTo(max) > 0)
                .ifPresent(time -> problems.add(fields.at(key), "\"" + key + "\" is " + DurationText.format(time),
                        "write from " + range));
        return read;
    }

    private boolean lock(Fields fields) {
        String remedy = "write \"lock: true\", or leave it out";
        Optional<Yaml.Scalar> written = fields.optionalText("lock", remedy);
        written.filter(value -> !List.of("true", "false").contains(value.text().toLowerCase(Locale.ROOT)))
                .ifPresent(value -> problems.add(value.at(), "\"" + value.text() + "\" is neither true nor false",
                        remedy));
        return written.filter(value -> value.text().equalsIgnoreCase("true")).isPresent();
    }
}
