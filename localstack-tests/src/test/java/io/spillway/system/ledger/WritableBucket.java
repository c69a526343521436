package io.spillway.system.ledger;

import java.util.List;

/** A bucket as {@link Writers} use it. A call that returns was acknowledged. */
public interface WritableBucket {
    void put(String key, byte[] body) throws Exception;

    void putInParts(String key, List<byte[]> parts) throws Exception;

    void delete(String key) throws Exception;
}
