package io.spillway.dashboard;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Rewords the API's advice about command-line options for the dashboard's forms. Whole commands stay as they are. */
public final class Remedies {
    static final List<Wording> WORDINGS = List.of(
            new Wording("add it with --allow-private", "add it with \"Allow a private or loopback address\" selected"),
            new Wording("(?<=give them )with .+, or permanently with: spillway target prices set",
                    "under \"Enter prices\""),
            new Wording("add --ca FILE to target add", "enter its certificate under \"Proxy and private CA\""),
            new Wording("pass its receipt with --rehearsal", "enter its receipt"),
            new Wording("change it with PutPublicAccessBlock", "change it under \"Public access block\""),
            new Wording("--idle 0s", "an idle time of 0s"),
            new Wording("with --source-ca", "under \"Private CA\""),
            new Wording("--retain-from-mtime", "the option \"Count default retention from the modification time\""),
            new Wording("add --all-folders", "select \"Keep attributes of all folders\""),
            new Wording("with --region", "under \"Region\""),
            new Wording("; (add|write) --region", "; enter the region"),
            new Wording("\\b(check|correct|and) --(endpoint|path)", "$1 the $2"),
            new Wording("\\b(a|another) --(prefix|class)", "$1 $2"),
            new Wording("repeat the command with valid --credentials", "try again with valid credentials"),
            new Wording("repeat the command with", "repeat it with"),
            new Wording("add --force", "select the check box"),
            new Wording("--force (gives|skips)", "the check box $1"),
            new Wording(
                    "(?<!\\S)\\S+ (\"[^\"]*\" is not a bucket pattern; [^;]+); for several, give \\S+ several times",
                    "$1"),
            new Wording("name one as BUCKET/KEY", "enter its key"),
            new Wording("--credentials FILE", "credentials"),
            new Wording("--include-snapshots copies them", "only the command line can copy them"),
            new Wording("--elsewhere puts them here", "only the command line can put them here"));

    /** The controls that stand for options. */
    static final Map<String, String> CONTROLS = """
            account = Account
            all = Also return missing files
            all-folders = Keep attributes of all folders
            allow-private = Allow a private or loopback address
            bucket = Bucket
            buckets = Buckets to replicate
            ca = CA certificates
            checksum = Compare checksums
            class = Storage class
            credentials = Credentials
            endpoint = Endpoint
            every = Repeat every
            exclude = Exclude
            grace = Grace period
            idle = Idle time
            into = New bucket
            keep-folder-mode = Leave the folder's permissions as they are
            memory = Memory limit
            opaque-etags = Opaque ETags
            overwrite = Overwrite newer data
            path = Folder
            prefix = Prefix
            proxy = HTTP proxy
            region = Region
            role = IAM role
            source-ca = Private CA
            storage-policy = Storage policy
            timeout = Timeout
            """.lines().map(line -> line.split(" = ", 2))
            .collect(Collectors.toMap(sides -> sides[0], sides -> sides[1]));
    /** Matches a whole command or a quoted text, which both stay, or else an option. */
    private static final Pattern OPTION = Pattern
            .compile("\\b(?:spillway|az|aws) [a-z][^;\\n]*|\"[^\"]*\"|(?<![^ (])--([a-z-]+)(?![^ ,;:.)])");

    record Wording(Pattern option, String field) {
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
        return OPTION.matcher(text).replaceAll(found -> Matcher.quoteReplacement(
                CONTROLS.containsKey(found.group(1)) ? '"' + CONTROLS.get(found.group(1)) + '"' : found.group()));
    }
}
