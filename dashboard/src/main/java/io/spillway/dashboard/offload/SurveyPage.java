package io.spillway.dashboard.offload;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;

import gg.jte.generated.precompiled.offload.JtesurveyFileGenerated;
import gg.jte.html.OwaspHtmlTemplateOutput;
import gg.jte.output.StringOutput;
import io.spillway.admin.SurveyAnswer;
import io.spillway.admin.SurveyAnswer.Quote;

/** The file that {@code policy survey --html} writes. It has no scripts or links. Each table's first row is its header. */
public record SurveyPage(SurveyAnswer survey, String summary, List<List<String>> scenarios, List<List<String>> prices) {
    public String render() {
        var out = new StringOutput();
        JtesurveyFileGenerated.render(new OwaspHtmlTemplateOutput(out), null, this);
        return out.toString().stripLeading();
    }

    /** Returns the suggested scenario's cheapest quote. A quote that lacks prices comes last. */
    public Quote cheapestQuote() {
        return Collections.min(survey.suggestedScenario().quotes(),
                Comparator.comparing((Quote quote) -> !quote.complete())
                        .thenComparingDouble(quote -> quote.firstYear() + quote.recall()));
    }
}
