package io.spillway.notifications.alert;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.alarm.AlarmNotice;

/** A message in plain text. Users choose the names in it, so none may become a header, markup or a mention. */
record AlertMessage(String subject, String body) {
    private static final int MAX_LISTED = 20;

    static AlertMessage of(String origin, URI dashboard, List<AlarmNotice> raised, List<String> resolved) {
        int more = raised.size() + resolved.size() - 1;
        String first = raised.isEmpty()
                ? "Resolved: " + resolved.getFirst()
                : "Alarm: " + headline(raised.getFirst(), 120);
        String details = Stream
                .concat(raised.stream()
                        .map(alarm -> "ALARM " + headline(alarm, 400) + "\n" + alarm.remedy() + ": " + dashboard
                                + alarm.link() + "\nCause: " + line(alarm.cause(), 1300)),
                        resolved.stream().map(cause -> "RESOLVED " + cause))
                .limit(MAX_LISTED).collect(Collectors.joining("\n\n"));
        return new AlertMessage("[Spillway] " + line(first, 150) + (more > 0 ? " (and " + more + " more)" : ""),
                details + "\n\nSent by " + origin + ".\nAll alarms: " + dashboard + "/alerts, or spillway status");
    }

    private static String headline(AlarmNotice notice, int limit) {
        return line(notice.effect(), limit) + " (" + notice.severity() + ")";
    }

    static String line(String text, int limit) {
        String line = text.replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]+", " ").strip();
        return line.codePointCount(0, line.length()) <= limit
                ? line
                : line.substring(0, line.offsetByCodePoints(0, limit)) + "…";
    }

    /** A code block keeps Slack and Mattermost from interpreting the text. */
    Map<String, Object> forSlack() {
        String text = (subject + "\n\n" + body).replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")
                .replace('`', '\'');
        return Map.of("text", "```\n" + text + "\n```", "unfurl_links", false, "unfurl_media", false);
    }
}
