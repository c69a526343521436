package io.spillway.share.smb;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.transfer.TransferException.Refused;
import org.jspecify.annotations.Nullable;

/** An account on a file server. No message repeats any of its values. */
public record SmbCredentials(String username, String password, String domain) {
    private static final int MAX_LENGTH = 1024;
    private static final Pattern LINE = Pattern.compile("(?i)\\s*(user|pass|dom|workgroup)(?:name|word|ain)?( *)=(.*)");
    private static final Pattern QUALIFIED_NAME = Pattern.compile("([^\\\\/]+)[\\\\/](.+)");

    /** Reads the fields {@code username}, {@code password} and {@code domain}. The name may be DOMAIN\USER. */
    public static SmbCredentials of(Map<String, ? extends @Nullable String> fields) throws Refused {
        String username = Objects.requireNonNullElse(fields.get("username"), "");
        String password = Objects.requireNonNullElse(fields.get("password"), "");
        String domain = Objects.requireNonNullElse(fields.get("domain"), "");
        if (username.isEmpty() || password.isEmpty() || (username + password + domain).length() > MAX_LENGTH) {
            throw new Refused("the credentials need a username and a password, of at most " + MAX_LENGTH
                    + " characters together; in a file, write the lines username=NAME and password=SECRET");
        }
        Matcher qualified = QUALIFIED_NAME.matcher(username);
        return qualified.matches()
                ? new SmbCredentials(qualified.group(2), password, qualified.group(1))
                : new SmbCredentials(username, password, domain);
    }

    /**
     * Parses a credentials file of smbclient or mount.cifs. A password is the rest of its line. Spaces before it are
     * dropped only if the equals sign follows a space too, as in smbclient's manual.
     */
    public static SmbCredentials parse(String text) throws Refused {
        Map<String, String> fields = new HashMap<>();
        text.lines().map(LINE::matcher).filter(Matcher::matches).forEach(line -> {
            String value = line.group(3);
            switch (line.group(1).toLowerCase(Locale.ROOT)) {
                case "user" -> fields.put("username", value.strip());
                case "pass" -> fields.put("password", line.group(2).isEmpty() ? value : value.stripLeading());
                default -> fields.put("domain", value.strip());
            }
        });
        return of(fields);
    }

    public Map<String, String> toFields() {
        return Map.of("username", username, "password", password, "domain", domain);
    }

    @Override
    public String toString() {
        return "the credentials of a file server";
    }
}
