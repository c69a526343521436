/**
 * Returns freed files to their share, from its quarantine or from the versions that the ledger names.
 */
@NullMarked
package io.spillway.share.putback;

import org.jspecify.annotations.NullMarked;
