package io.spillway.share.survey;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;

import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.ReadEvidence;

/** Looks for signs that a share's access times do not show what people use. It is not thread-safe. */
final class AccessTimeCheck {

    private static final long DAY_SECONDS = Duration.ofDays(1).toSeconds();
    /** A read this soon after a change belongs to the writing of the file. */
    private static final long SETTLING_SECONDS = 60;
    private static final int OLD_DAYS = 30;
    /** A scan or a migration of a large share takes up to a week. People do not read most old files in that time. */
    private static final int SCAN_DAYS = 7;
    private static final int SCAN_PERCENT = 80;
    private static final int MIN_FILES_OF_SCAN = 20;

    private final long now;
    /** Counts the old files by the days since their last read, as far back as the longest threshold. */
    private final long[] readsByDaysAgo = new long[ShareSurvey.THRESHOLD_DAYS.getLast() + 1];
    private long oldFiles;
    private final ReadEvidence evidence;

    AccessTimeCheck(Instant now) {
        this.now = now.getEpochSecond();
        this.evidence = new ReadEvidence(now);
    }

    void add(FileStatus file) {
        long read = file.accessed().getEpochSecond();
        long written = file.modified().getEpochSecond();
        boolean wasRead = read > written + SETTLING_SECONDS;
        evidence.add(file);
        if (now - written > OLD_DAYS * DAY_SECONDS) {
            oldFiles++;
            long daysAgo = Math.max(0, now - read) / DAY_SECONDS;
            if (wasRead && daysAgo < readsByDaysAgo.length) {
                readsByDaysAgo[(int) daysAgo]++;
            }
        }
    }

    Optional<String> findProblem(SurveyedTree share) {
        for (int day = 0; oldFiles >= MIN_FILES_OF_SCAN && day + SCAN_DAYS <= readsByDaysAgo.length; day++) {
            long percent = 100 * Arrays.stream(readsByDaysAgo, day, day + SCAN_DAYS).sum() / oldFiles;
            if (percent >= SCAN_PERCENT) {
                return Optional.of(percent + "% of the files older than a month were last read in the same week,"
                        + " probably by a backup, a virus scan or a migration, so cold files look warm."
                        + " Survey again, ignoring access times.");
            }
        }
        return share.findDisabledAccessTimes().or(evidence::findDoubt);
    }
}
