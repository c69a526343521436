package io.spillway.replication;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Test;

import static io.spillway.replication.SiteOnDisk.awaitEqual;
import static org.assertj.core.api.Assertions.assertThat;

/** Objects whose metachunks travel in several pieces. */
class ObjectUploaderTest extends TwoSites {
    private static final int METACHUNK = 3 << 20;
    /** Three metachunks: of three pieces, of three, and of two. */
    private static final byte[] LARGE = bytes(2 * METACHUNK + (3 << 19), 1);

    @Override
    SiteOnDisk site(String name) throws Exception {
        return new SiteOnDisk(folder.resolve(name), METACHUNK);
    }

    @Test
    void aTransferThatBrokeOffGoesOnAtItsMetachunk() throws Exception {
        AtomicInteger pieces = new AtomicInteger();
        b.fail((call, bytes) -> {
            if (bytes.length > 1 << 19 && pieces.incrementAndGet() == 5) {
                throw new IOException("lost on its way");
            }
            return call.run();
        });
        a.create(BUCKET);
        a.put(BUCKET, "large", LARGE);
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        assertThat(pieces).as("five, and all but the first metachunk's three again").hasValue(5 + 5);
    }

    /** Then what it says is the answer when the other site asks. */
    @Test
    void aSiteThatCannotCallSendsThemToo() throws Exception {
        a.create(BUCKET);
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        b.pair().promote(false);
        b.put(BUCKET, "large", LARGE);
        awaitEqual(b, a, BUCKET);
    }
}
