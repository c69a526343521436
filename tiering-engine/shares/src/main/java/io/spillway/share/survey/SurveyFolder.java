package io.spillway.share.survey;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

import io.spillway.share.smb.SmbTree;
import io.spillway.share.survey.FolderReader.Entry;
import io.spillway.transfer.folder.FileNames;

/** An open folder of a survey. One thread lists it, and many examine its entries. */
interface SurveyFolder extends Closeable {
    interface Page {
        /** Returns whether the listing should continue. */
        boolean accept(List<byte[]> names);
    }

    /** Lists the names, which may include "." and "..". */
    void list(Page page) throws IOException;

    /** @param name the entry's path below the share */
    Entry examine(byte[] segment, String name) throws IOException;

    SurveyFolder enter(byte[] segment, String prefix) throws IOException;

    /** A folder of this machine, used through its descriptor. */
    record Local(Supplier<FolderReader> readers, int descriptor) implements SurveyFolder {
        @Override
        public void list(Page page) throws IOException {
            List<byte[]> names = readers.get().readNames(descriptor);
            while (!names.isEmpty() && page.accept(names)) {
                names = readers.get().readNames(descriptor);
            }
        }

        @Override
        public Entry examine(byte[] segment, String name) throws IOException {
            return readers.get().examine(descriptor, segment, name);
        }

        @Override
        public SurveyFolder enter(byte[] segment, String prefix) throws IOException {
            return new Local(readers, readers.get().open(descriptor, segment));
        }

        @Override
        public void close() throws IOException {
            readers.get().close(descriptor);
        }
    }

    /** A folder on an SMB server. */
    record Remote(SmbTree tree, String prefix) implements SurveyFolder {
        /** Each name takes several round trips, so even a small folder is shared among the threads. */
        private static final int PAGE_NAMES = 32;

        @Override
        public void list(Page page) throws IOException {
            List<byte[]> names = new ArrayList<>();
            tree.list(prefix, segment -> {
                names.add(FileNames.unescape(segment));
                if (names.size() < PAGE_NAMES) {
                    return true;
                }
                List<byte[]> full = List.copyOf(names);
                names.clear();
                return page.accept(full);
            });
            boolean _ = page.accept(names);
        }

        @Override
        public Entry examine(byte[] segment, String name) throws IOException {
            SmbTree.Examined found = tree.examine(name);
            return new Entry(name, found.status(), found.allocatedBytes());
        }

        @Override
        public SurveyFolder enter(byte[] segment, String below) {
            return new Remote(tree, below);
        }

        @Override
        public void close() {}
    }
}
