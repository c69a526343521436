/** Compiles and runs untrusted WebAssembly. Only this package knows Chicory, and it knows nothing of the store. */
@NullMarked
package io.spillway.functions.sandbox;

import org.jspecify.annotations.NullMarked;
