package io.spillway.cluster.api.object;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

import org.jspecify.annotations.Nullable;

/**
 * An immutable map of a few texts, in the order of their names. Jobs decode millions of them, and one array takes a fifth
 * of the memory of a tree.
 */
public final class SortedPairs extends AbstractMap<String, String> {
    private static final SortedPairs EMPTY = new SortedPairs(new String[0]);

    /** Each name is followed by its value. */
    private final String[] texts;

    private SortedPairs(String[] texts) {
        this.texts = texts;
    }

    /** Takes over an array in which each name is followed by its value. Of equal names, the last one counts. */
    public static SortedPairs of(String[] texts) {
        for (int name = 2; name < texts.length; name += 2) {
            if (texts[name - 2].compareTo(texts[name]) >= 0) {
                Map<String, String> sorted = new TreeMap<>();
                new SortedPairs(texts).forEach(sorted::put);
                return copyOf(sorted);
            }
        }
        return texts.length == 0 ? EMPTY : new SortedPairs(texts);
    }

    public static SortedPairs copyOf(Map<String, String> pairs) {
        if (pairs instanceof SortedPairs same) {
            return same;
        }
        String[] texts = new String[2 * pairs.size()];
        int next = 0;
        for (Entry<String, String> pair : pairs.entrySet()) {
            texts[next++] = pair.getKey();
            texts[next++] = pair.getValue();
        }
        return of(texts);
    }

    /** Returns these pairs with one more, or with another value for the name. */
    SortedPairs with(String name, String value) {
        String[] more = Arrays.copyOf(texts, texts.length + 2);
        more[texts.length] = name;
        more[texts.length + 1] = value;
        return of(more);
    }

    /** Returns the value of the name that consists of these two parts, without joining them. */
    @Nullable
    String get(String prefix, String rest) {
        for (int at = 0; at < texts.length; at += 2) {
            String name = texts[at];
            if (name.length() == prefix.length() + rest.length() && name.endsWith(rest) && name.startsWith(prefix)) {
                return texts[at + 1];
            }
        }
        return null;
    }

    @Override
    public @Nullable String get(@Nullable Object name) {
        for (int at = 0; at < texts.length; at += 2) {
            if (texts[at].equals(name)) {
                return texts[at + 1];
            }
        }
        return null;
    }

    @Override
    public boolean containsKey(@Nullable Object name) {
        return get(name) != null;
    }

    @Override
    public int size() {
        return texts.length / 2;
    }

    @Override
    public void forEach(BiConsumer<? super String, ? super String> action) {
        for (int at = 0; at < texts.length; at += 2) {
            action.accept(texts[at], texts[at + 1]);
        }
    }

    @Override
    public Set<Entry<String, String>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return texts.length / 2;
            }

            @Override
            public Iterator<Entry<String, String>> iterator() {
                return new Iterator<>() {
                    private int next;

                    @Override
                    public boolean hasNext() {
                        return next < texts.length;
                    }

                    @Override
                    public Entry<String, String> next() {
                        if (!hasNext()) {
                            throw new NoSuchElementException();
                        }
                        next += 2;
                        return new SimpleImmutableEntry<>(texts[next - 2], texts[next - 1]);
                    }
                };
            }
        };
    }
}
