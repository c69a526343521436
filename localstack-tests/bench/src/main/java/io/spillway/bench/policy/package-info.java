/**
 * Passes of a policy over a bucket that is too large to be filled by PUTs. They run in a process of their own, which
 * uses the directory and the tiering engine as the appliance does, and nothing else of it.
 */
@NullMarked
package io.spillway.bench.policy;

import org.jspecify.annotations.NullMarked;
