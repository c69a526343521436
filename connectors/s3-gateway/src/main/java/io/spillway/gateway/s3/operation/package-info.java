/**
 * The table of operations, and their request and response types. Anything not in the table gets NotImplemented. This
 * package has no network code.
 */
@NullMarked
package io.spillway.gateway.s3.operation;

import org.jspecify.annotations.NullMarked;
