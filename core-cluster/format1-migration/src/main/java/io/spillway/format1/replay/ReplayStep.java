package io.spillway.format1.replay;

import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.directory.sqlite.Database;
import org.jspecify.annotations.Nullable;

import static io.spillway.format1.replay.CborTrees.decode;

/**
 * One operation while it is applied to a file.
 *
 * @param now the operation's time in milliseconds, never before that of an earlier one
 */
record ReplayStep(Database file, JsonNode command, long now) {
    /** The first release refused the operation; whatever it changed is rolled back. */
    static final class Refused extends RuntimeException {}

    void refuseUnless(boolean accepted) {
        if (!accepted) {
            throw new Refused();
        }
    }

    void update(String sql, @Nullable Object... values) {
        file.update(sql, values);
    }

    boolean exists(String sql, Object... values) {
        return file.queryFirst(sql, _ -> true, values).isPresent();
    }

    /** The first column of the first row; 0 without a row. */
    long queryLong(String sql, Object... values) {
        return file.queryFirst(sql, row -> row.number(1), values).orElse(0L);
    }

    Optional<JsonNode> queryTree(String sql, Object... values) {
        return file.queryFirst(sql, row -> decode(row.bytes(1)), values);
    }

    List<byte[]> queryBlobs(String sql, Object... values) {
        return file.queryAll(sql, row -> row.bytes(1), values);
    }

    /** Draws the next position of the container's change log. */
    long nextChange() {
        update("UPDATE container SET last_change=last_change+1");
        return queryLong("SELECT last_change FROM container");
    }

    static byte[] digest(String algorithm, List<byte[]> pieces) {
        MessageDigest digest = Digests.forAlgorithm(algorithm);
        pieces.forEach(digest::update);
        return digest.digest();
    }
}
