package io.spillway.gateway.s3.notification;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.event.NotificationRule.Kind;
import io.spillway.cluster.api.event.ObjectEvent;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.xml.XmlInput;
import io.spillway.gateway.s3.xml.XmlOutput;

/** Gets and puts the rules of a bucket. A put replaces them all, and one without rules ends all notifications. */
public final class Notifications {
    private static final int MAX_BODY = 512 << 10;
    /** These limits are S3's. */
    private static final int MAX_RULES = 100;
    private static final int MAX_ID = 255;
    private static final int MAX_FILTER_LENGTH = 1024;
    private static final String NAME = "([A-Za-z0-9][A-Za-z0-9_-]{0,62})";
    /** Matches Spillway's webhook ARNs, and MinIO's so that its scripts work. */
    private static final Pattern ARN = Pattern.compile(
            "arn:spillway:(?:sqs|sns|lambda):[a-z0-9-]*:[0-9]*:" + NAME + "|arn:minio:sqs:[a-z0-9-]*:" + NAME
                    + ":webhook");

    private final Containers containers;

    public Notifications(Containers containers) {
        this.containers = containers;
    }

    public S3Response get(S3Call call) throws ObjectStoreException {
        XmlOutput xml = XmlOutput.inS3Namespace("NotificationConfiguration");
        for (NotificationRule rule : containers.notifications(call.context(), call.bucket())) {
            String receiver = destinationElementName(rule.kind());
            xml.open(receiver + "Configuration").element("Id", rule.id()).element(receiver, rule.arn());
            rule.events().forEach(event -> xml.element("Event", event));
            if (!rule.prefix().isEmpty() || !rule.suffix().isEmpty()) {
                xml.open("Filter").open("S3Key");
                writeFilterRule(xml, "prefix", rule.prefix());
                writeFilterRule(xml, "suffix", rule.suffix());
                xml.close().close();
            }
            xml.close();
        }
        return S3Response.xml(xml);
    }

    private static void writeFilterRule(XmlOutput xml, String name, String value) {
        if (!value.isEmpty()) {
            xml.open("FilterRule").element("Name", name).element("Value", value).close();
        }
    }

    private static String destinationElementName(Kind kind) {
        return switch (kind) {
            case QUEUE -> "Queue";
            case TOPIC -> "Topic";
            case FUNCTION -> "CloudFunction";
        };
    }

    public S3Response put(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        List<NotificationRule> rules = new ArrayList<>();
        Set<String> ids = new HashSet<>();
        XmlInput xml = XmlInput.open(call.body().readSmall(MAX_BODY, call.heap()), "NotificationConfiguration");
        while (xml.nextChild()) {
            NotificationRule rule = switch (xml.name()) {
                case "QueueConfiguration" -> rule(call.namespace(), xml, Kind.QUEUE);
                case "TopicConfiguration" -> rule(call.namespace(), xml, Kind.TOPIC);
                case "CloudFunctionConfiguration" -> rule(call.namespace(), xml, Kind.FUNCTION);
                case "EventBridgeConfiguration" -> throw S3Exception.notImplemented("EventBridge");
                default -> throw XmlInput.malformed("unknown element " + xml.name());
            };
            if (!ids.add(rule.id())) {
                throw S3Exception.invalidArgument("Id", rule.id(), "Two rules have the same Id; give each its own");
            }
            rules.add(rule);
        }
        if (rules.size() > MAX_RULES) {
            throw new S3Exception(S3ErrorCode.INVALID_ARGUMENT,
                    "A bucket has at most " + MAX_RULES + " notification rules, and not " + rules.size());
        }
        containers.setNotifications(call.context(), call.bucket(), rules);
        return S3Response.of(200);
    }

    private static NotificationRule rule(NamespaceName namespace, XmlInput xml, Kind kind) throws S3Exception {
        String id = UUID.randomUUID().toString();
        String arn = "";
        List<String> events = new ArrayList<>();
        KeyFilter affixes = new KeyFilter();
        while (xml.nextChild()) {
            String name = xml.name();
            if (name.equals("Id")) {
                String given = xml.text().strip();
                id = given.isEmpty() ? id : given;
            } else if (name.equals(destinationElementName(kind))) {
                arn = xml.text().strip();
            } else if (name.equals("Event")) {
                events.add(requireSupportedEvent(xml.text().strip()));
            } else if (name.equals("Filter")) {
                affixes.read(xml);
            } else {
                throw XmlInput.malformed("unknown element " + name);
            }
        }
        if (events.isEmpty()) {
            throw XmlInput.malformed("a rule needs at least one Event");
        }
        if (id.length() > MAX_ID) {
            throw S3Exception.invalidArgument("Id", id, "An Id has at most " + MAX_ID + " characters");
        }
        return new NotificationRule(id, kind, arn, namespace.qualify(parseDestinationArn(arn)), events, affixes.prefix,
                affixes.suffix);
    }

    private static String requireSupportedEvent(String name) throws S3Exception {
        if (ObjectEvent.matching(name).isEmpty()) {
            throw S3Exception.invalidArgument("Event", name,
                    "The event \"" + name
                            + "\" is not supported for notifications; docs/reference/s3.md lists those that are");
        }
        return name;
    }

    private static String parseDestinationArn(String arn) throws S3Exception {
        Matcher matcher = ARN.matcher(arn);
        if (!matcher.matches()) {
            throw S3Exception.invalidArgument("ARN", arn,
                    "The ARN could not be parsed; write arn:spillway:sqs:::NAME with the name of a webhook");
        }
        return matcher.group(1) == null ? matcher.group(2) : matcher.group(1);
    }

    /** The prefix and suffix that keys must have. */
    private static final class KeyFilter {
        private String prefix = "";
        private String suffix = "";

        void read(XmlInput xml) throws S3Exception {
            while (xml.nextChild()) {
                requireName(xml, "S3Key");
                while (xml.nextChild()) {
                    requireName(xml, "FilterRule");
                    readRule(xml);
                }
            }
        }

        private void readRule(XmlInput xml) throws S3Exception {
            String name = "";
            String value = "";
            while (xml.nextChild()) {
                switch (xml.name()) {
                    case "Name" -> name = xml.text().strip().toLowerCase(Locale.ROOT);
                    case "Value" -> value = xml.text();
                    default -> throw XmlInput.malformed("unknown element " + xml.name());
                }
            }
            if (value.length() > MAX_FILTER_LENGTH) {
                throw S3Exception.invalidArgument("FilterRule", value,
                        "A filter's value has at most " + MAX_FILTER_LENGTH + " characters");
            }
            switch (name) {
                case "prefix" -> prefix = value;
                case "suffix" -> suffix = value;
                default -> throw S3Exception.invalidArgument("FilterRule.Name", name,
                        "filter rule name must be either prefix or suffix");
            }
        }

        private static void requireName(XmlInput xml, String name) throws S3Exception {
            if (!xml.name().equals(name)) {
                throw XmlInput.malformed("unknown element " + xml.name());
            }
        }
    }
}
