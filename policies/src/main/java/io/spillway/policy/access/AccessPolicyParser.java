package io.spillway.policy.access;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import io.spillway.policy.access.AccessPolicy.Kind;
import io.spillway.policy.access.Statement.Element;
import io.spillway.policy.scope.QualifiedName;
import org.jspecify.annotations.Nullable;

/** Checks a document against IAM's grammar. It refuses every element that it does not know. */
final class AccessPolicyParser {
    private static final String VERSION = "2012-10-17";
    private static final String ACCOUNT = QualifiedName.PREFIX + "[a-z0-9][a-z0-9._-]{0,63}";

    private final String name;
    private final Kind kind;
    private final Map<?, ?> policy;
    private final Set<Object> sids = new HashSet<>();

    private interface Reader<F, T> {
        T read(F value) throws MalformedPolicyException;
    }

    AccessPolicyParser(String name, Kind kind, Map<?, ?> policy) {
        this.name = name;
        this.kind = kind;
        this.policy = policy;
    }

    List<Statement> statements() throws MalformedPolicyException {
        requireOnly(policy, "Version Id Statement");
        Object version = policy.get("Version");
        require(version == null || version.equals(VERSION) || version.equals("2008-10-17"),
                "The policy's Version must be " + VERSION);
        List<Statement> statements = new ArrayList<>();
        for (Object item : list(policy.get("Statement"), "Statement")) {
            int number = statements.size() + 1;
            try {
                statements.add(statement(object(item, "Statement"), number));
            } catch (MalformedPolicyException e) {
                throw new MalformedPolicyException(e.getMessage() + " (statement " + number + ")");
            }
        }
        return statements;
    }

    private Statement statement(Map<?, ?> fields, int number) throws MalformedPolicyException {
        requireOnly(fields,
                "Sid Effect Action NotAction Condition" + (kind == Kind.IDENTITY ? "" : " Principal NotPrincipal")
                        + (kind == Kind.TRUST ? "" : " Resource NotResource"));
        boolean deny = "Deny".equals(fields.get("Effect"));
        require(deny || "Allow".equals(fields.get("Effect")), "Effect must be Allow or Deny");
        require(deny || !fields.containsKey("NotPrincipal"), "NotPrincipal needs the Effect Deny");
        Object sid = Objects.requireNonNullElse(fields.get("Sid"), "");
        require(sid.equals("") || sid instanceof String && sids.add(sid), "Each Sid must be a unique string");
        return new Statement("statement " + number + (sid.equals("") ? "" : " (" + sid + ")") + " of " + name, deny,
                kind == Kind.IDENTITY
                        ? new Element<>(List.of("*"), false)
                        : element(fields, "Principal", AccessPolicyParser::principals),
                element(fields, "Action", value -> each(value, "Action", this::action)),
                kind == Kind.TRUST
                        ? new Element<>(List.of(Template.plain("*")), false)
                        : element(fields, "Resource", value -> each(value, "Resource", this::resource)),
                conditions(Objects.requireNonNullElse(fields.get("Condition"), Map.of())));
    }

    private static <T> Element<T> element(Map<?, ?> fields, String element, Reader<Object, List<T>> reader)
            throws MalformedPolicyException {
        boolean negated = fields.containsKey("Not" + element);
        require(negated != fields.containsKey(element), "A statement needs either " + element + " or Not" + element);
        return new Element<>(reader.read(Objects.requireNonNull(fields.get(negated ? "Not" + element : element))),
                negated);
    }

    private static List<String> principals(Object value) throws MalformedPolicyException {
        Map<?, ?> types = value.equals("*") ? Map.of("AWS", "*") : object(value, "Principal");
        requireOnly(types, "AWS CanonicalUser Federated Service");
        List<String> principals = new ArrayList<>();
        for (Map.Entry<?, ?> type : types.entrySet()) {
            principals
                    .addAll(each(type.getValue(), "Principal", text -> principal(String.valueOf(type.getKey()), text)));
        }
        require(!principals.isEmpty(), "Principal cannot be empty");
        return principals;
    }

    private static String principal(String type, String text) throws MalformedPolicyException {
        if (type.equals("Federated") || type.equals("Service")) {
            require(text.matches("[^*]+") && !text.endsWith(":root"), "Invalid principal in policy: " + text);
            return text;
        }
        require(text.matches("\\*|" + ACCOUNT + "|arn:aws:(iam|sts)::" + ACCOUNT
                + ":(root|(user|role|assumed-role|federated-user)/[^*?]+)"),
                "Invalid principal in policy: " + text + "; use an account's name, or arn:aws:iam::ACCOUNT:user/NAME");
        return text.matches(ACCOUNT) ? AccessQuery.rootArn(text) : text;
    }

    private Template action(String text) throws MalformedPolicyException {
        Template action = Template.lowerCase(text);
        require(text.matches("\\*|[A-Za-z0-9-]+:[A-Za-z0-9*?]+")
                && (kind != Kind.BUCKET || Vocabulary.isS3Action(action)),
                "Policy has invalid action " + text + "; use one such as s3:GetObject");
        return action;
    }

    private Template resource(String text) throws MalformedPolicyException {
        require(text.equals("*") || text.startsWith("arn:"),
                "Policy has invalid resource " + text + "; use * or an ARN, such as arn:aws:s3:::BUCKET/*");
        return template(text);
    }

    private Template template(String text) throws MalformedPolicyException {
        return VERSION.equals(policy.get("Version")) ? Template.withVariables(text) : Template.plain(text);
    }

    private List<Condition> conditions(Object value) throws MalformedPolicyException {
        List<Condition> conditions = new ArrayList<>();
        for (Map.Entry<?, ?> entry : object(value, "Condition").entrySet()) {
            String operator = String.valueOf(entry.getKey());
            Map<?, ?> keys = object(entry.getValue(), operator);
            require(!keys.isEmpty(), operator + " needs a condition key");
            for (Map.Entry<?, ?> key : keys.entrySet()) {
                conditions.add(new Condition(operator, String.valueOf(key.getKey()),
                        each(key.getValue(), operator, this::template)));
            }
        }
        return conditions;
    }

    private static <T> List<T> each(@Nullable Object value, String element, Reader<String, T> reader)
            throws MalformedPolicyException {
        List<T> all = new ArrayList<>();
        for (Object item : list(value, element)) {
            require(item instanceof String, element + " takes a string or a list of strings");
            all.add(reader.read((String) item));
        }
        return all;
    }

    private static List<?> list(@Nullable Object value, String element) throws MalformedPolicyException {
        List<?> items = value instanceof List<?> many ? many : value == null ? List.of() : List.of(value);
        require(!items.isEmpty(), element + " needs at least one value");
        return items;
    }

    private static Map<?, ?> object(@Nullable Object value, String element) throws MalformedPolicyException {
        if (value instanceof Map<?, ?> fields) {
            return fields;
        }
        throw new MalformedPolicyException(element + " must be a JSON object");
    }

    private static void requireOnly(Map<?, ?> fields, String known) throws MalformedPolicyException {
        for (Object field : fields.keySet()) {
            require(List.of(known.split(" ")).contains(field),
                    "Unknown field " + field + "; allowed here: " + known.replace(" ", ", "));
        }
    }

    private static void require(boolean valid, String message) throws MalformedPolicyException {
        if (!valid) {
            throw new MalformedPolicyException(message);
        }
    }
}
