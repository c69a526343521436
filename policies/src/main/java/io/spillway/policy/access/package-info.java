/**
 * IAM's policy language: parsing, and matching statements against a request. How several policies and ACLs combine is
 * decided by the store.
 */
@NullMarked
package io.spillway.policy.access;

import org.jspecify.annotations.NullMarked;
