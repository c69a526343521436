package io.spillway.statistics;

import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.state.StateTable;
import io.spillway.cluster.api.state.TypedTable;
import io.spillway.functions.api.UsageSource;

/**
 * Each account's usage by month, in replicated rows (docs/internals/formats/statistics.md). A line's bytes and price
 * hold from its time until the next save, also across an outage, so any node can bring it up to date.
 */
public final class UsageLedger implements StateTable {
    static final String BYTES = "@bytes";
    private static final String BYTE_MONTHS = "+byte-months";
    private static final String ACCRUED = "+cost";
    private static final String ABSORBED = "^absorbed";
    private static final RowCodec<List<Map.Entry<Item, Sample>>> ROWS = RowLayout.USAGE.ofLines(
            row -> Map.entry(new Item(row.text("account"), row.text("place"), row.text("policy"), row.text("currency")),
                    Sample.parse(row.text("sample"))),
            line -> List.of(line.getKey().account, line.getKey().place, line.getKey().policy, line.getKey().currency,
                    line.getValue().toLine()));
    private static final String PREFIX = ROWS.prefix();
    /** Keeps a row well within a log entry. */
    private static final int LINES_PER_ROW = 100;
    private static final int RETAINED_MONTHS = 13;

    private final StateStore rows;
    private final Map<Item, Sample> unsaved = new HashMap<>();

    /** The key of a ledger line. Requests have their own line, with an empty place. */
    record Item(String account, String place, String policy, String currency) {
        private String text() {
            return String.join("\t", account, place, policy, currency);
        }
    }

    public UsageLedger(StateStore rows) {
        this.rows = rows;
    }

    /** Takes the accounts' counters out of a sample of {@link Traffic}, and returns the rest. */
    synchronized Sample extract(Sample traffic) {
        Map<String, Double> rest = new HashMap<>();
        traffic.values().forEach((name, value) -> {
            String[] parts = name.split(Traffic.ACCOUNT_SEPARATOR, 2);
            if (parts.length == 1) {
                rest.put(name, value);
            } else {
                unsaved.merge(new Item(parts[1], "", "", ""), new Sample(0, Map.of(parts[0], value)), Sample::merge);
            }
        });
        return new Sample(traffic.at(), rest);
    }

    /** @param stored the bytes and monthly cost of each item now; empty while they are unknown */
    synchronized List<UsageSource.UsageEntry> read(YearMonth month, Instant now, Optional<Map<Item, Sample>> stored) {
        return advance(month, now, stored).entrySet().stream()
                .sorted(Comparator.comparing(line -> line.getKey().text()))
                .map(line -> line(line.getKey(), line.getValue())).toList();
    }

    synchronized void save(Instant now, Optional<Map<Item, Sample>> stored) throws ObjectStoreException {
        YearMonth month = monthOf(now);
        Map<Item, Sample> lines = advance(month, now, stored);
        // A failed write may still apply. Losing requests is better than charging them twice.
        store(month, lines, unsaved::remove);
        for (String expired : rows.list(PREFIX + month.minusMonths(RETAINED_MONTHS + 1)).keySet()) {
            rows.delete(expired);
        }
    }

    private void store(YearMonth month, Map<Item, Sample> lines, Consumer<Item> writing) throws ObjectStoreException {
        Set<String> surplus = new TreeSet<>(pages(month).ids());
        int number = 0;
        for (var row : lines.entrySet().stream().gather(Gatherers.windowFixed(LINES_PER_ROW)).toList()) {
            String name = String.format(Locale.ROOT, "%05d", number++);
            row.forEach(line -> writing.accept(line.getKey()));
            pages(month).put(name, row);
            surplus.remove(name);
        }
        for (String name : surplus) {
            pages(month).delete(name);
        }
    }

    @Override
    public StateKind kind() {
        return StateKind.USAGE_LEDGER;
    }

    /** Returns the namespace's ledger, with one entry per month. */
    @Override
    public Map<String, String> read(NamespaceName namespace) {
        Map<String, String> months = new HashMap<>();
        new TreeMap<>(rows.list(PREFIX)).forEach((row, text) -> kind().rows().partOf(namespace, row, text, rows::find)
                .ifPresent(lines -> months.merge(namespace.qualify(row.split("/")[1]), lines,
                        (first, more) -> first + "\n" + more)));
        return months;
    }

    /** Replaces the lines of the accounts that the primary has counted. */
    @Override
    public synchronized void write(NamespaceName namespace, String id, Optional<String> value)
            throws ObjectStoreException {
        YearMonth month = YearMonth.parse(NamespaceName.local(id));
        Map<Item, Sample> theirs = byItem(value.stream().map(text -> ROWS.decode(id, text)));
        theirs.keySet().removeIf(item -> !namespace.contains(item.account));
        Map<Item, Sample> lines = load(month);
        if (isOver(month)) {
            // Below format level 25 each site had its own ledger, and this one may have been the primary in a month
            // that is over.
            for (String measure : List.of(Traffic.WRITES, ACCRUED)) {
                Map<String, Double> here = totals(lines, measure);
                Map<String, Double> there = totals(theirs, measure);
                theirs.keySet()
                        .removeIf(item -> here.getOrDefault(item.account, 0.0) > there.getOrDefault(item.account, 0.0));
            }
        }
        Set<String> accounts = theirs.keySet().stream().map(Item::account).collect(Collectors.toSet());
        lines.keySet().removeIf(item -> accounts.contains(item.account) && !theirs.containsKey(item));
        lines.putAll(theirs);
        store(month, lines, _ -> {});
    }

    /**
     * Requests add up. Both sites may have counted the same storage, so the larger figure stands. Past months stay
     * where they are.
     */
    @Override
    public synchronized void mergeLegacyCounters(NamespaceName namespace, String id, String value)
            throws ObjectStoreException {
        YearMonth month = YearMonth.parse(NamespaceName.local(id));
        if (isOver(month)) {
            return;
        }
        Map<Item, Sample> lines = load(month);
        byItem(Stream.of(ROWS.decode(id, value))).forEach((item, theirs) -> {
            Sample ours = lines.getOrDefault(item, new Sample(theirs.at(), Map.of()));
            Map<String, Double> values = new HashMap<>(ours.values());
            if (namespace.contains(item.account) && values.put(ABSORBED, 1.0) == null) {
                theirs.values().keySet().stream().filter(name -> name.startsWith("+"))
                        .forEach(name -> values.merge(name, theirs.get(name),
                                item.place.isEmpty() ? Double::sum : Math::max));
                lines.put(item, new Sample(ours.at(), values));
            }
        });
        store(month, lines, _ -> {});
    }

    private boolean isOver(YearMonth month) {
        return !rows.list(PREFIX + month.plusMonths(1) + "/").isEmpty();
    }

    private static Map<String, Double> totals(Map<Item, Sample> lines, String measure) {
        return lines.entrySet().stream().collect(
                Collectors.toMap(line -> line.getKey().account, line -> line.getValue().get(measure), Double::sum));
    }

    /** New items come last, so that a line never moves to another row. */
    private Map<Item, Sample> advance(YearMonth month, Instant now, Optional<Map<Item, Sample>> stored) {
        if (month.isAfter(monthOf(now))) {
            return Map.of();
        }
        long begin = startOf(month);
        long end = startOf(month.plusMonths(1));
        long until = Math.min(end, now.getEpochSecond());
        Map<Item, Sample> lines = load(month);
        load(month.minusMonths(1)).forEach((item, last) -> {
            if (last.get(BYTES) > 0) {
                lines.putIfAbsent(item, new Sample(begin, levels(last)));
            }
        });
        lines.replaceAll((_, last) -> accrue(last, Math.max(until, last.at()), end - begin));
        if (until < end) {
            Sample empty = new Sample(until, Map.of());
            stored.ifPresent(current -> {
                current.keySet().forEach(item -> lines.putIfAbsent(item, empty));
                lines.replaceAll((item, last) -> last.merge(current.getOrDefault(item, empty)));
            });
            unsaved.forEach((item, requests) -> lines.put(item, lines.getOrDefault(item, empty).merge(requests)));
        }
        return lines;
    }

    private static Sample accrue(Sample last, long until, long monthSeconds) {
        double months = (until - last.at()) / (double) monthSeconds;
        Map<String, Double> values = new HashMap<>(last.values());
        levels(last).forEach(
                (name, level) -> values.merge(name.equals(BYTES) ? BYTE_MONTHS : ACCRUED, level * months, Double::sum));
        return new Sample(until, values);
    }

    private static Map<String, Double> levels(Sample sample) {
        Map<String, Double> levels = new HashMap<>(sample.values());
        levels.keySet().retainAll(Set.of(BYTES, Sample.COST));
        return levels;
    }

    private Map<Item, Sample> load(YearMonth month) {
        return byItem(pages(month).all().values().stream());
    }

    private TypedTable<List<Map.Entry<Item, Sample>>> pages(YearMonth month) {
        return ROWS.under(month + "/").in(rows);
    }

    private static Map<Item, Sample> byItem(Stream<List<Map.Entry<Item, Sample>>> pages) {
        Map<Item, Sample> lines = new LinkedHashMap<>();
        pages.flatMap(List::stream).forEach(line -> lines.put(line.getKey(), line.getValue()));
        return lines;
    }

    private static UsageSource.UsageEntry line(Item item, Sample sample) {
        boolean priced = sample.values().containsKey(ACCRUED) || sample.values().containsKey(Sample.COST);
        return new UsageSource.UsageEntry(new AccountName(item.account), item.place, item.policy,
                (long) sample.get(BYTES),
                sample.get(BYTE_MONTHS), (long) sample.get(Traffic.READS), (long) sample.get(Traffic.WRITES),
                (long) sample.get(Traffic.RECEIVED), (long) sample.get(Traffic.SENT),
                priced ? OptionalDouble.of(sample.get(ACCRUED)) : OptionalDouble.empty(),
                priced ? OptionalDouble.of(sample.get(Sample.COST)) : OptionalDouble.empty(), item.currency);
    }

    private static YearMonth monthOf(Instant time) {
        return YearMonth.from(time.atZone(ZoneOffset.UTC));
    }

    private static long startOf(YearMonth month) {
        return month.atDay(1).atStartOfDay(ZoneOffset.UTC).toEpochSecond();
    }
}
