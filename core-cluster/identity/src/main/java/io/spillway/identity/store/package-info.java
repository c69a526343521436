/** Users, groups, roles and managed policies as they are stored, and the snapshot of them that a node holds. */
@NullMarked
package io.spillway.identity.store;

import org.jspecify.annotations.NullMarked;
