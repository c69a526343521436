package io.spillway.policy.access;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Tells a misspelt action from one that AWS has and Spillway lacks. Denying the latter is harmless. */
final class KnownActions {
    private static final String IAM = """
            AcceptDelegationRequest AddClientIDToOpenIDConnectProvider AddRoleToInstanceProfile AddUserToGroup
            AssociateDelegationRequest AttachGroupPolicy AttachRolePolicy AttachUserPolicy ChangePassword
            CreateAccessKey CreateAccountAlias CreateDelegationRequest CreateGroup CreateInstanceProfile
            CreateLoginProfile CreateOpenIDConnectProvider CreatePolicy CreatePolicyVersion CreateRole
            CreateSAMLProvider CreateServiceLinkedRole CreateServiceSpecificCredential CreateUser
            CreateVirtualMFADevice DeactivateMFADevice DeleteAccessKey DeleteAccountAlias
            DeleteAccountPasswordPolicy DeleteGroup DeleteGroupPolicy DeleteInstanceProfile DeleteLoginProfile
            DeleteOpenIDConnectProvider DeletePolicy DeletePolicyVersion DeleteRole DeleteRolePermissionsBoundary
            DeleteRolePolicy DeleteSAMLProvider DeleteSSHPublicKey DeleteServerCertificate DeleteServiceLinkedRole
            DeleteServiceSpecificCredential DeleteSigningCertificate DeleteUser DeleteUserPermissionsBoundary
            DeleteUserPolicy DeleteVirtualMFADevice DetachGroupPolicy DetachRolePolicy DetachUserPolicy
            DisableOrganizationsRootCredentialsManagement DisableOrganizationsRootSessions
            DisableOutboundWebIdentityFederation EnableMFADevice EnableOrganizationsRootCredentialsManagement
            EnableOrganizationsRootSessions EnableOutboundWebIdentityFederation GenerateCredentialReport
            GenerateOrganizationsAccessReport GenerateServiceLastAccessedDetails GetAccessKeyLastUsed
            GetAccountAuthorizationDetails GetAccountPasswordPolicy GetAccountSummary GetContextKeysForCustomPolicy
            GetContextKeysForPrincipalPolicy GetCredentialReport GetDelegationRequest GetGroup GetGroupPolicy
            GetHumanReadableSummary GetInstanceProfile GetLoginProfile GetMFADevice GetOpenIDConnectProvider
            GetOrganizationsAccessReport GetOutboundWebIdentityFederationInfo GetPolicy GetPolicyVersion GetRole
            GetRolePolicy GetSAMLProvider GetSSHPublicKey GetServerCertificate GetServiceLastAccessedDetails
            GetServiceLastAccessedDetailsWithEntities GetServiceLinkedRoleDeletionStatus GetUser GetUserPolicy
            ListAccessKeys ListAccountAliases ListAttachedGroupPolicies ListAttachedRolePolicies
            ListAttachedUserPolicies ListDelegationRequests ListEntitiesForPolicy ListGroupPolicies ListGroups
            ListGroupsForUser ListInstanceProfileTags ListInstanceProfiles ListInstanceProfilesForRole
            ListMFADeviceTags ListMFADevices ListOpenIDConnectProviderTags ListOpenIDConnectProviders
            ListOrganizationsFeatures ListPolicies ListPoliciesGrantingServiceAccess ListPolicyTags
            ListPolicyVersions ListRolePolicies ListRoleTags ListRoles ListSAMLProviderTags ListSAMLProviders
            ListSSHPublicKeys ListServerCertificateTags ListServerCertificates ListServiceSpecificCredentials
            ListSigningCertificates ListUserPolicies ListUserTags ListUsers ListVirtualMFADevices PassRole
            PutGroupPolicy PutRolePermissionsBoundary PutRolePolicy PutUserPermissionsBoundary PutUserPolicy
            RejectDelegationRequest RemoveClientIDFromOpenIDConnectProvider RemoveRoleFromInstanceProfile
            RemoveUserFromGroup ResetServiceSpecificCredential ResyncMFADevice SendDelegationToken
            SetDefaultPolicyVersion SetSecurityTokenServicePreferences SimulateCustomPolicy SimulatePrincipalPolicy
            TagInstanceProfile TagMFADevice TagOpenIDConnectProvider TagPolicy TagRole TagSAMLProvider
            TagServerCertificate TagUser UntagInstanceProfile UntagMFADevice UntagOpenIDConnectProvider UntagPolicy
            UntagRole UntagSAMLProvider UntagServerCertificate UntagUser UpdateAccessKey UpdateAccountPasswordPolicy
            UpdateAssumeRolePolicy UpdateDelegationRequest UpdateGroup UpdateLoginProfile
            UpdateOpenIDConnectProviderThumbprint UpdateRole UpdateRoleDescription UpdateSAMLProvider
            UpdateSSHPublicKey UpdateServerCertificate UpdateServiceSpecificCredential UpdateSigningCertificate
            UpdateUser UploadSSHPublicKey UploadServerCertificate UploadSigningCertificate""";
    private static final String STS = """
            AssumeRole AssumeRoleWithLDAPIdentity AssumeRoleWithSAML AssumeRoleWithWebIdentity AssumeRoot
            DecodeAuthorizationMessage GetAccessKeyInfo GetCallerIdentity GetDelegatedAccessToken GetFederationToken
            GetServiceBearerToken GetSessionToken GetWebIdentityToken SetContext SetSourceIdentity TagSession""";
    /** These concern accounts, access points and jobs. {@link Vocabulary} has the actions on buckets and objects. */
    private static final String S3_CONTROL = """
            AssociateAccessGrantsIdentityCenter CreateAccessGrant CreateAccessGrantsInstance
            CreateAccessGrantsLocation CreateAccessPoint CreateAccessPointForObjectLambda
            CreateBucketMetadataTableConfiguration CreateJob CreateMultiRegionAccessPoint CreateStorageLensGroup
            DeleteAccessGrant DeleteAccessGrantsInstance DeleteAccessGrantsLocation DeleteAccessPoint
            DeleteAccessPointForObjectLambda DeleteAccessPointPolicy DeleteAccessPointPolicyForObjectLambda
            DeleteAccessPointScope DeleteBucketMetadataTableConfiguration DeleteJobTagging
            DeleteMultiRegionAccessPoint DeleteStorageLensConfiguration DeleteStorageLensConfigurationTagging
            DeleteStorageLensGroup DescribeJob DescribeMultiRegionAccessPointOperation
            DissociateAccessGrantsIdentityCenter GetAccessGrant GetAccessGrantsInstance
            GetAccessGrantsInstanceForPrefix GetAccessGrantsLocation GetAccessPoint
            GetAccessPointConfigurationForObjectLambda GetAccessPointForObjectLambda GetAccessPointPolicy
            GetAccessPointPolicyForObjectLambda GetAccessPointPolicyStatus GetAccessPointPolicyStatusForObjectLambda
            GetAccessPointScope GetAccountPublicAccessBlock GetBucketAbac GetBucketMetadataTableConfiguration
            GetDataAccess GetJobTagging GetMultiRegionAccessPoint GetMultiRegionAccessPointPolicy
            GetMultiRegionAccessPointPolicyStatus GetMultiRegionAccessPointRoutes GetStorageLensConfiguration
            GetStorageLensConfigurationTagging GetStorageLensGroup ListAccessGrants ListAccessGrantsInstances
            ListAccessGrantsLocations ListAccessPoints ListAccessPointsForObjectLambda ListCallerAccessGrants
            ListJobs ListMultiRegionAccessPoints ListStorageLensConfigurations ListStorageLensGroups
            PauseReplication PutAccessPointConfigurationForObjectLambda PutAccessPointPolicy
            PutAccessPointPolicyForObjectLambda PutAccessPointPublicAccessBlock PutAccessPointScope
            PutAccountPublicAccessBlock PutBucketAbac PutJobTagging PutMultiRegionAccessPointPolicy
            PutStorageLensConfiguration PutStorageLensConfigurationTagging SubmitMultiRegionAccessPointRoutes
            UpdateAccessGrantsLocation UpdateJobPriority UpdateJobStatus UpdateObjectEncryption
            UpdateStorageLensGroup""";
    private static final List<String> ALL = Stream
            .of(words("iam:", IAM), words("sts:", STS), words("s3:", S3_CONTROL), Vocabulary.s3Actions())
            .flatMap(words -> words).toList();
    private static final Set<String> SERVICES = Set.of("s3", "iam", "sts");

    private KnownActions() {}

    private static Stream<String> words(String prefix, String text) {
        return Arrays.stream(text.toLowerCase(Locale.ROOT).split("\\s+")).map(prefix::concat);
    }

    /** Whether the pattern covers an action of S3, IAM or STS. */
    static boolean coversAny(Template action) {
        return ALL.stream().anyMatch(action::matches);
    }

    /** Whether AWS has a service with this prefix. */
    static boolean isService(String prefix) {
        return SERVICES.contains(prefix) || OtherServices.contains(prefix);
    }

    /** If the action is misspelt, returns a pattern for all actions that its author may have meant. */
    static Optional<Template> possiblyMeant(Template action) {
        if (coversAny(action)) {
            return Optional.empty();
        }
        String[] parts = action.toString().toLowerCase(Locale.ROOT).split(":", 2);
        if (SERVICES.contains(parts[0])) {
            return Optional.of(Template.plain(parts[0] + ":*"));
        }
        if (OtherServices.contains(parts[0])) {
            return Optional.empty();
        }
        return Optional.of(Template.plain("*:" + parts[1])).filter(KnownActions::coversAny)
                .or(() -> Optional.of(Template.plain("*")));
    }
}
