package io.spillway.cluster.conscience;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.chunk.ChunkVolume.VolumeStatus;
import io.spillway.cluster.chunk.ChunkVolume.VolumeStatus.State;

/**
 * The status of a node and its volumes, which it reports every second. Its text is a line for the node and one for each
 * volume:
 *
 * <pre>
 *   CPU LOCATION TAG=VALUE,... POLICIES
 *   VOLUME TOTAL FREE SLOT,... FOLDER serving|read-only|fenced REASON
 *   absent FOLDER
 * </pre>
 *
 * @param cpu percent that is busy
 * @param location as {@code site.room.rack}; empty if the configuration names none
 * @param slots the names of each volume, by which storage policies choose
 * @param folders where each volume is on its node
 * @param absent folders at which the configuration names a volume, and there is none
 * @param policies a digest of its storage policies
 */
public record NodeFacts(int cpu, String location, Map<String, String> tags, Map<VolumeId, Set<String>> slots,
        Map<VolumeId, String> folders, Map<VolumeId, VolumeStatus> volumes, List<String> absent, String policies) {
    /** How slots, tags and the parts of a location are named. */
    public static final String NAME_PATTERN = "[a-z0-9][a-z0-9_-]{0,31}";
    /** The placeholder for an empty field. */
    private static final String NONE = "-";
    private static final String ABSENT_FOLDER_TAG = "absent";

    public static final NodeFacts UNKNOWN = new NodeFacts(0, "", Map.of(), Map.of(), Map.of(), Map.of());

    /** Creates the report of a node with no absent volumes. */
    public NodeFacts(int cpu, String location, Map<String, String> tags, Map<VolumeId, Set<String>> slots,
            Map<VolumeId, String> folders, Map<VolumeId, VolumeStatus> volumes) {
        this(cpu, location, tags, slots, folders, volumes, List.of(), "");
    }

    public NodeFacts {
        tags = Map.copyOf(tags);
        slots = Map.copyOf(slots);
        folders = Map.copyOf(folders);
        volumes = Map.copyOf(volumes);
        absent = List.copyOf(absent);
    }

    /** Returns this report with the current CPU load and volume states. */
    NodeFacts withStatus(int busy, Map<VolumeId, VolumeStatus> states) {
        return new NodeFacts(busy, location, tags, slots, folders, states, absent, policies);
    }

    /** Returns the first {@code level} parts of the node's location; empty if they are not configured. */
    public String failureDomain(int level) {
        List<String> names = Arrays.asList(location.split("[.]", -1));
        return names.size() < level ? "" : String.join(".", names.subList(0, level));
    }

    public String encode() {
        List<String> lines = new ArrayList<>();
        lines.add(cpu + " " + encodeField(location) + " " + encodeField(new TreeMap<>(tags).entrySet().stream()
                .map(tag -> tag.getKey() + "=" + tag.getValue()).collect(Collectors.joining(","))) + " "
                + encodeField(policies));
        volumes.forEach((id, status) -> lines.add(id + " " + status.totalBytes() + " " + status.freeBytes() + " "
                + encodeField(String.join(",", new TreeSet<>(slots.getOrDefault(id, Set.of())))) + " "
                + encodeField(URLEncoder.encode(folders.getOrDefault(id, ""), StandardCharsets.UTF_8)) + " "
                + switch (status.state()) {
                    case State.Serving _ -> "serving";
                    case State.ReadOnly(String reason) -> "read-only " + reason;
                    case State.Fenced(String reason) -> "fenced " + reason;
                }));
        absent.forEach(
                folder -> lines.add(ABSENT_FOLDER_TAG + " " + URLEncoder.encode(folder, StandardCharsets.UTF_8)));
        return String.join("\n", lines);
    }

    private static String encodeField(String text) {
        return text.isEmpty() ? NONE : text;
    }

    private static List<String> decodeList(String text) {
        return text.equals(NONE) ? List.of() : List.of(text.split(",", -1));
    }

    public static NodeFacts decode(String text) {
        List<String> lines = text.lines().toList();
        String[] node = lines.getFirst().split(" ", 4);
        Map<VolumeId, Set<String>> slots = new HashMap<>();
        Map<VolumeId, String> folders = new HashMap<>();
        Map<VolumeId, VolumeStatus> volumes = new HashMap<>();
        List<String> absent = new ArrayList<>();
        for (String line : lines.subList(1, lines.size())) {
            String[] words = line.split(" ", 7);
            if (words[0].equals(ABSENT_FOLDER_TAG)) {
                absent.add(URLDecoder.decode(words[1], StandardCharsets.UTF_8));
                continue;
            }
            VolumeId id = new VolumeId(UUID.fromString(words[0]));
            String reason = words.length > 6 ? words[6] : "";
            slots.put(id, Set.copyOf(decodeList(words[3])));
            folders.put(id, words[4].equals(NONE) ? "" : URLDecoder.decode(words[4], StandardCharsets.UTF_8));
            volumes.put(id, new VolumeStatus(id, switch (words[5]) {
                case "serving" -> new State.Serving();
                case "read-only" -> new State.ReadOnly(reason);
                default -> new State.Fenced(reason);
            }, Long.parseLong(words[1]), Long.parseLong(words[2])));
        }
        return new NodeFacts(Integer.parseInt(node[0]), node[1].equals(NONE) ? "" : node[1],
                decodeList(node[2]).stream().map(tag -> tag.split("=", 2))
                        .collect(Collectors.toMap(tag -> tag[0], tag -> tag[1])),
                slots, folders, volumes, absent, node[3].equals(NONE) ? "" : node[3]);
    }
}
