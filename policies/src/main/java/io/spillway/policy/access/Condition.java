package io.spillway.policy.access;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Applies one operator of an access policy to one condition key. */
final class Condition {
    private static final Pattern OPERATOR = Pattern.compile("(ForAllValues:|ForAnyValue:|)"
            + "(String(?:Not)?(?:EqualsIgnoreCase|Equals|Like)|Arn(?:Not)?(?:Equals|Like)|(?:Not)?IpAddress|Bool"
            + "|BinaryEquals|(?:Numeric|Date)(?:(?:Not)?Equals|(?:Less|Greater)Than(?:Equals)?)|^Null$)(IfExists)?");
    /** A fixed value of one of these makes a statement non-public, as in S3. */
    private static final Set<String> RESTRICTING_KEYS = Set.of("aws:principalaccount", "aws:principalarn",
            "aws:principalorgid", "aws:userid",
            "aws:sourceaccount", "aws:sourcearn", "aws:sourcevpc", "aws:sourcevpce");

    private final String written;
    private final String key;
    private final String comparison;
    private final boolean negated;
    private final boolean needsAll;
    private final boolean ifExists;
    private final List<Template> values;
    private final List<BiPredicate<String, AccessQuery>> tests = new ArrayList<>();

    Condition(String operator, String key, List<Template> values) throws MalformedPolicyException {
        Matcher parts = OPERATOR.matcher(operator);
        if (!parts.matches()) {
            throw new MalformedPolicyException(
                    "Invalid Condition type: " + operator + "; use one such as StringEquals");
        }
        this.key = Vocabulary.normaliseKey(key);
        this.values = values;
        written = key + " " + operator;
        comparison = parts.group(2).replace("Not", "");
        negated = parts.group(2).contains("Not");
        needsAll = parts.group(1).isEmpty() ? negated : parts.group(1).startsWith("ForAll");
        ifExists = parts.group(3) != null;
        for (Template value : values) {
            try {
                tests.add(compileTest(value));
            } catch (IllegalArgumentException | DateTimeException _) {
                throw new MalformedPolicyException("\"" + value + "\" is not a valid value for " + operator);
            }
        }
    }

    private BiPredicate<String, AccessQuery> compileTest(Template value) {
        return switch (comparison) {
            case "StringEquals", "BinaryEquals" ->
                (given, query) -> value.value(query).filter(given::equals).isPresent();
            case "StringEqualsIgnoreCase" ->
                (given, query) -> value.value(query).filter(given::equalsIgnoreCase).isPresent();
            case "StringLike", "ArnEquals", "ArnLike" -> (given, query) -> value.matches(given, query);
            case "Bool", "Null" -> {
                require(value.toString().matches("(?i)true|false"));
                yield (given, _) -> given.equalsIgnoreCase(value.toString());
            }
            case "IpAddress" -> falseIfUnparsable(Network.parse(value.toString())::contains);
            default ->
                comparison.startsWith("Date")
                        ? compileComparison(Condition::parseDate, value)
                        : compileComparison(Condition::parseNumber, value);
        };
    }

    private <T extends Comparable<T>> BiPredicate<String, AccessQuery> compileComparison(Function<String, T> parse,
            Template value) {
        T bound = parse.apply(value.toString());
        IntPredicate accepted = order -> comparison.contains(order < 0 ? "Less" : order > 0 ? "Greater" : "Equals");
        return falseIfUnparsable(given -> accepted.test(parse.apply(given).compareTo(bound)));
    }

    /** A request's value of another type matches nothing. */
    private static BiPredicate<String, AccessQuery> falseIfUnparsable(Predicate<String> test) {
        return (given, _) -> {
            try {
                return test.test(given);
            } catch (IllegalArgumentException | DateTimeException _) {
                return false;
            }
        };
    }

    private static BigDecimal parseNumber(String text) {
        // The length is limited because BigDecimal parses in quadratic time.
        require(text.length() <= 64);
        return new BigDecimal(text);
    }

    private static Instant parseDate(String text) {
        if (text.matches("[0-9]{5,12}")) {
            return Instant.ofEpochSecond(Long.parseLong(text));
        }
        return OffsetDateTime.parse(text.contains("T") ? text : text + "T00:00Z").toInstant();
    }

    private static void require(boolean valid) {
        if (!valid) {
            throw new IllegalArgumentException();
        }
    }

    private record Network(BigInteger address, int bits, int prefix) {
        static Network parse(String text) {
            String[] parts = text.split("/", 2);
            byte[] bytes = InetAddress.ofLiteral(parts[0]).getAddress();
            int bits = bytes.length * Byte.SIZE;
            int prefix = parts.length == 1 ? bits : Integer.parseInt(parts[1]);
            // Java would read 10.1 as 10.0.0.1.
            require(prefix >= 0 && prefix <= bits && (text.contains(":") || parts[0].split("\\.").length == 4));
            return new Network(new BigInteger(1, bytes), bits, prefix);
        }

        boolean contains(String text) {
            Network other = parse(text);
            return bits == other.bits && address.xor(other.address).bitLength() <= bits - prefix;
        }
    }

    /** Returns its key, and the keys of the variables in its values. */
    Stream<String> keys() {
        return Stream.concat(Stream.of(key), values.stream().flatMap(Template::variables));
    }

    /** Whether a request that lacks one of the {@link #keys} can meet the condition for that reason. */
    boolean mayHoldWithoutValue() {
        return negated || needsAll || ifExists || comparison.equals("Null");
    }

    boolean holds(AccessQuery query) {
        List<String> given = query.keys().apply(key);
        Predicate<String> passes = value -> negated != tests.stream().anyMatch(test -> test.test(value, query));
        if (comparison.equals("Null")) {
            return passes.test(Boolean.toString(given.isEmpty()));
        }
        return given.isEmpty() && ifExists
                || (needsAll ? given.stream().allMatch(passes) : given.stream().anyMatch(passes));
    }

    /**
     * Whether only named callers or networks can meet it. S3 counts networks wider than /8, or /32 in IPv6, as public.
     */
    boolean restrictsCallers() {
        if (negated || needsAll || ifExists) {
            return false;
        }
        if (comparison.equals("IpAddress")) {
            return key.equals("aws:sourceip") && values.stream().map(value -> Network.parse(value.toString()))
                    .allMatch(network -> network.prefix >= network.bits / 4);
        }
        return RESTRICTING_KEYS.contains(key) && comparison.matches("(String|Arn).*")
                && values.stream()
                        .allMatch(value -> value.isFixed() && !value.toString().equalsIgnoreCase("anonymous"));
    }

    @Override
    public String toString() {
        return written + " " + values;
    }
}
