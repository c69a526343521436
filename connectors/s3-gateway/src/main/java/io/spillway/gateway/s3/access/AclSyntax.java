package io.spillway.gateway.s3.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.request.Headers;
import io.spillway.gateway.s3.xml.XmlElement;
import io.spillway.gateway.s3.xml.XmlInput;
import io.spillway.gateway.s3.xml.XmlOutput;

/** ACLs in headers and in XML. An account's canonical ID is its name. */
public final class AclSyntax {
    /** S3's limit. */
    private static final int MAX_GRANTS = 100;
    private static final String GRANT = "x-amz-grant-";
    private static final String GROUPS = "http://acs.amazonaws.com/groups/";

    private AclSyntax() {}

    private static String headerSpelling(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static String groupUri(String group) {
        return GROUPS + (group.equals(Acl.LOG_DELIVERY) ? "s3/" : "global/") + group;
    }

    static Optional<Acl.Request> ofHeaders(Headers headers) throws S3Exception {
        Optional<String> canned = headers.getSingleValue("x-amz-acl").filter(text -> !text.isEmpty());
        if (!headers.names().subSet(GRANT, GRANT + "~").isEmpty()) {
            if (canned.isPresent()) {
                throw S3Exception.invalidRequest("Specifying both Canned ACLs and Header Grants is not allowed");
            }
            return Optional.of(parseGrantHeaders(headers));
        }
        if (canned.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Stream.of(Acl.Canned.values()).filter(known -> headerSpelling(known).equals(canned.get()))
                .findFirst()
                .orElseThrow(() -> S3Exception.invalidArgument("x-amz-acl", canned.get(),
                        "x-amz-acl must be one of " + Stream.of(Acl.Canned.values()).map(AclSyntax::headerSpelling)
                                .toList())));
    }

    private static Acl.Request parseGrantHeaders(Headers headers) throws S3Exception {
        List<Acl.Grant> grants = new ArrayList<>();
        for (Acl.Permission permission : Acl.Permission.values()) {
            for (String item : headers.get(GRANT + headerSpelling(permission)).map(text -> text.split(",", -1))
                    .orElse(new String[0])) {
                String[] pair = item.split("=", 2);
                grants.add(new Acl.Grant(
                        parseGrantee(pair[0].strip(), pair.length == 2 ? pair[1].replace("\"", "").strip() : ""),
                        permission));
            }
        }
        return requireGrantLimit(grants);
    }

    private static Acl.Request requireGrantLimit(List<Acl.Grant> grants) throws S3Exception {
        if (grants.size() > MAX_GRANTS) {
            throw malformedAclError("an ACL has at most " + MAX_GRANTS + " grants");
        }
        return new Acl.Explicit(grants);
    }

    /** Reads the {@code TargetGrants} of a logging configuration. The owner keeps full control. */
    public static Acl.Request ofLogs(List<XmlElement> elements, AccountName owner) throws S3Exception {
        List<Acl.Grant> grants = new ArrayList<>(Acl.privateTo(owner).grants());
        for (XmlElement grant : elements) {
            List<XmlElement> names = grant.find("Grantee").orElseThrow().children().stream()
                    .filter(name -> !name.name().equals("DisplayName")).toList();
            if (names.size() != 1) {
                throw XmlInput.malformed("a Grantee needs one ID or URI");
            }
            grants.add(new Acl.Grant(parseGrantee(names.getFirst().name(), names.getFirst().text()),
                    Acl.Permission.valueOf(grant.requireText("Permission"))));
        }
        return requireGrantLimit(grants);
    }

    private static String parseGrantee(String type, String value) throws S3Exception {
        try {
            return switch (type.toLowerCase(Locale.ROOT)) {
                case "id" -> new AccountName(value).value();
                case "uri" -> Stream.of(Acl.EVERYONE, Acl.AUTHENTICATED, Acl.LOG_DELIVERY)
                        .filter(group -> groupUri(group).equals(value)).findFirst()
                        .orElseThrow(() -> S3Exception.invalidArgument(type, value, "Invalid group uri"));
                case "emailaddress" -> throw new S3Exception(S3ErrorCode.UNRESOLVABLE_GRANT,
                        "Accounts have no email address; give the account's name as the ID");
                default -> throw S3Exception.invalidArgument(type, value, "A grantee is id=ACCOUNT or uri=GROUP");
            };
        } catch (IllegalArgumentException _) {
            throw S3Exception.invalidArgument(type, value, "Invalid id; give an account's name");
        }
    }

    static Acl.Request read(byte[] document, AccountName owner) throws S3Exception {
        List<Acl.Grant> grants = new ArrayList<>();
        Set<String> missing = new TreeSet<>(List.of("Owner", "AccessControlList"));
        try {
            XmlInput xml = XmlInput.open(document, "AccessControlPolicy");
            while (xml.nextChild()) {
                missing.remove(xml.name());
                switch (xml.name()) {
                    case "Owner" -> {
                        if (!readOwnerOrGrantee(xml).equals(owner.value())) {
                            throw new S3Exception(S3ErrorCode.ACCESS_DENIED, "An ACL cannot change the owner");
                        }
                    }
                    case "AccessControlList" -> {
                        while (xml.nextChild()) {
                            grants.add(readGrant(xml));
                        }
                    }
                    default -> throw malformedAclError("unknown element " + xml.name());
                }
            }
        } catch (S3Exception e) {
            throw e.code() == S3ErrorCode.MALFORMED_XML ? new S3Exception(S3ErrorCode.MALFORMED_ACL, e.text()) : e;
        }
        if (!missing.isEmpty()) {
            throw malformedAclError("it lacks " + String.join(" and ", missing));
        }
        return requireGrantLimit(grants);
    }

    private static Acl.Grant readGrant(XmlInput xml) throws S3Exception {
        if (!xml.name().equals("Grant")) {
            throw malformedAclError("unknown element " + xml.name());
        }
        String grantee = "";
        String permission = "";
        while (xml.nextChild()) {
            switch (xml.name()) {
                case "Grantee" -> grantee = readOwnerOrGrantee(xml);
                case "Permission" -> permission = xml.text().strip();
                default -> throw malformedAclError("unknown element " + xml.name());
            }
        }
        if (grantee.isEmpty()) {
            throw malformedAclError("a Grant needs a Grantee");
        }
        return new Acl.Grant(grantee, AccessSettings.parseEnum(Acl.Permission.class, permission));
    }

    private static String readOwnerOrGrantee(XmlInput xml) throws S3Exception {
        List<String> named = new ArrayList<>();
        while (xml.nextChild()) {
            String type = xml.name();
            String value = xml.text().strip();
            if (!type.equals("DisplayName") && !value.isEmpty()) {
                named.add(parseGrantee(type, value));
            }
        }
        if (named.size() != 1) {
            throw malformedAclError("an Owner or Grantee needs one ID or URI");
        }
        return named.getFirst();
    }

    private static S3Exception malformedAclError(String reason) {
        return new S3Exception(S3ErrorCode.MALFORMED_ACL, "The ACL is not valid: " + reason);
    }

    static XmlOutput write(Acl acl) {
        XmlOutput xml = XmlOutput.inS3Namespace("AccessControlPolicy").open("Owner").element("ID", acl.owner().value())
                .element("DisplayName", acl.owner().value()).close().open("AccessControlList");
        for (Acl.Grant grant : acl.grants()) {
            xml.open("Grant");
            if (grant.isGroup()) {
                xml.openTyped("Grantee", "Group").element("URI", groupUri(grant.grantee()));
            } else {
                xml.openTyped("Grantee", "CanonicalUser").element("ID", grant.grantee()).element("DisplayName",
                        grant.grantee());
            }
            xml.close().element("Permission", grant.permission().name()).close();
        }
        return xml.close();
    }
}
