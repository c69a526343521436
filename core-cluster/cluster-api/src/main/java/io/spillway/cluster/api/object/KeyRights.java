package io.spillway.cluster.api.object;

import java.util.Optional;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Authoriser.Resource;

/**
 * An access key's permissions on its account's resources.
 *
 * @param container the only container that the key may access; empty for all
 * @param prefix restricts the key to objects with this prefix; empty for all
 */
public record KeyRights(Access access, Optional<ContainerName> container, String prefix) {
    /** All permissions of the account. */
    public static final KeyRights ALL = new KeyRights(Access.BYPASS_GOVERNANCE, Optional.empty(), "");

    /** The levels of access to objects. Each level includes those declared after it. */
    public enum Access {
        /** The key may read and write, shorten or end governance retention, and delete versions under it. */
        BYPASS_GOVERNANCE, READ_WRITE, READ_ONLY;

        private boolean allows(Action action) {
            return switch (this) {
                case BYPASS_GOVERNANCE -> true;
                case READ_WRITE -> action != Action.BYPASS_GOVERNANCE;
                case READ_ONLY -> action.isRead();
            };
        }

        @Override
        public String toString() {
            return switch (this) {
                case BYPASS_GOVERNANCE -> "read, write and bypass governance retention";
                case READ_WRITE -> "read and write";
                case READ_ONLY -> "read only";
            };
        }
    }

    public KeyRights {
        if (!prefix.isEmpty() && container.isEmpty()) {
            throw new IllegalArgumentException("a prefix needs a bucket: say which one \"" + prefix + "\" is in");
        }
    }

    /** Whether the key may do this; its account must own the resource besides. */
    public boolean allow(Action action, Resource resource) {
        return access.allows(action) && switch (resource) {
            // A container listing includes only the containers that the key may access.
            case Resource.AccountResource _ -> action == Action.LIST_CONTAINERS;
            case Resource.ContainerResource(_, ContainerName name) ->
                // A key that is limited to one bucket must not recreate it, because that would remove the quota.
                container.isEmpty() || (isIn(name) && action == Action.STAT_CONTAINER);
            case Resource.PrefixResource(_, ContainerName name, String asked) ->
                isIn(name) && asked.startsWith(prefix);
            case Resource.ObjectResource(_, ContainerName name, var key) ->
                isIn(name) && key.value().startsWith(prefix);
        };
    }

    private boolean isIn(ContainerName name) {
        return container.isEmpty() || container.get().equals(name);
    }

    @Override
    public String toString() {
        return access
                + container
                        .map(name -> ", bucket " + name + (prefix.isEmpty() ? "" : ", keys that begin with " + prefix))
                        .orElse("");
    }
}
