/** Access keys and session tokens, resolved to a caller and its policies. */
@NullMarked
package io.spillway.identity.credential;

import org.jspecify.annotations.NullMarked;
