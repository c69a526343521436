/**
 * Imports from a folder and exports to one. File names are handled as bytes, whatever the locale of the process.
 */
@NullMarked
package io.spillway.transfer.folder;

import org.jspecify.annotations.NullMarked;
