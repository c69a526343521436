package io.spillway.cluster.directory.topology;

/**
 * The group that holds a bucket. A bucket without a stored home is in the root.
 *
 * @param move counts the attempts to move the bucket
 * @param other the second group of the last move
 */
public record BucketHome(int group, long move, Phase phase, int other) {
    public static final BucketHome ROOT = settledInGroup(GroupMap.ROOT_GROUP);
    public static final String PREFIX = GroupMap.PREFIX + "bucket/";

    public enum Phase {
        SETTLED,
        /** The other group is receiving a copy. */
        COPYING,
        /** The move is committed or aborted: this group must resume, and the other must drop its file. */
        DECIDED
    }

    public static BucketHome settledInGroup(int group) {
        return new BucketHome(group, 0, Phase.SETTLED, group);
    }

    public BucketHome copyingTo(int destination) {
        return new BucketHome(group, move + 1, Phase.COPYING, destination);
    }

    public BucketHome committed() {
        return new BucketHome(/* group= */ other, move, Phase.DECIDED, /* other= */ group);
    }

    public BucketHome aborted() {
        return new BucketHome(group, move, Phase.DECIDED, other);
    }

    public BucketHome settled() {
        return new BucketHome(group, move, Phase.SETTLED, other);
    }

    public String text() {
        return equals(ROOT) ? "" : group + " " + move + " " + phase + " " + other;
    }

    public static BucketHome parse(String text) {
        String[] words = text.split(" ", 4);
        return new BucketHome(Integer.parseInt(words[0]), Long.parseLong(words[1]), Phase.valueOf(words[2]),
                Integer.parseInt(words[3]));
    }
}
