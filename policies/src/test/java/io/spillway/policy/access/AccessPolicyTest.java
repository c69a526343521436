package io.spillway.policy.access;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class AccessPolicyTest {
    private static final String VALID = "{'Version':'2012-10-17','Statement':{'Effect':'Allow','Principal':'*','Action':'s3:Get*','Resource':'*'}}";

    private static AccessPolicy parse(String text) throws MalformedPolicyException {
        return AccessPolicy.parse("test", text.replace('\'', '"'), AccessPolicy.Kind.BUCKET);
    }

    private static AccessPolicy under(String operator, String key, String values) throws MalformedPolicyException {
        return parse(VALID.replace("}}",
                ",'Condition':{'%s':{'%s':['%s']}}}}".formatted(operator, key, values.replace(" ", "','"))));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            StringEquals, a b, b, true
            StringEquals, a*, ab, false
            StringEquals, a, , false
            StringEqualsIfExists, a, , true
            StringNotEquals, a b, b, false
            StringNotEquals, a, , true
            StringEqualsIgnoreCase, a, A, true
            StringLike, ${aws:username}/*, */x, true
            StringLike, ${aws:username}/*, bob/x, false
            StringLike, ${aws:userid}*, x, false
            StringLike, a${?}, ab, false
            ForAllValues:StringEquals, a b, , true
            ForAllValues:StringEquals, a b, a c, false
            ForAnyValue:StringEquals, a b, a c, true
            ForAnyValue:StringNotEquals, a, , false
            NumericLessThan, 10, 9, true
            NumericLessThan, 10, 10, false
            NumericLessThanEquals, 10, 10.0, true
            NumericNotEquals, 10, 10, false
            NumericGreaterThan, 10, many, false
            DateGreaterThan, 2020-01-01, 2020-01-01T00:00:01Z, true
            DateLessThan, 1577836800, 2020-01-01T00:30:00+01:00, true
            IpAddress, 10.1.0.0/17, 10.1.127.255, true
            IpAddress, 10.1.0.0/17, 10.1.128.0, false
            IpAddress, 0.0.0.0/0, ::1, false
            NotIpAddress, 2001:db8::/32, 2001:db8::7, false
            Bool, false, false, true
            Null, true, , true
            Null, true, x, false
            """)
    void operatorsFollowIam(String operator, String values, String given, boolean holds) throws Exception {
        Map<String, List<String>> keys = Map.of("aws:username", List.of("*"), "s3:prefix",
                given == null ? List.of() : List.of(given.split(" ")));
        assertThat(under(operator, "S3:Prefix", values).matching(
                new AccessQuery("", List.of(), "s3:GetObject", "r", key -> keys.getOrDefault(key, List.of()))))
                .hasSize(holds ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            IpAddress, aws:SourceIp, 10.0.0.0/8, false
            IpAddress, aws:SourceIp, 10.0.0.0/8 0.0.0.0/1, true
            NotIpAddress, aws:SourceIp, 10.0.0.0/8, true
            StringEquals, aws:PrincipalAccount, a, false
            StringEquals, aws:PrincipalAccount, anonymous, true
            StringEquals, aws:PrincipalAccount, ${aws:userid}, true
            StringEqualsIfExists, aws:SourceVpc, a, true
            ForAllValues:StringEquals, aws:SourceVpc, a, true
            StringLike, aws:PrincipalArn, *, true
            StringEquals, aws:Referer, a, true
            """)
    void onlyFixedCallersMakeAStarPrivate(String operator, String key, String values, boolean open) throws Exception {
        assertThat(under(operator, key, values).isPublic()).isEqualTo(open);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            Allow      | allow                                           | Effect
            Resource   | Resources                                       | Unknown field
            s3:Get*    | s3:GetObjects                                   | invalid action
            Principal  | NotPrincipal                                    | needs the Effect Deny
            2012       | 2013                                            | Version
            }}         | ,'Effect':'Deny'}}                              | Duplicate
            }}         | ,'NotAction':'*'}}                              | either
            }}         | }}{}                                            | one JSON object
            }}         | ,'Sid':[[[[[[[[[]]]]]]]]]}}                     | nesting
            }}         | ,'Condition':{'Bool':{'aws:Secure':true}}}}     | condition key
            }}         | ,'Condition':{'NullIfExists':{'a:b':true}}}}    | Condition type
            }}         | ,'Condition':{'IpAddress':{'a:b':'10.1/16'}}}}  | not a valid value
            """)
    void mistakesAreNamed(String right, String wrong, String message) {
        assertThatThrownBy(() -> parse(VALID.replace(right, wrong))).isInstanceOf(MalformedPolicyException.class)
                .hasMessageContaining(message);
    }

    private static AccessPolicy identity(String statements) throws MalformedPolicyException {
        return AccessPolicy.parse("test",
                ("{'Version':'2012-10-17','Statement':[" + statements + "]}").replace('\'', '"'),
                AccessPolicy.Kind.IDENTITY);
    }

    private static List<Boolean> denials(AccessPolicy policy, String resource) {
        return policy.matching(new AccessQuery("", List.of(), "s3:DeleteObject", resource, _ -> List.of())).stream()
                .map(Statement::deny).toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            Deny  | 'Action':'s3:DeleteObjects'                                           | s3:DeleteObjects
            Deny  | 'Action':['s3:PutObject','s4:DeleteObject']                           | s4:DeleteObject
            Deny  | 'Action':'storage:DeleteObject'                                       | storage:DeleteObject
            Deny  | 'Action':'amazons3:*'                                                 | amazons3:*
            Deny  | 'NotAction':'iam:GetUsers'                                            | iam:GetUsers
            Deny  | 'Action':'*','Condition':{'StringEquals':{'id.example:team':'a'}}     | id.example:team
            Deny  | 'Action':'*','Condition':{'StringEquals':{'id.example:groups':'a'}}   | id.example:groups
            Deny  | 'Action':'*','Condition':{'StringEquals':{'s3:prefix':'${jwt:sub}'}}  | jwt:sub
            Allow | 'NotAction':'s3:DeleteObjects'                                        | s3:DeleteObjects
            Allow | 'Action':'*','Condition':{'StringNotEquals':{'id.example:team':'a'}}  | id.example:team
            """)
    void aFaultyStatementIsRefusedAndOnlyItFailsClosed(String effect, String elements, String named) throws Exception {
        AccessPolicy policy = identity("{'Effect':'%s','Resource':'arn:aws:s3:::a/*',%s},".formatted(effect, elements)
                + "{'Effect':'Allow','Action':'s3:*','Resource':'arn:aws:s3:::b/*'}");

        assertThatThrownBy(policy::requireEnforceable).hasMessageContaining(named).hasMessageContaining("statement 1");
        assertThat(denials(policy, "arn:aws:s3:::a/k")).isEqualTo(effect.equals("Deny") ? List.of(true) : List.of());
        assertThat(denials(policy, "arn:aws:s3:::b/k")).containsExactly(false);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'Action':'s4:PutObject','Resource':'*'",
            "'Action':'s3:DeleteObject','Resource':'arn:aws:s3::a/*'",
            "'Action':'s3:DeleteObject','Resource':'arn:aws:s3::::a/*'",
            "'Action':'s3:DeleteObject','Resource':'arn:aws:s33:::a/*'",
            "'Action':'s3:DeleteObject','Resource':'arn:aws:S3:::a/*'",
            "'Action':'s3:DeleteObject','Resource':'arn:aws:::a/*'",
            "'Action':'s3:DeleteObject','Resource':'arn:asw:s3:::a/*'",
            "'Action':'s3:DeleteObject','Resource':'arn:aws:s3:us-east-1:123456789012:a/*'",
            "'Action':'s3:DeleteObject','Resource':'arn:aws:s3:::a/${jwt:sub}/*'"})
    void aFaultyDenyReachesOnlyWhatItMayHaveMeant(String elements) throws Exception {
        AccessPolicy policy = identity("{'Effect':'Deny'," + elements + "}");

        assertThat(policy.faults()).isNotEmpty();
        assertThat(denials(policy, "arn:aws:s3:::b/k")).isEmpty();
        assertThat(denials(policy, "arn:aws:s3:::a/alice/k")).hasSize(elements.contains("Delete") ? 1 : 0);
    }

    @Test
    void whatSpillwayMerelyLacksIsNoFault() throws Exception {
        assertThat(identity(
                """
                        {'Effect':'Allow','Action':['s3:GetObjects','admin:*'],'Resource':'*'},
                        {'Effect':'Deny','Action':['iam:PassRole','s3:PutAccountPublicAccessBlock','sns:*'],'Resource':'*'},
                        {'Effect':'Deny','Action':['s3express:*','ec2:*','aws-portal:*','admin:*'],'Resource':'*'},
                        {'Effect':'Deny','Action':'*','Resource':['arn:*:s3:*:*:a','arn:aws:kms:*:1:key/a','arn:aws:iam::a:user/b']},
                        {'Effect':'Deny','Action':'s3:*','Resource':['arn:aws:s3:us-east-1:1:accesspoint/a','arn:aws:s3:::a/b:c']},
                        {'Effect':'Deny','Action':'kms:*','Resource':'*','Condition':{'Null':{'kms:ViaService':'true'}}},
                        {'Effect':'Deny','Action':'s3:*','Resource':'*','Condition':{'StringEquals':{'id.example:sub':'a'}}}
                        """)
                .faults()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"id.example:8443/a:groups, 0", "id.example:8443/a:event_name, 1", "id.example:8443/b:sub, 1",
            "sts:RoleSessionName, 0"})
    void aTrustPolicyNamesOnlyTheClaimsThatAreRead(String key, int faults) throws Exception {
        assertThat(AccessPolicy.parse("test", """
                {"Statement": {"Effect": "Deny", "Action": "sts:AssumeRoleWithWebIdentity",
                 "Principal": {"Federated": "arn:aws:iam::a:oidc-provider/id.example:8443/a"},
                 "Condition": {"StringEquals": {"%s": "x"}}}}""".formatted(key), AccessPolicy.Kind.TRUST).faults())
                .hasSize(faults);
    }

    @Test
    void aByteOrderMarkAndLineEndsChangeNothingAndSizeIsLimited() throws Exception {
        assertThat(parse("\uFEFF" + VALID.replace(",", ",\r\n")).statements()).hasSize(1);
        assertThatThrownBy(() -> parse(VALID + " ".repeat(AccessPolicy.MAX_BYTES))).hasMessageContaining("at most");
    }

    @Test
    void wildcardsAgreeWithRegularExpressions() {
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            String pattern = text(random, "a/*?");
            String value = text(random, "a/*");
            assertThat(Template.plain(pattern).matches(value)).as("%s on %s", pattern, value)
                    .isEqualTo(value.matches(pattern.replace("?", ".").replace("*", ".*")));
        }
    }

    private static String text(Random random, String letters) {
        return random.ints(random.nextInt(7), 0, letters.length()).mapToObj(at -> letters.substring(at, at + 1))
                .collect(Collectors.joining());
    }

    @Test
    void tooMuchExpansionOrBacktrackingDenies() throws Exception {
        for (String pattern : List.of("${aws:Referer}".repeat(1400), "*" + "a".repeat(7000) + "b")) {
            assertThat(under("StringLike", "aws:UserAgent", pattern)
                    .matching(new AccessQuery("", List.of(), "s3:GetObject", "r", _ -> List.of("a".repeat(15_000)))))
                    .containsExactly(Statement.OVER_LIMIT);
        }
    }

    @Test
    void aDenyOfAMisspeltProviderIsRefusedAndCoversTheTrustedOne() throws Exception {
        String provider = "arn:aws:iam::a:oidc-provider/id.example";
        AccessPolicy policy = AccessPolicy.parse("test", """
                {"Statement": [{"Effect": "Allow", "Action": "sts:*", "Principal": {"Federated": "%s"}},
                 {"Effect": "Deny", "Action": "sts:*", "Principal": {"Federated": "%1$s/"}}]}""".formatted(provider),
                AccessPolicy.Kind.TRUST);

        assertThatThrownBy(policy::requireEnforceable).hasMessageContaining(provider + "/");
        assertThat(policy.matching(new AccessQuery("", List.of(provider), "sts:AssumeRoleWithWebIdentity", "role",
                _ -> List.of()))).anyMatch(Statement::deny);
    }
}
