/**
 * Writes objects out as files. {@code FolderExport} plans, copies and compares, {@code ExportWriter} publishes files
 * durably, and {@code ExportedAttributes} decides who may use them.
 */
@NullMarked
package io.spillway.transfer.export;

import org.jspecify.annotations.NullMarked;
