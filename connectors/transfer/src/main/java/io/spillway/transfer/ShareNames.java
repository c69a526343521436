package io.spillway.transfer;

import java.util.Set;
import java.util.regex.Pattern;

/** The names on a share that are not its users' files. Each method takes one segment of a path. */
public final class ShareNames {
    /** The folder in which freed files wait for their deletion. */
    public static final String QUARANTINE = ".spillway-quarantine";
    /** The start of the name of the folder in which a running export indexes its hard links. */
    public static final String LINK_INDEX_PREFIX = ".spillway-links-";
    /** The start of the name of a file on an SMB server that is still being written. */
    public static final String DRAFT_PREFIX = "spillway-draft-";
    /** The file that tells the users of a folder which files were freed. */
    public static final String NOTE = "ARCHIVED-BY-SPILLWAY.txt";
    /** These are the names of NetApp, Isilon, Snapper, CephFS, ZFS, Synology and QNAP. */
    private static final Set<String> SNAPSHOT_FOLDERS = Set.of(".snapshot", "~snapshot", ".snapshots", ".snap", ".zfs",
            "#snapshot", "@Recently-Snapshot");

    /**
     * These are the recycle bins of Windows, macOS, Linux desktops, Samba, Unraid, Synology, QNAP, Buffalo and Netatalk,
     * and the folders in which Windows keeps shadow copies and the conflicts of DFS replication.
     */
    private static final Pattern RECYCLE_BINS = Pattern.compile("\\$recycle\\.bin|recycler|\\.trash(es|-\\d+)?"
            + "|\\.recycle(\\.bin)?|[#@]recycle|trashbox|network trash folder|system volume information|dfsrprivate",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern DRAFT = Pattern.compile(DRAFT_PREFIX + "[0-9a-f-]{36}");

    private ShareNames() {}

    public static boolean isSnapshotOrRecycleBin(String segment) {
        return SNAPSHOT_FOLDERS.contains(segment) || RECYCLE_BINS.matcher(segment).matches();
    }

    /** Whether a file system or a NAS makes an entry of this name by itself, so that it also exists without a share. */
    public static boolean isMadeByTheSystem(String segment) {
        return segment.equals("lost+found") || isSnapshotOrRecycleBin(segment);
    }

    public static boolean isWrittenBySpillway(String segment) {
        return segment.equals(QUARANTINE) || segment.equals(NOTE) || segment.startsWith(LINK_INDEX_PREFIX)
                || (segment.startsWith(DRAFT_PREFIX) && DRAFT.matcher(segment).matches());
    }
}
