package io.spillway.transfer.folder;

import java.util.Optional;

import io.spillway.cluster.api.object.ImportedAttributes;
import io.spillway.cluster.api.object.ObjectStat;

/**
 * A file's change time reveals a writer that restores size and modification time. Other events move it too, so it only
 * calls for a comparison of the contents. {@code docs/internals/formats/file-attributes.md} describes its record.
 */
public final class ChangeTimes {
    private ChangeTimes() {}

    static boolean appliesTo(FileStatus file) {
        return file.length() > 0;
    }

    /** Two files can have one change time, and the rename of a folder can put one in the place of the other. */
    static String format(FileStatus file) {
        return TimeNotation.formatSeconds(file.changed()) + ":" + Long.toUnsignedString(file.inode());
    }

    /** Returns the record of a comparison. Unless the service is root or the owner, its read has moved the access time. */
    static String format(FileStatus before, FileStatus after) {
        return after.accessed().equals(before.accessed())
                ? format(before)
                : String.join(" ", format(before), TimeNotation.formatSeconds(after.accessed()),
                        TimeNotation.formatSeconds(before.accessed()));
    }

    private static Optional<String> recordOf(ObjectStat object) {
        return object.attributes().system(ImportedAttributes.CHANGE_TIME);
    }

    static boolean isRecorded(FileStatus file, ObjectStat object) {
        String recorded = recordOf(object).orElse("");
        String now = format(file);
        return recorded.equals(now) || recorded.startsWith(now + " ");
    }

    /** An object of an earlier release, or of another tool, has only the time at which it was written. */
    static boolean hasMoved(FileStatus file, ObjectStat object) {
        return appliesTo(file) && recordOf(object).map(_ -> !isRecorded(file, object))
                .orElseGet(() -> file.changed().isAfter(object.version().writtenAt()));
    }

    /** Returns the status with its former access time, if the last read was a comparison of the contents. */
    public static FileStatus beforeOwnRead(FileStatus file, ObjectStat object) {
        return recordOf(object).filter(text -> text.indexOf(' ') >= 0).map(text -> text.split(" ", -1))
                .filter(words -> words.length == 3 && words[1].equals(TimeNotation.formatSeconds(file.accessed())))
                .flatMap(words -> TimeNotation.parseUsual(words[2])).map(file::withAccessTime).orElse(file);
    }
}
