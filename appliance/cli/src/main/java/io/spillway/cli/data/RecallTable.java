package io.spillway.cli.data;

import io.spillway.admin.RecallJobAnswer;
import io.spillway.admin.WorkState;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;

/** Formats a bulk recall as a table of one row. */
final class RecallTable {
    private RecallTable() {}

    static String format(RecallJobAnswer recall) {
        TextTable table = new TextTable("RECALL", "STATE", "OBJECTS", "BYTES", "PENDING", "WHAT");
        table.add(recall.recall(), formatState(recall), recall.objects(), new DataSize(recall.bytes()), recall.left(),
                formatSelection(recall));
        return table + (recall.problem() == null ? "" : Paragraph.of(recall.recall() + ": " + recall.problem()));
    }

    private static String formatState(RecallJobAnswer recall) {
        return recall.state() == WorkState.DONE && recall.left() > 0 ? "done with errors" : recall.state().label();
    }

    private static String formatSelection(RecallJobAnswer recall) {
        return (recall.bucket() == null ? "all buckets" : recall.bucket())
                + (recall.prefix().isEmpty() ? "" : ", " + recall.prefix() + "...")
                + (recall.policy() == null ? "" : ", moved by " + recall.policy())
                + (recall.rule() == null ? "" : "/" + recall.rule())
                + (recall.since() == null ? "" : ", since " + recall.since())
                + (recall.before() == null ? "" : ", before " + recall.before())
                + (recall.tags().isEmpty() ? "" : ", tagged " + String.join(" and ", recall.tags()));
    }
}
