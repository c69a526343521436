package io.spillway.mount.tree;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

import org.jspecify.annotations.Nullable;
/**
 * A change of attributes.
 *
 * @param entries the user metadata that it affects. Only those are sent, so another client's change of the rest
 *     survives
 */
public record AttributeChange(Set<String> entries, UnaryOperator<Inode> edit) {
    public static AttributeChange mode(int mode) {
        return new AttributeChange(Set.of("mode", "file-permissions"),
                old -> old.withAccess(old.status().type() | mode & 07777, old.status().uid(), old.status().gid()));
    }

    /** An id of -1 stays as it is. */
    public static AttributeChange owner(int uid, int gid) {
        return new AttributeChange(Set.of("uid", "file-owner", "gid", "file-group"),
                old -> old.withAccess(old.status().mode(),
                        uid == -1 ? old.status().uid() : uid, gid == -1 ? old.status().gid() : gid));
    }

    public static AttributeChange times(Optional<Instant> modified, Optional<Instant> accessed) {
        return new AttributeChange(Set.of("mtime", "file-mtime", "atime", "file-atime"), old -> old.withTimes(
                modified.orElse(old.status().modified()), accessed.orElse(old.status().accessed()),
                old.status().changed()));
    }

    /** Sets an entry of {@link Inode#extra}, or removes it if the value is null. */
    public static AttributeChange extra(String name, @Nullable String value) {
        return new AttributeChange(Set.of(name), old -> {
            Map<String, String> extra = new HashMap<>(old.extra());
            extra.compute(name, (_, _) -> value);
            return new Inode(old.status(), old.etag(), Map.copyOf(extra));
        });
    }

    public Inode applyTo(Inode inode) {
        return edit.apply(inode).changedAt(Instant.now());
    }
}
