package io.spillway.cli.survey;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import io.spillway.admin.ActivityAnswer;
import io.spillway.admin.SurveyAnswer;
import io.spillway.admin.SurveyAnswer.Quote;
import io.spillway.admin.SurveyAnswer.Scenario;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.text.PrintableWriter;
import io.spillway.policy.price.Money;

/** Formats a survey for a terminal. The decision comes last, where it stays in view. */
public final class SurveyText {

    private SurveyText() {}

    public static String format(SurveyAnswer survey) {
        StringBuilder text = new StringBuilder(Paragraph.of(PrintableWriter.line(describeShare(survey))));
        survey.breakdowns().forEach((heading, groups) -> {
            var table = new TextTable(heading.toUpperCase(Locale.ROOT), "FILES", "SIZE", "COLD");
            groups.forEach(group -> table.add(group.name(), count(group.files()), size(group.bytes()),
                    size(group.coldBytes())));
            text.append('\n').append(table);
        });
        for (List<List<String>> rows : List.of(scenarioRows(survey), priceRows(survey))) {
            var table = new TextTable(
                    rows.getFirst().stream().map(heading -> heading.toUpperCase(Locale.ROOT)).toArray(String[]::new));
            rows.stream().skip(1).forEach(row -> table.add(row.toArray()));
            text.append('\n').append(table);
        }
        text.append('\n').append(Paragraph.of("Amounts are in " + currency(survey) + "."));
        survey.notes().forEach(note -> text.append(Paragraph.of(note)));
        text.append('\n').append(Paragraph.of(describeSuggestion(survey)));
        survey.warnings().forEach(warning -> text.append(Paragraph.of("Warning: ", PrintableWriter.line(warning))));
        return text.toString();
    }

    public static String describeShare(SurveyAnswer survey) {
        return "%s holds %s in %s, and uses %s on disk.".formatted(survey.folder(), size(survey.bytes()),
                Plural.count(survey.files(), "file"), size(survey.usedBytes()));
    }

    public static String describeSuggestion(SurveyAnswer survey) {
        Scenario scenario = survey.suggestedScenario();
        return scenario.files() == 0
                ? "No file is cold (" + scenario.name() + "), so an offload would free nothing."
                : "Offloading the cold files (%s) would free %s, or %d%% of the space in use.".formatted(
                        scenario.name(), size(scenario.freedBytes()),
                        Math.round(100.0 * scenario.freedBytes() / Math.max(1, survey.usedBytes())));
    }

    /** Returns a row of headings, and a row for each scenario. */
    public static List<List<String>> scenarioRows(SurveyAnswer survey) {
        return Stream.concat(Stream.of(List.of("Offload", "Files", "Size", "Space freed", "Upload")),
                survey.scenarios().stream().map(scenario -> List.of(scenario.name(), count(scenario.files()),
                        size(scenario.bytes()), size(scenario.freedBytes()),
                        ActivityAnswer.time(scenario.uploadSeconds()))))
                .toList();
    }

    /** Returns a row of headings, and a row for each scenario at each location. */
    public static List<List<String>> priceRows(SurveyAnswer survey) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("Offload", "Location", "First year", "Get all back", "Saving"));
        for (Scenario scenario : survey.scenarios()) {
            String label = scenario.name();
            for (Quote quote : scenario.quotes()) {
                rows.add(List.of(label, quote.location(),
                        new Money(quote.firstYear(), quote.complete()).formatWithCents(),
                        new Money(quote.recall(), quote.complete()).formatWithCents(),
                        quote.saving() == null ? "" : Money.of(quote.saving()).formatWithCents()));
                label = "";
            }
        }
        boolean hasSavings = rows.stream().skip(1).anyMatch(row -> !row.getLast().isEmpty());
        return hasSavings ? rows : rows.stream().map(row -> row.subList(0, row.size() - 1)).toList();
    }

    private static String currency(SurveyAnswer survey) {
        return survey.suggestedScenario().quotes().getFirst().currency();
    }

    private static String count(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    private static String size(long bytes) {
        return new DataSize(bytes).toString();
    }
}
