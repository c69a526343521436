package io.spillway.cluster.directory.container.schema;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.spillway.policy.predicate.Predicate;

/** A range of keys in byte order, from {@code low}, inclusive, to {@code high}, exclusive. */
public final class KeyRange {
    /** No UTF-8 begins with this byte. */
    private static final byte[] AFTER_ALL_KEYS = {(byte) 0xff};
    private static final KeyRange EVERYTHING = new KeyRange(new byte[0], AFTER_ALL_KEYS);

    private final byte[] low;
    private final byte[] high;

    @JsonCreator
    private KeyRange(@JsonProperty("low") byte[] low, @JsonProperty("high") byte[] high) {
        this.low = low;
        this.high = high;
    }

    /** Returns a bound that sorts after every key. */
    public static byte[] afterAllKeys() {
        return AFTER_ALL_KEYS.clone();
    }

    public byte[] low() {
        return low;
    }

    public byte[] high() {
        return high;
    }

    /** Returns sorted, disjoint ranges that contain every key that can match the condition. */
    public static List<KeyRange> of(Predicate condition) {
        return switch (condition) {
            case Predicate.Constant(boolean value) -> value ? List.of(EVERYTHING) : List.of();
            case Predicate.KeyStartsWith(String prefix) -> List.of(ofPrefix(prefix));
            case Predicate.And(List<Predicate> parts) ->
                parts.stream().map(KeyRange::of).reduce(List.of(EVERYTHING), KeyRange::intersect);
            case Predicate.Or(List<Predicate> parts) ->
                merge(parts.stream().flatMap(part -> of(part).stream()).toList());
            case Predicate.Not _,Predicate.Leaf _ -> List.of(EVERYTHING);
        };
    }

    /** Returns the part of this range up to and including the key. */
    public KeyRange upTo(byte[] key) {
        return new KeyRange(low, Ids.successor(key));
    }

    /** Returns the part of this range after the key, if any. */
    public Optional<KeyRange> after(byte[] key) {
        return intersect(new KeyRange(Ids.successor(key), AFTER_ALL_KEYS));
    }

    private static KeyRange ofPrefix(String prefix) {
        // Half a surrogate pair has no bytes of its own.
        boolean whole = StandardCharsets.UTF_8.newEncoder().canEncode(prefix);
        byte[] low = Ids.utf8(whole ? prefix : "");
        return new KeyRange(low, Ids.prefixEnd(low).orElse(AFTER_ALL_KEYS));
    }

    private static List<KeyRange> intersect(List<KeyRange> some, List<KeyRange> others) {
        List<KeyRange> result = new ArrayList<>();
        for (KeyRange one : some) {
            for (KeyRange other : others) {
                one.intersect(other).ifPresent(result::add);
            }
        }
        return merge(result);
    }

    private Optional<KeyRange> intersect(KeyRange other) {
        byte[] from = max(low, other.low);
        byte[] to = Arrays.compareUnsigned(high, other.high) < 0 ? high : other.high;
        return Arrays.compareUnsigned(from, to) < 0 ? Optional.of(new KeyRange(from, to)) : Optional.empty();
    }

    private static byte[] max(byte[] one, byte[] other) {
        return Arrays.compareUnsigned(one, other) < 0 ? other : one;
    }

    private static List<KeyRange> merge(List<KeyRange> ranges) {
        List<KeyRange> result = new ArrayList<>();
        for (KeyRange range : ranges.stream().sorted(Comparator.comparing(KeyRange::low, Arrays::compareUnsigned))
                .toList()) {
            if (!result.isEmpty() && Arrays.compareUnsigned(range.low, result.getLast().high) <= 0) {
                KeyRange former = result.removeLast();
                result.add(new KeyRange(former.low, max(former.high, range.high)));
            } else {
                result.add(range);
            }
        }
        return result;
    }
}
