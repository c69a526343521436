/** The file system, through the kernel and a real appliance. */
package io.spillway.system.mount;
