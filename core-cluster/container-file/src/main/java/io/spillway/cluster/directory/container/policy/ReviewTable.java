package io.spillway.cluster.directory.container.policy;

import java.sql.SQLException;
import java.time.Instant;
import java.util.List;

import io.spillway.cluster.api.transition.Candidates.Review;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;

/** The evaluation checkpoints of the bucket's policy and of its lifecycle configuration. */
public final class ReviewTable {
    private ReviewTable() {}

    static List<Review> all(Database file) {
        return file.queryAll("SELECT policy, number, instant, time, whole, crc FROM review", ReviewTable::read);
    }

    private static Review read(Row row) throws SQLException {
        row.startChecksum();
        Review review = new Review(row.text(1), row.number(2), Instant.ofEpochMilli(row.number(3)),
                Instant.ofEpochMilli(row.number(4)), Instant.ofEpochMilli(row.number(5)));
        row.verifyChecksum("review", 6);
        return review;
    }

    public static Outcome store(Transaction tx, Review review) {
        tx.file().update("DELETE FROM review WHERE policy=?1 OR time<(SELECT max(time) FROM review WHERE policy<>?1)",
                review.policy());
        tx.file().updateChecked("INSERT INTO review VALUES (?,?,?,?,?,?)", review.policy(), review.version(),
                review.instant().toEpochMilli(), review.time().toEpochMilli(), review.whole().toEpochMilli());
        return new Outcome.Done();
    }

    public static void clear(Database file) {
        file.update("DELETE FROM review");
    }
}
