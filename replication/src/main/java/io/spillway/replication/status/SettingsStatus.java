package io.spillway.replication.status;

import java.util.List;

/**
 * How the settings of the two sites compare.
 *
 * @param sharesCredentials whether those of targets travel
 * @param notes about the targets that the last promotion claimed
 */
public record SettingsStatus(boolean sharesCredentials, List<SettingDifference> differences, List<String> notes) {}
