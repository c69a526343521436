package io.spillway.cloud.directory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds mount points on which nothing is mounted. Only the system's configuration tells them from ordinary folders.
 *
 * @param table in the format of fstab(5)
 * @param units the folder of the administrator's systemd units
 * @param mounted in the format of fstab(5)
 */
record MountPoints(Path table, Path units, Path mounted) {
    static final MountPoints SYSTEM = new MountPoints(Path.of("/etc/fstab"), Path.of("/etc/systemd/system"),
            Path.of("/proc/self/mounts"));
    private static final Pattern OCTAL_ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    /** Returns the configured mount point above a folder on which nothing is mounted, if there is one. */
    Optional<Path> findUnmounted(Path folder) throws IOException {
        if (!Files.isReadable(mounted)) {
            return Optional.empty();
        }
        // An automounter mounts the share at the first access.
        boolean _ = Files.exists(folder.resolve("."));
        List<Path> active = entries(mounted).filter(fields -> !fields.get(2).equals("autofs"))
                .map(MountPoints::mountPoint).toList();
        for (Path point : Stream.concat(entries(table).map(MountPoints::mountPoint), unitMountPoints().stream())
                .filter(point -> point.isAbsolute() && point.getParent() != null).toList()) {
            // A mounted share is left alone, because it may hang.
            Path real = active.contains(point) ? point : realPath(point);
            if (folder.startsWith(real) && !active.contains(real)) {
                return Optional.of(real);
            }
        }
        return Optional.empty();
    }

    private static Path realPath(Path point) {
        try {
            return point.toRealPath();
        } catch (IOException _) {
            return point;
        }
    }

    private List<Path> unitMountPoints() throws IOException {
        List<Path> points = new ArrayList<>();
        if (Files.isReadable(units)) {
            try (var files = Files.newDirectoryStream(units, "*.mount")) {
                for (Path unit : files) {
                    lines(unit).filter(line -> line.startsWith("Where="))
                            .forEach(line -> points.add(Path.of(line.substring("Where=".length()).strip())));
                }
            }
        }
        return points;
    }

    private static Stream<List<String>> entries(Path file) throws IOException {
        return lines(file).filter(line -> !line.startsWith("#")).map(line -> List.of(line.split("\\s+", -1)))
                .filter(fields -> fields.size() > 2);
    }

    private static Stream<String> lines(Path file) throws IOException {
        return Files.isReadable(file)
                ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines().map(String::strip)
                : Stream.empty();
    }

    private static Path mountPoint(List<String> fields) {
        return Path.of(OCTAL_ESCAPE.matcher(fields.get(1)).replaceAll(
                escape -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 8)))));
    }
}
