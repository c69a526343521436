/** The admin routes for IAM users, managed policies and single sign-on. */
@NullMarked
package io.spillway.appliance.iam;

import org.jspecify.annotations.NullMarked;
