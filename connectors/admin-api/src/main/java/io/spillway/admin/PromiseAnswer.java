package io.spillway.admin;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.text.DataSize;
import org.jspecify.annotations.Nullable;

/**
 * What a policy's plan promised when it was applied, beside what has happened {@code since}. {@code promised} is up to
 * {@code until}, which is at most a day ahead, and {@code year} is for twelve months. {@code finishes} is the plan's
 * date for what was due at once.
 */
@Serdeable
public record PromiseAnswer(Instant since, Instant until, @Nullable Instant finishes, String currency, Figures year,
        Figures promised, Figures actual, List<String> notes) {
    /**
     * {@code bytes} were moved or recalled by the rules. The rest is what their targets count; {@code cost} is null
     * without prices.
     */
    @Serdeable
    public record Figures(long bytes, long requests, long egress, @Nullable Double cost) {}

    /** Compares one planned figure with its actual value, formatted for display. */
    public record Row(String name, String promised, String actual, String year) {}

    public List<Row> rows() {
        return List.of(row("Moved", figures -> new DataSize(figures.bytes).toString()),
                row("Requests", figures -> String.format(Locale.ROOT, "%,d", figures.requests)),
                row("Egress", figures -> new DataSize(figures.egress).toString()),
                row("Cost",
                        figures -> figures.cost == null
                                ? "unknown"
                                : String.format(Locale.ROOT, "%,.2f %s", figures.cost, currency)));
    }

    private Row row(String name, Function<Figures, String> text) {
        return new Row(name, text.apply(promised), text.apply(actual), text.apply(year));
    }
}
