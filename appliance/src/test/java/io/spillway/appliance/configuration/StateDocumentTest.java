package io.spillway.appliance.configuration;

import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.appliance.text.GeneratedDocument;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.state.StateLocation;
import org.junit.jupiter.api.Test;

/** Generates the table of {@code docs/reference/state.md} from the catalogue. */
class StateDocumentTest {
    @Test
    void theTableIsTheCatalogue() throws IOException {
        new GeneratedDocument("state.md", getClass()).checkTable("table of state",
                "| State | Belongs to | Secret | After a restore | Second site |\n|---|---|---|---|---|\n"
                        + Stream.of(StateKind.values()).map(StateDocumentTest::row).collect(Collectors.joining()));
    }

    @Test
    void theLayoutsAreThoseOfTheCatalogue() throws IOException {
        new GeneratedDocument("../internals/formats/state-rows.md", getClass()).checkTable("table of layouts",
                "| Row | Notation | Fields |\n|---|---|---|\n" + Stream.of(StateKind.values())
                        .flatMap(kind -> kind.layouts().stream()).map(StateDocumentTest::layoutRow)
                        .collect(Collectors.joining()));
    }

    private static String layoutRow(RowLayout layout) {
        return "| `%s` | %s | %s |\n".formatted(layout.pattern(), layout.notation(),
                layout.fields().isEmpty() ? "" : "`" + String.join(" ", layout.fields()) + "`");
    }

    private static String row(StateKind kind) {
        String scope = switch (kind.place()) {
            case StateLocation.BucketTables _ -> "bucket";
            case StateLocation.DataFiles files -> files.shared() ? "appliance" : "node";
            case StateLocation.Tables tables -> scope(tables.owner());
            case StateLocation.Rows rows -> scope(rows.owner());
        };
        String secret = switch (kind.secrecy()) {
            case PLAIN -> "no";
            case SEALED -> "sealed";
            case PRIVATE -> "private file";
        };
        String restore = switch (kind.restore()) {
            case RESTORED -> kind.isSealed() ? "restored with the master key" : "restored";
            case RESTORED_CLOSED -> "restored with the master key; otherwise they refuse requests";
            case UNLESS_HELD -> "restored, unless a policy holds it";
            case WRAPPED -> "restored with the recovery key";
            case RESET -> "reset";
            case NOT_BACKED_UP -> "not in backups";
        };
        String site = switch (kind.site()) {
            case LOCAL -> "no";
            case WITH_BUCKET -> "with replicated buckets";
            case MIRRORED -> "yes, read-only";
            case COPIED -> "yes; its own win";
            case WITH_CONSENT -> "with consent";
            case COUNTERS -> "yes, every 30 seconds";
        };
        return "| %S%s | %s | %s | %s | %s |\n".formatted(kind.title().charAt(0), kind.title().substring(1), scope,
                secret, restore, site);
    }

    private static String scope(StateLocation.Owner owner) {
        return owner == StateLocation.Owner.APPLIANCE || owner == StateLocation.Owner.ALL ? "appliance" : "namespace";
    }
}
