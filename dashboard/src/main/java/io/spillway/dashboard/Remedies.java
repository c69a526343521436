package io.spillway.dashboard;

import java.util.List;
import java.util.regex.Pattern;

/** Rewords the API's advice about command-line options for the dashboard's forms. Whole commands stay as they are. */
public final class Remedies {
    private static final List<Wording> WORDINGS = List.of(
            new Wording("add it with --allow-private", "add it with \"Allow a private or loopback address\" selected"),
            new Wording("with (--target \\S+ )+or permanently with: spillway target prices set",
                    "under \"Enter prices\""),
            new Wording("add --ca FILE to target add", "enter its certificate under \"Proxy and private CA\""),
            new Wording("pass its receipt with --rehearsal", "enter its receipt"),
            new Wording("--idle 0s", "an idle time of 0s"),
            new Wording("with --source-ca", "under \"Private CA\""),
            new Wording("--retain-from-mtime", "the option \"Count default retention from the modification time\""),
            new Wording("add --all-folders", "select \"Keep attributes of all folders\""),
            new Wording("with --region", "under \"Region\""),
            new Wording("; (add|write) --region", "; enter the region"),
            new Wording("\\b(check|correct|and) --(endpoint|path)", "$1 the $2"),
            new Wording("\\b(a|another) --(prefix|class)", "$1 $2"),
            new Wording("repeat the command with valid --credentials", "try again with valid credentials"));

    private record Wording(Pattern option, String field) {
        Wording(String option, String field) {
            this(Pattern.compile(option), field);
        }
    }

    private Remedies() {}

    public static String forPage(String message) {
        String text = message;
        for (Wording wording : WORDINGS) {
            text = wording.option().matcher(text).replaceAll(wording.field());
        }
        return text;
    }
}
