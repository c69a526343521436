/**
 * The interface to cloud targets. {@code CloudStore} reads, lists, writes and deletes objects by key and generation,
 * {@code CloudException} classifies its failures, and {@code TargetProvider} validates and opens one type of target.
 *
 * <p>Connectors live in sibling modules and run this module's contract tests. Vendor types, frameworks and retries do
 * not belong here: only a connector's SDK retries.
 */
@NullMarked
package io.spillway.cloud.api;

import org.jspecify.annotations.NullMarked;
