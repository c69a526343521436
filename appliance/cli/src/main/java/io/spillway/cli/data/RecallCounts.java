package io.spillway.cli.data;

import io.spillway.admin.AdminClient;
import io.spillway.admin.RecallJobAnswer;

/** The deprecated fields {@code local}, {@code planned} and {@code busy} of {@code recall --prefix --json}. */
public final class RecallCounts {
    private RecallCounts() {}

    /** Returns the job as JSON, with these fields added. */
    public static String addTo(RecallJobAnswer job) {
        return "{\"local\":" + (job.objects() - job.left() + job.staying()) + ",\"planned\":" + job.left()
                + ",\"busy\":0," + AdminClient.write(job).substring(1);
    }
}
