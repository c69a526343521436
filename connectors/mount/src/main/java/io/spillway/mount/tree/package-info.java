/** Names and attributes: how keys and user metadata appear as files and folders, and what is cached of them. */
@NullMarked
package io.spillway.mount.tree;

import org.jspecify.annotations.NullMarked;
