package io.spillway.policy.access;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The actions and condition keys that a policy may name. A mistyped one would silently disable a Deny. */
final class Vocabulary {
    /** Each of these names forms one Get action and one Put action. */
    private static final String SETTINGS = """
            AccelerateConfiguration AnalyticsConfiguration BucketAcl BucketCORS BucketLogging BucketNotification
            BucketObjectLockConfiguration BucketOwnershipControls BucketPolicy BucketPublicAccessBlock
            BucketRequestPayment BucketTagging BucketVersioning BucketWebsite EncryptionConfiguration
            IntelligentTieringConfiguration InventoryConfiguration LifecycleConfiguration MetricsConfiguration
            ReplicationConfiguration Object ObjectAcl ObjectLegalHold ObjectRetention ObjectTagging ObjectVersionAcl
            ObjectVersionTagging""";
    private static final String OTHER_ACTIONS = """
            AbortMultipartUpload BypassGovernanceRetention CreateBucket DeleteBucket DeleteBucketPolicy
            DeleteBucketWebsite DeleteObject DeleteObjectTagging DeleteObjectVersion DeleteObjectVersionTagging
            GetBucketLocation GetBucketPolicyStatus GetObjectAttributes GetObjectTorrent GetObjectVersion
            GetObjectVersionAttributes GetObjectVersionForReplication GetObjectVersionTorrent InitiateReplication
            ListAllMyBuckets ListBucket ListBucketMultipartUploads ListBucketVersions ListMultipartUploadParts
            ListTagsForResource ObjectOwnerOverrideToBucketOwner ReplicateDelete ReplicateObject ReplicateTags
            RestoreObject TagResource UntagResource""";
    private static final List<String> ACTIONS = Stream
            .of(words("s3:get", SETTINGS), words("s3:put", SETTINGS), words("s3:", OTHER_ACTIONS))
            .flatMap(words -> words).toList();

    /**
     * The keys from CalledVia on describe AWS itself. Requests here lack them, as do those that reach S3 from outside
     * AWS.
     */
    private static final String GLOBAL_KEYS = """
            CurrentTime EpochTime FederatedProvider PrincipalAccount PrincipalArn PrincipalTag/ PrincipalType Referer
            RequestedRegion ResourceAccount SecureTransport SourceIp TokenIssueTime UserAgent userid username
            PrincipalIsAWSService ViaAWSService SourceAccount SourceArn
            CalledVia MultiFactorAuthAge MultiFactorAuthPresent PrincipalOrgID PrincipalOrgPaths
            SourceVpc SourceVpce VpcSourceIp SourceVpcArn VpceAccount VpceOrgID VpceOrgPaths ResourceOrgID \
            ResourceOrgPaths
            SourceOrgID SourceOrgPaths SourceOwner SourceIdentity CalledViaFirst CalledViaLast PrincipalServiceName
            PrincipalServiceNamesList AssumedRoot Ec2InstanceSourceVpc Ec2InstanceSourcePrivateIPv4""";
    private static final String S3_KEYS = """
            authType delimiter ExistingObjectTag/ if-match if-none-match max-keys ObjectCreationOperation
            object-lock-legal-hold object-lock-mode object-lock-remaining-retention-days object-lock-retain-until-date
            prefix RequestObjectTag/ RequestObjectTagKeys ResourceAccount signatureAge signatureversion VersionId
            x-amz-acl x-amz-content-sha256 x-amz-copy-source x-amz-grant-full-control x-amz-grant-read
            x-amz-grant-read-acp x-amz-grant-write x-amz-grant-write-acp x-amz-metadata-directive
            x-amz-object-ownership x-amz-server-side-encryption x-amz-server-side-encryption-aws-kms-key-id
            x-amz-server-side-encryption-customer-algorithm x-amz-storage-class x-amz-website-redirect-location
            TlsVersion AccessGrantsInstanceArn AccessPointNetworkOrigin DataAccessPointAccount DataAccessPointArn""";
    /** The keys from BucketTag on belong to features that Spillway lacks. */
    private static final String TAG_AND_CREATION_KEYS = """
            aws:RequestTag/ aws:ResourceTag/ aws:TagKeys s3:InventoryAccessibleOptionalFields s3:LocationConstraint
            s3:x-amz-bucket-namespace s3:x-amz-object-annotation-directive
            s3:BucketTag/ s3:AccessGrantScope s3:AccessGrantsLocationScope s3:AccessPointTag/ s3:annotation-prefix
            s3:deliverySourceArn s3:destinationRegion s3:ExistingJobOperation s3:ExistingJobPriority
            s3:isReplicationPauseRequest s3:JobSuspendedCause s3:logType s3:max-annotation-results
            s3:object-lock-event-hold s3:object-lock-event-hold-duration-days s3:RequestJobOperation
            s3:RequestJobPriority s3:resourceArnBeingAuthorized s3:x-amz-object-if-match
            aws:CalledViaAWSMCP aws:ChatbotSourceArn aws:IsMcpServiceAction aws:SignInSessionArn \
            aws:ViaAWSMCPService""";
    private static final Set<String> KEYS = Stream
            .of(words("aws:", GLOBAL_KEYS), words("s3:", S3_KEYS), words("", TAG_AND_CREATION_KEYS))
            .flatMap(words -> words)
            .collect(Collectors.toUnmodifiableSet());

    private Vocabulary() {}

    private static Stream<String> words(String prefix, String text) {
        return Arrays.stream(text.toLowerCase(Locale.ROOT).split("\\s+")).map(prefix::concat);
    }

    static Stream<String> s3Actions() {
        return ACTIONS.stream();
    }

    static boolean isS3Action(Template action) {
        return ACTIONS.stream().anyMatch(known -> action.matches(known));
    }

    static boolean coversBucketAction(Template action) {
        return ACTIONS.stream().filter(action::matches)
                .anyMatch(known -> !known.matches("s3:((get|put|delete|restore)object|bypass|abort|listmultipart).*"));
    }

    /** Returns the key in lower case. {@link Enforcement} checks the keys of other services and of providers. */
    static String normaliseKey(String name) throws MalformedPolicyException {
        String key = name.toLowerCase(Locale.ROOT);
        if (!key.contains(":")
                || (key.startsWith("aws:") || key.startsWith("s3:")) && !KEYS.contains(key.replaceFirst("/.+", "/"))) {
            throw new MalformedPolicyException("Policy has an invalid condition key: " + name + " is not supported");
        }
        return key;
    }
}
