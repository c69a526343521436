/** Keeps the policies and ACLs that name a user, role or account in step with its deletion or renaming. */
@NullMarked
package io.spillway.identity.grant;

import org.jspecify.annotations.NullMarked;
