/** S3-compatible services as targets: real servers in the profile {@code s3-services}, and models of those that need an account. */
@org.jspecify.annotations.NullMarked
package io.spillway.system.services;
