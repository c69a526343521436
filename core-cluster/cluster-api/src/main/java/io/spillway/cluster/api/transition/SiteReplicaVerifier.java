package io.spillway.cluster.api.transition;

import java.util.List;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.transition.Intent.Generation;

/** Verifies site replicas, for rules that expire an object only if another site keeps it. */
@FunctionalInterface
public interface SiteReplicaVerifier {
    SiteReplicaVerifier NONE = (site, _, _, _) -> new Answer.Wait("there is no site " + site);

    /**
     * Asks a site to read its replicas of the versions. The call takes seconds at most, so it may cover only the first
     * versions; call again for the rest.
     *
     * @param read the bytes of the first version that were already read. If that is all of them, only the site's
     *     metadata is checked.
     */
    Answer verifyReplicas(String site, ContainerRef container, List<Generation> versions, long read);

    /** The site's verification result. */
    sealed interface Answer {
        /**
         * None of the container's site replicas can be relied on now.
         *
         * @param reason the cause and remedy, for the operator
         */
        record Wait(String reason) implements Answer {}

        /**
         * @param keeper the site's name as a change-log follower; see {@link Expiry.ByRule#keeper}
         * @param copies the results for the first versions, in order
         * @param read the bytes already read of the next version
         */
        record Checked(String keeper, List<Copy> copies, long read) implements Answer {
            public Checked {
                copies = List.copyOf(copies);
            }
        }
    }

    /** The state of one version's site replica. */
    enum Copy {
        /** Every byte was read there, and is what this site has. */
        WHOLE("holds this version"),
        MISSING("does not hold this version"),
        CHANGED("holds this version as it was before its metadata were replaced here"),
        UNREADABLE("cannot read its copy of this version whole"),
        IN_TARGET("has this version in a target only, where it may be deleted with the object here");

        private final String finding;

        Copy(String finding) {
            this.finding = finding;
        }

        public String describeAtSite(String site) {
            return "site " + site + " " + finding;
        }
    }
}
