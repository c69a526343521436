/** Commands for namespaces, accounts and keys. */
@NullMarked
package io.spillway.cli.access;

import org.jspecify.annotations.NullMarked;
