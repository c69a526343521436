package io.spillway.cli.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.ResourceType;
import io.spillway.admin.ResourcesAnswer.DeclaredResource;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.policy.language.Suggestion;

/**
 * A folder with {@code KIND/NAME.yaml} for each resource. Those of another namespace are below {@code namespaces/NAME}.
 */
public record ResourceFolder(Path root) {
    /** This file identifies a configuration folder, so that a wrong path prunes nothing. */
    private static final String MARKER_FILE = "appliance.yaml";
    private static final String MARKER_TEXT = "# Marks this folder for \"spillway config\".\n" + ResourceFile.HEADER;
    private static final String YAML_SUFFIX = "(?i)\\.ya?ml$";
    /** Each file costs one request. */
    private static final int MAX_FILES = 20_000;

    private record ResourcePath(ResourceType type, String name, Path path) {}

    /** Reads all files, ordered by resource type. An error lists the first problem of each file. */
    public List<ResourceFile> read() throws RefusedException, IOException {
        requireMarker();
        List<ResourceFile> files = new ArrayList<>();
        List<String> faults = new ArrayList<>();
        for (ResourcePath file : findResourceFiles()) {
            try {
                files.add(ResourceFile.read(file.type, file.name, file.path));
            } catch (RefusedException e) {
                faults.add(String.valueOf(e.getMessage()));
            }
        }
        if (!faults.isEmpty()) {
            throw new RefusedException(String.join("\n", faults));
        }
        return files;
    }

    public boolean isEmpty() throws IOException {
        return !Files.exists(root) || entries(root).isEmpty();
    }

    /**
     * Makes the folder describe these resources. References to secrets stay, and so does a file that is right already,
     * with its comments.
     */
    public void write(List<DeclaredResource> resources) throws RefusedException, IOException {
        if (isEmpty()) {
            Files.writeString(Files.createDirectories(root).resolve(MARKER_FILE),
                    MARKER_TEXT);
        }
        Map<String, ResourceFile> old = read().stream()
                .collect(Collectors.toMap(ResourceFile::id, file -> file, (first, _) -> first, HashMap::new));
        for (DeclaredResource resource : resources) {
            ResourceFile known = old.remove(resource.kind() + "/" + resource.name());
            if (known == null) {
                Files.writeString(newFile(resource), ResourceFile.write(resource, Map.of()),
                        StandardOpenOption.CREATE_NEW);
            } else if (!known.settings().equals(resource.settings())
                    || !known.secrets().keySet().equals(Set.copyOf(resource.secrets()))) {
                Files.writeString(known.path(), ResourceFile.write(resource, known.secrets()));
            }
        }
        for (ResourceFile gone : old.values()) {
            Files.delete(gone.path());
        }
    }

    /** The text of each file of a new folder, by its relative path. */
    public static Map<String, String> files(List<DeclaredResource> resources) throws RefusedException {
        Map<String, String> files = new TreeMap<>(Map.of(MARKER_FILE, MARKER_TEXT));
        for (DeclaredResource resource : resources) {
            files.put(pathOf(resource), ResourceFile.write(resource, Map.of()));
        }
        return files;
    }

    private Path newFile(DeclaredResource resource) throws RefusedException, IOException {
        Path file = root.resolve(pathOf(resource));
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        return file;
    }

    private static String pathOf(DeclaredResource resource) throws RefusedException {
        ResourceType type = ResourceType.named(resource.kind()).filter(_ -> resource.name().matches("\\w[\\w.~-]*"))
                .orElseThrow(() -> new RefusedException(
                        "this release has no file for " + resource.kind() + " " + resource.name()
                                + "; use the command line of the appliance's own release"));
        NamespaceName namespace = NamespaceName.of(resource.name());
        return (namespace.isDefault() ? "" : ResourceType.NAMESPACE.folder() + "/" + namespace + "/") + type.folder()
                + "/" + NamespaceName.local(resource.name()) + ".yaml";
    }

    private void requireMarker() throws RefusedException {
        if (!Files.isRegularFile(root.resolve(MARKER_FILE))) {
            throw new RefusedException(
                    root + " has no " + MARKER_FILE + "; begin a folder with: spillway config export NEW-FOLDER");
        }
        ResourceFile marker = ResourceFile.read(ResourceType.NAMESPACE, "", root.resolve(MARKER_FILE));
        if (marker.lines().size() > 1) {
            throw new RefusedException(marker.path()
                    + " holds only apiVersion; give each resource a file of its own, such as buckets/photos.yaml");
        }
    }

    private Collection<ResourcePath> findResourceFiles() throws RefusedException, IOException {
        Map<String, ResourcePath> found = new TreeMap<>();
        scan(root, "", found);
        return found.values().stream().sorted(Comparator.comparing(ResourcePath::type)).toList();
    }

    /** A file in the wrong place is refused, because skipping it would prune its resource. */
    private void scan(Path base, String prefix, Map<String, ResourcePath> found) throws RefusedException, IOException {
        Map<String, ResourceType> types = Stream.of(ResourceType.values())
                .filter(type -> prefix.isEmpty() || type.isNamespaced())
                .collect(Collectors.toMap(ResourceType::folder, type -> type));
        for (Path folder : entries(base)) {
            ResourceType type = types.get(name(folder));
            if (type != null) {
                scanKind(type, folder, prefix, found);
            } else if (!folder.equals(root.resolve(MARKER_FILE))
                    && (Files.isDirectory(folder) ? !name(folder).equals("secrets") : isYaml(folder))) {
                throw new RefusedException(folder + " is not the folder of a kind of resource; "
                        + Suggestion.remedyFor(name(folder), types.keySet()));
            }
        }
    }

    private void scanKind(ResourceType type, Path folder, String prefix, Map<String, ResourcePath> found)
            throws RefusedException, IOException {
        for (Path file : entries(folder)) {
            if (type == ResourceType.NAMESPACE && Files.isDirectory(file)) {
                scan(file, name(file).equals(NamespaceName.DEFAULT.value()) ? "" : name(file) + "~", found);
            } else if (!isYaml(file) || !Files.isRegularFile(file) || name(file).contains("~")) {
                throw new RefusedException(file + " is not a file NAME.yaml; rename it, or move it away");
            } else {
                String name = prefix + name(file).replaceFirst(YAML_SUFFIX, "");
                ResourcePath twin = found.put(type + "/" + name, new ResourcePath(type, name, file));
                if (twin != null) {
                    throw new RefusedException(
                            file + " and " + twin.path + " describe the same " + type + "; keep one");
                }
                if (found.size() > MAX_FILES) {
                    throw new RefusedException(root + " has more than " + MAX_FILES + " resources, which is the limit");
                }
            }
        }
    }

    /** Lists a folder, skipping hidden files, notes and editor backups. */
    private static List<Path> entries(Path folder) throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(
                    path -> !name(path).matches("(?i)[.#].*|.*(~|\\.md|\\.bak|\\.orig)|thumbs\\.db|desktop\\.ini"))
                    .sorted().toList();
        }
    }

    private static boolean isYaml(Path file) {
        return !name(file).replaceFirst(YAML_SUFFIX, "").equals(name(file));
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }
}
