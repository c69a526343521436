package io.spillway.demo;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.demo.ObjectReader.ObjectName;
import io.spillway.demo.ObjectReader.StoredObject;
import io.spillway.demo.ReadBack.Difference;
import io.spillway.demo.ReadBack.Difference.Kind;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ReadBackTest {
    private final InMemoryObjects store = new InMemoryObjects();
    private final List<StoredObject> objects = new ArrayList<>();

    @BeforeEach
    void put() {
        Random random = new Random(7);
        for (int i = 0; i < 20; i++) {
            byte[] bytes = new byte[i * 100];
            random.nextBytes(bytes);
            objects.add(store.put(i % 2 == 0 ? "even" : "odd", "key-" + i, bytes));
        }
    }

    @Test
    void objectsAsTheyWerePutAreNeitherLostNorChanged() throws Exception {
        AtomicInteger compared = new AtomicInteger();

        assertThat(new ReadBack(store).findDifferences(objects, _ -> compared.incrementAndGet())).isEmpty();
        assertThat(compared).hasValue(20);
    }

    @Test
    void aLostObjectIsNamed() throws Exception {
        store.remove(objects.get(3).name());

        assertThat(new ReadBack(store).findDifferences(objects, _ -> {}))
                .containsExactly(new Difference(objects.get(3).name(), Kind.LOST, "it is not listed"));
    }

    @Test
    void otherBytesInAWholeReadAreSeen() throws Exception {
        store.whole = ReadBackTest::spoilt;

        assertThat(new ReadBack(store).findDifferences(objects, _ -> {})).hasSize(19)
                .allMatch(difference -> difference.kind() == Kind.CHANGED
                        && difference.what().equals("GET returned different bytes"));
    }

    @Test
    void otherBytesInARangeAreSeen() throws Exception {
        store.range = ReadBackTest::spoilt;

        assertThat(new ReadBack(store).findDifferences(objects, _ -> {})).hasSize(19)
                .allMatch(difference -> difference.kind() == Kind.CHANGED && difference.what().startsWith("bytes "));
    }

    @Test
    void anotherEtagIsSeen() throws Exception {
        store.headEtag = Optional.of("\"other\"");

        assertThat(new ReadBack(store).findDifferences(objects, _ -> {})).hasSize(20)
                .allMatch(difference -> difference.what().contains("\"other\""));
    }

    @Test
    void anOverwrittenObjectIsSeen() throws Exception {
        store.put("even", "key-4", new byte[400]);

        assertThat(new ReadBack(store).findDifferences(objects, _ -> {})).singleElement()
                .matches(difference -> difference.object().key().equals("key-4"));
    }

    @Test
    void anObjectThatWasNeverPutIsSeen() throws Exception {
        store.put("odd", "stranger", new byte[1]);

        assertThat(new ReadBack(store).findDifferences(objects, _ -> {})).containsExactly(new Difference(
                new ObjectName("odd", "stranger"), Kind.CHANGED, "it is listed, but was never uploaded"));
    }

    private static byte[] spoilt(byte[] bytes) {
        byte[] other = bytes.clone();
        if (other.length > 0) {
            other[other.length / 2]++;
        }
        return other;
    }
}
