package io.spillway.cli.survey;

import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

import io.spillway.admin.ActivityAnswer;
import io.spillway.admin.SurveyAnswer;
import io.spillway.admin.SurveyAnswer.Group;
import io.spillway.admin.SurveyAnswer.Quote;
import io.spillway.admin.SurveyAnswer.Scenario;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.text.PrintableWriter;
import io.spillway.policy.price.Money;

/** Renders a survey as one page without scripts or links. Every name passes through {@link #element}. */
public final class SurveyPage {

    private static final String HEAD = """
            <!doctype html>
            <html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
            <title>File server survey</title>
            <style>
            body { max-width: 1040px; margin: 40px auto; padding: 0 16px; color: #161b22; background: #fff;
              font: 14px/1.5 system-ui, sans-serif; print-color-adjust: exact }
            h1 { margin: 0; font-size: 26px } h2 { margin: 28px 0 8px; font-size: 16px }
            p, aside, dd, .chart th { overflow-wrap: anywhere }
            aside { margin: 12px 0; padding: 10px 16px; border-left: 4px solid #b87400; background: #fdf5e6 }
            dl { display: grid; grid-template-columns: repeat(auto-fit, minmax(160px, 1fr)); gap: 12px }
            dl div { padding: 14px 16px; border-radius: 8px; background: #f1f3f6 }
            dd { margin: 0 } dt + dd { font-size: 26px; font-weight: 600 } dt, dd + dd, thead, li { color: #576170 }
            section { overflow-x: auto; break-inside: avoid } table { width: 100%; border-collapse: collapse }
            th, td { padding: 5px 0; border-bottom: 1px solid #e2e5ea } th { font-weight: 400; text-align: left }
            td { padding-left: 12px; text-align: right; white-space: nowrap; font-variant-numeric: tabular-nums }
            .charts { display: grid; gap: 0 40px;
              grid-template-columns: repeat(auto-fit, minmax(min(100%, 420px), 1fr)) }
            .chart:last-child:nth-child(odd) { grid-column: 1 / -1 } .chart th, .bar { width: 30% }
            .bar { text-align: left } i { display: inline-block; width: 12px; height: 12px; background: #b9c1cd }
            i.cold { background: #2f74e0 }
            </style>
            <main><h1>File server survey</h1>
            """;

    private final StringBuilder html = new StringBuilder(HEAD);

    private SurveyPage() {}

    public static String render(SurveyAnswer survey) {
        var page = new SurveyPage();
        page.addSurvey(survey);
        return page.html.toString();
    }

    private void addSurvey(SurveyAnswer survey) {
        element("p", SurveyText.describeShare(survey) + " " + SurveyText.describeSuggestion(survey));
        survey.warnings().forEach(warning -> element("aside", warning));
        addKeyFigures(survey.suggestedScenario());
        html.append("<p><i class=cold></i> cold &emsp; <i></i> stays on the file server</p><div class=charts>");
        survey.breakdowns().forEach(this::addChart);
        html.append("</div>");
        addTable("What an offload would free", SurveyText.scenarioRows(survey), 1);
        addTable("What it would cost, in " + SurveyText.currency(survey), SurveyText.priceRows(survey), 2);
        html.append("<h2>Basis</h2><ul>");
        element("li", "Spillway read the share's metadata on " + LocalDate.ofInstant(survey.asOf(), ZoneOffset.UTC)
                + ". A file is idle while nobody reads or changes it.");
        survey.notes().forEach(note -> element("li", note));
        html.append("</ul></main></html>\n");
    }

    private void addKeyFigures(Scenario scenario) {
        Quote cheapest = Collections.min(scenario.quotes(),
                Comparator.comparing((Quote quote) -> !quote.complete())
                        .thenComparingDouble(quote -> quote.firstYear() + quote.recall()));
        html.append("<dl>");
        addFigure("Space freed", SurveyText.size(scenario.freedBytes()), Plural.count(scenario.files(), "file"));
        addFigure("First-year bill", money(cheapest, cheapest.firstYear()), cheapest.location());
        if (cheapest.saving() != null) {
            addFigure("First-year saving", money(cheapest, cheapest.saving()), "after the bill and one download");
        }
        addFigure("Getting all back", money(cheapest, cheapest.recall()), "once, from there");
        addFigure("Upload", ActivityAnswer.time(scenario.uploadSeconds()), SurveyText.size(scenario.bytes()));
        html.append("</dl>");
    }

    private static String money(Quote quote, double amount) {
        return new Money(amount, quote.complete()).format(quote.currency());
    }

    private void addFigure(String label, String value, String detail) {
        html.append("<div>");
        element("dt", label);
        element("dd", value);
        element("dd", detail);
        html.append("</div>");
    }

    private void addChart(String heading, List<Group> groups) {
        double onePercent = Math.max(1, groups.stream().mapToLong(Group::bytes).max().orElse(0)) / 100.0;
        html.append("<section class=chart>");
        element("h2", heading);
        html.append("<table><thead><tr><td><td><td>Size<td>Cold<tbody>");
        for (Group group : groups) {
            html.append("<tr>");
            element("th", group.name());
            html.append(String.format(Locale.ROOT,
                    "<td class=bar><i class=cold style=\"width:%.1f%%\"></i><i style=\"width:%.1f%%\"></i></td>",
                    group.coldBytes() / onePercent, (group.bytes() - group.coldBytes()) / onePercent));
            element("td", SurveyText.size(group.bytes()));
            element("td", SurveyText.size(group.coldBytes()));
        }
        html.append("</table></section>");
    }

    private void addTable(String heading, List<List<String>> rows, int textColumns) {
        html.append("<section>");
        element("h2", heading);
        html.append("<table><thead>");
        for (int row = 0; row < rows.size(); row++) {
            html.append(row == 1 ? "<tbody><tr>" : "<tr>");
            for (int column = 0; column < rows.get(row).size(); column++) {
                element(column < textColumns ? "th" : "td", rows.get(row).get(column));
            }
        }
        html.append("</table></section>");
    }

    private void element(String tag, String text) {
        String escaped = PrintableWriter.line(text).replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
        html.append("<" + tag + ">" + escaped + "</" + tag + ">\n");
    }
}
