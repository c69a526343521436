package io.spillway.cluster.api.state;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.spillway.cluster.api.name.NamespaceName;

/** Where a kind of state is stored, and how to tell which namespace an item of it belongs to. */
public sealed interface StateLocation {
    /**
     * Tables of {@code directory.db}.
     *
     * @param owner for {@link Owner#NAME}, each table has a column "account", "webhook" or "name" with a qualified name
     */
    record Tables(Owner owner, List<String> names) implements StateLocation {}

    /** Tables of each bucket's database. */
    record BucketTables(List<String> names) implements StateLocation {}

    /**
     * Files and folders of the data directory, as glob patterns.
     *
     * @param shared whether the nodes of a cluster copy them to each other
     */
    record DataFiles(boolean shared, List<String> names) implements StateLocation {}

    /**
     * Rows of the table {@code setting}.
     *
     * @param prefixes of their names; {@code *} stands for one path segment
     */
    record Rows(Owner owner, Writer writer, List<String> prefixes) implements StateLocation {
        private static final Pattern IN_JOB = Pattern.compile("(?m)^(?:namespace=(.+)|bucket[= ](\\S+))");

        boolean matches(String row) {
            return prefixes.stream().anyMatch(prefix -> {
                int star = prefix.indexOf('*');
                return star < 0
                        ? row.startsWith(prefix)
                        : row.regionMatches(0, prefix, 0, star)
                                && row.startsWith(prefix.substring(star + 1), row.indexOf('/', star));
            });
        }

        /**
         * The part of a row's value that belongs to a namespace.
         *
         * @param rows finds the values of other rows
         */
        public Optional<String> partOf(NamespaceName namespace, String row, String value,
                Function<String, Optional<String>> rows) {
            String first = prefixes.stream().map(prefix -> prefix.split("\\*")[0]).filter(row::startsWith)
                    .map(prefix -> row.substring(prefix.length())).findFirst().orElse(row).split("[/ ]", 2)[0];
            Optional<String> whole = Optional.of(value);
            return switch (owner) {
                case APPLIANCE -> whole.filter(_ -> namespace.isDefault());
                case ALL -> whole;
                case NAMESPACE -> whole.filter(_ -> namespace.value().equals(first));
                case NAME -> whole.filter(_ -> namespace.contains(first.replace("%7E", "~")));
                case JOB -> whole.filter(_ -> isJobOf(namespace, value));
                case TRANSFER -> whole.filter(_ -> rows.apply(StateKind.TRANSFERS.prefix() + first)
                        .filter(job -> isJobOf(namespace, job)).isPresent());
                case LINE -> Optional
                        .of(value.lines().filter(line -> isLineOf(namespace, line)).collect(Collectors.joining("\n")))
                        .filter(lines -> !lines.isEmpty());
            };
        }

        public static boolean isLineOf(NamespaceName namespace, String line) {
            return namespace.contains(line.split("[ \t]", 2)[0]);
        }

        private static boolean isJobOf(NamespaceName namespace, String job) {
            Matcher field = IN_JOB.matcher(job);
            if (!field.find()) {
                return namespace.isDefault();
            }
            return field.group(1) != null
                    ? namespace.value().equals(field.group(1))
                    : namespace.contains(field.group(2).replace("%7E", "~"));
        }
    }

    /** How an item names its namespace. */
    enum Owner {
        /** The item concerns the whole appliance, and belongs to the default namespace. */
        APPLIANCE,
        /** Every namespace needs the item. */
        ALL,
        /** The item is named after its namespace. */
        NAMESPACE,
        /** The row's name begins with a qualified name, which may be URL-encoded. */
        NAME,
        /** The row's value has a line {@code bucket} or {@code namespace}. */
        JOB,
        /** The row's name begins with the ID of an import or export. */
        TRANSFER,
        /** Each line of its value begins with a qualified name. */
        LINE
    }

    /** Which node may write a row. */
    enum Writer {
        /** The root group's leader. The write is fenced by its term, so it cannot overwrite a successor's. */
        LEADER,
        /** Any node: the row is that node's or that group's own, or its command is conditional. */
        ANY_NODE
    }
}
