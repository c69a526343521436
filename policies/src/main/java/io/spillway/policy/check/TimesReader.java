package io.spillway.policy.check;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

import io.spillway.policy.DurationText;
import io.spillway.policy.Schedule;
import io.spillway.policy.Weekdays;
import io.spillway.policy.Window;
import io.spillway.policy.yaml.Fields;
import io.spillway.policy.yaml.Problems;
import io.spillway.policy.yaml.Yaml;

/**
 * Reads when a policy runs, when its moves may begin and how long bytes stay. What is wrong goes to the problems, and a
 * default stands in for it.
 */
record TimesReader(ZoneId zone, Problems problems) {
    private static final Duration SHORTEST_INTERVAL = Duration.ofMinutes(1);
    private static final Duration LONGEST_INTERVAL = Duration.ofDays(365);
    private static final String RUN_REMEDY = "write \"run: { every: 6h }\" or \"run: { at: \"02:00\","
            + " days: mon-fri }\"";
    private static final String WINDOW_REMEDY = "write \"window: { days: mon-fri, from: \"20:00\", to: \"06:00\" }\"";
    private static final String DAYS_REMEDY = "write days as mon, mon-fri or [tue, sat-sun]";
    private static final String TIME_REMEDY = "write hours and minutes, as in \"02:00\"; midnight is \"00:00\"";
    private static final Pattern TIME = Pattern.compile("([01][0-9]|2[0-3]):[0-5][0-9]");

    static TimesReader of(Fields policy, Problems problems) {
        String remedy = "write a zone of the IANA list, as in \"zone: Europe/Paris\"";
        ZoneId zone = policy.optionalText("zone", remedy).<ZoneId>flatMap(scalar -> {
            try {
                return Optional.of(ZoneId.of(scalar.text()));
            } catch (DateTimeException _) {
                problems.add(scalar.at(), "unknown zone \"" + scalar.text() + "\"", remedy);
                return Optional.empty();
            }
        }).orElse(ZoneOffset.UTC);
        return new TimesReader(zone, problems);
    }

    Schedule readSchedule(Fields policy) {
        Schedule onceADay = new Schedule.Daily(LocalTime.MIDNIGHT, Weekdays.ALL, zone);
        return policy.optional("run").flatMap(
                node -> Fields.of("\"run\"", node, Set.of("every", "at", "days"), Set.of(), problems)).flatMap(
                        this::schedule)
                .orElse(onceADay);
    }

    private Optional<Schedule> schedule(Fields run) {
        if (run.has("every") == run.has("at")) {
            problems.add(run.at(), "\"run\" takes either \"every\" or \"at\"", RUN_REMEDY);
            return Optional.empty();
        }
        if (run.has("at")) {
            Weekdays days = days(run);
            return time(run, "at").map(at -> new Schedule.Daily(at, days, zone));
        }
        if (run.has("days")) {
            problems.add(run.at("days"), "\"days\" does not go with \"every\"", RUN_REMEDY);
        }
        return run.optionalText("every", DurationText.SYNTAX_HINT).flatMap(this::interval);
    }

    private Optional<Schedule> interval(Yaml.Scalar written) {
        Optional<Duration> interval = DurationText.parse(written.text()).filter(
                every -> every.compareTo(SHORTEST_INTERVAL) >= 0 && every.compareTo(LONGEST_INTERVAL) <= 0);
        if (interval.isEmpty()) {
            problems.add(written.at(), "a policy cannot run every \"" + written.text() + "\"",
                    "write a time from 1m to 365d, as in \"run: { every: 6h }\"");
        }
        return interval.map(Schedule.Every::new);
    }

    Window readWindow(Fields policy) {
        return policy.optional("window").flatMap(
                node -> Fields.of("\"window\"", node, Set.of("days", "from", "to"), Set.of(), problems)).map(
                        this::opening)
                .orElse(Window.ALWAYS);
    }

    private Window opening(Fields window) {
        if (window.isEmpty()) {
            problems.add(window.at(), "\"window\" is empty", WINDOW_REMEDY);
        }
        Optional<LocalTime> from = time(window, "from");
        Optional<LocalTime> to = time(window, "to");
        if (from.isPresent() && from.equals(to)) {
            problems.add(window.at("to"), "the window closes when it opens",
                    "write another time, or leave \"from\" and \"to\" out for whole days");
        }
        return new Window(days(window), from.orElse(LocalTime.MIDNIGHT), to.orElse(LocalTime.MIDNIGHT), zone);
    }

    Duration readMinStay(Fields policy) {
        return policy.optionalText("minStay", DurationText.SYNTAX_HINT).flatMap(written -> duration(written, problems))
                .orElse(Duration.ZERO);
    }

    static Optional<Duration> duration(Yaml.Scalar written, Problems problems) {
        Optional<Duration> duration = DurationText.parse(written.text());
        if (duration.isEmpty()) {
            problems.add(written.at(), "\"" + written.text() + "\" is not a duration that a policy can use",
                    DurationText.SYNTAX_HINT);
        }
        return duration;
    }

    private Optional<LocalTime> time(Fields fields, String key) {
        return fields.optionalText(key, TIME_REMEDY).flatMap(scalar -> {
            if (TIME.matcher(scalar.text()).matches()) {
                return Optional.of(LocalTime.parse(scalar.text()));
            }
            problems.add(scalar.at(), "\"" + scalar.text() + "\" is not a time of day", TIME_REMEDY);
            return Optional.empty();
        });
    }

    private Weekdays days(Fields fields) {
        Optional<List<Yaml>> written = fields.optional("days").map(
                node -> node instanceof Yaml.Sequence(_, List<Yaml> items) && !items.isEmpty() ? items : List.of(node));
        return written.flatMap(items -> items.stream().flatMap(item -> days(fields, item).stream()).reduce(
                Weekdays::plus)).orElse(Weekdays.ALL);
    }

    private Optional<Weekdays> days(Fields fields, Yaml item) {
        return fields.text("a day", item, DAYS_REMEDY).flatMap(scalar -> {
            Optional<Weekdays> days = Weekdays.parse(scalar.text());
            if (days.isEmpty()) {
                problems.add(scalar.at(), "\"" + scalar.text() + "\" is not a day of the week", DAYS_REMEDY);
            }
            return days;
        });
    }
}
