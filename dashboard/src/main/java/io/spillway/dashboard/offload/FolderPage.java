package io.spillway.dashboard.offload;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import gg.jte.generated.precompiled.offload.JtefolderPageGenerated;
import gg.jte.html.OwaspHtmlTemplateOutput;
import gg.jte.output.StringOutput;

/**
 * The page that the link of a note opens. It is no part of the dashboard, and loads nothing else.
 *
 * @param folder the folder's own name, without its path
 * @param progress present while files are on their way, and the page reloads itself
 * @param hidesFiles whether the folder has further freed files, which not all its users may see
 * @param next the query of the following page of files
 */
public record FolderPage(String folder, Optional<String> problem, Optional<String> progress, List<File> files,
        boolean hidesFiles,
        Optional<String> next, Optional<String> helpdesk) {
    /** @param id what the file's button sends */
    public record File(String name, String id, long size, Optional<Instant> modified) {}

    public String render() {
        var out = new StringOutput();
        JtefolderPageGenerated.render(new OwaspHtmlTemplateOutput(out), null, this);
        return out.toString();
    }

    /** Makes characters visible that would hide or reorder a part of a name. */
    public static String visible(String name) {
        return name.replaceAll("[\\p{Cc}\\u202A-\\u202E\\u2066-\\u2069]", "\uFFFD");
    }
}
