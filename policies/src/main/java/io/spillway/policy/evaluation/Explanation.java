package io.spillway.policy.evaluation;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.spillway.policy.CapacityTrigger;
import io.spillway.policy.DurationText;
import io.spillway.policy.Rule;
import io.spillway.policy.evaluation.Explanation.Explained;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.NamedFact;
import io.spillway.policy.fact.Folder;
import io.spillway.policy.fact.ObjectDate;
import io.spillway.policy.fact.Truth;
import io.spillway.policy.predicate.MemoryEvaluation;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Predicate.PredicateVisitor;
import io.spillway.policy.predicate.Predicate.TextMatch;
import io.spillway.policy.predicate.Relation;
import io.spillway.policy.predicate.UnicodeMatch;

/** Every part of a predicate with its value for one object at one instant, and the facts that made it so. */
public record Explanation(Facts facts, Instant now) implements PredicateVisitor<Explained> {

    public static Explained of(Predicate predicate, Facts facts, Instant now) {
        return predicate.accept(new Explanation(facts, now));
    }

    /** Explains a rule's condition. For a capacity rule, the watermarks come first. */
    public static Explained of(Rule rule, Facts facts, Instant now) {
        if (!rule.appliesTo(facts.place())) {
            return new Explained("about current versions; a rule is about old ones too if it names object.isCurrent,"
                    + " object.noncurrentAge or object.versions", Truth.FALSE, List.of());
        }
        if (rule.then() instanceof Rule.Action.Retain retain) {
            Explained when = of(rule.when(), facts, now);
            Optional<Instant> until = retain.until(facts);
            return new Explained(
                    "retains until " + until.map(date -> date + (date.isAfter(now) ? "" : ", which has passed"))
                            .orElse("a date that is not known"),
                    when.value().and(until.map(date -> Truth.of(date.isAfter(now))).orElse(Truth.UNKNOWN)),
                    List.of(when));
        }
        CapacityTrigger pressure = rule.pressure();
        if (pressure == null) {
            return of(rule.when(), facts, now);
        }
        Explained eligible = of(pressure.objects(), facts, now);
        return new Explained(
                "eligible to free space when " + pressure.from() + ", until " + pressure.until() + ", coldest first",
                eligible.value(), pressure.objects() instanceof Predicate.Constant ? List.of() : List.of(eligible));
    }

    @Override
    public Explained constant(Predicate.Constant node) {
        return explained(node, node.value() ? "always matches" : "never matches", List.of());
    }

    @Override
    public Explained and(Predicate.And node) {
        return explained(node, "all of", node.parts());
    }

    @Override
    public Explained or(Predicate.Or node) {
        return explained(node, "any of", node.parts());
    }

    @Override
    public Explained not(Predicate.Not node) {
        return explained(node, "not", List.of(node.part()));
    }

    @Override
    public Explained size(Predicate.SizeIs node) {
        Long size = facts.size();
        return leaf(node, "object.size", node.relation(), Long.toString(node.bytes()),
                Optional.ofNullable(size).map(String::valueOf));
    }

    @Override
    public Explained elapsed(Predicate.ElapsedIs node) {
        return leaf(node, node.fact().written(), node.relation(), DurationText.format(node.duration()),
                facts.start(node.fact()).map(start -> DurationText.format(Duration.between(start, now))));
    }

    @Override
    public Explained created(Predicate.CreatedIs node) {
        return leaf(node, "object.created", node.relation(), node.instant().toString(), facts.createdKnown().map(
                Instant::toString));
    }

    @Override
    public Explained mtime(Predicate.MtimeIs node) {
        return leaf(node, Facts.MTIME, node.relation(), node.instant().toString(),
                facts.mtimeKnown().map(Instant::toString));
    }

    @Override
    public Explained keyPrefix(Predicate.KeyStartsWith node) {
        return text(new Predicate.TextIs(NamedFact.KEY, TextMatch.STARTS_WITH, node.prefix()));
    }

    @Override
    public Explained place(Predicate.VersionPositionIs node) {
        return leaf(node, Facts.VERSION_POSITION, node.relation(), Long.toString(node.number()),
                Optional.of(Long.toString(facts
                        .place().number())));
    }

    @Override
    public Explained flag(Predicate.IsSet node) {
        return explained(node, node.fact().written(), List.of());
    }

    @Override
    public Explained text(Predicate.TextIs node) {
        String constant = Facts.quoted(node.text());
        String written = node.fact().written() + switch (node.match()) {
            case EQUALS -> " == " + constant;
            case STARTS_WITH -> ".startsWith(" + constant + ")";
            case ENDS_WITH -> ".endsWith(" + constant + ")";
            case CONTAINS -> ".contains(" + constant + ")";
        };
        return withFact(node, written, facts.text(node.fact()).map(Facts::quoted));
    }

    @Override
    public Explained textIn(Predicate.TextIn node) {
        String list = node.values().stream().map(Facts::quoted).collect(Collectors.joining(", ", "[", "]"));
        return withFact(node, node.fact().written() + " in " + list, facts.text(node.fact()).map(Facts::quoted));
    }

    @Override
    public Explained hasTag(Predicate.HasTag node) {
        return withFact(node, Facts.quoted(node.key()) + " in object.tags", Optional.ofNullable(facts.tags()).map(
                tags -> tags.keySet().stream().sorted().map(Facts::quoted).collect(
                        Collectors.joining(", ", "[", "]"))));
    }

    @Override
    public Explained date(Predicate.NowIs node) {
        ObjectDate date = node.date();
        Optional<String> length = date.formatOffset(DurationText::format);
        if (length.isEmpty()) {
            return leaf(node, "now", node.relation(), date.format(DurationText::format),
                    date.of(facts).map(at -> (now.isBefore(at) ? "before " : "past ") + at));
        }
        String folder = date.origin() instanceof ObjectDate.Origin.OfFolder(int depth, _) ? folderSuffix(depth) : "";
        return leaf(node, date.origin().written(), node.relation(), length.get(),
                date.start(facts).map(start -> DurationText.format(Duration.between(start, now)) + folder));
    }

    @Override
    public Explained folderSize(Predicate.FolderSizeIs node) {
        return leaf(node, Folder.fact(node.depth(), "size"), node.relation(), Long.toString(node.bytes()),
                facts.folder(node.depth()).map(Folder::size).map(size -> size + folderSuffix(node.depth())));
    }

    private String folderSuffix(int depth) {
        return facts.folder(depth).map(folder -> " for " + Facts.quoted(folder.prefix())).orElse("");
    }

    @Override
    public Explained reads(Predicate.ReadsAtLeast node) {
        long reads = IntStream.rangeClosed(1, Facts.MAX_READS)
                .takeWhile(rank -> facts.latestRead(rank).filter(now.minus(node.period())::isBefore).isPresent())
                .count();
        return leaf(node, "object.reads(" + DurationText.format(node.period()) + ")", Relation.GREATER_OR_EQUAL,
                Integer.toString(node.count()), Optional.of(reads + (reads == Facts.MAX_READS ? " or more" : "")));
    }

    @Override
    public Explained locked(Predicate.IsLocked node) {
        Instant until = facts.lockedUntil();
        return withFact(node, Facts.LOCKED, Optional.ofNullable(until).map(
                known -> known.equals(Instant.MAX)
                        ? "under a legal hold"
                        : known.equals(Instant.MIN)
                                ? "not locked"
                                : "locked until " + known));
    }

    @Override
    public Explained residual(Predicate.Residual node) {
        return explained(node,
                node.condition() instanceof UnicodeMatch match
                        ? match.exact().accept(this).text()
                        : node.condition().text(),
                List.of());
    }

    private Explained leaf(Predicate node, String fact, Relation relation, String constant, Optional<String> value) {
        return withFact(node, fact + " " + relation.symbol() + " " + constant, value);
    }

    private Explained withFact(Predicate node, String written, Optional<String> value) {
        return explained(node, written + value.map(is -> " (it is " + is + ")").orElse(" (it is not known)"),
                List.of());
    }

    private Explained explained(Predicate node, String text, List<Predicate> parts) {
        Truth value = node.accept(new MemoryEvaluation(facts, now));
        return new Explained(text, value, parts.stream().map(part -> part.accept(this)).toList());
    }

    /** One part of a condition with its value for an object, and the parts that it is made of. */
    public record Explained(String text, Truth value, List<Explained> parts) {
        public Explained {
            parts = List.copyOf(parts);
        }

        /** The tree as lines, each part under what it belongs to. */
        public String render() {
            StringBuilder lines = new StringBuilder();
            append(lines, "");
            return lines.toString();
        }

        private void append(StringBuilder lines, String indent) {
            lines.append(indent).append(switch (value) {
                case TRUE -> "true     ";
                case FALSE -> "false    ";
                case UNKNOWN -> "unknown  ";
            }).append(text).append('\n');
            parts.forEach(part -> part.append(lines, indent + "  "));
        }
    }
}
