package io.spillway.cluster.api.account;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;

/** Splits the text of a credentials file into profiles. No message repeats any of the text. */
final class CredentialsSyntax {
    private static final Pattern SECTION = Pattern.compile("\\[\\s*(?:profile\\s+)?([^\\]]*).*");
    private static final Pattern LINE = Pattern
            .compile("(?i)(?:(?:export|set|declare -x)\\s+|\\$env:)?(\\w[\\w .-]*+)\\s*[=:](.*)");
    private static final Pattern QUOTED = Pattern
            .compile("(?:\"([^\"]*)\"|'([^']*)'|\u201c([^\u201d]*)\u201d)\\s*(?:[#;].*)?");
    private static final Pattern CELL = Pattern.compile("\\G\\s*+(?:\"((?:[^\"]|\"\")*+)\"|([^,;]*+))[,;]");
    private static final Pattern CSV_HEAD = Pattern.compile("(?i)(?=.*key)[\\w \"]++[,;][\\w \",;-]++");
    private static final int MAX_DEPTH = 8;

    /**
     * The fields of one profile.
     *
     * @param name empty for fields before the first section
     * @param remedy the advice for a missing field, with a placeholder for its name
     */
    record Profile(String name, Map<String, String> fields, String remedy) {
        Profile(String name, String remedy) {
            this(name, new LinkedHashMap<>(), remedy);
        }
    }

    private CredentialsSyntax() {}

    static List<Profile> parseProfiles(String content, String subject) throws CredentialsException {
        String text = content.replace("\ufeff", "").replace('\u00a0', ' ').strip();
        List<String> lines = text.lines().map(String::strip).filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
        if (String.join("", lines).matches("(?s)(\\[\\s*)?\\{.*")) {
            return parseJson(text, subject);
        }
        // A spreadsheet saves UTF-16 with tabs between the cells.
        List<String> rows = lines.isEmpty() || lines.getFirst().matches(".*[,;].*")
                ? lines
                : lines.stream().map(line -> line.replace('\t', ',')).toList();
        return !rows.isEmpty() && CSV_HEAD.matcher(rows.getFirst()).matches() ? parseCsv(rows) : parseIni(lines);
    }

    /** Parses INI lines, the assignments of a shell script, and the NAME: VALUE lines that a console shows. */
    private static List<Profile> parseIni(List<String> lines) {
        String remedy = "add the line %s = ...";
        List<Profile> profiles = new ArrayList<>(List.of(new Profile("", remedy)));
        if (!lines.isEmpty() && lines.stream().limit(lines.size() - 1L).allMatch(line -> line.endsWith(";"))) {
            // It may be a value without a name, such as a connection string, which manuals break after each semicolon.
            profiles.getFirst().fields().put("", stripQuotesAndComment(String.join("", lines)));
        }
        for (String line : lines) {
            Matcher section = SECTION.matcher(line);
            Matcher field = LINE.matcher(line.replaceFirst("(?i)^set\\s+\"(.*)\"$", "$1")
                    // BlobFuse 1 separates a name from its value by a blank.
                    .replaceFirst("^(accountName|accountKey|sasToken|blobEndpoint)\\s++(?![=:])", "$1="));
            if (section.matches()) {
                profiles.add(new Profile(section.group(1).strip(), remedy));
            } else if (field.matches()) {
                String name = field.group(1).strip();
                String value = field.group(2).strip();
                // People choose a proxy password themselves, so it may contain quotes and " #".
                profiles.getLast().fields().put(name, name.equals("proxy_password")
                        ? value
                        : stripQuotesAndComment(value));
            }
        }
        return profiles;
    }

    private static String stripQuotesAndComment(String value) {
        Matcher quoted = QUOTED.matcher(value);
        return quoted.matches()
                ? quoted.replaceFirst("$1$2$3")
                : value.replaceFirst("(\\s[#;]|^[#;]\\s).*", "").strip();
    }

    /** Each row is a profile, named after its user or else its number. */
    private static List<Profile> parseCsv(List<String> lines) {
        List<String> columns = splitCells(lines.getFirst());
        List<Profile> profiles = new ArrayList<>();
        for (int row = 1; row < lines.size(); row++) {
            List<String> cells = splitCells(lines.get(row));
            Profile profile = new Profile(
                    columns.getFirst().equalsIgnoreCase("User name") && !cells.isEmpty()
                            ? cells.getFirst()
                            : Integer.toString(row),
                    "a console fills the column \"%s\" only for a new key, so create one and download its CSV file");
            for (int i = 0; i < Math.min(columns.size(), cells.size()); i++) {
                profile.fields().put(columns.get(i), cells.get(i));
            }
            profiles.add(profile);
        }
        return profiles;
    }

    private static List<String> splitCells(String line) {
        return CELL.matcher(line + ",").results()
                .map(cell -> cell.group(1) == null ? cell.group(2).strip() : cell.group(1).replace("\"\"", "\""))
                .toList();
    }

    /** Each object is a profile, named after the field that holds it or else its number in a list. */
    private static List<Profile> parseJson(String text, String subject) throws CredentialsException {
        List<Profile> profiles = new ArrayList<>();
        Deque<Profile> open = new ArrayDeque<>();
        try (JsonParser json = JsonFactory.builder()
                .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_YAML_COMMENTS)
                .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build()).build()
                .createParser(text)) {
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                if (token == JsonToken.START_OBJECT) {
                    open.push(new Profile(
                            Objects.requireNonNullElse(json.currentName(), Integer.toString(profiles.size() + 1)),
                            "add the field \"%s\", or create a new key and save its JSON"));
                    profiles.add(open.element());
                } else if (token == JsonToken.END_OBJECT) {
                    open.pop();
                } else if (token == JsonToken.VALUE_STRING && json.getParsingContext().inObject()) {
                    open.element().fields().put(json.currentName(), json.getText());
                }
            }
            return profiles;
        } catch (IOException e) {
            throw new CredentialsException(subject + " is not valid JSON"
                    + (e instanceof JsonProcessingException syntax && syntax.getLocation() != null
                            ? " in line " + syntax.getLocation().getLineNr()
                            : "")
                    + "; check its quotes, commas and braces");
        }
    }
}
