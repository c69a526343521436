/** The contents of open files: read-ahead, the write cache, uploads and conflicts. */
@NullMarked
package io.spillway.mount.file;

import org.jspecify.annotations.NullMarked;
