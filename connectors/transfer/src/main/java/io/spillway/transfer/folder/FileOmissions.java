package io.spillway.transfer.folder;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Transfer;

/** Reports what a file has and its object will lack. As an item, it is a folder that gets no object. */
record FileOmissions(FolderWalk.Entry.Found entry) implements Transfer.Item {
    private static final Set<String> ACLS = Set.of("system.posix_acl_access", "system.posix_acl_default",
            "system.nfs4_acl",
            "system.nfs4_dacl", "system.nfs4_sacl", "system.cifs_acl", "system.richacl", "security.NTACL");
    /** Every file has this label where SELinux runs, and the destination's policy assigns its own. */
    private static final String SELINUX = "security.selinux";

    @Override
    public String name() {
        return entry.name();
    }

    @Override
    public void plan(Tally tally) {
        try {
            if (entry.status().type() != FileStatus.FOLDER && entry.status().links() > 1) {
                tally.report(Kind.HARD_LINK, name(), "one of " + entry.status().links() + " names");
            }
            List<String> names = Posix.attributeNames(entry.path());
            if (names.isEmpty()) {
                return;
            }
            names.stream().filter(attribute -> !attribute.equals(SELINUX))
                    .collect(Collectors.groupingBy(
                            attribute -> ACLS.contains(attribute) ? Kind.ACL : Kind.EXTENDED_ATTRIBUTES, TreeMap::new,
                            Collectors.joining(", ")))
                    .forEach((kind, attributes) -> tally.report(kind, name(), attributes));
        } catch (NoSuchFileException _) {
            // The file was deleted, so there is nothing to report.
        } catch (IOException e) {
            tally.report(Kind.WITHHELD, name(), "ACL and extended attributes: " + Posix.reason(e));
        }
    }

    @Override
    public void copy(Tally tally) {
        plan(tally);
    }

    @Override
    public void compare(Tally tally) {}
}
