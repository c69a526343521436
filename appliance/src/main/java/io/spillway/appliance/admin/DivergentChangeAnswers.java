package io.spillway.appliance.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.admin.LeftBehindAnswer;
import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.directory.DivergentChange;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.Section;
import io.spillway.replication.failover.DivergentChanges;
import io.spillway.replication.protocol.DivergentChangePage;
import io.spillway.replication.protocol.DivergentChangePage.Cursor;
import io.spillway.replication.protocol.DivergentChangePage.Entry;
import org.jspecify.annotations.Nullable;

/** Presents divergent metadata changes in the left-behind list, where they follow the objects. */
final class DivergentChangeAnswers {
    private static final String CURSOR_PREFIX = "changes/";
    private static final Set<DivergentChange.Kind> DELETES = Set.of(DivergentChange.Kind.MARKER,
            DivergentChange.Kind.DELETE);

    private DivergentChangeAnswers() {}

    /** Returns nothing for a cursor among the objects. */
    static Optional<Cursor> parseCursor(@Nullable String from) {
        return Optional.ofNullable(from).filter(text -> text.matches(CURSOR_PREFIX + "(here|there)/[^/]*/[0-9]{1,18}"))
                .map(text -> text.split("/"))
                .map(parts -> new Cursor(parts[1].equals("here"), parts[2], Long.parseLong(parts[3])));
    }

    private static @Nullable String formatCursor(Optional<Cursor> cursor) {
        return cursor.map(at -> CURSOR_PREFIX + (at.here() ? "here/" : "there/") + at.bucket() + "/" + at.id())
                .orElse(null);
    }

    static LeftBehindAnswer append(LeftBehindAnswer objects, DivergentChangePage page) {
        return new LeftBehindAnswer(
                Stream.concat(objects.objects().stream(), page.entries().stream().map(DivergentChangeAnswers::toAnswer))
                        .toList(),
                formatCursor(page.next()), objects.unheard());
    }

    /** @param skipsDeletes whether the request takes changes in bulk, which repeats no delete */
    static LeftBehindAnswer.Decided append(LeftBehindAnswer.Decided objects, DivergentChanges.Resolved changes,
            boolean skipsDeletes) {
        List<LeftBehindAnswer.Kept> kept = new ArrayList<>(objects.kept());
        for (DivergentChanges.Conflict conflict : changes.conflicts()) {
            LeftBehindAnswer.Left left = toAnswer(conflict.entry());
            kept.add(new LeftBehindAnswer.Kept(left.bucket(), left.key(), left.version(), conflict.reason(),
                    skipsDeletes && DELETES.contains(conflict.entry().change().kind())));
        }
        return new LeftBehindAnswer.Decided(objects.objects() + changes.done(), objects.bytes(), kept,
                formatCursor(changes.next()), null);
    }

    private static LeftBehindAnswer.Left toAnswer(Entry entry) {
        DivergentChange change = entry.change();
        return new LeftBehindAnswer.Left(entry.here(), entry.container().name().value(),
                change.key().map(ObjectKey::value).orElse(""), change.version().value(), 0, change.time(),
                describe(change));
    }

    private static String describe(DivergentChange change) {
        return switch (change.kind()) {
            case LOCK -> change.stays().map(until -> "exempt from rules until " + until)
                    .orElseGet(() -> describe(change.head().orElseThrow().lock()))
                    + (change.unmerged() ? "; not merged yet" : "; merged into the stricter mode and the later date");
            case TAGS -> "tags " + change.head().orElseThrow().tags().pairs();
            case ATTRIBUTES -> {
                ObjectHead head = change.head().orElseThrow();
                yield "headers " + head.attributes().visible().headers() + ", metadata " + head.attributes().metadata()
                        + ", tags " + head.tags().pairs();
            }
            case ACL -> "ACL " + change.head().orElseThrow().attributes().system(Acl.NAME).orElse("private");
            case MARKER -> "delete marker";
            case DELETE -> "permanent delete";
            case SETTINGS -> describe(change.settings().orElseThrow());
        };
    }

    private static String describe(ObjectLock lock) {
        return "legal hold " + lock.hold().orElse(ObjectLock.LegalHold.OFF) + ", "
                + lock.retention().map(given -> given.mode() + " retention until " + given.until())
                        .orElse("no retention");
    }

    private static String describe(Section.Settings settings) {
        List<String> parts = new ArrayList<>(
                List.of("versioning " + settings.versioning(), "tags " + settings.tags().pairs()));
        settings.locking().ifPresent(locking -> parts.add("object lock"
                + locking.retention().map(given -> " " + given.mode() + " " + given.period()).orElse("")));
        settings.mostObjects().ifPresent(limit -> parts.add("quota " + limit + " objects"));
        settings.mostBytes().ifPresent(limit -> parts.add("quota " + new DataSize(limit)));
        settings.notifications().forEach(rule -> parts
                .add("notify " + rule.webhook() + " of " + rule.events() + " on " + rule.prefix() + "*"
                        + rule.suffix()));
        settings.lifecycle().ifPresent(lifecycle -> parts.add("lifecycle " + lifecycle.document()));
        settings.documents().orElse(Map.of()).forEach((kind, document) -> parts.add(kind + " " + document));
        return "bucket settings: " + String.join(", ", parts);
    }
}
