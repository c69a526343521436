package io.spillway.transfer.folder;

import java.util.Optional;

import io.spillway.cluster.api.object.ImportedAttributes;
import io.spillway.cluster.api.object.ObjectStat;

/**
 * A file's change time reveals a writer that restores size and modification time. Other events move it too, so it only
 * calls for a comparison of the contents.
 */
final class ChangeTimes {
    private ChangeTimes() {}

    static boolean appliesTo(FileStatus file) {
        return file.length() > 0;
    }

    static String format(FileStatus file) {
        return TimeNotation.formatSeconds(file.changed());
    }

    static boolean isRecorded(FileStatus file, ObjectStat object) {
        return object.attributes().system(ImportedAttributes.CHANGE_TIME).equals(Optional.of(format(file)));
    }

    /** An object of an earlier release, or of another tool, has only the time at which it was written. */
    static boolean hasMoved(FileStatus file, ObjectStat object) {
        return appliesTo(file) && object.attributes().system(ImportedAttributes.CHANGE_TIME)
                .map(stored -> !stored.equals(format(file)))
                .orElseGet(() -> file.changed().isAfter(object.version().writtenAt()));
    }
}
