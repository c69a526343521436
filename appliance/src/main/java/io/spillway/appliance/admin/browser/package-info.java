/** The routes of the object browser. They sign requests for the S3 gateway, which validates and authorises them. */
@NullMarked
package io.spillway.appliance.admin.browser;

import org.jspecify.annotations.NullMarked;
