package io.spillway.policy.access;

import java.util.Set;

/**
 * The service prefixes of actions that Spillway does not serve: those in AWS's API models and managed policies, and
 * MinIO's {@code admin}. Policies that were written for those products may deny them, which is harmless.
 */
final class OtherServices {
    private static final Set<String> PREFIXES = Set.of("""
            a2c a4b access-analyzer account acm acm-pca aco-automation action-recommendations admin aidevops aiops
            airflow airflow-serverless amplify amplifybackend amplifyuibuilder aoss apigateway app-integrations
            appconfig appfabric appflow application-autoscaling application-cost-profiler application-signals
            application-transformation applicationinsights appmesh appmesh-preview apprunner appstream appstudio
            appsync apptest aps arc-region-switch arc-zonal-shift arsenal artifact athena auditmanager autoscaling
            autoscaling-plans aws-marketplace aws-marketplace-management aws-portal awsconnector awsssoportal b2bi
            backup backup-gateway backup-search backup-storage batch bcm-dashboards bcm-data-exports
            bcm-pricing-calculator bcm-recommended-actions bedrock bedrock-agentcore bedrock-mantle billing
            billingconductor braket budgets bugbust cases cassandra ce chatbot chime cleanrooms cleanrooms-ml cloud9
            cloudcontrolapi clouddirectory cloudformation cloudfront cloudfront-keyvaluestore cloudhsm cloudsearch
            cloudshell cloudtrail cloudtrail-data cloudwatch codeartifact codebuild codecatalyst codecommit
            codeconnections codedeploy codeguru codeguru-profiler codeguru-reviewer codeguru-security codepipeline
            codestar codestar-connections codestar-notifications codewhisperer cognito-identity cognito-idp
            cognito-sync comprehend comprehendmedical compute-optimizer config connect connect-campaigns consoleapp
            consolidatedbilling controlcatalog controltower cost-optimization-hub cur customer-verification databrew
            dataexchange datapipeline datasync datazone dax dbqms deadline deepcomposer deeplens deepracer detective
            devicefarm devops-guru directconnect discovery dlm dms docdb-elastic drs ds ds-data dsql dynamodb ebs ec2
            ec2-instance-connect ec2messages ecr ecr-public ecs eks eks-auth eks-mcp elastic-inference elasticache
            elasticbeanstalk elasticfilesystem elasticloadbalancing elasticmapreduce elastictranscoder
            elemental-activations elemental-appliances-software elemental-inference elemental-support-cases
            elemental-support-content emr-containers emr-serverless entityresolution es events evidently evs
            execute-api finspace finspace-api firehose fis fms forecast frauddetector freertos freetier fsx gamelift
            gameliftstreams geo geo-maps geo-places geo-routes glacier globalaccelerator glue grafana greengrass
            groundstation groundtruthlabeling guardduty health health-agent healthlake honeycode identity-sync
            identitystore identitystore-auth imagebuilder importexport inspector inspector-scan inspector2
            interconnect internetmonitor invoicing iot iot-device-tester iot-jobs-data iot1click iotanalytics iotdata
            iotdeviceadvisor iotevents ioteventsdata iotfleethub iotfleetwise iotjobsdata iotmanagedintegrations
            iotsecuredtunneling iotsitewise iotthingsgraph iottwinmaker iotwireless iq iq-permission ivs ivschat kafka
            kafka-cluster kafkaconnect kendra kendra-ranking kinesis kinesisanalytics kinesisvideo kms lakeformation
            lambda launchwizard lex license-manager license-manager-linux-subscriptions
            license-manager-user-subscriptions lightsail logs lookoutequipment lookoutmetrics lookoutvision m2
            machinelearning macie2 managedblockchain managedblockchain-query mapcredits marketplacecommerceanalytics
            mechanicalturk mediaconnect mediaconvert medialive mediapackage mediapackage-vod mediapackagev2 mediastore
            mediatailor medical-imaging memorydb mgh mgn migrationhub-orchestrator migrationhub-strategy
            mobileanalytics mobiletargeting monitoring monitron mpa mq mturk-requester neptune-db neptune-graph
            network-firewall networkflowmonitor networkmanager networkmonitor nimble notifications
            notifications-contacts nova-act oam observabilityadmin odb omics one opensearch opsworks opsworks-cm
            organizations osis outposts panorama partnercentral partnercentral-account
            partnercentral-account-management partnercentral-benefits partnercentral-channel partnercentral-selling
            payment-cryptography payments pca-connector-ad pca-connector-scep pcs personalize pi pipes polly pricing
            pricingplanmanager private-networks profile proton purchase-orders q qapps qbusiness qldb quicksight ram
            rbin rds rds-data rds-db redshift redshift-data redshift-serverless refactor-spaces rekognition
            repostspace resiliencehub resource-explorer-2 resource-groups robomaker rolesanywhere route53
            route53-recovery-cluster route53-recovery-control-config route53-recovery-readiness route53domains
            route53globalresolver route53profiles route53resolver rtbfabric rum s3-object-lambda s3-outposts s3express
            s3files s3tables s3vectors sagemaker sagemaker-data-science-assistant sagemaker-geospatial
            sagemaker-mlflow sagemaker-unified-studio-mcp savingsplans scheduler schemas scn sdb secretsmanager
            security-ir securityagent securityhub securitylake serverlessrepo servicecatalog servicediscovery
            servicequotas ses shield signer signin simspaceweaver sms sms-voice snow-device-management snowball sns
            social-messaging sqlworkbench sqs ssm ssm-contacts ssm-guiconnect ssm-incidents ssm-quicksetup ssm-sap
            ssmmessages sso sso-directory sso-oauth states storagegateway support support-console supportapp
            supportplans sustainability swf synthetics tag tagging tax textract thinclient timestream
            timestream-influxdb tiros tnb transcribe transfer transform-custom translate trustedadvisor
            user-subscriptions uxc vendor-insights verifiedpermissions voiceid vpc-lattice vpc-lattice-svcs waf
            waf-regional wafv2 wam wellarchitected wickr wisdom workdocs worklink workmail workmailmessageflow
            workspaces workspaces-instances workspaces-web xray zocalo""".split("\\s+"));

    private OtherServices() {}

    static boolean contains(String lowerCasePrefix) {
        return PREFIXES.contains(lowerCasePrefix);
    }
}
