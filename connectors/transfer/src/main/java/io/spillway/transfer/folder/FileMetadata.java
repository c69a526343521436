package io.spillway.transfer.folder;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.net.URLConnection;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

import io.spillway.cluster.api.object.SortedPairs;

/**
 * Owner, group, mode and times of a file as an object's user metadata. It is written under the names of rclone and of
 * AWS DataSync, and read from those and from the names of s3fs, s3cmd and mc. A value that cannot be parsed counts as
 * absent.
 */
public record FileMetadata(Optional<Integer> mode, Optional<Integer> uid, Optional<Integer> gid,
        Optional<Instant> modified,
        Optional<Instant> accessed) {
    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,21}(\\.\\d{1,12})?");
    private static final Set<Integer> TYPES = Set.of(FileStatus.FILE, FileStatus.FOLDER, FileStatus.LINK);
    private static final int NANO_DIGITS = 9;
    private static final int MILLI_DIGITS = 3;
    private static final String LINK_TARGET = "link-target";
    /** Fits the user metadata in Base64. */
    private static final int MAX_LINK_TARGET_BYTES = 1024;

    public static Map<String, String> write(FileStatus file) {
        String mode = Integer.toOctalString(file.mode());
        String uid = Integer.toUnsignedString(file.uid());
        String gid = Integer.toUnsignedString(file.gid());
        return SortedPairs.of(new String[]{"atime", TimeNotation.formatIso(file.accessed()),
                "file-atime", TimeNotation.formatNanos(file.accessed()), "file-group", gid,
                "file-mtime", TimeNotation.formatNanos(file.modified()), "file-owner", uid, "file-permissions", mode,
                "gid", gid, "mode", mode, "mtime", TimeNotation.formatSeconds(file.modified()), "uid", uid});
    }

    /** Whether {@link #write} made this metadata of the file as it is now. It saves parsing for the usual object. */
    static boolean matchesFile(Map<String, String> metadata, FileStatus file) {
        return TimeNotation.formatSeconds(file.modified()).equals(metadata.get("mtime"))
                && Integer.toOctalString(file.mode()).equals(metadata.get("file-permissions"))
                && Integer.toUnsignedString(file.uid()).equals(metadata.get("file-owner"))
                && Integer.toUnsignedString(file.gid()).equals(metadata.get("file-group"));
    }

    /** Repeats a link's target if it fits, so that ls -l in a mount reads no object, which might be tiered. */
    public static Map<String, String> writeLinkTarget(byte[] target) {
        return target.length > MAX_LINK_TARGET_BYTES
                ? Map.of()
                : Map.of(LINK_TARGET, Base64.getEncoder().encodeToString(target));
    }

    public static Optional<byte[]> readLinkTarget(Map<String, String> metadata) {
        return parse(metadata, LINK_TARGET, Base64.getDecoder()::decode);
    }

    public static String contentType(String name, FileStatus file) {
        String type = switch (file.type()) {
            case FileStatus.FOLDER -> "application/x-directory";
            case FileStatus.FILE ->
                URLConnection.guessContentTypeFromName(name.substring(Math.max(0, name.lastIndexOf('.'))));
            default -> null;
        };
        return type == null ? "application/octet-stream" : type;
    }

    public static BigDecimal seconds(Instant time) {
        return BigDecimal.valueOf(time.getEpochSecond()).add(BigDecimal.valueOf(time.getNano(), NANO_DIGITS));
    }

    /** @param folder whether the key ends in a slash */
    public static FileMetadata read(Map<String, String> metadata, boolean folder) {
        Map<String, String> all = metadata.containsKey("mc-attrs") || metadata.containsKey("s3cmd-attrs")
                ? unpack(metadata)
                : metadata;
        return new FileMetadata(
                parse(all, "file-permissions", text -> Integer.parseUnsignedInt(text, 8))
                        .or(() -> folder ? s3fsFolderMode(all) : Optional.empty())
                        .or(() -> mode(all, 8, folder)).or(() -> mode(all, 10, folder)),
                id(all, "file-owner", "uid"), id(all, "file-group", "gid"), time(all, "mtime"), time(all, "atime"));
    }

    /** Adds the pairs that mc and s3cmd pack into one value. */
    private static Map<String, String> unpack(Map<String, String> metadata) {
        Map<String, String> all = new HashMap<>();
        for (String pair : (metadata.getOrDefault("mc-attrs", "") + "/" + metadata.getOrDefault("s3cmd-attrs", ""))
                .split("/", -1)) {
            int colon = pair.indexOf(':');
            if (colon > 0) {
                all.put(pair.substring(0, colon), pair.substring(colon + 1));
            }
        }
        all.putAll(metadata);
        return all;
    }

    /**
     * rclone writes the mode in octal, s3fs and s3cmd in decimal. Only the right base gives a type that fits the key.
     */
    private static Optional<Integer> mode(Map<String, String> all, int base, boolean folder) {
        return parse(all, "mode", text -> Integer.parseUnsignedInt(text, base))
                .filter(mode -> TYPES.contains(mode & ~07777)
                        && ((mode & FileStatus.TYPE) == FileStatus.FOLDER) == folder
                        || base == 8 && (mode & ~07777) == 0);
    }

    /**
     * The mkdir of s3fs stores decimal permissions without a type, such as 493. They are told from octal ones by the
     * owner's rwx, except for 500, which is likelier r-x------.
     */
    private static Optional<Integer> s3fsFolderMode(Map<String, String> all) {
        return parse(all, "mode", Integer::parseUnsignedInt).filter(mode -> (mode & ~07077) == 0700
                && !all.getOrDefault("mode", "").matches("0.*|[1-7]?500|[1-7]?7[0-7]{2}|[1-7]55[05]"));
    }

    private static Optional<Integer> id(Map<String, String> all, String name, String other) {
        return parse(all, name, Integer::parseUnsignedInt).or(() -> parse(all, other, Integer::parseUnsignedInt));
    }

    /** rclone's name comes first: {@code rclone touch} updates only that one. */
    public static Optional<Instant> time(Map<String, String> all, String name) {
        return parse(all, name,
                FileMetadata::instant)
                .or(() -> parse(all, "file-" + name, text -> text.endsWith("ns")
                        ? instant(text.substring(0, text.length() - 2), NANO_DIGITS)
                        : instant(text, MILLI_DIGITS)));
    }

    private static Instant instant(String text) {
        Optional<Instant> usual = TimeNotation.parseUsual(text);
        if (usual.isPresent()) {
            return usual.get();
        }
        // mc writes a count of nanoseconds behind a '#'.
        int hash = text.indexOf('#');
        if (hash > 0) {
            return Instant.ofEpochSecond(Long.parseLong(text.substring(0, hash)),
                    Long.parseLong(text.substring(hash + 1)));
        }
        return NUMBER.matcher(text).matches() ? instant(text, 0) : OffsetDateTime.parse(text).toInstant();
    }

    private static Instant instant(String number, int fractionDigits) {
        if (!NUMBER.matcher(number).matches()) {
            throw new NumberFormatException(number);
        }
        BigDecimal seconds = new BigDecimal(number).movePointLeft(fractionDigits);
        BigDecimal whole = seconds.setScale(0, RoundingMode.FLOOR);
        return Instant.ofEpochSecond(whole.longValueExact(),
                seconds.subtract(whole).movePointRight(NANO_DIGITS).longValue());
    }

    private static <T> Optional<T> parse(Map<String, String> all, String name, Function<String, T> parser) {
        try {
            return Optional.ofNullable(all.get(name)).map(parser);
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException _) {
            return Optional.empty();
        }
    }

    public boolean isLink() {
        return mode.filter(bits -> (bits & FileStatus.TYPE) == FileStatus.LINK).isPresent();
    }

    /** The first attribute in which a file differs. The access time does not count, since every reader changes it. */
    Optional<String> difference(FileStatus file) {
        if (!modified.equals(Optional.of(file.modified()))) {
            return Optional.of("modification time");
        }
        if (!mode.equals(Optional.of(file.mode()))) {
            return Optional.of("mode");
        }
        return uid.equals(Optional.of(file.uid())) && gid.equals(Optional.of(file.gid()))
                ? Optional.empty()
                : Optional.of("owner");
    }
}
