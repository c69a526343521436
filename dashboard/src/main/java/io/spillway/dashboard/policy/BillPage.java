package io.spillway.dashboard.policy;

import java.util.List;

import gg.jte.generated.precompiled.policy.JtebillFileGenerated;
import gg.jte.html.OwaspHtmlTemplateOutput;
import gg.jte.output.StringOutput;
import io.spillway.admin.BillAnswer;

/**
 * The page that {@code policy simulate --html} prints. It has no scripts or links. The tables' rows have no header, and
 * {@code months} names the months of the bill's total.
 */
public record BillPage(BillAnswer bill, List<Figure> figures, List<List<String>> rules, String comparisonCaption,
        List<List<String>> offers, List<String> months, String priceSources) {
    /** One statement of the estimate, with its assumptions. */
    public record Figure(String sentence, List<String> caveats) {}

    public String render() {
        var out = new StringOutput();
        JtebillFileGenerated.render(new OwaspHtmlTemplateOutput(out), null, this);
        return out.toString().stripLeading();
    }

    /** Returns the CSS width of a month's bar. The most expensive month fills the column. */
    public String barWidth(double amount) {
        double most = 0;
        for (double month : bill.total().months()) {
            most = Math.max(most, month);
        }
        return "%.0f%%".formatted(most == 0 ? 0 : 100 * Math.max(0, amount) / most);
    }
}
