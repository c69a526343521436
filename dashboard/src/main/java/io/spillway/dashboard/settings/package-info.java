/** The pages of users, access policies and single sign-on. */
@NullMarked
package io.spillway.dashboard.settings;

import org.jspecify.annotations.NullMarked;
