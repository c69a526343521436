#!/usr/bin/env bash
# shellcheck source=common.sh
source "$(dirname "$0")/common.sh"

provider=5.100.0
require conda opentofu=1.11.5 "terraform-provider-aws=$provider"
connect
export TF_INPUT=0 TF_CLI_ARGS=-no-color AWS_ENDPOINT_URL_{S3,STS,IAM}="$AWS_ENDPOINT_URL"
mirror=plugins/spillway.test/hashicorp/aws/$provider/$(tofu version | sed -n 's/^on //p')
mkdir -p "$mirror"
ln -s "$(find "$prefix" -type f -executable -name 'terraform-provider-aws*' -print -quit)" "$mirror/terraform-provider-aws"
cp "$here/opentofu.tf" .

tofu init -plugin-dir=plugins
tofu apply -auto-approve
[[ $(s3 tofu-site/index.html) == Hello ]]
tofu plan -detailed-exitcode
tofu destroy -auto-approve

report "OpenTofu $(version tofu version), AWS provider ${provider%.*}" \
    "state with encryption, ACL and lock file; a bucket with policy, encryption, CORS, website and logging; no drift" \
    "\`use_path_style\`, \`s3_use_path_style\`"
