/**
 * The policies and the tiering engine, as the imports and offloads of shares use them.
 */
@NullMarked
package io.spillway.share.engine;

import org.jspecify.annotations.NullMarked;
