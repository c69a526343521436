package io.spillway.appliance.command;

import java.io.PrintWriter;
import java.time.Duration;

import io.spillway.admin.ActivityAnswer;
import io.spillway.appliance.transfer.ActivityAnswers;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.Progress;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.line.meter.TransferId;
import io.spillway.line.meter.TransferMeter;
import io.spillway.line.meter.TransferMeters;
import io.spillway.line.meter.Work;
import io.spillway.tier.restore.Restore;

/** Shows the progress of a restore, which runs on the thread that creates this. */
final class RestoreWatch implements Restore.Progress, AutoCloseable {
    private static final Duration REFRESH_INTERVAL = Duration.ofMillis(500);

    private final Progress progress;
    private final TransferMeter meter;
    private final Work work;
    private final PeriodicTask displayTask = PeriodicTask.of("restore-progress", REFRESH_INTERVAL, this::show);
    private volatile String step = "reading the target";

    RestoreWatch(String target, PrintWriter err) {
        progress = new Progress(err);
        meter = TransferMeters.NODE.of(new TransferId(TransferId.Kind.RESTORE, target, ""));
        work = meter.begin(Work.Point.DOWNLOAD);
        displayTask.start();
    }

    @Override
    public void onFetch(int bucket, int of) {
        step = "fetching bucket %,d of %,d".formatted(bucket, of);
    }

    private void show() {
        ActivityAnswer now = ActivityAnswers.of(meter.read());
        progress.update(now.secondsLeft() == null ? step : step + "\n" + now.progress());
    }

    String summary() {
        return Paragraph.of(ActivityAnswers.of(meter.read()).summary());
    }

    @Override
    public void close() {
        displayTask.drain(REFRESH_INTERVAL);
        work.close();
        progress.close();
    }
}
