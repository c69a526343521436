package io.spillway.share.smb;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.transfer.TransferException.Refused;

/**
 * A folder on a file server, written {@code smb://SERVER[:PORT]/SHARE[/PATH]}. Nothing in it is percent-encoded.
 *
 * @param server in lower case; an IPv6 address has its brackets
 * @param share in lower case
 * @param path relative to the share, without a slash at either end
 */
public record SmbAddress(String server, int port, String share, String path) {
    public static final int DEFAULT_PORT = 445;
    private static final String SCHEME = "smb://";
    private static final Pattern FORM = Pattern
            .compile("(?i)smb://([a-z0-9._-]{1,253}|\\[[0-9a-f:.]{2,45}])(?::([1-9]\\d{0,4}))?/+([^/].*)");
    /** A colon would name a stream, and a backslash another folder. */
    private static final String ILLEGAL_CHARACTERS = "\\:*?\"<>|";

    public static boolean isAddress(String text) {
        return text.regionMatches(/* ignoreCase= */ true, 0, SCHEME, 0, SCHEME.length());
    }

    /** No message repeats the text, which may hold a password. */
    public static SmbAddress parse(String text) throws Refused {
        Matcher parts = FORM.matcher(text);
        if (parts.matches()) {
            int port = parts.group(2) == null ? DEFAULT_PORT : Integer.parseInt(parts.group(2));
            List<String> segments = Stream.of(parts.group(3).split("/", -1)).filter(name -> !name.isEmpty()).toList();
            if (port <= Character.MAX_VALUE && segments.stream().allMatch(SmbAddress::isLegalName)) {
                return new SmbAddress(parts.group(1).toLowerCase(Locale.ROOT), port,
                        segments.getFirst().toLowerCase(Locale.ROOT),
                        String.join("/", segments.subList(1, segments.size())));
            }
        }
        throw new Refused("the address is not of the form smb://SERVER[:PORT]/SHARE[/FOLDER]; a user name and a"
                + " password belong in the file of --credentials");
    }

    static boolean isLegalName(String segment) {
        for (int i = 0; i < segment.length(); i++) {
            char each = segment.charAt(i);
            if (each < ' ' || each == 0x7F || ILLEGAL_CHARACTERS.indexOf(each) >= 0) {
                return false;
            }
        }
        return !segment.isEmpty() && !segment.equals(".") && !segment.equals("..");
    }

    @Override
    public String toString() {
        return SCHEME + server + (port == DEFAULT_PORT ? "" : ":" + port) + "/" + share
                + (path.isEmpty() ? "" : "/" + path);
    }
}
